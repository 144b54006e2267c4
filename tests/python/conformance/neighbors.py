"""The other devices of a secure round. Together, they can recover the phone's secrets and remove its masks.

An SDK draws its own secrets, so test_vectors.py checks these functions against the vectors, and the SDK against them.
"""

import hashlib
import os
import struct
from collections import defaultdict

import numpy as np
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from .scripted import DEVICE

SECURE = {"mode": "honestButCurious", "threshold": 0.67, "ringBits": 64, "levels": 2**24, "valueRange": 1}
SECURE |= {"stepTime": "00:01:00", "adversaries": 0.05, "dropouts": 0.33}
FIELD_POLYNOMIAL = 0x1100B


def derive(secret, purpose, group, a=0, b=0):
    info = struct.pack("<32s32sqq", purpose.encode(), hashlib.sha256(group.encode()).digest(), a, b)
    return HKDF(SHA256(), 32, None, info).derive(secret)


def public_key(private):
    return X25519PrivateKey.from_private_bytes(private).public_key().public_bytes_raw()


def agree(private, public):
    return X25519PrivateKey.from_private_bytes(private).exchange(X25519PublicKey.from_public_bytes(public))


def mask(key, bits, count):
    stream = Cipher(algorithms.AES(key), modes.CTR(bytes(16))).encryptor()
    return np.frombuffer(stream.update(bytes(count * bits // 8)), f"<i{bits // 8}")


def remove_masks(ring, group, device, seed, masking_key, public_keys):
    ring = ring - mask(derive(seed, "self mask", group), ring.itemsize * 8, ring.size)
    for other, public in public_keys.items():
        key = derive(agree(masking_key, public), "pair mask", group, *sorted([device, other]))
        ring -= mask(key, ring.itemsize * 8, ring.size) * (1 if device < other else -1)
    return ring


def multiply(a, b):
    product = 0
    for bit in range(16):
        product ^= a * (b >> bit & 1)
        a = a << 1 ^ (a >> 15) * FIELD_POLYNOMIAL
    return product


def combine(shares):
    """Returns the secret of Shamir shares by their x, with Lagrange's formula in GF(2^16)."""
    secret = 0
    for x, share in shares.items():
        term = np.frombuffer(share, "<u2").astype(np.int64)
        for other in shares.keys() - {x}:
            [quotient] = np.flatnonzero(multiply(x ^ other, np.arange(2**16)) == other)
            term = multiply(term, quotient)
        secret ^= term
    return secret.astype("<u2").tobytes()


def rows(byte_strings):
    return np.array([list(each) for each in byte_strings], np.uint8)


class Neighbors:
    """By default, one neighbor drops out before it sends its shares, and another before its update."""

    group = "phones/7/0"
    devices = (3, 5, 12, 5_000_000_000)
    threshold = 2

    def __init__(self, remaining=(3, 12, 5_000_000_000), survivors=(3, 5_000_000_000), gone=(12,)):
        self.remaining = remaining
        self.survivors = survivors
        self.gone = gone
        self.sealing = {device: os.urandom(32) for device in self.devices}
        self.masking = {device: os.urandom(32) for device in self.devices}
        self.shares = {device: os.urandom(64) for device in self.devices}
        self.messages = defaultdict(list)

    def input_of(self, step):
        if step == "shares":
            keys = [
                public_key(self.sealing[each]) + public_key(self.masking[each]) + bytes(32) for each in self.devices
            ]
            return {"threshold": np.array([self.threshold]), "devices": np.array(self.devices), "keys": rows(keys)}
        if step == "update":
            nonce = bytes(12)
            sealed = [
                nonce + self.cipher(each, DEVICE).encrypt(nonce, self.shares[each], None) for each in self.remaining
            ]
            return {"devices": np.array(self.remaining), "shares": rows(sealed)}
        return {"survivors": np.array(self.survivors, np.int64), "gone": np.array(self.gone, np.int64)}

    def unmask(self, ring):
        """Checks the phone's messages, and returns its update without the masks."""
        sent = self.message("shares")
        shares = [
            self.cipher(DEVICE, device).decrypt(sent["nonce"].tobytes(), sealed.tobytes(), None)
            for device, sealed in zip(self.devices, sent["shares"], strict=True)
        ]
        secrets = combine({1: shares[0], 2: shares[1]})
        assert secrets == combine({3: shares[2], 4: shares[3]})
        assert secrets not in shares

        seed, masking_key = secrets[:32], secrets[32:]
        promised = public_key(masking_key) + derive(seed, "commitment", self.group)
        assert self.message("keys")["keys"].tobytes()[32:] == promised

        revealed = self.message("unmask")
        expected = {each: self.shares[each][:32] for each in self.survivors}
        expected |= {each: self.shares[each][32:] for each in self.gone}
        assert dict(zip(revealed["devices"].tolist(), map(bytes, revealed["shares"]), strict=True)) == expected

        public_keys = {each: public_key(self.masking[each]) for each in self.remaining}
        return remove_masks(ring, self.group, DEVICE, seed, masking_key, public_keys)

    def message(self, step):
        """A phone may repeat a message, but never change it."""
        first, *repeats = self.messages[step]
        np.testing.assert_equal(repeats, [first] * len(repeats))
        return first

    def cipher(self, sender, recipient):
        own = self.sealing[recipient if sender == DEVICE else sender]
        secret = agree(own, self.message("keys")["keys"].tobytes()[:32])
        return AESGCM(derive(secret, "sealed shares", self.group, sender, recipient))
