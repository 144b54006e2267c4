package orleansml.device.inputs

import org.json.JSONObject
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.elementCount
import orleansml.device.formats.littleEndian
import orleansml.device.formats.objectOrNull
import orleansml.device.formats.strings

/** Finds the values of a manifest's input or target that are out of range, and its unknown categories. */
internal class ColumnFlags(json: JSONObject) {
    private val name = json.getString("name")
    private val tensor = json.getString("tensor")
    private val range = json.objectOrNull("range")?.let { it.getDouble("min")..it.getDouble("max") }
    private val categories = json.strings("values").toSet()

    /** Returns the key of the update's metadata under which an example counts, or null. */
    fun find(row: EncodedRow): String? {
        val cell = row.getValue(tensor)
        return when {
            range != null && numbersIn(cell).any { !it.isNaN() && it !in range } -> "flagged.bounded.$name"
            categories.isNotEmpty() && categoriesIn(cell).any { it !in categories } -> "flagged.unknown.$name"
            else -> null
        }
    }

    private fun numbersIn(cell: PackedTensor): List<Double> =
        when (cell.type) {
            ElementType.F32 -> cell.toFloats().map { it.toDouble() }
            ElementType.F64 -> with(cell.bytes.littleEndian()) { List(cell.shape.elementCount()) { getDouble() } }
            ElementType.I64 -> integersIn(cell).map { it.toDouble() }
            else -> emptyList()
        }

    private fun categoriesIn(cell: PackedTensor): List<String> =
        if (cell.type == ElementType.I64) integersIn(cell).map { "$it" } else cell.strings.filter { it.isNotEmpty() }

    /** Returns the integers that are not missing. */
    private fun integersIn(cell: PackedTensor): List<Long> = cell.toLongs().filter { it != Long.MIN_VALUE }
}
