package orleansml.device.updates

import kotlin.math.round
import org.json.JSONObject
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor

/** The integers modulo 2³² or 2⁶⁴ in which secure aggregation sums, as a plan's `secure` defines them. */
internal class Ring(json: JSONObject) {
    val valueRange = json.getDouble("valueRange")
    private val isWide = json.getInt("ringBits") == Long.SIZE_BITS
    private val scale = Math.scalb(1.0, Math.getExponent(json.getLong("levels") / 2 / valueRange))

    /** Returns the weighted values, followed by the weight. */
    fun quantize(values: FloatArray, weight: Long, privacy: Privacy?): LongArray {
        val gaussian = privacy?.gaussian(scale, values.size)
        val elements = LongArray(values.size + 1)
        for (i in values.indices) {
            val level = round(values[i].toDouble().coerceIn(-valueRange, valueRange) * scale).toLong()
            elements[i] = level * weight + (gaussian?.next() ?: 0)
        }
        elements[values.size] = weight
        return elements
    }

    fun addMask(elements: LongArray, key: ByteArray, sign: Int) {
        val stream = KeyStream(key)
        for (i in elements.indices) elements[i] += sign * if (isWide) stream.nextLong() else stream.nextInt().toLong()
    }

    fun pack(elements: LongArray): PackedTensor =
        PackedTensor.build(if (isWide) ElementType.I64 else ElementType.I32, listOf(elements.size)) {
            for (element in elements) {
                if (isWide) putLong(element) else putInt(element.toInt())
            }
        }
}
