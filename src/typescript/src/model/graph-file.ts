import { concat, fromUtf8, toUtf8 } from "../encoding/bytes.js";
import { DeclinedError } from "../errors.js";

// Field numbers of onnx.proto.
const MODEL_GRAPH = 7;
const GRAPH_NODE = 1;
const GRAPH_INITIALIZER = 5;
const TENSOR = { rawData: 9, externalData: 13, dataLocation: 14 };
const ENTRY = { key: 1, value: 2 };
const NODE = { input: 1, output: 2, operator: 4, attribute: 5, docString: 6 };
const ATTRIBUTE = { name: 1, text: 4 };

const VARINT = 0;
const LENGTH_DELIMITED = 2;

interface Field {
    number: number;
    value: Uint8Array;
    /** The whole field, with its tag. */
    encoded: Uint8Array;
}

// The length and value "NONE", with a two-byte length so that it is as long as "LOWER".
const NONE = [0x84, 0x00, ...toUtf8("NONE")];

export function containsText(file: Uint8Array, text: string): boolean {
    const pattern = toUtf8(text);
    for (let start = file.indexOf(pattern[0]); start >= 0; start = file.indexOf(pattern[0], start + 1)) {
        if (pattern.every((byte, i) => file[start + i] === byte)) return true;
    }
    return false;
}

/**
 * In the locale C, the cluster's StringNormalizer lowercases only ASCII, whereas WebAssembly's lowercases all of Unicode.
 * Disables such nodes in place, and returns the inputs whose ASCII letters the caller must lowercase instead.
 */
export function takeOverLowercasing(model: Uint8Array): Set<string> {
    const inputs = new Set<string>();
    if (!containsText(model, "StringNormalizer")) return inputs;

    const nodes = fields(fields(model, MODEL_GRAPH)[0], GRAPH_NODE);
    const producers = new Map(
        nodes.flatMap((node) => fields(node, NODE.output).map((output) => [fromUtf8(output), node] as const)),
    );
    for (const node of nodes.filter((node) => text(node, NODE.operator) === "StringNormalizer")) {
        const attributes = new Map(
            fields(node, NODE.attribute).map((attribute) => [
                text(attribute, ATTRIBUTE.name),
                fields(attribute, ATTRIBUTE.text)[0],
            ]),
        );
        const [action, locale] = [attributes.get("case_change_action"), attributes.get("locale")];
        if (!action || !locale || fromUtf8(action) !== "LOWER" || fromUtf8(locale) !== "C") continue;

        inputs.add(sourceOf(node, producers));
        model.set(NONE, action.byteOffset - model.byteOffset - 1);
    }
    return inputs;
}

/** Returns a copy of a model that drops nothing, so that two runs can be compared. */
export function disableDropout(model: Uint8Array): Uint8Array {
    const copy = new Uint8Array(model);
    for (const node of fields(fields(copy, MODEL_GRAPH)[0], GRAPH_NODE)) {
        if (text(node, NODE.operator) !== "Dropout") continue;

        // Retagging the input `training_mode` as a comment removes it without changing any length.
        const trainingMode = parse(node).filter(({ number }) => number === NODE.input)[2];
        trainingMode?.encoded.set([8 * NODE.docString + LENGTH_DELIMITED]);
    }
    return copy;
}

/** Returns a copy of a model whose initializers contain their external data. */
export function inlineExternalData(model: Uint8Array, files: { path: string; data: Uint8Array }[]): Uint8Array {
    const inline = (tensor: Uint8Array): Uint8Array[] => {
        const entries = new Map(
            fields(tensor, TENSOR.externalData).map((entry) => [text(entry, ENTRY.key), text(entry, ENTRY.value)]),
        );
        if (entries.size === 0) return [tensor];

        const file = files.find(({ path }) => path === entries.get("location"));
        if (!file) throw new DeclinedError(`The job's graph needs the unlisted file ${entries.get("location")}.`);

        const start = Number(entries.get("offset") ?? 0);
        const data = file.data.subarray(start, start + Number(entries.get("length") ?? file.data.length));
        const kept = parse(tensor).filter(
            ({ number }) => number !== TENSOR.externalData && number !== TENSOR.dataLocation,
        );
        return [...kept.map(({ encoded }) => encoded), ...encode(TENSOR.rawData, [data])];
    };
    return concat(rewrite(model, MODEL_GRAPH, (graph) => rewrite(graph, GRAPH_INITIALIZER, inline)));
}

function sourceOf(node: Uint8Array, producers: Map<string, Uint8Array>): string {
    const name = text(node, NODE.input);
    const producer = producers.get(name);
    if (!producer) return name;

    const operator = text(producer, NODE.operator);
    if (operator === "Reshape" || operator === "Identity") return sourceOf(producer, producers);
    throw new DeclinedError(
        `The graph lowercases the result of ${operator}, which this runtime may do differently from the cluster.`,
    );
}

function text(message: Uint8Array, field: number): string {
    return fromUtf8(fields(message, field)[0]);
}

/** Replaces each value of a length-delimited field. The result is a list of parts, so that weights are copied only once. */
function rewrite(message: Uint8Array, field: number, replace: (value: Uint8Array) => Uint8Array[]): Uint8Array[] {
    return parse(message).flatMap(({ number, value, encoded }) =>
        number === field ? encode(field, replace(value)) : encoded,
    );
}

function encode(field: number, parts: Uint8Array[]): Uint8Array[] {
    const varint = (value: number): number[] =>
        value < 128 ? [value] : [128 + (value % 128), ...varint(Math.floor(value / 128))];
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    return [Uint8Array.from([...varint(8 * field + LENGTH_DELIMITED), ...varint(length)]), ...parts];
}

/** Returns the values of a protobuf message's length-delimited field. */
function fields(message: Uint8Array, field: number): Uint8Array[] {
    return parse(message).flatMap(({ number, value }) => (number === field ? [value] : []));
}

function parse(message: Uint8Array): Field[] {
    let position = 0;
    const varint = (): number => {
        const byte = message[position++];
        return byte >= 128 ? byte - 128 + 128 * varint() : byte;
    };

    const parsed: Field[] = [];
    while (position < message.length) {
        const start = position;
        const tag = varint();
        const wireType = tag & 7;
        if (wireType === VARINT) varint();

        const length = wireType === VARINT ? 0 : wireType === LENGTH_DELIMITED ? varint() : wireType === 1 ? 8 : 4;
        const value = message.subarray(position, position + length);
        position += length;
        parsed.push({ number: tag >> 3, value, encoded: message.subarray(start, position) });
    }
    return parsed;
}
