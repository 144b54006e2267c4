package orleansml.device.rounds

import kotlin.time.Duration.Companion.seconds
import kotlin.time.TimeSource
import kotlinx.coroutines.delay
import orleansml.device.ClusterException
import orleansml.device.DeviceException
import orleansml.device.ForgottenException
import orleansml.device.Outcome
import orleansml.device.protocol.ErrorCodes
import orleansml.device.protocol.JobState

/** Waits between the attempts of [Device.run], and wakes early if the job or the device's own round ends. */
internal class Pacing(private val stateOf: suspend (String) -> JobState) {
    private var awaitedRound: Int? = null

    suspend fun waitAfter(outcome: Outcome) {
        if (outcome.accepted) awaitedRound = outcome.round

        val end = TimeSource.Monotonic.markNow() + outcome.retryAfter
        var interval = FIRST_INTERVAL
        while (outcome.job != null && (end - interval).hasNotPassedNow()) {
            delay(interval)
            if (hasMovedOn(outcome.job)) {
                awaitedRound = null
                return
            }
            // Only a round's participants poll often, so that a large population stays spread out.
            interval *= if (awaitedRound == null) IDLE_BACKOFF else PARTICIPANT_BACKOFF
        }
        delay(-end.elapsedNow())
    }

    private suspend fun hasMovedOn(job: String): Boolean =
        try {
            stateOf(job).let { it.ended || it.round >= (awaitedRound ?: Int.MAX_VALUE) }
        } catch (error: DeviceException) {
            // The next attempt reports a failure that persists.
            error is ForgottenException || (error is ClusterException && error.code == ErrorCodes.CONFLICT)
        }

    private companion object {
        val FIRST_INTERVAL = 5.seconds
        const val IDLE_BACKOFF = 2.0
        const val PARTICIPANT_BACKOFF = 1.1
    }
}
