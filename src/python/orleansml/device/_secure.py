"""The device's side of secure aggregation (Bonawitz et al. 2017), in the mode `curious`."""

import hashlib
import os
import struct

import numpy as np
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from safetensors.numpy import load, save

from .._transport import Json
from ..errors import ConflictError
from ._connection import Connection, binary_body
from ._interruption import Declined
from ._privacy import draw_noise, floor_log2
from ._store import Store
from ._training import Array, Tensors

_SECRET_BYTES = 32
_NONCE_BYTES = 12
_MIN_NEIGHBOURS = 2
_FIELD_POLYNOMIAL = 0x1100B


class SecureRound:
    """Each message is stored before it is sent, so not even a restarted device answers a step in two ways."""

    def __init__(self, assignment: Json, device: int, store: Store) -> None:
        self._task, self._plan = assignment["task"], assignment["plan"]
        self._context = hashlib.sha256(assignment["group"].encode()).digest()
        self._device = device
        self._store = store

        if not store.has("secrets"):
            store.write("secrets", os.urandom(3 * _SECRET_BYTES))
        self._seed, self._sealing_key, self._masking_key = struct.unpack("32s32s32s", store.read("secrets"))

    def send(self, connection: Connection) -> None:
        steps = {"keys": self._keys, "shares": self._shares, "update": self._masked, "unmask": self._unmask}
        answered = sum(self._store.has(f"{step}.message") for step in steps)

        for step in list(steps)[max(0, answered - 1) :]:
            try:
                if not self._store.has(f"{step}.message"):
                    if step != "keys":
                        self._store.write(f"{step}.response", connection.await_step(self._task, step))
                    self._store.write(f"{step}.message", steps[step]())

                message = self._store.read(f"{step}.message")
                if step == "update":
                    connection.upload(self._task, message)
                else:
                    connection.call("PUT", f"tasks/{self._task}/steps/{step}", binary_body(message))
            except ConflictError as error:
                # Unmasking ends as soon as enough devices have helped.
                if step != "unmask" or error.code != "round_closed":
                    raise

    def _keys(self) -> bytes:
        keys = b"".join(
            X25519PrivateKey.from_private_bytes(key).public_key().public_bytes_raw()
            for key in (self._sealing_key, self._masking_key)
        )
        return save({"keys": _rows([keys + self._derive(self._seed, "commitment")])})

    def _shares(self) -> bytes:
        threshold, keys = self._neighbours()
        shares = _split(self._seed + self._masking_key, threshold, len(keys))

        nonce = os.urandom(_NONCE_BYTES)
        sealed = [
            self._cipher(keys[neighbour], self._device, neighbour).encrypt(nonce, share.tobytes(), None)
            for neighbour, share in zip(keys, shares, strict=True)
        ]
        return save({"nonce": _rows([nonce]), "shares": _rows(sealed)})

    def _masked(self) -> bytes:
        threshold, keys = self._neighbours()
        remaining = set(self._response("update")["devices"].tolist())
        if len(remaining) < threshold or not remaining <= set(keys):
            raise Declined(
                f"The update is not sent: secure aggregation needs at least {threshold} of the neighbours "
                f"{list(keys)}, but the server lists {sorted(remaining)}."
            )

        update = load(self._store.read("update"))
        ring = self._quantize(update["values"], int(update["weight"]))
        ring += _mask(self._derive(self._seed, "self mask"), ring)
        for neighbour in remaining:
            agreed = _agree(self._masking_key, keys[neighbour][_SECRET_BYTES : 2 * _SECRET_BYTES])
            mask = _mask(self._derive(agreed, "pair mask", *sorted([self._device, neighbour])), ring)
            ring += mask if self._device < neighbour else -mask
        return save({"ring": ring})

    def _unmask(self) -> bytes:
        threshold, keys = self._neighbours()
        received, request = self._response("update"), self._response("unmask")
        sealed = dict(zip(received["devices"].tolist(), map(bytes, received["shares"]), strict=True))
        survivors, gone = set(request["survivors"].tolist()), set(request["gone"].tolist())
        if len(survivors) < threshold or survivors & gone or not survivors | gone <= set(sealed):
            raise Declined(
                f"No secret share is revealed: the server lists the survivors {sorted(survivors)} and the dropouts "
                f"{sorted(gone)}. Expected disjoint lists of {list(sealed)} with at least {threshold} survivors."
            )

        revealed = {}
        for neighbour in sorted(survivors | gone):
            nonce, ciphertext = sealed[neighbour][:_NONCE_BYTES], sealed[neighbour][_NONCE_BYTES:]
            try:
                both = self._cipher(keys[neighbour], neighbour, self._device).decrypt(nonce, ciphertext, None)
            except InvalidTag:
                # Other devices hold shares of this neighbor too.
                continue
            revealed[neighbour] = both[:_SECRET_BYTES] if neighbour in survivors else both[_SECRET_BYTES:]

        shares = _rows(list(revealed.values())).reshape(-1, _SECRET_BYTES)
        return save({"devices": np.array(list(revealed), np.int64), "shares": shares})

    def _neighbours(self) -> tuple[int, dict[int, bytes]]:
        response = self._response("shares")
        threshold = int(response["threshold"][0])
        keys = dict(zip(response["devices"].tolist(), map(bytes, response["keys"]), strict=True))
        if not _MIN_NEIGHBOURS <= len(keys) < 2**16 or not 1 <= threshold <= len(keys) or self._device in keys:
            raise Declined(
                f"The server lists {len(keys)} neighbours and a threshold of {threshold}. Secure aggregation needs at "
                f"least {_MIN_NEIGHBOURS} other devices, and a threshold from 1 to their number."
            )
        return threshold, keys

    def _quantize(self, values: Array, weight: int) -> Array:
        secure, privacy = self._plan["secure"], self._plan.get("privacy") or {}
        limit = secure["valueRange"]
        bits = floor_log2(secure["levels"] // 2 / limit)

        levels = np.rint(values.astype(np.float64).clip(-limit, limit) * 2.0**bits).astype(np.int64) * weight
        if privacy.get("noise"):
            levels += draw_noise(privacy, bits, levels.size)
        return np.append(levels, weight).astype(f"<i{secure['ringBits'] // 8}")

    def _response(self, step: str) -> Tensors:
        return load(self._store.read(f"{step}.response"))

    def _cipher(self, keys: bytes, sender: int, recipient: int) -> AESGCM:
        return AESGCM(self._derive(_agree(self._sealing_key, keys[:_SECRET_BYTES]), "sealed shares", sender, recipient))

    def _derive(self, secret: bytes, purpose: str, first: int = 0, second: int = 0) -> bytes:
        info = struct.pack("<32s32sqq", purpose.encode(), self._context, first, second)
        return HKDF(SHA256(), _SECRET_BYTES, None, info).derive(secret)


def _agree(private_key: bytes, public_key: bytes) -> bytes:
    try:
        return X25519PrivateKey.from_private_bytes(private_key).exchange(X25519PublicKey.from_public_bytes(public_key))
    except ValueError as error:
        raise Declined("A neighbour's public key for secure aggregation is invalid.") from error


def _mask(key: bytes, like: Array) -> Array:
    stream = Cipher(algorithms.AES(key), modes.CTR(bytes(16))).encryptor()
    return np.frombuffer(stream.update(bytes(like.nbytes)), like.dtype)


def _rows(rows: list[bytes]) -> Array:
    return np.array([list(row) for row in rows], np.uint8)


def _split(secret: bytes, threshold: int, holders: int) -> Array:
    """Shamir's secret sharing in GF(2^16). Row k holds the polynomials' values at k + 1, by Horner's rule."""
    coefficients = np.frombuffer(os.urandom((threshold - 1) * len(secret)) + secret, "<u2").reshape(threshold, -1)
    points = np.arange(1, holders + 1)[:, None]

    shares = np.zeros((holders, coefficients.shape[1]), np.int64)
    for coefficient in coefficients:
        product = np.zeros_like(shares)
        for bit in range(holders.bit_length()):
            product ^= shares * (points >> bit & 1)
            shares = (shares << 1) ^ (shares >> 15) * _FIELD_POLYNOMIAL
        shares = product ^ coefficient
    return shares.astype("<u2")
