package orleansml.device.updates

import java.util.BitSet
import kotlin.math.abs
import kotlin.math.ceil
import kotlin.math.floor
import kotlin.random.Random
import org.json.JSONObject
import orleansml.device.DeclinedException
import orleansml.device.formats.ElementType
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.SplitMix64
import orleansml.device.formats.doubleOrNull

/** Compresses an update as a plan's `update` says. */
internal class UpdateCodec(json: JSONObject) {
    private val encoding = json.getString("encoding")
    private val fraction = json.doubleOrNull("share") ?: 1.0
    private val seed = if (json.isNull("seed")) 0 else "${json.get("seed")}".toBigDecimal().toLong()

    /** Whether the values that were left out belong in the next update. */
    val hasErrorFeedback = encoding == "topK"

    /** The tensors of the file, and the flat values as the cluster will decode them. */
    class Encoded(val tensors: Map<String, PackedTensor>, val decoded: FloatArray)

    fun encode(layout: Layout, values: FloatArray): Encoded =
        when (encoding) {
            "float32" -> Encoded(layout.split(values).mapValues { it.value.pack() }, values)
            "int8" -> quantize(layout, values, INT8_LEVELS)
            "int4" -> quantize(layout, values, INT4_LEVELS)
            "topK" -> sparsify(values, largest(values), listsIndices = true)
            "randomMask" -> sparsify(values, randomMask(values.size), listsIndices = false)
            else -> throw DeclinedException("The job has the unknown encoding '$encoding'. Upgrade the SDK.")
        }

    /** Returns the values that secure aggregation masks. */
    fun select(values: FloatArray): FloatArray =
        if (encoding == "randomMask") values.sliceArray(randomMask(values.size).asList()) else values

    private fun quantize(layout: Layout, values: FloatArray, levels: Int): Encoded {
        val decoded = layout.split(values)
        val tensors = mutableMapOf<String, PackedTensor>()
        for ((name, tensor) in decoded) {
            val codes = ByteArray(tensor.values.size)
            val scales = FloatArray((codes.size + BLOCK - 1) / BLOCK) {
                roundBlock(tensor.values, it * BLOCK until minOf(codes.size, (it + 1) * BLOCK), levels, codes)
            }
            tensors[name] =
                if (levels == INT4_LEVELS) pair(codes) else PackedTensor(ElementType.U8, tensor.shape, codes)
            tensors["$name.scale"] = PackedTensor.ofFloats(scales)
        }
        return Encoded(tensors, layout.join(decoded))
    }

    /** Rounds in place, and stochastically so that the mean over devices is unbiased. Returns the block's scale. */
    private fun roundBlock(values: FloatArray, block: IntRange, levels: Int, codes: ByteArray): Float {
        val scale = block.maxOf { abs(values[it]) } / levels
        for (i in block) {
            val exact = if (scale > 0) values[i] / scale else 0f
            val level = floor(exact + Random.nextDouble()).toInt().coerceIn(-levels, levels)
            codes[i] = (level + levels + 1).toByte()
            values[i] = level * scale
        }
        return scale
    }

    private fun pair(codes: ByteArray): PackedTensor {
        val pairs = ByteArray((codes.size + 1) / 2) {
            val second = codes.getOrNull(2 * it + 1)?.toInt() ?: (INT4_LEVELS + 1)
            (codes[2 * it] + (second shl INT4_BITS)).toByte()
        }
        return PackedTensor(ElementType.U8, listOf(pairs.size), pairs)
    }

    private fun sparsify(values: FloatArray, kept: IntArray, listsIndices: Boolean): Encoded {
        val tensors = mutableMapOf("values" to PackedTensor.ofFloats(values.sliceArray(kept.asList())))
        if (listsIndices) {
            tensors["indices"] = PackedTensor.build(ElementType.I32, listOf(kept.size)) { asIntBuffer().put(kept) }
        }

        val decoded = FloatArray(values.size)
        for (index in kept) decoded[index] = values[index]
        return Encoded(tensors, decoded)
    }

    private fun largest(values: FloatArray): IntArray {
        val count = keptOf(values.size)
        val smallest = FloatArray(values.size) { abs(values[it]) }.apply { sort() }[values.size - count]
        var ties = count - values.count { abs(it) > smallest }

        val kept = BitSet(values.size)
        for (i in values.indices) {
            val isTie = abs(values[i]) == smallest && ties > 0
            if (isTie) ties--
            if (isTie || abs(values[i]) > smallest) kept.set(i)
        }
        return kept.stream().toArray()
    }

    /** Draws Floyd's sample. */
    private fun randomMask(size: Int): IntArray {
        val generator = SplitMix64(seed)
        val kept = BitSet(size)
        for (last in size - keptOf(size) until size) {
            val index = generator.below(last + 1)
            kept.set(if (kept[index]) last else index)
        }
        return kept.stream().toArray()
    }

    private fun keptOf(size: Int): Int = minOf(size, ceil(fraction * size).toInt())

    private companion object {
        const val BLOCK = 1024
        const val INT8_LEVELS = 127
        const val INT4_LEVELS = 7
        const val INT4_BITS = 4
    }
}
