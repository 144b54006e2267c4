package orleansml.device.formats

import java.io.DataInputStream
import java.io.File
import java.io.IOException
import java.io.InputStream

/** The format of weights, updates and the messages of secure aggregation. Reading throws an [IOException]. */
internal class Safetensors(val tensors: Map<String, PackedTensor>, val metadata: Map<String, String> = emptyMap()) {
    constructor(vararg tensors: Pair<String, PackedTensor>) : this(tensors.toMap())

    operator fun get(name: String): PackedTensor =
        tensors[name] ?: throw IOException("Expected the tensor '$name', got ${tensors.keys}.")

    fun toWeights(): Weights =
        tensors
            .filterValues { it.type == ElementType.F32 }
            .mapValues { FloatTensor(it.value.toFloats(), it.value.shape) }

    fun toBytes(): ByteArray =
        concatenate(listOf(SafetensorsHeader.write(tensors, metadata)) + tensors.values.map { it.bytes })

    companion object {
        fun of(weights: Weights, metadata: Map<String, String> = emptyMap()): Safetensors =
            Safetensors(weights.mapValues { it.value.pack() }, metadata)

        fun read(bytes: ByteArray): Safetensors = read(bytes.inputStream(), bytes.size.toLong())

        fun read(file: File): Safetensors = file.inputStream().use { read(it, file.length()) }

        private fun read(stream: InputStream, length: Long): Safetensors {
            val input = DataInputStream(stream)
            val header = SafetensorsHeader.read(input)
            val tensors = header.entries.associate {
                if (it.end > length) throw IOException("The tensor '${it.name}' exceeds its file of $length bytes.")
                it.name to PackedTensor(it.type, it.shape, ByteArray(it.length.toInt()).also(input::readFully))
            }
            return Safetensors(tensors, header.metadata)
        }
    }
}
