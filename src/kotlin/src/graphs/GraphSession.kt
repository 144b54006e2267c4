package orleansml.device.graphs

import ai.onnxruntime.OnnxJavaType
import ai.onnxruntime.OnnxTensor
import ai.onnxruntime.OrtException
import ai.onnxruntime.OrtSession
import java.io.Closeable
import java.nio.ByteBuffer
import java.nio.ByteOrder
import orleansml.device.DeviceException
import orleansml.device.UnsupportedModelException
import orleansml.device.formats.ElementType
import orleansml.device.formats.FloatTensor
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Shape
import orleansml.device.formats.Weights
import orleansml.device.formats.elementCount
import orleansml.device.formats.toDimensions
import orleansml.device.inputs.EncodedRow

/** One loaded graph. It is not thread-safe. */
internal class GraphSession(manifest: Manifest, private val kind: GraphKind, threads: Int) : Closeable {
    private val classes = manifest.encoder.classes.values.flatten()
    private val session = try {
        NativeRuntime.open(threads) { createSession(manifest.pathOf(kind).path, it) }
    } catch (error: OrtException) {
        throw UnsupportedModelException("ONNX Runtime cannot load the $kind graph: ${error.message}", error)
    }

    // Direct buffers are reused, because only a garbage collection frees them.
    private val buffers = mutableMapOf<String, ByteBuffer>()

    // Otherwise, each step would leave garbage of the model's size.
    private val gradients = mutableMapOf<String, PinnedOutput>()
    private val parameters = if (kind == GraphKind.TRAINING) manifest.parameters else emptyList()

    val inputs = session.inputNames.toList()

    /** Runs rows whose tensors have equal shapes. The next run overwrites the gradients. */
    fun run(weights: Weights, rows: List<EncodedRow>, options: OrtSession.RunOptions): Map<String, Output> {
        for (name in parameters) gradients.getOrPut("gradient/$name") { PinnedOutput(weights.getValue(name).shape) }
        val pinned = gradients.mapValues { it.value.tensor }
        val feed = mutableMapOf<String, OnnxTensor>()
        try {
            for (name in inputs) {
                feed[name] = weights[name]?.let { copy(name, it) } ?: stack(name, rows.map { it.getValue(name) })
            }
            return session.run(feed, session.outputNames - pinned.keys, pinned, options).use { result ->
                result.associate { (name, value) ->
                    name to (gradients[name]?.read() ?: Output.of(value as OnnxTensor, classes))
                }
            }
        } catch (error: OrtException) {
            throw DeviceException("The $kind graph failed on this device's examples: ${error.message}", error)
        } finally {
            for (tensor in feed.values) tensor.close()
        }
    }

    override fun close() {
        for (gradient in gradients.values) gradient.close()
        session.close()
    }

    private fun copy(name: String, tensor: FloatTensor): OnnxTensor =
        create(name, ElementType.F32, tensor.shape) { asFloatBuffer().put(tensor.values) }

    private fun stack(name: String, cells: List<PackedTensor>): OnnxTensor {
        val shape = listOf(cells.size) + cells[0].shape
        return when (val type = cells[0].type) {
            ElementType.STRING -> StringTensors.create(cells.flatMap { it.strings }, shape.toDimensions())
            else -> create(name, type, shape) { for (cell in cells) put(cell.bytes) }
        }
    }

    private fun create(name: String, type: ElementType, shape: Shape, fill: ByteBuffer.() -> Unit): OnnxTensor {
        val size = shape.elementCount() * type.width
        val buffer = buffers[name]?.takeIf { it.capacity() >= size } ?: ByteBuffer.allocateDirect(size)
        buffers[name] = buffer.order(ByteOrder.LITTLE_ENDIAN)
        buffer.clear().limit(size)
        buffer.fill()
        buffer.rewind()

        val javaType = when (type) {
            ElementType.F16 -> OnnxJavaType.FLOAT16
            ElementType.F32 -> OnnxJavaType.FLOAT
            ElementType.F64 -> OnnxJavaType.DOUBLE
            else -> OnnxJavaType.valueOf(type.datatype)
        }
        return OnnxTensor.createTensor(NativeRuntime.environment, buffer, shape.toDimensions(), javaType)
    }
}
