import { elementCount } from "../encoding/safetensors.js";
import { describe } from "../errors.js";
import type { Target, TensorInput } from "../protocol/messages.js";
import type { DecodedImage } from "./images.js";
import { createTensor, type Element, type Tensor } from "./tensors.js";
import { formatDate, indexIn, normalize, toBoolean, toInteger, toMicroseconds, toNumber } from "./values.js";

/** A labeled range of a text. Offsets count code points, unlike the indices of a string, and the end is exclusive. */
export interface Span {
    start: number;
    end: number;
    label: string;
    /** If it is given, the offsets are checked against it. */
    text?: string;
}

/** A tensor is a nested array, a flat array or a typed array. */
export type Value =
    number | bigint | boolean | string | Date | DecodedImage | Span | null | undefined | ArrayLike<Value>;

/**
 * Has a {@link Value} for each of the model's input columns, and for training also for its target columns.
 * Other properties are not read. A Record type would reject an app's own interfaces.
 */
export type Example = object;

/** An array of examples, or a collection that loads each example on demand. */
export type Examples = readonly Example[] | { readonly length: number; at(index: number): Example | Promise<Example> };

export type Output = number | bigint | boolean | string | Output[];

/** The model's outputs for one example, by name. */
export type Prediction = Record<string, Output>;

/** Throws an ExampleError for the current example and column. */
export type Reject = (expected: string, received: string) => never;

const MISSING: Record<string, Element> = { FP32: Number.NaN, FP64: Number.NaN, BYTES: "", INT64: -(1n << 63n) };

export function countExamples(examples: Examples): number {
    const isCollection =
        typeof examples === "object" && typeof examples?.at === "function" && Number.isInteger(examples.length);
    if (!isCollection) {
        throw new TypeError(
            `examples: expected an array, or an object with 'length' and 'at(index)', got ${describe(examples)}.`,
        );
    }
    return examples.length;
}

type TensorType = Pick<TensorInput, "datatype" | "shape"> & Partial<TensorInput>;

export function readTensor(input: TensorType, value: Value, reject: Reject): Tensor {
    const { datatype, shape, optional } = input;
    const isMissing = datatype === "BYTES" ? isAbsent : isBlank;
    if (isMissing(value) && optional && datatype in MISSING && !shape.includes(-1)) {
        return createTensor(datatype, shape, new Array(elementCount(shape)).fill(MISSING[datatype]));
    }

    const received: number[] = [];
    for (let part = value; isList(part); part = part[0]) received.push(part.length);
    const expected = shape.every((size) => size === 1) ? "a single value" : `an array of shape [${shape.join(", ")}]`;
    const dims =
        fitShape(shape, received) ??
        reject(expected, isList(value) ? `shape [${received.join(", ")}]` : describe(value));

    const elements: Element[] = [];
    const readElement = input.date ? dateReader(reject) : elementReader(input, reject);
    const visit = (part: Value, depth: number) => {
        if (depth === received.length) {
            elements.push(optional && isMissing(part) && datatype in MISSING ? MISSING[datatype] : readElement(part));
            return;
        }
        if (!isList(part) || part.length !== received[depth]) reject(expected, "arrays of unequal lengths");
        for (let i = 0; i < part.length; i++) visit(part[i], depth + 1);
    };
    visit(value, 0);
    return createTensor(datatype, dims, elements);
}

export function readTarget({ classes, datatype, shape }: Target, value: Value, reject: Reject): Tensor {
    if (shape) return readTensor({ datatype: datatype ?? "FP32", shape }, value, reject);
    if (!classes)
        return createTensor(
            datatype ?? "FP32",
            [],
            [elementReader({ datatype: datatype ?? "FP32", shape: [] }, reject)(value)],
        );

    const label = toText(value);
    const index = label === undefined ? -1 : indexIn(classes, label);
    if (index < 0) {
        reject(
            `one of the ${classes.length} classes ${classes.slice(0, 10).join(", ")}${classes.length > 10 ? ", …" : ""}`,
            describe(value),
        );
    }
    return createTensor("INT64", [], [index]);
}

/** A flat array fits any shape that its length determines. A nested one may differ only in axes of length 1. */
function fitShape(shape: number[], received: number[]): number[] | undefined {
    const count = elementCount(received);
    if (count === 0) return undefined;
    if (shape.length === received.length && shape.every((size, axis) => size < 0 || size === received[axis])) {
        return received;
    }
    if (shape.filter((size) => size < 0).length > 1) return undefined;

    const dims = shape.map((size) => (size < 0 ? Math.floor(count / -elementCount(shape)) : size));
    const squeeze = (sizes: number[]) => sizes.filter((size) => size !== 1).join();
    return elementCount(dims) === count && (received.length <= 1 || squeeze(dims) === squeeze(received))
        ? dims
        : undefined;
}

/** Returns a single value as a string; undefined for anything else. */
export function toText(value: Value): string | undefined {
    if (value instanceof Date)
        return Number.isNaN(value.getTime()) ? undefined : formatDate(BigInt(value.getTime()) * 1000n);
    return ["string", "number", "bigint", "boolean"].includes(typeof value) && !Number.isNaN(value)
        ? String(value)
        : undefined;
}

export function isBlank(value: Value): boolean {
    return isAbsent(value) || (typeof value === "string" && !normalize(value));
}

export function isAbsent(value: Value): boolean {
    return value === undefined || value === null || Number.isNaN(value);
}

/** Values are read as in the cluster's prediction requests. */
function elementReader(input: TensorType, reject: Reject): (value: Value) => Element {
    const { datatype, values, normalized } = input;
    if (datatype === "BYTES") {
        return (value) => {
            const text = toText(value) ?? reject("a string", describe(value));
            return values?.[indexIn(values, text)] ?? (normalized ? normalize(text) : text);
        };
    }
    if (datatype === "BOOL")
        return (value) => Number(toBoolean(toText(value) ?? "") ?? reject("true or false", describe(value)));

    // The manifests of earlier releases do not say which columns are booleans.
    const spell = (value: Value) => {
        const text = toText(value) ?? "";
        return String((input.boolean === false ? undefined : toBoolean(text)) ?? text);
    };
    if (datatype.startsWith("FP")) {
        return (value) => {
            const exact = typeof value === "number" ? value : (toNumber(spell(value)) ?? Number.NaN);
            const number = datatype === "FP32" ? Math.fround(exact) : exact;
            return Number.isFinite(number) ? number : reject(`a finite number (${datatype})`, describe(value));
        };
    }

    const range = 2 ** Number(datatype.replace(/\D/g, ""));
    const lowest = datatype.startsWith("U") ? 0 : -range / 2;
    return (value) => {
        const integer =
            typeof value === "bigint" || Number.isSafeInteger(value)
                ? (value as number | bigint)
                : toInteger(spell(value));
        if (integer !== undefined && integer >= lowest && integer < lowest + range) return integer;
        return reject(
            datatype === "INT64" ? "an integer" : `an integer from ${lowest} to ${lowest + range - 1}`,
            describe(value),
        );
    };
}

/** Numbers are rejected, because their unit is unknown. */
function dateReader(reject: Reject): (value: Value) => Element {
    return (value) => toMicroseconds(toText(value) ?? "") ?? reject("a Date or an ISO 8601 string", describe(value));
}

function isList(value: Value): value is ArrayLike<Value> & object {
    return Array.isArray(value) || ArrayBuffer.isView(value);
}
