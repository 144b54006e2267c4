package orleansml.device.protocol

import org.json.JSONObject

internal class JobState(val name: String, json: JSONObject) {
    val round = json.optInt("round")
    val ended = json.optBoolean("ended")

    /** Null while the job collects statistics. */
    val model = if (json.optBoolean("collectsStatistics")) null else ModelInfo(json)
}
