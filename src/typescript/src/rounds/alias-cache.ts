import { hashOf, toJson } from "../encoding/bytes.js";
import { Safetensors } from "../encoding/safetensors.js";
import { DeclinedError, isNotFound, messageOf } from "../errors.js";
import { countExamples, type Examples } from "../model/examples.js";
import { Model } from "../model/model.js";
import { ModelWeights } from "../model/model-weights.js";
import { Provider } from "../model/provider.js";
import { graphOf, requiredColumns } from "../model/requirements.js";
import type { Connection } from "../protocol/connection.js";
import type { AliasedModel } from "../protocol/messages.js";
import { CURRENT_JOB, readJson, removeWhere } from "../storage/entries.js";
import { ALIAS_ENTRY, JOB_ENTRY, type LoadedModel, ModelCache, type ModelVersion } from "./model-cache.js";

const REASON_ENTRY = "alias-reason";
const RECENT_ENTRY = "alias-recent";
const RECENT_JOBS_ENTRY = "alias-jobs";
const KEPT_VERSIONS = 8;
const KEPT_JOBS = 4;
const BUNDLE_FORMAT = "oml-device-model/1";

/**
 * Keeps the version that an alias gives this device. Each version has its own copy of the personal weights, so that a
 * job changes no prediction until its promotion.
 */
export class AliasCache extends ModelCache {
    protected override readonly entry = ALIAS_ENTRY;
    private hasReadBundle = false;

    /** Adopts the alias's version, or records why not. Returns the cluster's response. */
    async follow(connection: Connection, examples: Examples): Promise<AliasedModel> {
        const current = await connection.aliasedModel().catch(async (error) => {
            if (isNotFound(error)) await this.setReason(messageOf(error));
            throw error;
        });

        let reason = current.reason ?? undefined;
        try {
            if (current.version) await this.replace(connection, versionOf(current), examples);
        } catch (error) {
            // The alias may have moved during the download.
            if (isNotFound(error) && (await connection.aliasedModel()).version !== current.version) {
                return this.follow(connection, examples);
            }
            if (!(error instanceof DeclinedError)) throw error;
            reason = `This device cannot run version ${current.version} of '${this.name}'. ${error.message}`;
        }

        await this.setReason(reason);
        return current;
    }

    /** Replaces the personal weights of the previous job, which may have been rejected, with the version's. */
    async restorePersonal(current: AliasedModel, previousJob?: string): Promise<void> {
        const { store } = this.options;
        const held = await this.held();
        // Unless the cluster links versions to jobs, the latest weights may belong to a version that has yet to arrive.
        if (!current.trainedBy && (!held || held.version !== current.version)) return;

        if (previousJob) await this.setAside(previousJob);
        if (!held || !(await this.isReadable(held))) return;

        const pinned = await store.read(this.personalEntry(held));
        await store.write(await this.lineageOf(held), pinned ?? new Safetensors().toBytes());
    }

    override reason(): Promise<string | undefined> {
        return readJson(this.options.store, REASON_ENTRY);
    }

    override async keepPersonal(loaded: LoadedModel, personal: Safetensors): Promise<void> {
        await super.keepPersonal(loaded, personal);
        await this.options.store.write(loaded.personalEntry, personal.toBytes());
    }

    protected override personalEntry(version: ModelVersion): string {
        return `pinned-${version.weights.sha256}`;
    }

    protected override async stored(): Promise<ModelVersion | undefined> {
        const stored = await super.stored();
        const { bundledModel } = this.options;
        // An update of the app may have brought another file.
        if (!bundledModel || (stored && (!stored.isBundled || this.hasReadBundle))) return stored;

        const bundled = await this.unpack(new Uint8Array(await bundledModel()));
        await this.pin(bundled, stored);
        await this.write(bundled);
        this.hasReadBundle = true;
        return bundled;
    }

    private async unpack(bytes: Uint8Array): Promise<ModelVersion> {
        try {
            const { metadata, tensors } = Safetensors.parse(bytes);
            if (metadata.format !== BUNDLE_FORMAT) {
                throw new Error(`expected the format ${BUNDLE_FORMAT}, got ${metadata.format}.`);
            }

            const described: AliasedModel = JSON.parse(metadata.model);
            const name = `${described.name}@${described.alias}`;
            if (name !== this.name) throw new Error(`expected the model '${this.name}', got '${name}'.`);

            for (const [sha256, tensor] of tensors) {
                await this.files.download({ sha256, bytes: tensor.bytes.length }, async () => tensor.bytes);
            }
            return { ...versionOf(described), isBundled: true };
        } catch (error) {
            throw new TypeError(`The bundled model cannot be used: ${messageOf(error)}`);
        }
    }

