import { toJson } from "./encoding/bytes.js";
import {
    ClusterError,
    DeclinedError,
    isNotFound,
    messageOf,
    OfflineError,
    PausedError,
    saysForgotten,
} from "./errors.js";
import { Dataset } from "./model/dataset.js";
import type { Examples, Prediction } from "./model/examples.js";
import { predict } from "./model/prediction.js";
import { Provider, type ProviderStatus } from "./model/provider.js";
import { supportsSessionOptions } from "./model/runtime.js";
import { disableTelemetry } from "./model/telemetry.js";
import {
    type CallOptions,
    type DeviceOptions,
    type DeviceStatus,
    type Outcome,
    type Personalization,
    type PersonalizeOptions,
    type RunOptions,
    validateOptions,
} from "./options.js";
import { Connection } from "./protocol/connection.js";
import type { AliasedModel } from "./protocol/messages.js";
import { Transport } from "./protocol/transport.js";
import { AliasCache } from "./rounds/alias-cache.js";
import { Delivery } from "./rounds/delivery.js";
import { ModelCache } from "./rounds/model-cache.js";
import { ended, notAccepted } from "./rounds/outcomes.js";
import { Pacing } from "./rounds/pacing.js";
import { Participation } from "./rounds/participation.js";
import { PendingRound } from "./rounds/pending-round.js";
import { personalize } from "./rounds/personalization.js";
import { type Checkpoint, cancellationCheckpoint, jittered, Mutex } from "./scheduling.js";
import { CURRENT_JOB, erase, FORGOTTEN, isForgotten, readJson, removeWhere } from "./storage/entries.js";

const PAUSE_SECONDS = 5;
const AFTER_JOB_SECONDS = 1;
const LONG_POLL_SECONDS = 5;

/** Trains a federated model, and predicts with it. It sends updates, not examples. Creating a device does not use the network. */
export class Device {
    /** The training examples. Replace or extend them at any time; the next round uses them. */
    examples: Examples = [];
    /** The examples for jobs with `evaluation.source: devices`. They must not be among `examples`. */
    heldOutExamples: Examples = [];

    private readonly transport: Transport;
    private readonly accelerator: Provider;
    /** The model that predicts. */
    private readonly models: ModelCache;
    /** The current job's model. It is `models` if the app named the job. */
    private job?: ModelCache;
    private readonly eviction = new Mutex();
    private readonly mutex = new Mutex();
    private readonly pacing: Pacing;

    constructor(private readonly options: DeviceOptions) {
        validateOptions(options);
        disableTelemetry();
        if (options.threads !== undefined && !supportsSessionOptions(options.runtime)) {
            console.warn("@orleansml/device: onnxruntime-react-native ignores the option 'threads'.");
        }

        this.transport = new Transport([options.url].flat(), options.fetch);
        this.accelerator = new Provider(options.provider);
        this.pacing = new Pacing(options.store);

        const name = options.model ?? options.job ?? "";
        if (name.includes("@")) {
            this.models = new AliasCache(name, options, this.accelerator, this.eviction);
        } else {
            this.models = new ModelCache(name, options, this.accelerator, this.eviction);
            this.job = this.models;
        }
    }

    /** Where the device trains, and why it does not use the provider of its options. */
    get provider(): ProviderStatus {
        return this.accelerator.status;
    }

    /** Registers the device and returns its number. Optional: the other calls enrol when they need to. */
    enrol({ signal }: CallOptions = {}): Promise<number> {
        return this.connect(
            signal,
            cancellationCheckpoint(signal),
            async (connection) => (await connection.enrol()).device,
        );
    }

    /** Enrols a device that was forgotten, and returns its number. Call it only if the user asks for that. */
    enrolAgain({ signal }: CallOptions = {}): Promise<number> {
        return this.lock(signal, cancellationCheckpoint(signal), async (connection) => {
            if (await isForgotten(this.options.store)) await this.erase();
            const { device } = await connection.register(true);
            await this.options.store.remove(FORGOTTEN);
            return device;
        });
    }

