"""Runs the pods of all machines, and reports their statuses to the API server."""

from __future__ import annotations

import time
from contextlib import suppress
from functools import partial

from kubelet.container import TICK_SECONDS, Container
from kubelet.sandbox import Sandbox
from kubelet.support import Waiting, unsupported_fields
from world import layout
from world.api import ApiError, Json, Objects, path_of
from world.images import Image
from world.system import say, spawn, timestamp


class Pod:
    """The life of one pod, from its binding to a machine until its removal."""

    def __init__(self, objects: Objects, pod: Json, number: int, images_by_tag: dict[str, Image]) -> None:
        sandbox = self._sandbox = Sandbox(objects, pod, number)
        self._init = [Container(sandbox, spec, images_by_tag) for spec in sandbox.spec.get("initContainers", [])]
        self._main = [Container(sandbox, spec, images_by_tag) for spec in sandbox.spec["containers"]]
        self.containers = {container.name: container for container in self._init + self._main}
        self._api = objects.api
        self._path = path_of("pods", pod)
        self._start_time = timestamp()
        self._has_volumes = False
        self._conditions: dict[str, Json] = {}
        self._reported: Json = {}

    def run(self) -> None:
        sandbox = self._sandbox
        sandbox.create()
        sandbox.observe_deletion()
        worker = spawn(self._run_containers)
        while True:
            sandbox.observe_deletion()
            has_ended = not worker.is_alive()
            self._report(has_ended)
            if has_ended and sandbox.deadline:
                break
            if self._has_volumes and not has_ended:
                # A running pod keeps the files of a secret that has been deleted.
                with suppress(Waiting):
                    sandbox.volumes.refresh()
            time.sleep(TICK_SECONDS)
        sandbox.destroy()
        self._api.change("DELETE", self._path, {"gracePeriodSeconds": 0, "preconditions": {"uid": sandbox.uid}})

    def _run_containers(self) -> None:
        self._prepare()
        policy = self._sandbox.spec["restartPolicy"]
        for container in self._init:
            self._set_waiting(self._main, Waiting("PodInitializing", ""))
            container.supervise("Never" if policy == "Never" else "OnFailure")
            if not container.succeeded:
                return
        supervisors = [spawn(partial(container.supervise, policy)) for container in self._main]
        for supervisor in supervisors:
            supervisor.join()

    def _prepare(self) -> None:
        """Waits until the pod can start, or is deleted."""
        sandbox = self._sandbox
        unsupported = ", ".join(unsupported_fields(sandbox.spec))
        if unsupported:
            say(f"ERROR: {sandbox.name} does not start, because the test bed's kubelet lacks {unsupported}")
        while not sandbox.deadline and not self._has_volumes:
            try:
                if unsupported:
                    raise Waiting("UnsupportedByTestBed", unsupported)
                if layout.hold_file(sandbox.namespace, sandbox.name).exists():
                    raise Waiting("ContainerCreating", "a scenario keeps this pod pending")
                sandbox.volumes.refresh()
                self._has_volumes = True
            except (Waiting, ApiError) as error:
                waiting = error if isinstance(error, Waiting) else Waiting("ContainerCreating", str(error))
                self._set_waiting(self._init + self._main, waiting)
                time.sleep(0.5)

    @staticmethod
    def _set_waiting(containers: list[Container], waiting: Waiting) -> None:
        for container in containers:
            container.state = waiting.state

    def _phase(self, has_ended: bool) -> str:
        if has_ended:
            return "Succeeded" if all(container.succeeded for container in self._main) else "Failed"
        return "Running" if all(container.runs for container in self._main) else "Pending"

    def _report(self, has_ended: bool) -> None:
        statuses = [container.status() for container in self._main]
        is_ready = all(status["ready"] for status in statuses)
        is_initialized = all(container.succeeded for container in self._init)
        for kind, holds in (("Initialized", is_initialized), ("ContainersReady", is_ready), ("Ready", is_ready)):
            if self._conditions.get(kind, {}).get("status") != str(holds):
                self._conditions[kind] = {"type": kind, "status": str(holds), "lastTransitionTime": timestamp()}
        status = {
            "phase": self._phase(has_ended),
            "startTime": self._start_time,
            "hostIP": layout.HOST_IP,
            "conditions": list(self._conditions.values()),
            "initContainerStatuses": [each.status() | {"ready": each.succeeded} for each in self._init],
            "containerStatuses": statuses,
        }
        if self._has_volumes:
            status |= {"podIP": self._sandbox.network.ip, "podIPs": [{"ip": self._sandbox.network.ip}]}
        if status != self._reported:
            self._api.change("PATCH", f"{self._path}/status",
                             {"metadata": {"uid": self._sandbox.uid}, "status": status})
            self._reported = status


class Kubelet:
    def __init__(self, objects: Objects, images_by_tag: dict[str, Image]) -> None:
        self._objects = objects
        self._images_by_tag = images_by_tag
        self._pods_by_uid: dict[str, Pod] = {}

    def run(self) -> None:
        while True:
            for item in self._objects.pods.all():
                uid = item["metadata"]["uid"]
                if item["spec"].get("nodeName") and uid not in self._pods_by_uid:
                    pod = Pod(self._objects, item, len(self._pods_by_uid), self._images_by_tag)
                    self._pods_by_uid[uid] = pod
                    spawn(pod.run)
            time.sleep(TICK_SECONDS)

    def container(self, namespace: str, pod: str, name: str) -> Container | None:
        item = self._objects.pods.get(namespace, pod)
        found = self._pods_by_uid.get(item["metadata"]["uid"]) if item else None
        return found.containers.get(name) if found else None
