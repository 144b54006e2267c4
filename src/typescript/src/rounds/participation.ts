import { Safetensors } from "../encoding/safetensors.js";
import { ClusterError, DeclinedError, ExampleError, PausedError } from "../errors.js";
import { Dataset } from "../model/dataset.js";
import { countExamples, type Examples } from "../model/examples.js";
import { ModelWeights } from "../model/model-weights.js";
import { Progress } from "../model/progress.js";
import { findShortfall } from "../model/requirements.js";
import { type Decline, findDecline, metadataOf, NO_EXAMPLES, screen } from "../model/screening.js";
import { chooseCluster } from "../model/training.js";
import type { DeviceOptions, Outcome } from "../options.js";
import type { Connection } from "../protocol/connection.js";
import type { CurrentModel, NoTask, Task } from "../protocol/messages.js";
import type { Checkpoint } from "../scheduling.js";
import { Delivery } from "./delivery.js";
import { LocalRound } from "./local-round.js";
import { Measurement } from "./measurement.js";
import type { ModelCache } from "./model-cache.js";
import { ended, notAccepted } from "./outcomes.js";
import type { Pacing } from "./pacing.js";
import { PendingRound } from "./pending-round.js";

/** The capabilities that depend on the examples, and why the device cannot train. */
interface Offer {
    capabilities: string[];
    decline?: Decline;
}

/** One call's work in one job. */
export class Participation {
    constructor(
        private readonly connection: Connection,
        private readonly models: ModelCache,
        private readonly options: DeviceOptions,
        private readonly data: { examples: Examples; heldOutExamples: Examples },
    ) {}

    async checkIn(waitSeconds: number, pacing: Pacing): Promise<Outcome> {
        const { connection } = this;
        let current = await this.currentModel();
        if (!current || current.ended) return this.finish(current);

        const shortfall = !current.collectsStatistics && findShortfall(current.model, this.options);
        if (shortfall) {
            // The cluster assigns no task, but shows the operator how many devices decline.
            const declined = (await connection.checkIn(0)) as NoTask;
            return notAccepted(shortfall, declined.retryAfterSeconds);
        }

        const { capabilities, decline } = await this.prepare(current).catch((error): Offer => {
            if (!(error instanceof DeclinedError)) throw error;
            return { capabilities: [], decline: { message: error.message, reason: "unsupported_model" } };
        });
        const canWork = !decline || capabilities.length > 0;
        const response = await connection.checkIn(canWork ? waitSeconds : 0, capabilities, decline);
        await pacing.recordCheckIn(current, response);
        if (typeof response.task === "string") {
            if (decline && !(canWork && response.plan.measure)) return notAccepted(decline.message);
            return new Delivery(await this.work(response), connection, this.options).run();
        }

        current = await this.currentModel();
        if (!current || current.ended) return this.finish(current);
        const reason = decline?.message ?? response.reason ?? "The job has no task for this device.";
        return notAccepted(reason, response.retryAfterSeconds);
    }

    async download(current: CurrentModel): Promise<void> {
        const { checkpoint } = this.connection;
        await this.models.refresh(this.connection, current);
        if (current.clusters === 1) return;

        // The device may never have been selected for a round, and the models have changed since its last one.
        const { model, weights, stateEntry } = await this.models.load();
        if (await findDecline(model, this.data.examples, checkpoint)) return;

        const { usable } = await screen(model, this.data.examples, new Progress(), checkpoint);
        const data = new Dataset(model, usable, true, checkpoint);
        weights.state.metadata.cluster = `${(await chooseCluster(data, weights, current.clusters)).cluster}`;
        await this.options.store.write(stateEntry, weights.state.toBytes());
    }

    /** Returns undefined if the job ended before it had a model. */
    async currentModel(): Promise<CurrentModel | undefined> {
        try {
            return await this.connection.currentModel();
        } catch (error) {
            if (error instanceof ClusterError && error.code === "conflict") return undefined;
            throw error;
        }
    }

    /** Everything that can fail comes before the check-in, which occupies a place in the round. */
    private async prepare(current: CurrentModel): Promise<Offer> {
        const { examples, heldOutExamples } = this.data;
        if (current.collectsStatistics) {
            if (countExamples(examples) === 0) return { capabilities: [], decline: NO_EXAMPLES };
            return { capabilities: ["statistics", "measure_only"] };
        }

        await this.models.prefetch(this.connection, current);
        const { model } = await this.models.load();
        const decline = await findDecline(model, examples, this.connection.checkpoint);
        if (!decline) await model.sessions.verify(model.manifest.training);

        const unusable = await findDecline(model, heldOutExamples, this.connection.checkpoint);
        if (unusable && unusable !== NO_EXAMPLES)
            console.warn(`@orleansml/device: heldOutExamples: ${unusable.message}`);
        return { capabilities: unusable ? [] : ["evaluation"], decline };
    }

