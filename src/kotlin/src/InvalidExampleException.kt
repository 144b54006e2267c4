package orleansml.device

/** An example's [column] is missing, or its value does not fit the model. */
public class InvalidExampleException internal constructor(
    message: String,
    public val column: String,
    internal val isMissing: Boolean = false,
) : DeviceException(message)
