package orleansml.device.secure

import javax.crypto.BadPaddingException
import javax.crypto.Cipher
import javax.crypto.Mac
import javax.crypto.spec.GCMParameterSpec
import javax.crypto.spec.SecretKeySpec
import org.bouncycastle.math.ec.rfc7748.X25519
import orleansml.device.DeclinedException

/** The cryptography of secure aggregation. X25519 is Bouncy Castle's, because API level 24 has none. */
internal object Primitives {
    const val KEY_BYTES = 32
    const val NONCE_BYTES = 12
    const val TAG_BYTES = 16
    private const val HMAC = "HmacSHA256"

    fun publicKey(privateKey: ByteArray): ByteArray =
        ByteArray(KEY_BYTES).also { X25519.generatePublicKey(privateKey, 0, it, 0) }

    fun agree(privateKey: ByteArray, publicKey: ByteArray): ByteArray {
        val secret = ByteArray(KEY_BYTES)
        val isValid = X25519.calculateAgreement(privateKey, 0, publicKey, 0, secret, 0)
        if (!isValid) throw DeclinedException("A neighbor's public key for secure aggregation is invalid.")
        return secret
    }

    /** Computes the first block of HKDF-SHA256 without a salt (RFC 5869). */
    fun hkdf(secret: ByteArray, info: ByteArray): ByteArray = hmac(hmac(ByteArray(KEY_BYTES), secret), info + 1)

    fun seal(key: ByteArray, nonce: ByteArray, plaintext: ByteArray): ByteArray =
        gcm(Cipher.ENCRYPT_MODE, key, nonce).doFinal(plaintext)

    /** Takes a nonce and the ciphertext in one array. Returns null if they were not sealed with [key]. */
    fun unseal(key: ByteArray, sealed: ByteArray): ByteArray? =
        try {
            val cipher = gcm(Cipher.DECRYPT_MODE, key, sealed.copyOf(NONCE_BYTES))
            cipher.doFinal(sealed, NONCE_BYTES, sealed.size - NONCE_BYTES)
        } catch (_: BadPaddingException) {
            null
        }

    private fun gcm(mode: Int, key: ByteArray, nonce: ByteArray): Cipher =
        Cipher.getInstance("AES/GCM/NoPadding").apply {
            init(mode, SecretKeySpec(key, "AES"), GCMParameterSpec(TAG_BYTES * Byte.SIZE_BITS, nonce))
        }

    private fun hmac(key: ByteArray, message: ByteArray): ByteArray =
        Mac.getInstance(HMAC).apply { init(SecretKeySpec(key, HMAC)) }.doFinal(message)
}
