"""Changes the nodes of the cluster, and how they connect."""

import json

from scenarios.upgrade import MAX_GAP_SECONDS
from testbed.guide import Guide
from testbed.release import Release
from testbed.traffic import Traffic, Verdict


def add_and_remove(release: Release) -> Verdict:
    """Adds a fourth node, and removes it. A lower number of pods is rejected while that node is a member."""
    release.ensure_installed()
    guide = Guide(release)
    with Traffic(release) as traffic:
        revision = json.loads(release.helm("status", "sluice", "--output=json").stdout)["version"]
        assert "node add sluice-3" in guide.follow("Add nodes").stdout
        assert _members(release) == ["sluice-0", "sluice-1", "sluice-2", "sluice-3"]
        assert len(release.ready_pods()) == 4
        release.assert_rejected("sluice-3 is still a node of the cluster")
        rollback = release.helm("rollback", "sluice", str(revision), check=False)
        assert rollback.returncode != 0 and len(release.ready_pods()) == 4, rollback
        guide.follow("Upgrade", block=1)
        guide.follow("Remove a node")
        assert _members(release) == sorted(release.pods()) == ["sluice-0", "sluice-1", "sluice-2"]
        return traffic.finish().check(MAX_GAP_SECONDS)


def cluster_tls(release: Release) -> Verdict:
    """Switches TLS between the nodes on, with a short outage. Then uninstalls: the pods do not wait for each other."""
    release.ensure_installed()
    with Traffic(release) as traffic:
        Guide(release).follow("Switch on TLS between the nodes")
        assert len(release.admin("/v1/cluster")["certificates"]) == 3
        verdict = traffic.finish().check(max_gap_seconds=180)
    with release.pending(0):
        release.kubectl("delete", "pod", "sluice-0")
        release.helm("uninstall", "sluice", "--wait", "--cascade=foreground", "--timeout=2m")
    assert not release.pods()
    release.remove()
    return verdict


def _members(release: Release) -> list[str]:
    return sorted(node["id"] for node in release.admin("/v1/cluster")["nodes"] if node["alive"])
