package orleansml.device.secure

import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import orleansml.device.DeclinedException
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Safetensors
import orleansml.device.formats.randomBytes
import orleansml.device.updates.Ring

/**
 * Computes a device's messages in secure aggregation (Bonawitz et al. 2017), once the step `shares` has named its
 * neighbors. It throws a [DeclinedException] instead of a message with which the cluster could unmask an update.
 */
internal class Neighborhood(private val keys: GroupKeys, response: Safetensors) {
    private val threshold = response["threshold"].toLongs().firstOrNull() ?: 0
    private val neighbors = rowsByDevice(response, "keys", GroupKeys.PUBLISHED_BYTES)

    init {
        ensure(neighbors.size in MIN_NEIGHBORS..Shamir.MAX_HOLDERS && keys.device !in neighbors) {
            "expected at least $MIN_NEIGHBORS other devices as neighbors, got ${neighbors.keys}"
        }
        ensure(threshold in 1..neighbors.size) { "expected a threshold from 1 to ${neighbors.size}, got $threshold" }
    }

    fun shares(): Safetensors {
        val secrets = keys.shared()
        val terms = listOf(secrets) + List(threshold.toInt() - 1) { randomBytes(secrets.size) }
        val nonce = randomBytes(Primitives.NONCE_BYTES)
        val sealed = neighbors.entries.mapIndexed { index, (neighbor, published) ->
            keys.seal(neighbor, published, nonce, Shamir.share(terms, index + 1))
        }
        return Safetensors("nonce" to PackedTensor.ofRows(listOf(nonce)), "shares" to PackedTensor.ofRows(sealed))
    }

    /** Masks [elements] in place. [received] is the response of the step `update`. */
    suspend fun mask(received: Safetensors, ring: Ring, elements: LongArray): PackedTensor {
        ring.addMask(elements, keys.selfMask(), sign = 1)
        for (neighbor in sealedShares(received).keys) {
            currentCoroutineContext().ensureActive()
            val sign = if (keys.device < neighbor) 1 else -1
            ring.addMask(elements, keys.pairMask(neighbor, neighbors.getValue(neighbor)), sign)
        }
        return ring.pack(elements)
    }

    fun unmask(received: Safetensors, request: Safetensors): Safetensors {
        val sealed = sealedShares(received)
        val survivors = request["survivors"].toLongs().toSet()
        val gone = request["gone"].toLongs().toSet()
        ensure(survivors.size >= threshold) { "expected at least $threshold survivors, got $survivors" }
        ensure(gone.none { it in survivors } && sealed.keys.containsAll(survivors + gone)) {
            "expected disjoint lists of ${sealed.keys}, got the survivors $survivors and the dropouts $gone"
        }

        val revealed = mutableMapOf<Long, ByteArray>()
        for (neighbor in (survivors + gone).sorted()) {
            // Other devices hold shares of this neighbor too.
            val both = keys.unseal(neighbor, neighbors.getValue(neighbor), sealed.getValue(neighbor)) ?: continue
            val start = if (neighbor in survivors) 0 else Primitives.KEY_BYTES
            revealed[neighbor] = both.copyOfRange(start, start + Primitives.KEY_BYTES)
        }
        return Safetensors(
            "devices" to PackedTensor.ofLongs(revealed.keys),
            "shares" to PackedTensor.ofRows(revealed.values.toList(), Primitives.KEY_BYTES),
        )
    }

    private fun sealedShares(received: Safetensors): Map<Long, ByteArray> =
        rowsByDevice(received, "shares", GroupKeys.SEALED_BYTES).also {
            ensure(it.size >= threshold && neighbors.keys.containsAll(it.keys)) {
                "expected at least $threshold of the neighbors ${neighbors.keys}, got ${it.keys}"
            }
        }

    private fun rowsByDevice(message: Safetensors, name: String, width: Int): Map<Long, ByteArray> {
        val devices = message["devices"].toLongs()
        ensure(message[name].shape == listOf(devices.size, width) && devices == devices.distinct()) {
            "expected $width bytes of $name for each distinct device, got ${message[name].shape} for $devices"
        }
        return devices.zip(message[name].rows().map { it.bytes }).toMap()
    }

    private inline fun ensure(condition: Boolean, problem: () -> String) {
        if (!condition) throw DeclinedException("The device left secure aggregation: ${problem()}.")
    }

    private companion object {
        const val MIN_NEIGHBORS = 2
    }
}
