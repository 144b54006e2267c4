package orleansml.device.models

import org.json.JSONArray
import org.json.JSONObject
import orleansml.device.formats.intOrNull
import orleansml.device.formats.stringOrNull
import orleansml.device.formats.strings
import orleansml.device.graphs.Manifest
import orleansml.device.protocol.ModelInfo

/** A model whose files are all in the cache: that of a [job], or a [version]. */
internal class ModelRecord(
    val info: ModelInfo,
    val files: List<String>,
    val job: String? = null,
    val version: Int? = null,
    val isBundled: Boolean = false,
) {
    constructor(json: JSONObject) : this(
        ModelInfo(json),
        json.strings("files"),
        json.stringOrNull("job"),
        json.intOrNull("version"),
        json.optBoolean("bundled"),
    )

    fun toJson(): JSONObject =
        info.toJson()
            .put("files", JSONArray(files))
            .putOpt("job", job)
            .putOpt("version", version)
            .put("bundled", isBundled)

    companion object {
        const val JOB = "job"
        const val VERSION = "version"

        fun filesOf(info: ModelInfo, manifest: Manifest): List<String> =
            (manifest.files + info.weights).map { it.sha256 } + manifest.file.name
    }
}
