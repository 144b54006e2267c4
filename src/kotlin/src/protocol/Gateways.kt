package orleansml.device.protocol

import java.io.IOException
import kotlin.time.Duration.Companion.seconds
import orleansml.device.ClusterException
import orleansml.device.DeviceException
import orleansml.device.DeviceRequest
import orleansml.device.DeviceResponse
import orleansml.device.ForgottenException
import orleansml.device.OfflineException
import orleansml.device.Transport
import orleansml.device.WorkGate
import orleansml.device.formats.parseJson

/** Sends requests to one gateway until it fails, because the parts of an upload must reach the same silo. */
internal class Gateways(urls: List<String>, private val transport: Transport) {
    private val urls = urls.map { it.trim().trimEnd('/') }
    private var current = 0

    suspend fun send(method: String, path: String, headers: Map<String, String>, body: ByteArray?): DeviceResponse {
        val first = current
        while (true) {
            WorkGate.check()
            try {
                return exchange(DeviceRequest(method, "${urls[current]}/fl/v1/$path", headers, body))
            } catch (error: OfflineException) {
                current = (current + 1) % urls.size
                if (current == first) throw error
            }
        }
    }

    private suspend fun exchange(request: DeviceRequest): DeviceResponse {
        val response = try {
            transport.send(request)
        } catch (error: IOException) {
            throw OfflineException("${urls[current]} cannot be reached: $error", cause = error)
        }

        val isPage = response.header("Content-Type").orEmpty().startsWith("text/html")
        val isOtherOffset = response.status == RANGE_NOT_SATISFIABLE && response.header(RECEIVED) != null
        // An error of HEAD has no body. The request that follows it gets the explanation.
        if ((response.status in SUCCESS && !isPage) || isOtherOffset || request.method == "HEAD") return response
        throw errorOf(response)
    }

    private fun errorOf(response: DeviceResponse): DeviceException {
        val retryAfter = response.header("Retry-After")?.toIntOrNull()?.seconds
        val problem = runCatching { parseJson(response.body) }.getOrNull()
        val (message, code, reason) = listOf("error", "code", "reason").map { problem?.opt(it) as? String }
        return when {
            // A backend or proxy knows nothing about the task, so its own response must not discard it.
            message == null || code == null ->
                OfflineException("${urls[current]} returned HTTP ${response.status}, not as a gateway.", retryAfter)
            reason == "forgotten" -> ForgottenException()
            reason == "checksum" -> OfflineException(message)
            response.status in TRANSIENT -> OfflineException(message, retryAfter)
            code == ErrorCodes.UNAUTHORIZED || code in ErrorCodes.endingTask ->
                ClusterException(message, code, reason, retryAfter)
            else -> OfflineException(message, retryAfter)
        }
    }

    companion object {
        const val RECEIVED = "OML-Received"
        private const val RANGE_NOT_SATISFIABLE = 416
        private val SUCCESS = 200..299
        private val TRANSIENT = setOf(408, 429) + (500..599)
    }
}
