package orleansml.device.graphs

import ai.onnxruntime.OnnxTensor
import java.io.Closeable
import java.nio.ByteBuffer
import java.nio.ByteOrder
import orleansml.device.formats.Shape
import orleansml.device.formats.elementCount
import orleansml.device.formats.toDimensions

/** The memory for an FP32 output of a known shape, which every run overwrites. */
internal class PinnedOutput(private val shape: Shape) : Closeable {
    private val values = FloatArray(shape.elementCount())
    private val buffer =
        ByteBuffer.allocateDirect(values.size * Float.SIZE_BYTES).order(ByteOrder.nativeOrder()).asFloatBuffer()

    val tensor: OnnxTensor = OnnxTensor.createTensor(NativeRuntime.environment, buffer, shape.toDimensions())

    fun read(): Output {
        buffer.rewind()
        buffer.get(values)
        return Output(shape, values)
    }

    override fun close() = tensor.close()
}
