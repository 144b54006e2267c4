package orleansml.device

import java.nio.ByteBuffer

/**
 * An upright image of any size, or a segmentation mask. The device resizes it for the model.
 *
 * @property pixels Rows from top to bottom, without padding. Each pixel is gray, RGB or RGBA (not premultiplied), with
 *   one byte per channel. The array is not copied.
 */
public class DecodedImage(public val pixels: ByteArray, public val width: Int, public val height: Int) {
    /** 1 for gray, 3 for RGB, or 4 for RGBA. */
    public val channels: Int =
        requireNotNull(CHANNELS.find { width > 0 && height > 0 && 1L * it * width * height == 1L * pixels.size }) {
            "Expected 1, 3 or 4 bytes for each of $width × $height pixels, got ${pixels.size} bytes."
        }

    override fun toString(): String = "an image of $width × $height pixels"

    public companion object {
        internal const val RGB = 3
        internal const val RGBA = 4
        internal const val OPAQUE = 255
        internal val CHANNELS = listOf(1, RGB, RGBA)

        /** Converts the colors that Android's `Bitmap.getPixels` and the JVM's `BufferedImage.getRGB` return. */
        @JvmStatic
        public fun fromArgb(colors: IntArray, width: Int, height: Int): DecodedImage {
            val pixels = ByteBuffer.allocate(colors.size * RGBA)
            for (color in colors) pixels.putInt(color.rotateLeft(Byte.SIZE_BITS))
            return DecodedImage(pixels.array(), width, height)
        }
    }
}
