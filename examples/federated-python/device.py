"""A device of a federated job, in Python with numpy alone: docs/reference/device-protocol.md, as code.

    python3 device.py http://127.0.0.1:8080 examples.csv --rounds 10

A line of examples.csv has an example's raw values and, last, its class from 0. They never leave this process.
"""

import argparse
import base64
import hashlib
import json
import pathlib
import secrets
import struct
import time
import urllib.error
import urllib.request
import zlib

import numpy as np


class Refused(Exception):
    """What the server doesn't take: a status, 0 when it can't be reached, and a stable code."""

    def __init__(self, status, error, retry_after):
        super().__init__(error.get("error", ""))
        self.status = status
        self.code = error.get("reason") or error.get("code")
        self.retry_after = retry_after


class Device:
    """Speaks the protocol. The secret is the device: keep it, and a restarted program goes on as the same one."""

    def __init__(self, url, secret_file, labels):
        self.url = url.rstrip("/")
        self.labels = labels
        self.token = None
        secret_file = pathlib.Path(secret_file)
        if not secret_file.exists():
            secret_file.touch(mode=0o600)
            secret_file.write_bytes(secrets.token_bytes(32))
        self.weights = secret_file.with_suffix(".weights")
        self.secret = base64.urlsafe_b64encode(secret_file.read_bytes()).rstrip(b"=").decode()

    def register(self, enrolment=None):
        """Makes the device known, for which the cluster may ask for an enrolment token, or renews its token."""
        self.token = enrolment
        answer = self.call("POST", "/devices", {"secret": self.secret, "labels": self.labels})
        self.token = json.loads(answer)["token"]

    def call(self, method, path, body=None):
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        if isinstance(body, dict):
            body, headers["Content-Type"] = json.dumps(body).encode(), "application/json"
        elif body is not None:
            headers["Content-Type"] = "application/octet-stream"
        request = urllib.request.Request(f"{self.url}/fl/v1{path}", body, headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=120) as answer:
                return answer.read()
        except urllib.error.HTTPError as error:
            text = error.read()
            try:
                told = json.loads(text)
            except ValueError:
                told = {"error": text.decode(errors="replace")}
            raise Refused(error.code, told, float(error.headers.get("Retry-After", 30))) from None
        except OSError as error:
            raise Refused(0, {"code": "unreachable", "error": str(error)}, 5) from None

    def take_part(self, train, loss, job=None, wait=30):
        """Checks in once. Gives the round in which the update counts, or None and how many seconds to wait."""
        asked = {"protocol": 1, "job": job, "waitSeconds": wait, "capabilities": ["clusters"]}
        task = json.loads(self.call("POST", "/check-in", asked))
        if not task.get("task"):
            return None, task["retryAfterSeconds"]
        path, plan = f"/tasks/{task['task']}", task["plan"]
        file = self.get_weights(path, task["base"]["sha256"])
        names = [tensor["name"] for tensor in plan["model"]["tensors"]]
        base = {name: value for name, value in read_tensors(file).items() if name in names}
        models = split_models(base, plan.get("clusters", 1))
        # Of several models the device trains the one that fits its examples; the others' changes are zeros.
        prefix = min(models, key=lambda prefix: loss(models[prefix], plan)) if len(models) > 1 else ""
        trained, facts = train({name: value.copy() for name, value in models[prefix].items()}, plan)
        change = {name: np.zeros_like(value) for name, value in base.items()}
        change.update({prefix + name: value - models[prefix][name] for name, value in trained.items()})
        if plan.get("privacy"):
            clip(change, plan["privacy"]["clip"])
        update = write_tensors(change, facts)
        answer = self.call("PUT", f"{path}/update?sha256={hashlib.sha256(update).hexdigest()}", update)
        return json.loads(answer)["round"], 0


    def get_weights(self, path, expected):
        """The weights of a round. Of what changed since the last ones no more than that comes, where it is less."""
        before = self.weights.read_bytes() if self.weights.exists() else b""
        have = hashlib.sha256(before).hexdigest()
        if have == expected:
            return before
        file = self.call("GET", f"{path}/weights" + (f"?from={have}" if before else ""))
        if file.startswith(DELTA):
            file = apply_delta(before, file)
        if hashlib.sha256(file).hexdigest() != expected:
            self.weights.unlink(missing_ok=True)
            raise ValueError("the weights are not those that were announced")
        self.weights.write_bytes(file)
        return file


# No weights begin so: it would be the length of a header of terabytes.
DELTA = b"DELTA1\0\0"


def apply_delta(before, delta):
    """The new weights' file from the old one: its header as it stands, and its data XOR the old, bytes sorted by their place in a word."""
    packed = zlib.decompress(delta[len(DELTA) + 64 :])
    (old,), (new,) = struct.unpack_from("<Q", before), struct.unpack_from("<Q", packed)
    data, changed = np.frombuffer(before, np.uint8, offset=8 + old), np.frombuffer(packed, np.uint8, offset=8 + new)
    block = 4 * 65536
    rows = [changed[at : at + block].reshape(4, -1).T.reshape(-1) for at in range(0, len(changed), block)]
    return packed[: 8 + new] + (np.concatenate(rows) ^ data).tobytes()


def read_tensors(file):
    """The arrays of a safetensors file: a length, a JSON header, then the bytes."""
    (length,) = struct.unpack_from("<Q", file)
    header = json.loads(file[8 : 8 + length])
    header.pop("__metadata__", None)
    types = {"F32": np.float32, "F64": np.float64, "I64": np.int64}
    return {
        name: np.frombuffer(file[8 + length + at["data_offsets"][0] : 8 + length + at["data_offsets"][1]], types[at["dtype"]])
        .reshape(at["shape"])
        for name, at in header.items()
    }


