package orleansml.device.storage

import java.io.DataInputStream
import java.io.File
import java.io.IOException
import java.security.MessageDigest
import java.util.Collections
import orleansml.device.OfflineException
import orleansml.device.formats.sha256
import orleansml.device.formats.toHex

/** A device's graphs and weights. Each file is verified before its first use. */
internal class FileCache(private val store: Store) {
    private val verified = Collections.synchronizedSet(HashSet<String>())

    fun pathOf(file: FileRef): File = store.file(file.sha256)

    fun has(hash: String): Boolean {
        val isIntact = store.has(hash) && (hash in verified || sha256(store.file(hash)).toHex() == hash)
        if (isIntact) verified += hash else verified -= hash
        return isIntact
    }

    /** Downloads a missing or damaged file, from where the last attempt ended. [readFrom] may return the whole file. */
    suspend fun fetch(file: FileRef, readFrom: suspend (Long) -> ByteArray): File {
        if (has(file.sha256)) return pathOf(file)

        val partial = store.file("${file.sha256}.part")
        while (partial.length() < file.bytes) {
            val part = readFrom(partial.length())
            if (part.size.toLong() == file.bytes) store.remove(partial.name)
            store.append(partial.name) { it.write(part) }
        }

        store.rename(partial.name, file.sha256)
        if (!has(file.sha256)) throw OfflineException("The download of ${file.sha256} was damaged.")
        return pathOf(file)
    }

    /** Reads a file from the next bytes of a stream. */
    fun add(file: FileRef, input: DataInputStream) = store.write(file.sha256) { output ->
        val digest = MessageDigest.getInstance("SHA-256")
        val block = ByteArray(DEFAULT_BUFFER_SIZE)
        for (start in 0 until file.bytes step block.size.toLong()) {
            val length = minOf(file.bytes - start, block.size.toLong()).toInt()
            input.readFully(block, 0, length)
            digest.update(block, 0, length)
            output.write(block, 0, length)
        }

        val hash = digest.digest().toHex()
        if (hash != file.sha256) throw IOException("A file is damaged: expected the SHA-256 ${file.sha256}, got $hash.")
    }

    fun keepOnly(hashes: Set<String>) {
        for (name in store.names() - hashes) store.remove(name)
        verified.retainAll(hashes)
    }
}
