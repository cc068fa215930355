"""Connects a command to `kubectl exec` by a WebSocket. The first byte of each message names a channel."""

from __future__ import annotations

import base64
import hashlib
import json
import select
import ssl
import struct
import subprocess
from contextlib import suppress
from functools import partial
from queue import SimpleQueue
from typing import IO

from world.system import spawn

PROTOCOL = "v5.channel.k8s.io"
STDIN, STDOUT, STDERR, STATUS, END_OF_CHANNEL = 0, 1, 2, 3, 255
CONTINUATION, BINARY, CLOSE, PING, PONG = 0, 2, 8, 9, 10
FINAL = 0x80


def accept_key(key: str) -> str:
    """Returns the value of Sec-WebSocket-Accept that RFC 6455 prescribes."""
    return base64.b64encode(hashlib.sha1(f"{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()).digest()).decode()


class ExecStream:
    """One thread reads and writes the connection, because a TLS socket is not safe for several."""

    def __init__(self, connection: ssl.SSLSocket, command: subprocess.Popen[bytes]) -> None:
        self._connection = connection
        self._command = command
        self._input: SimpleQueue[bytes | None] = SimpleQueue()
        self._message = b""

    def run(self, has_input: bool) -> None:
        stdin, stdout, stderr = self._command.stdin, self._command.stdout, self._command.stderr
        assert stdin and stdout and stderr
        spawn(partial(self._feed, stdin))
        if not has_input:
            self._input.put(None)
        try:
            self._relay({stdout: STDOUT, stderr: STDERR})
        finally:
            self._input.put(None)

    def _relay(self, channels: dict[IO[bytes], int]) -> None:
        connection = self._connection.fileno()
        while channels or self._command.poll() is None:
            readable = select.select([source.fileno() for source in channels] + [connection], [], [], 0.05)[0]
            if connection in readable or self._connection.pending():
                self._receive()
            for pipe in [pipe for pipe in channels if pipe.fileno() in readable]:
                if data := pipe.read(32768):
                    self._send(BINARY, bytes([channels[pipe]]) + data)
                else:
                    del channels[pipe]
        code = self._command.returncode
        cause = {"reason": "ExitCode", "message": str(code if code >= 0 else 128 - code)}
        failure = {"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": [cause]}}
        self._send(BINARY, bytes([STATUS]) + json.dumps(failure if code else {"status": "Success"}).encode())
        self._send(CLOSE, struct.pack(">H", 1000))
        # Closing with unread data would reset the connection before the client has read the status.
        self._connection.settimeout(5)
        while self._connection.recv(32768):
            pass

    def _feed(self, stdin: IO[bytes]) -> None:
        with suppress(BrokenPipeError), stdin:
            while (data := self._input.get()) is not None:
                stdin.write(data)

    def _receive(self) -> None:
        first, second = self._read(2)
        opcode, length = first & 0x0F, second & 0x7F
        if length >= 126:
            length = int.from_bytes(self._read(2 if length == 126 else 8), "big")
        mask = self._read(4)
        payload = bytes(byte ^ mask[index % 4] for index, byte in enumerate(self._read(length)))
        if opcode == PING:
            self._send(PONG, payload)
        elif opcode in (BINARY, CONTINUATION):
            self._message += payload
            if first & FINAL:
                message, self._message = self._message, b""
                if message == bytes([END_OF_CHANNEL, STDIN]):
                    self._input.put(None)
                elif message[:1] == bytes([STDIN]):
                    self._input.put(message[1:])

    def _read(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            if not (piece := self._connection.recv(count - len(data))):
                raise ConnectionError("the client has closed the connection")
            data += piece
        return data

    def _send(self, opcode: int, payload: bytes) -> None:
        length = bytes([len(payload)]) if len(payload) < 126 else struct.pack(">BH", 126, len(payload))
        self._connection.sendall(bytes([FINAL | opcode]) + length + payload)
