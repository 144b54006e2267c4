package orleansml.device.secure

import java.io.File
import orleansml.device.ClusterException
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Safetensors
import orleansml.device.formats.randomBytes
import orleansml.device.protocol.Connection
import orleansml.device.protocol.ErrorCodes
import orleansml.device.protocol.Task
import orleansml.device.storage.Store
import orleansml.device.updates.Ring

/** Sends an update by secure aggregation. Messages are stored first, so a restarted device never sends other ones. */
internal class SecureRound(
    private val task: Task,
    private val ring: Ring,
    device: Long,
    private val store: Store,
    private val connection: Connection,
) {
    private enum class Step {
        KEYS,
        SHARES,
        UPDATE,
        UNMASK;

        val route = name.lowercase()
        val response = "$route.response"
        val message = "$route.message"
    }

    private val keys = GroupKeys(task.group, device, stored("secrets") { randomBytes(GroupKeys.SECRETS_BYTES) })
    private val neighborhood by lazy { Neighborhood(keys, responseOf(Step.SHARES)) }

    /** Takes a file from [unmasked], and continues with the last message that may not have arrived. */
    suspend fun send(update: File) {
        val last = Step.entries.lastOrNull { store.has(it.message) } ?: Step.KEYS
        for (step in Step.entries.drop(last.ordinal)) {
            try {
                val message = stored(step.message) { compose(step, update).toBytes() }
                when (step) {
                    Step.UPDATE -> connection.upload(task.id, message)
                    else -> connection.sendStep(task.id, step.route, message)
                }
            } catch (error: ClusterException) {
                // Unmasking ends as soon as enough devices have helped.
                if (step != Step.UNMASK || error.code != ErrorCodes.ROUND_CLOSED) throw error
            }
        }
    }

    private suspend fun compose(step: Step, update: File): Safetensors {
        if (step != Step.KEYS) stored(step.response) { connection.awaitStep(task.id, step.route).toBytes() }
        return when (step) {
            Step.KEYS -> Safetensors("keys" to PackedTensor.ofRows(listOf(keys.published())))
            Step.SHARES -> neighborhood.shares()
            Step.UPDATE -> mask(Safetensors.read(update))
            Step.UNMASK -> neighborhood.unmask(responseOf(Step.UPDATE), responseOf(Step.UNMASK))
        }
    }

    private suspend fun mask(update: Safetensors): Safetensors {
        val elements = ring.quantize(update["values"].toFloats(), update["weight"].toLongs().single(), task.privacy)
        return Safetensors("ring" to neighborhood.mask(responseOf(Step.UPDATE), ring, elements))
    }

    private fun responseOf(step: Step): Safetensors = Safetensors.read(store.file(step.response))

    private inline fun stored(name: String, create: () -> ByteArray): ByteArray =
        store.read(name) ?: create().also { store.write(name, it) }

    companion object {
        /** Returns the form in which an update waits on the device until its masks are known. */
        fun unmasked(values: FloatArray, weight: Long): Safetensors =
            Safetensors("values" to PackedTensor.ofFloats(values), "weight" to PackedTensor.ofLongs(listOf(weight)))
    }
}
