// Finds the values of a usable example that are out of range, and its unknown categories.

import type { Manifest } from "../protocol/messages.js";
import type { Element, Tensors } from "./tensors.js";
import { indexIn } from "./values.js";

const MISSING_INTEGER = -(1n << 63n);

/** Returns the keys of the update's metadata under which an encoded example counts. */
export function findFlags({ inputs, targets }: Manifest, row: Tensors): Set<string> {
    const tensorInputs = inputs.filter((input) => input.type === "tensor");
    const keys = new Set<string>();
    for (const { name, tensor, range } of [...tensorInputs, ...targets]) {
        // A missing value is NaN, which fails both comparisons.
        if (range && present(row, tensor).some((value) => Number(value) < range.min || Number(value) > range.max)) {
            keys.add(`flagged.bounded.${name}`);
        }
    }
    for (const { name, tensor, values } of tensorInputs) {
        if (values?.length && present(row, tensor).some((value) => indexIn(values, String(value)) < 0)) {
            keys.add(`flagged.unknown.${name}`);
        }
    }
    return keys;
}

function present(row: Tensors, tensor: string): Element[] {
    return Array.from(row.get(tensor)?.data ?? []).filter((value) => value !== "" && value !== MISSING_INTEGER);
}
