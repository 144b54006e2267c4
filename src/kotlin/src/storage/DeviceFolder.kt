package orleansml.device.storage

import java.io.File
import java.io.RandomAccessFile
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.ConcurrentMap
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock
import kotlinx.coroutines.withContext
import orleansml.device.DeviceException
import orleansml.device.formats.randomBytes
import orleansml.device.formats.toBase64Url

/** The folder that an app gives its device, with its locks. */
internal class DeviceFolder(folder: File) {
    private val root = Store(folder.absoluteFile)
    private val locks by lazy { locksByFolder.getOrPut(root.folder.canonicalPath, ::Locks) }

    /** Everything that forgetting erases. */
    val state = root.child(STATE)

    val isForgotten: Boolean
        get() = root.has(ERASING) || root.has(FORGOTTEN)

    /** The secret outlives forgetting, so that a block and the privacy budget still apply to the device. */
    fun secret(): String =
        root.readText(SECRET) ?: randomBytes(SECRET_BYTES).toBase64Url().also { root.write(SECRET, it) }

    /** Admits one caller at a time, because two could mask different updates with the same secrets. */
    suspend fun <T> exclusively(action: suspend () -> T): T = locks.session.withLock {
        root.folder.mkdirs()
        RandomAccessFile(root.file("lock"), "rw").use { file ->
            file.channel.tryLock()
                ?: throw DeviceException("Another process uses ${root.folder}. Give each device a folder of its own.")
            locks.models.withLock { finishErasing() }
            action()
        }
    }

    /** Keeps the models from being replaced or erased. Predictions take only this lock, so no round delays them. */
    suspend fun <T> withModels(action: suspend () -> T): T = locks.models.withLock {
        finishErasing()
        action()
    }

    suspend fun forget() {
        root.write(ERASING, "")
        withContext(NonCancellable) { locks.models.withLock { finishErasing() } }
    }

    fun rejoin() = root.remove(FORGOTTEN)

    private fun finishErasing() {
        if (!root.has(ERASING)) return
        root.remove(STATE)
        root.rename(ERASING, FORGOTTEN)
    }

    private class Locks {
        val session = Mutex()
        val models = Mutex()
    }

    private companion object {
        const val STATE = "device-state"
        const val SECRET = "secret"
        const val ERASING = "erasing"
        const val FORGOTTEN = "forgotten"
        const val SECRET_BYTES = 32

        // An app's worker and its screens may each create a Device, and a file lock only excludes other processes.
        val locksByFolder: ConcurrentMap<String, Locks> = ConcurrentHashMap()
    }
}