    /**
     * Makes the cluster forget this device, and erases its state.
     * @returns A warning if a round in progress can no longer leave out the device's update.
     * @throws OfflineError if the cluster is unavailable. Nothing was erased.
     */
    async forget({ signal }: CallOptions = {}): Promise<string | undefined> {
        try {
            return await this.connect(signal, cancellationCheckpoint(signal), async (connection) => {
                const warning = await connection.forget();
                await this.erase();
                return warning;
            });
        } catch (error) {
            if (!saysForgotten(error)) throw error;
            return undefined;
        }
    }

    /** Returns the version that predicts, and whether the device was forgotten. Never uses the network. */
    async status(): Promise<DeviceStatus> {
        const version = (await this.models.held())?.version;
        return { version, reason: await this.models.reason(), forgotten: await isForgotten(this.options.store) };
    }

    /**
     * Checks in once and takes part in at most one round, or finishes an interrupted round.
     * Being offline, declining and a rejected update are outcomes. Examples that do not fit the model are skipped.
     * @throws ClusterError if the enrolment fails or the job does not exist.
     */
    takePart({ signal }: CallOptions = {}): Promise<Outcome> {
        return this.attempt(0, signal);
    }

    /** Takes part until an outcome has `ended`. With `model`, it continues from job to job. Throws as `takePart` does. */
    async run({ signal, onOutcome }: RunOptions = {}): Promise<void> {
        while (true) {
            const outcome = await this.attempt(LONG_POLL_SECONDS, signal);
            onOutcome?.(outcome);
            if (outcome.ended) return;
            await this.pacing.wait(outcome.retryAfter, () => this.peek(signal), signal);
        }
    }

    /**
     * Downloads the alias's version or the job's current model, regardless of `mayTrain`. If the device keeps an earlier
     * version, `status` says why. It waits for a round in progress.
     * @throws OfflineError if the cluster is unavailable. The next call resumes the download.
     */
    refresh({ signal }: CallOptions = {}): Promise<void> {
        return this.connect(signal, cancellationCheckpoint(signal), async (connection) => {
            if (this.models instanceof AliasCache) await this.models.follow(connection, this.examples);
            else await this.join(connection, this.models).download(await connection.currentModel());
        });
    }

    /** Fits only the personal weights to `examples`, from their current values. Never uses the network. */
    personalize(options: PersonalizeOptions = {}): Promise<Personalization> {
        const checkpoint = cancellationCheckpoint(options.signal);
        return this.connect(options.signal, checkpoint, () =>
            personalize(this.models, this.examples, options, checkpoint),
        );
    }

    /** Predicts with the stored model, including the device's personal weights and cluster. Never uses the network. */
    predict(examples: Examples, { signal }: CallOptions = {}): Promise<Prediction[]> {
        return this.models.use(({ model, weights, clusters }) => {
            const data = new Dataset(model, examples, false, cancellationCheckpoint(signal));
            return predict(data, weights.read(Math.min(weights.cluster ?? 0, clusters - 1)));
        }, signal);
    }

    /** Returns the classes of each of the stored model's targets, in the order of the predicted probabilities. */
    classes(): Promise<Record<string, string[]>> {
        return this.models.use(async ({ model }) =>
            Object.fromEntries(
                model.manifest.targets.flatMap(({ name, classes }) => (classes ? [[name, [...classes]]] : [])),
            ),
        );
    }

    /** Frees the model's memory after a round in progress. A later call loads the model again. */
    close(): Promise<void> {
        return this.mutex.run(() => this.unload());
    }

    private async attempt(waitSeconds: number, signal?: AbortSignal): Promise<Outcome> {
        const checkpoint = this.trainingCheckpoint(signal);
        try {
            const outcome = await this.connect(signal, checkpoint, (connection) =>
                this.participate(connection, waitSeconds),
            );
            this.pacing.resetBackOff();
            return outcome;
        } catch (error) {
            if (saysForgotten(error)) return { ...ended(messageOf(error)), forgotten: true };
            // An app may ship before its model is published.
            if (isNotFound(error) && this.models instanceof AliasCache) return notAccepted(messageOf(error));
            if (error instanceof OfflineError) return notAccepted(error.message, this.pacing.backOff(error.retryAfter));
            if (error instanceof PausedError) return notAccepted(error.message, jittered(PAUSE_SECONDS));
            if (error instanceof DeclinedError) return notAccepted(error.message);
            if (error instanceof ClusterError && [403, 409, 413, 422].includes(error.status)) {
                return notAccepted(error.message, error.retryAfter && jittered(error.retryAfter));
            }
            throw error;
        }
    }

