"""Writes tokenizers of each supported family, test texts, and the IDs that Hugging Face gives them."""

import json
import random
import struct
import sys
import unicodedata
from itertools import pairwise
from pathlib import Path
from typing import Any

from tokenizers import AddedToken, Regex, Tokenizer, models, processors, trainers
from tokenizers import normalizers as norm
from tokenizers import pre_tokenizers as pre

TEXTS = 10_000
MAX_TOKENS = 64
PAIR_TOKENS = 17
SPECIAL = ["<unk>", "<s>", "</s>", "<pad>"]
SAMPLES = (
    "The card hasn't arrived, I'LL wait... unbelievable!!! transfers £1,000.50 10000000 a@b.org #tag snake_case "
    "Café naïve Ångström Straße İstanbul ΟΔΟΣ Привет Việt e\u0301 a\u0323\u0307 q\u0307\u0323 \ufb01ne ½ x² \uff21 "
    "你好世界。 東京タワーです ｶﾞｷﾞ 한국어 \u1112\u1161\u11ab 𠮷野家 नमस्ते สวัสดี مرحبا \U0001d400\U0001d7d8 "
    "😀 👍🏽 👩\u200d💻 🇩🇪 ❤\ufe0f \0 \ufffd \u200b \xad \ufeff ▁ ## <s> </s> <mask> OrleansMl orleansml"
)
SEPARATORS = [" "] * 12 + ["", "", "  ", "   ", "\n", "\r\n", "\t", "\xa0", "\u3000", "\x85", "\x1c"]
QWEN = r"(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\r\n\p{L}\p{N}]?\p{L}+|\p{N}| ?[^\s\p{L}\p{N}]+[\r\n]*|\s*[\r\n]+|\s+(?!\S)|\s+"
CLIP = r"'s|'t|'re|'ve|'m|'ll|'d|[\p{L}]+|[\p{N}]|[^\s\p{L}\p{N}]+"


def generate_texts() -> list[str]:
    rng = random.Random(1)
    words = SAMPLES.split(" ")
    codes = [*range(0x3500), *range(0xF900, 0x12000), *range(0x1F300, 0x1FB00)]
    characters = [chr(c) for c in codes if unicodedata.category(chr(c)) != "Cn"]

    def word() -> str:
        common = rng.choice(words)
        rare = rng.choice(characters)
        return rng.choice([common, common, common.upper(), common[::-1], common[0] * rng.randrange(7), common + rare])

    def text(length: int) -> str:
        return "".join(rng.choice(SEPARATORS) + word() for _ in range(length)).removeprefix(" ")

    edges = ["", " ", "a" * 100, "a" * 101, "😀" * 99, "0" * 9001, " " * 5000 + "card", "你好" * 3000]
    return [text(rng.randrange(1, 12) if i % 500 != 499 else 1500) for i in range(TEXTS - len(edges))] + edges


def character_map() -> bytes:
    """Compiles some NFKC rules into SentencePiece's double-array trie, with a block of 256 units per node."""
    keys = [*SAMPLES, "\xa0", "\u3000", "e\u0301", "ｶﾞ"]
    rules = {key: unicodedata.normalize("NFKC", key) for key in keys if not unicodedata.is_normalized("NFKC", key)}
    rules |= {"\n": " ", "\r": " ", "\t": " ", "\u200b": " ", "\x1c": ""}
    units, replacements = [256 << 10] + [0] * 511, b""
    for key, replacement in rules.items():
        node = 0
        for label in key.encode():
            node ^= (units[node] >> 10) ^ label
            if not units[node]:
                units[node] = (node ^ len(units)) << 10 | label
                units += [0] * 256
        units[node] |= 1 << 8
        units[node ^ (units[node] >> 10)] = 1 << 31 | len(replacements)
        replacements += replacement.encode() + b"\0"
    return struct.pack(f"<{len(units) + 1}I", 4 * len(units), *units) + replacements


def assemble(model: Any, normalizers: list[Any], pre_tokenizers: list[Any]) -> Any:
    tokenizer = Tokenizer(model)
    tokenizer.normalizer = norm.Sequence(normalizers)
    tokenizer.pre_tokenizer = pre.Sequence(pre_tokenizers)
    tokenizer.post_processor = processors.TemplateProcessing(
        "<s> $A </s>", "<s> $A </s> </s>:1 $B:1 </s>:1", [("<s>", 1), ("</s>", 2)]
    )
    tokenizer.add_special_tokens(SPECIAL)
    return tokenizer


