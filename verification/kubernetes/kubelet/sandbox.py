"""What the containers of one pod share: its directory, network, volumes and deletion."""

from __future__ import annotations

import shutil
import time

from kubelet.environment import References
from kubelet.volumes import Volumes
from world import layout, network
from world.api import Json, Objects


class Sandbox:
    def __init__(self, objects: Objects, pod: Json, number: int) -> None:
        self.spec: Json = pod["spec"]
        self.name: str = pod["metadata"]["name"]
        self.namespace: str = pod["metadata"]["namespace"]
        self.uid: str = pod["metadata"]["uid"]
        self.hostname: str = self.spec.get("hostname", self.name)
        self.directory = layout.STATE / "pods" / self.uid
        self.logs = layout.LOGS / "pods" / f"{number:03}_{self.namespace}_{self.name}"
        self.network = network.PodNetwork(number, self.directory)
        self.references = References(objects, pod, self.network.ip)
        self.volumes = Volumes(objects, pod, self.references, self.directory / "volumes")
        # The monotonic time at which the grace period ends, once the pod is deleted.
        self.deadline: float | None = None
        self._objects = objects

    def create(self) -> None:
        self.directory.mkdir(parents=True)
        self.logs.mkdir(parents=True)
        self.network.connect()
        names = self.hostname
        if "subdomain" in self.spec:
            names = f"{self.hostname}.{self.spec['subdomain']}.{self.namespace}.svc.{layout.DOMAIN} {names}"
        (self.directory / "hosts").write_text(f"127.0.0.1 localhost\n{self.network.ip} {names}\n")
        (self.directory / "resolv.conf").write_text(network.resolv_conf(self.namespace))

    def observe_deletion(self) -> None:
        """Sets the deadline if the pod is deleted. A later deletion can only bring the deadline forward."""
        pod = self._objects.pods.get(self.namespace, self.name)
        grace = pod["metadata"].get("deletionGracePeriodSeconds") if pod and pod["metadata"]["uid"] == self.uid else 0
        if grace is not None:
            self.deadline = min(self.deadline or float("inf"), time.monotonic() + grace)

    def destroy(self) -> None:
        self.network.disconnect()
        self.volumes.release()
        shutil.rmtree(self.directory)
