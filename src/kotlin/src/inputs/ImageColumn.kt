package orleansml.device.inputs

import org.json.JSONObject
import orleansml.device.DecodedImage
import orleansml.device.Example
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.unsigned

internal class ImageColumn(json: JSONObject) : Column(json) {
    private val type = typeOf(json)
    private val resize = ImageResize(json.getJSONObject("resize"))

    override fun encode(example: Example): PackedTensor {
        val pixels = resize.applyTo(imageOf(example[name]))
        return when (type) {
            ElementType.U8 -> PackedTensor(type, resize.shape, pixels)
            ElementType.F32 ->
                PackedTensor.ofFloats(FloatArray(pixels.size) { pixels[it].unsigned().toFloat() }, resize.shape)
            else -> RawArray(resize.shape, pixels.map { it.unsigned() }).pack(type)
        }
    }
}

internal fun imageOf(value: Any?): DecodedImage {
    if (value is DecodedImage) return value

    val array = RawArray.of(value)
    val channels = array.shape.getOrElse(2) { 1 }
    if (array.shape.size !in 2..3 || array.items.isEmpty() || channels !in DecodedImage.CHANNELS) {
        throw ValueMismatch("a DecodedImage, or pixels of the shape [height, width, 1, 3 or 4 channels]")
    }
    return DecodedImage(array.pack(ElementType.U8).bytes, width = array.shape[1], height = array.shape[0])
}
