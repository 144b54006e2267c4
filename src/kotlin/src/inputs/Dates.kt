package orleansml.device.inputs

import java.text.SimpleDateFormat
import java.util.Calendar
import java.util.Date
import java.util.GregorianCalendar
import java.util.Locale
import java.util.TimeZone

/** Converts dates to and from microseconds since 1970 in UTC. Android has `java.time` only from API level 26. */
internal object Dates {
    private const val PER_MILLISECOND = 1_000L
    private const val PER_SECOND = 1_000_000L
    private const val PER_MINUTE = 60 * PER_SECOND
    private const val PER_HOUR = 60 * PER_MINUTE
    private const val FRACTION_DIGITS = 6

    private const val DAY = "([0-9]{4})-([0-9]{2})-([0-9]{2})"
    private const val TIME = "([0-9]{2}):([0-9]{2})(?::([0-9]{2})(?:\\.([0-9]+))?)?"
    private const val OFFSET = "Z|([+-])([01][0-9]|2[0-3])(?::?([0-5][0-9]))?"
    private val iso = Regex("$DAY(?:[T ]$TIME(?:$OFFSET)?)?")

    /** Reads the types of `java.time` and `kotlinx.datetime` by their text, so that they need not exist. */
    fun toMicroseconds(value: Any): Long? =
        when (value) {
            is Date -> value.time * PER_MILLISECOND
            is Calendar -> value.timeInMillis * PER_MILLISECOND
            is CharSequence -> parse(ValueText.normalize(value.toString()))
            else -> parse(value.toString().substringBefore('['))
        }

    /** Writes a date as a category, without the time at midnight. */
    fun format(microseconds: Long): String {
        val format = SimpleDateFormat("yyyy-MM-dd HH:mm:ss", Locale.US).apply { calendar = utcCalendar() }
        val time = format.format(Date(microseconds.floorDiv(PER_MILLISECOND)))
        val fraction = microseconds.mod(PER_SECOND).toString().padStart(FRACTION_DIGITS, '0').trimEnd('0')
        return if (fraction.isEmpty()) time.removeSuffix(" 00:00:00") else "$time.$fraction"
    }

    private fun parse(text: String): Long? {
        val match = iso.matchEntire(text) ?: return null
        val (year, month, day, hour, minute, second, fraction, sign, offsetHours, offsetMinutes) = match.destructured

        val calendar = utcCalendar()
        calendar.set(year.toInt(), month.toInt() - 1, day.toInt(), hour.orZero(), minute.orZero(), second.orZero())
        val milliseconds = try {
            calendar.timeInMillis
        } catch (_: IllegalArgumentException) {
            return null
        }

        val local = milliseconds * PER_MILLISECOND + fraction.padEnd(FRACTION_DIGITS, '0').take(FRACTION_DIGITS).toInt()
        val offset = offsetHours.orZero() * PER_HOUR + offsetMinutes.orZero() * PER_MINUTE
        return if (sign == "-") local + offset else local - offset
    }

    private fun String.orZero(): Int = if (isEmpty()) 0 else toInt()

    private fun utcCalendar(): Calendar =
        GregorianCalendar(TimeZone.getTimeZone("UTC"), Locale.US).apply {
            // ISO 8601 has no Julian dates.
            gregorianChange = Date(Long.MIN_VALUE)
            isLenient = false
            clear()
        }
}
