package orleansml.device.test

import java.io.IOException
import java.net.InetAddress
import java.net.ServerSocket
import kotlin.test.assertContains
import kotlin.test.assertFalse
import kotlin.test.assertNull
import kotlin.time.Duration
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.junit.Rule
import org.junit.Test
import org.junit.rules.TemporaryFolder
import orleansml.device.Device
import orleansml.device.DeviceOptions
import orleansml.device.HttpTransport

class CoroutinesTest {
    @get:Rule
    val folder = TemporaryFolder()

    @Test
    fun `a hanging request delays neither other calls nor its cancellation`() = runBlocking {
        ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")).use { server ->
            val url = "http://127.0.0.1:${server.localPort}"
            val patient = DeviceOptions(transport = HttpTransport(Duration.INFINITE))
            val offline = DeviceOptions(transport = { throw IOException("airplane mode") })
            val worker = launch { Device(url, "push@champion", folder.root, patient).takePart() }

            withContext(Dispatchers.IO) { server.accept() }.use {
                val screen = Device(url, "push@champion", folder.root, offline)
                val next = async { screen.takePart() }
                assertNull(screen.status().version)
                assertFalse(next.isCompleted)

                worker.cancelAndJoin()
                assertContains(next.await().reason.orEmpty(), "airplane mode")
            }
        }
    }
}