def families(corpus: list[str]) -> dict[str, Any]:
    # Only plain BPE training is deterministic, so the other vocabularies are derived from its result.
    def train(splitter: Any, alphabet: list[str]) -> tuple[list[str], list[tuple[str, str]]]:
        tokenizer = assemble(models.BPE(), [], [splitter])
        trainer = trainers.BpeTrainer(vocab_size=1500, initial_alphabet=alphabet, show_progress=False)
        tokenizer.train_from_iterator(corpus, trainer)
        model = json.loads(tokenizer.to_str())["model"]
        return list(model["vocab"]), [(left, right) for left, right in model["merges"]]

    def ids(tokens: list[str]) -> dict[str, int]:
        return {token: i for i, token in enumerate(dict.fromkeys(SPECIAL + tokens))}

    pieces, merges = train(pre.Metaspace(), [*unicodedata.normalize("NFD", SAMPLES.lower())])
    byte_pieces, byte_merges = train(pre.ByteLevel(), pre.ByteLevel.alphabet())
    fallback = ids(pieces + [f"<0x{value:02X}>" for value in range(256)])
    rng = random.Random(2)
    scores = [(piece, -rng.randrange(1 << 9, 1 << 12) / (1 << 8)) for piece in fallback]
    wordpiece = models.WordPiece(ids(pieces + [f"##{piece}" for piece in pieces]), unk_token="<unk>")
    llama = models.BPE(fallback, merges, unk_token="<unk>", fuse_unk=True, byte_fallback=True)
    clip = models.BPE(
        ids(byte_pieces + [f"{piece}</w>" for piece in byte_pieces]),
        [(left, right + end) for left, right in byte_merges for end in ("", "</w>")],
        end_of_word_suffix="</w>",
    )
    roberta = assemble(models.BPE(ids(byte_pieces), byte_merges), [], [pre.ByteLevel()])
    roberta.post_processor = processors.RobertaProcessing(("</s>", 2), ("<s>", 1))
    bert = assemble(wordpiece, [norm.BertNormalizer()], [pre.BertPreTokenizer()])
    bert.post_processor = processors.BertProcessing(("</s>", 2), ("<s>", 1))
    qwen = assemble(
        models.BPE(ids(byte_pieces), byte_merges, ignore_merges=True),
        [norm.NFC()],
        [pre.Split(Regex(QWEN), "isolated"), pre.ByteLevel(add_prefix_space=False, use_regex=False)],
    )
    qwen.post_processor = processors.ByteLevel()
    return {
        "bert": bert,
        "cased": assemble(wordpiece, [norm.NFKC()], [pre.Whitespace(), pre.Digits(), pre.Punctuation("contiguous")]),
        "roberta": roberta,
        "qwen": qwen,
        "clip": assemble(
            clip,
            [norm.NFC(), norm.Replace(Regex(r"\s+"), " "), norm.Lowercase()],
            [pre.Split(Regex(CLIP), "removed", invert=True), pre.ByteLevel(add_prefix_space=False)],
        ),
        "llama": assemble(llama, [norm.Prepend("▁"), norm.Replace(" ", "▁")], []),
        "mistral": assemble(llama, [], [pre.Metaspace(prepend_scheme="first", split=False)]),
        "xlm-roberta": assemble(
            models.Unigram(scores, 0, False),
            [norm.Precompiled(character_map()), norm.Strip(left=False), norm.Replace(Regex(" {2,}"), " ")],
            [pre.Metaspace()],
        ),
        "albert": assemble(
            models.Unigram(scores, 0, True),
            [norm.NFKD(), norm.StripAccents(), norm.Lowercase()],
            [pre.WhitespaceSplit(), pre.Metaspace()],
        ),
    }


def encode_pairs(tokenizer: Any, texts: list[str]) -> list[list[list[int]]]:
    """Returns the IDs and types of each text with its successor. The room for both is odd in some families."""
    tokenizer.enable_truncation(PAIR_TOKENS)
    return [[pair.ids, pair.type_ids] for pair in tokenizer.encode_batch_fast(list(pairwise(texts)))]


def main(folder: Path) -> None:
    texts = generate_texts()
    (folder / "texts.json").write_text(json.dumps(texts))
    for name, tokenizer in families(texts[:400]).items():
        tokenizer.add_special_tokens([AddedToken("<mask>", lstrip=True, rstrip=True)])
        tokenizer.add_tokens([AddedToken("OrleansMl", single_word=True)])
        tokenizer.enable_truncation(MAX_TOKENS)
        path = str(folder / f"{name}.tokenizer.json")
        tokenizer.save(path)
        encodings = Tokenizer.from_file(path).encode_batch_fast(texts)
        (folder / f"{name}.ids.json").write_text(json.dumps([encoding.ids for encoding in encodings]))
        (folder / f"{name}.pairs.json").write_text(json.dumps(encode_pairs(tokenizer, texts[:300])))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
