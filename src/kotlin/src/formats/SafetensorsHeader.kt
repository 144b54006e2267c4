package orleansml.device.formats

import java.io.DataInputStream
import java.io.IOException
import org.json.JSONException
import org.json.JSONObject

/** The start of a safetensors file. The data of the [entries] follows it, in their order. */
internal class SafetensorsHeader private constructor(json: JSONObject) {
    val metadata = json.stringMap(METADATA)
    val entries = (json.fieldNames() - METADATA)
        .map { Entry(it, json.getJSONObject(it)) }
        .sortedWith(compareBy({ it.start }, { it.end }))

    init {
        var position = 0L
        for (entry in entries) {
            val expected = entry.shape.elementCount().toLong() * entry.type.width
            if (entry.start != position || entry.length != expected || expected < 0) {
                throw IOException("The offsets of the tensor '${entry.name}' do not match its shape ${entry.shape}.")
            }
            position = entry.end
        }
    }

    class Entry(val name: String, json: JSONObject) {
        val type = ElementType.entries.find { it.name == json.getString("dtype") }
            ?: throw IOException("The tensor '$name' has the unknown type ${json.getString("dtype")}.")
        val shape = json.ints("shape")
        val start = json.getJSONArray(OFFSETS).getLong(0)
        val end = json.getJSONArray(OFFSETS).getLong(1)
        val length = end - start
    }

    companion object {
        private const val METADATA = "__metadata__"
        private const val OFFSETS = "data_offsets"
        private const val MAX_BYTES = 16 shl 20

        fun read(input: DataInputStream): SafetensorsHeader {
            val length = ByteArray(Long.SIZE_BYTES).also(input::readFully).littleEndian().getLong()
            if (length !in 0..MAX_BYTES) throw IOException("Expected a safetensors file, got something else.")
            try {
                return SafetensorsHeader(parseJson(ByteArray(length.toInt()).also(input::readFully)))
            } catch (error: JSONException) {
                throw IOException("The header of a safetensors file is invalid: ${error.message}", error)
            }
        }

        fun write(tensors: Map<String, PackedTensor>, metadata: Map<String, String>): ByteArray {
            val json = jsonOf(METADATA to metadata.ifEmpty { null })
            var start = 0
            for ((name, tensor) in tensors) {
                val offsets = listOf(start, start + tensor.bytes.size)
                json.put(name, jsonOf("dtype" to tensor.type.name, "shape" to tensor.shape, OFFSETS to offsets))
                start += tensor.bytes.size
            }

            val text = json.toUtf8()
            val aligned = text + " ".repeat((-text.size).mod(Long.SIZE_BYTES)).encodeToByteArray()
            return buildBytes(Long.SIZE_BYTES) { putLong(aligned.size.toLong()) } + aligned
        }
    }
}
