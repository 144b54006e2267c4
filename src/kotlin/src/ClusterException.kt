package orleansml.device

import kotlin.time.Duration

/**
 * The cluster rejected a request.
 *
 * @property code The protocol's stable identifier of the error, such as `not_found`.
 * @property reason A further identifier that some codes have, such as `enrolment_expired`.
 * @property retryAfter How long the cluster asked the device to wait.
 */
public class ClusterException internal constructor(
    message: String,
    public val code: String,
    public val reason: String?,
    public val retryAfter: Duration?,
) : DeviceException(message)
