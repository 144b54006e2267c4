package orleansml.device.protocol

import kotlin.time.Duration.Companion.seconds
import org.json.JSONObject
import orleansml.device.formats.doubleOrNull
import orleansml.device.formats.intOrNull
import orleansml.device.formats.stringOrNull
import orleansml.device.formats.strings

/** The version that an alias names for this device, and the model's current job. */
internal class AliasState(json: JSONObject) {
    val name = "${json.getString("name")}@${json.getString("alias")}"
    val version = json.intOrNull("version")
    val model = version?.let { ModelInfo(json) }

    /** The jobs whose personal weights suit the version, newest first, or null if they are unknown. */
    val trainedBy = if (json.isNull("trainedBy")) null else json.strings("trainedBy")
    val job = json.stringOrNull("job")
    val reason = json.stringOrNull("reason")
    val retryAfter = json.doubleOrNull("retryAfterSeconds")?.seconds
}
