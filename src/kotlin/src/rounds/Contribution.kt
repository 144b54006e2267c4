package orleansml.device.rounds

import orleansml.device.formats.Safetensors
import orleansml.device.formats.Weights

/** The result of a task: the [update] to send, and what the device keeps if the cluster accepts it. */
internal class Contribution(
    val update: Safetensors,
    val skipped: Int = 0,
    val warnings: List<String> = emptyList(),
    val kept: Kept? = null,
) {
    /** [carried] holds the flat vectors that the job's next round needs. */
    class Kept(val cluster: Int, val carried: Weights, val lineage: String, val personal: Weights)
}
