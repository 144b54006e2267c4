export interface RuntimeTensor {
    readonly type: string;
    readonly dims: readonly number[];
    readonly data: unknown;
}

export interface RuntimeSession {
    readonly inputNames: readonly string[];
    readonly outputNames: readonly string[];
    readonly outputMetadata: readonly { name: string; type?: string }[];
    run(feeds: object, outputs: readonly string[]): Promise<Record<string, RuntimeTensor>>;
    release(): Promise<void>;
}

/** The part of ONNX Runtime's JavaScript API that a device uses. It is declared here, so that the app chooses the version. */
export interface OnnxRuntime {
    readonly InferenceSession: { create(model: Uint8Array, options: object): Promise<RuntimeSession> };
    readonly Tensor: new (type: never, data: never, dims: readonly number[]) => RuntimeTensor;
    readonly env: { readonly versions: { readonly common: string; readonly "react-native"?: string } };
}

/** onnxruntime-react-native 1.24 passes string inputs in the wrong memory layout, and returns string outputs empty. */
export function supportsStrings(runtime: OnnxRuntime): boolean {
    return runtime.env.versions["react-native"] === undefined;
}

/** For a model given as bytes, onnxruntime-react-native 1.24 takes the byte offset for the options, and so ignores them all. */
export function supportsSessionOptions(runtime: OnnxRuntime): boolean {
    return runtime.env.versions["react-native"] === undefined;
}
