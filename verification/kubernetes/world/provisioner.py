"""Provisions the claims of the default storage class. Each volume is a tmpfs of the claim's size."""

import time
from pathlib import Path

from world import layout
from world.api import Json, Objects, path_of, quantity
from world.system import run

DRIVER = "tmpfs.sluice.test"
STORAGE_CLASS = "standard"


def directory_of(volume: str) -> Path:
    return layout.STATE / "volumes" / volume


class Provisioner:
    def __init__(self, objects: Objects) -> None:
        self._objects = objects
        self._api = objects.api
        annotations = {"storageclass.kubernetes.io/is-default-class": "true"}
        self._api.call("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": STORAGE_CLASS, "annotations": annotations},
            "provisioner": DRIVER,
            "allowVolumeExpansion": True,
            # With immediate binding, the scheduler can miss the binding of a claim and leave its pod pending.
            "volumeBindingMode": "WaitForFirstConsumer",
        })

    def run(self) -> None:
        while True:
            for claim in self._objects.claims.all():
                if claim["metadata"].get("annotations", {}).get("volume.kubernetes.io/storage-provisioner") == DRIVER:
                    self._provide(claim)
            for volume in self._objects.volumes.all():
                if volume["status"].get("phase") == "Released":
                    self._reclaim(volume)
            time.sleep(0.3)

    def _provide(self, claim: Json) -> None:
        size = claim["spec"]["resources"]["requests"]["storage"]
        name = claim["spec"].get("volumeName", f"pvc-{claim['metadata']['uid']}")
        if not directory_of(name).exists():
            self._create(claim, name, size)
        elif claim["status"]["phase"] == "Bound" and quantity(size) > quantity(claim["status"]["capacity"]["storage"]):
            run("mount", "-o", f"remount,size={int(quantity(size))}", directory_of(name))
            capacity = {"capacity": {"storage": size}}
            self._api.change("PATCH", f"/api/v1/persistentvolumes/{name}", {"spec": capacity})
            self._api.change("PATCH", path_of("persistentvolumeclaims", claim) + "/status", {"status": capacity})

    def _create(self, claim: Json, name: str, size: str) -> None:
        directory = directory_of(name)
        directory.mkdir(parents=True)
        run("mount", "-t", "tmpfs", "-o", f"size={int(quantity(size))},mode=755", "volume", directory)
        (directory / "lost+found").mkdir(0o700)
        self._api.call("POST", "/api/v1/persistentvolumes", {
            "metadata": {"name": name, "annotations": {"pv.kubernetes.io/provisioned-by": DRIVER}},
            "spec": {
                "capacity": {"storage": size},
                "accessModes": claim["spec"]["accessModes"],
                "storageClassName": claim["spec"]["storageClassName"],
                "persistentVolumeReclaimPolicy": "Delete",
                "claimRef": {key: claim["metadata"][key] for key in ("namespace", "name", "uid")},
                "csi": {"driver": DRIVER, "volumeHandle": name},
            },
        })

    def _reclaim(self, volume: Json) -> None:
        directory = directory_of(volume["metadata"]["name"])
        if volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete" and directory.is_mount():
            run("umount", "--lazy", directory)
            self._api.change("DELETE", path_of("persistentvolumes", volume))
