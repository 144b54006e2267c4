package orleansml.device

import java.io.InputStream

/**
 * The optional settings of a [Device].
 *
 * @property enrolmentToken The token with which a cluster that has API keys admits new devices.
 * @property labels What jobs select devices by, such as the app's version.
 * @property bundledModel Opens the file of `oml model devices export`, which predicts until the first download.
 * @property columns The columns that this version of the app can supply. The device keeps its version of the model if a
 *   new one needs others. The default is those of its current version, and of the first and the last example.
 * @property mayTrain Whether the device may take part now. It is called before each request and each training step.
 * @property memoryBytes The memory that training may use. The device declines a job that needs more.
 * @property operators The operators of a reduced build of ONNX Runtime.
 * @property threads The threads that ONNX Runtime uses, or 0 for one per core.
 * @property transport Sends the requests.
 */
public class DeviceOptions(
    public val enrolmentToken: String? = null,
    public val labels: Map<String, String> = emptyMap(),
    public val bundledModel: (() -> InputStream)? = null,
    public val columns: Set<String>? = null,
    public val mayTrain: () -> Boolean = { true },
    public val memoryBytes: Long? = null,
    public val operators: Set<String>? = null,
    public val threads: Int = 0,
    public val transport: Transport = HttpTransport(),
) {
    init {
        require(threads >= 0) { "threads: expected 0 or more, got $threads." }
        require(memoryBytes == null || memoryBytes > 0) { "memoryBytes: expected more than 0, got $memoryBytes." }
    }
}