    private async work(task: Task): Promise<PendingRound> {
        const { store } = this.options;
        const { plan } = task;
        const job = this.models.name;
        const checkpoint = this.checkpointUntilDeadline(task);
        if (plan.measure?.columns && !plan.measure.scoring) {
            const measurement = new Measurement(plan, plan.measure, this.data.examples, checkpoint);
            const update = await measurement.count(plan.measure.columns);
            return PendingRound.create(store, { job, task, examples: 1 }, update, new Safetensors());
        }

        const shortfall = findShortfall(plan.model, this.options);
        if (shortfall) throw new DeclinedError(shortfall);

        await this.models.refreshFromTask(this.connection, task);
        const progress = await Progress.open(store, `${job}/${task.round}/${task.base.sha256}`);
        const round = await this.resume(task, progress, checkpoint);
        await Progress.discard(store);
        return round;
    }

    private async resume(task: Task, progress: Progress, checkpoint: Checkpoint): Promise<PendingRound> {
        const wereChecked = progress.done.rows !== undefined;
        try {
            return await this.compute(task, progress, checkpoint);
        } catch (error) {
            if (error instanceof ExampleError && wereChecked) {
                // The app has replaced examples since an earlier wake-up checked them.
                progress.done.rows = undefined;
                return this.resume(task, progress, checkpoint);
            }
            await (error instanceof DeclinedError ? Progress.discard(this.options.store) : progress.save());
            throw error;
        }
    }

    private async compute(task: Task, progress: Progress, checkpoint: Checkpoint): Promise<PendingRound> {
        const { store } = this.options;
        const { plan } = task;
        const { model, weights, stateEntry, lineageEntry } = await this.models.load();
        const examples = plan.measure ? this.data.heldOutExamples : this.data.examples;
        const screening = await screen(model, examples, progress, checkpoint);
        const metadata = metadataOf(screening, plan);
        const info = { job: this.models.name, task, skipped: screening.skipped, warnings: screening.warnings };

        if (plan.measure?.scoring) {
            const { scoring } = plan.measure;
            const models = [weights.read(0)];
            if (scoring.compared) {
                const file = await this.models.fetchWeights(this.connection, scoring.compared);
                models.push(new ModelWeights(model.manifest, plan.model, file, new Safetensors()).read(0));
            }

            const measurement = new Measurement(plan, plan.measure, screening.usable, checkpoint, metadata);
            const sums = await measurement.score(scoring, model, models);
            return PendingRound.create(store, { ...info, examples: 1 }, sums, new Safetensors());
        }

        const data = new Dataset(model, screening.usable, true, checkpoint);
        const round = new LocalRound(plan, weights, data, checkpoint, metadata);
        const update = await round.run(progress);
        const trained = { ...info, examples: data.length, stateEntry, lineageEntry };
        return PendingRound.create(store, trained, update, round.nextState);
    }

    private checkpointUntilDeadline(task: Task): Checkpoint {
        const deadline = performance.now() + task.remainingSeconds * 1000;
        return async () => {
            await this.connection.checkpoint();
            // FedBuff accepts updates of earlier rounds.
            if (task.plan.strategy !== "fedbuff" && performance.now() > deadline) {
                throw new PausedError(`Round ${task.round} reached its deadline before the device finished training.`);
            }
        };
    }

    private async finish(current?: CurrentModel): Promise<Outcome> {
        const job = this.models.name;
        await Progress.discard(this.options.store);
        if (!current) return ended(`Job '${job}' has ended without a model.`);

        const reason = `Job '${job}' has ended.`;
        // An app that names a model never predicts with a job's weights.
        if (job !== this.options.job) return ended(reason);

        try {
            const shortfall = findShortfall(current.model, this.options);
            if (shortfall) return ended(`${reason} ${shortfall}`);

            await this.download(current);
            return ended(reason);
        } catch (error) {
            if (error instanceof DeclinedError) return ended(`${reason} ${error.message}`);
            throw error;
        }
    }
}
