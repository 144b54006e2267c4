package orleansml.device.rounds

import kotlin.random.Random
import kotlin.time.Duration
import kotlin.time.Duration.Companion.minutes
import kotlin.time.Duration.Companion.seconds
import orleansml.device.ClusterException
import orleansml.device.DeclinedException
import orleansml.device.DeviceException
import orleansml.device.DeviceOptions
import orleansml.device.OfflineException
import orleansml.device.Outcome
import orleansml.device.UnsupportedModelException
import orleansml.device.WorkGate
import orleansml.device.graphs.GraphKind
import orleansml.device.graphs.Graphs
import orleansml.device.models.AliasFollower
import orleansml.device.models.ModelLibrary
import orleansml.device.models.ModelRecord
import orleansml.device.protocol.Connection
import orleansml.device.protocol.Decline
import orleansml.device.protocol.ErrorCodes
import orleansml.device.protocol.JobState
import orleansml.device.protocol.ModelInfo
import orleansml.device.protocol.Task
import orleansml.device.training.Screening

/** Takes a device through a round: finding the job, checking in, working and delivering. */
internal class Participation(
    private val library: ModelLibrary,
    private val connection: Connection,
    private val follower: AliasFollower?,
    private val options: DeviceOptions,
) {
    private val outbox = Outbox(library, connection)

    private var graphs: Graphs? = null

    /** What the device can do for a job now. */
    private class Offer(val capabilities: List<String>, val decline: Decline? = null, val warning: String? = null)

    suspend fun attempt(data: LocalData, longPoll: Boolean): Outcome =
        try {
            val pending = outbox.pendingTask()
            val outcome = when {
                pending != null -> complete(pending) {}
                follower != null -> followAlias(follower, data, longPoll)
                else -> checkIn(library.name, data, longPoll)
            }
            library.store.remove(FAILURES)
            outcome
        } catch (error: WorkGate.Closed) {
            Outcome(reason = error.message, retryAfter = PAUSE.jittered())
        } catch (error: ClusterException) {
            // A block may be lifted, and a model may be published later.
            val isUnpublished = follower != null && error.code == ErrorCodes.NOT_FOUND
            if (error.code != ErrorCodes.NOT_SELECTED && !isUnpublished) throw error
            Outcome(reason = error.message, retryAfter = (error.retryAfter ?: PAUSE).jittered())
        } catch (error: OfflineException) {
            val backoff = backOff(limit = if (longPoll) PAUSE else MAX_BACKOFF)
            Outcome(reason = error.message, retryAfter = error.retryAfter?.jittered() ?: backoff)
        } finally {
            // A phone should not hold the memory of training between wake-ups.
            graphs?.close()
        }

    /** Drops the cached features, which derive from the app's examples. */
    fun forget() {
        graphs = null
    }

    /**
     * The first retries come soon, because a round may still be waiting for this device. The count is stored, because
     * Android may start a new process for each attempt.
     */
    private fun backOff(limit: Duration): Duration {
        val failures = (library.store.readText(FAILURES)?.toIntOrNull() ?: 0) + 1
        library.store.write(FAILURES, "$failures")
        return minOf(failures.seconds * failures, limit) * Random.nextDouble(MIN_JITTER, 1.0)
    }

    private suspend fun followAlias(follower: AliasFollower, data: LocalData, longPoll: Boolean): Outcome {
        val alias = follower.refresh()
        follower.enterJob(alias)
        val outcome = alias.job?.let { checkIn(it, data, longPoll) }
            ?: Outcome(reason = "${library.name} has no job now.", retryAfter = alias.retryAfter ?: PAUSE)
        // A later job may come.
        return if (outcome.ended) outcome.copy(ended = false, retryAfter = SHORT_PAUSE.jittered()) else outcome
    }

    private suspend fun checkIn(name: String, data: LocalData, longPoll: Boolean): Outcome {
        try {
            val job = connection.job(name)
            if (job.ended) return finish(job)

            val offer = prepare(job, data)
            val response = connection.checkIn(name, CAPABILITIES + offer.capabilities, offer.decline, longPoll)
            val outcome = when (val task = response.task) {
                null -> withoutTask(name, offer.decline?.message ?: response.reason, response.retryAfter)
                else -> complete(task) { outbox.put(task, work(task, data)) }
            }
            return outcome.copy(warnings = outcome.warnings + listOfNotNull(offer.warning))
        } catch (error: ClusterException) {
            // The job ended before it had a model.
            if (error.code != ErrorCodes.CONFLICT) throw error
            return Outcome(job = name, reason = error.message, ended = true)
        }
    }

    /** The job may have ended during the check-in. */
    private suspend fun withoutTask(name: String, reason: String?, retryAfter: Duration?): Outcome {
        val job = connection.job(name)
        return if (job.ended) finish(job) else Outcome(job = name, reason = reason, retryAfter = retryAfter ?: PAUSE)
    }

    private suspend fun finish(job: JobState): Outcome {
        outbox.discard()
        val outcome = Outcome(job = job.name, reason = "Job '${job.name}' has ended.", ended = true)
        return try {
            if (follower == null && job.model != null) library.downloadJob(job)
            outcome
        } catch (error: UnsupportedModelException) {
            outcome.copy(warnings = listOf(error.message))
        }
    }

    /** Downloads and loads the model first, so that the device takes no place that it cannot fill. */
    private suspend fun prepare(job: JobState, data: LocalData): Offer {
        val noExamples = Offer(MEASURING, Decline(Decline.Reason.NO_EXAMPLES, "The device has no examples."))
        val info = job.model ?: return if (data.examples.isEmpty()) noExamples else Offer(MEASURING + "statistics")
        // A device that follows an alias needs the job's files only to work on examples.
        if (follower != null && data.examples.isEmpty() && data.heldOut.isEmpty()) return noExamples

        // The cluster names what is lacking, and shows it to the operator.
        if (!hasResources(info)) return Offer(TRAINING)

        try {
            if (library.intactRecord(ModelRecord.JOB)?.info?.hasSameGraphs(info) != true) library.downloadJob(job)
            return offerFor(graphsOf(info), data)
        } catch (error: UnsupportedModelException) {
            val reason = if (error.needsTokenizer) Decline.Reason.TOKENIZER else Decline.Reason.UNSUPPORTED_MODEL
            return Offer(MEASURING, Decline(reason, error.message))
        }
    }

    private suspend fun offerFor(graphs: Graphs, data: LocalData): Offer {
        val heldOutObstacle = Screening(graphs.manifest.encoder, data.heldOut).findObstacle()
        val decline = Screening(graphs.manifest.encoder, data.examples).findObstacle()
        if (heldOutObstacle == null) graphs.requireLoadable(GraphKind.INFERENCE)
        if (decline == null) graphs.requireLoadable(GraphKind.TRAINING)

        val capabilities = if (decline == null) TRAINING else MEASURING
        return when {
            heldOutObstacle == null -> Offer(capabilities + "evaluation", decline)
            data.heldOut.isEmpty() -> Offer(capabilities, decline)
            else -> Offer(capabilities, decline, warning = "heldOutExamples: ${heldOutObstacle.message}")
        }
    }

    /** An interruption leaves the task's progress in the store. Only a final rejection discards it. */
    private suspend fun complete(task: Task, work: suspend () -> Unit): Outcome =
        try {
            work()
            graphs?.close()
            outbox.deliver(task)
        } catch (error: DeviceException) {
            val retryAfter = when {
                error is DeclinedException || error is UnsupportedModelException -> PAUSE
                error !is ClusterException || error.code !in ErrorCodes.endingTask -> throw error
                else -> error.retryAfter ?: if (error.code in ErrorCodes.outdated) SHORT_PAUSE else PAUSE
            }
            outbox.discard()
            Outcome(job = task.job, reason = error.message, retryAfter = retryAfter.jittered())
        }

    private suspend fun work(task: Task, data: LocalData): Contribution {
        val measurement = task.measurement ?: return TrainingRound(task, library, load(task), data.examples).run()
        val round = MeasurementRound(task, measurement)
        val scoring = measurement.scoring ?: return round.countColumns(data.examples)
        return round.evaluate(scoring, library, load(task), data.heldOut)
    }

    private suspend fun load(task: Task): Graphs {
        if (!hasResources(task.model)) throw DeclinedException("The device lacks the job's memory or operators.")
        library.fetch(task.model.weights, "tasks/${task.id}/weights")
        library.updateJob(task.job, task.model)
        return graphsOf(task.model)
    }

    private fun hasResources(info: ModelInfo): Boolean =
        info.memoryBytes <= (options.memoryBytes ?: Long.MAX_VALUE) &&
            info.lackingOperators(options.operators).isEmpty()

    private fun graphsOf(info: ModelInfo): Graphs {
        graphs?.let { if (it.manifest.file.name == info.manifest?.sha256) return it else it.close() }
        return Graphs(library.manifestOf(info), options.threads).also { graphs = it }
    }

    /** Keeps devices that fail together from returning together. A long wait can be the appointment for a round. */
    private fun Duration.jittered(): Duration = this + minOf(this / 4, MAX_JITTER) * Random.nextDouble()

    private companion object {
        val CAPABILITIES = listOf("graph", "int8", "int4", "top_k", "random_mask", "noise", "secure")
        val TRAINING = listOf("control", "clusters")
        val MEASURING = listOf("measure_only")
        val PAUSE = 30.seconds
        val SHORT_PAUSE = 1.seconds
        val MAX_BACKOFF = 30.minutes
        val MAX_JITTER = 10.seconds
        const val FAILURES = "failures"
        const val MIN_JITTER = 0.5
    }
}
