package orleansml.device

import java.io.Closeable
import java.io.File
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.withContext
import orleansml.device.models.AliasFollower
import orleansml.device.models.ModelLibrary
import orleansml.device.models.Predictor
import orleansml.device.protocol.Connection
import orleansml.device.protocol.Gateways
import orleansml.device.protocol.Work
import orleansml.device.rounds.LocalData
import orleansml.device.rounds.Pacing
import orleansml.device.rounds.Participation
import orleansml.device.storage.DeviceFolder

/**
 * Predicts with a model, and trains it on local examples in federated jobs.
 *
 * All functions are safe to call from any thread, including the main thread. Cancellation keeps their progress for the
 * next call. The constructor uses neither the network nor the disk.
 *
 * @param urls The cluster's gateways, or the app's backends.
 * @param name A model and its alias, such as `push@champion`, or a job.
 * @param folder Private storage for the device's secret, its models and an unfinished round. Exclude it from backups.
 */
public class Device(
    urls: List<String>,
    name: String,
    folder: File,
    private val options: DeviceOptions = DeviceOptions(),
) : Closeable {
    public constructor(url: String, name: String, folder: File, options: DeviceOptions = DeviceOptions()) :
        this(url.split(','), name, folder, options)

    init {
        require(urls.isNotEmpty() && urls.none(String::isBlank)) { "Expected a gateway's address, got $urls." }
        require(options.transport !is HttpTransport || urls.all { it.trim().substringBefore("://") in SCHEMES }) {
            "Expected addresses that start with http:// or https://, got $urls."
        }
        require(name.trim('.').isNotBlank()) { "Expected MODEL@ALIAS or a job's name, got '$name'." }
        require(options.bundledModel == null || '@' in name) { "bundledModel needs MODEL@ALIAS, got the job '$name'." }
    }

    /** The examples to train on. The list may load its items on demand, but must not change during a call. */
    @Volatile
    public var examples: List<Example> = emptyList()

    /** The examples for jobs with `evaluation.source: devices`. They must not be among [examples]. */
    @Volatile
    public var heldOutExamples: List<Example> = emptyList()

    private val storage = DeviceFolder(folder)
    private val connection = Connection(Gateways(urls, options.transport), storage, options)
    private val library = ModelLibrary(name, storage, connection)
    private val follower = if ('@' in name) AliasFollower(library, connection, options, ::knownColumns) else null
    private val predictor = Predictor(library, follower, options.threads)
    private val participation = Participation(library, connection, follower, options)

    /**
     * Registers the device if necessary, and returns its number. The other functions register it too.
     *
     * @throws ForgottenException if the device was forgotten.
     */
    public suspend fun enrol(): Long = session { connection.deviceNumber() }

    /** Enrols a forgotten device again, and returns its number. Call it only when the user has consented again. */
    public suspend fun enrolAgain(): Long = session(admitsForgotten = true) { connection.rejoin() }

    /**
     * Makes the cluster forget this device, and erases its state.
     *
     * @return A warning if a round in progress can no longer leave out the device's update.
     * @throws OfflineException if the cluster cannot be reached.
     */
    public suspend fun forget(): String? =
        try {
            session { connection.forget().also { erase() } }
        } catch (_: ForgottenException) {
            // An earlier call, the backend or an operator was first.
            null
        }

    /** Completes an interrupted round, or checks in and works on one round. Being offline is not an error. */
    public suspend fun takePart(): Outcome = attempt(longPoll = false)

    /** Takes part until an outcome has [Outcome.ended], and returns that one. On phones, schedule [takePart]. */
    public suspend fun run(onOutcome: suspend (Outcome) -> Unit = {}): Outcome {
        val pacing = Pacing { job -> withContext(WorkGate(options.mayTrain)) { session { connection.job(job) } } }
        while (true) {
            val outcome = attempt(longPoll = true)
            onOutcome(outcome)
            if (outcome.ended) return outcome
            pacing.waitAfter(outcome)
        }
    }

    /**
     * Downloads the alias's version, or the job's current model. If the device cannot run a version, it keeps the one
     * that it has, and [status] says why.
     *
     * @throws OfflineException if the cluster cannot be reached.
     * @throws ClusterException if the model or job is not available to this device.
     */
    public suspend fun refresh() {
        session { if (follower == null) library.downloadJob(connection.job(library.name)) else follower.refresh() }
    }

    /** Returns the version that predicts, and why it is not the alias's. It works offline. */
    public suspend fun status(): DeviceStatus = offline {
        DeviceStatus(follower?.current()?.version, follower?.reason(), storage.isForgotten)
    }

    /**
     * Runs the device's model with its personal weights. It works offline, and during training.
     *
     * @throws InvalidExampleException if an example does not fit the model.
     * @throws DeviceException if the device has no model yet.
     */
    public suspend fun predict(examples: List<Example>): List<Prediction> = offline { predictor.predict(examples) }

    /** Predicts for one example. */
    public suspend fun predict(example: Example): Prediction = predict(listOf(example)).single()

    /**
     * Fits the model's personal weights to [examples], and keeps them if the loss falls. It works offline, and ignores
     * [DeviceOptions.mayTrain].
     *
     * @throws DeviceException if the model has no personal weights, or if no example is usable.
     */
    public suspend fun personalize(epochs: Int = 20, learningRate: Double = 0.1, batch: Int = 16): Personalization {
        require(epochs > 0 && batch > 0 && learningRate > 0 && learningRate.isFinite()) {
            "Expected positive epochs, learningRate and batch, got $epochs, $learningRate and $batch."
        }
        return session { predictor.personalize(examples, Work(epochs, batch, learningRate)) }
    }

    /** Releases the native memory of the loaded model. A later call loads it again. */
    override fun close(): Unit = predictor.close()

    private suspend fun attempt(longPoll: Boolean): Outcome =
        try {
            withContext(WorkGate(options.mayTrain)) {
                session { participation.attempt(LocalData(examples, heldOutExamples), longPoll) }
            }
        } catch (error: ForgottenException) {
            Outcome(reason = error.message, ended = true, forgotten = true)
        }

    private suspend fun <T> session(admitsForgotten: Boolean = false, action: suspend () -> T): T =
        withContext(Dispatchers.IO) {
            storage.exclusively {
                if (storage.isForgotten && !admitsForgotten) throw ForgottenException()
                try {
                    action()
                } catch (error: ForgottenException) {
                    erase()
                    throw error
                }
            }
        }

    private suspend fun <T> offline(action: suspend () -> T): T =
        withContext(Dispatchers.IO) { storage.withModels(action) }

    private suspend fun erase() {
        storage.forget()
        participation.forget()
        predictor.close()
    }

    private fun knownColumns(): Set<String> =
        options.columns ?: examples.takeIf { it.isNotEmpty() }?.let { it.first().keys + it.last().keys }.orEmpty()
}

private val SCHEMES = setOf("http", "https")
