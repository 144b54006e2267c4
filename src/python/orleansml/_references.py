"""Names of the form `name`, `name@version` and `name@alias`."""

from ._transport import Json, Transport, api
from .errors import InvalidInputError


def split(reference: str) -> tuple[str, str | None]:
    if not isinstance(reference, str):
        raise InvalidInputError(f"Expected a name such as 'churn' or 'churn@2', got {type(reference).__name__}.")
    name, separator, version = reference.partition("@")
    return name, version if separator else None


def find_version(transport: Transport, name: str, version: str | None) -> Json:
    """Without a version, returns the one that serves such requests: the champion, otherwise the newest."""
    if version is None:
        model = transport.get(api("models", name))
        version = str(model["aliases"].get("champion", model["latestVersion"]))
    found: Json = transport.get(api("models", name, "versions", version))
    return found


def find_dataset(transport: Transport, reference: str) -> Json:
    name, version = split(reference)
    found: Json = transport.get(api("datasets", name, "versions", "latest" if version is None else version))
    return found
