import { describe } from "../errors.js";
import type { TextInput, TokenEncoding } from "../protocol/messages.js";
import { strip } from "../text/config.js";
import type { Tokenizer } from "../text/tokenizer.js";
import type { Reject, Value } from "./examples.js";
import { findWords, labelWords, readSpans } from "./spans.js";

export const IGNORED_LABEL = -100;
const RELEVANCE_SCALE = 1_000_000;

/** One example, without padding. The labels of a pair of texts have their own length. */
export interface EncodedTokens {
    ids: number[];
    labels: number[];
    typeIds: number[];
}

/** An example's value in one column, which is null if it is missing. */
export interface Cell {
    value: Value;
    reject: Reject;
}

/** Converts the cells of `encoding.columns` to a task's tokens and labels. */
type TaskEncoder = (input: TextInput, encoding: TokenEncoding, tokenizer: Tokenizer, cells: Cell[]) => EncodedTokens;

export const TASK_ENCODERS = new Map<string, TaskEncoder>([
    ["causal_lm", encodeCausalLm],
    ["token_classification", encodeSpans],
    ["reranking", encodeReranking],
    ["text_embedding", encodeTextEmbedding],
]);

/** Returns the columns that are encoded for the inference graph; undefined if it takes a plain text. */
export function predictionColumns({ type, columns }: TokenEncoding): string[] | undefined {
    return type === "reranking" ? columns.slice(0, 2) : undefined;
}

/** Returns the text that the tokenizer reads. */
export function readText(input: TextInput, { value, reject }: Cell, isOptional?: boolean): string {
    const text = isOptional && value === null ? "" : value;
    const prompted = typeof text === "string" ? (input.prompt ?? "") + text : reject("a string", describe(value));
    return input.strip ? strip(prompted) : prompted;
}

function encodeSpans(
    input: TextInput,
    { tags = [] }: TokenEncoding,
    tokenizer: Tokenizer,
    cells: Cell[],
): EncodedTokens {
    const [{ value, reject }, spans] = cells;
    const { prefix, suffix } = tokenizer;
    const text = typeof value === "string" ? value : value === null ? "" : reject("a string", describe(value));
    const tokenize = (part: string) =>
        tokenizer.encodePlain(
            readText(input, { value: part, reject }),
            input.maxTokens - prefix.length - suffix.length,
        );

    const own = tokenize(text);
    const tagged = labelWords(
        findWords(text, own, tokenize),
        readSpans(spans.value, text, spans.reject),
        tags,
        spans.reject,
    );
    const ids = prefix.concat(own, suffix);
    return {
        ids,
        labels: ids.map((_, i) => tagged.get(i - prefix.length) ?? IGNORED_LABEL),
        typeIds: ids.map(() => 0),
    };
}

function encodeReranking(input: TextInput, _: TokenEncoding, tokenizer: Tokenizer, cells: Cell[]): EncodedTokens {
    const [query, passage, ...relevances] = cells;
    const labels = relevances.map(({ value, reject }) =>
        typeof value === "boolean" ||
        ((typeof value === "number" || typeof value === "bigint") && value >= 0 && value <= 1)
            ? Math.round(Number(value) * RELEVANCE_SCALE)
            : reject("true, false or a number from 0 to 1", describe(value)),
    );
    const [first, second] = [readText(input, query, true), readText({ ...input, prompt: "" }, passage, true)];
    return { ...tokenizer.encodePair(first, second, input.maxTokens), labels };
}

function encodeTextEmbedding(input: TextInput, _: TokenEncoding, tokenizer: Tokenizer, cells: Cell[]): EncodedTokens {
    const [ids, labels] = cells.map((cell) => tokenizer.encode(readText(input, cell), input.maxTokens));
    return { ids, labels, typeIds: ids.map(() => 0) };
}

function encodeCausalLm(
    input: TextInput,
    { endId }: TokenEncoding,
    tokenizer: Tokenizer,
    cells: Cell[],
): EncodedTokens {
    const tokenize = (cell: Cell, isOptional: boolean) =>
        tokenizer.encodePlain(readText(input, cell, isOptional), input.maxTokens);

    // The prompt is tokenized on its own, because that is how the model sees it when it generates.
    const given = tokenizer.prefix.concat(cells.length > 1 ? tokenize(cells[0], true) : []);
    const ids = given.concat(tokenize(cells[cells.length - 1], false), endId ?? []).slice(0, input.maxTokens);
    return { ids, labels: ids.map((id, i) => (i < given.length ? IGNORED_LABEL : id)), typeIds: ids.map(() => 0) };
}
