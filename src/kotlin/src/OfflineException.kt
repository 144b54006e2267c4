package orleansml.device

import kotlin.time.Duration

/**
 * The cluster cannot be reached or is busy, or something else responded in its place.
 *
 * @property retryAfter How long the response asked the device to wait.
 */
public class OfflineException internal constructor(
    message: String,
    public val retryAfter: Duration? = null,
    cause: Throwable? = null,
) : DeviceException(message, cause)
