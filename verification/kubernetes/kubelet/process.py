"""Runs a container's process in namespaces of its own, on an overlay of its image."""

from __future__ import annotations

import os
import shlex
import signal
import subprocess
import tempfile
from contextlib import suppress
from pathlib import Path

from kubelet.environment import CONFIG_ERROR, expand
from kubelet.sandbox import Sandbox
from kubelet.support import Waiting
from world.api import Json
from world.images import Image, base_mounts, bind


class Process:
    """One run of a container. The constructor returns when the root directory is complete."""

    def __init__(self, sandbox: Sandbox, spec: Json, image: Image, log: Path) -> None:
        self._sandbox = sandbox
        self._spec = spec
        self._image = image
        self._security = sandbox.spec.get("securityContext", {}) | spec.get("securityContext", {})
        self._variables = sandbox.references.variables(spec)
        self._as_user = self._user_prefix()
        self._killed = False
        layers = Path(tempfile.mkdtemp(dir=sandbox.directory))
        self._root = layers / "root"
        reader, writer = os.pipe()
        script = [
            "exec 2>&1",
            # /proc is still that of the world, so this is the process id outside the container.
            "read -r pid _ </proc/self/stat",
            f"echo {sandbox.hostname} >/proc/sys/kernel/hostname",
            *self._mounts(layers),
            f"echo $pid >&{writer}",
            f"exec {shlex.join([*self._as_user, *self._command()])} {writer}>&-",
        ]
        isolate = [*sandbox.network.enter, "unshare", "--mount", "--uts", "--ipc", "--pid", "--fork"]
        # As with runc, the container's user owns its output, so a hook can open it through /proc/1/fd.
        log.write_bytes(b"")
        os.chown(log, int(self._security.get("runAsUser", image.user)), -1)
        # The messages of unshare do not belong in the container's log.
        with log.open("ab") as output, (sandbox.logs / "runtime.log").open("ab") as errors, open(reader) as pid:
            self._parent = subprocess.Popen([*isolate, "bash", "-ec", "\n".join(script)], stdin=subprocess.DEVNULL,
                                            stdout=output, stderr=errors, pass_fds=[writer])
            os.close(writer)
            self._pid = int(pid.readline() or 0)
        if not self._pid:
            self._parent.wait()
            raise Waiting("RunContainerError", log.read_text()[-500:] or f"see {errors.name}")

    def exit_code(self) -> int | None:
        code = self._parent.poll()
        if code is None:
            return None
        return 128 + signal.SIGKILL if self._killed else 128 - code if code < 0 else code

    def send(self, number: signal.Signals) -> None:
        if self.exit_code() is None:
            self._killed |= number == signal.SIGKILL
            with suppress(ProcessLookupError):
                os.kill(self._pid, number)

    def execute(self, command: list[str], streams: int = subprocess.DEVNULL) -> subprocess.Popen[bytes]:
        """Starts a further command in the container, in a process group of its own."""
        enter = ["nsenter", f"--target={self._pid}", "--net", "--mount", "--uts", "--ipc", "--pid"]
        return subprocess.Popen([*enter, *self._as_user, *command], stdin=streams, stdout=streams, stderr=streams,
                                bufsize=0, start_new_session=True)

    def _command(self) -> list[str]:
        command = [expand(word, self._variables) for word in self._spec.get("command", [])]
        arguments = [expand(word, self._variables) for word in self._spec.get("args", [])]
        return command + arguments if command else self._image.entrypoint + (arguments or self._image.arguments)

    def _user_prefix(self) -> list[str]:
        """Returns the words that give a command the container's user, variables and working directory."""
        user = self._security.get("runAsUser", self._image.user)
        if user == 0 and self._security.get("runAsNonRoot"):
            raise Waiting(CONFIG_ERROR, "the container has runAsNonRoot, but would run as root")
        accounts = [line.split(":") for line in (self._image.root / "etc/passwd").read_text().splitlines()]
        own_group, home = next(((entry[3], entry[5]) for entry in accounts if entry[2] == str(user)), ("0", "/"))
        group = self._security.get("runAsGroup", own_group if "runAsUser" in self._security else self._image.group)
        groups = [group, self._security.get("fsGroup", group), *self._security.get("supplementalGroups", [])]
        privileges = [f"--reuid={user}", f"--regid={group}", f"--groups={','.join(map(str, groups))}"]
        if self._security.get("allowPrivilegeEscalation") is False:
            privileges.append("--no-new-privs")
        variables = {"HOME": home, "HOSTNAME": self._sandbox.hostname} | self._image.environment | self._variables
        return [
            "/usr/bin/setpriv", *privileges, "--bounding-set=-all",
            "/usr/bin/env", "-i", f"--chdir={self._spec.get('workingDir', self._image.directory)}",
            *(f"{name}={value}" for name, value in variables.items()),
        ]

    def _mounts(self, layers: Path) -> list[str]:
        root = shlex.quote(str(self._root))
        for name in ("root", "upper", "work"):
            (layers / name).mkdir()
        options = shlex.quote(f"lowerdir={self._image.root},upperdir={layers}/upper,workdir={layers}/work")
        commands = [f"mount -t overlay -o {options} image {root}", *base_mounts(self._root)]
        for name in ("hosts", "resolv.conf"):
            commands += bind(self._sandbox.directory / name, self._root / "etc" / name, True)
        volumes = self._sandbox.volumes
        for mount in sorted(self._spec.get("volumeMounts", []), key=lambda mount: mount["mountPath"]):
            volume = volumes.paths[mount["name"]]
            source = volume / mount.get("subPath", expand(mount.get("subPathExpr", ""), self._variables))
            if not source.exists():
                source.mkdir(parents=True)
                source.chmod(volume.stat().st_mode)
            read_only = mount.get("readOnly", False) or mount["name"] in volumes.read_only
            commands += bind(source, self._root / mount["mountPath"].lstrip("/"), read_only)
        commands += [f"cd {root}", "mount -t proc proc proc", "mkdir .old", "pivot_root . .old", "hash -r"]
        commands += ["PATH=/usr/sbin:/usr/bin", "umount --lazy --no-mtab /.old", "rmdir /.old"]
        if self._security.get("readOnlyRootFilesystem"):
            commands.append("mount --no-mtab -o remount,bind,ro /")
        return commands


def abort(command: subprocess.Popen[bytes]) -> None:
    """Kills a command of Process.execute with its children, unless the command has ended."""
    if command.poll() is None:
        with suppress(ProcessLookupError):
            os.killpg(command.pid, signal.SIGKILL)
        command.wait()
