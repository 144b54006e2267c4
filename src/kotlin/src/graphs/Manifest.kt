package orleansml.device.graphs

import java.io.File
import orleansml.device.UnsupportedModelException
import orleansml.device.formats.objects
import orleansml.device.formats.parseJson
import orleansml.device.formats.strings
import orleansml.device.inputs.ExampleEncoder
import orleansml.device.storage.FileRef

/** Names a model's graphs and inputs. It throws an [UnsupportedModelException] for a model that this SDK cannot run. */
internal class Manifest(val file: File) {
    private val json = parseJson(file.readBytes())

    init {
        val format = json.getInt("format")
        if (format > MAX_FORMAT) {
            throw UnsupportedModelException("The model has format $format, expected 1 to $MAX_FORMAT. Upgrade the SDK.")
        }
    }

    private val graphs =
        GraphKind.entries.filterNot { json.isNull("$it") }.associateWith { FileRef(json.getJSONObject("$it")) }

    val encoder = ExampleEncoder(json)
    val parameters = json.strings("parameters")
    val statistics = json.strings("statistics")
    val hasBatchLoss = json.optBoolean("batchLoss")
    val hasFeatures = GraphKind.FEATURES in graphs
    val files = graphs.values + json.objects("frozen").map(::FileRef)

    fun pathOf(kind: GraphKind): File =
        file.resolveSibling(graphs[kind]?.sha256 ?: throw UnsupportedModelException("The model has no $kind graph."))

    private companion object {
        const val MAX_FORMAT = 5
    }
}
