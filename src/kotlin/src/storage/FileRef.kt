package orleansml.device.storage

import org.json.JSONObject
import orleansml.device.DeviceException

/** A file of a model, which is named by its hash. */
internal data class FileRef(val sha256: String, val bytes: Long) {
    constructor(json: JSONObject) : this(json.getString("sha256"), json.getLong("bytes"))

    init {
        if (!HASH.matches(sha256)) throw DeviceException("Expected a SHA-256 as a file's name, got '$sha256'.")
    }

    private companion object {
        val HASH = Regex("[0-9a-f]{64}")
    }
}
