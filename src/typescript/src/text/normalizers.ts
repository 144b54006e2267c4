import { bufferOf, fromUtf8, toUtf8 } from "../encoding/bytes.js";
import { type Config, compilePattern, stepsOf, trim, unsupported } from "./config.js";

export type Normalizer = (text: string) => string;

const IDEOGRAPH =
    /[\u3400-\u4DBF\u4E00-\u9FFF\uF900-\uFAFF\u{20000}-\u{2A6DF}\u{2A700}-\u{2B81F}\u{2B920}-\u{2CEAF}\u{2F800}-\u{2FA1F}]/gu;
const CONTROL = /(?![\t\n\r])[\p{Cc}\p{Cf}\p{Co}\uFFFD]/gu;
// React Native has no Intl.Segmenter. Only the short graphemes that a character map looks up must be exact.
const GRAPHEME =
    /\r\n|(?!\u200C|\u200D)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|.(?:\p{Grapheme_Extend}|\p{Mc}|\p{Emoji_Modifier}|\u200D|\u0E33|\u0EB3)*/gsu;
const MAX_GRAPHEME_BYTES = 5;

export function createNormalizer(component?: Config): Normalizer {
    const steps = stepsOf(component, "normalizers").map(createStep);
    return (text) => steps.reduce((result, step) => result && step(result), text);
}

function createStep(step: Config): Normalizer {
    switch (step.type) {
        case "BertNormalizer":
            return bert(step);
        case "Lowercase":
            return lowercase;
        case "NFC":
        case "NFD":
        case "NFKC":
        case "NFKD":
            return (text) => text.normalize(step.type);
        case "StripAccents":
            return (text) => text.replace(/\p{M}/gu, "");
        case "Strip":
            return (text) => trim(text, step.strip_left, step.strip_right);
        case "Prepend":
            return (text) => step.prepend + text;
        case "Replace": {
            const pattern = compilePattern(step.pattern);
            return (text) => text.replace(pattern, () => step.content);
        }
        case "Precompiled":
            return step.precompiled_charsmap
                ? characterMap(toUtf8(atob(step.precompiled_charsmap), true))
                : (text) => text;
        default:
            return unsupported("normalizer", step.type);
    }
}

function bert(step: Config): Normalizer {
    const isUncased = step.lowercase ?? true;
    return (original) => {
        let text = original;
        if (step.clean_text ?? true) text = text.replace(CONTROL, "").replace(/\p{White_Space}/gu, " ");
        if (step.handle_chinese_chars ?? true) text = text.replace(IDEOGRAPH, " $& ");
        if (step.strip_accents ?? isUncased) text = text.normalize("NFD").replace(/\p{Mn}/gu, "");
        return isUncased ? lowercase(text) : text;
    };
}

/** Hugging Face lowercases character by character, so a word never gets a final sigma. */
function lowercase(text: string): string {
    return text.replace(/Σ/g, "σ").toLowerCase();
}

/** SentencePiece's rules: a double-array trie over UTF-8, followed by zero-terminated replacements. */
function characterMap(map: Uint8Array): Normalizer {
    const end = 4 + new DataView(map.buffer, map.byteOffset).getUint32(0, true);
    const trie = new Uint32Array(bufferOf(map.subarray(4, end)));
    const offsetOf = (unit: number) => (unit >>> 10) << ((unit & 0x200) >> 6);

    const find = (text: string): string | undefined => {
        const key = toUtf8(text);
        if (key.length > MAX_GRAPHEME_BYTES) return undefined;

        let position = offsetOf(trie[0]);
        for (const label of key) {
            const unit = trie[position ^ label];
            if (label === 0 || (unit & 0x800000ff) !== label) break;
            position ^= label ^ offsetOf(unit);
            if (unit & 0x100) {
                const start = end + (trie[position] & 0x7fffffff);
                return fromUtf8(map.subarray(start, map.indexOf(0, start)));
            }
        }
        return undefined;
    };
    return (text) =>
        text.replace(
            GRAPHEME,
            (grapheme) => find(grapheme) ?? Array.from(grapheme, (character) => find(character) ?? character).join(""),
        );
}
