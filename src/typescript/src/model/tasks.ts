import { describe } from "../errors.js";
import type { TextInput, TokenEncoding } from "../protocol/messages.js";
import { strip } from "../text/config.js";
import type { Tokenizer } from "../text/tokenizer.js";
import type { Reject, Value } from "./examples.js";
import { areOneWord, findWords, labelWords, readSpans } from "./spans.js";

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
function readText(input: TextInput, { value, reject }: Cell, isOptional?: boolean): string {
    const isMissing = value === null || (value === undefined && input.optional);
    const text = isOptional && isMissing ? "" : value;
    const prompted = typeof text === "string" ? (input.prompt ?? "") + text : reject("a string", describe(value));
    return input.strip ? strip(prompted) : prompted;
}

/** Returns the tokens of a plain text. The prompt of a causal language model gets its start token only once. */
export function encodeText(input: TextInput, tokenizer: Tokenizer, cell: Cell): number[] {
    const text = readText(input, cell, input.optional);
    const own = input.encoding?.type === "causal_lm" ? tokenizer.encodePlain(text, input.maxTokens) : [];
    return tokenizer.prefix.length > 0 && startsWith(own, tokenizer.prefix)
        ? own
        : tokenizer.encode(text, input.maxTokens);
}

function startsWith(ids: number[], first: number[]): boolean {
    return first.every((id, i) => id === ids[i]);
}

function encodeSpans(
    input: TextInput,
    { tags = [], joinsCompounds }: TokenEncoding,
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
        findWords(text, own, tokenize, joinsCompounds ?? false),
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
    const prompt = cells.length > 1 ? readText(input, cells[0], true) : "";
    const completion = readText(input, cells[cells.length - 1]);
    const tokenize = (text: string) => tokenizer.encodePlain(text, input.maxTokens);

    // On its own, a completion would get the space that SentencePiece puts before every text.
    const after = (before: string) => {
        const [own, both] = [tokenize(before), tokenize(before + completion)];
        return startsWith(both, own) ? both.slice(own.length) : undefined;
    };
    const learned =
        (areOneWord(prompt, completion) ? undefined : (after(prompt) ?? after("\n"))) ?? tokenize(completion);

    // The prompt is tokenized on its own, because that is how the model sees it when it generates.
    const own = tokenize(prompt);
    const given = startsWith(own.length > 0 ? own : learned, tokenizer.prefix) ? own : tokenizer.prefix.concat(own);
    const end = tokenize(completion.trimEnd()).at(-1) === endId ? [] : (endId ?? []);
    const ids = given.concat(learned, end).slice(0, input.maxTokens);
    const ignored = Math.max(tokenizer.prefix.length, given.length);
    return { ids, labels: ids.map((id, i) => (i < ignored ? IGNORED_LABEL : id)), typeIds: ids.map(() => 0) };
}
