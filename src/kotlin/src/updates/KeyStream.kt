package orleansml.device.updates

import java.nio.ByteBuffer
import javax.crypto.Cipher
import javax.crypto.spec.IvParameterSpec
import javax.crypto.spec.SecretKeySpec
import orleansml.device.formats.littleEndian

/** The output of AES-256-CTR from counter 0, as little-endian integers. Read only one width from a stream. */
internal class KeyStream(key: ByteArray) {
    private val cipher = Cipher.getInstance("AES/CTR/NoPadding").apply {
        init(Cipher.ENCRYPT_MODE, SecretKeySpec(key, "AES"), IvParameterSpec(ByteArray(COUNTER_BYTES)))
    }
    private var chunk = ByteBuffer.allocate(0)

    fun nextInt(): Int = filled().getInt()

    fun nextLong(): Long = filled().getLong()

    private fun filled(): ByteBuffer {
        if (!chunk.hasRemaining()) chunk = cipher.update(ZEROS).littleEndian()
        return chunk
    }

    companion object {
        const val KEY_BYTES = 32
        private const val COUNTER_BYTES = 16
        private val ZEROS = ByteArray(8192)
    }
}
