package orleansml.device.test

import java.io.File
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import kotlin.time.DurationUnit
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeoutOrNull
import org.json.JSONObject
import orleansml.device.Device
import orleansml.device.DeviceException
import orleansml.device.DeviceOptions
import orleansml.device.HttpTransport
import orleansml.device.Outcome
import orleansml.device.Transport
import orleansml.device.formats.doubleOrNull
import orleansml.device.formats.intOrNull
import orleansml.device.formats.jsonOf
import orleansml.device.formats.longOrNull
import orleansml.device.formats.stringMap
import orleansml.device.formats.stringOrNull
import orleansml.device.formats.strings

/** Lets the conformance kit drive devices through the public API, with one line of JSON per command. */
object Driver {
    private val devices = mutableMapOf<String, Device>()

    @Volatile
    private var mayTrain = { true }

    @JvmStatic
    fun main(arguments: Array<String>) {
        val output = System.out.bufferedWriter()
        for (line in System.`in`.bufferedReader().lineSequence()) {
            val response = try {
                jsonOf("result" to (runBlocking { execute(JSONObject(line)) }.takeIf { it != Unit } ?: JSONObject.NULL))
            } catch (error: Exception) {
                if (error !is DeviceException) error.printStackTrace()
                jsonOf("error" to "$error")
            }
            output.appendLine("$response")
            output.flush()
        }
    }

    private suspend fun execute(request: JSONObject): Any? {
        val id = "${request.get("device")}"
        val device by lazy { devices.getValue(id) }
        return when (val command = request.getString("command")) {
            "open" -> devices.put(id, open(request))?.close()
            "close" -> devices.remove(id)?.close()
            "enrol" -> device.enrol()
            "enrolAgain" -> device.enrolAgain()
            "forget" -> device.forget()
            "refresh" -> device.refresh()
            "takePart" -> wakeUp(request) { device.takePart() }
            "run" -> wakeUp(request) { device.run() }
            "predict" -> device.predict(request.examples("examples")).map { it.outputs }
            "personalize" -> personalize(device, request)
            "status" -> with(device.status()) {
                mapOf("version" to version, "reason" to reason, "forgotten" to forgotten)
            }
            else -> error("Unknown command '$command'.")
        }
    }

    private fun open(request: JSONObject): Device {
        val http = HttpTransport()
        val headers = request.stringMap("headers")
        val options = DeviceOptions(
            enrolmentToken = request.stringOrNull("enrolmentToken"),
            labels = request.stringMap("labels"),
            bundledModel = request.stringOrNull("bundledModel")?.let { File(it)::inputStream },
            columns = request.strings("columns").toSet().takeUnless { request.isNull("columns") },
            mayTrain = { mayTrain() },
            memoryBytes = request.longOrNull("memoryBytes"),
            operators = request.strings("operators").toSet().takeUnless { request.isNull("operators") },
            threads = 1,
            transport = if (headers.isEmpty()) http else Transport { http.send(it.withHeaders(headers)) },
        )
        val folder = File(request.getString("folder"))
        return Device(request.strings("urls"), request.getString("name"), folder, options).apply {
            examples = request.examples("examples")
            heldOutExamples = request.examples("heldOutExamples")
        }
    }

    private suspend fun wakeUp(request: JSONObject, action: suspend () -> Outcome): Map<String, Any?> {
        var allowed = request.longOrNull("allow") ?: Long.MAX_VALUE
        mayTrain = {
            request.doubleOrNull("pauseSeconds")?.let { Thread.sleep(it.seconds.inWholeMilliseconds) }
            allowed-- > 0
        }

        val limit = request.doubleOrNull("seconds")?.seconds ?: Duration.INFINITE
        val outcome = withTimeoutOrNull(limit) { action() } ?: Outcome(reason = "cancelled")
        return mapOf(
            "accepted" to outcome.accepted,
            "job" to outcome.job,
            "round" to outcome.round,
            "reason" to outcome.reason,
            "retryAfter" to outcome.retryAfter.toDouble(DurationUnit.SECONDS),
            "ended" to outcome.ended,
            "forgotten" to outcome.forgotten,
            "skipped" to outcome.skipped,
            "warnings" to outcome.warnings,
        )
    }

    private suspend fun personalize(device: Device, request: JSONObject): Map<String, Any?> {
        val result = device.personalize(
            epochs = request.intOrNull("epochs") ?: 20,
            learningRate = request.doubleOrNull("learningRate") ?: 0.1,
            batch = request.intOrNull("batch") ?: 16,
        )
        return mapOf(
            "lossBefore" to result.lossBefore,
            "lossAfter" to result.lossAfter.takeIf { it.isFinite() },
            "improved" to result.improved,
            "skipped" to result.skipped,
        )
    }
}
