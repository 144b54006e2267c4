import { describe } from "../errors.js";
import type { Reject, Span, Value } from "./examples.js";

/** The unit that gets a tag. Its offsets count code points. */
export interface Word {
    /** The position of its first token. */
    token: number;
    start: number;
    end: number;
}

const JOINING = String.raw`(?![\u{E00}-\u{EFF}\u{3000}-\u{9FFF}\u{F900}-\u{FAFF}\u{20000}-\u{3FFFF}])[\p{L}\p{Nd}\p{M}]`;
const PIECE = new RegExp(String.raw`(?:${JOINING})+|\P{White_Space}\p{M}*`, "gu");
const COMPOUND = new RegExp(
    String.raw`[@#$]?(?:${JOINING})+(?:[!-&(-/:-@\[-\x60{-~]+(?:${JOINING})+)*|\P{White_Space}\p{M}*`,
    "gu",
);
const ONE_WORD = new RegExp(`^(?:${JOINING}){2}$`, "u");

/** Returns whether the end of one text and the start of another continue a word. */
export function areOneWord(before: string, after: string): boolean {
    return ONE_WORD.test(`${[...before.slice(-2)].at(-1) ?? ""}${[...after.slice(0, 2)][0] ?? ""}`);
}

/**
 * Groups a text's tokens into words. The tokenizer has no offsets, but a token begins at a position exactly if the
 * tokens of the text before it are the first ones of the whole text.
 */
export function findWords(
    text: string,
    ids: number[],
    tokenize: (text: string) => number[],
    joinsCompounds: boolean,
): Word[] {
    const countBefore = (position: number) => {
        const before = tokenize(text.slice(0, position));
        return before.every((id, i) => id === ids[i]) ? before.length : undefined;
    };

    const words: Word[] = [];
    let [position, offset] = [0, 0];
    for (const { 0: piece, index } of text.matchAll(joinsCompounds ? COMPOUND : PIECE)) {
        const start = offset + lengthOf(text.slice(position, index));
        // The space before a word may be a token of its own, or a part of the word's first token.
        let token = countBefore(index);
        if (position < index) token ??= countBefore(index - 1) ?? countBefore(position);
        const isAdjacent = position === index;
        [position, offset] = [index + piece.length, start + lengthOf(piece)];

        const last = words.at(-1);
        if (last && (token === undefined || (isAdjacent && token === countBefore(position)))) {
            if (token === ids.length) break;
            last.end = offset;
            continue;
        }

        // A normalizer may have removed all characters of the previous piece.
        if (last?.token === token) words.pop();
        if (token === ids.length) break;
        words.push({ token: token ?? 0, start, end: offset });
    }
    return words;
}

/** Returns the tag index of each labeled token. */
export function labelWords(words: Word[], spans: Span[], tags: string[], reject: Reject): Map<number, number> {
    const outside = tags.indexOf("O");
    const named = tags.map((tag) =>
        /^[BIESLU]-./su.test(tag)
            ? tag.replace(/^L/, "E").replace(/^U/, "S")
            : tag === "O"
              ? tag
              : `${outside < 0 ? "S" : "I"}-${tag}`,
    );
    const indexOf = (prefixes: string, label: string) =>
        [...prefixes].map((prefix) => named.indexOf(`${prefix}-${label}`)).find((index) => index >= 0) ??
        reject(`spans with a label of the tags ${tags.join(", ")}`, describe(label));

    const labels = new Map(outside < 0 ? [] : words.map((word) => [word.token, outside]));
    let free = words;
    for (const { start, end, label } of spans) {
        const only = indexOf("SBIE", label);
        const own = free.filter((word) => word.start < end && word.end > start);
        free = free.filter((word) => word.start >= end);
        for (const [i, word] of own.entries()) {
            const prefixes = i === 0 ? "BISE" : i === own.length - 1 ? "EIBS" : "IBSE";
            labels.set(word.token, own.length === 1 ? only : indexOf(prefixes, label));
        }
    }
    return labels;
}

/** Returns the sorted spans of a list of objects or triples, which may be JSON text. */
export function readSpans(value: Value, text: string, reject: Reject): Span[] {
    const items = typeof value === "string" ? parse(value) : value;
    const spans = Array.isArray(items) ? items.map(toSpan) : [undefined];
    if (!spans.every((span) => span !== undefined))
        return reject("a list of spans with start, end and label", describe(value));

    const letters = [...text];
    let previous = 0;
    for (const span of spans.sort((a, b) => a.start - b.start)) {
        if (span.start < previous || span.end <= span.start || span.end > letters.length)
            reject(`spans that do not overlap, within the text's ${letters.length} code points`, JSON.stringify(span));
        if (span.text != null && span.text !== letters.slice(span.start, span.end).join(""))
            reject("a span whose offsets, in code points, cover its text", JSON.stringify(span));
        previous = span.end;
    }
    return spans;
}

function toSpan(item: unknown): Span | undefined {
    // doccano and Label Studio have their own names for the keys.
    const given = (
        Array.isArray(item) && item.length === 3 ? { start: item[0], end: item[1], label: item[2] } : (item ?? {})
    ) as Record<string, unknown>;
    const label = Array.isArray(given.labels) && given.labels.length === 1 ? given.labels[0] : undefined;
    const span = { start: given.start_offset, end: given.end_offset, label, ...given } as Span;
    return Number.isInteger(span.start) && Number.isInteger(span.end) && typeof span.label === "string"
        ? span
        : undefined;
}

function parse(json: string): unknown {
    try {
        return JSON.parse(json);
    } catch {
        return undefined;
    }
}

function lengthOf(text: string): number {
    return [...text].length;
}
