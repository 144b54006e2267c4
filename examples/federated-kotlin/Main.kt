import java.io.File
import orleansml.device.Device
import orleansml.device.DeviceOptions

suspend fun main(arguments: Array<String>) {
    require(arguments.size == 4) { "Usage: URL[,URL...] JOB EXAMPLES.tsv FOLDER" }
    val (url, job, file, folder) = arguments
    val rows = File(file).readLines().map { it.split('\t') }
    val options = DeviceOptions(enrolmentToken = System.getenv("OML_ENROLMENT_TOKEN"))

    Device(url, job, File(folder), options).use { device ->
        device.examples = rows.drop(1).map { rows.first().zip(it).toMap() }
        device.run { System.err.println(it) }
        println(device.predict(device.examples.first()).outputs)
    }
}
