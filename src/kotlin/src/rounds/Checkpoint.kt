package orleansml.device.rounds

import kotlin.time.Duration.Companion.seconds
import kotlin.time.TimeSource
import org.json.JSONObject
import orleansml.device.Example
import orleansml.device.formats.Safetensors
import orleansml.device.formats.Weights
import orleansml.device.formats.fieldNames
import orleansml.device.formats.jsonOf
import orleansml.device.formats.objectOrNull
import orleansml.device.formats.objects
import orleansml.device.inputs.ExampleEncoder
import orleansml.device.protocol.Task
import orleansml.device.storage.Store
import orleansml.device.training.Screening

/** The progress of a training task. It continues from the stored one if that belongs to the same round. */
internal class Checkpoint(private val store: Store, task: Task, encoder: ExampleEncoder, examples: List<Example>) {
    private val round = "${task.job} ${task.round} ${task.model.weights.sha256}"
    private var lastSave = TimeSource.Monotonic.markNow()

    val screening: Screening

    /** The scores of the base weights, for each cluster that has been evaluated. */
    val scores: MutableList<Map<String, Double>>
    var steps: Int

    /** Empty until training starts. */
    var weights: Weights

    init {
        val saved = store.readTensors(ENTRY)?.takeIf { it.metadata["round"] == round }
        val progress = JSONObject(saved?.metadata?.get("progress") ?: "{}")
        screening = Screening(encoder, examples, progress.objectOrNull("screening"))
        scores = progress.objects("scores").mapTo(mutableListOf()) { cluster ->
            cluster.fieldNames().associateWith { cluster.getString(it).toDouble() }
        }
        steps = progress.optInt("steps")
        weights = saved?.toWeights().orEmpty()
    }

    /** The system may kill an app without warning. */
    fun saveIfDue() {
        if (lastSave.elapsedNow() >= INTERVAL) save()
    }

    fun save(withScreening: Boolean = true) {
        val progress = jsonOf(
            "screening" to screening.toJson().takeIf { withScreening },
            // JSON's numbers cannot be NaN.
            "scores" to scores.map { cluster -> cluster.mapValues { "${it.value}" } },
            "steps" to steps,
        )
        store.write(ENTRY, Safetensors.of(weights, mapOf("round" to round, "progress" to "$progress")).toBytes())
        lastSave = TimeSource.Monotonic.markNow()
    }

    companion object {
        private const val ENTRY = "checkpoint"
        private val INTERVAL = 5.seconds

        fun discard(store: Store) = store.remove(ENTRY)
    }
}
