package orleansml.device.rounds

import orleansml.device.Example
import orleansml.device.formats.ElementType
import orleansml.device.formats.FloatTensor
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Safetensors
import orleansml.device.formats.littleEndian
import orleansml.device.graphs.Graphs
import orleansml.device.inputs.RawArray
import orleansml.device.inputs.RawValue
import orleansml.device.measurements.Measurement
import orleansml.device.measurements.Scoring
import orleansml.device.models.ModelLibrary
import orleansml.device.models.ModelWeights
import orleansml.device.protocol.Task
import orleansml.device.protocol.escape
import orleansml.device.secure.SecureRound
import orleansml.device.training.Screening

/** Contributes to a statistics or evaluation round. */
internal class MeasurementRound(private val task: Task, private val measurement: Measurement) {
    suspend fun countColumns(examples: List<Example>): Contribution =
        Contribution(updateOf(measurement.countColumns(examples), skipped = emptyMap()))

    suspend fun evaluate(
        scoring: Scoring,
        library: ModelLibrary,
        graphs: Graphs,
        examples: List<Example>,
    ): Contribution {
        val own = library.weightsOf(task.model, graphs.manifest).let { it.select(library.personal.latest(it.lineage)) }
        val compared = scoring.compared?.let {
            val file = library.fetch(it, "jobs/${escape(task.job)}/files/${it.sha256}")
            ModelWeights(task.model, graphs.manifest, file).select(personal = emptyMap())
        }

        val screening = Screening(graphs.manifest.encoder, examples)
        val usable = screening.usable()
        val chosen = usable.slice(measurement.choose(usable.size))
        val targets = chosen.map { numberIn(graphs.manifest.encoder.targets.first().encode(examples[it])) }
        val scores = listOfNotNull(own, compared).map { weights ->
            val outputs = graphs.predict(weights, examples, chosen).map { RawArray.of(it.getValue(scoring.output)) }
            scoring.score(targets, outputs.map { it.items.mapNotNull(RawValue::toNumber) })
        }

        val update = updateOf(measurement.sumScores(usable.size, scores), screening.counts())
        return Contribution(update, screening.skipped, screening.warnings())
    }

    private fun numberIn(target: PackedTensor): Double =
        when (target.type) {
            ElementType.I64 -> target.toLongs().single().toDouble()
            ElementType.F64 -> target.bytes.littleEndian().getDouble()
            else -> target.toFloats().single().toDouble()
        }

    private fun updateOf(sums: FloatArray, skipped: Map<String, Int>): Safetensors {
        if (task.ring != null) return SecureRound.unmasked(sums, weight = 1)

        val metadata = mapOf("examples" to 1) + skipped.takeIf { task.privacy == null }.orEmpty()
        val values = FloatTensor(task.privacy?.addNoise(sums) ?: sums)
        return Safetensors.of(mapOf("measurement" to values), metadata.mapValues { "${it.value}" })
    }
}
