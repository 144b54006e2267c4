package orleansml.device.inputs

import org.json.JSONObject
import orleansml.device.Example
import orleansml.device.UnsupportedModelException
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.stringOrNull
import orleansml.device.formats.strings

/** An entry of a manifest's `inputs` or `targets`, which turns one column of an example into one graph input. */
internal abstract class Column(json: JSONObject) {
    val name: String = json.getString("name")
    val tensor: String = json.getString("tensor")
    val isOptional = json.optBoolean("optional")
    val isLossOnly = json.optBoolean("lossOnly")

    /** @throws ValueMismatch if the value does not fit. */
    abstract fun encode(example: Example): PackedTensor

    protected fun typeOf(json: JSONObject): ElementType {
        val datatype = json.stringOrNull("datatype") ?: return ElementType.F32
        return ElementType.entries.find { it.datatype == datatype }
            ?: throw UnsupportedModelException("The column '$name' has the type $datatype, which the JVM lacks.")
    }

    companion object {
        fun ofInput(json: JSONObject): Column =
            when (val type = json.getString("type")) {
                "tensor" -> TensorColumn(json)
                "image" -> ImageColumn(json)
                "mask" -> MaskColumn(json)
                "text" -> throw UnsupportedModelException(
                    "The input '${json.getString("name")}' needs a subword tokenizer, which the Kotlin SDK lacks.",
                    needsTokenizer = true,
                )
                else -> throw UnsupportedModelException("An input has the unknown type '$type'. Upgrade the SDK.")
            }

        fun ofTarget(json: JSONObject): Column =
            if (json.strings("classes").isEmpty()) TensorColumn(json) else ClassColumn(json)
    }
}
