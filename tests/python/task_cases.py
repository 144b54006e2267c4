"""Writes the inputs of test_task_cases.py into the current folder, and the reference values into expected.json."""

import json
import unicodedata
from pathlib import Path

import numpy as np
import onnx
from onnx import helper, numpy_helper
from PIL import Image

rng = np.random.default_rng(0)
node = helper.make_node


def place(name):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    return Path(name)


def write(name, content):
    place(name).write_bytes((content if isinstance(content, str) else json.dumps(content)).encode())


def write_lines(name, rows):
    write(name, "".join(json.dumps(row, ensure_ascii=False) + "\n" for row in rows))


def write_csv(name, header, rows):
    write(name, header + "\n" + "".join(",".join(map(str, row)) + "\n" for row in rows))


def decomposed(text):
    return unicodedata.normalize("NFD", text)


def save_graph(name, nodes, inputs, outputs, constants):
    tensors = [[helper.make_tensor_value_info(*each) for each in side] for side in (inputs, outputs)]
    graph = helper.make_graph(
        nodes, "toy", *tensors, [numpy_helper.from_array(np.asarray(v), k) for k, v in constants.items()]
    )
    onnx.save(helper.make_model(graph, opset_imports=[helper.make_opsetid("", 17)], ir_version=8), place(name))


def features(kind, *names):
    return [{"name": name, "type": kind} for name in names]


# Online learning
def line(count, slope):
    return [{"x": round(x, 3), "y": round(slope * x + 0.1 * rng.normal(), 3)} for x in rng.normal(size=count)]


def online(name, dataset, events, inputs, **more):
    """Writes the events, and a run that ends after them."""
    write(f"{name}.events.json", events)
    run = {"model": name, "dataset": dataset, "online": {"topic": name, "events": len(events)}}
    write(f"{name}.yaml", run | {"input_features": inputs, "output_features": features("number", "y")} | more)


write_csv("line.csv", "x,y", [row.values() for row in line(300, 2)])

backlog = [{"key": "meter-1", "data": row} for row in line(4000, 2)] + [
    {"key": "meter-2", "data": row} for row in line(2000, -2)
]
online("backlog", "line", backlog, features("number", "x"))

glitch = line(2000, 2) + line(4000, -2)
glitch[1500]["x"] = -9999
online("glitch", "line", [{"data": row} for row in glitch], features("number", "x"))

PRICES = {"Zürich": 10, "Oslo": 50, "Rome": 90}
parcels = zip(rng.choice(list(PRICES), 300), rng.integers(0, 20, 300), rng.choice(["yes", "no"], 300))
write_csv(
    "parcels.csv",
    "city,kg,express,y",
    [(c, kg, e, PRICES[c] + 3 * kg + 20 * (e == "yes") + round(rng.normal(), 2)) for c, kg, e in parcels],
)


def trips(prices):
    return [{"data": {"city": str(city), "y": prices[city]}} for city in rng.choice(list(prices), 3000)]


online("spelled", "parcels", trips({decomposed("Zürich"): 10, "Oslo ": 50, "Rome": 90}), features("category", "city"))
online("unseen", "parcels", trips(PRICES | {"Lima": 130, "Kyiv": -30}), features("category", "city"))
loads = [{"kg": round(rng.uniform(0, 20), 1), "express": str(rng.choice(["Yes", "No"]))} for _ in range(3000)]
loads = [{"data": load | {"y": round(3 * load["kg"] + 20 * (load["express"] == "Yes"), 1)}} for load in loads]
online("values", "parcels", loads, features("number", "kg") + features("binary", "express"))

SIZES = {decomposed("Zürich"): 3.5, decomposed("São Paulo"): 7.5, "Le\u00a0Mans": 2.5, "Oslo": 1.5}
write_csv("towns.csv", "town,size", SIZES.items())
write("towns.yaml", {"dataset": "towns", "keys": ["town"]})
visits = [{"town": str(town), "y": round(10 * SIZES[town] + rng.normal(), 2)} for town in rng.choice(list(SIZES), 200)]
write_csv("visits.csv", "town,y", [row.values() for row in visits])
write(
    "visits.yaml",
    {
        "model": "visits",
        "dataset": "visits",
        "features": ["towns"],
        "input_features": features("number", "size"),
        "output_features": features("number", "y"),
    },
)
write("visits.json", {"instances": [{"town": town} for town in SIZES]})
write_csv("visits-new.csv", "town", [[town] for town in SIZES])
online(
    "joined",
    "visits",
    [{"data": {"town": "Oslo", "y": 15}}, {"data": {"town": "Zürich", "y": 35}}] * 1500,
    features("number", "size"),
    features=["towns"],
)

