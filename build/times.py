#!/usr/bin/env python3
"""Prints the CPU time and the elapsed time of the last test run by module and class, and its slowest tests.

The CPU time includes child processes. It is known for tests that ran under build/record-cpu.py, as in .ci/run.
"""

import argparse
import sys
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parent.parent
SAMPLES = ROOT / "target" / "cpu-samples.tsv"


@dataclass
class TestClass:
    """The run of one class. Its JVM is named by the jar that Surefire has written for it."""

    module: str
    name: str
    jvm: str
    start: float
    end: float
    tests: dict[str, float]
    cpu: float = 0


def read_report(report: Path) -> TestClass:
    suite = ElementTree.parse(report).getroot()
    command = suite.find("properties/property[@name='sun.java.command']")
    jar = "" if command is None else command.get("value", "").partition(".jar")[0] + ".jar"
    tests: dict[str, float] = defaultdict(float)
    for case in suite.iter("testcase"):
        tests[case.get("name", "")] += float(case.get("time", 0))
    # Surefire writes a report when its class ends.
    end = report.stat().st_mtime
    module = str(report.parents[2].relative_to(ROOT))
    name = report.stem.rpartition(".")[2]
    return TestClass(module, name, Path(jar).name, end - float(suite.get("time", 0)), end, tests)


def add_cpu_time(classes: list[TestClass]) -> dict[str, float]:
    """Divides the time between two samples among the classes that ran then. Returns the CPU time of each module."""
    samples: dict[str, list[tuple[float, float]]] = defaultdict(list)
    for line in SAMPLES.read_text().splitlines() if SAMPLES.exists() else []:
        time, jvm, cpu = line.split("\t")
        samples[jvm].append((float(time), float(cpu)))
    modules: dict[str, float] = defaultdict(float)
    for jvm, series in samples.items():
        if not (own := [each for each in classes if each.jvm == jvm]):
            continue
        modules[own[0].module] += series[0][1]
        for (start, before), (end, after) in zip(series, series[1:]):
            # The sum falls if a child leaves the tree of processes.
            used = max(0.0, after - before)
            modules[own[0].module] += used
            overlaps = [max(0.0, min(end, each.end) - max(start, each.start)) for each in own]
            total = max(sum(overlaps), end - start)
            for each, overlap in zip(own, overlaps):
                each.cpu += used * overlap / total
    return modules


def show(title: str, rows: list[tuple[float, float, str]]) -> None:
    print(f"\n{title}\n{'CPU':>8}   {'elapsed':>8}")
    for cpu, elapsed, name in rows:
        print(f"{cpu:8.1f} s {elapsed:8.1f} s  {name}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--top", type=int, default=40, help="classes to show (default 40)")
    parser.add_argument("--tests", type=int, default=10, help="tests to show (default 10)")
    options = parser.parse_args()
    reports = [found for depth in ("*", "*/*") for found in ROOT.glob(f"{depth}/target/*-reports/TEST-*.xml")]
    if not reports:
        sys.exit("no test ran: run ./mvnw -B verify first")
    classes = [read_report(report) for report in reports]
    cpu = add_cpu_time(classes)
    elapsed: dict[str, float] = defaultdict(float)
    for each in classes:
        elapsed[each.module] += each.end - each.start
    by_module = sorted(((cpu[module], elapsed[module], module) for module in elapsed), reverse=True)
    show("Modules (with the start of their JVMs; some of their classes run at the same time)", by_module)
    by_class = [(each.cpu, each.end - each.start, f"{each.module} {each.name}") for each in classes]
    by_class.sort(reverse=True)
    show("Classes (the first class that uses shared nodes pays for their start)", by_class[: options.top])
    print("\nTests (elapsed)")
    by_test = [(time, f"{each.name}#{test}") for each in classes for test, time in each.tests.items()]
    for time, name in sorted(by_test, reverse=True)[: options.tests]:
        print(f"{time:8.1f} s  {name}")
    if not any(cpu.values()):
        print("\nNo CPU time was recorded. On Linux, put build/record-cpu.py before the command that runs the tests.")


if __name__ == "__main__":
    main()
