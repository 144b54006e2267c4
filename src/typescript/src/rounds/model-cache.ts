import { fromJson, hashOf, toJson } from "../encoding/bytes.js";
import { Safetensors } from "../encoding/safetensors.js";
import { ClusterError, DeclinedError } from "../errors.js";
import { Model } from "../model/model.js";
import { copyPersonal, ModelWeights } from "../model/model-weights.js";
import type { Provider } from "../model/provider.js";
import { checkManifest, graphOf } from "../model/requirements.js";
import type { DeviceOptions } from "../options.js";
import type { Connection } from "../protocol/connection.js";
import { type CurrentModel, type FileInfo, filesOf, type Manifest, type Task } from "../protocol/messages.js";
import { applyDelta } from "../protocol/weights-delta.js";
import type { Mutex } from "../scheduling.js";
import { readJson } from "../storage/entries.js";
import { FileCache } from "../storage/file-cache.js";

export const ALIAS_ENTRY = "alias-version";
export const JOB_ENTRY = "model";
// A delta saves about a quarter, but its download cannot resume.
const MAX_DELTA_BYTES = 1 << 20;
const MAX_DOWNLOAD_ATTEMPTS = 5;

export interface ModelVersion extends Pick<CurrentModel, "model" | "clusters" | "weights"> {
    version?: number;
    trainedBy?: string[];
    isBundled?: boolean;
}

export interface LoadedModel {
    model: Model;
    weights: ModelWeights;
    clusters: number;
    stateEntry: string;
    /** Holds the latest personal weights, from which rounds start. */
    lineageEntry: string;
    /** Holds the personal weights in `weights`. */
    personalEntry: string;
}

/** Keeps the job's latest model in the store. A model replaces its predecessor only when all its files are there. */
export class ModelCache {
    protected readonly entry: string = JOB_ENTRY;
    protected readonly files: FileCache;
    private opened?: { hash: string; model: Model };
    private parsed?: { hash: string; file: Safetensors; lineageEntry: string };

    /** A device's caches share `mutex`, which keeps eviction from removing the files of a running prediction. */
    constructor(
        readonly name: string,
        protected readonly options: DeviceOptions,
        private readonly provider: Provider,
        private readonly mutex: Mutex,
    ) {
        this.files = new FileCache(options.store);
    }

    /** Downloads everything but the weights, and those too if the device could not predict otherwise. */
    async prefetch(connection: Connection, current: CurrentModel): Promise<void> {
        const stored = await this.stored();
        const isUsable =
            stored &&
            stored.model.graph?.manifest.sha256 === current.model.graph?.manifest.sha256 &&
            (await this.files.has(stored.weights));
        await (isUsable ? this.downloadGraphs(connection, current) : this.refresh(connection, current));
    }

    async refresh(connection: Connection, current: CurrentModel, attempt = 1): Promise<void> {
        try {
            await this.downloadGraphs(connection, current);
            await this.download(connection, current.weights);
        } catch (error) {
            if (!(error instanceof ClusterError && error.status === 404) || attempt === MAX_DOWNLOAD_ATTEMPTS) {
                throw error;
            }
            // Later rounds have superseded these weights.
            return this.refresh(connection, await connection.currentModel(), attempt + 1);
        }
        await this.adopt(current);
    }

    /** Makes a task's base weights the current ones. */
    async refreshFromTask(connection: Connection, task: Task): Promise<void> {
        const version = { model: task.plan.model, clusters: task.plan.clusters, weights: task.base };
        await this.downloadGraphs(connection, version);
        await this.tryDelta(connection, task);
        await this.files.download(task.base, (start, end) => connection.readWeights(task, start, end));
        await this.adopt(version);
    }

    /** Downloads weights other than the job's current ones. The next model evicts them. */
    async fetchWeights(connection: Connection, file: FileInfo): Promise<Safetensors> {
        await this.download(connection, file);
        return Safetensors.parse(await this.files.read(file));
    }

    /** Runs an action on the stored model, without the network. */
    use<T>(action: (loaded: LoadedModel) => Promise<T>, signal?: AbortSignal): Promise<T> {
        return this.mutex.run(async () => action(await this.open()), signal);
    }

    /** For callers that hold the device's lock, under which nothing else replaces the model. */
    load(): Promise<LoadedModel> {
        return this.mutex.run(() => this.open());
    }

    held(): Promise<ModelVersion | undefined> {
        return this.mutex.run(() => this.stored());
    }

