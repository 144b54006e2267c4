package orleansml.device.inputs

/** Finds the category or class that a value stands for, however either of them is spelled. */
internal class Vocabulary(val values: List<String>) {
    private val exact = indexBy { it }
    private val normalized = indexBy(ValueText::normalize)
    private val keys = indexBy(ValueText::toKey)
    private val booleans = indexBy(ValueText::toBooleanClass).takeIf { it.size == values.size && null !in it }

    /** Returns a value's position, or null if it is unknown. The closest spelling wins. */
    fun find(value: String): Int? =
        exact[value]
            ?: normalized[ValueText.normalize(value)]
            ?: keys[ValueText.toKey(value)]
            ?: Dates.toMicroseconds(value)?.let { keys[Dates.format(it)] }
            ?: booleans?.get(ValueText.toBoolean(value))

    private fun <K> indexBy(form: (String) -> K): Map<K, Int> =
        (values.lastIndex downTo 0).associateBy { form(values[it]) }
}
