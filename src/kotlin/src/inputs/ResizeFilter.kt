package orleansml.device.inputs

import kotlin.math.PI
import kotlin.math.abs
import kotlin.math.sin

/** Pillow's filters, which pretrained models expect. They widen with the reduction, unlike Android's. */
internal enum class ResizeFilter(private val radius: Int) {
    BILINEAR(1),
    BICUBIC(2),
    LANCZOS(3);

    /** The weights of the consecutive source pixels that make up one result pixel. */
    class Taps(val first: Int, val weights: FloatArray)

    /** Returns the taps along one axis, which is resized and then cropped around its center. */
    fun taps(source: Int, resized: Long, cropped: Int): List<Taps> {
        val scale = source.toDouble() / resized
        val spread = maxOf(1.0, scale)
        return List(cropped) { position ->
            val center = ((resized - cropped) / 2 + position + 0.5) * scale
            val first = maxOf(0, (center - spread * radius + 0.5).toInt())
            val end = minOf(source, (center + spread * radius + 0.5).toInt())

            val weights = FloatArray(end - first) { weight(abs(first + it + 0.5 - center) / spread).toFloat() }
            val sum = weights.sumOf { it.toDouble() }.toFloat()
            Taps(first, FloatArray(weights.size) { weights[it] / sum })
        }
    }

    private fun weight(x: Double): Double =
        when {
            x >= radius -> 0.0
            this == BILINEAR -> 1 - x
            this == LANCZOS -> sinc(x) * sinc(x / radius)
            x < 1 -> 1.5 * x * x * x - 2.5 * x * x + 1
            else -> -0.5 * x * x * x + 2.5 * x * x - 4 * x + 2
        }

    private fun sinc(x: Double): Double = if (x == 0.0) 1.0 else sin(PI * x) / (PI * x)
}
