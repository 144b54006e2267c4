package orleansml.device.models

import java.io.DataInputStream
import java.io.IOException
import org.json.JSONObject
import orleansml.device.ClusterException
import orleansml.device.DeviceException
import orleansml.device.DeviceOptions
import orleansml.device.OfflineException
import orleansml.device.UnsupportedModelException
import orleansml.device.formats.SafetensorsHeader
import orleansml.device.formats.Weights
import orleansml.device.formats.toUtf8
import orleansml.device.graphs.GraphKind
import orleansml.device.graphs.Graphs
import orleansml.device.graphs.Manifest
import orleansml.device.protocol.AliasState
import orleansml.device.protocol.Connection
import orleansml.device.protocol.ErrorCodes
import orleansml.device.protocol.ModelInfo
import orleansml.device.protocol.escape
import orleansml.device.storage.FileRef

/** Keeps the version that an alias names, or else the last one that the device could run. */
internal class AliasFollower(
    private val library: ModelLibrary,
    private val connection: Connection,
    private val options: DeviceOptions,
    private val knownColumns: () -> Set<String>,
) {
    private var hasReadBundle = false

    fun reason(): String? = library.store.readText(REASON)?.ifEmpty { null }

    /** Returns the version that predicts. The caller holds the lock of the models. */
    fun current(): ModelRecord? {
        val held = library.intactRecord(ModelRecord.VERSION)
        val open = options.bundledModel
        // An update of the app may have brought another file.
        if (open == null || (held != null && (!held.isBundled || hasReadBundle))) return held

        try {
            return DataInputStream(open().buffered()).use { importBundle(it, held) }.also { hasReadBundle = true }
        } catch (error: IOException) {
            throw DeviceException("The bundled model cannot be read: ${error.message ?: "it is incomplete."}", error)
        }
    }

    suspend fun refresh(): AliasState {
        val held = library.folder.withModels { current() }
        val alias = try {
            connection.alias(library.name)
        } catch (error: ClusterException) {
            setReason(error.message)
            throw error
        }

        val reason = try {
            alias.model?.let { download(it, alias, held) }
            alias.reason
        } catch (error: UnsupportedModelException) {
            "This device cannot use version ${alias.version} of ${library.name}. ${error.message}"
        } catch (error: ClusterException) {
            if (error.code != ErrorCodes.NOT_FOUND) throw error

            // The alias may have moved during the download.
            if (connection.alias(library.name).version != alias.version) return refresh()
            throw OfflineException(error.message, cause = error)
        }
        setReason(reason)
        return alias
    }

    /** A new job starts from the version's personal weights, because the previous job may have been rejected. */
    fun enterJob(alias: AliasState) {
        val job = alias.job ?: return
        val previous = library.store.readText(CURRENT_JOB)
        if (job == previous) return

        val held = library.intactRecord(ModelRecord.VERSION)
        // Unless the cluster links versions to jobs, the latest weights may belong to a version that has yet to arrive.
        if (alias.trainedBy != null || (held != null && held.version == alias.version)) {
            val personal = library.personal
            val trained = library.intactRecord(ModelRecord.JOB)
            if (previous != null && trained?.job == previous) personal.setAside(previous, lineageOf(trained.info))
            if (held != null) personal.save(lineageOf(held.info), personal.pinnedTo(held.info).orEmpty())
        }
        library.store.write(CURRENT_JOB, job)
    }

    private fun lineageOf(info: ModelInfo): String = library.weightsOf(info, library.manifestOf(info)).lineage

    private fun setReason(reason: String?) {
        if (reason != reason()) library.store.write(REASON, reason.orEmpty())
    }

    private suspend fun download(info: ModelInfo, alias: AliasState, held: ModelRecord?) {
        if (held != null && held.info.isSameAs(info) && held.version == alias.version && !held.isBundled) return

        val lacking = info.lackingOperators(options.operators)
        if (lacking.isNotEmpty()) throw UnsupportedModelException("It lacks the operators $lacking.")

        val manifest = library.fetchModel(info, "models/${escape(library.name)}") {
            if (held != null) requireColumns(it, library.manifestOf(held.info))
        }
        Graphs(manifest, options.threads).use { it.requireLoadable(GraphKind.INFERENCE) }
        library.folder.withModels {
            adopt(info, manifest, alias, isBundled = false)
            library.evict()
        }
    }

    private fun requireColumns(next: Manifest, held: Manifest) {
        val lacking = next.encoder.requiredInputs - held.encoder.requiredInputs - knownColumns()
        val advice = "Name them in the option 'columns' if it supplies them."
        if (lacking.isNotEmpty()) throw UnsupportedModelException("The app lacks the columns $lacking. $advice")
    }

    private fun importBundle(input: DataInputStream, held: ModelRecord?): ModelRecord {
        val header = SafetensorsHeader.read(input)
        val format = header.metadata["format"]
        if (format != BUNDLE_FORMAT) throw IOException("Expected the format $BUNDLE_FORMAT, got $format.")

        val alias = AliasState(JSONObject(header.metadata.getValue("model")))
        val info = alias.model?.takeIf { alias.name == library.name }
            ?: throw IOException("Expected a version of ${library.name}, got ${alias.name}.")
        if (held != null && held.info.isSameAs(info) && held.version == alias.version) return held

        for (entry in header.entries) library.files.add(FileRef(entry.name, entry.length), input)
        return adopt(info, library.manifestOf(info), alias, isBundled = true)
    }

    /** Returns the personal weights that were trained with a version, or else those of the version that it replaces. */
    private fun choosePersonal(lineage: String, trainedBy: List<String>?): Weights {
        val personal = library.personal
        val currentJob = library.store.readText(CURRENT_JOB)
        if (trainedBy == null || currentJob == null) return personal.latest(lineage)

        for (job in trainedBy) {
            if (job == currentJob) return personal.latest(lineage)

            val trained = personal.trainedBy(job)
            if (trained != null) return trained
        }

        val held = library.intactRecord(ModelRecord.VERSION)?.info?.takeIf { lineageOf(it) == lineage }
        return held?.let(personal::pinnedTo).orEmpty()
    }

    private fun adopt(info: ModelInfo, manifest: Manifest, alias: AliasState, isBundled: Boolean): ModelRecord {
        val personal = library.personal
        val lineage = library.weightsOf(info, manifest).lineage
        if (personal.pinnedTo(info) == null) personal.pin(info, choosePersonal(lineage, alias.trainedBy))
        personal.keepRecent(info)

        val files = ModelRecord.filesOf(info, manifest)
        val record = ModelRecord(info, files, version = alias.version, isBundled = isBundled)
        library.store.write(ModelRecord.VERSION, record.toJson().toUtf8())
        return record
    }

    private companion object {
        const val CURRENT_JOB = "current-job"
        const val REASON = "reason"
        const val BUNDLE_FORMAT = "oml-device-model/1"
    }
}
