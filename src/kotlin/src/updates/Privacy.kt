package orleansml.device.updates

import kotlin.math.round
import kotlin.math.sqrt
import org.json.JSONObject
import orleansml.device.formats.doubleOrNull

/** A plan's clipping and noise for differential privacy. */
internal class Privacy(json: JSONObject) {
    private val maxNorm = json.getDouble("clip")
    private val noise = json.doubleOrNull("noise") ?: 0.0

    val addsNoise = noise > 0

    fun clip(values: FloatArray): FloatArray {
        val norm = sqrt(values.sumOf { it.toDouble() * it })
        val factor = (maxNorm / norm).toFloat()
        return if (norm <= maxNorm) values else FloatArray(values.size) { values[it] * factor }
    }

    /** Adds integers, because the gaps between floating-point samples reveal the value (Mironov 2012). */
    fun addNoise(values: FloatArray): FloatArray {
        val scale = Math.scalb(1.0, NOISE_BITS - Math.getExponent(maxNorm * maxOf(1.0, noise)))
        val gaussian = gaussian(scale, values.size) ?: return values
        return FloatArray(values.size) { ((round(values[it] * scale).toLong() + gaussian.next()) / scale).toFloat() }
    }

    /** Returns the noise for [count] values in units of 1 / [scale]. It also covers the rounding to these units. */
    fun gaussian(scale: Double, count: Int): DiscreteGaussian? =
        if (addsNoise) DiscreteGaussian(noise * (maxNorm * scale + sqrt(count.toDouble()) / 2)) else null

    private companion object {
        const val NOISE_BITS = 40
    }
}
