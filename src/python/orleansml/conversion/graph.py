"""An ONNX graph under construction."""

import base64
from collections.abc import Iterator, Sequence
from itertools import count
from typing import Any

import numpy as np
import onnx
from onnx import TensorProto, compose, helper, numpy_helper

from .._version import VERSION
from ..weights import LOSS_KEY

ML = "ai.onnx.ml"
OPSETS = {"": 18, ML: 3}

BOOL, DOUBLE, FLOAT = int(TensorProto.BOOL), int(TensorProto.DOUBLE), int(TensorProto.FLOAT)
INT64, STRING = int(TensorProto.INT64), int(TensorProto.STRING)

_IR_VERSION = 10
_BATCH = "batch"


class Graph:
    """Tensors are referred to by name. The first dimension of every input and output is the batch."""

    def __init__(self) -> None:
        self._inputs: list[onnx.ValueInfoProto] = []
        self._outputs: list[onnx.ValueInfoProto] = []
        self._losses: list[onnx.ValueInfoProto] = []
        self._nodes: list[onnx.NodeProto] = []
        self._constants: list[TensorProto] = []
        self._functions: list[onnx.FunctionProto] = []
        self.metadata: dict[str, str] = {}
        self.retained: set[str] = set()
        """The constants to keep even if no output depends on them."""
        self._opsets = dict(OPSETS)
        self._numbers = count()
        self.caveats: list[str] = []
        """What the user is warned of, such as a known difference on rows that the sample may lack."""
        self.remarks: list[str] = []
        """What the user is told without a warning."""
        self.may_be_undefined = False
        """Whether a step so far can turn valid numbers into NaN or infinity, as a logarithm does."""

    def input(self, name: str, dtype: int, shape: Sequence[int | str]) -> str:
        self._inputs.append(helper.make_tensor_value_info(name, dtype, [_BATCH, *shape]))
        return name

    def output(self, name: str, tensor: str, dtype: int, shape: Sequence[int | None]) -> None:
        if dtype != STRING:
            tensor = self.cast(tensor, dtype)
        if None not in shape:
            tensor = self.reshape(tensor, -1, *(size for size in shape if size is not None))
        self._nodes.append(helper.make_node("Identity", [tensor], [name]))
        self._outputs.append(helper.make_tensor_value_info(name, dtype, [_BATCH, *shape]))

    def loss(self, name: str, tensor: str) -> None:
        """Adds a scalar that training can minimize. It is not served, nor are the inputs that only it reads."""
        self._nodes.append(helper.make_node("Identity", [self.cast(tensor, FLOAT)], [name]))
        self._losses.append(helper.make_tensor_value_info(name, FLOAT, []))

    def constant(self, value: Any, dtype: int) -> str:
        name = self._name("constant")
        array = np.asarray(value, object if dtype == STRING else helper.tensor_dtype_to_np_dtype(dtype))
        self._constants.append(numpy_helper.from_array(array, name))
        return name

    def op(self, operator: str, *inputs: str, domain: str = "", name: str = "", **attributes: Any) -> str:
        """Adds a node with one output. ONNX Runtime shows its name if the node fails."""
        output = self._name(operator)
        self._opsets.setdefault(domain, 1)
        node_name = f"{name} ({output})" if name else output
        self._nodes.append(helper.make_node(operator, inputs, [output], node_name, domain=domain, **attributes))
        return output

    def cast(self, tensor: str, dtype: int) -> str:
        return self.op("Cast", tensor, to=dtype)

    def reshape(self, tensor: str, *shape: int) -> str:
        return self.op("Reshape", tensor, self.constant(shape, INT64))

    def concat(self, tensors: Sequence[str]) -> str:
        return tensors[0] if len(tensors) == 1 else self.op("Concat", *tensors, axis=1)

    def require_finite(self, matrix: str, dtype: int, reason: str) -> str:
        """Returns the same matrix. A row with NaN or infinity fails the request, by an index beyond a table."""
        is_bad = self.cast(self.op("IsNaN", self.op("Sub", matrix, matrix)), INT64)
        position = self.op("ReduceMax", is_bad, self.constant([1], INT64))
        return self.op("Add", matrix, self.op("Gather", self.constant([0], dtype), position, name=reason))

    def largest_positions(self, tensor: str, k: str) -> str:
        """Returns the positions of each row's k largest values, in descending order of the values."""
        outputs = [self._name("TopK"), self._name("TopK")]
        self._nodes.append(helper.make_node("TopK", [tensor, k], outputs, axis=1))
        return outputs[1]

    def embed(self, model: onnx.ModelProto, inputs: Sequence[str]) -> list[str]:
        """Adds another converter's graph, which must be valid in `OPSETS`, and returns its outputs."""
        graph = compose.add_prefix_graph(model.graph, self._name("step") + "/")
        for declared, tensor in zip(graph.input, inputs, strict=True):
            self._nodes.append(helper.make_node("Identity", [tensor], [declared.name]))
        return self.merge(model, graph)

    def merge(self, model: onnx.ModelProto, graph: onnx.GraphProto) -> list[str]:
        """Adds a model's graph, whose inputs are tensors of this graph, without renaming. Returns its outputs."""
        self._nodes.extend(graph.node)
        self._constants.extend(graph.initializer)
        self._functions.extend(model.functions)
        for opset in model.opset_import:
            self._opsets.setdefault(opset.domain, opset.version)
        return [output.name for output in graph.output]

    def last_computation(self, tensor: str) -> str:
        """Returns the operator that computes a tensor, ignoring changes of shape and type."""
        for node in reversed(self._nodes):
            if tensor not in node.output:
                continue
            if node.op_type not in ("Cast", "Flatten", "Identity", "Reshape", "Squeeze", "Unsqueeze"):
                return str(node.op_type)
            tensor = node.input[0]
        return ""

    def build(self) -> onnx.ModelProto:
        """Returns the model without the inputs and nodes that no output depends on."""
        nodes, needed = self._select(self._outputs)
        inputs = [tensor for tensor in self._inputs if tensor.name in needed]
        if self._losses:
            all_nodes, with_losses = self._select([*self._outputs, *self._losses])
            own_nodes = [node for node in all_nodes if needed.isdisjoint(node.output)]
            targets = [tensor for tensor in self._inputs if tensor.name in with_losses and tensor.name not in needed]
            stored = helper.make_graph(own_nodes, "loss", targets, self._losses)
            self.metadata[LOSS_KEY] = base64.b64encode(stored.SerializeToString()).decode()
            needed = with_losses

        constants = [tensor for tensor in self._constants if tensor.name in needed or tensor.name in self.retained]
        model = helper.make_model(
            helper.make_graph(nodes, "model", inputs, self._outputs, constants),
            opset_imports=[helper.make_opsetid(domain, version) for domain, version in self._opsets.items()],
            functions=self._functions,
            ir_version=_IR_VERSION,
            producer_name="orleansml",
            producer_version=VERSION,
        )
        helper.set_model_props(model, self.metadata)
        return model

    def _select(self, outputs: Sequence[onnx.ValueInfoProto]) -> tuple[list[onnx.NodeProto], set[str]]:
        """Returns the nodes and the tensors that some outputs depend on."""
        needed = {output.name for output in outputs}
        nodes = []
        for node in reversed(self._nodes):
            if needed.intersection(node.output):
                nodes.append(node)
                needed.update(_reads(node))
        return nodes[::-1], needed

    def _name(self, kind: str) -> str:
        return f"_oml/{kind}{next(self._numbers)}"


def _reads(node: onnx.NodeProto) -> Iterator[str]:
    """A loop's or branch's body may read tensors of the outer graph."""
    yield from filter(None, node.input)
    for attribute in node.attribute:
        for inner in attribute.g.node:
            yield from _reads(inner)
