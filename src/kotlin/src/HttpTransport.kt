package orleansml.device

import java.net.HttpURLConnection
import java.net.URL
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import kotlin.time.DurationUnit
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.asExecutor
import kotlinx.coroutines.suspendCancellableCoroutine

/** The default transport. The [timeout] limits connecting and each read, and must exceed the long polls of 15 s. */
public class HttpTransport(private val timeout: Duration = 60.seconds) : Transport {
    override suspend fun send(request: DeviceRequest): DeviceResponse {
        val connection = URL(request.url).openConnection() as HttpURLConnection
        // Both calls can block, and neither may delay a cancellation.
        val background = Dispatchers.IO.asExecutor()
        return suspendCancellableCoroutine { continuation ->
            continuation.invokeOnCancellation { background.execute { runCatching(connection::disconnect) } }
            background.execute { continuation.resumeWith(runCatching { connection.exchange(request) }) }
        }
    }

    private fun HttpURLConnection.exchange(request: DeviceRequest): DeviceResponse {
        requestMethod = request.method
        connectTimeout = timeout.toInt(DurationUnit.MILLISECONDS)
        readTimeout = connectTimeout
        useCaches = false
        instanceFollowRedirects = false
        setRequestProperty("Accept", "*/*")
        for ((name, value) in request.headers) setRequestProperty(name, value)

        // The body is not streamed, because the JVM would then drop the body of a 401.
        if (request.body != null) {
            doOutput = true
            outputStream.use { it.write(request.body) }
        }

        val stream = if (responseCode >= HttpURLConnection.HTTP_BAD_REQUEST) errorStream else inputStream
        val body = stream?.use { it.readBytes() } ?: ByteArray(0)
        val headers = headerFields.filterKeys { it != null }.mapValues { it.value.joinToString() }
        return DeviceResponse(responseCode, headers, body)
    }
}
