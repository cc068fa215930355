"""Prepares the volumes of a pod, and keeps the files of its secrets and config maps current."""

from __future__ import annotations

import os
import shutil
import time
from pathlib import Path

from kubelet.environment import References
from kubelet.support import Waiting
from world import provisioner
from world.api import Json, Objects, quantity
from world.system import run

# The content and the mode of each file, by its path in the volume.
Files = dict[str, tuple[bytes, int]]


class Volumes:
    def __init__(self, objects: Objects, pod: Json, references: References, directory: Path) -> None:
        self.paths: dict[str, Path] = {}
        self.read_only: set[str] = set()
        self._objects = objects
        self._pod = pod
        self._references = references
        self._directory = directory
        self._security = pod["spec"].get("securityContext", {})
        self._written: dict[Path, Files] = {}
        self._tokens: dict[str, bytes] = {}

    def refresh(self) -> None:
        """Creates or updates all volumes. Raises Waiting if the source of a volume is missing."""
        for volume in self._pod["spec"].get("volumes", []):
            name = volume["name"]
            kind = next(key for key in volume if key != "name")
            if kind not in ("persistentVolumeClaim", "emptyDir"):
                self._write(self._directory / name, self._files(kind, volume[kind], volume[kind]["defaultMode"]))
                self.paths[name] = self._directory / name
                self.read_only.add(name)
            elif name not in self.paths:
                self.paths[name] = self._empty(name, volume[kind]) if kind == "emptyDir" else self._claim(volume[kind])
                if volume[kind].get("readOnly"):
                    self.read_only.add(name)

    def release(self) -> None:
        for path in self._directory.glob("*"):
            if path.is_mount():
                run("umount", "--lazy", path)

    def _empty(self, name: str, source: Json) -> Path:
        path = self._directory / name
        path.mkdir(parents=True)
        if "sizeLimit" in source:
            run("mount", "-t", "tmpfs", "-o", f"size={int(quantity(source['sizeLimit']))}", name, path)
        path.chmod(0o777)
        self._grant_to_group(path)
        return path

    def _claim(self, source: Json) -> Path:
        claim = self._objects.claims.get(self._pod["metadata"]["namespace"], source["claimName"])
        if claim is None or claim["status"]["phase"] != "Bound":
            raise Waiting("ContainerCreating", f"the claim {source['claimName']} is not bound")
        path = provisioner.directory_of(claim["spec"]["volumeName"])
        root_matches = path.stat().st_gid == self._security.get("fsGroup") and path.stat().st_mode & 0o2770 == 0o2770
        if not (root_matches and self._security.get("fsGroupChangePolicy") == "OnRootMismatch"):
            self._grant_to_group(path)
        return path

    def _grant_to_group(self, path: Path) -> None:
        if "fsGroup" in self._security:
            run("chgrp", "-R", self._security["fsGroup"], path)
            run("chmod", "-R", "ug+rwX", path)
            run("find", path, "-type", "d", "-exec", "chmod", "g+s", "{}", "+")

    def _files(self, kind: str, source: Json, mode: int) -> Files:
        files: Files = {}
        if kind == "projected":
            for part in source["sources"]:
                ((part_kind, part_source),) = part.items()
                files |= self._files(part_kind, part_source, mode)
        elif kind == "serviceAccountToken":
            files[source["path"]] = self._token(source), mode
        elif kind == "downwardAPI":
            for item in source["items"]:
                text = self._references.field(item["fieldRef"]["fieldPath"])
                files[item["path"]] = text.encode(), item.get("mode", mode)
        else:
            data = self._references.data(kind, source)
            for item in source.get("items") or [{"key": key, "path": key} for key in data]:
                if item["key"] in data:
                    files[item["path"]] = data[item["key"]], item.get("mode", mode)
                elif not source.get("optional"):
                    raise Waiting("ContainerCreating", f"a volume refers to the missing key {item['key']}")
        return files

    def _token(self, source: Json) -> bytes:
        audience = source.get("audience", "")
        if audience not in self._tokens:
            account = f"{self._pod['metadata']['namespace']}/serviceaccounts/{self._pod['spec']['serviceAccountName']}"
            # The token is never renewed, so it lasts longer than the pod requests.
            request = {"spec": {"audiences": [audience] if audience else [], "expirationSeconds": 7 * 86400}}
            response = self._objects.api.call("POST", f"/api/v1/namespaces/{account}/token", request)
            self._tokens[audience] = response["status"]["token"].encode()
        return self._tokens[audience]

    def _write(self, path: Path, files: Files) -> None:
        """Replaces all files at once, as a kubelet does: each name is a link through the link `..data`."""
        if self._written.get(path) == files:
            return
        version = path / f"..{time.time_ns()}"
        version.mkdir(parents=True)
        for name, (content, mode) in files.items():
            file = version / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
            file.chmod(mode | (0o440 if "fsGroup" in self._security else 0))
            os.chown(file, 0, self._security.get("fsGroup", 0))
        (path / "..next").symlink_to(version.name)
        (path / "..next").rename(path / "..data")
        for entry in version.iterdir():
            if not (path / entry.name).is_symlink():
                (path / entry.name).symlink_to(f"..data/{entry.name}")
        for entry in path.iterdir():
            if not entry.exists():
                entry.unlink()
            elif not entry.is_symlink() and entry != version:
                shutil.rmtree(entry)
        self._written[path] = files
