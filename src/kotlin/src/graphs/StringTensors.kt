package orleansml.device.graphs

import ai.onnxruntime.OnnxJavaType
import ai.onnxruntime.OnnxTensor
import java.nio.LongBuffer
import orleansml.device.formats.protobuf
import orleansml.device.inputs.RawArray

/**
 * Moves strings to and from ONNX Runtime. Its Java binding converts them as JNI's modified UTF-8, in which an emoji has
 * other bytes than in a model's vocabulary. Such strings therefore travel inside a model of one node.
 */
internal object StringTensors {
    private const val INPUT = "x"
    private const val OUTPUT = "y"
    private const val ML_DOMAIN = "ai.onnx.ml"

    // The values and field numbers of onnx.proto.
    private const val IR_VERSION = 8
    private const val ML_OPSET = 2
    private const val INT64_TENSOR = 7
    private const val STRING_TENSOR = 8
    private const val INTS_ATTRIBUTE = 7
    private const val STRINGS_ATTRIBUTE = 8

    fun create(strings: List<String>, shape: LongArray): OnnxTensor {
        val environment = NativeRuntime.environment
        if (strings.all(::survivesJni)) return OnnxTensor.createTensor(environment, strings.toTypedArray(), shape)

        val indices = LongBuffer.wrap(LongArray(strings.size) { it.toLong() })
        return OnnxTensor.createTensor(environment, indices, shape).use { translate(it, strings) }
    }

    /** Returns the elements in row-major order. Those among [classes] are exact, whatever their characters. */
    fun read(tensor: OnnxTensor, classes: List<String>): List<String> {
        val strings = RawArray.of(tensor.value).items.map { "$it" }
        val fragile = classes.filterNot(::survivesJni).distinct().ifEmpty { return strings }
        val indices = translate(tensor, fragile).use { it.longBuffer }
        return strings.mapIndexed { i, string -> fragile.getOrNull(indices.get(i).toInt()) ?: string }
    }

    private fun survivesJni(string: String): Boolean = string.none { it.isSurrogate() || it == '\u0000' }

    /** Maps indices to [strings], or strings to their indices and -1. The caller closes the result. */
    private fun translate(tensor: OnnxTensor, strings: List<String>): OnnxTensor {
        val model = labelEncoder(strings, fromStrings = tensor.info.type == OnnxJavaType.STRING)
        val session = NativeRuntime.open(threads = 1) { createSession(model, it) }
        return session.use { it.run(mapOf(INPUT to tensor)).get(0) as OnnxTensor }
    }

    private fun labelEncoder(strings: List<String>, fromStrings: Boolean): ByteArray {
        val texts = attribute(if (fromStrings) "keys_strings" else "values_strings", STRINGS_ATTRIBUTE) +
            protobuf(9 to strings)
        val indices = attribute(if (fromStrings) "values_int64s" else "keys_int64s", INTS_ATTRIBUTE) +
            protobuf(8 to strings.indices)
        val node = protobuf(1 to INPUT, 2 to OUTPUT, 4 to "LabelEncoder", 5 to listOf(texts, indices), 7 to ML_DOMAIN)
        val input = valueInfo(INPUT, if (fromStrings) STRING_TENSOR else INT64_TENSOR)
        val output = valueInfo(OUTPUT, if (fromStrings) INT64_TENSOR else STRING_TENSOR)
        val graph = protobuf(1 to node, 2 to "strings", 11 to input, 12 to output)
        return protobuf(1 to IR_VERSION, 7 to graph, 8 to protobuf(1 to ML_DOMAIN, 2 to ML_OPSET))
    }

    private fun attribute(name: String, type: Int): ByteArray = protobuf(1 to name, 20 to type)

    private fun valueInfo(name: String, type: Int): ByteArray =
        protobuf(1 to name, 2 to protobuf(1 to protobuf(1 to type)))
}
