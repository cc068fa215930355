"""Replaces, grows and shrinks the volumes."""

from scenarios.upgrade import MAX_GAP_SECONDS
from testbed.guide import Guide
from testbed.release import Release
from testbed.traffic import Traffic, Verdict
from world.system import wait_until

GIB = 1 << 30


def lost_volume(release: Release) -> Verdict:
    """A pod returns with an empty volume. As soon as it is ready, the cluster can do without another pod."""
    release.ensure_installed()
    with Traffic(release) as traffic:
        claim = release.get("pvc", "data-sluice-1")["metadata"]["uid"]
        Guide(release).follow("Replace a lost volume")
        assert release.get("pvc", "data-sluice-1")["metadata"]["uid"] != claim
        with release.pending(0):
            release.kubectl("delete", "pod", "sluice-0", "--grace-period=1")
            traffic.wait_for_confirms(100)
        release.wait_ready()
        return traffic.finish().check(MAX_GAP_SECONDS)


def resize_volumes(release: Release) -> Verdict:
    """Grows the volumes without a restart. Then shrinks them again, so that each node replaces its data."""
    release.deploy()
    guide = Guide(release)
    with Traffic(release) as traffic:
        uids = release.uids()
        guide.follow("Grow the volumes")
        wait_until("the nodes see the new space", lambda: min(_free_bytes(release)) > 40 * GIB, pause=2)
        assert release.uids() == uids and len(release.ready_pods()) == 3, "a pod has restarted"

        release.kubectl("delete", "statefulset", "sluice", "--cascade=orphan")
        release.deploy()
        for pod in release.pods():
            guide.shell(guide.commands("Replace a lost volume").replace("sluice-1", pod))
        wait_until("all volumes are small", lambda: max(_free_bytes(release)) < 3 * GIB, pause=2)
        return traffic.finish().check(MAX_GAP_SECONDS)


def _free_bytes(release: Release) -> list[int]:
    return [node["freeDiskBytes"] or 0 for node in release.admin("/v1/cluster")["nodes"]]
