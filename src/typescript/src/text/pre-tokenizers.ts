import { ByteLevelPreTokenizer } from "@huggingface/tokenizers";
import { type Config, compilePattern, stepsOf, unsupported, WORD_CHARACTERS } from "./config.js";

/** Splits a part of a text into words. `isFirst` says whether the part begins the text. */
export type Splitter = (text: string, isFirst: boolean) => string[];

const WHITE_SPACE = /\p{White_Space}/gu;
const PUNCTUATION = /[\p{P}!-/:-@[-`{-~]/gu;
const GPT2_WORDS = "'s|'t|'re|'ve|'m|'ll|'d| ?\\p{L}+| ?\\p{N}+| ?[^\\s\\p{L}\\p{N}]+|\\s+(?!\\S)|\\s+";

/** Whether two adjacent segments form one word, given which of them are delimiters. */
const JOINS: Record<string, (left: boolean, right: boolean) => boolean> = {
    Removed: () => false,
    Isolated: () => false,
    MergedWithPrevious: (left, right) => !left && right,
    MergedWithNext: (left, right) => left && !right,
    Contiguous: (left, right) => left === right,
};

export function createSplitter(component?: Config): Splitter {
    return chain(stepsOf(component, "pretokenizers").map(createStep));
}

function chain(steps: Splitter[]): Splitter {
    return (text, isFirst) =>
        steps.reduce((words, step) => words.flatMap((word, i) => step(word, isFirst && i === 0)), [text]);
}

function createStep(step: Config): Splitter {
    switch (step.type) {
        case "BertPreTokenizer":
            return chain([split(WHITE_SPACE, "Removed"), split(PUNCTUATION, "Isolated")]);
        case "WhitespaceSplit":
            return split(WHITE_SPACE, "Removed");
        case "Whitespace":
            return split(
                new RegExp(`[${WORD_CHARACTERS}]+|[^${WORD_CHARACTERS}\\p{White_Space}]+`, "gu"),
                "Removed",
                true,
            );
        case "Punctuation":
            return split(PUNCTUATION, step.behavior ?? "Isolated");
        case "Digits":
            return split(/\p{N}/gu, step.individual_digits ? "Isolated" : "Contiguous");
        case "Split":
            return split(compilePattern(step.pattern), step.behavior, step.invert);
        case "ByteLevel":
            return byteLevel(step);
        case "Metaspace":
            return metaspace(step);
        default:
            return unsupported("pre-tokenizer", step.type);
    }
}

function byteLevel(step: Config): Splitter {
    const splitter = new ByteLevelPreTokenizer({
        ...step,
        type: "ByteLevel",
        add_prefix_space: step.add_prefix_space ?? true,
    });
    splitter.pattern = compilePattern({ Regex: GPT2_WORDS });
    return (text) => splitter.pre_tokenize_text(text);
}

function metaspace(step: Config): Splitter {
    const space: string = step.replacement;
    const scheme = step.add_prefix_space === false ? "never" : (step.prepend_scheme ?? "always");
    const words = chain(step.split === false ? [] : [split(compilePattern({ String: space }), "MergedWithNext")]);

    return (text, isFirst) => {
        const replaced = text.split(" ").join(space);
        const needsPrefix = (scheme === "always" || (scheme === "first" && isFirst)) && !replaced.startsWith(space);
        return words(needsPrefix ? space + replaced : replaced, isFirst);
    };
}

function split(pattern: RegExp, behavior: string, invert = false): Splitter {
    const joins = JOINS[behavior] ?? unsupported("split behavior", behavior);

    return (text) => {
        const words: string[] = [];
        let previous: boolean | undefined;
        const add = (segment: string, isDelimiter: boolean) => {
            if (previous !== undefined && joins(previous, isDelimiter)) words[words.length - 1] += segment;
            else if (!isDelimiter || behavior !== "Removed") words.push(segment);
            previous = isDelimiter;
        };

        let covered = 0;
        for (const match of text.matchAll(pattern)) {
            if (match.index > covered) add(text.slice(covered, match.index), invert);
            add(match[0], !invert);
            covered = match.index + match[0].length;
        }
        if (covered < text.length) add(text.slice(covered), invert);
        return words.filter((word) => word !== "");
    };
}
