import { DeclinedError, messageOf } from "../errors.js";
import type { FileInfo, Manifest } from "../protocol/messages.js";
import { Mutex } from "../scheduling.js";
import type { FileCache } from "../storage/file-cache.js";
import { containsText, inlineExternalData, takeOverLowercasing } from "./graph-file.js";
import { type OnnxRuntime, type RuntimeSession, supportsSessionOptions, supportsStrings } from "./runtime.js";
import { type TensorData, type Tensors, tensorOf } from "./tensors.js";

const LARGE_BYTES = 16 << 20;
const LOG_ERRORS_ONLY = 3;

// onnxruntime-web has global state, and fails if calls overlap.
const runtimeMutex = new Mutex();

export interface SessionOptions {
    runtime: OnnxRuntime;
    threads?: number;
}

interface Session {
    native: RuntimeSession;
    lowercased: Set<string>;
    /** Each session copies the frozen weights, so only one large session besides the encoder's stays open. */
    isExclusive: boolean;
}

/** Loads a model's graphs into ONNX Runtime on demand, and runs them. */
export class Sessions {
    private readonly open = new Map<string, Session>();
    private readonly inputs = new Map<string, readonly string[]>();

    constructor(
        private readonly manifest: Manifest,
        private readonly files: FileCache,
        private readonly options: SessionOptions,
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
        const { runtime } = this.options;
        return runtimeMutex.run(async () => {
            const { native, lowercased } = await this.load(graph);
            const feeds = native.inputNames.map((name) => {
                const { type, data, dims } = tensorOf(tensors, name);
                const values = lowercased.has(name) ? (data as string[]).map(lowercaseAscii) : data;
                return [name, new runtime.Tensor(type as never, values as never, dims)];
            });

            const outputs: Tensors = new Map();
            for (const [name, { type, dims, data }] of Object.entries(
                await native.run(Object.fromEntries(feeds), this.outputsOf(native)),
            )) {
                outputs.set(name, { type, dims, data: data as TensorData });
            }
            return outputs;
        });
    }

    release(): Promise<void> {
        return runtimeMutex.run(() => this.releaseWhere(() => true));
    }

    private outputsOf(session: RuntimeSession): readonly string[] {
        if (supportsStrings(this.options.runtime)) return session.outputNames;
        return session.outputMetadata.filter((output) => output.type !== "string").map((output) => output.name);
    }

    private async load(graph: FileInfo): Promise<Session> {
        const existing = this.open.get(graph.sha256);
        if (existing) return existing;

        const content = await this.files.read(graph);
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
            ...(frozen.length > 0 && { externalData }),
        };
        const { runtime } = this.options;
        const mustInline = frozen.length > 0 && !supportsSessionOptions(runtime);
        const model = mustInline ? inlineExternalData(content, externalData.splice(0)) : content;
        const native = await runtime.InferenceSession.create(model, options).catch((error) => {
            throw new DeclinedError(`ONNX Runtime cannot load the job's graph: ${messageOf(error)}`);
        });

        const session = { native, lowercased, isExclusive };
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
