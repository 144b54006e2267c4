package orleansml.device

/**
 * The state of a device.
 *
 * @property version The version that predicts. It is null if there is none, or if the app named a job.
 * @property reason Why the last refresh did not adopt the alias's version.
 * @property forgotten Whether the cluster has forgotten the device.
 */
public data class DeviceStatus(val version: Int?, val reason: String?, val forgotten: Boolean)
