"""Changes and reads aliases, approvals, keys and quotas, and keeps the history of each."""

import itertools
import random
import struct
from collections.abc import Hashable
from typing import Any

from . import specifications as spec
from .history import Api, Request, SetupError, Verdict
from .specifications import Alias, Entry, Key, Proposal

ALIAS = "stage"
VERSIONS = 3
# Tags are also used as limits, which must never be reached.
FIRST_TAG = 1_000_000
# KeyRing:StaleSeconds, and some slack.
REVOCATION_SECONDS = 65


def scaling_model(factor: int) -> bytes:
    """Returns an ONNX file that multiplies its input by the factor."""

    def integer(field: int, value: int) -> bytes:
        return bytes([field << 3, value])

    def message(field: int, *content: bytes) -> bytes:
        # Every length here fits in one byte.
        return bytes([field << 3 | 2, sum(map(len, content))]) + b"".join(content)

    tensor_type = message(2, message(1, integer(1, 1), message(2, message(1, message(2, b"N")))))
    graph = (
        message(1, message(1, b"x"), message(1, b"f"), message(2, b"y"), message(4, b"Mul")),
        message(2, b"scale"),
        message(5, integer(2, 1), message(8, b"f"), message(9, struct.pack("<f", factor))),
        message(11, message(1, b"x"), tensor_type),
        message(12, message(1, b"y"), tensor_type),
    )
    return integer(1, 8) + message(7, *graph) + message(8, integer(2, 17))