    private async replace(connection: Connection, next: ModelVersion, examples: Examples): Promise<void> {
        const { operators, store } = this.options;
        const graph = graphOf(next.model);
        const lacking = graph.operators.filter((operator) => operators && !operators.includes(operator));
        if (lacking.length > 0) throw new DeclinedError(`It lacks the operators ${lacking.join(", ")}.`);

        const held = await this.held();
        const isNewGraph = held?.model.graph?.manifest.sha256 !== graph.manifest.sha256;
        await this.download(connection, graph.manifest);
        if (held && isNewGraph) await this.requireColumns(next, held, examples);

        await this.downloadGraphs(connection, next);
        await this.download(connection, next.weights);
        if (isNewGraph) await this.tryLoading(next);
        else if (!held.isBundled && held.version === next.version && held.weights.sha256 === next.weights.sha256)
            return;

        // A rollback finds the personal weights of the versions adopted last.
        const latest = [next, held ?? next].map((version) => this.personalEntry(version));
        const earlier = (await readJson<string[]>(store, RECENT_ENTRY)) ?? [];
        const kept = [...new Set([...latest, ...earlier])].slice(0, KEPT_VERSIONS);
        await store.write(RECENT_ENTRY, toJson(kept));

        await this.pin(next, held);
        await this.adopt(next);
        await removeWhere(store, (name) => /^pinned-[0-9a-f]{64}/.test(name) && !kept.includes(name));
    }

    private async requireColumns(next: ModelVersion, held: ModelVersion, examples: Examples): Promise<void> {
        const { columns } = this.options;
        if (!(await this.files.has(graphOf(held.model).manifest))) return;

        const readsExamples = !columns && countExamples(examples) > 0;
        const ends = readsExamples ? [await examples.at(0), await examples.at(examples.length - 1)] : [];
        const supplied = [...requiredColumns(await this.manifestOf(held)), ...(columns ?? [])];
        const lacking = requiredColumns(await this.manifestOf(next)).filter(
            (name) => !supplied.includes(name) && !ends.some((example) => name in Object(example)),
        );
        const advice = "Name them in the option 'columns' if it supplies them.";
        if (lacking.length > 0) throw new DeclinedError(`The app lacks the columns ${lacking.join(", ")}. ${advice}`);
    }

    private async tryLoading(version: ModelVersion): Promise<void> {
        const manifest = await this.manifestOf(version);
        const { sessions } = await Model.open(manifest, this.files, this.options, new Provider("cpu"));
        await sessions.verify(manifest.inference).finally(() => sessions.release());
    }

    private async pin(version: ModelVersion, held?: ModelVersion): Promise<void> {
        const { store } = this.options;
        if (await store.read(this.personalEntry(version))) return;

        const chosen = await this.choosePersonal(version, held);
        await store.write(this.personalEntry(version), chosen ?? new Safetensors().toBytes());
    }

    /** Returns the personal weights that were trained with a version, or else those of the version that it replaces. */
    private async choosePersonal(version: ModelVersion, held?: ModelVersion): Promise<Uint8Array | undefined> {
        const { store } = this.options;
        const lineage = await this.lineageOf(version);
        const currentJob = await readJson<string>(store, CURRENT_JOB);
        if (!version.trainedBy || !currentJob) return store.read(lineage);

        for (const job of version.trainedBy) {
            if (job === currentJob) return store.read(lineage);

            const trained = await store.read(await trainedEntry(job));
            if (trained) return trained;
        }

        const isRelated = held && (await this.isReadable(held)) && (await this.lineageOf(held)) === lineage;
        return isRelated ? store.read(this.personalEntry(held)) : undefined;
    }

    /** Keeps a job's weights from later jobs, but not from its own version, which may yet be promoted. */
    private async setAside(job: string): Promise<void> {
        const { store } = this.options;
        const trained = await readJson<ModelVersion & { job: string }>(store, JOB_ENTRY);
        if (trained?.job !== job || !(await this.isReadable(trained))) return;

        const lineage = await this.lineageOf(trained);
        const latest = await store.read(lineage);
        if (!latest) return;

        const earlier = (await readJson<string[]>(store, RECENT_JOBS_ENTRY)) ?? [];
        const recent = [...new Set([job, ...earlier])].slice(0, KEPT_JOBS);
        // After an interruption, the latest weights may already be the version's.
        if (earlier[0] !== job) await store.write(await trainedEntry(job), latest);
        await store.write(RECENT_JOBS_ENTRY, toJson(recent));
        for (const name of earlier.filter((each) => !recent.includes(each)))
            await store.remove(await trainedEntry(name));
        await store.remove(lineage);
    }

    private async lineageOf(version: ModelVersion): Promise<string> {
        const file = Safetensors.parse(await this.files.read(version.weights));
        return new ModelWeights(await this.manifestOf(version), version.model, file, new Safetensors()).lineageEntry();
    }

    private async isReadable({ model, weights }: ModelVersion): Promise<boolean> {
        return (await this.files.has(graphOf(model).manifest)) && this.files.has(weights);
    }

    private async setReason(reason?: string): Promise<void> {
        const { store } = this.options;
        if (reason === (await this.reason())) return;
        await (reason ? store.write(REASON_ENTRY, toJson(reason)) : store.remove(REASON_ENTRY));
    }
}

async function trainedEntry(job: string): Promise<string> {
    return `trained-${await hashOf(toJson(job))}`;
}

function versionOf({ version, model, weights, trainedBy }: AliasedModel): ModelVersion {
    if (!model || !weights) throw new DeclinedError("The version has no files for devices.");
    return { version, model, weights, trainedBy, clusters: 1 };
}
