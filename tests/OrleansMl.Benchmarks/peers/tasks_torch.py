"""Both sides of `scripts/bench tasks`: runs on a cluster, and the same training with peft or transformers' Trainer.

Each action takes a JSON object of settings, and prints one. Memory and the cluster's CPU time are read from /proc.
"""

import contextlib
import json
import os
import random
import string
import sys
import tempfile
import time
from pathlib import Path

RANK = 8
LORA_RATE = 1e-4
TUNING_RATE = 1e-4
# The cluster's rate for a layer that it adds to a pretrained model.
HEAD_RATE = 1e-3
TUNING_BATCH = 32
POLL_SECONDS = 0.5


def memory_of(process, key):
    """Returns MiB; 0 for a process that has exited."""
    with contextlib.suppress(OSError):
        for line in Path(f"/proc/{process}/status").read_text().split("\n"):
            if line.startswith(f"{key}:"):
                return int(line.split()[1]) / 1024
    return 0


def cpu_seconds_of(process):
    """Includes the children that have exited."""
    with contextlib.suppress(OSError):
        fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
        return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
    return 0


def workers_of(silo):
    workers = []
    for children in Path(f"/proc/{silo}/task").glob("*/children"):
        with contextlib.suppress(OSError):
            workers += children.read_text().split()
    return workers


def measure_run(client, silo, config):
    """Returns the run and its cost, from submission to the registered version, and the clocks after each step."""

    def clocks():
        return time.perf_counter(), sum(map(cpu_seconds_of, [silo, *workers_of(silo)]))

    start, steps, worker_peak, total_peak = clocks(), {}, 0, 0
    # The peers save no checkpoints either. This is the Trainer's default interval, which no run here reaches.
    run = client.train(config | {"checkpoints": {"every_steps": 500}}, wait=False)
    while not run.refresh().done:
        steps.setdefault((run.raw.get("progress") or {}).get("step", 0), clocks())
        workers = workers_of(silo)
        worker_peak = max(worker_peak, sum(memory_of(worker, "VmHWM") for worker in workers))
        total_peak = max(total_peak, sum(memory_of(process, "VmRSS") for process in [silo, *workers]))
        time.sleep(POLL_SECONDS)

    result = elapsed(start, clocks()) | {"peak": worker_peak, "total_peak": total_peak}
    return run.wait(progress=False), result, steps


def own_clocks():
    return time.perf_counter(), time.process_time()


def elapsed(start, end):
    return {"seconds": end[0] - start[0], "cpu_seconds": end[1] - start[1]}


def create_qwen(layers, vocabulary):
    import torch
    import transformers

    torch.manual_seed(0)
    sizes = {"hidden_size": 896, "intermediate_size": 4864, "num_attention_heads": 14, "num_key_value_heads": 2}
    config = transformers.Qwen2Config(
        vocab_size=vocabulary, num_hidden_layers=layers, tie_word_embeddings=True, use_cache=False, **sizes
    )
    return transformers.Qwen2ForCausalLM(config)


def create_tokenizer(length):
    """A token is a byte, so that every text fills the sequence and neither side pads."""
    import tokenizers
    import transformers

    names = ["<|end|>", *sorted(tokenizers.pre_tokenizers.ByteLevel.alphabet())]
    pieces = tokenizers.Tokenizer(tokenizers.models.BPE({name: i for i, name in enumerate(names)}, []))
    pieces.pre_tokenizer = tokenizers.pre_tokenizers.ByteLevel(add_prefix_space=False)
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=pieces, eos_token=names[0], pad_token=names[0], model_max_length=length
    )


def draw_texts(rows, length):
    letters = random.Random(0)
    return ["".join(letters.choices(string.ascii_lowercase, k=length)) for _ in range(rows)]


def deploy_qwen(url, layers, vocabulary, batch, length, **_):
    """Imports a model folder, because `deploy` would hold several copies of the weights in this process."""
    import pandas as pd
    import torch

    import orleansml

    client, tokenizer = orleansml.Client(url), create_tokenizer(length)
    sample = dict(tokenizer(["abc", "de"], padding=True, return_tensors="pt", return_token_type_ids=False))
    module = create_qwen(layers, vocabulary).eval()
    module.config.architectures = [type(module).__name__]
    shapes = {name: {0: torch.export.Dim.AUTO, 1: torch.export.Dim.AUTO} for name in sample}
    with tempfile.TemporaryDirectory() as folder:
        options = {"dynamic_shapes": shapes, "output_names": ["logits"], "verbose": False}
        torch.onnx.export(module, (), f"{folder}/model.onnx", kwargs=sample, **options)
        module.config.save_pretrained(folder)
        tokenizer.save_pretrained(folder)
        del module
        client.import_model("qwen", folder)
    client.import_dataset("letters", pd.DataFrame({"text": draw_texts(batch, length)}), validation=0, test=0)
    return {}


def lora_cluster(url, silo, batch, steps, lean, **_):
    """Every step sees the same rows. The first step is not timed."""
    import orleansml

    trainer = {
        "epochs": steps + 1,
        "batch_size": batch,
        "optimizer": {"type": "adamw", "learning_rate": LORA_RATE, "weight_decay": 0},
        "log_every_steps": 1,
    }
    if lean:
        trainer |= {"precision": "bf16", "frozen_weights": "bf16", "gradient_checkpointing": True}
    config = {"model": "adapted", "dataset": "letters", "start_from": "qwen", "lora": RANK, "trainer": trainer}
    config |= {"input_features": "all", "output_features": [{"name": "text", "type": "causal_lm"}]}
    run, result, clocks = measure_run(orleansml.Client(url), silo, config)

    # Steps that take less than the interval between progress reports are not all seen.
    first, last = min((step for step in clocks if step > 0), default=0), max(clocks)
    timed = elapsed(clocks[first], clocks[last]) if last > first else result
    loss = run.history().query("series == 'step'")["loss"].iloc[0]
    return result | timed | {"steps": last - first or steps + 1, "loss": loss}


