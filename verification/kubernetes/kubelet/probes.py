"""Runs the startup, liveness and readiness probes of one run of a container."""

from __future__ import annotations

import http.client
import socket
import ssl
import subprocess
import time
from collections.abc import Iterator
from contextlib import closing

from kubelet.process import Process, abort
from kubelet.sandbox import Sandbox
from world.api import Json
from world.system import spawn


class Probes:
    def __init__(self, sandbox: Sandbox, spec: Json, process: Process) -> None:
        self.started = "startupProbe" not in spec
        # The startup or liveness probe whose failure requires a restart.
        self.failed: Json | None = None
        self._ready = "readinessProbe" not in spec
        self._sandbox = sandbox
        self._spec = spec
        self._process = process
        self._start_time = time.monotonic()
        spawn(self._watch_life)
        spawn(self._watch_readiness)

    @property
    def ready(self) -> bool:
        return self.started and self._ready

    def _watch_life(self) -> None:
        if not self.started:
            self.started = next(self._verdicts("startupProbe"), False)
            if not self.started:
                self.failed = self._spec["startupProbe"]
                return
        if not all(self._verdicts("livenessProbe")):
            self.failed = self._spec["livenessProbe"]

    def _watch_readiness(self) -> None:
        while not self.started and self._process.exit_code() is None:
            time.sleep(0.2)
        for verdict in self._verdicts("readinessProbe"):
            self._ready = verdict

    def _verdicts(self, kind: str) -> Iterator[bool]:
        """Yields each result that has reached its threshold. Only the readiness probe goes on in a deleted pod."""
        if kind not in self._spec:
            return
        probe = self._spec[kind]
        due = self._start_time + probe.get("initialDelaySeconds", 0)
        last, streak = None, 0
        while True:
            time.sleep(max(0, due - time.monotonic()))
            if self._process.exit_code() is not None or (self._sandbox.deadline and kind != "readinessProbe"):
                return
            due = time.monotonic() + probe["periodSeconds"]
            result = self._succeeds(probe)
            last, streak = result, streak + 1 if result == last else 1
            if streak >= probe["successThreshold" if result else "failureThreshold"]:
                yield result

    def _succeeds(self, probe: Json) -> bool:
        timeout = probe["timeoutSeconds"]
        try:
            if "httpGet" in probe:
                return self._get(probe["httpGet"], timeout)
            if "tcpSocket" in probe:
                socket.create_connection((self._sandbox.network.ip, self._port(probe["tcpSocket"])), timeout).close()
                return True
            command = self._process.execute(probe["exec"]["command"])
            try:
                return command.wait(timeout) == 0
            finally:
                abort(command)
        except (OSError, ValueError, http.client.HTTPException, subprocess.TimeoutExpired):
            return False

    def _get(self, action: Json, timeout: int) -> bool:
        ip, port = self._sandbox.network.ip, self._port(action)
        connection = http.client.HTTPConnection(ip, port, timeout)
        if action["scheme"] == "HTTPS":
            # A kubelet does not verify the certificate either.
            connection = http.client.HTTPSConnection(
                ip, port, timeout=timeout, context=ssl._create_unverified_context())
        with closing(connection):
            headers = {header["name"]: header["value"] for header in action.get("httpHeaders", [])}
            connection.request("GET", action.get("path", "/"), headers=headers)
            return 200 <= connection.getresponse().status < 400

    def _port(self, action: Json) -> int:
        numbers = {port.get("name"): port["containerPort"] for port in self._spec.get("ports", [])}
        return int(numbers.get(action["port"]) or action["port"])
