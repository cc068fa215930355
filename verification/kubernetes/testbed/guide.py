"""Runs the commands of the operators' guide as they are printed there."""

import json
import re
import tempfile
from pathlib import Path

from testbed.release import CHART, SMALL, Release, Result, command
from world import layout
from world.api import Json
from world.system import say

PAGE = layout.CHECKOUT / "docs/operations/kubernetes.md"


class Guide:
    """An operator's directory, with `values.yaml`, `deploy/helm` and `./sluice`."""

    def __init__(self, release: Release) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="operator-", dir=layout.STATE))
        version = re.findall(r"(?m)^appVersion: (.+)", (CHART / "Chart.yaml").read_text())[0]
        (self.directory / "sluice").symlink_to(layout.CHECKOUT / f"target/sluice-{version}/sluice")
        (self.directory / "deploy").symlink_to(CHART.parent)
        self._values = dict(SMALL)
        self.set_values({})
        release.kubectl("config", "set-context", "--current", f"--namespace={release.namespace}")

    def set_values(self, values: Json) -> None:
        """Replaces these top-level values in `values.yaml`."""
        self._values.update(values)
        (self.directory / "values.yaml").write_text(json.dumps(self._values))

    def section(self, heading: str) -> str:
        return PAGE.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]

    def commands(self, heading: str, block: int = 0) -> str:
        """Returns one of the section's indented blocks."""
        return str(re.findall(r"\n\n((?:    .*\n)+)", self.section(heading))[block])

    def follow(self, heading: str, block: int = 0, check: bool = True) -> Result:
        say(f"following '{heading}'")
        return self.shell(self.commands(heading, block), check)

    def shell(self, script: str, check: bool = True) -> Result:
        return command("env", f"--chdir={self.directory}", "bash", "-e", "-o", "pipefail", "-c", script, check=check)
