import { ReplaceNormalizer } from "@huggingface/tokenizers";
import { DeclinedError } from "../errors.js";

// biome-ignore lint/suspicious/noExplicitAny: the fields of a tokenizer.json component depend on its type, and the cluster has validated them.
export type Config = Record<string, any>;

export const WORD_CHARACTERS = "\\p{Alphabetic}\\p{M}\\p{Nd}\\p{Pc}\\u200C\\u200D";

/** Flattens a component that may be absent or a sequence. */
export function stepsOf(component: Config | undefined, key: string): Config[] {
    if (!component) return [];
    return component.type === "Sequence" ? component[key].flatMap((step: Config) => stepsOf(step, key)) : [component];
}

/** The library translates Oniguruma's syntax, but exposes the result only through its components. */
export function compilePattern(pattern: Config): RegExp {
    return (
        new ReplaceNormalizer({ type: "Replace", pattern, content: "" }).pattern ??
        unsupported("pattern", JSON.stringify(pattern))
    );
}

export function unsupported(component: string, type: string): never {
    throw new DeclinedError(`The tokenizer's ${component} '${type}' is not supported by @orleansml/device.`);
}

/** JavaScript's `trim` has another definition of white space. */
export function trim(text: string, left: boolean, right: boolean, space = /\p{White_Space}/u): string {
    let [start, end] = [0, text.length];
    while (left && start < end && space.test(text[start])) start++;
    while (right && start < end && space.test(text[end - 1])) end--;
    return text.slice(start, end);
}

/** Removes what Python's `str.strip` does. */
export function strip(text: string): string {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: Python counts these separators as white space.
    return trim(text, true, true, /[\p{White_Space}\x1c-\x1f]/u);
}
