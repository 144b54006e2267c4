package orleansml.device.secure

import orleansml.device.formats.buildBytes
import orleansml.device.formats.littleEndian

/** Shamir's secret sharing in GF(2¹⁶), with one polynomial for each little-endian word of the secret. */
internal object Shamir {
    /** One more would get the share at 0, which is the secret. */
    const val MAX_HOLDERS = 0xFFFF

    private const val REDUCTION = 0x1100B

    /** Evaluates the polynomials at [point]. [terms] holds the secret, and then the coefficients by rising degree. */
    fun share(terms: List<ByteArray>, point: Int): ByteArray {
        val words = terms.map { it.littleEndian().asCharBuffer() }
        return buildBytes(terms[0].size) {
            for (i in 0 until words[0].capacity()) {
                putShort(words.foldRight(0) { term, sum -> multiply(sum, point) xor term.get(i).code }.toShort())
            }
        }
    }

    /** Multiplies without branches or tables, so that its time does not depend on the secret. */
    private fun multiply(first: Int, second: Int): Int {
        var product = 0
        var shifted = first
        for (bit in 0 until Short.SIZE_BITS) {
            product = product xor (shifted * ((second shr bit) and 1))
            shifted = (shifted shl 1) xor ((shifted shr (Short.SIZE_BITS - 1)) * REDUCTION)
        }
        return product
    }
}
