package orleansml.device

/** The device cannot or must not complete its task. */
internal class DeclinedException(message: String) : DeviceException(message)
