#!/usr/bin/env python3
"""Samples the CPU time of each test JVM with its child processes, for build/times.py. Needs Linux.

Usage: record-cpu.py COMMAND [ARGUMENT…] runs the command, and exits with its status.
It appends to target/cpu-samples.tsv. A line has the time, the jar that names a JVM, and its CPU seconds so far.
"""

import os
import subprocess
import sys
import time
from collections import defaultdict
from pathlib import Path

SAMPLES = Path(__file__).resolve().parent.parent / "target" / "cpu-samples.tsv"
PERIOD_SECONDS = 1
TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


def read(pid: int, name: str) -> str:
    """Returns a file of a process, or nothing if the process has ended."""
    try:
        with open(f"/proc/{pid}/{name}", "rb", buffering=0) as file:
            return file.read(65536).decode(errors="replace")
    except OSError:
        return ""


class Processes:
    """The processes of the machine at one moment."""

    def __init__(self) -> None:
        self.children: dict[int, list[int]] = defaultdict(list)
        self.ticks: dict[int, int] = {}
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            fields = read(pid, "stat").rpartition(")")[2].split()
            if fields:
                self.children[int(fields[1])].append(pid)
                # The time in user and kernel mode, of the process itself and of its children that have ended.
                self.ticks[pid] = sum(map(int, fields[11:15]))

    def tree_ticks(self, pid: int) -> int:
        return self.ticks[pid] + sum(map(self.tree_ticks, self.children[pid]))

    def test_jvms(self, pid: int) -> dict[str, int]:
        """Returns the test JVMs in the tree of a process, by the jar that Surefire has written for each."""
        arguments = read(pid, "cmdline").split("\0")
        if "-jar" in arguments and "surefirebooter" in (jar := Path(arguments[arguments.index("-jar") + 1]).name):
            return {jar: pid}
        return {jar: jvm for child in self.children[pid] for jar, jvm in self.test_jvms(child).items()}


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    SAMPLES.parent.mkdir(exist_ok=True)
    with SAMPLES.open("a", buffering=1) as samples, subprocess.Popen(sys.argv[1:]) as command:
        while command.poll() is None:
            processes = Processes()
            for jar, pid in processes.test_jvms(command.pid).items():
                samples.write(f"{time.time():.2f}\t{jar}\t{processes.tree_ticks(pid) / TICKS_PER_SECOND}\n")
            time.sleep(PERIOD_SECONDS)
    sys.exit(command.returncode)


if __name__ == "__main__":
    main()
