import { DeclinedError } from "../errors.js";
import { type Dataset, DEFAULT_BATCH } from "./dataset.js";
import type { Output, Prediction } from "./examples.js";
import type { Tensor, Tensors } from "./tensors.js";

export async function predict(data: Dataset, weights: Tensors): Promise<Prediction[]> {
    const predictions = new Array<Prediction>(data.length);
    await data.run(data.model.manifest.inference, weights, data.indices(), DEFAULT_BATCH, ({ positions, tensors }) => {
        for (const [row, position] of positions.entries()) {
            predictions[position] = Object.fromEntries(
                Array.from(tensors, ([name, tensor]) => [name, nest(tensor, tensor.dims.slice(1), row)]),
            );
        }
    });
    return predictions;
}

/** Returns the tensor's `index`-th block of the given shape as plain values. */
function nest(tensor: Tensor, dims: readonly number[], index: number): Output {
    if (dims.length > 0) {
        return Array.from({ length: dims[0] }, (_, i) => nest(tensor, dims.slice(1), index * dims[0] + i));
    }
    if (tensor.type === "float16") {
        throw new DeclinedError("The model has an FP16 output, which @orleansml/device does not support.");
    }

    const value = tensor.data[index];
    if (tensor.type === "bool") return value !== 0;
    return typeof value === "bigint" && Number.isSafeInteger(Number(value)) ? Number(value) : value;
}
