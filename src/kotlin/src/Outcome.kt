package orleansml.device

import kotlin.time.Duration

/**
 * The result of one attempt to take part.
 *
 * @property accepted Whether the cluster accepted an update or a measurement for [round] of [job].
 * @property reason Why it did not.
 * @property retryAfter When to try again. A sampled device is needed at that time.
 * @property ended Whether further attempts are useless: the job that the app named has ended, or [forgotten] is true.
 * @property forgotten Whether the cluster has forgotten the device. See [Device.enrolAgain].
 * @property skipped The examples that were left out because they do not fit the model.
 * @property warnings What was skipped, missing or clipped. They can quote examples, and are never sent.
 */
public data class Outcome(
    val accepted: Boolean = false,
    val job: String? = null,
    val round: Int? = null,
    val reason: String? = null,
    val retryAfter: Duration = Duration.ZERO,
    val ended: Boolean = false,
    val forgotten: Boolean = false,
    val skipped: Int = 0,
    val warnings: List<String> = emptyList(),
)
