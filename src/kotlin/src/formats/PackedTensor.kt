package orleansml.device.formats

import java.io.IOException
import java.nio.ByteBuffer

internal typealias Shape = List<Int>

internal fun Shape.elementCount(): Int = fold(1, Int::times)

internal fun Shape.toDimensions(): LongArray = LongArray(size) { this[it].toLong() }

/** A tensor in row-major order: little-endian [bytes], or [strings] if its type is `STRING`. */
internal class PackedTensor(
    val type: ElementType,
    val shape: Shape,
    val bytes: ByteArray = ByteArray(0),
    val strings: List<String> = emptyList(),
) {
    fun toFloats(): FloatArray =
        FloatArray(shape.elementCount()).also { view(ElementType.F32).asFloatBuffer().get(it) }

    fun toLongs(): List<Long> =
        LongArray(shape.elementCount()).also { view(ElementType.I64).asLongBuffer().get(it) }.asList()

    /** Splits the tensor along its first axis. */
    fun rows(): List<PackedTensor> {
        val rowShape = shape.drop(1)
        val length = rowShape.elementCount() * type.width
        return List(shape[0]) { PackedTensor(type, rowShape, bytes.copyOfRange(it * length, (it + 1) * length)) }
    }

    private fun view(expected: ElementType): ByteBuffer {
        if (type != expected) throw IOException("Expected a tensor of $expected, got $type.")
        return bytes.littleEndian()
    }

    companion object {
        fun ofFloats(values: FloatArray, shape: Shape = listOf(values.size)): PackedTensor =
            build(ElementType.F32, shape) { asFloatBuffer().put(values) }

        fun ofLongs(values: Collection<Long>, shape: Shape = listOf(values.size)): PackedTensor =
            build(ElementType.I64, shape) { for (value in values) putLong(value) }

        fun ofRows(rows: List<ByteArray>, width: Int = rows[0].size): PackedTensor =
            PackedTensor(ElementType.U8, listOf(rows.size, width), concatenate(rows))

        inline fun build(type: ElementType, shape: Shape, write: ByteBuffer.() -> Unit): PackedTensor =
            PackedTensor(type, shape, buildBytes(shape.elementCount() * type.width, write))
    }
}