    /** Returns why the last refresh kept an earlier model. For a job, it throws instead. */
    async reason(): Promise<string | undefined> {
        return undefined;
    }

    keepPersonal({ lineageEntry }: LoadedModel, personal: Safetensors): Promise<void> {
        return this.options.store.write(lineageEntry, personal.toBytes());
    }

    close(): Promise<void> {
        return this.mutex.run(async () => {
            await this.opened?.model.sessions.release();
            this.opened = undefined;
            this.parsed = undefined;
        });
    }

    private async open(): Promise<LoadedModel> {
        const { store } = this.options;
        const version = await this.stored();
        if (!version) {
            const advice = (await this.reason()) ?? "Call refresh() while it is online.";
            throw new DeclinedError(`The device has no model of '${this.name}' yet. ${advice}`);
        }

        const hash = graphOf(version.model).manifest.sha256;
        if (this.opened?.hash !== hash) {
            await this.opened?.model.sessions.release();
            this.parsed = undefined;
            this.opened = {
                hash,
                model: await Model.open(await this.manifestOf(version), this.files, this.options, this.provider),
            };
        }

        const { model } = this.opened;
        if (this.parsed?.hash !== version.weights.sha256) {
            const file = Safetensors.parse(await this.files.read(version.weights));
            const initial = new ModelWeights(model.manifest, version.model, file, new Safetensors());
            this.parsed = { hash: version.weights.sha256, file, lineageEntry: await initial.lineageEntry() };
        }

        const { file, lineageEntry } = this.parsed;
        const stateEntry = `state-${await hashOf(toJson([this.name, hash]))}`;
        const personalEntry = this.personalEntry(version, lineageEntry);
        const read = async (entry: string) => {
            const stored = await store.read(entry);
            return stored ? Safetensors.parse(stored) : new Safetensors();
        };

        // Earlier releases kept the personal weights only in the job's state.
        const state = copyPersonal(await read(personalEntry), await read(stateEntry));
        const weights = new ModelWeights(model.manifest, version.model, file, state);
        return { model, weights, clusters: version.clusters, stateEntry, lineageEntry, personalEntry };
    }

    protected personalEntry(_version: ModelVersion, lineageEntry: string): string {
        return lineageEntry;
    }

    protected async stored(): Promise<ModelVersion | undefined> {
        const stored = await readJson<ModelVersion & { job: string }>(this.options.store, this.entry);
        return stored?.job === this.name ? stored : undefined;
    }

    protected write(version: ModelVersion): Promise<void> {
        return this.options.store.write(this.entry, toJson({ ...version, job: this.name }));
    }

    /** Replaces the model, and removes the files that neither the job nor the alias's version needs. */
    protected adopt(version: ModelVersion): Promise<void> {
        return this.mutex.run(async () => {
            const previous = await this.stored();
            await this.write(version);
            // Another download may be waiting to resume.
            if (previous?.weights.sha256 === version.weights.sha256) return;

            const files: FileInfo[] = [];
            for (const entry of [JOB_ENTRY, ALIAS_ENTRY]) {
                const kept = await readJson<ModelVersion>(this.options.store, entry);
                if (!kept || !(await this.files.has(graphOf(kept.model).manifest))) continue;
                files.push(graphOf(kept.model).manifest, kept.weights, ...filesOf(await this.manifestOf(kept)));
            }
            await this.files.evictAllExcept(files);
        });
    }

    protected async manifestOf(version: ModelVersion): Promise<Manifest> {
        const manifest = fromJson<Manifest>(await this.files.read(graphOf(version.model).manifest));
        checkManifest(manifest, this.options.runtime);
        return manifest;
    }

    protected async downloadGraphs(connection: Connection, version: ModelVersion): Promise<void> {
        await this.download(connection, graphOf(version.model).manifest);
        for (const file of filesOf(await this.manifestOf(version))) await this.download(connection, file);
    }

    protected download(connection: Connection, file: FileInfo): Promise<void> {
        return this.files.download(file, (start, end) => connection.readFile(file, start, end));
    }

    private async tryDelta(connection: Connection, task: Task): Promise<void> {
        const earlier = (await this.stored())?.weights;
        if (!earlier || task.base.bytes > MAX_DELTA_BYTES) return;

        try {
            await this.files.download(task.base, async () =>
                applyDelta(
                    await this.files.read(earlier),
                    await connection.readWeightsSince(task, earlier),
                    task.base.bytes,
                ),
            );
        } catch {
            // The caller downloads the entire file next, and reports the failure if it persists.
        }
    }
}
