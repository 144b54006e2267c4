package orleansml.device.models

import java.io.File
import orleansml.device.UnsupportedModelException
import orleansml.device.formats.Safetensors
import orleansml.device.formats.Weights
import orleansml.device.formats.sha256
import orleansml.device.formats.toHex
import orleansml.device.graphs.Manifest
import orleansml.device.protocol.ModelInfo

/** A weights file, which holds one model for each cluster, and the initial values of the personal tensors. */
internal class ModelWeights(info: ModelInfo, manifest: Manifest, file: File) {
    private val names = manifest.parameters + manifest.statistics

    val received = Safetensors.read(file).toWeights()
    val personalNames = names.toSet() - info.shared.keys

    init {
        names.find { it !in received }?.let { throw UnsupportedModelException("The weights lack the tensor '$it'.") }
    }

    /**
     * Identifies the models that personal weights fit. Versions keep the initial values of personal tensors, so a job
     * that starts from a version has its lineage, and an unrelated model has another.
     */
    val lineage: String by lazy {
        val targets = manifest.encoder.targets.map { listOf(it.name, manifest.encoder.classes[it.name]) }
        val tensors = personalNames.sorted().map { listOf(it, sha256(received.getValue(it).pack().bytes).toHex()) }
        sha256("$targets$tensors".encodeToByteArray()).toHex()
    }

    /** Returns one cluster's model, with the device's own values of the personal tensors. */
    fun select(personal: Weights, cluster: Int = 0): Weights =
        names.associateWith { name ->
            val initial = received[prefixOf(cluster) + name] ?: received.getValue(name)
            personal[name]?.takeIf { name in personalNames && it.shape == initial.shape } ?: initial
        }

    companion object {
        fun prefixOf(cluster: Int): String = if (cluster == 0) "" else "cluster/$cluster/"
    }
}
