"""Makes the models that the docs' commands call: fashion, points, sums."""
import numpy as np
from onnx import TensorProto as T
from onnx import checker, save
from onnx import helper as h
from onnx import numpy_helper as n


def model(name, nodes, inputs, outputs, constants=()):
    graph = h.make_graph(nodes, name, [h.make_tensor_value_info(*i) for i in inputs], [h.make_tensor_value_info(*o) for o in outputs],
                         [n.from_array(value, key) for key, value in constants])
    made = h.make_model(graph, opset_imports=[h.make_opsetid("", 13)], producer_name="docs", ir_version=7)
    checker.check_model(made)
    save(made, f"{name}.onnx")


model("fashion", [h.make_node("Cast", ["image"], ["numbers"], to=T.FLOAT), h.make_node("Flatten", ["numbers"], ["pixels"]),
                  h.make_node("ReduceMean", ["pixels"], ["mean"], axes=[1]), h.make_node("Mul", ["mean", "w"], ["logits"]),
                  h.make_node("Softmax", ["logits"], ["probabilities"])],
      [("image", T.UINT8, ["N", 28, 28, 1])], [("probabilities", T.FLOAT, ["N", 10])],
      [("w", np.arange(10, dtype=np.float32).reshape(1, 10) / 255)])
model("points", [h.make_node("MatMul", ["x", "w"], ["sums"]), h.make_node("Add", ["sums", "b"], ["scores"])],
      [("x", T.FLOAT, ["N", 2])], [("scores", T.FLOAT, ["N", 1])],
      [("w", np.ones((2, 1), np.float32)), ("b", np.array([0.5], np.float32))])
model("sums", [h.make_node("Add", ["x", "total"], ["sum"]), h.make_node("Identity", ["sum"], ["total_out"])],
      [("x", T.FLOAT, ["N", 1]), ("total", T.FLOAT, ["N", 1])], [("sum", T.FLOAT, ["N", 1]), ("total_out", T.FLOAT, ["N", 1])])