class Registry:
    def __init__(self, api: Api) -> None:
        self._api = api
        self._tags = itertools.count(FIRST_TAG + 1)
        self._versions: dict[str, int] = {}
        self._keys: dict[str, Any] = {}
        self._key_uses: list[tuple[str, Request]] = []
        self._histories: dict[str, dict[str, tuple[Hashable, list[Entry]]]] = {
            kind: {} for kind in ("aliases", "approvals", "keys", "quotas")
        }

    def create_model(self, name: str, versions: int, silos: list[str]) -> None:
        for version in range(1, versions + 1):
            path, content = f"models/{name}/import?commandId=v{version}", scaling_model(version)
            self._api.require("POST", path, content, silos, content_type="application/octet-stream")
            self._histories["approvals"][f"{name}@{version}"] = Proposal("none", ""), []
        move = {"version": 1, "reason": "first", "commandId": "first", "force": True}
        self._api.require("PUT", f"models/{name}/aliases/{ALIAS}", move, silos)
        self._histories["aliases"][name] = Alias(1, "first"), []
        self._versions[name] = versions

    def create_key(self, name: str, silos: list[str]) -> None:
        request = {"name": name, "roles": ["reader"], "limits": {"requestsPerDay": FIRST_TAG}, "commandId": name}
        self._keys[name] = self._api.require("POST", "keys", request, silos)
        if not self._keys[name].get("secret"):
            raise SetupError(f"The response with the secret of the key {name} was lost.")
        self._histories["keys"][name] = Key(FIRST_TAG, False), []

    def create_project(self, name: str, silos: list[str]) -> None:
        request = {"name": name, "quotas": {"storedBytes": FIRST_TAG}, "commandId": name}
        self._api.require("POST", "projects", request, silos)
        self._histories["quotas"][name] = FIRST_TAG, []

    def move_alias(
        self, silo: str, model: str, version: int, expected: int | None = None, force: bool = True, **options: Any
    ) -> Request:
        tag = str(next(self._tags))
        body = {"version": version, "expected": expected, "reason": tag, "force": force}
        request = self._api.send(silo, "PUT", f"models/{model}/aliases/{ALIAS}", body, **options)
        text = f"move to {version}{f' if at {expected}' if expected else ''}, tag {tag}"
        entry = Entry(request, text, spec.move_alias(version, expected, tag))
        entry.seen = _alias_of(request.body) if request.succeeded else None
        entry.is_rejected = request.status == 409 and "expected alias" in request.error
        return self._record("aliases", model, entry)

    def review(self, silo: str, model: str, version: int, action: str, **options: Any) -> Request:
        tag = str(next(self._tags))
        path = f"models/{model}/versions/{version}/{action}"
        request = self._api.send(silo, "POST", path, {"reason": tag, "keepsAlias": True}, **options)
        change = spec.propose(tag) if action == "propose" else spec.decide(f"{action}d", tag)
        entry = Entry(request, f"{action}, tag {tag}", change)
        if request.succeeded:
            entry.seen = proposal = _proposal_of(request.body, version)
            entry.stored_nothing = proposal.tag != tag
        entry.is_rejected = any(text in request.error for text in ("has not been proposed", "has already"))
        return self._record("approvals", f"{model}@{version}", entry)

    def change_key(self, silo: str, name: str, revoke: bool, **options: Any) -> Request:
        path = f"keys/{self._keys[name]['key']['id']}"
        if revoke:
            entry = Entry(self._api.send(silo, "DELETE", path, **options), "revoke", spec.revoke_key())
        else:
            limit = next(self._tags)
            request = self._api.send(silo, "PUT", f"{path}/limits", {"limits": {"requestsPerDay": limit}}, **options)
            entry = Entry(request, f"limit to {limit}", spec.limit_key(limit))
        entry.seen = _key_of(entry.request.body["key"]) if entry.request.succeeded else None
        return self._record("keys", name, entry)

    def set_quota(self, silo: str, project: str, **options: Any) -> Request:
        value = next(self._tags)
        request = self._api.send(silo, "PUT", f"projects/{project}/quotas", {"storedBytes": value}, **options)
        seen = request.body["project"]["quotas"]["storedBytes"] if request.succeeded else None
        return self._record("quotas", project, Entry(request, f"set to {value}", spec.set_quota(value), seen))

    def read_model(self, silo: str, model: str, is_current: bool = False) -> bool:
        request = self._api.send(silo, "GET", f"models/{model}")
        if request.succeeded:
            self._record("aliases", model, Entry(request, seen=_alias_of(request.body), is_current=is_current))
            for version in range(1, self._versions[model] + 1):
                entry = Entry(request, seen=_proposal_of(request.body, version), is_current=is_current)
                self._record("approvals", f"{model}@{version}", entry)
        return request.succeeded

    def read_keys(self, silo: str, is_current: bool = False) -> bool:
        request = self._api.send(silo, "GET", "keys")
        if request.succeeded:
            found = {key["name"]: _key_of(key) for key in request.body if key["name"] in self._keys}
            for name in list(self._histories["keys"]):
                self._record("keys", name, Entry(request, seen=found.get(name, "missing"), is_current=is_current))
        return request.succeeded

    def read_quotas(self, silo: str, is_current: bool = False) -> bool:
        request = self._api.send(silo, "GET", "projects")
        if request.succeeded:
            found = {project["name"]: project.get("quotas", {}).get("storedBytes") for project in request.body}
            for name in list(self._histories["quotas"]):
                self._record("quotas", name, Entry(request, seen=found.get(name) or "missing", is_current=is_current))
        return request.succeeded

    def read_all(self, silo: str) -> bool:
        models = all(self.read_model(silo, model) for model in self._versions)
        return models and self.read_keys(silo) and self.read_quotas(silo)

    def use_keys(self, silo: str, names: list[str] | None = None) -> None:
        for name in names or self._keys:
            request = self._api.send(silo, "GET", "/v2", key=self._keys[name]["secret"])
            self._key_uses.append((name, request))

    def act(self, silo: str, generator: random.Random, models: list[str], keys: list[str], projects: list[str]) -> None:
        """Sends one random request."""
        model, version = generator.choice(models), generator.randint(1, VERSIONS)
        expected = generator.choice([None, generator.randint(1, VERSIONS)])
        # Approval and revocation are final, so they are rare.
        (action,) = generator.choices(["propose", "decline", "approve"], [10, 10, 1])
        actions = [
            lambda: self.move_alias(silo, model, version, expected, force=generator.random() < 0.8),
            lambda: self.review(silo, model, version, action),
            lambda: self.change_key(silo, generator.choice(keys), revoke=generator.random() < 0.05),
            lambda: self.set_quota(silo, generator.choice(projects)),
            lambda: self.read_model(silo, model),
            lambda: self.read_keys(silo),
            lambda: self.read_quotas(silo),
            lambda: self.use_keys(silo, [generator.choice(list(self._keys))]),
        ]
        generator.choices(actions, [3, 4, 2, 2, 3, 1, 1, 1])[0]()

    def check(self, stale_since: spec.StaleSince) -> list[Verdict]:
        verdicts = [spec.check_objects(kind, histories, stale_since) for kind, histories in self._histories.items()]
        return [*verdicts, self._check_revocations()]

    def _check_revocations(self) -> Verdict:
        verdict, checked = Verdict("revoked keys"), 0
        for name, (_, entries) in self._histories["keys"].items():
            revocations = [entry.request for entry in entries if entry.text == "revoke" and entry.request.succeeded]
            for revocation in revocations[:1]:
                uses = [
                    use
                    for key, use in self._key_uses
                    if key == name
                    and use.start - revocation.end
                    > (0 if use.silo in revocation.body["confirmed"] else REVOCATION_SECONDS)
                ]
                checked += len(uses)
                if accepted := [use for use in uses if use.succeeded]:
                    claim = f"{name} was accepted after its revocation, confirmed by {revocation.body['confirmed']}"
                    verdict.violate(claim, revocation, *accepted[:3])
        verdict.require(checked, len(self._api.silos), "uses")
        return verdict

    def _record(self, kind: str, name: str, entry: Entry) -> Request:
        self._histories[kind][name][1].append(entry)
        return entry.request


def _alias_of(model: Any) -> Alias:
    return Alias(model["aliases"][ALIAS], next(move["reason"] for move in model["history"] if move["alias"] == ALIAS))


def _proposal_of(model: Any, version: int) -> Proposal:
    found = next((proposal for proposal in model.get("proposals", []) if proposal["version"] == version), None)
    if found is None:
        return Proposal("none", "")
    if found.get("isApproved") is None:
        return Proposal("proposed", found["reason"])
    return Proposal("approved" if found["isApproved"] else "declined", found["decisionReason"])


def _key_of(key: Any) -> Key:
    return Key(key["limits"]["requestsPerDay"], key.get("revokedAt") is not None)
