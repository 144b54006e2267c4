"""A network namespace for each host, on a bridge that has no route to anything else."""

import ctypes
import os
import socket
import subprocess
from collections.abc import Iterable
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

from .history import SetupError

ALL_SILOS = [f"silo-{number}" for number in range(1, 9)]
SILOS = ALL_SILOS[:3]
DATABASE = "database"
CLIENT_ADDRESS = "10.59.0.1"
ADDRESSES = {host: f"10.59.0.{10 + index}" for index, host in enumerate([DATABASE, *ALL_SILOS])}
LOOPBACK = "127.0.0.1"
# Below the ephemeral range, so that no outgoing connection takes the port of a server that is down.
_PORTS = iter(range(12_000 + os.getpid() % 200 * 50, 32_000))
_CLONE_NEWNET = 0x40000000

# A sender and a receiver.
Link = tuple[str, str]


def run(*command: object, **options: Any) -> str:
    result = subprocess.run(list(map(str, command)), check=False, capture_output=True, text=True, **options)
    if result.returncode:
        raise SetupError(f"{' '.join(map(str, command))}: {result.stderr.strip()}")
    return result.stdout.strip()


def find_installed(package: str, folder: str, pattern: str) -> Path:
    if not (found := sorted(Path(folder).glob(pattern))):
        raise SetupError(f"{folder}/{pattern} does not exist. Install the package {package}.")
    return found[-1]


def free_port() -> int:
    for port in _PORTS:
        with suppress(OSError), socket.create_server((LOOPBACK, port)):
            return port
    raise SetupError("No port is free.")


def between(host: str, peers: Iterable[str]) -> frozenset[Link]:
    return frozenset(link for peer in peers if peer != host for link in ((host, peer), (peer, host)))


def inside(host: str) -> list[str]:
    return ["ip", "netns", "exec", _namespace(host)]


def create(cleanup: ExitStack) -> None:
    """Creates the network, and moves this thread and those that it starts into the clients' namespace."""
    for host in ["clients", *ADDRESSES]:
        run("ip", "netns", "add", _namespace(host))
        cleanup.callback(run, "ip", "netns", "delete", _namespace(host))

    commands = ["link add name bridge0 up type bridge", f"address add {CLIENT_ADDRESS}/24 dev bridge0"]
    for host in ADDRESSES:
        commands.append(f"link add name {host} master bridge0 up type veth peer name eth0 netns {_namespace(host)}")
    _configure("clients", commands)
    for host, address in ADDRESSES.items():
        _configure(host, [f"address add {address}/24 dev eth0", "link set eth0 up"])

    with open(f"/run/netns/{_namespace('clients')}") as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), _CLONE_NEWNET):
            raise SetupError(f"Could not enter the clients' namespace: {os.strerror(ctypes.get_errno())}")


def drop_packets(receiver: str, senders: Iterable[str]) -> None:
    """Replaces the hosts whose packets the receiver silently drops."""
    rules = "".join(f"ip saddr {ADDRESSES[sender]} drop; " for sender in senders)
    script = f"flush ruleset\ntable ip soak {{ chain input {{ type filter hook input priority 0; {rules}}}; }}\n"
    run(*inside(receiver), "nft", "-f", "-", input=script)


def _namespace(host: str) -> str:
    return f"oml-soak-{os.getpid()}-{host}"


def _configure(host: str, commands: list[str]) -> None:
    run("ip", "-n", _namespace(host), "-batch", "-", input="\n".join(["link set lo up", *commands]) + "\n")
