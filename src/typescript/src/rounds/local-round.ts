import { bytesOf } from "../encoding/bytes.js";
import { elementCount, Safetensors } from "../encoding/safetensors.js";
import { DeclinedError } from "../errors.js";
import type { Dataset } from "../model/dataset.js";
import { clusterPrefix, type ModelWeights } from "../model/model-weights.js";
import type { Progress } from "../model/progress.js";
import type { Tensors } from "../model/tensors.js";
import { chooseCluster, type Scores, train } from "../model/training.js";
import type { Plan } from "../protocol/messages.js";
import type { Checkpoint } from "../scheduling.js";
import { encode, randomMask, unflatten } from "../updates/encodings.js";
import { addNoise, clip } from "../updates/privacy.js";

const CONTROL = "control/";

/** Trains for one round, and computes the update and the state that the device keeps if the update is accepted. */
export class LocalRound {
    readonly nextState = new Safetensors();
    steps = 0;
    private readonly length: number;

    constructor(
        private readonly plan: Plan,
        private readonly weights: ModelWeights,
        private readonly data: Dataset,
        private readonly checkpoint: Checkpoint,
        private readonly skipped: Record<string, string>,
    ) {
        this.length = plan.model.tensors.reduce((sum, tensor) => sum + elementCount(tensor.shape), 0);
    }

    /** Returns the update file, or with secure aggregation the float32 values that are to be masked. */
    async run(progress: Progress): Promise<Uint8Array> {
        const { plan, weights, data } = this;
        const isScored = plan.clusters > 1 || plan.evaluate || plan.strategy === "qfedavg" || !plan.work;
        if (isScored) progress.done.scores ??= await chooseCluster(data, weights, plan.clusters, plan.work?.batch);
        const { scores } = progress.done;
        const cluster = scores?.cluster ?? 0;

        const local = weights.read(cluster);
        if (plan.work) {
            const correction = plan.control ? this.driftCorrection() : undefined;
            this.steps = await train(data, local, plan.work, progress, { correction });
        }
        weights.saveLocalParts(local, cluster, this.nextState);

        const delta = this.difference(local, cluster);
        // Masks, noise and compression would hide a divergence from the cluster.
        if (
            ![delta, ...Array.from(local.values(), (tensor) => tensor.data)].every((values) =>
                values.every(Number.isFinite),
            )
        ) {
            throw new DeclinedError(
                "Training diverged: the weights are infinite or NaN. Check the examples and the job's learning rate.",
            );
        }
        if (plan.privacy) clip(delta, plan.privacy.clip);

        if (!plan.secure) return this.encode(delta, scores);
        return bytesOf(
            plan.update.encoding === "randomMask"
                ? Float32Array.from(randomMask(plan.update, delta.length), (i) => delta[i])
                : delta,
        );
    }

    /** Tensors that were not trained, such as those of other clusters, stay zero. */
    private difference(local: Tensors<Float32Array>, cluster: number): Float32Array {
        const prefix = clusterPrefix(cluster);
        const delta = new Float32Array(this.length);
        for (const { name, values } of unflatten(this.plan.model.tensors, delta)) {
            const trained = name.startsWith(prefix) && local.get(name.slice(prefix.length))?.data;
            if (trained) values.set(this.weights.file.floats(name).map((base, i) => trained[i] - base));
        }
        return delta;
    }

    private async encode(delta: Float32Array, scores?: Scores): Promise<Uint8Array> {
        const { plan } = this;
        if (plan.privacy?.noise) await addNoise(delta, plan.privacy, this.checkpoint);
        const file = new Safetensors(this.metadata(scores));

        if (plan.update.encoding === "topK") {
            const total = this.stored("residual").map((residual, i) => residual + delta[i]);
            const sent = encode(plan, total, file);
            this.nextState.set(
                "residual",
                "F32",
                total.map((value, i) => value - sent[i]),
            );
        } else {
            encode(plan, delta, file);
        }

        if (plan.control) {
            // The cluster's control variate must remain the mean of the devices', so only the decoded change is kept.
            const sent = encode(plan, this.controlChange(delta), file, CONTROL);
            this.nextState.set(
                "control",
                "F32",
                this.stored("control").map((own, i) => own + sent[i]),
            );
        }
        return file.toBytes();
    }

    private metadata(scores?: Scores): Record<string, string> {
        // Counts and metrics are not covered by the noise.
        if (this.plan.privacy?.noise) return { examples: "1" };

        const values = {
            ...this.skipped,
            examples: this.data.length,
            steps: this.steps,
            loss: scores?.loss,
            "metric.accuracy": scores?.accuracy,
        };
        return Object.fromEntries(
            Object.entries(values).flatMap(([name, value]) => (value == null ? [] : [[name, `${value}`]])),
        );
    }

    /** SCAFFOLD's c − cᵢ for each shared tensor. */
    private driftCorrection(): Map<string, Float32Array> {
        const own = unflatten(this.plan.model.tensors, this.stored("control"));
        return new Map(
            own.map(({ name, values }) => [
                name,
                this.clusterControl(name, values.length).map((c, i) => c - values[i]),
            ]),
        );
    }

    /** SCAFFOLD's cᵢ⁺ − cᵢ (Karimireddy et al. 2020, option II). It is zero for batch-norm statistics. */
    private controlChange(delta: Float32Array): Float32Array {
        const distance = this.steps * (this.plan.work?.learningRate ?? 0);
        const change = delta.slice();
        for (const { name, values } of unflatten(this.plan.model.tensors, change)) {
            if (distance > 0 && this.data.model.manifest.parameters.includes(name)) {
                values.set(this.clusterControl(name, values.length).map((c, i) => -c - values[i] / distance));
            } else {
                values.fill(0);
            }
        }
        return change;
    }

    /** The first round's file has no control variate yet. */
    private clusterControl(name: string, length: number): Float32Array {
        const { file } = this.weights;
        return file.has(CONTROL + name) ? file.floats(CONTROL + name) : new Float32Array(length);
    }

    private stored(name: string): Float32Array {
        const { state } = this.weights;
        return state.tensors.get(name)?.shape[0] === this.length ? state.floats(name) : new Float32Array(this.length);
    }
}
