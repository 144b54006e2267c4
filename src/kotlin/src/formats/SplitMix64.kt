package orleansml.device.formats

/** The protocol's generator for choices that all SDKs and the cluster must be able to repeat. */
internal class SplitMix64(seed: Long) {
    private var state = seed.toULong()

    fun next(): ULong {
        state += 0x9E3779B97F4A7C15uL
        var mixed = state
        mixed = (mixed xor (mixed shr 30)) * 0xBF58476D1CE4E5B9uL
        mixed = (mixed xor (mixed shr 27)) * 0x94D049BB133111EBuL
        return mixed xor (mixed shr 31)
    }

    /** Returns the upper half of the 128-bit product of the next number and [bound]. */
    fun below(bound: Int): Int {
        val draw = next()
        val carry = (draw.toUInt() * bound.toULong()) shr Int.SIZE_BITS
        return (((draw shr Int.SIZE_BITS) * bound.toULong() + carry) shr Int.SIZE_BITS).toInt()
    }

    fun derive(label: Int): SplitMix64 = SplitMix64(next().toLong() xor label.toLong())
}
