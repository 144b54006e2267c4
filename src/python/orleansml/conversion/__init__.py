"""Converts fitted models to ONNX. Only `deploy` imports this package, because it needs the extra `deploy`."""
