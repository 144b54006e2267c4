package orleansml.device.inputs

import java.text.Normalizer
import kotlin.math.abs
import kotlin.math.floor

/** Reads strings as docs/reference/values.md defines. Patterns avoid `\d`, which matches all scripts on Android. */
internal object ValueText {
    /** Up to this magnitude, a double holds every integer. */
    const val MAX_EXACT_INTEGER = 1L shl 53

    private const val NUMBER_LETTERS = "0123456789.,+-/:%"
    private const val WIDE_OFFSET = 0xFEE0
    private const val PADDING = "\t\n\u000B\u000C\r \u0085\u00A0\u1680\u2028\u2029\u202F\u205F\u3000\uFEFF"

    private val decimal = Regex("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]+)?")
    private val zeroFraction = Regex("-?[0-9]+\\.0+")
    private val words =
        "true yes y t on ja j oui sí si wahr vrai verdadero".split(' ').associateWith { true } +
            "false no n f off nein nee non falsch faux falso".split(' ').associateWith { false }
    private val booleanClasses = words + mapOf("1" to true, "1.0" to true, "0" to false, "0.0" to false)

    fun normalize(text: String): String {
        val trimmed = text.trim { it in PADDING || it in '\u2000'..'\u200A' }
        val spaced = trimmed.replace('\u00A0', ' ').replace('\u202F', ' ')
        return Normalizer.normalize(narrowNumber(spaced) ?: spaced, Normalizer.Form.NFC)
    }

    fun toKey(text: String): String =
        normalize(text).let { if (zeroFraction.matches(it)) it.substringBefore('.') else it }

    fun toNumber(text: String): Double? =
        when (val normalized = normalize(text).lowercase()) {
            "true" -> 1.0
            "false" -> 0.0
            else -> normalized.takeIf(decimal::matches)?.toDouble()?.takeIf { it.isFinite() }
        }

    fun toInteger(text: String): Long? {
        val number = toNumber(text) ?: return null
        return normalize(text).toLongOrNull() ?: toInteger(number)
    }

    fun toInteger(number: Double): Long? =
        if (number == floor(number) && abs(number) < MAX_EXACT_INTEGER) number.toLong() else null

    fun toBoolean(text: String): Boolean? =
        when (toInteger(text)) {
            1L -> true
            0L -> false
            else -> words[normalize(text).lowercase()]
        }

    fun toBooleanClass(text: String): Boolean? = booleanClasses[normalize(text).lowercase()]

    private fun narrowNumber(text: String): String? {
        if (text.none { it in '\uFF10'..'\uFF19' }) return null
        val narrow = text.replace('\u3000', ' ').map { if (it.code > WIDE_OFFSET) it - WIDE_OFFSET else it }
        return if (narrow.all { it == ' ' || it in NUMBER_LETTERS }) narrow.joinToString("") else null
    }
}
