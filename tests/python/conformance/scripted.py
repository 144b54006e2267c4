"""A gateway for one phone, which hands out whatever a scenario prescribes.

It follows docs/reference/device-protocol.md and device-models.md. Its model pulls each tensor towards the column of the
same name, so the gradient is `tensor - mean(column)`. One step from zero at the rate 1 makes an example the update.
"""

import hashlib
import json
import re
import struct

import numpy as np
import onnx.parser
from safetensors.numpy import load, save

from .network import Response, error_response, json_response

ALIAS = "model@champion"
DEVICE = 7
BINARY = {"content-type": "application/octet-stream"}
WORK = {"steps": 1, "batch": 1, "learningRate": 1, "proximal": 0, "maxExamples": 10_000, "seed": 81}
NUMBER_TARGET = {"name": "y", "tensor": "y"}


def example(**columns):
    return columns | {"y": 0}


def graph(inputs, outputs, nodes):
    text = f'<ir_version: 8, opset_import: ["": 17]> g ({", ".join(inputs)}) => ({", ".join(outputs)}) {{ {nodes} }}'
    return onnx.parser.parse_model(text).SerializeToString()


def pulling_graphs(tensors, columns):
    """The inference graph returns each tensor as `current_NAME`. A missing value counts as zero."""
    inputs, gradients, currents = [], [], []
    nodes = "zero = Constant<value_float = 0.0>()"
    for name, values in tensors.items():
        shape = ", ".join(map(str, values.shape))
        inputs += [f"float[{shape}] {name}", f"float[N, {', '.join(map(str, columns[name]))}] column_{name}"]
        gradients.append(f'float[{shape}] "gradient/{name}"')
        currents.append(f"float[N, {shape}] current_{name}")
        nodes += f"""
            missing_{name} = IsNaN(column_{name})
            filled_{name} = Where(missing_{name}, zero, column_{name})
            error_{name} = Sub({name}, filled_{name})
            "gradient/{name}" = ReduceMean<axes = [0], keepdims = 0>(error_{name})
            square_{name} = Mul(error_{name}, error_{name})
            loss_{name} = ReduceMean<keepdims = 0>(square_{name})
            shape_{name} = Shape(error_{name})
            current_{name} = Expand({name}, shape_{name})"""

    nodes += f" loss = Sum({', '.join(f'loss_{name}' for name in tensors)})"
    outputs = {"training": ["float loss", *gradients], "evaluation": ["float loss"], "inference": currents}
    return {kind: graph(inputs, each, nodes) for kind, each in outputs.items()}


