"""The part of the kubelet's HTTPS API that the API server calls for `kubectl logs` and `kubectl exec`."""

import ssl
import subprocess
import time
from contextlib import suppress
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

from kubelet import exec_stream
from kubelet.container import TICK_SECONDS, Container
from kubelet.pods import Kubelet
from world import layout

Query = dict[str, list[str]]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def __init__(self, kubelet: Kubelet, *arguments: Any) -> None:
        self._kubelet = kubelet
        super().__init__(*arguments)

    def do_GET(self) -> None:
        self.close_connection = True
        url = urlsplit(self.path)
        operation, *names = url.path.strip("/").split("/")
        container = self._kubelet.container(*names) if len(names) == 3 else None
        with suppress(OSError):
            if operation not in ("containerLogs", "exec"):
                self._respond(400, f"the test bed's kubelet lacks {operation}")
            elif container is None or container.runs == 0:
                self._respond(400, f"the container {'/'.join(names)} has not started")
            elif operation == "exec":
                self._exec(container, parse_qs(url.query, keep_blank_values=True))
            else:
                self._logs(container, parse_qs(url.query))

    def do_POST(self) -> None:
        self._respond(400, "the test bed's kubelet runs commands only in running containers, and only by WebSocket")

    def log_message(self, format: str, *args: Any) -> None:
        """Keeps requests out of the world's output."""

    def _respond(self, status: int, text: str = "") -> None:
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text.encode())

    def _logs(self, container: Container, query: Query) -> None:
        # During a back-off, the previous run is the one that has just ended.
        run = container.runs - ("previous" in query and "waiting" not in container.state)
        if unknown := query.keys() - {"previous", "follow", "tailLines", "stream"}:
            self._respond(400, f"the test bed's kubelet lacks the options {sorted(unknown)}")
            return
        if run == 0:
            self._respond(400, f"the container {container.name} has no previous run")
            return
        self._respond(200)
        with container.log(run).open("rb") as log:
            lines = log.readlines()
            count = int(query["tailLines"][0]) if "tailLines" in query else len(lines)
            self.wfile.write(b"".join(lines[max(0, len(lines) - count) :]))
            while "follow" in query and container.runs == run and "running" in container.state:
                time.sleep(TICK_SECONDS)
                self.wfile.write(log.read())

    def _exec(self, container: Container, query: Query) -> None:
        if "tty" in query or container.process is None or "running" not in container.state:
            self._respond(400, "the test bed's kubelet needs a running container, and offers no terminal")
            return
        self.send_response(101)
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.send_header("Sec-WebSocket-Accept", exec_stream.accept_key(self.headers["Sec-WebSocket-Key"]))
        self.send_header("Sec-WebSocket-Protocol", exec_stream.PROTOCOL)
        self.end_headers()
        command = container.process.execute(query["command"], subprocess.PIPE)
        exec_stream.ExecStream(self.connection, command).run("input" in query)


def create(kubelet: Kubelet) -> ThreadingHTTPServer:
    server = ThreadingHTTPServer((layout.HOST_IP, layout.KUBELET_PORT), partial(Handler, kubelet))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(layout.CERTIFICATE, layout.PRIVATE_KEY)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    return server
