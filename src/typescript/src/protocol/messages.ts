// The JSON messages of docs/reference/device-protocol.md. An optional field may also be null.

export interface FileInfo {
    sha256: string;
    bytes: number;
}

export interface TensorInfo {
    name: string;
    shape: number[];
}

export interface GraphInfo {
    manifest: FileInfo;
    memoryBytes: number;
    operators: string[];
}

export interface PlanModel {
    tensors: TensorInfo[];
    graph?: GraphInfo;
}

export interface CurrentModel {
    job: string;
    round: number;
    ended: boolean;
    model: PlanModel;
    clusters: number;
    weights: FileInfo;
    /** Whether the job's next round counts the devices' columns. It may not have a model yet. */
    collectsStatistics?: boolean;
}

/** `version`, `model` and `weights` are absent together, and `reason` then says why. */
export interface AliasedModel {
    name: string;
    alias: string;
    version?: number;
    model?: PlanModel;
    weights?: FileInfo;
    /** The jobs whose personal weights suit the version, newest first. */
    trainedBy?: string[];
    job?: string;
    reason?: string;
    retryAfterSeconds: number;
}

export interface Work {
    epochs?: number;
    steps?: number;
    batch: number;
    learningRate: number;
    proximal: number;
    maxExamples: number;
    seed: number;
}

export interface Encoding {
    encoding: "float32" | "int8" | "int4" | "topK" | "randomMask";
    share: number;
    seed: number;
}

export interface Privacy {
    clip: number;
    noise: number;
}

export interface SecureSettings {
    mode: string;
    ringBits: number;
    levels: number;
    valueRange: number;
}

export interface StatisticsColumn {
    name: string;
    min?: number | null;
    max?: number | null;
    bins?: number | null;
    values: string[];
}

export interface Scoring {
    output: string;
    classes: string[];
    bins: number;
    min: number;
    max: number;
    threshold: number;
    compared?: FileInfo;
}

export interface Measure {
    length: number;
    maxExamples: number;
    columns?: StatisticsColumn[];
    scoring?: Scoring;
    indicators?: number;
}

export interface Plan {
    measure?: Measure;
    model: PlanModel;
    work?: Work;
    strategy: string;
    control: boolean;
    update: Encoding;
    privacy?: Privacy;
    secure?: SecureSettings;
    evaluate: boolean;
    clusters: number;
}

export interface Task {
    task: string;
    round: number;
    plan: Plan;
    base: FileInfo;
    remainingSeconds: number;
    group?: string;
    /** Behind a backend, the number under which the device takes part. */
    device?: number;
}

export interface NoTask {
    task?: null;
    reason?: string;
    retryAfterSeconds?: number;
}

/** The plausible values of a numeric column. The training graph bounds the influence of an example outside them. */
export interface ValueRange {
    min: number;
    max: number;
}

export interface TensorInput {
    type: "tensor";
    name: string;
    datatype: string;
    tensor: string;
    shape: number[];
    optional?: boolean;
    /** Whether the values are microseconds since 1970. */
    date?: boolean;
    /** Whether the column holds booleans, so that words such as "yes" are accepted whatever the datatype. */
    boolean?: boolean | null;
    /** For strings and integers: the known categories. A string is converted to their spelling. */
    values?: string[] | null;
    range?: ValueRange | null;
    /** For strings: whether a value that matches no category is normalized. */
    normalized?: boolean | null;
    /** The value that pads each dimension to the batch's longest example in training and evaluation. */
    padValue?: number | null;
    /** With `padValue`: a name for each dimension, or "". Dimensions of one name must be equal in an example. */
    dimensions?: string[] | null;
}

export interface TextInput {
    type: "text";
    name: string;
    datatype: string;
    tokenizer: FileInfo;
    prompt?: string;
    strip?: boolean;
    maxTokens: number;
    padId: number;
    ids: string;
    mask?: string;
    typeIds?: string;
    optional?: boolean;
    /** How a task encodes examples for the graphs that take `labels`. */
    encoding?: TokenEncoding;
    labels?: string;
}

export interface TokenEncoding {
    type: string;
    columns: string[];
    /** For `causal_lm`: the token that ends every example. */
    endId?: number;
    /** For `token_classification`: the tags in the order of the model's scores. */
    tags?: string[];
    /** For `token_classification`: whether a word continues through punctuation, as the words of CoNLL files do. */
    joinsCompounds?: boolean | null;
}

export interface ImageInput {
    type: "image";
    name: string;
    datatype: string;
    tensor: string;
    resize: ImageResize;
}

export interface MaskInput {
    type: "mask";
    name: string;
    datatype: string;
    tensor: string;
    /** The height and width that the graph takes. */
    shape: number[];
    /** The column with the mask's image, the mask value of each class, and that of unlabeled pixels. */
    maskEncoding: { image: string; values: number[]; ignoreIndex?: number | null; mergesInstances?: boolean | null };
}

export interface ImageResize {
    height: number;
    width: number;
    shortestEdge?: number;
    resizeHeight?: number;
    resizeWidth?: number;
    channels: number;
    filter: "bilinear" | "bicubic" | "lanczos";
}

export interface Target {
    name: string;
    tensor: string;
    datatype?: string;
    classes?: string[];
    shape?: number[];
    range?: ValueRange | null;
}

export interface Manifest {
    format: number;
    training: FileInfo;
    evaluation: FileInfo;
    inference: FileInfo;
    features?: FileInfo;
    frozen: FileInfo[];
    parameters: string[];
    statistics: string[];
    /** With `lossOnly`, predictions do not need the column. */
    inputs: ((TensorInput | TextInput | ImageInput | MaskInput) & { lossOnly?: boolean; optional?: boolean })[];
    /** Whether a batch's loss is not the mean of its parts' losses, so that each batch must run whole. */
    batchLoss?: boolean;
    targets: Target[];
}

export function filesOf(manifest: Manifest): FileInfo[] {
    const tokenizers = manifest.inputs.flatMap((input) => (input.type === "text" ? [input.tokenizer] : []));
    return [manifest.training, manifest.evaluation, manifest.inference].concat(
        manifest.features ?? [],
        tokenizers,
        manifest.frozen,
    );
}
