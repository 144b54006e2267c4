"""A tiny Qwen2 with a byte-level tokenizer, and its rows and loss."""

import copy

import numpy as np
import pandas as pd
import peft
import tokenizers
import torch
import transformers

MAX_TOKENS = 20
WORDS = ["zero", "één", "two", "três", "four 🍀", "five", "六", "seven"]
PROMPTS = ["zero één two", "六", "four 🍀 five"]
INPUTS = [{"name": "text", "column": "prompt", "type": "text"}]
OUTPUTS = [{"name": "completion", "type": "causal_lm"}]


def create_tokenizer():
    """Like Qwen's, it adds no special tokens."""
    alphabet = tokenizers.pre_tokenizers.ByteLevel.alphabet()
    pieces = tokenizers.Tokenizer(tokenizers.models.BPE())
    pieces.pre_tokenizer = tokenizers.pre_tokenizers.ByteLevel(add_prefix_space=False)
    trainer = tokenizers.trainers.BpeTrainer(vocab_size=280, special_tokens=["<|end|>"], initial_alphabet=alphabet)
    pieces.train_from_iterator([" ".join(WORDS)], trainer)
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=pieces, eos_token="<|end|>", pad_token="<|end|>", model_max_length=MAX_TOKENS
    )


def deploy_base(client, name, tokenizer):
    torch.manual_seed(0)
    sizes = {"hidden_size": 16, "intermediate_size": 24, "num_attention_heads": 2, "num_key_value_heads": 1}
    config = transformers.Qwen2Config(
        vocab_size=len(tokenizer),
        num_hidden_layers=1,
        initializer_range=0.2,
        tie_word_embeddings=True,
        use_cache=False,
        **sizes,
    )
    module = transformers.Qwen2ForCausalLM(config).eval()
    sample = tokenizer(PROMPTS, padding=True, return_tensors="pt", return_token_type_ids=False)
    client.deploy(module, name, dict(sample), tokenizer=tokenizer)
    return module


def counting(count, seed):
    """Completions continue their prompts. The longest are truncated, and the second row has no prompt."""
    random, rows = np.random.default_rng(seed), []
    for start, given, added in random.integers([0, 1, 1], [len(WORDS), 3, 8], (count, 3)):
        words = [WORDS[(start + i) % len(WORDS)] for i in range(given + added)]
        rows.append({"prompt": " ".join(words[:given]), "completion": " " + " ".join(words[given:])})
    rows[1]["prompt"] = None
    return rows


def loss_of(module, tokenizer, rows):
    ids, labels = [], []
    for row in rows:
        given = tokenizer.encode(row["prompt"] or "")
        learned = [*tokenizer.encode(row["completion"]), tokenizer.eos_token_id]
        ids.append(torch.tensor(given + learned)[:MAX_TOKENS])
        labels.append(torch.tensor([-100] * len(given) + learned)[:MAX_TOKENS])
    pad = torch.nn.utils.rnn.pad_sequence
    return module(input_ids=pad(ids, True), labels=pad(labels, True, -100)).loss


def with_adapter(module, folder, **options):
    return peft.PeftModel.from_pretrained(copy.deepcopy(module), folder, **options).eval()


def next_token_logits(module, tokenizer, prompts=PROMPTS):
    with torch.no_grad():
        return np.stack([module(torch.tensor([tokenizer.encode(prompt)])).logits[0, -1] for prompt in prompts])


def served_logits(client, version):
    served = client.predict(version, pd.DataFrame({"text": PROMPTS}))
    return np.array(served.to_numpy().tolist()).reshape(len(PROMPTS), -1)