def lora_peer(layers, vocabulary, batch, length, steps, lean, **_):
    import peft
    import torch

    module = create_qwen(layers, vocabulary)
    if lean:
        module.bfloat16().gradient_checkpointing_enable({"use_reentrant": False})
    model = peft.get_peft_model(module, peft.LoraConfig(r=RANK, lora_alpha=2 * RANK, target_modules="all-linear"))
    trained = [parameter for parameter in model.train().parameters() if parameter.requires_grad]
    optimizer = torch.optim.AdamW(trained, LORA_RATE, weight_decay=0, fused=True)
    inputs = create_tokenizer(length)(draw_texts(batch, length), return_tensors="pt", return_token_type_ids=False)

    # Random weights are drawn in FP32 and with an untied output layer, which loading a model would not need.
    Path("/proc/self/clear_refs").write_text("5")
    clocks, losses = [], []
    for _ in range(steps + 1):
        with torch.autocast("cpu", torch.bfloat16, enabled=lean):
            loss = model(**inputs, labels=inputs["input_ids"]).loss
        loss.backward()
        torch.nn.utils.clip_grad_norm_(trained, 1)
        optimizer.step()
        optimizer.zero_grad()
        losses.append(loss.item())
        clocks.append(own_clocks())
    return elapsed(clocks[0], clocks[-1]) | {"steps": steps, "loss": losses[0], "peak": memory_of("self", "VmHWM")}


def read_queries(data, scale):
    import pandas as pd

    return pd.read_csv(Path(data) / "banking77.csv").groupby("split").sample(frac=scale, random_state=0)


def tuning_cluster(url, silo, data, scale, **_):
    import orleansml

    client = orleansml.Client(url)
    client.import_model("encoder", Path(data) / "minilm")
    client.import_dataset("queries", read_queries(data, scale), split_by="split")
    encoder = {"type": "pretrained", "model": "encoder", "trainable": True}
    optimizer = {"type": "adamw", "learning_rate": TUNING_RATE, "weight_decay": 0}
    config = {
        "model": "intents",
        "dataset": "queries",
        "input_features": [{"name": "text", "type": "text", "encoder": encoder}],
        "output_features": [{"name": "category", "type": "category"}],
        "trainer": {"epochs": 1, "batch_size": TUNING_BATCH, "optimizer": optimizer},
    }
    run, result, _ = measure_run(client, silo, config)
    return result | {"epochs": 1, "accuracy": run.metrics.loc["accuracy", "test"]}


def tuning_peer(data, scale, folder, grouped, **_):
    """Loads, tokenizes, trains, scores the test rows and saves. Imports and converting the ONNX file are not timed."""
    import torch
    import transformers
    from entities_torch import load

    queries, base = read_queries(data, scale), Path(folder) / "base"
    classes = sorted(set(queries["category"]))
    load(Path(data) / "minilm", classes).save_pretrained(base)
    trainer_class, collator = transformers.Trainer, transformers.DataCollatorWithPadding
    Path("/proc/self/clear_refs").write_text("5")

    start = own_clocks()
    model = transformers.BertForSequenceClassification.from_pretrained(base)
    tokenizer = transformers.BertTokenizer(str(Path(data) / "minilm" / "vocab.txt"))
    splits = {
        split: [
            {**tokenizer(text, truncation=True, max_length=256), "label": classes.index(category)}
            for text, category in zip(rows["text"], rows["category"], strict=True)
        ]
        for split, rows in queries.groupby("split")
    }
    head = [*model.bert.pooler.parameters(), *model.classifier.parameters()]
    groups = [{"params": [*model.bert.embeddings.parameters(), *model.bert.encoder.parameters()]}]
    optimizer = torch.optim.AdamW([*groups, {"params": head, "lr": HEAD_RATE}], TUNING_RATE, weight_decay=0, fused=True)
    arguments = transformers.TrainingArguments(
        folder,
        num_train_epochs=1,
        per_device_train_batch_size=TUNING_BATCH,
        per_device_eval_batch_size=TUNING_BATCH,
        warmup_steps=0.1,
        train_sampling_strategy="group_by_length" if grouped else "random",
        save_strategy="no",
        report_to="none",
        disable_tqdm=True,
        use_cpu=True,
    )
    trainer = trainer_class(model, arguments, collator(tokenizer), splits["train"], optimizers=(optimizer, None))
    trainer.train()
    scored = trainer.predict(splits["test"])
    trainer.save_model()

    accuracy = (scored.predictions.argmax(1) == scored.label_ids).mean()
    return elapsed(start, own_clocks()) | {"epochs": 1, "peak": memory_of("self", "VmHWM"), "accuracy": accuracy}


if __name__ == "__main__":
    actions = (deploy_qwen, lora_cluster, lora_peer, tuning_cluster, tuning_peer)
    action = next(each for each in actions if each.__name__ == sys.argv[1])
    print(json.dumps(action(**json.loads(sys.argv[2]))))
