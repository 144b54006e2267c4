import { type Config, compilePattern, stepsOf, trim, unsupported, WORD_CHARACTERS } from "./config.js";
import { createNormalizer, type Normalizer } from "./normalizers.js";
import { createSplitter, type Splitter } from "./pre-tokenizers.js";
import { createSubwordModel } from "./subwords.js";

// The cluster's tokenizer reads no further either.
const MAX_CHARACTERS = 1 << 18;

/** Splits a text into the IDs of added tokens and the text between them. */
type AddedTokenSplitter = (text: string) => (string | number)[];

/** A special token's ID or one of a pair's two texts, and the type of its tokens. */
type PairPiece = [content: number | "A" | "B", type: number];

/**
 * Converts text to token IDs as Hugging Face's Python `tokenizers` does. The subword models are those of
 * @huggingface/tokenizers. Its normalizers and pre-tokenizers give other IDs for much non-English text.
 */
export class Tokenizer {
    private readonly normalize: Normalizer;
    private readonly splitRaw: AddedTokenSplitter;
    private readonly splitNormalized: AddedTokenSplitter;
    private readonly splitWords: Splitter;
    private readonly encodeWord: (word: string) => number[];
    private readonly postProcessors: Config[];
    /** The special tokens before and after every text. */
    readonly prefix: number[] = [];
    readonly suffix: number[] = [];

    constructor(file: Config) {
        const added: Config[] = file.added_tokens ?? [];
        this.normalize = createNormalizer(file.normalizer);
        this.splitRaw = addedTokenSplitter(
            added.filter((token) => !token.normalized),
            (text) => text,
        );
        this.splitNormalized = addedTokenSplitter(
            added.filter((token) => token.normalized),
            this.normalize,
        );
        this.splitWords = createSplitter(file.pre_tokenizer);
        this.encodeWord = createSubwordModel(file.model);

        this.postProcessors = stepsOf(file.post_processor, "processors");
        for (const [prefix, suffix] of this.postProcessors.map(specialTokens)) {
            this.prefix.unshift(...prefix);
            this.suffix.push(...suffix);
        }
    }

    /** Returns at most `maxTokens` IDs, including the special tokens. The end of a longer text is dropped. */
    encode(text: string, maxTokens: number): number[] {
        return this.prefix.concat(
            this.encodePlain(text, maxTokens - this.prefix.length - this.suffix.length),
            this.suffix,
        );
    }

    /** Like `encode`, but adds no special tokens. */
    encodePlain(text: string, maxTokens: number): number[] {
        const ids: number[] = [];
        for (const id of this.tokens(text.slice(0, MAX_CHARACTERS).replace(/\p{Cs}/gu, "\uFFFD"))) {
            if (ids.length >= maxTokens) break;
            ids.push(id);
        }
        return ids;
    }

    /** Joins two texts. Each gets half the room, and what the other leaves; an odd token goes to the longer. */
    encodePair(first: string, second: string, maxTokens: number): { ids: number[]; typeIds: number[] } {
        const template = pairTemplate(this.postProcessors.find((step) => step.type !== "ByteLevel"));
        const room = maxTokens - (template.length - 2);
        const texts = { A: this.encodePlain(first, Infinity), B: this.encodePlain(second, Infinity) };
        const [shorter, longer] = texts.A.length > texts.B.length ? [texts.B, texts.A] : [texts.A, texts.B];
        shorter.splice(Math.floor(room / 2));
        longer.splice(room - shorter.length);

        const parts = template.map(([content]) => (typeof content === "number" ? [content] : texts[content]));
        return { ids: parts.flat(), typeIds: parts.flatMap((ids, i) => ids.map(() => template[i][1])) };
    }

    private *tokens(text: string): Generator<number> {
        const segments = this.splitRaw(text).flatMap((segment) =>
            typeof segment === "number" ? segment : this.splitNormalized(this.normalize(segment)),
        );
        for (const [i, segment] of segments.entries()) {
            if (typeof segment === "number") yield segment;
            else for (const word of this.splitWords(segment, i === 0)) yield* this.encodeWord(word);
        }
    }
}

function addedTokenSplitter(tokens: Config[], normalize: Normalizer): AddedTokenSplitter {
    const byContent = new Map(tokens.map((token) => [normalize(token.content), token]));
    const longestFirst = [...byContent.keys()].filter(Boolean).sort((a, b) => b.length - a.length);
    const pattern = new RegExp(
        longestFirst.map((content) => compilePattern({ String: content }).source).join("|") || "(?!)",
        "gu",
    );
    // Without the lookbehind, the V8 of Node.js 26 misses a last letter that is a surrogate pair.
    const endsWord = new RegExp(`(?<=[${WORD_CHARACTERS}])$`, "u");
    const startsWord = new RegExp(`^[${WORD_CHARACTERS}]`, "u");

    return (text) => {
        const segments: (string | number)[] = [];
        let covered = 0;
        for (const { 0: content, index } of text.matchAll(pattern)) {
            const token = byContent.get(content) as Config;
            const rest = text.slice(index + content.length);
            if (
                token.single_word &&
                (endsWord.test(text.slice(Math.max(0, index - 2), index)) || startsWord.test(rest))
            )
                continue;

            segments.push(trim(text.slice(covered, index), false, token.lstrip), token.id);
            covered = text.length - trim(rest, token.rstrip, false).length;
        }
        return [...segments, text.slice(covered)].filter((segment) => segment !== "");
    };
}

function pairTemplate(step: Config | undefined): PairPiece[] {
    const typed = (type: number, ...contents: PairPiece[0][]) => contents.map((content): PairPiece => [content, type]);
    if (!step) return [...typed(0, "A"), ...typed(1, "B")];
    if (step.type === "TemplateProcessing") {
        return (step.pair as Config[]).flatMap(({ Sequence: text, SpecialToken: token }) =>
            text ? typed(text.type_id, text.id) : typed(token.type_id, ...step.special_tokens[token.id].ids),
        );
    }

    const [start, end] = [step.cls[1], step.sep[1]];
    return step.type === "BertProcessing"
        ? [...typed(0, start, "A", end), ...typed(1, "B", end)]
        : typed(0, start, "A", end, end, "B", end);
}

function specialTokens(step: Config): [number[], number[]] {
    if (step.type === "ByteLevel") return [[], []];
    if (step.type === "BertProcessing" || step.type === "RobertaProcessing") return [[step.cls[1]], [step.sep[1]]];
    if (step.type !== "TemplateProcessing") unsupported("post-processor", step.type);

    const template: Config[] = step.single;
    const text = template.findIndex((piece) => piece.Sequence);
    const idsOf = (pieces: Config[]) => pieces.flatMap((piece) => step.special_tokens[piece.SpecialToken.id].ids);
    return [idsOf(template.slice(0, text)), idsOf(template.slice(text + 1))];
}
