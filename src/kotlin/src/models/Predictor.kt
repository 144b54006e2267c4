package orleansml.device.models

import java.io.Closeable
import orleansml.device.DeviceException
import orleansml.device.Example
import orleansml.device.ForgottenException
import orleansml.device.Personalization
import orleansml.device.Prediction
import orleansml.device.formats.Weights
import orleansml.device.graphs.Graphs
import orleansml.device.protocol.ModelInfo
import orleansml.device.protocol.Work
import orleansml.device.training.Screening
import orleansml.device.training.Trainer

/** The model that predicts: the [follower]'s version, or the job's latest model if the app named a job. */
internal class Predictor(
    private val library: ModelLibrary,
    private val follower: AliasFollower?,
    private val threads: Int,
) : Closeable {
    private class Loaded(val info: ModelInfo, val graphs: Graphs, val weights: ModelWeights)

    @Volatile
    private var loaded: Loaded? = null

    /** The caller holds the lock of the models. */
    suspend fun predict(examples: List<Example>): List<Prediction> {
        val model = load()
        try {
            val outputs = model.graphs.predict(weightsOf(model), examples, examples.indices)
            return outputs.map { Prediction(it, model.graphs.manifest.encoder.classes) }
        } finally {
            // The app closed the device in the meantime.
            if (loaded !== model) model.graphs.close()
        }
    }

    suspend fun personalize(examples: List<Example>, work: Work): Personalization {
        val model = library.folder.withModels { load() }
        val start = weightsOf(model)
        val personal = model.weights.personalNames.associateWith { start.getValue(it).copy() }
        if (personal.isEmpty()) {
            throw DeviceException("${library.name} has no personal weights. Set 'personal' in its job.")
        }

        val screening = Screening(model.graphs.manifest.encoder, examples)
        val result = Graphs(model.graphs.manifest, threads).use { graphs ->
            val trainer = Trainer(graphs, examples, screening.usable(), work)
            val weights = start + personal
            val before = trainer.evaluate(weights).getValue("loss")
            for (batch in trainer.batches()) trainer.step(batch, weights, base = personal)
            Personalization(before, trainer.evaluate(weights).getValue("loss"), screening.skipped)
        }

        if (result.improved) {
            library.personal.save(model.weights.lineage, personal)
            if (follower != null) library.personal.pin(model.info, personal)
        }
        return result
    }

    override fun close() {
        val model = loaded
        loaded = null
        model?.graphs?.close()
    }

    private fun weightsOf(model: Loaded): Weights =
        when (follower) {
            null -> model.weights.select(library.personal.latest(model.weights.lineage), library.cluster)
            else -> model.weights.select(library.personal.pinnedTo(model.info).orEmpty())
        }

    private fun load(): Loaded {
        val record = if (follower == null) library.intactRecord(ModelRecord.JOB) else follower.current()
        val info = record?.info ?: throw noModel()
        loaded?.let { if (it.info.isSameAs(info)) return it }

        close()
        val manifest = library.manifestOf(info)
        return Loaded(info, Graphs(manifest, threads), library.weightsOf(info, manifest)).also { loaded = it }
    }

    private fun noModel(): DeviceException {
        if (library.folder.isForgotten) return ForgottenException()
        val advice = follower?.reason() ?: "Call refresh() while online."
        return DeviceException("This device has no intact model of '${library.name}'. $advice")
    }
}
