package orleansml.device.inputs

import ai.onnxruntime.platform.Fp16Conversions
import java.nio.ByteBuffer
import kotlin.math.abs
import orleansml.device.Tensor
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Shape
import orleansml.device.formats.elementCount
import orleansml.device.formats.unsigned

/** The elements of a scalar, a [Tensor], or nested lists and arrays, in row-major order. */
internal class RawArray(val shape: Shape, val items: List<Any?>) {
    /** Accepts flat values and omitted axes of length 1, but never reorders axes. -1 stands for any length. */
    fun reshape(expected: Shape): RawArray {
        if (shape.size == expected.size && shape.indices.all { expected[it] == -1 || expected[it] == shape[it] }) {
            return this
        }

        val isFlat = shape.size <= 1 && -1 !in expected && items.size == expected.elementCount()
        if (!isFlat && shape.filter { it != 1 } != expected.filter { it != 1 }) {
            throw ValueMismatch("the shape $expected")
        }
        return RawArray(expected, items)
    }

    fun pack(type: ElementType, allowsNaN: Boolean = false): PackedTensor =
        PackedTensor.build(type, shape) {
            for (item in items) {
                if (type.range == null) putReal(item, type, allowsNaN) else putInteger(item, type, type.range)
            }
        }

    private fun ByteBuffer.putReal(item: Any?, type: ElementType, allowsNaN: Boolean) {
        val limit = when (type) {
            ElementType.F16 -> MAX_FLOAT16
            ElementType.F32 -> Float.MAX_VALUE.toDouble()
            else -> Double.MAX_VALUE
        }
        val number = RawValue.toNumber(item) ?: Double.NaN
        val isValid = abs(number) <= limit || (allowsNaN && RawValue.isBlank(item))
        if (!isValid) throw ValueMismatch("finite numbers of the type ${type.datatype}")

        when (type) {
            ElementType.F16 -> putShort(Fp16Conversions.floatToFp16(number.toFloat()))
            ElementType.F32 -> putFloat(number.toFloat())
            else -> putDouble(number)
        }
    }

    private fun ByteBuffer.putInteger(item: Any?, type: ElementType, range: LongRange) {
        // The JVM's bytes are signed, also where they hold pixels.
        val integer = if (item is Byte && type == ElementType.U8) item.unsigned().toLong() else RawValue.toInteger(item)
        if (integer == null || integer !in range) {
            throw ValueMismatch(if (type == ElementType.BOOL) "true or false" else "${type.datatype} integers")
        }
        repeat(type.width) { put((integer shr (it * Byte.SIZE_BITS)).toByte()) }
    }

    companion object {
        private const val MAX_FLOAT16 = 65_504.0

        fun of(value: Any?): RawArray {
            if (value is Tensor) return RawArray(value.shape, itemsOf(value.values).orEmpty())

            val items = itemsOf(value) ?: return RawArray(emptyList(), listOf(value))
            if (itemsOf(items.firstOrNull()) == null) return RawArray(listOf(items.size), items)

            val rows = items.map(::of)
            if (rows.any { it.shape != rows[0].shape }) throw ValueMismatch("nested lists of equal lengths")
            return RawArray(listOf(rows.size) + rows[0].shape, rows.flatMap { it.items })
        }

        fun itemsOf(value: Any?): List<Any?>? =
            when (value) {
                is Collection<*> -> value.toList()
                is Array<*> -> value.asList()
                is FloatArray -> value.asList()
                is DoubleArray -> value.asList()
                is LongArray -> value.asList()
                is IntArray -> value.asList()
                is ShortArray -> value.asList()
                is ByteArray -> value.asList()
                is BooleanArray -> value.asList()
                else -> null
            }
    }
}
