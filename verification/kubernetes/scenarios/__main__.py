"""Runs the named scenarios, or all, in a running world, and prints a table of their results."""

import sys
import time
import traceback
from collections.abc import Callable

from scenarios import disasters, judge, nodes, stand_ins, tenants, upgrade, volumes
from testbed.release import Release, command
from world import layout
from world.system import say

# The scenarios share one release. Each leaves it ready with three nodes of this checkout, or removes it.
SCENARIOS: dict[str, Callable[[Release], object]] = {
    "upgrade": upgrade.upgrade,
    "pod-is-down": upgrade.pod_is_down,
    "pods-deleted-together": upgrade.pods_deleted_together,
    "wrong-upgrade": upgrade.wrong_upgrade,
    "rollback": upgrade.rollback,
    "tenants": tenants.tenants,
    "lost-volume": volumes.lost_volume,
    "resize-volumes": volumes.resize_volumes,
    "add-and-remove": nodes.add_and_remove,
    "cluster-tls": nodes.cluster_tls,
    "restore": disasters.restore,
    "recover": disasters.recover,
    "planted-loss": judge.planted_loss,
    "stand-ins": stand_ins.stand_ins,
}


def run(name: str) -> tuple[bool, str]:
    say(f"scenario {name}")
    try:
        return True, str(SCENARIOS[name](Release()) or "")
    except Exception as error:
        traceback.print_exc()
        state = command("kubectl", "describe", "pods,statefulsets,jobs,pvc", "--all-namespaces", check=False)
        (layout.LOGS / f"{name}.failure.log").write_text(traceback.format_exc() + state.stdout)
        # An assertion without a message is described by its source line.
        reason = str(error) or traceback.extract_tb(error.__traceback__)[-1].line
        return False, f"{type(error).__name__}: {reason}".splitlines()[0]


def main(names: list[str]) -> int:
    if unknown := [name for name in names if name not in SCENARIOS]:
        print(f"there is no scenario {unknown[0]}: choose from {', '.join(SCENARIOS)}", file=sys.stderr)
        return 2
    rows = [f"{'SCENARIO':24}{'RESULT':9}{'TIME':>6}  DETAILS"]
    all_passed = True
    for name in names:
        if not all_passed:
            rows.append(f"{name:24}skipped")
            continue
        start = time.monotonic()
        # A failure leaves the shared release in an unknown state, so it ends the run.
        all_passed, details = run(name)
        rows.append(f"{name:24}{'passed' if all_passed else 'FAILED':9}{time.monotonic() - start:4.0f} s  {details}")
    print("", *rows, f"The logs are in {layout.LOGS}.", sep="\n")
    return 0 if all_passed else 1


sys.exit(main(sys.argv[1:] or list(SCENARIOS)))
