package orleansml.device.training

import java.util.Collections
import orleansml.device.DeviceException
import orleansml.device.Example
import orleansml.device.WorkGate
import orleansml.device.formats.SplitMix64
import orleansml.device.formats.Weights
import orleansml.device.formats.addScaled
import orleansml.device.formats.plusScaled
import orleansml.device.graphs.GraphKind
import orleansml.device.graphs.Graphs
import orleansml.device.protocol.Work

/** Runs stochastic gradient descent on the [usable] examples, with the gradients of a model's training graph. */
internal class Trainer(
    private val graphs: Graphs,
    private val examples: List<Example>,
    private val usable: List<Int>,
    private val work: Work,
) {
    private val manifest = graphs.manifest
    private val rowsPerRun = if (work.batch > 0) work.batch else FULL_BATCH_PART

    /** Returns the mean `loss`, and a classifier's `accuracy`. */
    suspend fun evaluate(weights: Weights): Map<String, Double> =
        mean(GraphKind.EVALUATION, weights, usable, rowsPerRun).mapValues { it.value.single().toDouble() }

    /** Returns the examples of each step, in the order that all SDKs use. */
    fun batches(): Sequence<List<Int>> = sequence {
        val order = usable.toMutableList()
        for (epoch in 0 until (work.steps ?: work.epochs)) {
            val random = SplitMix64(work.seed).derive(ORDER_PURPOSE).derive(epoch)
            for (i in order.lastIndex downTo 1) Collections.swap(order, i, random.below(i + 1))
            yieldAll(split(order, if (work.batch > 0) work.batch else order.size))
        }
    }.take(work.steps ?: Int.MAX_VALUE)

    /**
     * Updates [weights] in place. An interruption leaves them unchanged.
     *
     * @param base The tensors to train, with the values that FedProx pulls them towards.
     * @param correction SCAFFOLD's term for each gradient.
     */
    suspend fun step(batch: List<Int>, weights: Weights, base: Weights, correction: Weights = emptyMap()) {
        WorkGate.check()
        val outputs = mean(GraphKind.TRAINING, weights, batch, if (manifest.hasBatchLoss) batch.size else rowsPerRun)
        for (name in manifest.parameters.filter(base::containsKey)) {
            val values = weights.getValue(name).values
            val gradient = outputs.getValue("gradient/$name")
            if (work.proximal > 0) {
                gradient.addScaled(values.plusScaled(base.getValue(name).values, -1f), work.proximal.toFloat())
            }
            correction[name]?.let { gradient.addScaled(it.values, 1f) }
            values.addScaled(gradient, -work.learningRate.toFloat())
        }
        for (name in manifest.statistics.filter(base::containsKey)) {
            outputs.getValue("statistic/$name").copyInto(weights.getValue(name).values)
        }
    }

    private suspend fun mean(
        kind: GraphKind,
        weights: Weights,
        indices: List<Int>,
        size: Int,
    ): Map<String, FloatArray> {
        val means = mutableMapOf<String, FloatArray>()
        for (batch in split(indices, size)) {
            val rows = manifest.encoder.pad(batch.map { manifest.encoder.forTraining(examples[it], it) })
            graphs.run(kind, weights, rows) { part, outputs ->
                if (manifest.hasBatchLoss && part.size < rows.size) throw DeviceException(UNEQUAL_SHAPES)

                val fraction = (part.size.toDouble() / indices.size).toFloat()
                for ((name, output) in outputs) {
                    val values = output.floats()
                    when (part.size) {
                        indices.size -> means[name] = values
                        else -> means.getOrPut(name) { FloatArray(values.size) }.addScaled(values, fraction)
                    }
                }
            }
        }
        return means
    }

    /** Batch normalization and batch-level losses need several rows, so a single one joins the last batch. */
    private fun split(indices: List<Int>, size: Int): List<List<Int>> {
        val batches = indices.chunked(size)
        val needsSeveral = manifest.statistics.isNotEmpty() || (manifest.hasBatchLoss && size > 1)
        if (!needsSeveral || batches.size < 2 || batches.last().size > 1) return batches
        return batches.dropLast(2) + listOf(batches.takeLast(2).flatten())
    }

    private companion object {
        const val ORDER_PURPOSE = 2

        // A full batch runs in parts, so that memory does not grow with the number of examples.
        const val FULL_BATCH_PART = 32

        const val UNEQUAL_SHAPES = "The model's loss is computed for a whole batch, but the examples have different " +
            "shapes. Pad them, or set the inputs' pad_value in the job."
    }
}
