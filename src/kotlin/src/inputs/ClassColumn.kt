package orleansml.device.inputs

import org.json.JSONObject
import orleansml.device.Example
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.strings

internal class ClassColumn(json: JSONObject) : Column(json) {
    val classes = Vocabulary(json.strings("classes"))

    override fun encode(example: Example): PackedTensor {
        val index = RawValue.toText(example[name])?.let(classes::find)
            ?: throw ValueMismatch("one of the classes ${classes.values.joinToString(limit = MAX_LISTED)}")
        return PackedTensor.ofLongs(listOf(index.toLong()), shape = emptyList())
    }

    private companion object {
        const val MAX_LISTED = 8
    }
}
