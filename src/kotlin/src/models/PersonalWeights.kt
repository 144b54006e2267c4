package orleansml.device.models

import orleansml.device.formats.Safetensors
import orleansml.device.formats.Weights
import orleansml.device.protocol.ModelInfo
import orleansml.device.storage.Store

/**
 * Stores the weights that never leave the device. Rounds train those of a lineage. A version predicts with a copy from
 * when it was adopted, so that a job whose version is rejected changes no prediction.
 */
internal class PersonalWeights(private val lineages: Store, private val pinned: Store) {
    fun latest(lineage: String): Weights = lineages.readTensors(lineage)?.toWeights().orEmpty()

    fun save(lineage: String, weights: Weights) = lineages.write(lineage, Safetensors.of(weights).toBytes())

    fun pinnedTo(version: ModelInfo): Weights? = pinned.readTensors(version.weights.sha256)?.toWeights()

    fun pin(version: ModelInfo, weights: Weights) =
        pinned.write(version.weights.sha256, Safetensors.of(weights).toBytes())

    fun keepPinned(versions: List<ModelInfo>) {
        for (name in pinned.names() - versions.map { it.weights.sha256 }.toSet()) pinned.remove(name)
    }
}
