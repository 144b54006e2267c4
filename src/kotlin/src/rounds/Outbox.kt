package orleansml.device.rounds

import orleansml.device.Outcome
import orleansml.device.formats.Safetensors
import orleansml.device.formats.intOrNull
import orleansml.device.formats.jsonOf
import orleansml.device.formats.parseJson
import orleansml.device.formats.strings
import orleansml.device.formats.toUtf8
import orleansml.device.models.ModelLibrary
import orleansml.device.protocol.Connection
import orleansml.device.protocol.Task
import orleansml.device.secure.SecureRound

/** Holds a finished contribution until the cluster has accepted or rejected it. */
internal class Outbox(private val library: ModelLibrary, private val connection: Connection) {
    private val store = library.store.child(FOLDER)

    fun pendingTask(): Task? = store.readJson(RECORD)?.let { Task(it.getJSONObject("task")) }

    fun put(task: Task, contribution: Contribution) {
        library.store.removeAtomically(FOLDER)
        store.write(UPDATE, contribution.update.toBytes())
        val kept = contribution.kept
        if (kept != null && kept.carried.isNotEmpty()) store.write(CARRIED, Safetensors.of(kept.carried).toBytes())
        if (kept != null && kept.personal.isNotEmpty()) store.write(PERSONAL, Safetensors.of(kept.personal).toBytes())

        val record = jsonOf(
            "task" to task.json,
            "skipped" to contribution.skipped,
            "warnings" to contribution.warnings,
            "cluster" to kept?.cluster,
            "lineage" to kept?.lineage,
        )
        // Written last, because it marks the contribution as complete.
        store.write(RECORD, record.toUtf8())
        Checkpoint.discard(library.jobState)
    }

    suspend fun deliver(task: Task): Outcome {
        if (task.ring == null) {
            connection.upload(task.id, store.file(UPDATE).readBytes())
        } else {
            val device = task.device ?: connection.deviceNumber()
            SecureRound(task, task.ring, device, store, connection).send(store.file(UPDATE))
        }

        val record = parseJson(store.file(RECORD).readBytes())
        record.intOrNull("cluster")?.let { library.cluster = it }
        store.read(CARRIED)?.let { library.jobState.write(CARRIED, it) }
        store.readTensors(PERSONAL)?.let { library.personal.save(record.getString("lineage"), it.toWeights()) }
        discard()
        return Outcome(
            accepted = true,
            job = task.job,
            round = task.round,
            skipped = record.getInt("skipped"),
            warnings = record.strings("warnings"),
        )
    }

    fun discard() {
        Checkpoint.discard(library.jobState)
        library.store.removeAtomically(FOLDER)
    }

    companion object {
        const val CARRIED = "carried"
        private const val FOLDER = "outbox"
        private const val RECORD = "record"
        private const val UPDATE = "update"
        private const val PERSONAL = "personal"
    }
}
