"""The models and the Python side of `scripts/bench pretrained`. Weights are random, because only time and memory are measured."""

import json
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import torch

MEAN, STD = [0.485, 0.456, 0.406], [0.229, 0.224, 0.225]
TOKEN_INPUTS = ["input_ids", "attention_mask", "token_type_ids"]


def resnet():
    import torchvision

    model = torchvision.models.resnet18().eval().requires_grad_(False)
    model.fc = torch.nn.Identity()
    return model


def export_images(folder, kind):
    small = [torch.nn.Conv2d(3, 512, 4, stride=32), torch.nn.ReLU(), torch.nn.AdaptiveAvgPool2d(1), torch.nn.Flatten()]
    torch.onnx.export(
        resnet() if kind == "resnet" else torch.nn.Sequential(*small),
        torch.zeros(1, 3, 224, 224),
        folder / "model.onnx",
        input_names=["pixels"],
        output_names=["features"],
        dynamic_axes={"pixels": {0: "batch"}, "features": {0: "batch"}},
        dynamo=False,
    )
    (folder / "steps.yaml").write_text(f"image: {{ mean: {MEAN}, std: {STD} }}\noutput: features\n")
    return {}


def train(folder, epochs):
    from torchvision import datasets, transforms

    began = time.perf_counter()
    steps = [transforms.Resize((224, 224)), transforms.ToTensor(), transforms.Normalize(MEAN, STD)]
    photos = datasets.ImageFolder(folder, transforms.Compose(steps))
    training, validation, test = torch.utils.data.random_split(photos, [0.8, 0.1, 0.1])
    model = torch.nn.Sequential(resnet(), torch.nn.Linear(512, len(photos.classes)))
    optimizer = torch.optim.Adam(model[1].parameters())

    @torch.no_grad()
    def count_correct(rows):
        return sum(int((model(x).argmax(1) == y).sum()) for x, y in torch.utils.data.DataLoader(rows, 32))

    for _ in range(int(epochs)):
        for x, y in torch.utils.data.DataLoader(training, 32, shuffle=True):
            optimizer.zero_grad()
            torch.nn.functional.cross_entropy(model(x), y).backward()
            optimizer.step()
        count_correct(validation)
    count_correct(test)
    return {"seconds": time.perf_counter() - began}


class HiddenStates(torch.nn.Module):
    def __init__(self, model):
        super().__init__()
        self.model = model

    def forward(self, *tensors):
        return self.model(**dict(zip(TOKEN_INPUTS, tensors, strict=True))).last_hidden_state


def export_text(folder, words):
    import transformers

    vocabulary = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *(f"w{i}" for i in range(int(words)))]
    transformers.BertTokenizer(vocab={word: i for i, word in enumerate(vocabulary)}).save_pretrained(folder)
    config = transformers.BertConfig(hidden_size=384, num_hidden_layers=6, intermediate_size=1536)
    model = transformers.AutoModel.from_config(config, attn_implementation="eager").eval()
    model.save_pretrained(folder)

    mask = torch.tensor([[1, 1, 1], [1, 1, 0]])
    torch.onnx.export(
        HiddenStates(model).eval(),
        (mask * 7, mask, mask * 0),
        folder / "model.onnx",
        input_names=TOKEN_INPUTS,
        output_names=["last_hidden_state"],
        dynamic_axes={name: {0: "batch", 1: "tokens"} for name in [*TOKEN_INPUTS, "last_hidden_state"]},
        dynamo=False,
    )
    return {}


def serve(folder):
    import transformers

    # The callers' threads already fill every core.
    torch.set_num_threads(1)
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    model = transformers.AutoModel.from_pretrained(folder).eval()

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        @torch.inference_mode()
        def do_POST(self):
            text = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
            pooled = model(**tokenizer(text, return_tensors="pt")).last_hidden_state.mean(1)
            body = json.dumps({"data": [{"embedding": torch.nn.functional.normalize(pooled)[0].tolist()}]}).encode()
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    ThreadingHTTPServer.request_queue_size = 128
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    print(server.server_port, flush=True)
    server.serve_forever()


if __name__ == "__main__":
    torch.manual_seed(0)
    action = {f.__name__: f for f in (export_images, train, export_text, serve)}[sys.argv[1]]
    Path(sys.argv[2]).mkdir(exist_ok=True)
    print(json.dumps(action(Path(sys.argv[2]), *sys.argv[3:])))
