"""Starts, restarts and stops one container, and describes its status."""

from __future__ import annotations

import signal
import time
from collections.abc import Callable
from pathlib import Path

from kubelet.probes import Probes
from kubelet.process import Process
from kubelet.sandbox import Sandbox
from kubelet.support import Waiting
from world.api import Json
from world.images import Image
from world.system import timestamp

TICK_SECONDS = 0.2
MAX_BACK_OFF_SECONDS = 10
# A kubelet grants this time after SIGTERM even if the preStop hook has used up the grace period.
MIN_GRACE_SECONDS = 2


class Container:
    def __init__(self, sandbox: Sandbox, spec: Json, images_by_tag: dict[str, Image]) -> None:
        self.name: str = spec["name"]
        self.state: Json = {"waiting": {"reason": "ContainerCreating"}}
        self.process: Process | None = None
        self.runs = 0
        self._sandbox = sandbox
        self._spec = spec
        self._image = images_by_tag.get(spec["image"].rpartition(":")[2])
        self._last_state: Json = {}
        self._probes: Probes | None = None

    @property
    def succeeded(self) -> bool:
        return bool(self.state.get("terminated", {}).get("exitCode") == 0)

    def log(self, run: int) -> Path:
        return self._sandbox.logs / f"{self.name}.{run}.log"

    def status(self) -> Json:
        state, probes = self.state, self._probes
        return {
            "name": self.name,
            "image": self._spec["image"],
            "imageID": "",
            "state": state,
            "lastState": self._last_state,
            "restartCount": max(0, self.runs - 1),
            "started": bool("running" in state and probes and probes.started),
            "ready": bool("running" in state and probes and probes.ready),
        }

    def supervise(self, restart_policy: str) -> None:
        """Runs the container until its restart policy or the deletion of its pod ends it."""
        while not self._sandbox.deadline:
            try:
                ended = self._run()
            except Waiting as waiting:
                self.state = waiting.state
                time.sleep(1)
                continue
            is_done = restart_policy == "Never" or (restart_policy == "OnFailure" and ended["exitCode"] == 0)
            if is_done or self._sandbox.deadline:
                self.state = {"terminated": ended}
                return
            self._last_state = {"terminated": ended}
            self.state = {"waiting": {"reason": "CrashLoopBackOff"}}
            restart_time = time.monotonic() + min(2 ** (self.runs - 1), MAX_BACK_OFF_SECONDS)
            while time.monotonic() < restart_time and not self._sandbox.deadline:
                time.sleep(TICK_SECONDS)

    def _run(self) -> Json:
        if self._image is None:
            raise Waiting("ImagePullBackOff", f'Back-off pulling image "{self._spec["image"]}"')
        process = self.process = Process(self._sandbox, self._spec, self._image, self.log(self.runs + 1))
        probes = self._probes = Probes(self._sandbox, self._spec, process)
        self.runs += 1
        started = {"startedAt": timestamp()}
        self.state = {"running": started}
        _wait(process, lambda: self._sandbox.deadline or probes.failed)
        if process.exit_code() is None:
            self._stop(process, probes.failed)
        code = process.exit_code()
        return started | {"finishedAt": timestamp(), "exitCode": code, "reason": "Error" if code else "Completed"}

    def _stop(self, process: Process, failed_probe: Json | None) -> None:
        probe_deadline = float("inf")
        if failed_probe and not self._sandbox.deadline:
            grace = (self._sandbox.spec | failed_probe)["terminationGracePeriodSeconds"]
            probe_deadline = time.monotonic() + grace

        def is_overdue() -> bool:
            return time.monotonic() > min(probe_deadline, self._sandbox.deadline or probe_deadline)

        hook = None
        if action := self._spec.get("lifecycle", {}).get("preStop"):
            command = action["exec"]["command"] if "exec" in action else ["sleep", str(action["sleep"]["seconds"])]
            hook = process.execute(command)
        _wait(process, lambda: hook is None or hook.poll() is not None or is_overdue())
        process.send(signal.SIGTERM)
        earliest_kill = time.monotonic() + MIN_GRACE_SECONDS
        _wait(process, lambda: is_overdue() and time.monotonic() > earliest_kill)
        process.send(signal.SIGKILL)
        _wait(process, lambda: False)


def _wait(process: Process, condition: Callable[[], object]) -> None:
    """Waits until the process has ended or the condition holds."""
    while process.exit_code() is None and not condition():
        time.sleep(TICK_SECONDS)
