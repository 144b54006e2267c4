package orleansml.device.updates

import kotlin.math.exp
import kotlin.math.ln
import orleansml.device.formats.randomBytes

/**
 * Samples by rejection from the discrete Laplace distribution (Canonne, Kamath and Steinke 2020, algorithm 3).
 * The acceptance probabilities have double precision.
 */
internal class DiscreteGaussian(deviation: Double) {
    private val variance = deviation * deviation

    // A power of two, so that remainders are uniform.
    private val scale = maxOf(1, deviation.toLong().takeHighestOneBit() * 2)

    // SecureRandom itself is too slow for millions of weights.
    private val random = KeyStream(randomBytes(KeyStream.KEY_BYTES))

    fun next(): Long {
        while (true) {
            val word = random.nextLong()
            val isNegative = word < 0
            val remainder = word and (scale - 1)
            val magnitude = remainder + scale * (-ln(uniform())).toLong()
            if (isNegative && magnitude == 0L) continue

            val distance = magnitude - variance / scale
            val exponent = remainder.toDouble() / scale + distance * distance / (2 * variance)
            if (uniform() <= exp(-exponent)) return if (isNegative) -magnitude else magnitude
        }
    }

    /** Returns a number in (0, 1]. */
    private fun uniform(): Double = ((random.nextLong() and (UNIFORM_STEPS - 1)) + 1).toDouble() / UNIFORM_STEPS

    private companion object {
        const val UNIFORM_STEPS = 1L shl 53
    }
}