class ScriptedGateway:
    def __init__(self):
        self.files = {}
        self.alias = {"name": "model", "alias": "champion", "retryAfterSeconds": 3600}
        self.version = {"reason": "The alias has no version yet."}
        self.job = None
        self.task = None
        self.neighbors = None
        self.is_forgotten = False
        self.check_ins = []
        self.updates = {}
        self.parts = {}

    @property
    def update(self):
        return load(self.updates[self.task["task"]])

    @property
    def metadata(self):
        file = self.updates[self.task["task"]]
        return json.loads(file[8 : 8 + struct.unpack_from("<Q", file)[0]]).get("__metadata__", {})

    def add_file(self, content):
        digest = hashlib.sha256(content).hexdigest()
        self.files[digest] = content
        return {"sha256": digest, "bytes": len(content)}

    def add_weights(self, tensors):
        return self.add_file(save({name: np.array(values, np.float32) for name, values in tensors.items()}))

    def model(self, weights, personal=(), optional=(), columns=None, graphs=None, operators=("Sub",), **changes):
        """Returns `model` and `weights`. `columns` has shapes that differ from the tensors'; `changes` edit the manifest."""
        tensors = {name: np.array(values) for name, values in weights.items() if "/" not in name}
        columns = {name: values.shape for name, values in tensors.items()} | (columns or {})
        graphs = pulling_graphs(tensors, columns) | (graphs or {})

        common = {"type": "tensor", "datatype": "FP32"}
        inputs = [
            common | {"name": name, "tensor": f"column_{name}", "shape": shape, "optional": name in optional}
            for name, shape in columns.items()
        ]
        manifest = {"format": 1, "frozen": [], "parameters": list(tensors), "statistics": [], "inputs": inputs}
        manifest |= {"targets": [NUMBER_TARGET]} | {kind: self.add_file(each) for kind, each in graphs.items()}

        needs = {"downloadBytes": 1, "memoryBytes": 1 << 20, "opset": 17, "operators": operators, "required": True}
        shared = [name for name in weights if name not in personal and not name.startswith("control/")]
        model = {
            "tensors": [{"name": name, "shape": np.shape(weights[name])} for name in shared],
            "graph": needs | {"manifest": self.add_file(json.dumps(manifest | changes).encode())},
        }
        return {"model": model, "weights": self.add_weights(weights)}

    def open_round(self, model, job="job", work=None, **changes):
        """Gives the phone a new task. `changes` edit its plan."""
        number = self.task["round"] + 1 if self.task else 1
        plan = {"revision": 1, "model": model["model"], "work": WORK | (work or {}), "strategy": "fedavg"}
        plan |= {"control": False, "evaluate": False, "clusters": 1}
        plan |= {"update": {"encoding": "float32", "share": 1, "seed": 0}} | changes
        if "measure" in plan:
            del plan["work"]

        self.job = model | {"job": job, "round": number - 1, "ended": False, "clusters": plan["clusters"]}
        self.job["collectsStatistics"] = "columns" in plan.get("measure", {})
        self.task = {"task": f"task-{number}", "job": job, "round": number, "plan": plan, "base": model["weights"]}
        self.task |= {"remainingSeconds": 600, "group": self.neighbors and self.neighbors.group}

    def publish(self, version, model, trained_by=None):
        """Without `trained_by`, the gateway is one of release 0.7.0, which does not link versions to jobs."""
        self.version = model | {"version": version} | ({} if trained_by is None else {"trainedBy": trained_by})

    def export(self, path):
        metadata = {"format": "oml-device-model/1", "model": json.dumps(self.alias | self.version)}
        path.write_bytes(save({name: np.frombuffer(file, np.uint8) for name, file in self.files.items()}, metadata))
        return path

    def respond(self, request):
        if request.route == "devices" and json.loads(request.body).get("rejoin"):
            self.is_forgotten = False
        if self.is_forgotten:
            return error_response(403, "not_selected", "forgotten")

        match request.route.split("/"):
            case ["devices"]:
                return json_response({"device": DEVICE, "token": "omld_token", "expiresAt": "2100-01-01T00:00:00Z"})
            case ["forget"]:
                self.is_forgotten = True
                return json_response({})
            case ["models", name] if name == ALIAS:
                return json_response(self.alias | self.version | {"job": self.job and self.job["job"]})
            case ["jobs", name, "model"] if self.job and name == self.job["job"]:
                return json_response(self.job)
            case [_, _, "files", digest] if digest in self.files:
                return self.download(request, digest)
            case ["check-in"]:
                return self.check_in(json.loads(request.body))
            case ["tasks", task, *_] if task != self.task["task"]:
                return error_response(409, "round_closed")
            case ["tasks", _, "weights"]:
                return self.download(request, self.task["base"]["sha256"])
            case ["tasks", task, "update"]:
                return self.upload(request, task)
            case ["tasks", _, "steps", step] if request.method == "GET":
                return Response(200, BINARY, save(self.neighbors.input_of(step)))
            case ["tasks", _, "steps", step]:
                self.neighbors.messages[step].append(load(request.body))
                return json_response({})
        return error_response(404, "not_found")

    def check_in(self, request):
        self.check_ins.append(request)
        offered, measure = request["capabilities"], self.task["plan"].get("measure")
        if measure:
            is_able = ("statistics" if "columns" in measure else "evaluation") in offered
        else:
            is_able = "measure_only" not in offered

        if is_able and self.task["task"] not in self.updates:
            return json_response(self.task)
        return json_response({"task": None, "retryAfterSeconds": 0.1, "reason": "There is no task."})

    def download(self, request, digest):
        file = self.files[digest]
        if not (span := re.fullmatch(r"bytes=(\d+)-(\d*)", request.headers.get("range", ""))):
            return Response(200, BINARY, file)

        first, last = int(span[1]), min(int(span[2] or len(file)), len(file) - 1)
        return Response(206, BINARY | {"content-range": f"bytes {first}-{last}/{len(file)}"}, file[first : last + 1])

    def upload(self, request, task):
        digest = request.path.split("sha256=")[1]
        received = self.parts.get(digest, b"")
        if request.method == "HEAD":
            return Response(200, {"oml-received": len(received)})

        if span := re.fullmatch(r"bytes (?:\*|(\d+)-\d+)/(\d+)", request.headers.get("content-range", "")):
            if int(span[1] or span[2]) != len(received):
                return error_response(416, "range_not_satisfiable", headers={"oml-received": len(received)})
            received = self.parts[digest] = received + request.body
            if len(received) < int(span[2]):
                return json_response({"received": len(received)}, 202, {"oml-received": len(received)})
        else:
            received = request.body

        if hashlib.sha256(received).hexdigest() != digest:
            return error_response(422, "update_rejected", "checksum")
        if self.updates.setdefault(task, received) != received:
            return error_response(422, "update_rejected", "duplicate")
        return json_response({"round": self.task["round"], "accepted": True})
