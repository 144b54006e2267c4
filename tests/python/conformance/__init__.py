"""The conformance kit for device SDKs: see docs/reference/device-conformance.md."""
