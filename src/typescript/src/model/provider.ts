import { messageOf } from "../errors.js";
import type { Tensors } from "./tensors.js";

const TOLERANCE = 1e-3;
// A gradient that is zero in theory, such as that of a bias before a normalization, consists of rounding errors.
const NEGLIGIBLE_FRACTION = 0.01;
const NEGLIGIBLE_NORM = 1e-3;

/** Where a device trains. */
export interface ProviderStatus {
    /** "cpu" until the requested provider has passed its check, and after a fallback. */
    readonly name: "cpu" | "webgpu";
    /** The largest relative difference from the CPU's results in the provider's checks. */
    readonly difference?: number;
    /** Why the device does not use the requested provider. */
    readonly fallbackReason?: string;
}

/** Decides whether a device may use the provider that its app requested. A fallback lasts as long as the device. */
export class Provider {
    status: ProviderStatus = { name: "cpu" };

    constructor(private readonly requested: ProviderStatus["name"] = "cpu") {}

    get isUsable(): boolean {
        return this.requested !== "cpu" && this.status.fallbackReason === undefined;
    }

    /** Throws unless each of the provider's outputs agrees with the CPU's, relative to its L2 norm. */
    approve(expected: Tensors, actual: Tensors): void {
        const outputs = floatsOf(expected).map(([name, values]) => ({ name, values, size: norm(values) }));
        const largest = Math.max(0, ...outputs.map(({ name, size }) => (name.startsWith("gradient/") ? size : 0)));
        let difference = this.status.difference ?? 0;

        for (const { name, values, size } of outputs) {
            if (!Number.isFinite(size))
                throw new Error(`it cannot be checked, because '${name}' is not finite on the CPU`);
            const received = actual.get(name)?.data as Float32Array | undefined;
            if (received?.length !== values.length) {
                throw new Error(`'${name}' has ${received?.length ?? 0} values, expected ${values.length}`);
            }

            const scale = Math.max(size, NEGLIGIBLE_FRACTION * largest, NEGLIGIBLE_NORM);
            const error = norm(values.map((value, i) => value - received[i])) / scale;
            // The negated comparison also rejects NaN.
            if (!(error <= TOLERANCE)) {
                throw new Error(
                    `'${name}' differs from the CPU's by ${error.toPrecision(2)}, expected at most ${TOLERANCE}`,
                );
            }
            difference = Math.max(difference, error);
        }
        this.status = { name: this.requested, difference };
    }

    fallBack(cause: unknown): void {
        const fallbackReason = `The device trains on the CPU instead of ${this.requested}: ${messageOf(cause)}`;
        this.status = { name: "cpu", fallbackReason };
        console.warn(`@orleansml/device: ${fallbackReason}`);
    }
}

export function requireFinite(outputs: Tensors): Tensors {
    for (const [name, values] of floatsOf(outputs)) {
        if (!Number.isFinite(norm(values))) throw new Error(`'${name}' is infinite or NaN`);
    }
    return outputs;
}

/** Returns the names of the outputs that are zero throughout. */
export function zerosOf(outputs: Tensors): string[] {
    return floatsOf(outputs).flatMap(([name, values]) => (values.some((value) => value !== 0) ? [] : [name]));
}

function floatsOf(tensors: Tensors): [string, Float32Array][] {
    return Array.from(tensors).flatMap(([name, { type, data }]) =>
        type === "float32" ? [[name, data as Float32Array] as [string, Float32Array]] : [],
    );
}

function norm(values: Float32Array): number {
    let sum = 0;
    for (let i = 0; i < values.length; i++) sum += values[i] * values[i];
    return Math.sqrt(sum);
}