# Feature views with a topic
write("cards.csv", decomposed("card,at,amount\nzoë,2026-01-01,5.5\n"))
write(
    "cards.yaml",
    {
        "dataset": "cards",
        "topic": "cards",
        "keys": ["card"],
        "time": "at",
        "available_at": "at",
        "features": [{"name": "total", "value": "amount", "aggregation": "sum"}],
    },
)
write("cards.events.json", [{"data": {"card": decomposed("zoë"), "at": "2026-01-02", "amount": 10}}])
write("cards.json", {"features": ["cards"], "rows": [{"card": "zoë"}, {"card": decomposed("zoë")}]})

# Federated rounds
save_graph(
    "linear.onnx",
    [node("MatMul", ["x", "w"], ["y"])],
    [("x", 1, ["b", 2])],
    [("y", 1, ["b", 1])],
    {"w": np.zeros((2, 1), "f")},
)
for job in ("weights", "undefined", "prices"):
    model = {"start": "linear", "register_as": job, "output_features": features("number", "y")}
    cohort = {"size": 3 if job == "undefined" else 2, "quorum": 2, "overprovision": 1, "deadline_seconds": 20}
    metrics = {"evaluation": {"devices_every": 1}, "secure": {"enabled": False}}
    write(f"{job}.yaml", {"name": job, "model": model, "cohort": cohort, "stop": {"rounds": 1}} | metrics)

fares = zip(rng.choice(list(PRICES), 300), rng.choice(["yes", "no", ""], 300))
write_csv(
    "fares.csv", "city,express,y", [(c, e, PRICES[c] + 30 * (e == "yes") + round(rng.normal(), 2)) for c, e in fares]
)
write(
    "fares.yaml",
    {
        "model": "fares",
        "dataset": "fares",
        "input_features": "all",
        "output_features": features("number", "y"),
        "trainer": {"epochs": 30, "optimizer": {"learning_rate": 0.05}, "schedule": {"type": "cosine"}},
    },
)
write(
    "spelling.yaml",
    {
        "name": "spelling",
        "model": {"start": "fares", "register_as": "spelling"},
        "cohort": {"size": 2, "quorum": 2},
        "work": {"steps": 1, "learning_rate": 1e-6},
        "secure": {"enabled": False},
        "stop": {"rounds": 1},
    },
)

# Language models, with one token per character
TOKENS = ["<unk>", "<s>", "</s>", "▁", "\n", *"abcdefghijklmnopqrstuvwxyz"]
BOS, EOS, LIMIT = 1, 2, 32
TABLE, HEAD = rng.normal(size=(len(TOKENS), 8)).astype("f") / 2, rng.normal(size=(8, len(TOKENS))).astype("f")


def special(token):
    return {"SpecialToken": {"id": token, "type_id": 0}}


def text_model(name, output, configuration, suffix=(), head=HEAD):
    nodes = [
        node("Gather", ["table", "input_ids"], ["v"]),
        node("CumSum", ["v", "one"], ["s"]),
        node("Tanh", ["s"], ["h"]),
        node("MatMul", ["h", "head"], [output]),
    ]
    inputs = [(each, 7, ["b", "t"]) for each in ("input_ids", "attention_mask")]
    save_graph(
        f"{name}/model.onnx",
        nodes,
        inputs,
        [(output, 1, ["b", "t", head.shape[1]])],
        {"table": TABLE, "head": head, "one": np.int64(1)},
    )
    single = [special("<s>"), {"Sequence": {"id": "A", "type_id": 0}}, *map(special, suffix)]
    write(
        f"{name}/tokenizer.json",
        {
            "version": "1.0",
            "added_tokens": [
                {"id": i, "content": t, "special": True}
                | dict.fromkeys(("single_word", "lstrip", "rstrip", "normalized"), False)
                for i, t in enumerate(TOKENS[:3])
            ],
            "normalizer": {
                "type": "Sequence",
                "normalizers": [
                    {"type": "Prepend", "prepend": "▁"},
                    {"type": "Replace", "pattern": {"String": " "}, "content": "▁"},
                ],
            },
            "post_processor": {
                "type": "TemplateProcessing",
                "single": single,
                "pair": [*single, {"Sequence": {"id": "B", "type_id": 0}}],
                "special_tokens": {t: {"id": t, "ids": [i], "tokens": [t]} for i, t in enumerate(TOKENS[:3])},
            },
            "model": {"type": "BPE", "unk_token": "<unk>", "vocab": {t: i for i, t in enumerate(TOKENS)}, "merges": []},
        },
    )
    write(
        f"{name}/tokenizer_config.json",
        {"model_max_length": LIMIT, "bos_token": "<s>", "eos_token": "</s>", "pad_token": "</s>"},
    )
    write(f"{name}/config.json", configuration)


