package orleansml.device.protocol

import java.io.IOException
import java.net.HttpURLConnection
import java.net.URLEncoder
import org.json.JSONObject
import orleansml.device.ClusterException
import orleansml.device.DeviceOptions
import orleansml.device.DeviceResponse
import orleansml.device.OfflineException
import orleansml.device.formats.Safetensors
import orleansml.device.formats.jsonOf
import orleansml.device.formats.sha256
import orleansml.device.formats.stringMap
import orleansml.device.formats.toHex
import orleansml.device.formats.toUtf8
import orleansml.device.storage.DeviceFolder
import orleansml.device.storage.FileRef

/** The requests of docs/reference/device-protocol.md. It registers the device when necessary. */
internal class Connection(
    private val gateways: Gateways,
    private val folder: DeviceFolder,
    private val options: DeviceOptions,
) {
    suspend fun deviceNumber(): Long = registration().getLong("device")

    suspend fun rejoin(): Long = register(rejoin = true).getLong("device").also { folder.rejoin() }

    suspend fun forget(): String? =
        call("POST", "forget", JSON, jsonOf().toUtf8()).read { it.opt("warning") as? String }

    suspend fun job(name: String): JobState = call("GET", "jobs/${escape(name)}/model").read { JobState(name, it) }

    suspend fun alias(name: String): AliasState = call("GET", "models/${escape(name)}").read(::AliasState)

    suspend fun checkIn(job: String, capabilities: List<String>, decline: Decline?, longPoll: Boolean): CheckIn {
        val request = jsonOf(
            "protocol" to 1,
            "job" to job,
            "capabilities" to capabilities,
            "declined" to decline?.toJson(),
            "waitSeconds" to if (longPoll) LONG_POLL_SECONDS else 0,
            "memoryBytes" to options.memoryBytes,
            "operators" to options.operators,
        )
        return call("POST", "check-in", JSON, request.toUtf8()).read(::CheckIn)
    }

    /** Returns the next part of a file, or all of it if a proxy ignores the range. */
    suspend fun download(path: String, file: FileRef, start: Long): ByteArray {
        val range = "bytes=$start-${minOf(start + PART_BYTES, file.bytes) - 1}"
        val response = call("GET", path, mapOf("Range" to range))
        val isPart = response.status == HttpURLConnection.HTTP_PARTIAL && response.body.isNotEmpty()
        if (isPart || response.body.size.toLong() == file.bytes) return response.body
        throw OfflineException("Expected $range of ${file.sha256}, got something else.")
    }

    suspend fun awaitStep(task: String, step: String): Safetensors {
        while (true) {
            val response = call("GET", "tasks/$task/steps/$step")
            try {
                if (response.status != HttpURLConnection.HTTP_ACCEPTED) return Safetensors.read(response.body)
            } catch (error: IOException) {
                throw OfflineException("The response of the step '$step' was damaged.", cause = error)
            }
        }
    }

    suspend fun sendStep(task: String, step: String, message: ByteArray) {
        call("PUT", "tasks/$task/steps/$step", BINARY, message)
    }

    suspend fun upload(task: String, update: ByteArray) {
        val path = "tasks/$task/update?sha256=${sha256(update).toHex()}"
        val isAccepted = (update.size > PART_BYTES && uploadParts(path, update)) ||
            call("PUT", path, BINARY, update).isAcceptance()
        if (!isAccepted) throw OfflineException("The response does not confirm the update.")
    }

    /** Returns false if the parts do not add up, as when a load balancer spreads them over several silos. */
    private suspend fun uploadParts(path: String, update: ByteArray): Boolean {
        var start = call("HEAD", path).received(update)
        var setbacks = 0
        while (setbacks < MAX_UPLOAD_SETBACKS) {
            val end = minOf(start + PART_BYTES, update.size)
            val range = "bytes ${if (start < end) "$start-${end - 1}" else "*"}/${update.size}"
            val response = call("PUT", path, BINARY + ("Content-Range" to range), update.copyOfRange(start, end))
            if (response.isAcceptance()) return true

            if (response.received(update) <= start) setbacks++
            start = response.received(update)
        }
        return false
    }

    private fun DeviceResponse.isAcceptance(): Boolean =
        status == HttpURLConnection.HTTP_OK && read { it.optBoolean("accepted") }

    private fun DeviceResponse.received(update: ByteArray): Int =
        header(Gateways.RECEIVED)?.toIntOrNull()?.takeIf { it in 0..update.size } ?: 0

    private suspend fun call(
        method: String,
        path: String,
        headers: Map<String, String> = emptyMap(),
        body: ByteArray? = null,
    ): DeviceResponse {
        val token = registration().getString("token")
        return try {
            gateways.send(method, path, headers + bearer(token), body)
        } catch (error: ClusterException) {
            if (error.code != ErrorCodes.UNAUTHORIZED) throw error
            gateways.send(method, path, headers + bearer(register().getString("token")), body)
        }
    }

    private suspend fun registration(): JSONObject =
        folder.state.readJson(REGISTRATION)?.takeIf { it.stringMap("labels") == options.labels } ?: register()

    private suspend fun register(rejoin: Boolean = false): JSONObject {
        val body = jsonOf("secret" to folder.secret(), "labels" to options.labels, "rejoin" to rejoin.takeIf { it })
        val response = try {
            gateways.send("POST", "devices", JSON + bearer(options.enrolmentToken), body.toUtf8())
        } catch (error: ClusterException) {
            // A known device outlives its enrolment token.
            if (error.code != ErrorCodes.UNAUTHORIZED || !folder.state.has(REGISTRATION)) throw error
            gateways.send("POST", "devices", JSON, body.toUtf8())
        }

        val registration = response.read {
            jsonOf("device" to it.getLong("device"), "token" to it.getString("token"), "labels" to options.labels)
        }
        folder.state.write(REGISTRATION, registration.toUtf8())
        return registration
    }

    private fun bearer(token: String?): Map<String, String> =
        if (token.isNullOrEmpty()) emptyMap() else mapOf("Authorization" to "Bearer $token")

    private companion object {
        const val REGISTRATION = "registration"
        const val PART_BYTES = 1 shl 20
        const val MAX_UPLOAD_SETBACKS = 5
        const val LONG_POLL_SECONDS = 15
        val JSON = mapOf("Content-Type" to "application/json")
        val BINARY = mapOf("Content-Type" to "application/octet-stream")
    }
}

/** Makes a name one segment of a route or a file's path. */
internal fun escape(name: String): String = URLEncoder.encode(name, "UTF-8").replace("+", "%20")
