package orleansml.device.inputs

import java.util.Collections
import kotlin.math.abs
import org.json.JSONObject
import orleansml.device.Example
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Shape
import orleansml.device.formats.doubleOrNull
import orleansml.device.formats.elementCount
import orleansml.device.formats.ints
import orleansml.device.formats.strings

/** A column of numbers, booleans, dates or strings, or of arrays of them. */
internal class TensorColumn(json: JSONObject) : Column(json) {
    private val type = typeOf(json)
    private val shape = json.ints("shape")
    private val isDate = json.optBoolean("date")
    private val isBoolean = type == ElementType.BOOL || json.optBoolean("boolean")
    private val isNormalized = json.optBoolean("normalized")
    private val categories = Vocabulary(json.strings("values"))

    val padValue = json.doubleOrNull("padValue")
    val dimensions = json.strings("dimensions")

    override fun encode(example: Example): PackedTensor {
        val value = example[name]
        val isMissing = if (type == ElementType.STRING) RawValue.isMissing(value) else RawValue.isBlank(value)
        val array = if (value == null || isMissing) missing() else RawArray.of(read(value)).reshape(shape)
        return when (type) {
            ElementType.STRING -> PackedTensor(type, array.shape, strings = array.items.map(::spell))
            else -> array.pack(type, allowsNaN = isOptional)
        }
    }

    /** Extends each axis at its end. */
    fun pad(cell: PackedTensor, longest: Shape): PackedTensor {
        if (cell.shape == longest) return cell
        val padded = RawArray(longest, Collections.nCopies(longest.elementCount(), padValue)).pack(type)

        fun copy(axis: Int, from: Int, to: Int) {
            if (axis == longest.size) {
                cell.bytes.copyInto(padded.bytes, to * type.width, from * type.width, (from + 1) * type.width)
            } else {
                repeat(cell.shape[axis]) { copy(axis + 1, from * cell.shape[axis] + it, to * longest[axis] + it) }
            }
        }
        copy(axis = 0, from = 0, to = 0)
        return padded
    }

    private fun read(value: Any): Any =
        when {
            isDate -> Dates.toMicroseconds(value) ?: throw ValueMismatch("a date, such as 2026-03-01T12:00:00Z")
            isBoolean && value is String && type != ElementType.STRING -> ValueText.toBoolean(value) ?: value
            else -> value
        }

    private fun missing(): RawArray {
        val placeholder: Any = when (type.takeIf { isOptional }) {
            ElementType.F32, ElementType.F64 -> Double.NaN
            ElementType.I64 -> Long.MIN_VALUE
            ElementType.STRING -> ""
            else -> throw ValueMismatch("a value")
        }
        val smallest = shape.map(::abs)
        return RawArray(smallest, Collections.nCopies(smallest.elementCount(), placeholder))
    }

    /** Returns the string that the graph receives. */
    private fun spell(item: Any?): String {
        val text = RawValue.toText(item) ?: throw ValueMismatch("a string, a number or a boolean")
        val known = categories.find(text)?.let(categories.values::get)
        return known ?: if (isNormalized) ValueText.normalize(text) else text
    }
}
