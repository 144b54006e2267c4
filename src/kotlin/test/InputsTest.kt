package orleansml.device.test

import java.time.Instant
import java.time.ZoneId
import java.util.Date
import java.util.GregorianCalendar
import kotlin.test.assertContentEquals
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.time.DurationUnit
import org.junit.Test
import orleansml.device.DecodedImage
import orleansml.device.InvalidExampleException
import orleansml.device.Tensor
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.jsonOf
import orleansml.device.formats.unsigned
import orleansml.device.inputs.ExampleEncoder

/** The values that JSON cannot carry to the driver. */
class InputsTest {
    @Test
    fun `every type of date gives the same time`() {
        val instant = Instant.parse("2026-03-01T00:00:00Z")
        val zoned = instant.atZone(ZoneId.of("Europe/Oslo"))
        for (date in listOf(instant, zoned, zoned.toLocalDate(), Date.from(instant), GregorianCalendar.from(zoned))) {
            val encoded = encode(date, "datatype" to "INT64", "date" to true)
            assertEquals(listOf(instant.toEpochMilli() * 1000), encoded.toLongs(), "$date")
        }
    }

    @Test
    fun `numbers and enum constants are spelled as categories`() {
        val values = listOf(7.0, 0.1f, 12_345_678.5, Long.MAX_VALUE, DurationUnit.DAYS, true)
        val encoded = encode(values, "datatype" to "BYTES", "shape" to listOf(-1))
        assertEquals(listOf("7", "0.1", "12345678.5", "${Long.MAX_VALUE}", "DAYS", "true"), encoded.strings)
    }

    @Test
    fun `arrays may be flat or nested, but not transposed`() {
        val flat = FloatArray(6) { it.toFloat() }
        val shape = "shape" to listOf(2, 3)
        for (value in listOf(flat, Tensor(flat, 2, 3), arrayOf(intArrayOf(0, 1, 2), intArrayOf(3, 4, 5)))) {
            assertContentEquals(flat, encode(value, shape).toFloats())
        }
        assertFailsWith<InvalidExampleException> { encode(Tensor(flat, 3, 2), shape) }
    }

    @Test
    fun `a value that its type cannot hold is rejected`() {
        for ((value, datatype) in listOf(1.5 to "INT64", 256 to "UINT8", 1e39 to "FP32", Float.NaN to "FP32")) {
            assertEquals("x", assertFailsWith<InvalidExampleException> { encode(value, "datatype" to datatype) }.column)
        }
    }

    @Test
    fun `each axis is padded to the longest example`() {
        val encoder = encoderOf("datatype" to "INT64", "shape" to listOf(-1, -1), "padValue" to -1)
        val values = listOf(Tensor(intArrayOf(1, 2), 1, 2), Tensor(intArrayOf(3, 4), 2, 1))
        val rows = encoder.pad(values.map { encoder.forTraining(mapOf("x" to it), 0) })
        assertEquals(listOf<Long>(1, 2, -1, -1, 3, -1, 4, -1), rows.flatMap { it.getValue("x").toLongs() })
    }

    @Test
    fun `the colors of a bitmap become RGB on white`() {
        val image = DecodedImage.fromArgb(intArrayOf(0xFF102030.toInt(), 0x00102030), width = 2, height = 1)
        val encoded = encode(image, "type" to "image", "resize" to mapOf("height" to 1, "width" to 2))
        assertContentEquals(floatArrayOf(16f, 32f, 48f, 255f, 255f, 255f), encoded.toFloats())
    }

    @Test
    fun `a mask becomes class indices at the size of the graph`() {
        val encoding = mapOf("image" to "x", "values" to listOf(10, 20), "ignoreIndex" to 7)
        val column = arrayOf("type" to "mask", "shape" to listOf(1, 3), "maskEncoding" to encoding)
        val encoded = encode(DecodedImage(byteArrayOf(10, 20, 20, 10, 10, 7), 6, 1), *column)
        assertEquals(listOf(1, 0, 255), encoded.bytes.map { it.unsigned() })
        assertFailsWith<InvalidExampleException> { encode(DecodedImage(byteArrayOf(11), 1, 1), *column) }
    }

    private fun encoderOf(vararg fields: Pair<String, Any>) =
        ExampleEncoder(jsonOf("inputs" to listOf(jsonOf("name" to "x", "tensor" to "x", "type" to "tensor", *fields))))

    private fun encode(value: Any, vararg fields: Pair<String, Any>): PackedTensor =
        encoderOf(*fields).forPrediction(mapOf("x" to value), 0).getValue("x")
}
