package orleansml.device.measurements

import kotlin.math.floor

internal class ValueRange(private val min: Double, val max: Double) {
    val width = max - min

    operator fun contains(value: Double): Boolean = value in min..max

    /** Returns the sum of the values, scaled and limited to ±1, and the sum of their squares. */
    fun moments(values: List<Double>): List<Double> {
        val scaled = values.map { (2 * (it - min) / width - 1).coerceIn(-1.0, 1.0) }
        return listOf(scaled.sum(), scaled.sumOfSquares())
    }

    fun histogram(values: List<Double>, bins: Int): List<Int> =
        countsOf(values.map { floor((it - min) / width * bins).toInt().coerceIn(0, bins - 1) }, bins)
}

internal fun List<Double>.sumOfSquares(): Double = sumOf { it * it }

internal fun countsOf(indices: List<Int>, size: Int): List<Int> =
    IntArray(size).also { counts -> for (index in indices) counts[index]++ }.asList()
