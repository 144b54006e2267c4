package orleansml.device.models

import orleansml.device.formats.Safetensors
import orleansml.device.formats.Weights
import orleansml.device.protocol.ModelInfo
import orleansml.device.storage.Store

/**
 * Stores the weights that never leave the device. Rounds train those of a lineage. A version predicts with a copy from
 * when it was adopted, so that a job whose version is rejected changes no prediction.
 */
internal class PersonalWeights(private val lineages: Store, private val pinned: Store, private val jobs: Store) {
    fun latest(lineage: String): Weights = lineages.readTensors(lineage)?.toWeights().orEmpty()

    fun save(lineage: String, weights: Weights) = lineages.write(lineage, Safetensors.of(weights).toBytes())

    /** Keeps the weights of [job] from later jobs, but not from its own version, which may yet be promoted. */
    fun setAside(job: String, lineage: String) {
        val latest = lineages.read(lineage) ?: return
        val earlier = jobs.readText(RECENT)?.lines().orEmpty()
        val recent = (listOf(job) + earlier).distinct().take(KEPT_JOBS)

        // After an interruption, the latest weights may already be the version's.
        if (earlier.firstOrNull() != job) jobs.write(JOB_PREFIX + job, latest)
        jobs.write(RECENT, recent.joinToString("\n"))
        for (name in earlier - recent.toSet()) jobs.remove(JOB_PREFIX + name)
        lineages.remove(lineage)
    }

    fun trainedBy(job: String): Weights? = jobs.readTensors(JOB_PREFIX + job)?.toWeights()

    fun pinnedTo(version: ModelInfo): Weights? = pinned.readTensors(version.weights.sha256)?.toWeights()

    fun pin(version: ModelInfo, weights: Weights) =
        pinned.write(version.weights.sha256, Safetensors.of(weights).toBytes())

    /** Keeps the copies of [version] and of the versions adopted last, for rollbacks. */
    fun keepRecent(version: ModelInfo) {
        val earlier = pinned.readText(RECENT)?.lines().orEmpty()
        val recent = (listOf(version.weights.sha256) + earlier).distinct().take(KEPT_VERSIONS)
        pinned.write(RECENT, recent.joinToString("\n"))
        for (name in pinned.names() - recent.toSet() - RECENT) pinned.remove(name)
    }

    private companion object {
        const val RECENT = "recent"
        const val JOB_PREFIX = "job-"
        const val KEPT_VERSIONS = 8
        const val KEPT_JOBS = 4
    }
}
