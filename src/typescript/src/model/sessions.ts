import { DeclinedError, messageOf } from "../errors.js";
import type { FileInfo, Manifest } from "../protocol/messages.js";
import { Mutex } from "../scheduling.js";
import type { FileCache } from "../storage/file-cache.js";
import { containsText, disableDropout, inlineExternalData, takeOverLowercasing } from "./graph-file.js";
import { type Provider, requireFinite, zerosOf } from "./provider.js";
import { type OnnxRuntime, type RuntimeSession, supportsSessionOptions, supportsStrings } from "./runtime.js";
import { type TensorData, type Tensors, tensorOf } from "./tensors.js";
import { runOnGpu } from "./webgpu.js";

const LARGE_BYTES = 16 << 20;
const LOG_ERRORS_ONLY = 3;

// onnxruntime-web has global state, and fails if calls overlap.
const runtimeMutex = new Mutex();

export interface SessionOptions {
    runtime: OnnxRuntime;
    threads?: number;
}

interface Variant {
    onGpu?: boolean;
    withoutDropout?: boolean;
}

interface Session extends Required<Variant> {
    native: RuntimeSession;
    lowercased: Set<string>;
    hasDropout: boolean;
    /** Each session copies the frozen weights, so only one large session besides the encoder's stays open. */
    isExclusive: boolean;
}

/** Loads a model's graphs into ONNX Runtime on demand, and runs them. */
export class Sessions {
    private readonly open = new Map<string, Session>();
    private readonly inputs = new Map<string, readonly string[]>();
    /** For each graph that passed its check, the outputs that have only been zero. */
    private readonly unchecked = new Map<string, string[]>();

    constructor(
        private readonly manifest: Manifest,
        private readonly files: FileCache,
        private readonly options: SessionOptions,
        private readonly provider: Provider,
    ) {}

    /** Throws a DeclinedError if the runtime cannot load the graph or the encoder that feeds it. */
    async verify(graph: FileInfo): Promise<void> {
        if (this.manifest.features) await this.inputsOf(this.manifest.features);
        await this.inputsOf(graph);
    }

    async inputsOf(graph: FileInfo): Promise<readonly string[]> {
        return (
            this.inputs.get(graph.sha256) ?? runtimeMutex.run(async () => (await this.load(graph)).native.inputNames)
        );
    }

    /** Feeds the graph those tensors that it declares as inputs. */
    run(graph: FileInfo, tensors: Tensors): Promise<Tensors> {
        const { training, features } = this.manifest;
        return runtimeMutex.run(() =>
            this.provider.isUsable && (graph === training || graph === features)
                ? this.runOrFallBack(graph, tensors)
                : this.execute(graph, tensors),
        );
    }

    release(): Promise<void> {
        return runtimeMutex.run(() => this.releaseWhere(() => true));
    }

    private async runOrFallBack(graph: FileInfo, tensors: Tensors): Promise<Tensors> {
        try {
            const zeros = this.unchecked.get(graph.sha256) ?? (await this.check(graph, tensors));
            const outputs = requireFinite(await this.execute(graph, tensors, { onGpu: true }));
            // A new adapter's first matrix has no gradient until the second step, so the first check says nothing about it.
            const remaining = new Set(zerosOf(outputs));
            if (zeros.some((name) => !remaining.has(name))) {
                await this.check(graph, tensors);
                this.unchecked.set(
                    graph.sha256,
                    zeros.filter((name) => remaining.has(name)),
                );
            }
            return outputs;
        } catch (error) {
            // If the CPU fails too, the examples are at fault, and the provider stays.
            const outputs = await this.execute(graph, tensors);
            this.provider.fallBack(error);
            await this.releaseWhere((session) => session.onGpu);
            return outputs;
        }
    }

    /** Compares one run with the CPU's, and returns the outputs that were zero. */
    private async check(graph: FileInfo, tensors: Tensors): Promise<string[]> {
        const expected = await this.execute(graph, tensors, { withoutDropout: true });
        this.provider.approve(expected, await this.execute(graph, tensors, { withoutDropout: true, onGpu: true }));
        const zeros = zerosOf(expected);
        this.unchecked.set(graph.sha256, zeros);
        return zeros;
    }

    private async execute(graph: FileInfo, tensors: Tensors, variant?: Variant): Promise<Tensors> {
        const { runtime } = this.options;
        const { native, lowercased, onGpu } = await this.load(graph, variant);
        const feeds = native.inputNames.map((name) => {
            const { type, data, dims } = tensorOf(tensors, name);
            const values = lowercased.has(name) ? (data as string[]).map(lowercaseAscii) : data;
            return [name, new runtime.Tensor(type as never, values as never, dims)];
        });

        const run = () => native.run(Object.fromEntries(feeds), this.outputsOf(native));
        const outputs: Tensors = new Map();
        for (const [name, { type, dims, data }] of Object.entries(await (onGpu ? runOnGpu(runtime, run) : run()))) {
            outputs.set(name, { type, dims, data: data as TensorData });
        }
        return outputs;
    }

    private outputsOf(session: RuntimeSession): readonly string[] {
        if (supportsStrings(this.options.runtime)) return session.outputNames;
        return session.outputMetadata.filter((output) => output.type !== "string").map((output) => output.name);
    }

    /** A graph has one session at a time, so that a check needs no more memory than a step. */
    private async load(graph: FileInfo, { onGpu = false, withoutDropout = false }: Variant = {}): Promise<Session> {
        const existing = this.open.get(graph.sha256);
        if (existing?.onGpu === onGpu && (!existing.hasDropout || existing.withoutDropout === withoutDropout)) {
            return existing;
        }
        await this.releaseWhere((session) => session === existing);

        const stored = await this.files.read(graph);
        const hasDropout = this.provider.isUsable && containsText(stored, "Dropout");
        const content = hasDropout && withoutDropout ? disableDropout(stored) : stored;
        const lowercased = takeOverLowercasing(content);
        const frozen = this.manifest.frozen.filter((file) => containsText(content, file.sha256));
        const isExclusive =
            graph !== this.manifest.features &&
            frozen.reduce((sum, file) => sum + file.bytes, graph.bytes) > LARGE_BYTES;
        if (isExclusive) await this.releaseWhere((session) => session.isExclusive);

        const externalData = [];
        for (const file of frozen) externalData.push({ path: file.sha256, data: await this.files.read(file) });
        const options = {
            intraOpNumThreads: this.options.threads ?? 1,
            // Memory patterns almost double the peak of a training step.
            enableMemPattern: false,
            logSeverityLevel: LOG_ERRORS_ONLY,
            ...(onGpu && { executionProviders: ["webgpu"] }),
            ...(frozen.length > 0 && { externalData }),
        };
        const { runtime } = this.options;
        const mustInline = frozen.length > 0 && !supportsSessionOptions(runtime);
        const model = mustInline ? inlineExternalData(content, externalData.splice(0)) : content;
        const native = await runtime.InferenceSession.create(model, options).catch((error) => {
            throw onGpu ? error : new DeclinedError(`ONNX Runtime cannot load the job's graph: ${messageOf(error)}`);
        });

        const session = { native, lowercased, isExclusive, onGpu, hasDropout, withoutDropout };
        this.open.set(graph.sha256, session);
        this.inputs.set(graph.sha256, native.inputNames);
        return session;
    }

    private async releaseWhere(predicate: (session: Session) => boolean): Promise<void> {
        for (const [hash, session] of this.open) {
            if (!predicate(session)) continue;
            this.open.delete(hash);
            await session.native.release();
        }
    }
}

function lowercaseAscii(text: string): string {
    return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}
