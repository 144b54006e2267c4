import { bytesOf, concat, fromJson, hashOf, toJson } from "../encoding/bytes.js";
import { describe, ExampleError } from "../errors.js";
import type { Manifest, TextInput } from "../protocol/messages.js";
import type { FileCache } from "../storage/file-cache.js";
import { strip } from "../text/config.js";
import { Tokenizer } from "../text/tokenizer.js";
import { type Example, type Reject, readTarget, readTensor, type Value } from "./examples.js";
import { readImage, resizeImage } from "./images.js";
import type { Provider } from "./provider.js";
import { RowCache } from "./row-cache.js";
import { type SessionOptions, Sessions } from "./sessions.js";
import { createTensor, rowOf, stack, type Tensors, tensorOf } from "./tensors.js";

type ColumnReader = (value: Value, reject: Reject) => Tensors;

/** A job's graphs and preprocessing, which stay the same in every round. */
export class Model {
    readonly validated = new WeakSet<Example>();
    // Keyed by content, so that it stays valid across rounds however the app changes its examples.
    private readonly features = new RowCache<string>();

    private constructor(
        readonly manifest: Manifest,
        readonly sessions: Sessions,
        private readonly readers: [string, ColumnReader][],
    ) {}

    static async open(
        manifest: Manifest,
        files: FileCache,
        options: SessionOptions,
        provider: Provider,
    ): Promise<Model> {
        const readers: [string, ColumnReader][] = [];
        for (const input of manifest.inputs) readers.push([input.name, await createReader(input, files)]);
        return new Model(manifest, new Sessions(manifest, files, options, provider), readers);
    }

    /** Converts an example to tensors without a batch axis. */
    read(example: Example | undefined, index: number, withTargets: boolean): Tensors {
        const rejecter =
            (column: string): Reject =>
            (expected, received) => {
                throw new ExampleError(index, column, expected, received);
            };

        const columns = (example ?? {}) as Record<string, Value>;
        const readers = this.readers.filter((_, i) => withTargets || !this.manifest.inputs[i].lossOnly);
        const row = new Map(readers.flatMap(([name, read]) => [...read(columns[name], rejecter(name))]));
        for (const target of withTargets ? this.manifest.targets : []) {
            row.set(target.tensor, readTarget(target, columns[target.name], rejecter(target.name)));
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
    if (input.type === "tensor") return (value, reject) => new Map([[input.tensor, readTensor(input, value, reject)]]);

    const { height, width, channels } = input.resize;
    return (value, reject) => {
        const pixels = resizeImage(readImage(value, reject), input.resize);
        return new Map([[input.tensor, createTensor(input.datatype, [height, width, channels], pixels)]]);
    };
}

function textReader(input: TextInput, tokenizer: Tokenizer): ColumnReader {
    // Without a mask, padding would change the result.
    const tensor = (values: number[], padding: number) =>
        createTensor(input.datatype, [values.length], values, input.mask ? padding : undefined);

    return (value, reject) => {
        const text = input.optional && value === null ? "" : value;
        const prompted = typeof text === "string" ? (input.prompt ?? "") + text : reject("a string", describe(value));
        const ids = tokenizer.encode(input.strip ? strip(prompted) : prompted, input.maxTokens);
        const row = new Map([[input.ids, tensor(ids, input.padId)]]);
        if (input.mask) {
            row.set(
                input.mask,
                tensor(
                    ids.map(() => 1),
                    0,
                ),
            );
        }
        if (input.typeIds) {
            row.set(
                input.typeIds,
                tensor(
                    ids.map(() => 0),
                    0,
                ),
            );
        }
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
