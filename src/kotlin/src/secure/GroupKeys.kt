package orleansml.device.secure

import orleansml.device.formats.PackedTensor
import orleansml.device.formats.sha256

/** The keys of one device in one group of secure aggregation. [secrets] holds its seed and its two private keys. */
internal class GroupKeys(group: String, val device: Long, secrets: ByteArray) {
    private val context = sha256(group.encodeToByteArray())
    private val seed = secrets.key(0)
    private val sealingKey = secrets.key(1)
    private val maskingKey = secrets.key(2)

    /** Returns the public keys for sealing and masking, and the commitment to the seed. */
    fun published(): ByteArray =
        Primitives.publicKey(sealingKey) + Primitives.publicKey(maskingKey) + derive(seed, "commitment")

    /** Returns the secrets of which the neighbors hold shares. */
    fun shared(): ByteArray = seed + maskingKey

    fun selfMask(): ByteArray = derive(seed, "self mask")

    fun pairMask(neighbor: Long, published: ByteArray): ByteArray {
        val secret = Primitives.agree(maskingKey, published.key(1))
        return derive(secret, "pair mask", minOf(device, neighbor), maxOf(device, neighbor))
    }

    fun seal(neighbor: Long, published: ByteArray, nonce: ByteArray, shares: ByteArray): ByteArray =
        Primitives.seal(sharesKey(published, sender = device, recipient = neighbor), nonce, shares)

    fun unseal(neighbor: Long, published: ByteArray, sealed: ByteArray): ByteArray? =
        Primitives.unseal(sharesKey(published, sender = neighbor, recipient = device), sealed)

    fun derive(secret: ByteArray, purpose: String, first: Long = 0, second: Long = 0): ByteArray {
        val numbers = PackedTensor.ofLongs(listOf(first, second)).bytes
        return Primitives.hkdf(secret, purpose.encodeToByteArray().copyOf(PURPOSE_BYTES) + context + numbers)
    }

    private fun sharesKey(published: ByteArray, sender: Long, recipient: Long): ByteArray =
        derive(Primitives.agree(sealingKey, published.key(0)), "sealed shares", sender, recipient)

    private fun ByteArray.key(index: Int): ByteArray =
        copyOfRange(index * Primitives.KEY_BYTES, (index + 1) * Primitives.KEY_BYTES)

    companion object {
        private const val PURPOSE_BYTES = 32
        const val SECRETS_BYTES = 3 * Primitives.KEY_BYTES
        const val PUBLISHED_BYTES = 3 * Primitives.KEY_BYTES
        const val SEALED_BYTES = Primitives.NONCE_BYTES + 2 * Primitives.KEY_BYTES + Primitives.TAG_BYTES
    }
}
