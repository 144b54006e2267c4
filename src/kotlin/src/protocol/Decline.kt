package orleansml.device.protocol

import org.json.JSONObject
import orleansml.device.formats.jsonOf

/** Why a device takes no place in a training round. The [message] can quote an example, so only the app gets it. */
internal class Decline(private val reason: Reason, val message: String, private val column: String? = null) {
    enum class Reason { MISSING_COLUMN, INVALID_EXAMPLES, NO_EXAMPLES, UNSUPPORTED_MODEL, TOKENIZER }

    fun toJson(): JSONObject = jsonOf("reason" to reason.name.lowercase(), "column" to column)
}
