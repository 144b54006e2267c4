package orleansml.device.storage

import java.io.File
import java.io.FileOutputStream
import java.io.IOException
import java.io.OutputStream
import org.json.JSONObject
import orleansml.device.formats.Safetensors
import orleansml.device.formats.parseJson

/** A folder whose entries are either complete or absent, even after a crash. */
internal class Store(val folder: File) {
    fun child(name: String): Store = Store(file(name))

    fun file(name: String): File = File(folder, name)

    fun names(): List<String> = folder.list()?.asList().orEmpty()

    fun has(name: String): Boolean = file(name).exists()

    fun read(name: String): ByteArray? = if (has(name)) file(name).readBytes() else null

    fun readText(name: String): String? = read(name)?.decodeToString()

    fun readJson(name: String): JSONObject? = read(name)?.let(::parseJson)

    fun readTensors(name: String): Safetensors? = if (has(name)) Safetensors.read(file(name)) else null

    fun write(name: String, content: String) = write(name, content.encodeToByteArray())

    fun write(name: String, content: ByteArray) = write(name) { it.write(content) }

    fun write(name: String, fill: (OutputStream) -> Unit) {
        remove("$name.tmp")
        append("$name.tmp", fill)
        rename("$name.tmp", name)
    }

    fun append(name: String, fill: (OutputStream) -> Unit) {
        folder.mkdirs()
        FileOutputStream(file(name), true).use { output ->
            // Only the owner may read it.
            file(name).setReadable(false, false)
            file(name).setReadable(true, true)
            fill(output)
            output.fd.sync()
        }
    }

    fun rename(from: String, to: String) {
        // Windows does not replace a file, and Android has java.nio.file only from API level 26.
        if (File.separatorChar == '\\') file(to).delete()
        if (!file(from).renameTo(file(to))) throw IOException("${file(from)} cannot be renamed to $to.")
    }

    fun remove(name: String) {
        if (!file(name).deleteRecursively()) throw IOException("${file(name)} cannot be deleted.")
    }

    /** Removes a subfolder in one step. */
    fun removeAtomically(name: String) {
        remove("$name.removed")
        if (has(name)) rename(name, "$name.removed")
        remove("$name.removed")
    }
}
