import { BPE, Unigram, WordPiece } from "@huggingface/tokenizers";
import { toUtf8 } from "../encoding/bytes.js";
import { type Config, unsupported } from "./config.js";

/** Returns a function from a word to its token IDs. */
export function createSubwordModel(config: Config): (word: string) => number[] {
    // Files from early versions of the format have no type.
    const type = config.type ?? (config.merges ? "BPE" : Array.isArray(config.vocab) ? "Unigram" : "WordPiece");
    if (type === "Unigram") return unigram(config);
    if (type !== "BPE" && type !== "WordPiece") unsupported("model", type);
    if (type === "BPE" && config.continuing_subword_prefix) unsupported("BPE option", "continuing_subword_prefix");

    const { vocab, merges, ignore_merges } = config;
    const model =
        type === "BPE"
            ? new BPE({ ...config, type, vocab, merges, ignore_merges })
            : new WordPiece({ continuing_subword_prefix: "##", ...config, type, vocab });
    return (word) => model([word]).map((token) => model.tokens_to_ids.get(token) as number);
}

/** Adds the byte fallback that the library's Unigram lacks. */
function unigram(config: Config): (word: string) => number[] {
    const model = new Unigram({ ...config, type: "Unigram", vocab: config.vocab }, "");
    const ids: Map<string, number> = model.tokens_to_ids;
    const idOf = (piece: string): number => ids.get(piece) ?? config.unk_id;

    return (word) => {
        const runs: { id: number; text: string }[] = [];
        for (const text of model.tokenize(word)) {
            const last = runs[runs.length - 1];
            if (idOf(text) === config.unk_id && last?.id === config.unk_id) last.text += text;
            else runs.push({ id: idOf(text), text });
        }

        return runs.flatMap(({ id, text }) => {
            if (id !== config.unk_id || !config.byte_fallback) return id;
            const bytes = Array.from(toUtf8(text), (byte) =>
                idOf(`<0x${byte.toString(16).toUpperCase().padStart(2, "0")}>`),
            );
            return bytes.includes(id) ? id : bytes;
        });
    };
}
