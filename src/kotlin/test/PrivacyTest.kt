package orleansml.device.test

import kotlin.math.abs
import kotlin.math.sqrt
import kotlin.test.assertContentEquals
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlinx.coroutines.runBlocking
import org.junit.Test
import orleansml.device.DeclinedException
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Safetensors
import orleansml.device.formats.jsonOf
import orleansml.device.formats.randomBytes
import orleansml.device.secure.GroupKeys
import orleansml.device.secure.Neighborhood
import orleansml.device.updates.Privacy
import orleansml.device.updates.Ring

class PrivacyTest {
    private val keys = (1L..4L).associateWith { GroupKeys("job/1/0", it, randomBytes(GroupKeys.SECRETS_BYTES)) }
    private val ring = Ring(jsonOf("ringBits" to 32, "levels" to (1 shl 16), "valueRange" to 1))

    @Test
    fun `noise is Gaussian with the deviation of the plan`() {
        val privacy = Privacy(jsonOf("clip" to 0.5, "noise" to 3))
        val zeros = FloatArray(100_000)
        val scale = 1 shl 15

        assertGaussian(privacy.addNoise(zeros).map { it / 1.5 })
        val elements = ring.quantize(zeros, weight = 1, privacy)
        assertGaussian(elements.dropLast(1).map { it / (3 * (0.5 * scale + sqrt(1e5) / 2)) })
        assertEquals(1, elements.last())
    }

    @Test
    fun `only a long update is clipped`() {
        val privacy = Privacy(jsonOf("clip" to 2.5))
        assertContentEquals(floatArrayOf(1.5f, -2f), privacy.clip(floatArrayOf(3f, -4f)))
        assertContentEquals(floatArrayOf(1f, -1f), privacy.clip(floatArrayOf(1f, -1f)))
    }

    @Test
    fun `a device reveals the seed of a survivor and the masking key of a dropout`() {
        // With a threshold of 1, each share is the secret.
        val revealed = neighborhood(1, threshold = 1).unmask(received(2, 3), lists(survivors = listOf(2), listOf(3)))
        val expected = keys.getValue(2).shared().take(32) + keys.getValue(3).shared().drop(32)
        assertEquals(expected, revealed["shares"].bytes.asList())
    }

    @Test
    fun `a device sends nothing that could unmask an update`() {
        val device = neighborhood(1, threshold = 2)
        assertFailsWith<DeclinedException> { neighborhood(1, threshold = 0) }
        assertFailsWith<DeclinedException> { runBlocking { device.mask(received(2), ring, LongArray(1)) } }
        assertFailsWith<DeclinedException> { device.unmask(received(2, 3, 4), lists(listOf(2), listOf(3, 4))) }
        assertFailsWith<DeclinedException> { device.unmask(received(2, 3, 4), lists(listOf(2, 3), listOf(3))) }
        assertFailsWith<DeclinedException> { device.unmask(received(2, 3), lists(listOf(2, 3), listOf(4))) }
        assertFailsWith<DeclinedException> { keys.getValue(1).pairMask(2, ByteArray(GroupKeys.PUBLISHED_BYTES)) }
    }

    // Each tolerance is at least six standard errors.
    private fun assertGaussian(samples: List<Double>) {
        assertEquals(0.0, samples.average(), 0.02)
        assertEquals(1.0, samples.map { it * it }.average(), 0.03)
        assertEquals(0.6827, samples.count { abs(it) < 1 }.toDouble() / samples.size, 0.01)
    }

    private fun neighborhood(device: Long, threshold: Long): Neighborhood {
        val others = keys - device
        val response = Safetensors(
            "threshold" to PackedTensor.ofLongs(listOf(threshold)),
            "devices" to PackedTensor.ofLongs(others.keys),
            "keys" to PackedTensor.ofRows(others.values.map { it.published() }),
        )
        return Neighborhood(keys.getValue(device), response)
    }

    /** Returns the shares that some devices sealed for device 1. */
    private fun received(vararg senders: Long): Safetensors {
        val messages = senders.map { neighborhood(it, threshold = 1).shares() }
        val rows = messages.map { it["nonce"].bytes + it["shares"].rows().first().bytes }
        return Safetensors("devices" to PackedTensor.ofLongs(senders.asList()), "shares" to PackedTensor.ofRows(rows))
    }

    private fun lists(survivors: List<Long>, gone: List<Long>) =
        Safetensors("survivors" to PackedTensor.ofLongs(survivors), "gone" to PackedTensor.ofLongs(gone))
}
