import { elementCount } from "../encoding/safetensors.js";

export type Element = number | bigint | string;

/** A typed array, or an array of strings. */
export interface TensorData {
    readonly length: number;
    [index: number]: Element;
    slice(start?: number, end?: number): TensorData;
    fill(value: Element): unknown;
    set?(values: ArrayLike<Element>, offset: number): void;
}

/** `data` must own its entire buffer, because onnxruntime-react-native ignores the offset of a view. */
export interface Tensor<Data = TensorData> {
    type: string;
    dims: readonly number[];
    data: Data;
    /** For one example's tokens: the value that extends them to the batch's longest. */
    padding?: Element;
}

export type Tensors<Data = TensorData> = Map<string, Tensor<Data>>;

type DataConstructor = new (length: number) => TensorData;

/** ONNX Runtime's name and array for each of the protocol's data types. */
export const DATATYPES: Record<string, [string, DataConstructor]> = {
    FP32: ["float32", Float32Array],
    FP64: ["float64", Float64Array],
    INT8: ["int8", Int8Array],
    INT16: ["int16", Int16Array],
    INT32: ["int32", Int32Array],
    INT64: ["int64", BigInt64Array],
    UINT8: ["uint8", Uint8Array],
    UINT16: ["uint16", Uint16Array],
    UINT32: ["uint32", Uint32Array],
    UINT64: ["uint64", BigUint64Array],
    BOOL: ["bool", Uint8Array],
    BYTES: ["string", Array<string>],
};

export function createTensor(
    datatype: string,
    dims: readonly number[],
    values: ArrayLike<Element>,
    padding?: number,
): Tensor {
    const [type, Data] = DATATYPES[datatype];
    const convert = datatype === "BYTES" ? String : datatype.endsWith("INT64") ? BigInt : Number;
    const data = new Data(values.length);
    for (let i = 0; i < values.length; i++) data[i] = convert(values[i]);
    return { type, dims, data, padding: padding === undefined ? undefined : convert(padding) };
}

export interface Batch {
    /** The positions of the batch's rows among those that were stacked. */
    positions: number[];
    tensors: Tensors;
}

/** Stacks rows into as few batches as their shapes allow. */
export function stack(rows: readonly Tensors[]): Batch[] {
    const groups = new Map<string, number[]>();
    for (const [position, row] of rows.entries()) {
        const shapes = Array.from(row.values(), (tensor) => (tensor.padding === undefined ? tensor.dims : "")).join(
            ";",
        );
        const positions = groups.get(shapes) ?? [];
        positions.push(position);
        groups.set(shapes, positions);
    }

    return Array.from(groups.values(), (positions) => ({
        positions,
        tensors: new Map(
            Array.from(rows[0].keys(), (name) => [
                name,
                stackColumn(positions.map((position) => tensorOf(rows[position], name))),
            ]),
        ),
    }));
}

export function rowOf({ type, dims, data }: Tensor, row: number): Tensor {
    const width = elementCount(dims.slice(1));
    return { type, dims: dims.slice(1), data: data.slice(row * width, (row + 1) * width) };
}

export function tensorOf<Data>(tensors: Tensors<Data>, name: string): Tensor<Data> {
    const tensor = tensors.get(name);
    if (!tensor) throw new Error(`The model's graphs do not match its manifest: the tensor '${name}' is missing.`);
    return tensor;
}

function stackColumn(column: Tensor[]): Tensor {
    const longest = column.reduce((a, b) => (b.data.length > a.data.length ? b : a));
    const width = longest.data.length;
    const data = new (longest.data.constructor as DataConstructor)(column.length * width);
    if (longest.padding) data.fill(longest.padding);

    for (const [row, tensor] of column.entries()) {
        if (data.set) data.set(tensor.data, row * width);
        else for (let i = 0; i < width; i++) data[row * width + i] = tensor.data[i];
    }
    return { type: longest.type, dims: [column.length, ...longest.dims], data };
}
