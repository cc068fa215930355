"""Starts a world in the namespaces that `run` has created, and runs scenarios in the world."""

import argparse
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from kubelet import server
from kubelet.pods import Kubelet
from world import control_plane, images, layout, network
from world.api import Objects
from world.dns import DnsServer
from world.provisioner import Provisioner
from world.system import run, say, spawn


def start(distributions: list[Path]) -> None:
    os.umask(0o022)
    shutil.rmtree(layout.LOGS, ignore_errors=True)
    layout.LOGS.mkdir()
    layout.STATE.mkdir(exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", "mode=700", "state", layout.STATE)
    network.create_bridge()
    network.use_cluster_dns()
    say(f"building the images, and starting the control plane; the logs are in {layout.LOGS}")
    images_by_tag = {path.name.removeprefix("sluice-"): images.build(path) for path in distributions}
    objects = Objects(control_plane.start())
    spawn(DnsServer(objects).run)
    spawn(Provisioner(objects).run)
    kubelet = Kubelet(objects, images_by_tag)
    spawn(kubelet.run)
    spawn(server.create(kubelet).serve_forever)
    say(f"the world runs, with the image tags {' and '.join(images_by_tag)}")


def main() -> int:
    parser = argparse.ArgumentParser(prog="run")
    parser.add_argument("--distribution", type=Path, action="append", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--serve", action="store_true")
    parser.add_argument("scenario", nargs="*")
    arguments = parser.parse_args()
    if os.getppid() != 1:
        parser.error("a world needs namespaces of its own: start it with verification/kubernetes/run")
    start(arguments.distribution)
    if arguments.serve:
        script = layout.CHECKOUT / "verification/kubernetes/run"
        print(f"Enter it with: SLUICE_WORLD={layout.WORK} {script} --enter -- bash\nStop it with Ctrl-C.")
        signal.pause()
    return subprocess.call([sys.executable, "-m", "scenarios", *arguments.scenario])


sys.exit(main())
