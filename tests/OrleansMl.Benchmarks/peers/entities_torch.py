"""Fine-tunes MiniLM on WNUT 17 on a cluster or in a transformers loop, with the same settings.

The data folder has minilm/ (model.onnx and vocab.txt) and the files of github.com/leondz/emerging_entities_17.
"""

import json
import sys
from pathlib import Path

BATCH = 16
RATE = 2e-4
# The cluster's rate for a layer that it adds to a pretrained model.
HEAD_RATE = 1e-3
MAX_TOKENS = 256
TRAIN, TEST = "wnut17train.conll", "emerging.test.annotated"
MATRICES = [
    *(f"attention.self.{name}" for name in ("query", "key", "value")),
    *("attention.output.dense", "intermediate.dense", "output.dense"),
]


def read(path):
    sentences = [[]]
    for line in path.read_text(encoding="utf-8").split("\n"):
        if line.strip():
            sentences[-1].append(line.rstrip("\r").split("\t"))
        else:
            sentences.append([])
    return [tuple(map(list, zip(*words, strict=True))) for words in sentences if words]


def load(folder, tags):
    """The exporter stored the matrices transposed and without names, in the order in which they are used."""
    import onnx
    import torch
    import transformers

    graph = onnx.load(folder / "model.onnx").graph
    stored = {tensor.name: torch.tensor(onnx.numpy_helper.to_array(tensor)) for tensor in graph.initializer}
    matrices = [stored[node.input[1]].T for node in graph.node if node.op_type == "MatMul" and node.input[1] in stored]
    names = [f"encoder.layer.{layer}.{name}.weight" for layer in range(6) for name in MATRICES]
    stored |= dict(zip(names, matrices, strict=True))

    # The ONNX file has no dropout either.
    sizes = {"hidden_size": 384, "intermediate_size": 1536, "num_hidden_layers": 6, "num_attention_heads": 12}
    config = transformers.BertConfig(
        num_labels=len(tags), hidden_dropout_prob=0, attention_probs_dropout_prob=0, **sizes
    )
    model = transformers.BertForTokenClassification(config)
    model.bert.load_state_dict({name: stored[name] for name in model.bert.state_dict()})
    return model


def loop(data, epochs, seed):
    import tokenizers
    import torch
    import transformers
    from seqeval.metrics import f1_score

    torch.manual_seed(seed)
    train, test = read(data / TRAIN), read(data / TEST)
    tags = sorted({tag for _, row in train for tag in row})
    model = load(data / "minilm", tags)
    tokenizer = tokenizers.BertWordPieceTokenizer(str(data / "minilm" / "vocab.txt"))
    tokenizer.enable_truncation(MAX_TOKENS)
    tokenizer.enable_padding()

    def encode(rows):
        texts = tokenizer.encode_batch([words for words, _ in rows], is_pretokenized=True)
        ids, mask = (torch.tensor([getattr(text, key) for text in texts]) for key in ("ids", "attention_mask"))
        labels = torch.full_like(ids, -100)
        for row, text in enumerate(texts):
            for word, tag in enumerate(rows[row][1]):
                if tokens := text.word_to_tokens(word):
                    labels[row, tokens[0]] = tags.index(tag)
        return {"input_ids": ids, "attention_mask": mask, "labels": labels}

    batches = torch.utils.data.DataLoader(train, BATCH, shuffle=True, collate_fn=encode)
    groups = [{"params": model.bert.parameters()}, {"params": model.classifier.parameters(), "lr": HEAD_RATE}]
    optimizer = torch.optim.AdamW(groups, RATE, weight_decay=0, fused=True)
    schedule = transformers.get_cosine_schedule_with_warmup(optimizer, 0, epochs * len(batches))
    for _ in range(epochs):
        for batch in batches:
            optimizer.zero_grad()
            model(**batch).loss.backward()
            torch.nn.utils.clip_grad_norm_(model.parameters(), 1)
            optimizer.step()
            schedule.step()

    actual, predicted = [], []
    with torch.inference_mode():
        for batch in torch.utils.data.DataLoader(sorted(test, key=lambda row: len(row[0])), BATCH, collate_fn=encode):
            for labels, best in zip(batch["labels"], model(**batch).logits.argmax(2), strict=True):
                actual.append([tags[tag] for tag in labels[labels >= 0]])
                predicted.append([tags[tag] for tag in best[labels >= 0]])
    return {"f1": f1_score(actual, predicted)}


def tags_of(words, spans):
    """A span that begins or ends within one of the file's words gets a type of its own, so that it counts as wrong."""
    starts = [0]
    for word in words:
        starts.append(starts[-1] + len(word) + 1)

    tags, partial = ["O"] * len(words), []
    for span in spans:
        if span["start"] in starts and span["end"] + 1 in starts:
            first, end = starts.index(span["start"]), starts.index(span["end"] + 1)
            tags[first:end] = [f"B-{span['label']}", *[f"I-{span['label']}"] * (end - first - 1)]
        else:
            partial.append("B-partial")
    return tags + partial


def cluster(data, epochs, seed, url):
    import pandas as pd
    from seqeval.metrics import f1_score

    import orleansml

    client = orleansml.Client(url)
    client.import_model(f"encoder-{seed}", data / "minilm", preprocessing={"text": {"max_tokens": MAX_TOKENS}})
    trainer = {
        "seed": seed,
        "epochs": epochs,
        "batch_size": BATCH,
        "optimizer": {"type": "adamw", "learning_rate": RATE, "weight_decay": 0},
        "schedule": {"type": "cosine"},
        "gradient_clipping": {"norm": 1},
    }
    keys = {"input_features": "all", "output_features": [{"name": "entities", "type": "token_classification"}]}
    names = {"model": f"tagger-{seed}", "dataset": "wnut", "start_from": f"encoder-{seed}"}
    run = client.train(trainer=trainer, progress=False, **names, **keys)

    version, test = client.get_model(run.model), read(data / TEST)
    reported = next(each for each in version.raw["evaluations"] if each["split"] == "test")["metrics"]
    served = version.predict(pd.DataFrame({"text": [" ".join(words) for words, _ in test]}))["prediction"]
    predicted = [tags_of(words, json.loads(spans)) for (words, _), spans in zip(test, served, strict=True)]
    actual = [tags + ["O"] * (len(row) - len(tags)) for (_, tags), row in zip(test, predicted, strict=True)]
    return {"f1": reported["entity_f1"], "seqeval": f1_score(actual, predicted)}


if __name__ == "__main__":
    action = {"loop": loop, "cluster": cluster}[sys.argv[1]]
    print(json.dumps(action(Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4]), *sys.argv[5:])))
