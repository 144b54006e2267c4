import { elementCount } from "../encoding/safetensors.js";
import { ExampleError } from "../errors.js";
import type { Manifest } from "../protocol/messages.js";
import { createTensor, type Element, type Tensor, type Tensors, tensorOf } from "./tensors.js";

/** Returns the rows with the tensors that have a pad value extended to the batch's longest example. */
export function padRows({ inputs }: Manifest, rows: readonly Tensors[], indices: readonly number[]): Tensors[] {
    const padded = rows.map((row) => new Map(row));
    const lengths = rows.map(() => new Map<string, [column: string, length: number]>());
    for (const input of inputs) {
        if (input.type !== "tensor" || typeof input.padValue !== "number") continue;

        const tensors = rows.map((row) => tensorOf(row, input.tensor));
        const dims = input.shape.map((_, axis) => tensors.reduce((most, each) => Math.max(most, each.dims[axis]), 0));
        for (const [row, tensor] of tensors.entries()) {
            for (const [axis, name] of (input.dimensions ?? []).entries()) {
                const [other, expected] = lengths[row].get(name) ?? [input.name, tensor.dims[axis]];
                if (expected !== tensor.dims[axis]) {
                    throw new ExampleError(
                        indices[row],
                        input.name,
                        `the length ${expected} of '${other}'`,
                        `${tensor.dims[axis]}`,
                    );
                }
                if (name) lengths[row].set(name, [other, expected]);
            }
            padded[row].set(input.tensor, createTensor(input.datatype, dims, pad(tensor, dims, input.padValue)));
        }
    }
    return padded;
}

function pad(tensor: Tensor, dims: number[], value: number): Element[] {
    const elements = new Array<Element>(elementCount(dims)).fill(value);
    let next = 0;
    const copy = (axis: number, position: number) => {
        if (axis === dims.length) elements[position] = tensor.data[next++];
        else for (let i = 0; i < tensor.dims[axis]; i++) copy(axis + 1, position * dims[axis] + i);
    };
    copy(0, 0);
    return elements;
}
