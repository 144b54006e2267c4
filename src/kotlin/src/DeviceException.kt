package orleansml.device

/** The base of the SDK's exceptions. Failures of the device's own storage are [IOException]s. */
public open class DeviceException internal constructor(override val message: String, cause: Throwable? = null) :
    Exception(message, cause)
