package orleansml.device.graphs

import ai.onnxruntime.OrtEnvironment
import ai.onnxruntime.OrtLoggingLevel
import ai.onnxruntime.OrtSession
import kotlinx.coroutines.suspendCancellableCoroutine
import orleansml.device.UnsupportedModelException

internal object NativeRuntime {
    /** Only the variable ORT_DISABLE_TELEMETRY prevents the first event too, and a JVM cannot set it. */
    val environment: OrtEnvironment by lazy {
        try {
            OrtEnvironment.getEnvironment().apply { setTelemetry(false) }
        } catch (error: LinkageError) {
            throw UnsupportedModelException("ONNX Runtime cannot be loaded: ${error.cause ?: error}", error)
        }
    }

    fun open(threads: Int, create: OrtEnvironment.(OrtSession.SessionOptions) -> OrtSession): OrtSession =
        with(environment) {
            OrtSession.SessionOptions().use { options ->
                options.setIntraOpNumThreads(threads)
                // Failures arrive as exceptions, and the runtime would also log each cancelled run.
                options.setSessionLogLevel(OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL)
                // Memory patterns nearly double the peak, which the job's estimate does not allow for.
                options.setMemoryPatternOptimization(false)
                options.addConfigEntry("session.force_spinning_stop", "1")
                create(options)
            }
        }

    /** Runs blocking work. Cancellation stops it at the next operator, through the options that it gets. */
    suspend fun <T> cancellable(work: (OrtSession.RunOptions) -> T): T {
        val options = OrtSession.RunOptions()
        var isOpen = true
        try {
            options.logLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL
            return suspendCancellableCoroutine { continuation ->
                continuation.invokeOnCancellation { synchronized(options) { if (isOpen) options.setTerminate(true) } }
                continuation.resumeWith(runCatching { work(options) })
            }
        } finally {
            synchronized(options) { isOpen = false }
            options.close()
        }
    }
}
