import type { FileInfo, Work } from "../protocol/messages.js";
import { SplitMix64 } from "../random.js";
import { type Dataset, DEFAULT_BATCH } from "./dataset.js";
import type { ModelWeights } from "./model-weights.js";
import type { Progress } from "./progress.js";
import { type Tensors, tensorOf } from "./tensors.js";

// Every SDK visits the examples in the same order.
const ORDER_PURPOSE = 2;
// A step over all examples runs in parts, which bounds its memory.
const FULL_BATCH_PART = 32;

export interface Scores {
    cluster: number;
    loss: number;
    accuracy?: number;
}

/** Evaluates each cluster's model, and returns the scores of the one with the lowest loss. */
export async function chooseCluster(
    data: Dataset,
    weights: ModelWeights,
    clusters: number,
    batch?: number,
): Promise<Scores> {
    const scores: Scores[] = [];
    for (let cluster = 0; cluster < clusters; cluster++) {
        const means = await meanOutputs(
            data,
            data.model.manifest.evaluation,
            weights.read(cluster),
            data.indices(),
            batch || DEFAULT_BATCH,
        );
        const accuracy = means.get("accuracy")?.data[0];
        // Rounding errors can add up to slightly more than 1.
        scores.push({ cluster, loss: tensorOf(means, "loss").data[0], accuracy: accuracy && Math.min(1, accuracy) });
    }
    return scores.reduce((best, next) => (next.loss < best.loss || Number.isNaN(best.loss) ? next : best));
}

export async function meanLoss(data: Dataset, weights: Tensors, batch: number): Promise<number> {
    const { evaluation } = data.model.manifest;
    const means = await meanOutputs(data, evaluation, weights, data.indices(), batch || DEFAULT_BATCH);
    return tensorOf(means, "loss").data[0];
}

/** Trains the weights in place by SGD, with FedProx's proximal term and SCAFFOLD's correction. Returns the number of steps. */
export async function train(
    data: Dataset,
    weights: Tensors<Float32Array>,
    work: Work,
    progress: Progress,
    { correction, frozen }: { correction?: Map<string, Float32Array>; frozen?: Set<string> },
): Promise<number> {
    const { training, batchLoss } = data.model.manifest;
    const parameters = data.model.manifest.parameters.filter((name) => !frozen?.has(name));
    const statistics = data.model.manifest.statistics.filter((name) => !frozen?.has(name));
    const anchors = new Map(
        work.proximal > 0 ? parameters.map((name) => [name, tensorOf(weights, name).data.slice()]) : [],
    );
    const { done } = progress;
    progress.resume(weights);

    let position = 0;
    for (const batch of batches(data, work)) {
        if (done.steps === work.steps) break;
        if (position++ < done.steps) continue;

        const size = batchLoss ? batch.length : work.batch || FULL_BATCH_PART;
        const outputs = await meanOutputs(data, training, weights, batch, size);
        for (const name of parameters) {
            descend(
                tensorOf(weights, name).data,
                tensorOf(outputs, `gradient/${name}`).data,
                work,
                anchors.get(name),
                correction?.get(name),
            );
        }
        for (const name of statistics) tensorOf(weights, name).data.set(tensorOf(outputs, `statistic/${name}`).data);

        done.steps++;
        await progress.saveIfDue();
    }
    return done.steps;
}

function* batches(data: Dataset, work: Work): Generator<number[]> {
    const order = data.indices();
    for (let epoch = 0; epoch < (work.epochs ?? work.steps ?? 1); epoch++) {
        const random = SplitMix64.derive(work.seed, ORDER_PURPOSE, epoch);
        for (let i = order.length - 1; i > 0; i--) {
            const other = random.below(i + 1);
            [order[i], order[other]] = [order[other], order[i]];
        }
        yield* data.split(order, work.batch || order.length);
    }
}

function descend(
    values: Float32Array,
    gradient: Float32Array,
    { learningRate, proximal }: Work,
    anchor?: Float32Array,
    correction?: Float32Array,
): void {
    if (anchor) for (let i = 0; i < values.length; i++) values[i] -= learningRate * proximal * (values[i] - anchor[i]);
    if (correction) addScaled(values, correction, -learningRate);
    addScaled(values, gradient, -learningRate);
}

/** Averages a graph's outputs by row count, because examples of unequal shapes run separately. */
async function meanOutputs(
    data: Dataset,
    graph: FileInfo,
    weights: Tensors,
    indices: number[],
    size: number,
): Promise<Tensors<Float32Array>> {
    const means: Tensors<Float32Array> = new Map();
    await data.run(graph, weights, indices, size, ({ positions, tensors }) => {
        const fraction = positions.length / indices.length;
        for (const [name, tensor] of tensors as Tensors<Float32Array>) {
            const mean = means.get(name);
            if (mean) addScaled(mean.data, tensor.data, fraction);
            else
                means.set(
                    name,
                    fraction === 1 ? tensor : { ...tensor, data: tensor.data.map((value) => value * fraction) },
                );
        }
    });
    return means;
}

function addScaled(values: Float32Array, addend: Float32Array, factor: number): void {
    for (let i = 0; i < values.length; i++) values[i] += factor * addend[i];
}
