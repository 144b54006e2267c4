package orleansml.device.protocol

import org.json.JSONObject
import orleansml.device.formats.intOrNull
import orleansml.device.formats.longOrNull
import orleansml.device.formats.objectOrNull
import orleansml.device.formats.stringOrNull
import orleansml.device.measurements.Measurement
import orleansml.device.storage.FileRef
import orleansml.device.updates.Privacy
import orleansml.device.updates.Ring
import orleansml.device.updates.UpdateCodec

/** A device's place in a round, with the round's plan. */
internal class Task(val json: JSONObject) {
    private val plan = json.getJSONObject("plan")

    val id: String = json.getString("task")
    val job: String = json.getString("job")
    val round = json.getInt("round")
    val group = json.stringOrNull("group").orEmpty()
    val device = json.longOrNull("device")

    val model = ModelInfo(plan.getJSONObject("model"), FileRef(json.getJSONObject("base")))
    val codec = UpdateCodec(plan.getJSONObject("update"))
    val privacy = plan.objectOrNull("privacy")?.let(::Privacy)
    val ring = plan.objectOrNull("secure")?.let(::Ring)
    val measurement = plan.objectOrNull("measure")?.let(::Measurement)
    val clusters = plan.intOrNull("clusters") ?: 1
    val usesControl = plan.optBoolean("control")
    val needsScores = clusters > 1 || plan.optBoolean("evaluate") || plan.stringOrNull("strategy") == "qfedavg"

    /** The plan of a measurement may have none. */
    val work by lazy { Work(plan.getJSONObject("work")) }
}
