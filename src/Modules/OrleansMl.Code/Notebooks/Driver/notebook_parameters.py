"""Turns parameters into the cell that Papermill would inject."""

from __future__ import annotations

import ast
import re
from typing import Any


def to_literal(value: object) -> str:
    """Return Python source that evaluates to a JSON value."""
    if isinstance(value, str):
        escaped = value.encode("unicode_escape").decode("ascii").replace('"', '\\"')
        return f'"{escaped}"'
    if isinstance(value, list):
        return f"[{', '.join(map(to_literal, value))}]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{to_literal(key)}: {to_literal(item)}" for key, item in value.items()) + "}"
    return repr(value)


def to_source(parameters: dict[str, Any]) -> str:
    """Return the source of the injected cell. The silo has checked that the names are identifiers."""
    return "# Parameters\n" + "".join(f"{name} = {to_literal(value)}\n" for name, value in parameters.items())


def assigned_names(source: str) -> set[str]:
    """Return the variables that a cell assigns."""
    try:
        nodes = ast.walk(ast.parse(source))
    except (SyntaxError, ValueError):
        # IPython's magics are not Python.
        return set(re.findall(r"^(\w+)\s*(?::[^=\n]*)?=", source, re.MULTILINE))
    return {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}


def is_mentioned(name: str, source: str) -> bool:
    """Return whether code contains a name."""
    return re.search(rf"\b{name}\b", source) is not None


def is_overwritten(name: str, source: str) -> bool:
    """Return whether code begins its use of a variable by assigning it, unconditionally and without reading it."""
    lines = (line for line in source.splitlines() if is_mentioned(name, line.partition("#")[0]))
    assignment = re.match(rf"{name}\s*(?::[^=]*)?=(?!=)([^#]*)", next(lines, ""))
    return assignment is not None and not is_mentioned(name, assignment[1])
