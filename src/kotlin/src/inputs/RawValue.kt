package orleansml.device.inputs

import java.math.BigDecimal
import java.math.BigInteger

/** Reads a single value of an example. The conversions return null for a value that does not fit. */
internal object RawValue {
    private const val MAX_SHOWN = 60

    fun isMissing(value: Any?): Boolean = value == null || (value is Number && value.toDouble().isNaN())

    fun isBlank(value: Any?): Boolean =
        isMissing(value) || (value is CharSequence && ValueText.normalize(value.toString()).isEmpty())

    fun toNumber(value: Any?): Double? =
        when (value) {
            is Number -> value.toDouble()
            is Boolean -> if (value) 1.0 else 0.0
            is CharSequence -> ValueText.toNumber(value.toString())
            else -> null
        }

    fun toInteger(value: Any?): Long? =
        when (value) {
            is Long -> value
            is CharSequence, is BigInteger, is BigDecimal -> ValueText.toInteger(value.toString())
            else -> toNumber(value)?.let(ValueText::toInteger)
        }

    fun toText(value: Any?): String? =
        when (value) {
            null -> null
            is CharSequence, is Char, is Boolean -> value.toString()
            is Enum<*> -> value.name
            is Number -> toInteger(value)?.toString() ?: value.toString().toBigDecimalOrNull()?.let(::plainText)
            else -> Dates.toMicroseconds(value)?.let(Dates::format)
        }

    fun describe(value: Any?): String =
        when (val items = RawArray.itemsOf(value)) {
            null -> if (value is CharSequence) "'${value.take(MAX_SHOWN)}'" else "$value".take(MAX_SHOWN)
            else -> "a list of ${items.size}"
        }

    private fun plainText(number: BigDecimal): String = number.stripTrailingZeros().toPlainString()
}
