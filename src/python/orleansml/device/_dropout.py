"""Turns off a graph's dropout, so that two runs can be compared. Devices do not have the package onnx."""

from collections.abc import Iterator

# Field numbers of onnx.proto.
_MODEL_GRAPH = 7
_GRAPH_NODE = 1
_NODE_INPUT = 1
_NODE_OPERATOR = 4
_NODE_DOC_STRING = 6

_VARINT = 0
_FIXED_64 = 1
_LENGTH_DELIMITED = 2


def disable_dropout(model: bytes) -> bytes:
    copy = bytearray(model)
    for _, graph in _fields(memoryview(copy), _MODEL_GRAPH):
        for _, node in _fields(graph, _GRAPH_NODE):
            if any(bytes(operator) == b"Dropout" for _, operator in _fields(node, _NODE_OPERATOR)):
                # Retagging the input `training_mode` as a comment removes it without changing any length.
                for tag, _ in list(_fields(node, _NODE_INPUT))[2:]:
                    node[tag] = 8 * _NODE_DOC_STRING + _LENGTH_DELIMITED
    return bytes(copy)


def _fields(message: memoryview, number: int) -> Iterator[tuple[int, memoryview]]:
    """Yields the tag's position and the value of each occurrence of a protobuf message's length-delimited field."""
    position = 0
    while (start := position) < len(message):
        tag, position = _varint(message, position)
        if tag & 7 in (_VARINT, _LENGTH_DELIMITED):
            value, position = _varint(message, position)
            length = value if tag & 7 == _LENGTH_DELIMITED else 0
        else:
            length = 8 if tag & 7 == _FIXED_64 else 4

        if tag >> 3 == number:
            yield start, message[position : position + length]
        position += length


def _varint(message: memoryview, position: int) -> tuple[int, int]:
    if message[position] < 128:
        return message[position], position + 1
    high, end = _varint(message, position + 1)
    return message[position] - 128 + 128 * high, end
