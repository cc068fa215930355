"""Upgrades, also while something is broken."""

import json
import secrets
import time

from testbed.guide import Guide
from testbed.release import OLD_CHART, Release
from testbed.traffic import Traffic, Verdict
from world.system import wait_until

# An election takes up to 2.5 s, and a request to a stopped node up to 5 s. A lost majority takes far longer.
MAX_GAP_SECONDS = 15


def upgrade(release: Release) -> Verdict:
    """Upgrades the chart and the image from 0.5.0 to this checkout, but not while a pod is pending."""
    release.remove()
    release.deploy(chart=OLD_CHART)
    assert release.admin("/v1/version")["inForce"] == 5
    token = release.get("secret", "sluice-admin")["data"]
    with Traffic(release) as traffic:
        with release.pending(0):
            release.kubectl("delete", "pod", "sluice-0")
            wait_until("the pod is recreated", lambda: len(release.pods()) == 3)
            release.assert_rejected("would stop sluice-2 while these pods are not ready: sluice-0")
        release.wait_ready()
        old_uids = set(release.uids().values())
        release.deploy("--reuse-values", "--set", "admin.tokenSecretName=sluice-admin")
        assert old_uids.isdisjoint(release.uids().values()), "helm returned before it had replaced all pods"
        assert release.get("secret", "sluice-admin")["data"] == token
        newest = release.admin("/v1/version")["newest"]
        wait_until("the format version has risen", lambda: release.admin("/v1/version")["inForce"] == newest, pause=2)
        assert not any(release.restarts().values()), f"containers have restarted: {release.restarts()}"
        return traffic.finish().check(MAX_GAP_SECONDS)


def pod_is_down(release: Release) -> Verdict:
    """A rolling update that has passed the check waits at the last pod until a pending pod has returned."""
    release.ensure_installed()
    guide = Guide(release)
    with Traffic(release) as traffic:
        with release.pending(0):
            release.kubectl("delete", "pod", "sluice-0")
            uids = release.uids()
            guide.set_values({"podAnnotations": {"changed": time.time()}})
            guide.follow("A pod is down")
            wait_until("the last pod says why it waits", lambda: "sluice-0 is down" in release.log(2), pause=2)
            traffic.wait_for_confirms(500)
            assert all(release.uids()[pod] == uids[pod] for pod in ("sluice-1", "sluice-2"))
        release.kubectl("rollout", "status", "statefulset", "sluice", "--timeout=10m")
        assert set(uids.values()).isdisjoint(release.uids().values())
        return traffic.finish().check(MAX_GAP_SECONDS)


def pods_deleted_together(release: Release) -> Verdict:
    """Two pods are deleted at the same moment. They stop one after the other."""
    release.ensure_installed()
    with Traffic(release) as traffic:
        with release.pending(2):
            uid = release.uids()["sluice-1"]
            release.kubectl("delete", "pod", "sluice-1", "sluice-2", "--wait=false")
            wait_until("the earlier pod waits", lambda: "sluice-2 is down" in release.log(1), 60, pause=2)
            traffic.wait_for_confirms(100)
            assert release.uids()["sluice-1"] == uid
        release.wait_ready()
        return traffic.finish().check(MAX_GAP_SECONDS)


def rollback(release: Release) -> str:
    """A rollback works, but not after the admin token has changed, since it would bring the former token back."""
    release.deploy()
    revision = str(json.loads(release.helm("status", "sluice", "--output=json").stdout)["version"])
    release.helm("rollback", "sluice", revision, "--wait")
    former = release.get("secret", "sluice-admin")["data"]
    patch = {"stringData": {"token": secrets.token_hex(16)}}
    release.kubectl("patch", "secret", "sluice-admin", "--patch", json.dumps(patch))
    result = release.helm("rollback", "sluice", revision, "--force-conflicts", check=False)
    assert result.returncode != 0 and "sluice-admin has changed" in result.stdout + result.stderr, result
    assert release.get("secret", "sluice-admin")["data"] != former
    Guide(release).follow("Upgrade", block=1)
    release.deploy()
    return "the changed token has stayed"


def wrong_upgrade(release: Release) -> Verdict:
    """Changes that cannot be rolled out are rejected. A misspelt setting stops one pod, and an upgrade repairs it."""
    release.ensure_installed()
    with Traffic(release) as traffic:
        release.assert_rejected("Grow the volumes", "--set", "storage.size=3Gi")
        release.assert_rejected("Change the storage class", "--set", "storage.className=other")
        release.assert_rejected("all nodes must change at once", "--set", "clusterTls.secretName=tls")
        release.assert_rejected("all nodes must change at once", "--set", "diagnosticMode.enabled=true")
        release.assert_rejected("would start without their data", "--set", "fullnameOverride=mq")
        release.assert_rejected("Restore a backup", "--set", "replicas=1")
        release.deploy("--set", "settings.SLUICE_LOG_SHARD=4", wait=False)
        wait_until("the last pod names the setting", lambda: "SLUICE_LOG_SHARD" in release.log(2), pause=2)
        assert release.ready_pods() == {"sluice-0", "sluice-1"}
        Guide(release).follow("Upgrade")
        return traffic.finish().check(MAX_GAP_SECONDS)
