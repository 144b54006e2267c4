package orleansml.device.models

import java.io.File
import orleansml.device.ClusterException
import orleansml.device.OfflineException
import orleansml.device.UnsupportedModelException
import orleansml.device.formats.toUtf8
import orleansml.device.graphs.Manifest
import orleansml.device.protocol.Connection
import orleansml.device.protocol.ErrorCodes
import orleansml.device.protocol.JobState
import orleansml.device.protocol.ModelInfo
import orleansml.device.protocol.escape
import orleansml.device.storage.DeviceFolder
import orleansml.device.storage.FileCache
import orleansml.device.storage.FileRef

/** The models that a device holds under a [name]. Devices with other names may share the folder and its files. */
internal class ModelLibrary(val name: String, val folder: DeviceFolder, private val connection: Connection) {
    private val allNames = folder.state.child("models")

    val store = allNames.child(escape(name))
    val files = FileCache(folder.state.child("files"))
    val personal = PersonalWeights(folder.state.child("personal"), store.child("pinned"), store.child("trained"))

    /** What the rounds of the current job leave behind. */
    val jobState = store.child(JOB_STATE)

    /** Which of a clustered job's models the device last trained. */
    var cluster: Int
        get() = jobState.readText("cluster")?.toInt() ?: 0
        set(value) = jobState.write("cluster", "$value")

    fun record(entry: String): ModelRecord? = store.readJson(entry)?.let(::ModelRecord)

    fun intactRecord(entry: String): ModelRecord? = record(entry)?.takeIf { it.files.all(files::has) }

    fun manifestOf(info: ModelInfo): Manifest = Manifest(files.pathOf(requireManifest(info)))

    fun weightsOf(info: ModelInfo, manifest: Manifest): ModelWeights =
        ModelWeights(info, manifest, files.pathOf(info.weights))

    suspend fun fetch(file: FileRef, route: String): File = files.fetch(file) { connection.download(route, file, it) }

    /** Downloads a model's missing files from below [owner], unless [approve] throws for its manifest. */
    suspend fun fetchModel(info: ModelInfo, owner: String, approve: (Manifest) -> Unit = {}): Manifest {
        suspend fun fetchFile(file: FileRef) = fetch(file, "$owner/files/${file.sha256}")

        val manifest = Manifest(fetchFile(requireManifest(info))).also(approve)
        for (file in manifest.files + info.weights) fetchFile(file)
        return manifest
    }

    suspend fun downloadJob(job: JobState) {
        val info = job.model ?: throw OfflineException("Job '${job.name}' collects statistics, and has no model yet.")
        try {
            updateJob(job.name, info)
        } catch (error: ClusterException) {
            if (error.code != ErrorCodes.NOT_FOUND) throw error

            // Later rounds may have replaced the weights during a long download.
            val latest = connection.job(job.name)
            if (latest.model?.weights == info.weights) throw OfflineException(error.message, cause = error)
            downloadJob(latest)
        }
    }

    /** The previous model stays usable until the new one is complete. */
    suspend fun updateJob(job: String, info: ModelInfo) {
        val manifest = fetchModel(info, "jobs/${escape(job)}")
        val previous = record(ModelRecord.JOB)?.takeIf { it.job == job && it.info.hasSameGraphs(info) }
        if (previous?.info?.weights == info.weights) return

        folder.withModels {
            if (previous == null) store.removeAtomically(JOB_STATE)
            store.write(ModelRecord.JOB, ModelRecord(info, ModelRecord.filesOf(info, manifest), job).toJson().toUtf8())
            evict()
        }
    }

    /** Deletes the files that no model needs. The caller holds both of the folder's locks. */
    fun evict() {
        val records = allNames.names().map(allNames::child).flatMap { store ->
            listOf(ModelRecord.JOB, ModelRecord.VERSION).mapNotNull(store::readJson)
        }
        files.keepOnly(records.flatMap { ModelRecord(it).files }.toSet())
    }

    private fun requireManifest(info: ModelInfo): FileRef =
        info.manifest ?: throw UnsupportedModelException("The job has no graph. 'oml federated-job show' says why.")

    private companion object {
        const val JOB_STATE = "job-state"
    }
}
