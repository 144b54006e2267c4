package orleansml.device

import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.CoroutineContext
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.TimeSource
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive

/** Carries [DeviceOptions.mayTrain] through the calls to which it applies. */
internal class WorkGate(private val mayTrain: () -> Boolean) : AbstractCoroutineContextElement(WorkGate) {
    private var lastCheck = TimeSource.Monotonic.markNow()

    class Closed : DeviceException("The app does not allow training now (mayTrain).")

    companion object Key : CoroutineContext.Key<WorkGate> {
        private val INTERVAL = 100.milliseconds

        /** Throws if the call was cancelled, or if the app no longer allows it. */
        suspend fun check() = checkAfter(Duration.ZERO)

        /** Like [check], for tight loops: the app's function may call a system service. */
        suspend fun checkOccasionally() = checkAfter(INTERVAL)

        private suspend fun checkAfter(interval: Duration) {
            currentCoroutineContext().ensureActive()
            val gate = currentCoroutineContext()[WorkGate] ?: return
            if (gate.lastCheck.elapsedNow() < interval) return
            if (!gate.mayTrain()) throw Closed()
            gate.lastCheck = TimeSource.Monotonic.markNow()
        }
    }
}
