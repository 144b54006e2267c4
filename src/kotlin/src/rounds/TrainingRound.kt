package orleansml.device.rounds

import kotlin.math.abs
import orleansml.device.DeclinedException
import orleansml.device.Example
import orleansml.device.InvalidExampleException
import orleansml.device.formats.FloatTensor
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Safetensors
import orleansml.device.formats.addScaled
import orleansml.device.formats.plusScaled
import orleansml.device.graphs.Graphs
import orleansml.device.models.ModelLibrary
import orleansml.device.models.ModelWeights
import orleansml.device.protocol.Task
import orleansml.device.secure.SecureRound
import orleansml.device.training.Trainer
import orleansml.device.updates.Layout
import orleansml.device.updates.Ring

/** Trains a task's weights, over as many calls as it takes, and turns them into an update. */
internal class TrainingRound(
    private val task: Task,
    private val library: ModelLibrary,
    private val graphs: Graphs,
    private val examples: List<Example>,
) {
    private val layout = Layout(task.model.shared)
    private val model = library.weightsOf(task.model, graphs.manifest)
    private val personal = library.personal.latest(model.lineage)
    private val carried = library.jobState.readTensors(Outbox.CARRIED)?.toWeights().orEmpty().toMutableMap()
    private val serverControl = if (task.usesControl) layout.join(model.received, "$CONTROL/") else null
    private val progress = Checkpoint(library.jobState, task, graphs.manifest.encoder, examples)
    private val warnings = mutableListOf<String>()

    private val cluster: Int
        get() = progress.scores.indices.minByOrNull { progress.scores[it].getValue("loss") } ?: 0

    private val usedExamples: Long
        get() = examples.size.toLong() - progress.screening.skipped

    suspend fun run(mayScreenAgain: Boolean = true): Contribution {
        try {
            train()
        } catch (error: InvalidExampleException) {
            // The app has replaced examples since an earlier call checked them.
            progress.save(withScreening = false)
            if (!mayScreenAgain) throw error
            return TrainingRound(task, library, graphs, examples).run(mayScreenAgain = false)
        } catch (error: Exception) {
            progress.save()
            throw error
        }

        val update = if (task.ring == null) encode(delta()) else forMasking(delta(), task.ring)
        val trained = progress.weights.filterKeys { it in model.personalNames }
        val kept = Contribution.Kept(cluster, carried, model.lineage, trained)
        return Contribution(update, progress.screening.skipped, progress.screening.warnings() + warnings, kept)
    }

    private suspend fun train() {
        val trainer = Trainer(graphs, examples, progress.screening.usable(progress::saveIfDue), task.work)
        while (task.needsScores && progress.scores.size < task.clusters) {
            progress.scores += trainer.evaluate(model.select(personal, cluster = progress.scores.size))
            progress.saveIfDue()
        }

        val base = model.select(personal, cluster)
        val correction = serverControl?.let { layout.split(it.plusScaled(carried[CONTROL]?.values, -1f)) }.orEmpty()
        if (progress.weights.isEmpty()) progress.weights = base.mapValues { it.value.copy() }
        for (batch in trainer.batches().drop(progress.steps)) {
            trainer.step(batch, progress.weights, base, correction)
            progress.steps++
            progress.saveIfDue()
        }
    }

    private fun delta(): FloatArray {
        if (progress.weights.values.any { tensor -> tensor.values.any { !it.isFinite() } }) {
            throw DeclinedException("Training diverged: the weights are infinite or NaN. Lower work.learning_rate.")
        }

        val prefix = ModelWeights.prefixOf(cluster)
        val delta = layout.join(model.received + progress.weights.mapKeys { prefix + it.key })
        delta.addScaled(layout.join(model.received), -1f)
        return task.privacy?.clip(delta) ?: delta
    }

    private fun forMasking(delta: FloatArray, ring: Ring): Safetensors {
        val values = task.codec.select(delta)
        if (values.any { abs(it) > ring.valueRange }) {
            warnings += "Weight changes beyond the job's secure.value_range of ${ring.valueRange} were clipped."
        }

        val weight = if (task.privacy == null) minOf(usedExamples, task.work.maxExamples) else 1
        if (task.privacy == null && weight < usedExamples) {
            warnings += "The $usedExamples examples count as the job's work.max_examples, $weight."
        }
        return SecureRound.unmasked(values, weight)
    }

    private fun encode(clipped: FloatArray): Safetensors {
        val delta = task.privacy?.addNoise(clipped) ?: clipped
        val owed = delta.plusScaled(carried.remove(RESIDUAL)?.values, 1f)
        val encoded = task.codec.encode(layout, owed)
        if (task.codec.hasErrorFeedback) carried[RESIDUAL] = FloatTensor(owed.plusScaled(encoded.decoded, -1f))

        val controls = serverControl?.let { encodeControl(it, delta) }.orEmpty()
        return Safetensors(encoded.tensors + controls, metadata().mapValues { "${it.value}" })
    }

    /** Returns the change of the device's control variate in SCAFFOLD. */
    private fun encodeControl(server: FloatArray, delta: FloatArray): Map<String, PackedTensor> {
        val distance = (maxOf(1, progress.steps) * task.work.learningRate).toFloat()
        val changes = layout.split(FloatArray(delta.size) { -server[it] - delta[it] / distance })
        val encoded = task.codec.encode(layout, layout.join(changes - graphs.manifest.statistics.toSet()))
        carried[CONTROL] = FloatTensor(encoded.decoded.plusScaled(carried[CONTROL]?.values, 1f))
        return encoded.tensors.mapKeys { "$CONTROL/${it.key}" }
    }

    private fun metadata(): Map<String, Number> {
        // Real counts and scores would weaken local differential privacy.
        if (task.privacy?.addsNoise == true) return mapOf("examples" to 1)

        return buildMap {
            put("examples", usedExamples)
            put("steps", progress.steps)
            val scores = progress.scores.getOrNull(cluster).orEmpty()
            scores["loss"]?.let { put("loss", it) }
            // Rounding errors can add up to slightly more than 1.
            scores["accuracy"]?.let { put("metric.accuracy", minOf(1.0, it)) }
            if (task.privacy == null) putAll(progress.screening.counts())
        }
    }

    private companion object {
        const val CONTROL = "control"
        const val RESIDUAL = "residual"
    }
}