    private async participate(connection: Connection, waitSeconds: number): Promise<Outcome> {
        await connection.checkpoint();
        const { models } = this;
        const interrupted = await PendingRound.load(this.options.store);
        if (interrupted && (models instanceof AliasCache || interrupted.info.job === models.name)) {
            return new Delivery(interrupted, connection, this.options).run();
        }
        if (!(models instanceof AliasCache)) return this.join(connection, models).checkIn(waitSeconds, this.pacing);

        const current = await models.follow(connection, this.examples);
        const { job, retryAfterSeconds } = current;
        if (this.job?.name !== job) await this.switchTo(models, current);
        if (!this.job) return notAccepted(`'${models.name}' has no job for this device now.`, retryAfterSeconds);

        const outcome = await this.join(connection, this.job).checkIn(waitSeconds, this.pacing);
        // The next attempt gets the job's version if it was promoted, and another job may follow.
        return outcome.ended ? { ...outcome, ended: false, retryAfter: jittered(AFTER_JOB_SECONDS) } : outcome;
    }

    private async switchTo(alias: AliasCache, current: AliasedModel): Promise<void> {
        const { job } = current;
        const { store } = this.options;
        const previous = await readJson<string>(store, CURRENT_JOB);
        if (job && job !== previous) {
            await alias.restorePersonal(current, previous);
            if (previous) await removeWhere(store, (name) => /^state-[0-9a-f]{64}/.test(name));
            await store.write(CURRENT_JOB, toJson(job));
        }

        await this.job?.close();
        this.job = job ? new ModelCache(job, this.options, this.accelerator, this.eviction) : undefined;
    }

    private join(connection: Connection, job: ModelCache): Participation {
        return new Participation(connection.forJob(job.name), job, this.options, this);
    }

    /** Returns the job's progress. For a forgotten device, the job counts as ended. */
    private async peek(signal?: AbortSignal): Promise<{ ended: boolean; round: number } | undefined> {
        const over = { ended: true, round: 0 };
        try {
            return await this.connect(signal, this.trainingCheckpoint(signal), async (connection) => {
                await connection.checkpoint();
                return this.job && ((await this.join(connection, this.job).currentModel()) ?? over);
            });
        } catch (error) {
            if (saysForgotten(error)) return over;
            throw error;
        }
    }

    private async unload(): Promise<void> {
        await this.models.close();
        await this.job?.close();
    }

    private async erase(): Promise<void> {
        await this.eviction.run(() => erase(this.options.store));
        await this.unload();
    }

    private trainingCheckpoint(signal?: AbortSignal): Checkpoint {
        const checkCancellation = cancellationCheckpoint(signal);
        const { mayTrain } = this.options;
        return async () => {
            await checkCancellation();
            if (mayTrain && !(await mayTrain())) {
                throw new PausedError("The app does not allow training now (mayTrain).");
            }
        };
    }

    /** Runs an action unless the device was forgotten, and erases the device's state if it was. */
    private connect<T>(
        signal: AbortSignal | undefined,
        checkpoint: Checkpoint,
        action: (connection: Connection) => Promise<T>,
    ): Promise<T> {
        return this.lock(signal, checkpoint, async (connection) => {
            try {
                if (!(await isForgotten(this.options.store))) return await action(connection);
            } catch (error) {
                if (!saysForgotten(error)) throw error;
            }

            await this.erase();
            const message =
                "This device was forgotten, and has erased its state. enrolAgain() lets it take part again.";
            throw new ClusterError(message, 403, "not_selected", "forgotten");
        });
    }

    /** Runs an action as the store's only writer. */
    private lock<T>(
        signal: AbortSignal | undefined,
        checkpoint: Checkpoint,
        action: (connection: Connection) => Promise<T>,
    ): Promise<T> {
        return this.mutex.run(async () => {
            const { store } = this.options;
            const release = await store.tryLock?.();
            if (store.tryLock && !release) throw new PausedError("Another process or tab is using the device's store.");

            try {
                return await action(new Connection(this.transport, this.options, this.models.name, checkpoint, signal));
            } finally {
                await release?.();
            }
        }, signal);
    }
}