def ids(text):
    return [TOKENS.index(letter) for letter in text.replace(" ", "▁")]


def logits(tokens):
    return np.tanh(TABLE[tokens].cumsum(0)) @ HEAD


def perplexity(examples):
    losses = []
    for prompt, completion in examples:
        scores = logits(prompt + completion)[len(prompt) - 1 : -1]
        losses += list(np.log(np.exp(scores).sum(1)) - scores[np.arange(len(completion)), completion])
    return round(float(np.exp(np.mean(losses))), 1)


def language_run(name, pairs):
    """Writes quoted CSV, and a run that changes no weight, so that its perplexity reveals the tokens."""
    write_csv(
        f"{name}.csv",
        "prompt,completion,split",
        [(f'"{p}"', f'"{c}"', split) for split in ("train", "validation", "test") for p, c in pairs],
    )
    write(
        f"{name}.yaml",
        {
            "model": name,
            "dataset": name,
            "start_from": "llama",
            "input_features": [{"name": "text", "column": "prompt", "type": "text"}],
            "output_features": features("causal_lm", "completion"),
            "trainer": {"max_steps": 1, "optimizer": {"type": "sgd", "learning_rate": 1e-9}},
        },
    )


text_model("llama", "logits", {"architectures": ["LlamaForCausalLM"]})
text_model("llama-eos", "logits", {"architectures": ["LlamaForCausalLM"]}, suffix=["</s>"])
COLORS = {"sky": "blue", "grass": "green", "snow": "white"}

language_run("space", [(f"the {k} is", f" {v}") for k, v in COLORS.items()])
language_run("marked", [(f"<s>the {k} is", f"{v}</s>") for k, v in COLORS.items()])
language_run(
    "long",
    [("the sky is", "blue")] + [(f"tell me in one word and no more what color {k} is", v) for k, v in COLORS.items()],
)

CHAT = "{{ bos_token }}{% for m in messages %}{{ m.role[0] + '\\n' + m.content | trim + eos_token }}{% endfor %}"
text_model("llama-chat", "logits", {"architectures": ["LlamaForCausalLM"]})
write("llama-chat/chat_template.jinja", CHAT + "{% if add_generation_prompt %}{{ 'a\\n' }}{% endif %}")
chats = [[{"role": "user", "content": k}, {"role": "assistant", "content": f"{v} "}] for k, v in COLORS.items()]
write_lines("chat.jsonl", [{"messages": chat, "split": split} for split in ("train", "test") for chat in chats])
turns = [([BOS, *ids(f" u\n{k}"), EOS, *ids(" a\n")], [*ids(v), EOS]) for k, v in COLORS.items()]
write(
    "expected.json",
    {
        "completions": perplexity([([BOS, *ids(f" the {k} is")], [*ids(f" {v}"), EOS]) for k, v in COLORS.items()]),
        "logits": logits([BOS, *ids(" the sky is")])[-1].tolist(),
        "chat": perplexity(turns),
        "chat logits": logits(turns[0][0])[-1].tolist(),
    },
)
write_lines(
    "code.jsonl",
    [{"prompt": "def one():\n", "completion": "    return 1\n"}, {"prompt": "Sky color:", "completion": " blue"}],
)
write_lines(
    "answers.jsonl",
    [{"prompt": f"is {k} blue", "completion": "yes" if v == "blue" else "no"} for k, v in COLORS.items()],
)


# Named entities
def conll(name, *sentences):
    write(name, "".join(sentence.replace("|", "\n") + "\n\n" for sentence in sentences))


conll(
    "numbered.iob2", "1\tAda\tB-PER\t-\t-|2\tVale\tI-PER\t-\t-|3\tleft\tO\t-\t-", "1\tBo\tB-PER\t-\t-|2\tcame\tO\t-\t-"
)
conll("numbered.txt", "1\tAda\tB-PER|2\tVale\tI-PER|3\tleft\tO", "1\tBo\tB-PER|2\tcame\tO")
conll("tag-first.bio", "O\tshow|B-ACTOR\tada|I-ACTOR\tvale", "O\tany|B-GENRE\tcomedy")
conll("spaces.conll", "Hà Nội\tB-LOC|rất đẹp\tO", "New Vale\tB-LOC|has\tO|10 000\tO|people\tO")
conll("middle.conll", "北 B-LOC|京 M-LOC|市 E-LOC|好 O", "我 O|王 S-PER")
conll("underscore.conll", "Ada B_PER|Vale I_PER|left O", "Bo B_PER|came O")
conll("bare.conll", "sore B|throat I|fever B|today O", "no O|pain B")
conll("comment.conll", "# source: notes 2025|Ada B-PER|left O", "Bo B-PER|came O")
write_csv("indented.csv", "text,label", [("  Bo came in", '"[[2, 4, ""PER""]]"'), ("Ada left", '"[[0, 3, ""PER""]]"')])

