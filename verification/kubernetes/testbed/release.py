"""Drives one Helm release with helm and kubectl, as its operator would."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from world import layout
from world.api import Json
from world.system import say, wait_until

CHART = layout.CHECKOUT / "deploy/helm"
OLD_CHART = layout.CHECKOUT / "target/kubernetes/sluice-0.5.0/deploy/helm"
# These values let three nodes start on two cores.
SMALL: Json = {
    "heap": "256m",
    "storage": {"size": "2Gi"},
    "settings": {"SLUICE_JAVA_OPTS": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"},
}
Result = subprocess.CompletedProcess[str]


def command(*words: str, stdin: str = "", check: bool = True) -> Result:
    """Runs a command in the world, and adds it with its output to commands.log."""
    result = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=1200)
    report = f"$ {shlex.join(words)}\n{result.stdout}{result.stderr}(exit status {result.returncode})\n"
    with (layout.LOGS / "commands.log").open("a") as log:
        log.write(report)
    assert not check or result.returncode == 0, report
    return result


class Release:
    """A pod is given by its name, or by its number in the stateful set."""

    def __init__(self, name: str = "sluice", namespace: str = "queues") -> None:
        self.name = name
        self.namespace = namespace
        # The chart gives this name to the stateful set and to the client service.
        self.object_name = name if name == "sluice" else f"{name}-sluice"
        self.host = f"{self.object_name}.{namespace}.svc"

    def helm(self, *words: str, stdin: str = "", check: bool = True) -> Result:
        return command("helm", f"--namespace={self.namespace}", *words, stdin=stdin, check=check)

    def kubectl(self, *words: str, stdin: str = "", check: bool = True) -> Result:
        return command("kubectl", f"--namespace={self.namespace}", *words, stdin=stdin, check=check)

    def exec(self, pod: int | str, *words: str, stdin: str = "", check: bool = True) -> Result:
        return self.kubectl("exec", "-i", self.pod_name(pod), "--", *words, stdin=stdin, check=check)

    def get(self, *words: str) -> Json:
        found: Json = json.loads(self.kubectl("get", *words, "--output=json").stdout)
        return found

    def deploy(self, *options: str, chart: Path = CHART, values: Json | None = None, wait: bool = True,
               check: bool = True) -> Result:
        """Installs or upgrades the release, with the given values on top of SMALL."""
        say(f"helm upgrade --install {self.name} {os.path.relpath(chart)} {shlex.join(options)}")
        small = layout.STATE / "small-values.json"
        small.write_text(json.dumps(SMALL))
        return self.helm("upgrade", "--install", self.name, str(chart), "--create-namespace", "--timeout=10m",
                         f"--values={small}", "--values=-", *(["--wait"] if wait else []), *options,
                         stdin=json.dumps(values or {}), check=check)

    def assert_rejected(self, expected: str, *options: str) -> None:
        """Checks that an upgrade fails with this text, and stops no pod."""
        ready, uids = self.ready_pods(), self.uids()
        result = self.deploy(*options, wait=False, check=False)
        assert result.returncode != 0 and expected in result.stdout + result.stderr, result
        assert (self.ready_pods(), self.uids()) == (ready, uids), "the rejected upgrade has changed a pod"

    def ensure_installed(self) -> None:
        """Installs this checkout's chart, unless an earlier scenario has left the release."""
        if self.helm("status", self.name, check=False).returncode != 0:
            self.deploy()

    def remove(self) -> None:
        """Deletes the namespace, with the release and its volumes."""
        self.helm("uninstall", self.name, "--ignore-not-found", "--wait", "--cascade=foreground")
        self.kubectl("delete", "namespace", self.namespace, "--ignore-not-found")

    def admin(self, path: str, pod: int | str = 0) -> Json:
        """Reads from the admin API of a pod, which is cheaper than starting a JVM for a command."""
        script = ('token=$(head -n 1 "${SLUICE_ADMIN_TOKEN_FILE:-/dev/null}");'
                  ' curl -sSf -H "Authorization: Bearer ${token:-$SLUICE_ADMIN_TOKEN}" "$SLUICE_SERVER$1"')
        found: Json = json.loads(self.exec(pod, "sh", "-c", script, "sh", path).stdout)
        return found

    def create_tenant(self, tenant: str, *queues: str) -> str:
        """Creates a tenant without limits, and returns an API key that may publish to and consume from its queues."""
        options = [word for queue in queues for word in ("--queue", queue)]
        permissions = ",".join(f"publish:{queue},consume:{queue}" for queue in queues)
        created = self.exec(0, "sluice", "tenant", "put", tenant, "--plan", "unlimited", *options,
                            "--key", f"app={permissions}")
        return str(re.findall(r"slk_[\w-]+", created.stdout)[0])

    def pod_name(self, pod: int | str) -> str:
        return f"{self.object_name}-{pod}" if isinstance(pod, int) else pod

    def pods(self) -> dict[str, Json]:
        """Returns the pods of the stateful set, by name."""
        pods = {pod["metadata"]["name"]: pod for pod in self.get("pods")["items"]}
        return {name: pod for name, pod in pods.items() if re.fullmatch(rf"{self.object_name}-\d+", name)}

    def uids(self) -> dict[str, str]:
        return {name: pod["metadata"]["uid"] for name, pod in self.pods().items()}

    def restarts(self) -> dict[str, int]:
        return {
            name: sum(container["restartCount"] for container in pod["status"].get("containerStatuses", []))
            for name, pod in self.pods().items()
        }

    def log(self, pod: int | str) -> str:
        return self.kubectl("logs", self.pod_name(pod), check=False).stdout

    def ready_pods(self) -> set[str]:
        return {
            name
            for name, pod in self.pods().items()
            for condition in pod["status"].get("conditions", [])
            if (condition["type"], condition["status"]) == ("Ready", "True")
            and "deletionTimestamp" not in pod["metadata"]
        }

    def wait_ready(self, count: int = 3) -> None:
        wait_until(f"{count} pods are ready", lambda: len(self.ready_pods()) == count, 300, pause=2)

    @contextmanager
    def pending(self, pod: int | str) -> Iterator[None]:
        """Keeps new pods of that name pending. A running pod goes on until the scenario deletes it."""
        hold = layout.hold_file(self.namespace, self.pod_name(pod))
        hold.touch()
        try:
            yield
        finally:
            hold.unlink()
