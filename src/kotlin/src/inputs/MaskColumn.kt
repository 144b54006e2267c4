package orleansml.device.inputs

import org.json.JSONObject
import orleansml.device.DecodedImage
import orleansml.device.Example
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.intOrNull
import orleansml.device.formats.ints
import orleansml.device.formats.unsigned

/** A column of segmentation masks, which become class indices at the graph's size. */
internal class MaskColumn(json: JSONObject) : Column(json) {
    private val shape = json.ints("shape")
    private val encoding = json.getJSONObject("maskEncoding")
    private val known = encoding.ints("values")
    private val classes = List(1 shl Byte.SIZE_BITS) {
        when (it) {
            in known -> known.indexOf(it)
            encoding.intOrNull("ignoreIndex") -> IGNORED_CLASS
            else -> if (encoding.optBoolean("mergesInstances")) 1 else null
        }
    }

    override fun encode(example: Example): PackedTensor {
        val mask = imageOf(example[name])
        val image = imageOf(example[encoding.getString("image")])
        if (mask.width != image.width || mask.height != image.height) {
            throw ValueMismatch("a mask of its image's ${image.width} × ${image.height} pixels")
        }

        val indices = ByteArray(mask.width * mask.height) { classOf(mask, it).toByte() }
        val (height, width) = shape
        val resized = ByteArray(height * width) {
            indices[nearest(it / width, mask.height, height) * mask.width + nearest(it % width, mask.width, width)]
        }
        return PackedTensor(ElementType.U8, shape, resized)
    }

    private fun classOf(mask: DecodedImage, pixel: Int): Int {
        val value = mask.pixels[pixel * mask.channels].unsigned()
        for (channel in 1 until mask.channels) {
            val expected = if (channel < DecodedImage.RGB) value else DecodedImage.OPAQUE
            if (mask.pixels[pixel * mask.channels + channel].unsigned() != expected) {
                throw ValueMismatch("one class value per pixel, without colors or transparency")
            }
        }
        return classes[value] ?: throw ValueMismatch("the job's mask_values $known, but not $value")
    }

    private fun nearest(position: Int, source: Int, target: Int): Int =
        ((2L * position + 1) * source / (2L * target)).toInt()

    private companion object {
        const val IGNORED_CLASS = 255
    }
}
