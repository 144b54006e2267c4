package orleansml.device.protocol

import org.json.JSONObject
import orleansml.device.formats.Shape
import orleansml.device.formats.ints
import orleansml.device.formats.jsonOf
import orleansml.device.formats.longOrNull
import orleansml.device.formats.objectOrNull
import orleansml.device.formats.objects
import orleansml.device.formats.strings
import orleansml.device.storage.FileRef

/** A model and one set of its weights, as the cluster describes them. */
internal class ModelInfo(private val model: JSONObject, val weights: FileRef) {
    constructor(json: JSONObject) : this(json.getJSONObject("model"), FileRef(json.getJSONObject("weights")))

    private val graph = model.objectOrNull("graph")

    /** The tensors that devices share. The other trained tensors are personal. */
    val shared: Map<String, Shape> = model.objects("tensors").associate { it.getString("name") to it.ints("shape") }
    val manifest = graph?.let { FileRef(it.getJSONObject("manifest")) }
    val memoryBytes = graph?.longOrNull("memoryBytes") ?: 0

    fun lackingOperators(available: Set<String>?): List<String> =
        if (graph == null || available == null) emptyList() else graph.strings("operators") - available

    fun hasSameGraphs(other: ModelInfo): Boolean = manifest == other.manifest && shared == other.shared

    fun isSameAs(other: ModelInfo): Boolean = hasSameGraphs(other) && weights == other.weights

    fun toJson(): JSONObject =
        jsonOf("model" to model, "weights" to mapOf("sha256" to weights.sha256, "bytes" to weights.bytes))
}
