package orleansml.device.graphs

import ai.onnxruntime.OnnxJavaType
import ai.onnxruntime.OnnxTensor
import java.nio.FloatBuffer
import orleansml.device.formats.Shape
import orleansml.device.formats.unsigned
import orleansml.device.inputs.RawArray

/** A graph's output on the JVM's heap. [array] is a primitive array or a list. */
internal class Output(val shape: Shape, private val array: Any) {
    fun floats(): FloatArray =
        array as? FloatArray ?: RawArray.of(array).items.map { (it as Number).toFloat() }.toFloatArray()

    /** Returns each example's value as nested lists, or as a scalar if it is a list of one. */
    fun perExample(): List<Any> {
        val axes = shape.drop(1).takeIf { it != listOf(1) }.orEmpty()
        val items = RawArray.of(array).items.requireNoNulls().iterator()

        fun nest(axis: Int): Any = if (axis == axes.size) items.next() else List(axes[axis]) { nest(axis + 1) }
        return List(shape[0]) { nest(axis = 0) }
    }

    companion object {
        fun of(tensor: OnnxTensor, classes: List<String>): Output {
            val array: Any = when (tensor.info.type) {
                OnnxJavaType.STRING -> StringTensors.read(tensor, classes)
                OnnxJavaType.FLOAT, OnnxJavaType.FLOAT16 -> tensor.floatBuffer.toFloats()
                OnnxJavaType.UINT8 -> RawArray.of(tensor.value).items.map { (it as Byte).unsigned() }
                else -> RawArray.of(tensor.value).items
            }
            return Output(tensor.info.shape.map { it.toInt() }, array)
        }

        /** The binding's buffer is already a copy. */
        private fun FloatBuffer.toFloats(): FloatArray =
            if (hasArray() && array().size == remaining()) array() else FloatArray(remaining()).also(::get)
    }
}
