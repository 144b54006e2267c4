package orleansml.device.formats

import java.io.File
import java.nio.ByteBuffer
import java.nio.ByteOrder
import java.security.MessageDigest
import java.security.SecureRandom

private const val BASE64_URL = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
private const val BASE64_BITS = 6

private val secureRandom = SecureRandom()

internal fun randomBytes(count: Int): ByteArray = ByteArray(count).also(secureRandom::nextBytes)

internal fun sha256(bytes: ByteArray): ByteArray = MessageDigest.getInstance("SHA-256").digest(bytes)

internal fun sha256(file: File): ByteArray {
    val digest = MessageDigest.getInstance("SHA-256")
    file.forEachBlock { block, length -> digest.update(block, 0, length) }
    return digest.digest()
}

internal fun Byte.unsigned(): Int = toInt() and 0xFF

internal fun ByteArray.toHex(): String = joinToString("") { it.unsigned().toString(16).padStart(2, '0') }

/** Encodes without padding. Android has `java.util.Base64` only from API level 26. */
internal fun ByteArray.toBase64Url(): String =
    joinToString("") { it.unsigned().toString(2).padStart(Byte.SIZE_BITS, '0') }
        .chunked(BASE64_BITS)
        .map { BASE64_URL[it.padEnd(BASE64_BITS, '0').toInt(2)] }
        .joinToString("")

internal fun ByteArray.littleEndian(): ByteBuffer = ByteBuffer.wrap(this).order(ByteOrder.LITTLE_ENDIAN)

internal inline fun buildBytes(size: Int, write: ByteBuffer.() -> Unit): ByteArray =
    ByteArray(size).also { it.littleEndian().write() }

internal fun concatenate(parts: List<ByteArray>): ByteArray =
    buildBytes(parts.sumOf { it.size }) { for (part in parts) put(part) }
