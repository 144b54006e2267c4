import type { FileInfo } from "../protocol/messages.js";
import type { Checkpoint } from "../scheduling.js";
import { countExamples, type Examples } from "./examples.js";
import type { Model } from "./model.js";
import { padRows } from "./padding.js";
import { RowCache } from "./row-cache.js";
import { type Batch, stack, type Tensors } from "./tensors.js";

/** The batch size where the plan prescribes none. */
export const DEFAULT_BATCH = 16;

/** The examples of one round or prediction call. */
export class Dataset {
    readonly length: number;
    private readonly examples: Examples;
    private readonly rows = new RowCache<number>();

    constructor(
        readonly model: Model,
        examples: Examples,
        private readonly withTargets: boolean,
        private readonly checkpoint: Checkpoint,
    ) {
        this.length = countExamples(examples);
        // The app may change its array during the round.
        this.examples = Array.isArray(examples) ? examples.slice() : examples;
    }

    indices(): number[] {
        return Array.from({ length: this.length }, (_, index) => index);
    }

    /** Batch normalization and batch-level losses need several rows, so a single one joins the previous part. */
    *split(indices: number[], size: number): Generator<number[]> {
        const { statistics, batchLoss } = this.model.manifest;
        const joinsRemainder = size > 1 && (statistics.length > 0 || batchLoss);
        for (let start = 0; start < indices.length;) {
            const end = joinsRemainder && start + size === indices.length - 1 ? indices.length : start + size;
            yield indices.slice(start, end);
            start = end;
        }
    }

    /** Runs a graph on some examples, `size` at a time. `consume` gets the outputs and their positions in `indices`. */
    async run(
        graph: FileInfo,
        weights: Tensors,
        indices: number[],
        size: number,
        consume: (outputs: Batch) => void,
    ): Promise<void> {
        let start = 0;
        for (const part of this.split(indices, size)) {
            const rows = await this.load(part);
            const batches = stack(this.withTargets ? padRows(this.model.manifest, rows, part) : rows);
            if (batches.length > 1 && this.withTargets && this.model.manifest.batchLoss) {
                const [first, other] = batches.map(({ positions }) => part[positions[0]]);
                throw new TypeError(
                    `The model's loss is computed for a whole batch, but the examples ${first} and ${other} have different shapes. Pad them, or set the inputs' pad_value in the job.`,
                );
            }

            for (const { positions, tensors } of batches) {
                await this.checkpoint();
                const outputs = await this.model.sessions.run(graph, new Map([...weights, ...tensors]));
                consume({ positions: positions.map((position) => start + position), tensors: outputs });
            }
            start += part.length;
        }
    }

    private async load(indices: number[]): Promise<Tensors[]> {
        const rows: Tensors[] = [];
        const added = new Map<number, Tensors>();
        for (const index of indices) {
            const cached = this.rows.get(index);
            const row = cached ?? this.model.read(await this.examples.at(index), index, this.withTargets);
            if (!cached) added.set(index, row);
            rows.push(row);
        }
        if (added.size === 0) return rows;

        await this.model.addFeatures([...added.values()]);
        await this.dropEncodedInputs([...added.values()]);
        for (const [index, row] of added) this.rows.add(index, row);
        return rows;
    }

    /** Pixels that only the frozen encoder reads would fill the cache. */
    private async dropEncodedInputs(rows: Tensors[]): Promise<void> {
        const { manifest, sessions } = this.model;
        if (!manifest.features) return;

        const needed = new Set<string>();
        for (const graph of this.withTargets ? [manifest.training, manifest.evaluation] : [manifest.inference]) {
            for (const name of await sessions.inputsOf(graph)) needed.add(name);
        }
        for (const row of rows) {
            for (const name of row.keys()) if (!needed.has(name)) row.delete(name);
        }
    }
}
