import { elementCount, type Safetensors } from "../encoding/safetensors.js";
import { DeclinedError } from "../errors.js";
import type { Encoding, Plan, TensorInfo } from "../protocol/messages.js";
import { SplitMix64 } from "../random.js";

const BLOCK = 1024;

/** Splits the flat model into a view per tensor. */
export function unflatten(
    tensors: readonly TensorInfo[],
    flat: Float32Array,
): (TensorInfo & { values: Float32Array })[] {
    let end = 0;
    return tensors.map((tensor) => {
        const start = end;
        end += elementCount(tensor.shape);
        return { ...tensor, values: flat.subarray(start, end) };
    });
}

/** Adds the flat model to the file in the plan's encoding, and returns the values that the cluster will decode. */
export function encode(plan: Plan, flat: Float32Array, file: Safetensors, prefix = ""): Float32Array {
    const { encoding, share } = plan.update;
    switch (encoding) {
        case "float32":
            for (const { name, shape, values } of unflatten(plan.model.tensors, flat)) {
                file.set(prefix + name, "F32", values, shape);
            }
            return flat;
        case "int8":
        case "int4": {
            const decoded = flat.slice();
            for (const { name, shape, values } of unflatten(plan.model.tensors, decoded)) {
                const { codes, scales } = quantizeInPlace(values, encoding === "int8" ? 8 : 4);
                file.set(prefix + name, "U8", codes, encoding === "int8" ? shape : [codes.length]);
                file.set(`${prefix}${name}.scale`, "F32", scales);
            }
            return decoded;
        }
        case "topK":
        case "randomMask": {
            const indices =
                encoding === "topK"
                    ? largest(flat, Math.ceil(share * flat.length))
                    : randomMask(plan.update, flat.length);
            if (encoding === "topK") file.set(`${prefix}indices`, "I32", indices);
            file.set(
                `${prefix}values`,
                "F32",
                Float32Array.from(indices, (index) => flat[index]),
            );

            const decoded = new Float32Array(flat.length);
            for (const index of indices) decoded[index] = flat[index];
            return decoded;
        }
        default:
            throw new DeclinedError(`This version of @orleansml/device does not support the encoding '${encoding}'.`);
    }
}

/** Returns the ascending indices that all devices of a round send (Floyd's algorithm). */
export function randomMask({ share, seed }: Encoding, length: number): Int32Array {
    const random = new SplitMix64(BigInt(seed));
    const indices = new Int32Array(Math.ceil(share * length));
    const isTaken = new Uint8Array(length);
    for (let i = 0; i < indices.length; i++) {
        const last = length - indices.length + i;
        const drawn = random.below(last + 1);
        indices[i] = isTaken[drawn] ? last : drawn;
        isTaken[indices[i]] = 1;
    }
    return indices.sort();
}

function largest(values: Float32Array, count: number): Int32Array {
    const top = values
        .map(Math.abs)
        .sort()
        .subarray(values.length - count);
    const indices = new Int32Array(count);
    let ties = top.lastIndexOf(top[0]) + 1;
    for (let i = 0, found = 0; i < values.length; i++) {
        const magnitude = Math.abs(values[i]);
        if (magnitude > top[0] || (magnitude === top[0] && ties-- > 0)) indices[found++] = i;
    }
    return indices;
}

/** Rounds stochastically, so that the errors of different devices cancel out. */
function quantizeInPlace(values: Float32Array, bits: 4 | 8): { codes: Uint8Array; scales: Float32Array } {
    const limit = 2 ** (bits - 1) - 1;
    const codes = new Uint8Array(Math.ceil((values.length * bits) / 8));
    const scales = Float32Array.from(
        { length: Math.ceil(values.length / BLOCK) },
        (_, block) =>
            values
                .subarray(block * BLOCK, (block + 1) * BLOCK)
                .reduce((max, value) => Math.max(max, Math.abs(value)), 0) / limit,
    );

    for (let i = 0; i < values.length; i++) {
        const scale = scales[Math.floor(i / BLOCK)];
        const level =
            scale === 0 ? 0 : Math.max(-limit, Math.min(limit, Math.floor(values[i] / scale + Math.random())));
        codes[Math.floor((i * bits) / 8)] |= (level + limit + 1) << ((i * bits) % 8);
        values[i] = level * scale;
    }
    return { codes, scales };
}
