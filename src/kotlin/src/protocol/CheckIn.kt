package orleansml.device.protocol

import kotlin.time.Duration.Companion.seconds
import org.json.JSONObject
import orleansml.device.formats.doubleOrNull
import orleansml.device.formats.stringOrNull

internal class CheckIn(json: JSONObject) {
    val task = if (json.isNull("task")) null else Task(json)
    val reason = json.stringOrNull("reason")
    val retryAfter = json.doubleOrNull("retryAfterSeconds")?.seconds
}
