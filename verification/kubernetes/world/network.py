"""The world's network: a bridge without a route out, and a network namespace for each pod."""

from pathlib import Path

from world import layout
from world.system import run

BRIDGE = "pods"
NSSWITCH = "passwd: files\ngroup: files\nhosts: files dns\n"


def resolv_conf(namespace: str) -> str:
    domain = layout.DOMAIN
    return f"search {namespace}.svc.{domain} svc.{domain} {domain}\nnameserver {layout.HOST_IP}\noptions ndots:5\n"


def create_bridge() -> None:
    run("ip", "link", "set", "lo", "up")
    # Without a MAC address of its own, the bridge would change its address as pods come and go.
    run("ip", "link", "add", BRIDGE, "address", "02:00:00:00:00:01", "up", "type", "bridge")
    run("ip", "address", "add", f"{layout.HOST_IP}/16", "dev", BRIDGE)


def use_cluster_dns() -> None:
    """Lets the world's own processes resolve names as a pod of the namespace `default` does."""
    for name, text in (("resolv.conf", resolv_conf("default")), ("nsswitch.conf", NSSWITCH)):
        (layout.STATE / name).write_text(text)
        run("mount", "--bind", layout.STATE / name, f"/etc/{name}")


class PodNetwork:
    """The network namespace of one pod. Each pod gets an address that no earlier pod had."""

    def __init__(self, number: int, directory: Path) -> None:
        self.ip = f"10.244.{1 + number // 250}.{1 + number % 250}"
        self.enter = ["nsenter", f"--net={directory / 'network'}"]
        self._file = directory / "network"
        self._link = f"pod{number}"

    def connect(self) -> None:
        self._file.touch()
        run("unshare", f"--net={self._file}", "ip", "link", "set", "lo", "up")
        run("ip", "link", "add", self._link, "type", "veth", "peer", "name", "eth0", "netns", self._file)
        run("ip", "link", "set", self._link, "master", BRIDGE, "up")
        run(*self.enter, "ip", "address", "add", f"{self.ip}/16", "dev", "eth0")
        run(*self.enter, "ip", "link", "set", "eth0", "up")

    def disconnect(self) -> None:
        run("ip", "link", "delete", self._link)
        run("umount", "--lazy", self._file)