def split_models(tensors, count):
    """The weights of each model by their plain names, by what stands before them in the file: nothing for the first."""
    prefixes = [""] + [f"cluster/{model}/" for model in range(1, count)]
    first = [name for name in tensors if count == 1 or not name.startswith("cluster/")]
    return {prefix: {name: tensors[prefix + name] for name in first} for prefix in prefixes}


def write_tensors(tensors, metadata):
    header, place = {"__metadata__": {key: str(value) for key, value in metadata.items()}}, 0
    for name, value in tensors.items():
        header[name] = {"dtype": "F32", "shape": list(value.shape), "data_offsets": [place, place + 4 * value.size]}
        place += 4 * value.size
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    return struct.pack("<Q", len(text)) + text + b"".join(v.astype("<f4").tobytes() for v in tensors.values())


def clip(change, most):
    """Scales the change down to a Euclidean norm; a smaller one stays."""
    norm = sum(float(np.square(value, dtype=np.float64).sum()) for value in change.values()) ** 0.5
    if norm > most:
        for value in change.values():
            value *= np.float32(most / norm)


def forward(network, weights, inputs):
    """What each layer gives, the inputs first."""
    values = [inputs]
    for layer in network["layers"]:
        value = values[-1] @ weights[layer["weight"]].T + weights.get(layer.get("bias"), np.float32(0))
        values.append(np.maximum(value, 0) if layer["activation"] == "relu" else value)
    return values


def chances(outputs):
    exponents = np.exp(outputs - outputs.max(axis=1, keepdims=True))
    return exponents / exponents.sum(axis=1, keepdims=True)


def read_network(plan, x):
    """The plan's network, and the examples as its first layer takes them."""
    network = plan["model"].get("network")
    if (
        network is None
        or network["loss"] != "softmax"
        or any(layer["activation"] not in ("relu", "none") for layer in network["layers"])
    ):
        raise ValueError("this example trains dense layers with ReLU over classes alone")
    return network, (x * np.float32(network["scale"]) + np.float32(network["shift"])).astype(np.float32)


def score_dense(x, y):
    """Finds the mean loss of weights over the examples, and the share whose class they name."""

    def score(weights, plan):
        network, inputs = read_network(plan, x)
        told = chances(forward(network, weights, inputs)[-1])
        loss = -float(np.log(np.maximum(told[np.arange(len(x)), y], 1e-30)).mean())
        return loss, float((told.argmax(axis=1) == y).mean())

    return score


def train_dense(x, y):
    """Trains dense layers with ReLU over classes by stochastic gradient descent, as the plan's work says."""
    score = score_dense(x, y)

    def train(weights, plan):
        (network, inputs), work = read_network(plan, x), plan["work"]
        facts = {"examples": len(x)}
        if plan.get("evaluate"):
            facts["loss"], facts["metric.accuracy"] = score(weights, plan)
        base = {name: value.copy() for name, value in weights.items()}
        order = np.random.default_rng(work["seed"])
        size, rate, steps = work["batch"] or len(x), np.float32(work["learningRate"]), 0
        pull = np.float32(work["proximal"])
        # The plan has passes over the examples, or steps.
        most = work.get("steps") or work["epochs"] * -(-len(x) // size)
        while steps < most:
            for rows in np.array_split(order.permutation(len(x)), -(-len(x) // size))[: most - steps]:
                values = forward(network, weights, inputs[rows])
                gradient = chances(values[-1])
                gradient[np.arange(len(rows)), y[rows]] -= 1
                gradient /= len(rows)
                for layer, before, value in reversed(list(zip(network["layers"], values, values[1:]))):
                    if layer["activation"] == "relu":
                        gradient = gradient * (value > 0)
                    slopes = {layer["weight"]: gradient.T @ before, layer.get("bias"): gradient.sum(axis=0)}
                    gradient = gradient @ weights[layer["weight"]]
                    for name, slope in slopes.items():
                        if name is not None:
                            weights[name] -= rate * (slope + pull * (weights[name] - base[name]))
                steps += 1
        return weights, {**facts, "steps": steps}

    return train


def main():
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("url")
    options.add_argument("examples")
    options.add_argument("--job")
    options.add_argument("--rounds", type=int, default=1, help="updates that count, then it ends")
    options.add_argument("--secret", default="device.secret", help="file that makes it the same device next time")
    options.add_argument("--enrolment", help="an operator's token that lets new devices in")
    asked = options.parse_args()
    examples = np.loadtxt(asked.examples, delimiter=",", ndmin=2)
    known = examples[:, :-1].astype(np.float32), examples[:, -1].astype(np.int64)
    train, score = train_dense(*known), score_dense(*known)
    device = Device(asked.url, asked.secret, {"platform": "python"})
    device.register(asked.enrolment)
    counted = 0
    while counted < asked.rounds:
        try:
            taken, wait = device.take_part(train, lambda weights, plan: score(weights, plan)[0], asked.job)
            if taken is not None:
                counted += 1
                print(f"round {taken}: the update counts", flush=True)
        except Refused as refused:
            if refused.status == 401:
                device.register()
                continue
            if refused.status not in (0, 403, 409, 422, 429, 503, 507):
                raise
            print(f"refused: {refused.code}: {refused}", flush=True)
            wait = refused.retry_after
        time.sleep(wait)


if __name__ == "__main__":
    main()
