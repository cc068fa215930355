"""Upgrades from the last release."""

from testbed.release import OLD_CHART, Release
from testbed.traffic import Traffic, Verdict
from world.system import wait_until


def upgrade(release: Release) -> Verdict:
    """Upgrades the chart and the image from 0.5.0 to this checkout. Each pod is replaced, and none crashes."""
    release.remove()
    release.deploy(chart=OLD_CHART)
    assert release.admin("/v1/version")["inForce"] == 5
    old_uids = set(release.uids().values())
    with Traffic(release) as traffic:
        release.deploy()
        assert old_uids.isdisjoint(release.uids().values()), "helm returned before it had replaced all pods"
        wait_until("format 6 is in force", lambda: release.admin("/v1/version")["inForce"] == 6, pause=2)
        assert not any(release.restarts().values()), f"containers have restarted: {release.restarts()}"
        return traffic.finish().check(max_gap_seconds=30)
