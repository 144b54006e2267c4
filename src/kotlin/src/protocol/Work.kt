package orleansml.device.protocol

import org.json.JSONObject
import orleansml.device.formats.doubleOrNull
import orleansml.device.formats.intOrNull

/** The settings of local training. A [batch] of 0 stands for all examples, and [steps] replaces [epochs]. */
internal class Work(
    val epochs: Int,
    val batch: Int,
    val learningRate: Double,
    val steps: Int? = null,
    val proximal: Double = 0.0,
    val maxExamples: Long = Long.MAX_VALUE,
    val seed: Long = 0,
) {
    constructor(json: JSONObject) : this(
        epochs = json.intOrNull("epochs") ?: 1,
        batch = json.optInt("batch"),
        learningRate = json.getDouble("learningRate"),
        steps = json.intOrNull("steps"),
        proximal = json.doubleOrNull("proximal") ?: 0.0,
        maxExamples = json.getLong("maxExamples"),
        seed = json.optLong("seed"),
    )
}