# This classifier's layer is fitted to tag the words of 'x y z a' as B-LOC, M-LOC, E-LOC and O.
states = np.tanh(TABLE[[BOS, *ids(" x y z a")]].cumsum(0))[1:]
fitted = np.linalg.lstsq(states, 9 * np.eye(4)[[1, 1, 2, 2, 3, 3, 0, 0]], rcond=None)[0].astype("f")
text_model(
    "tagger",
    "logits",
    {"architectures": ["BertForTokenClassification"], "id2label": dict(enumerate(["O", "B-LOC", "M-LOC", "E-LOC"]))},
    head=fitted,
)

text_model("encoder", "last_hidden_state", {"model_type": "toy"})
tweets = [
    ("🙂🙂🙂 " + before + " ", str(rng.choice(["ada", "bo"])), " " + after)
    for before in ("met", "saw", "hi")
    for after in ("left now", "came in", "is here")
]
write_lines(
    "tweets.jsonl", [{"text": a + name + b, "label": [[len(a) + 3, len(a + name) + 3, "PER"]]} for a, name, b in tweets]
)
write(
    "tweets.yaml",
    {
        "model": "tweets",
        "dataset": "tweets",
        "start_from": "encoder",
        "input_features": "all",
        "output_features": features("token_classification", "label"),
        "trainer": {"epochs": 1},
    },
)

# Masks. The model is perfect: it calls red pixels 'wall', green ones 'tree' and blue ones 'sky'.
PAINT = np.array([[230, 20, 20], [20, 230, 20], [20, 20, 230], [120, 120, 120]], "u1")
identity = np.eye(3, dtype="f")[:, :, None, None]
layers = [
    node("Conv", ["pixel_values", "first"], ["f"]),
    node("Relu", ["f"], ["h"]),
    node("Conv", ["h", "last", "bias"], ["logits"]),
]
save_graph(
    "segformer/model.onnx",
    layers,
    [("pixel_values", 1, ["b", 3, 16, 16])],
    [("logits", 1, ["b", 3, 16, 16])],
    {"first": identity, "last": 5 * identity, "bias": np.zeros(3, "f")},
)
write(
    "segformer/config.json",
    {
        "architectures": ["SegformerForSemanticSegmentation"],
        "model_type": "segformer",
        "id2label": dict(enumerate(["wall", "tree", "sky"])),
    },
)
write(
    "segformer/preprocessor_config.json",
    {
        "image_processor_type": "SegformerImageProcessor",
        "size": {"height": 16, "width": 16},
        "resample": 2,
        "do_normalize": False,
        "do_reduce_labels": True,
    },
)


def masks(name, classes, convert, rate):
    for i in range(40):
        mask = np.kron(rng.choice(classes, (4, 4)), np.ones((4, 4), int))
        Image.fromarray(PAINT[mask] + rng.integers(0, 20, (16, 16, 3), dtype="u1")).save(
            place(f"{name}/images/{i}.png")
        )
        Image.fromarray(convert(i, mask)).save(place(f"{name}/masks/{i}.png"))
    write(
        f"{name}.yaml",
        {
            "model": name,
            "dataset": name,
            "start_from": "segformer",
            "input_features": "all",
            "output_features": features("semantic_segmentation", "mask"),
            "trainer": {"epochs": 2, "optimizer": {"learning_rate": rate}},
        },
    )


masks("depths", [0, 1], lambda i, mask: mask > 0 if i % 8 == 0 else (mask * 255).astype("u1"), 0.2)
masks("scenes", [0, 1, 3], lambda i, mask: ((mask + 1) % 4).astype("u1"), 0.001)
for kind in ("mask", "no_mask"):
    for i in range(4):
        Image.fromarray(rng.integers(0, 255, (8, 8, 3), dtype="u1")).save(place(f"faces/images/{kind}/{kind}{i}.jpg"))

# Tables
part = "\ufefftext,label\ngood,pos\nbad,neg\nfine,pos\n"
write("reviews.csv", part + part.replace("good", "nice"))
write("days.csv", "".join(f"x,y,kind\n{i},2.5,a\n{i + 1},4.5,b\n" for i in range(30)))
write("appended.csv", "\ufeffcity,n\nOslo,1\nRome,2\n\ufeffOslo,3\nRome,4\n")
write("releases.csv", "release,crashes\n1.1,1\n1.10,2\n1.2,3\n1.20,4\n")
