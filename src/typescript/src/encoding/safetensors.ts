import { bufferOf, bytesOf, concat, fromJson, int64Bytes, toJson } from "./bytes.js";

export interface StoredTensor {
    dtype: string;
    shape: readonly number[];
    bytes: Uint8Array;
}

export function elementCount(shape: readonly number[]): number {
    return shape.reduce((product, size) => product * size, 1);
}

/** A safetensors file. Its data is little-endian, as are all platforms of ONNX Runtime's npm packages. */
export class Safetensors {
    readonly tensors = new Map<string, StoredTensor>();

    constructor(readonly metadata: Record<string, string> = {}) {}

    static parse(bytes: Uint8Array): Safetensors {
        const start = 8 + headerLength(bytes);
        const header = fromJson<Record<string, unknown>>(bytes.subarray(8, start));
        const { __metadata__: metadata, ...entries } = header;
        const file = new Safetensors(metadata as Record<string, string> | undefined);

        for (const [name, entry] of Object.entries(entries)) {
            const {
                dtype,
                shape,
                data_offsets: [from, to],
            } = entry as StoredTensor & { data_offsets: number[] };
            if (!(from >= 0 && from <= to && start + to <= bytes.length)) {
                throw new Error(`The tensor '${name}' is truncated.`);
            }
            file.set(name, dtype, bytes.subarray(start + from, start + to), shape);
        }
        return file;
    }

    set(
        name: string,
        dtype: string,
        data: ArrayBufferView & { length: number },
        shape: readonly number[] = [data.length],
    ): this {
        this.tensors.set(name, { dtype, shape, bytes: bytesOf(data) });
        return this;
    }

    has(name: string): boolean {
        return this.tensors.has(name);
    }

    get(name: string, dtype: string): StoredTensor {
        const tensor = this.tensors.get(name);
        if (tensor?.dtype !== dtype) {
            throw new Error(`Tensor '${name}': expected type ${dtype}, got ${tensor?.dtype ?? "no tensor"}.`);
        }
        return tensor;
    }

    /** Returns a copy of a tensor's values. */
    floats(name: string): Float32Array {
        return new Float32Array(bufferOf(this.get(name, "F32").bytes));
    }

    toBytes(): Uint8Array {
        const entries: [string, unknown][] = [["__metadata__", this.metadata]];
        let offset = 0;
        for (const [name, { dtype, shape, bytes }] of this.tensors) {
            entries.push([name, { dtype, shape, data_offsets: [offset, offset + bytes.length] }]);
            offset += bytes.length;
        }

        const header = toJson(Object.fromEntries(entries));
        const padding = new Uint8Array(-header.length & 7).fill(0x20);
        const data = Array.from(this.tensors.values(), (tensor) => tensor.bytes);
        return concat([int64Bytes([header.length + padding.length]), header, padding, ...data]);
    }
}

export function headerLength(file: Uint8Array): number {
    const length = file.length < 8 ? 0 : Number(new DataView(file.buffer, file.byteOffset).getBigUint64(0, true));
    if (8 + length > file.length) {
        throw new Error(`Expected a safetensors file, got ${file.length} bytes without a valid header.`);
    }
    return length;
}
