import { describe } from "./errors.js";
import type { OnnxRuntime } from "./model/runtime.js";
import type { DeviceIdentity } from "./secure/identity.js";
import type { Store } from "./storage/store.js";

export interface DeviceOptions {
    /** The cluster's address, or the addresses of several silos to fail over between. */
    url: string | readonly string[];
    /** A model and alias, such as "push@champion". The device predicts with its version, and finds its current job. */
    model?: string;
    /** Instead of `model`: the name of one job, with whose latest weights the device predicts. */
    job?: string;
    /** Loads the file from `oml model devices export`, with which the device predicts until its first download. */
    bundledModel?: () => Uint8Array | ArrayBuffer | Promise<Uint8Array | ArrayBuffer>;
    /** The columns that the app can supply. The device keeps its version if a new one requires others. Default: those of that version, and of the first and last example. */
    columns?: readonly string[];
    /** The module `onnxruntime-web`, `onnxruntime-node` or `onnxruntime-react-native`. */
    runtime: OnnxRuntime;
    /** Holds the device's secret, its model and an unfinished round. Jobs that run at the same time need a store each. */
    store: Store;
    /** Required for the first enrolment, unless the cluster's registration is open. */
    enrolmentToken?: string;
    /** Labels by which jobs select devices. */
    labels?: Readonly<Record<string, string>>;
    /** Evidence with which the operator can verify that the app is genuine. */
    attestation?: string;
    /** Called before a check-in, each training step and each part of a transfer. False makes the device stop. */
    mayTrain?: () => boolean | Promise<boolean>;
    /** The device declines a job whose estimated peak memory is higher. Default: no limit. */
    memoryBytes?: number;
    /** The operators of a reduced build of ONNX Runtime. The device declines a job that needs others. */
    operators?: readonly string[];
    /** The number of ONNX Runtime's threads. Default: 1. In browsers, set `env.wasm.numThreads` of the runtime instead. React Native ignores it. */
    threads?: number;
    /** Where to train. Default: "cpu". "webgpu" needs `onnxruntime-web` as the runtime; see `Device.provider` for the result. */
    provider?: "cpu" | "webgpu";
    /** Returns the certified key for a device number. Secure aggregation's `active` mode requires it. */
    identity?: (device: number) => DeviceIdentity | Promise<DeviceIdentity>;
    /** Replaces the global `fetch`, for example to pin certificates or to pass the requests to your backend. */
    fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

export interface CallOptions {
    /** Cancels the call, at the latest after the current training step. The call then rejects with the signal's reason. */
    signal?: AbortSignal;
}

export interface RunOptions extends CallOptions {
    /** Receives the outcome of each check-in. */
    onOutcome?: (outcome: Outcome) => void;
}

/** The result of one attempt to take part in a round. */
export interface Outcome {
    /** Whether the cluster accepted an update. */
    accepted: boolean;
    /** The round that accepted the update. */
    round?: number;
    /** Why no update was accepted. */
    reason?: string;
    /** The number of seconds to wait before the next attempt. */
    retryAfter: number;
    /** Whether further attempts are useless: the job that the app named has ended, or the device was forgotten. */
    ended: boolean;
    /** The job that accepted the update. */
    job?: string;
    /** Whether the device was forgotten. It has erased its state, and stays out until `enrolAgain`. */
    forgotten?: boolean;
    /** The number of examples that the accepted update leaves out, because they do not fit the model. */
    skipped?: number;
    /** The first skipped example's error, and the optional columns that no example has. */
    warnings?: string[];
}

export interface DeviceStatus {
    /** The version that predicts. Absent if the device has none yet, or if the app named a job. */
    version?: number;
    /** Why the last refresh did not adopt the alias's version. */
    reason?: string;
    forgotten: boolean;
}

export interface PersonalizeOptions extends CallOptions {
    /** Default: 20. */
    epochs?: number;
    /** Default: 0.1. */
    learningRate?: number;
    /** The examples per step, or 0 for all. Default: 16. */
    batch?: number;
}

/** The result of fitting the personal weights. The losses are means over the device's examples. */
export interface Personalization {
    lossBefore: number;
    lossAfter: number;
    /** Whether the loss fell. Otherwise, the device keeps its earlier weights. */
    improved: boolean;
    skipped: number;
}

export function validateOptions(options: DeviceOptions): void {
    const check = (name: keyof DeviceOptions, isValid: unknown, expected: string) => {
        if (!isValid) throw new TypeError(`${name}: expected ${expected}, got ${describe(options[name])}.`);
    };

    const urls = [options.url].flat();
    check(
        "url",
        urls.length > 0 && urls.every((url) => /^https?:\/\/[^\s/?#]+[^\s?#]*$/i.test(url)),
        "one or more http(s) addresses",
    );
    const { model, job, bundledModel, columns } = options;
    if (model === undefined) {
        check("job", typeof job === "string" && job, "the name of a federated job, or the option 'model'");
    } else {
        check("model", /^[^@]+@[^@]+$/.test(model), "a model and alias, such as 'push@champion'");
        check("job", job === undefined, "no job together with 'model'");
    }

    const isAlias = (model ?? job)?.includes("@");
    check("bundledModel", !bundledModel || (isAlias && typeof bundledModel === "function"), "a function, with 'model'");
    check("columns", !columns || (isAlias && Array.isArray(columns)), "an array of names, with 'model'");
    check("runtime", options.runtime?.InferenceSession, "an ONNX Runtime module");
    check("store", options.store?.read, "a FolderStore, an IndexedDbStore or another Store");
    check("mayTrain", options.mayTrain === undefined || typeof options.mayTrain === "function", "a function");
    check("provider", [undefined, "cpu", "webgpu"].includes(options.provider), '"cpu" or "webgpu"');
    for (const name of ["memoryBytes", "threads"] as const) {
        const value = options[name] ?? 1;
        check(name, Number.isSafeInteger(value) && value > 0, "a positive integer");
    }
}
