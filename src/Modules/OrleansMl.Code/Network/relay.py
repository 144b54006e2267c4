"""Holds the network namespace of an attempt, and carries the only traffic that may leave it.

The namespace has no route to the outside. This program reaches the silo through Unix sockets in its own folder:
"gateway" leads to the gateway, and "tunnel" carries IP packets between the namespaces of a task's silos.
"""

from __future__ import annotations

import asyncio
import contextlib
import fcntl
import hmac
import ipaddress
import json
import os
import signal
import socket
import struct
import sys
from pathlib import Path
from typing import Any

FOLDER = Path(__file__).parent
CHUNK_BYTES = 1 << 18
TUNNEL_MTU = 65_000
MAX_QUEUED_BYTES = 16 << 20
HANDSHAKE_SECONDS = 20

# From linux/rtnetlink.h, linux/netlink.h, linux/if_addr.h, linux/if_link.h and linux/if_tun.h.
RTM_SETLINK, RTM_NEWADDR = 19, 20
NLM_F_REQUEST, NLM_F_ACK, NLM_F_CREATE = 0x1, 0x4, 0x400
IFA_LOCAL, IFA_F_NODAD, IFLA_MTU, IFF_UP = 2, 0x2, 4, 0x1
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000


def configure(kind: int, message: bytes, attribute: int, value: bytes) -> None:
    """Sends one routing request to the kernel. Images often lack the program `ip`."""
    body = message + struct.pack("HH", 4 + len(value), attribute) + value
    flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(struct.pack("IHHII", 16 + len(body), kind, flags, 1, 0) + body)
        (error,) = struct.unpack_from("i", kernel.recv(4096), 16)
    if error:
        raise OSError(-error, f"The network namespace could not be configured: {os.strerror(-error)}")


def bring_up(interface: str, mtu: int) -> None:
    link = struct.pack("BxHiII", socket.AF_UNSPEC, 0, socket.if_nametoindex(interface), IFF_UP, IFF_UP)
    configure(RTM_SETLINK, link, IFLA_MTU, struct.pack("I", mtu))


def add_address(interface: str, text: str) -> None:
    address = ipaddress.ip_interface(text)
    family = socket.AF_INET if address.version == 4 else socket.AF_INET6
    header = struct.pack("BBBBI", family, address.network.prefixlen, IFA_F_NODAD, 0, socket.if_nametoindex(interface))
    configure(RTM_NEWADDR, header, IFA_LOCAL, address.packed)


async def copy(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
    try:
        while data := await source.read(CHUNK_BYTES):
            target.write(data)
            await target.drain()
        target.write_eof()
    except OSError:
        target.close()


async def forward_to_gateway(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        gateway_reader, gateway_writer = await asyncio.open_unix_connection("gateway")
        with contextlib.closing(gateway_writer):
            await asyncio.gather(copy(reader, gateway_writer), copy(gateway_reader, writer))


class Tunnel:
    """An IPv4 interface that joins a task's silos. The silo of rank 0 is the hub, which routes between the others."""

    def __init__(self, interface: str, address: str, secret: str) -> None:
        self._address = ipaddress.ip_interface(address).packed
        self._secret = secret.encode()
        self._hub: asyncio.StreamWriter | None = None
        self._guests: dict[bytes, asyncio.StreamWriter] = {}

        self._device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(self._device, TUNSETIFF, struct.pack("16sH22x", interface.encode(), IFF_TUN | IFF_NO_PI))
        add_address(interface, address)
        bring_up(interface, TUNNEL_MTU)
        asyncio.get_running_loop().add_reader(self._device, lambda: self._route(os.read(self._device, TUNNEL_MTU)))

    async def listen(self) -> asyncio.AbstractServer:
        server = await asyncio.start_unix_server(self._accept, "tunnel", limit=CHUNK_BYTES)
        # In a container, this program's user differs from the silo's. The folder keeps other users out.
        os.chmod("tunnel", 0o666)
        return server

    async def join(self) -> asyncio.StreamReader:
        reader, self._hub = await asyncio.open_unix_connection("tunnel", limit=CHUNK_BYTES)
        self._hub.write(self._secret + self._address)
        await asyncio.wait_for(reader.readexactly(1), HANDSHAKE_SECONDS)
        return reader

    async def receive(self, reader: asyncio.StreamReader) -> None:
        with contextlib.suppress(OSError, EOFError):
            while True:
                length = int.from_bytes(await reader.readexactly(2), "big")
                self._route(await reader.readexactly(length))

    async def _accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError, EOFError, asyncio.TimeoutError):
            hello = await asyncio.wait_for(reader.readexactly(len(self._secret) + 4), HANDSHAKE_SECONDS)
            if not hmac.compare_digest(hello[:-4], self._secret):
                return
            writer.write(b"\0")
            self._guests[hello[-4:]] = writer
            await self.receive(reader)

    def _route(self, packet: bytes) -> None:
        if len(packet) < 20 or packet[0] >> 4 != 4:
            return
        destination = packet[16:20]
        if destination == self._address:
            os.write(self._device, packet)
            return

        # Like any router, this drops what it cannot deliver or queue, and TCP sends it again.
        peer = self._hub or self._guests.get(destination)
        if peer and not peer.is_closing() and peer.transport.get_write_buffer_size() < MAX_QUEUED_BYTES:
            peer.write(len(packet).to_bytes(2, "big") + packet)


def has_unsent_data() -> bool:
    tables = [path.read_text().splitlines()[1:] for path in Path("/proc/net").glob("tcp*")]
    return any(int(line.split()[4].split(":")[0], 16) for table in tables for line in table)


async def main(job: dict[str, Any]) -> None:
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)

    # The gateway keeps its address, so that its TLS certificate stays valid.
    bring_up("lo", 65_536)
    if not ipaddress.ip_address(job["gateway_address"]).is_loopback:
        add_address("lo", job["gateway_address"])
    servers: list[asyncio.AbstractServer] = [
        await asyncio.start_server(forward_to_gateway, job["gateway_address"], job["gateway_port"], limit=CHUNK_BYTES)
    ]

    ends: list[asyncio.Task[Any]] = [asyncio.create_task(stop.wait())]
    if settings := job["tunnel"]:
        tunnel = Tunnel(settings["interface"], settings["address"], settings["secret"])
        if settings["is_hub"]:
            servers.append(await tunnel.listen())
        else:
            try:
                ends.append(asyncio.create_task(tunnel.receive(await tunnel.join())))
            except (OSError, EOFError, asyncio.TimeoutError):
                sys.exit(f"The silo of rank 0 could not be reached at {settings['hub']}.")

    print("ready", os.getpid(), flush=True)
    await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED)
    if not stop.is_set():
        sys.exit("The connection to the silo of rank 0 was closed.")

    # A worker may exit before the kernel has delivered its last messages. The silo limits this wait.
    while has_unsent_data():
        await asyncio.sleep(0.01)


if __name__ == "__main__":
    os.chdir(FOLDER)
    asyncio.run(main(json.loads(Path("job.json").read_text())))
