package orleansml.device.inputs

import java.nio.ByteBuffer
import org.json.JSONObject
import orleansml.device.DecodedImage
import orleansml.device.UnsupportedModelException
import orleansml.device.formats.buildBytes
import orleansml.device.formats.elementCount
import orleansml.device.formats.intOrNull
import orleansml.device.formats.longOrNull
import orleansml.device.formats.stringOrNull
import orleansml.device.formats.unsigned

/** Resizes an image onto a white background and crops its center, as the cluster does. */
internal class ImageResize(json: JSONObject) {
    private val height = json.getInt("height")
    private val width = json.getInt("width")
    private val channels = json.intOrNull("channels") ?: DecodedImage.RGB
    private val shortestEdge = json.longOrNull("shortestEdge")
    private val resizeHeight = json.longOrNull("resizeHeight") ?: height.toLong()
    private val resizeWidth = json.longOrNull("resizeWidth") ?: width.toLong()
    private val filter = (json.stringOrNull("filter") ?: "bilinear").let { name ->
        ResizeFilter.entries.find { it.name.equals(name, ignoreCase = true) }
            ?: throw UnsupportedModelException("The model has the unknown resize filter '$name'. Upgrade the SDK.")
    }

    val shape = listOf(height, width, channels)

    fun applyTo(image: DecodedImage): ByteArray {
        val shorter = minOf(image.height, image.width)
        val fullHeight = shortestEdge?.let { it * image.height / shorter } ?: resizeHeight
        val fullWidth = shortestEdge?.let { it * image.width / shorter } ?: resizeWidth
        val isCropped = fullHeight > height || fullWidth > width
        if (!isCropped && listOf(image.height, image.width, image.channels) == shape) return image.pixels

        val columns = filter.taps(image.width, fullWidth, width)
        val line = FloatArray(image.width * DecodedImage.RGB)
        return buildBytes(shape.elementCount()) {
            for (row in filter.taps(image.height, fullHeight, height)) {
                line.fill(0f)
                row.weights.forEachIndexed { offset, weight -> accumulate(image, row.first + offset, weight, line) }
                for (column in columns) putPixel(line, column)
            }
        }
    }

    private fun accumulate(image: DecodedImage, row: Int, weight: Float, line: FloatArray) {
        for (x in 0 until image.width) {
            val start = (row * image.width + x) * image.channels
            val hasAlpha = image.channels == DecodedImage.RGBA
            val alpha = if (hasAlpha) image.pixels[start + DecodedImage.RGB].unsigned() else DecodedImage.OPAQUE
            for (color in 0 until DecodedImage.RGB) {
                val value = image.pixels[if (image.channels == 1) start else start + color].unsigned()
                val onWhite = (value * alpha + WHITE / 2) / WHITE + WHITE - alpha
                line[x * DecodedImage.RGB + color] += onWhite * weight
            }
        }
    }

    private fun ByteBuffer.putPixel(line: FloatArray, taps: ResizeFilter.Taps) {
        var gray = 0f
        for (color in 0 until DecodedImage.RGB) {
            var sum = 0f
            for (i in taps.weights.indices) sum += line[(taps.first + i) * DecodedImage.RGB + color] * taps.weights[i]

            val rounded = sum.coerceIn(0f, WHITE.toFloat()) + 0.5f
            if (channels == 1) gray += rounded * LUMA[color] else put(rounded.toInt().toByte())
        }
        if (channels == 1) put(gray.toInt().toByte())
    }

    private companion object {
        const val WHITE = 255

        /** The weights of ITU-R BT.601. */
        val LUMA = floatArrayOf(0.299f, 0.587f, 0.114f)
    }
}
