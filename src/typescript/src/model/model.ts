import { bytesOf, concat, fromJson, hashOf, toJson } from "../encoding/bytes.js";
import { ExampleError } from "../errors.js";
import type { Manifest, TextInput } from "../protocol/messages.js";
import type { FileCache } from "../storage/file-cache.js";
import { Tokenizer } from "../text/tokenizer.js";
import { type Example, readTarget, readTensor, type Value } from "./examples.js";
import { readImage, resizeImage } from "./images.js";
import { resizeMask } from "./masks.js";
import type { Provider } from "./provider.js";
import { RowCache } from "./row-cache.js";
import { type SessionOptions, Sessions } from "./sessions.js";
import { type Cell, encodeText, IGNORED_LABEL, predictionColumns, TASK_ENCODERS } from "./tasks.js";
import { createTensor, rowOf, stack, type Tensors, tensorOf } from "./tensors.js";

type ColumnReader = (cellOf: (column: string) => Cell, withTargets: boolean) => Tensors;

/** A job's graphs and preprocessing, which stay the same in every round. */
export class Model {
    // Keyed by content, so that it stays valid across rounds however the app changes its examples.
    private readonly features = new RowCache<string>();

    private constructor(
        readonly manifest: Manifest,
        readonly sessions: Sessions,
        private readonly readers: ColumnReader[],
    ) {}

    static async open(
        manifest: Manifest,
        files: FileCache,
        options: SessionOptions,
        provider: Provider,
    ): Promise<Model> {
        const readers: ColumnReader[] = [];
        for (const input of manifest.inputs) readers.push(await createReader(input, files));
        return new Model(manifest, new Sessions(manifest, files, options, provider), readers);
    }

    /** Converts an example to tensors without a batch axis. */
    read(example: Example | undefined, index: number, withTargets: boolean): Tensors {
        const cellOf = (column: string): Cell => ({
            value: ((example ?? {}) as Record<string, Value>)[column],
            reject: (expected, received) => {
                throw new ExampleError(index, column, expected, received);
            },
        });

        const readers = this.readers.filter((_, i) => withTargets || !this.manifest.inputs[i].lossOnly);
        const row = new Map(readers.flatMap((read) => [...read(cellOf, withTargets)]));
        for (const target of withTargets ? this.manifest.targets : []) {
            const { value, reject } = cellOf(target.name);
            row.set(target.tensor, readTarget(target, value, reject));
        }
        return row;
    }

    /** Adds the outputs of the frozen encoder, if the model has one, to each row. */
    async addFeatures(rows: Tensors[]): Promise<void> {
        const graph = this.manifest.features;
        if (!graph) return;

        const names = await this.sessions.inputsOf(graph);
        const missing: { row: Tensors; key: string }[] = [];
        for (const row of rows) {
            const key = await fingerprint(row, names);
            const cached = this.features.get(key);
            if (cached) for (const [name, tensor] of cached) row.set(name, tensor);
            else missing.push({ row, key });
        }

        for (const { positions, tensors } of stack(missing.map(({ row }) => row))) {
            const outputs = await this.sessions.run(graph, tensors);
            for (const [i, position] of positions.entries()) {
                const { row, key } = missing[position];
                const features = new Map(Array.from(outputs, ([name, tensor]) => [name, rowOf(tensor, i)]));
                this.features.add(key, features);
                for (const [name, tensor] of features) row.set(name, tensor);
            }
        }
    }
}

async function createReader(input: Manifest["inputs"][number], files: FileCache): Promise<ColumnReader> {
    if (input.type === "text") return textReader(input, new Tokenizer(fromJson(await files.read(input.tokenizer))));

    return (cellOf) => {
        const { value, reject } = cellOf(input.name);
        if (input.type === "tensor") return new Map([[input.tensor, readTensor(input, value, reject)]]);
        if (input.type === "mask") {
            const image = cellOf(input.maskEncoding.image);
            const classes = resizeMask(readImage(value, reject), readImage(image.value, image.reject), input, reject);
            return new Map([[input.tensor, createTensor(input.datatype, input.shape, classes)]]);
        }

        const { height, width, channels } = input.resize;
        const pixels = resizeImage(readImage(value, reject), input.resize);
        return new Map([[input.tensor, createTensor(input.datatype, [height, width, channels], pixels)]]);
    };
}

function textReader(input: TextInput, tokenizer: Tokenizer): ColumnReader {
    const { encoding } = input;
    const encodeTask = encoding && TASK_ENCODERS.get(encoding.type);

    return (cellOf, withTargets) => {
        const columns = encoding && (withTargets ? encoding.columns : predictionColumns(encoding));
        const task = columns && encodeTask?.(input, encoding, tokenizer, columns.map(cellOf));
        const ids = task?.ids ?? encodeText(input, tokenizer, cellOf(input.name));
        // Without a mask, padding would change the result, except for the loss of a causal model.
        const isPadded = input.mask || task;

        const row: Tensors = new Map();
        const add = (name: string | undefined, values: number[], padding: number) => {
            // A graph cannot run on a batch without tokens.
            const tokens = isPadded && values.length === 0 ? [padding] : values;
            if (name)
                row.set(name, createTensor(input.datatype, [tokens.length], tokens, isPadded ? padding : undefined));
        };
        add(input.ids, ids, input.padId);
        add(input.mask, new Array(ids.length).fill(1), 0);
        add(input.typeIds, task?.typeIds ?? new Array(ids.length).fill(0), 0);
        if (task && withTargets) add(input.labels, task.labels, IGNORED_LABEL);
        return row;
    };
}

function fingerprint(row: Tensors, names: readonly string[]): Promise<string> {
    const tensors = names.map((name) => tensorOf(row, name));
    return hashOf(
        concat(
            tensors.flatMap(({ dims, data }) => [
                toJson(dims),
                ArrayBuffer.isView(data) ? bytesOf(data) : toJson(data),
            ]),
        ),
    );
}
