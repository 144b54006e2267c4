"""`peft` loads exported adapters, and computes what the cluster serves."""

import json

import numpy as np
import pandas as pd
import pytest
import tiny_language_model as lm
import torch
import transformers

import orleansml

TRAINER = {"epochs": 3, "optimizer": {"learning_rate": 0.02}}


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture(scope="module")
def tokenizer():
    return lm.create_tokenizer()


@pytest.fixture(scope="module")
def base(client, tokenizer):
    client.import_dataset("peft-rows", pd.DataFrame(lm.counting(40, seed=0)).dropna(), validation=0, test=0)
    return lm.deploy_base(client, "peft-base", tokenizer)


def fine_tune(client, model, start, **keys):
    features = {"dataset": "peft-rows", "input_features": lm.INPUTS, "output_features": lm.OUTPUTS}
    return client.train(features | {"trainer": TRAINER} | keys, model=model, start_from=start, progress=False).model


def test_consecutive_runs_become_one_adapter_for_the_imported_model(silo, client, base, tokenizer, tmp_path):
    first = fine_tune(client, "peft-first", "peft-base", lora=4)
    second = fine_tune(client, "peft-second", first, lora={"rank": 3, "alpha": 2, "targets": ["k_proj", "up_proj"]})

    logits = [lm.next_token_logits(base, tokenizer)]
    for version, rank in ((first, 4), (second, 7)):
        silo.oml("model", "export", version, tmp_path / "adapter", "--adapter")
        config = json.loads((tmp_path / "adapter/adapter_config.json").read_text())
        logits.append(lm.next_token_logits(lm.with_adapter(base, tmp_path / "adapter"), tokenizer))

        assert (config["r"], config["task_type"], len(config["target_modules"])) == (rank, "CAUSAL_LM", 7)
        np.testing.assert_allclose(logits[-1], lm.served_logits(client, version), atol=1e-4)
        assert np.abs(logits[-1] - logits[-2]).max() > 0.01


def test_bfloat16_weights_and_recomputed_activations_train_nearly_the_same_adapter(client, base):
    lean = TRAINER | {"frozen_weights": "bf16", "gradient_checkpointing": True}
    versions = [fine_tune(client, "peft-lean", "peft-base", lora=4, trainer=each) for each in (TRAINER, lean)]

    expected, actual = (lm.served_logits(client, version) for version in versions)
    assert 0 < np.abs(actual - expected).max() < 0.05 * np.abs(expected).max()


def test_an_adapter_on_fully_trained_weights_must_name_them_as_its_base(client, base, tokenizer, tmp_path):
    full = fine_tune(client, "peft-full", "peft-base")
    version = fine_tune(client, "peft-on-full", full, lora=2)

    for rejected, reason in {
        "peft-base": "was not fine-tuned",
        full: "it was trained without 'lora', which changed 'model",
        version: f"its ancestor {full} was trained without 'lora'.* name {full} as the base",
    }.items():
        with pytest.raises(orleansml.InvalidInputError, match=reason):
            client.export_adapter(rejected, tmp_path)
    assert list(tmp_path.iterdir()) == []

    trained = transformers.Qwen2ForCausalLM(base.config)
    client.load_weights(full, trained)
    adapted = lm.with_adapter(trained, client.export_adapter(version, tmp_path, base=full))
    np.testing.assert_allclose(lm.next_token_logits(adapted, tokenizer), lm.served_logits(client, version), atol=1e-4)


def test_a_classifier_is_exported_with_its_final_layer_unless_that_is_new(client, tmp_path):
    torch.manual_seed(0)
    config = transformers.DistilBertConfig(vocab_size=9, dim=8, n_layers=1, n_heads=2, hidden_dim=12)
    module = transformers.DistilBertForSequenceClassification(config).eval()
    ids = np.random.default_rng(0).integers(1, 9, (40, 5))
    client.deploy(module, "peft-bert", {"input_ids": torch.tensor(ids[:4])}, check_training=False)
    table = pd.DataFrame({"input_ids": list(ids), "label": np.where(ids[:, 0] > 4, "a", "b")})
    client.import_dataset("peft-labels", table, validation=0, test=0)
    keys = {"dataset": "peft-labels", "input_features": [{"name": "input_ids", "type": "vector"}], "lora": 2}
    keys["output_features"] = [{"name": "label", "type": "category"}]

    version = fine_tune(client, "peft-classifier", "peft-bert", **keys)
    adapted = lm.with_adapter(module, client.export_adapter(version, tmp_path))

    client.load_weights(version, module)
    torch.testing.assert_close(adapted(torch.tensor(ids)).logits, module(torch.tensor(ids)).logits)
    replaced = fine_tune(client, "peft-new-head", {"model": "peft-bert", "take": "trunk"}, **keys)
    with pytest.raises(orleansml.InvalidInputError, match="has a new final layer for 'label'"):
        client.export_adapter(replaced, tmp_path)
