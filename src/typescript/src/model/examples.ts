import { elementCount } from "../encoding/safetensors.js";
import { describe } from "../errors.js";
import type { Target, TensorInput } from "../protocol/messages.js";
import type { DecodedImage } from "./images.js";
import { createTensor, type Element, type Tensor } from "./tensors.js";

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
const BOOLEANS = new Map([
    ["true", 1],
    ["yes", 1],
    ["1", 1],
    ["false", 0],
    ["no", 0],
    ["0", 0],
]);
const DECIMAL = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/;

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
    // An absent column is more likely a misspelling than a missing value.
    if (value === undefined && optional) reject("a value, or null if it is missing", describe(value));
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
    const readElement = input.date ? dateReader(reject) : elementReader(datatype, reject);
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
    if (!classes) return createTensor(datatype ?? "FP32", [], [elementReader(datatype ?? "FP32", reject)(value)]);

    let index = isScalar(value) ? classes.indexOf(String(value)) : -1;
    if (index < 0 && classes.length === 2 && toBoolean(value) !== undefined) {
        index = classes.map(toBoolean).indexOf(toBoolean(value));
    }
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

/** Values are read as in the cluster's prediction requests. */
function elementReader(datatype: string, reject: Reject): (value: Value) => Element {
    if (datatype === "BYTES") return (value) => (isScalar(value) ? String(value) : reject("a string", describe(value)));
    if (datatype === "BOOL") return (value) => toBoolean(value) ?? reject("true or false", describe(value));
    if (datatype.startsWith("FP")) {
        return (value) => {
            const number = datatype === "FP32" ? Math.fround(toNumber(value)) : toNumber(value);
            return Number.isFinite(number) ? number : reject(`a finite number (${datatype})`, describe(value));
        };
    }

    const range = 2 ** Number(datatype.replace(/\D/g, ""));
    const lowest = datatype.startsWith("U") ? 0 : -range / 2;
    return (value) => {
        const integer = toInteger(value);
        if (integer !== undefined && integer >= lowest && integer < lowest + range) return integer;
        return reject(
            datatype === "INT64" ? "an integer" : `an integer from ${lowest} to ${lowest + range - 1}`,
            describe(value),
        );
    };
}

/** Numbers are rejected, because their unit is unknown. */
function dateReader(reject: Reject): (value: Value) => Element {
    return (value) => toMicroseconds(value) ?? reject("a Date or an ISO 8601 string", describe(value));
}

function toBoolean(value: Value): number | undefined {
    return isScalar(value) ? BOOLEANS.get(String(value).toLowerCase()) : undefined;
}

function toNumber(value: Value): number {
    if (typeof value === "number") return value;
    return isScalar(value) && DECIMAL.test(String(value)) ? Number(value) : (toBoolean(value) ?? Number.NaN);
}

function toInteger(value: Value): number | bigint | undefined {
    if (typeof value === "bigint" || (typeof value === "string" && /^-?\d+$/.test(value))) return BigInt(value);
    const number = toNumber(value);
    return Number.isSafeInteger(number) ? number : undefined;
}

function toMicroseconds(value: Value): bigint | undefined {
    if (value instanceof Date) return Number.isNaN(value.getTime()) ? undefined : BigInt(value.getTime()) * 1000n;

    const match = typeof value === "string" && TIMESTAMP.exec(value);
    if (!match) return undefined;
    // JavaScript would read a time without a zone as local, and February 30 as a day in March.
    const [, day, time = "00:00", zone = "Z"] = match;
    return new Date(day).toJSON()?.startsWith(day) ? toMicroseconds(new Date(`${day}T${time}${zone}`)) : undefined;
}

function isMissing(value: Value): boolean {
    return value === undefined || value === null || value === "" || Number.isNaN(value);
}

function isScalar(value: Value): boolean {
    return ["string", "number", "bigint", "boolean"].includes(typeof value) && !Number.isNaN(value);
}

function isList(value: Value): value is ArrayLike<Value> & object {
    return Array.isArray(value) || ArrayBuffer.isView(value);
}
