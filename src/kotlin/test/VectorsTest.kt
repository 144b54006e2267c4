package orleansml.device.test

import java.io.File
import kotlin.test.assertContentEquals
import kotlin.test.assertEquals
import kotlin.test.assertTrue
import kotlinx.coroutines.runBlocking
import org.json.JSONObject
import org.junit.Test
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Safetensors
import orleansml.device.formats.doubleOrNull
import orleansml.device.formats.ints
import orleansml.device.formats.jsonOf
import orleansml.device.formats.objects
import orleansml.device.formats.parseJson
import orleansml.device.formats.stringOrNull
import orleansml.device.formats.strings
import orleansml.device.formats.toHex
import orleansml.device.inputs.Dates
import orleansml.device.inputs.RawArray
import orleansml.device.inputs.ValueText
import orleansml.device.inputs.Vocabulary
import orleansml.device.measurements.Measurement
import orleansml.device.secure.GroupKeys
import orleansml.device.secure.Neighborhood
import orleansml.device.secure.Primitives
import orleansml.device.secure.Shamir
import orleansml.device.updates.Layout
import orleansml.device.updates.Ring
import orleansml.device.updates.UpdateCodec

/** The published test vectors. The tests run in the repository's root. */
class VectorsTest {
    @Test
    fun `strings become the same values`() = eachCase("values", file = "value") {
        val raw = getString("raw")
        assertEquals(getString("normalized"), ValueText.normalize(raw))
        assertEquals(getString("key"), ValueText.toKey(raw))
        assertEquals(doubleOrNull("number"), ValueText.toNumber(raw))
        assertEquals(stringOrNull("integer"), ValueText.toInteger(raw)?.toString())
        assertEquals(opt("boolean"), ValueText.toBoolean(raw))
        assertEquals(stringOrNull("date"), Dates.toMicroseconds(raw)?.let(Dates::format))
    }

    @Test
    fun `strings match the same categories`() = eachCase("categories", file = "value") {
        assertEquals(getInt("index"), Vocabulary(strings("known")).find(getString("raw")) ?: -1)
    }

    @Test
    fun `derived keys match`() = eachCase("keys") {
        val keys = GroupKeys(getString("group"), device = 1, ByteArray(GroupKeys.SECRETS_BYTES))
        assertContentEquals(hex("key"), keys.derive(hex("secret"), getString("purpose"), getLong("a"), getLong("b")))
    }

    @Test
    fun `key agreements match`() = eachCase("agreements") {
        assertContentEquals(hex("publicKey"), Primitives.publicKey(hex("privateKey")))
        assertContentEquals(hex("secret"), Primitives.agree(hex("privateKey"), hex("peerPublicKey")))
    }

    @Test
    fun `masks match`() = eachCase("masks") {
        val ring = Ring(jsonOf("ringBits" to getInt("ringBits"), "levels" to 2, "valueRange" to 1))
        val elements = LongArray(getInt("offset") + getInt("count"))
        ring.addMask(elements, hex("key"), sign = 1)
        assertContentEquals(hex("mask"), ring.pack(elements.copyOfRange(getInt("offset"), elements.size)).bytes)
    }

    @Test
    fun `shares match`() = eachCase("shares") {
        val terms = listOf(hex("secret")) + strings("coefficients").map(::fromHex)
        assertEquals(strings("shares"), strings("shares").indices.map { Shamir.share(terms, it + 1).toHex() })
    }

    @Test
    fun `sealed shares match`() = eachCase("sealedShares") {
        assertContentEquals(hex("sealed"), Primitives.seal(hex("key"), hex("nonce"), hex("plaintext")))
        assertContentEquals(hex("plaintext"), Primitives.unseal(hex("key"), hex("nonce") + hex("sealed")))
    }

    @Test
    fun `ring elements match`() = eachCase("rings") {
        assertContentEquals(hex("ring"), Ring(this).pack(quantized()).bytes)
    }

    @Test
    fun `masked updates match`() = eachCase("maskedUpdates") {
        val unused = ByteArray(Primitives.KEY_BYTES)
        val keys = GroupKeys(getString("group"), getLong("device"), hex("self") + unused + hex("maskPrivateKey"))
        val neighbors = objects("neighbors")
        val response = Safetensors(
            "threshold" to PackedTensor.ofLongs(listOf(1)),
            "devices" to PackedTensor.ofLongs(neighbors.map { it.getLong("device") }),
            "keys" to PackedTensor.ofRows(neighbors.map { unused + it.hex("maskPublicKey") + unused }),
            "shares" to PackedTensor.ofRows(neighbors.map { ByteArray(GroupKeys.SEALED_BYTES) }),
        )
        assertContentEquals(hex("ring"), Neighborhood(keys, response).mask(response, Ring(this), quantized()).bytes)
    }

    @Test
    fun `random masks match`() = eachCase("randomMasks") {
        val positions = FloatArray(getInt("length")) { it.toFloat() }
        assertContentEquals(floats("indices"), UpdateCodec(put("encoding", "randomMask")).select(positions))
    }

    @Test
    fun `encodings match`() = eachCase("encodings") {
        val layout = Layout(objects("tensors").associate { it.getString("name") to it.ints("shape") })
        val values = objects("tensors").map { it.floats("values") }.reduce { all, next -> all + next }
        val encoded = UpdateCodec(getJSONObject("update")).encode(layout, values).tensors

        assertEquals(objects("encoded").size, encoded.size)
        for (expected in objects("encoded")) {
            val actual = encoded.getValue(expected.getString("name"))
            assertEquals(expected.getString("dtype"), actual.type.name)
            assertEquals(expected.ints("shape"), actual.shape)
            assertContentEquals(RawArray.of(expected.numbers("values")).pack(actual.type).bytes, actual.bytes)
        }
    }

    @Test
    fun `statistics match`() = eachCase("statistics") {
        assertSums(Measurement(getJSONObject("measure")).countColumns(examples("examples")))
    }

    @Test
    fun `evaluations match`() = eachCase("evaluations") {
        val measurement = Measurement(getJSONObject("measure"))
        val targets = numbers("targets")
        val chosen = measurement.choose(targets.size)
        val width = numbers("outputs").size / getJSONArray("outputs").length() / targets.size
        val scores = numbers("outputs").chunked(width).chunked(targets.size).map { outputs ->
            checkNotNull(measurement.scoring).score(targets.slice(chosen), outputs.slice(chosen))
        }
        assertSums(measurement.sumScores(targets.size, scores))
    }

    private fun JSONObject.quantized() = Ring(this).quantize(floats("values"), getLong("weight"), privacy = null)

    private fun JSONObject.assertSums(actual: FloatArray) {
        assertEquals(floats("sums").size, actual.size)
        for ((expected, sum) in floats("sums").zip(actual)) assertEquals(expected, sum, 1e-5f * maxOf(1f, expected))
    }

    private fun eachCase(section: String, file: String = "device", check: suspend JSONObject.() -> Unit) {
        val cases = parseJson(File("docs/reference/$file-vectors.json").readBytes()).objects(section)
        assertTrue(cases.isNotEmpty())
        for ((index, case) in cases.withIndex()) {
            runCatching { runBlocking { case.check() } }.onFailure { throw AssertionError("Case $index: $it", it) }
        }
    }
}
