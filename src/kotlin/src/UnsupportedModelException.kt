package orleansml.device

/** This SDK, its ONNX Runtime or the app cannot run a model. */
public class UnsupportedModelException internal constructor(
    message: String,
    cause: Throwable? = null,
    internal val needsTokenizer: Boolean = false,
) : DeviceException(message, cause)
