import { fromUtf8, toUtf8 } from "../common/bytes.js";
import { DeclinedError } from "../common/errors.js";

// Field numbers of onnx.proto.
const MODEL_GRAPH = 7;
const GRAPH_NODE = 1;
const NODE = { input: 1, output: 2, operator: 4, attribute: 5 };
const ATTRIBUTE = { name: 1, text: 4 };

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

/** Returns the values of a protobuf message's length-delimited field. */
function fields(message: Uint8Array, field: number): Uint8Array[] {
    let position = 0;
    const varint = (): number => {
        const byte = message[position++];
        return byte >= 128 ? byte - 128 + 128 * varint() : byte;
    };

    const values: Uint8Array[] = [];
    while (position < message.length) {
        const tag = varint();
        const wireType = tag & 7;
        if (wireType === 0) {
            varint();
            continue;
        }

        const length = wireType === 2 ? varint() : wireType === 1 ? 8 : 4;
        if (tag >> 3 === field) values.push(message.subarray(position, position + length));
        position += length;
    }
    return values;
}
