"""Brings the data back after all volumes, or most of them, are lost."""

import json

from testbed.guide import Guide
from testbed.release import Release
from testbed.traffic import Traffic, Verdict
from world.system import wait_until

HEADING = "Restore a backup"
BACKUP_CLAIM = {
    "apiVersion": "v1",
    "kind": "PersistentVolumeClaim",
    "metadata": {"name": "backups"},
    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
}


def restore(release: Release) -> Verdict:
    """The chart's job takes a backup, the namespace is deleted, and a new release gets each message of the backup."""
    release.deploy(values={"backup": {"schedule": "@yearly", "claimName": "backups"}}, wait=False)
    release.kubectl("rollout", "status", "statefulset", "sluice", "--timeout=10m")
    release.kubectl("create", "--filename=-", stdin=json.dumps(BACKUP_CLAIM))
    guide = Guide(release)
    with Traffic(release) as traffic:
        traffic.wait_for_confirms(200)
        with traffic.paused():
            release.kubectl("create", "job", "backup", "--from=cronjob/sluice-backup")
            release.kubectl("wait", "job/backup", "--for=condition=Complete", "--timeout=5m")
            _fetch_backups(release, guide)
            guide.follow(HEADING, block=1)
            release.remove()
            release.kubectl("create", "namespace", release.namespace)
            guide.shell(guide.commands(HEADING).replace("s3://vault/sluice", "backups"))
        verdict = traffic.finish().check()
    release.remove()
    return verdict


def recover(release: Release) -> Verdict:
    """Two volumes are lost. The empty nodes form no cluster, and the survivor's data starts a new one."""
    release.ensure_installed()
    guide = Guide(release)
    with Traffic(release) as traffic:
        traffic.wait_for_confirms(200)
        # A survivor may lack the last confirmed messages, so this one gets the time to receive them.
        with traffic.paused():
            wait_until("no replica lags", lambda: not _lag_entries(release))
            release.kubectl("delete", "pvc", "data-sluice-1", "data-sluice-2", "--wait=false")
            release.kubectl("delete", "pod", "sluice-1", "sluice-2", "--grace-period=1")
            wait_until("the empty nodes explain", lambda: all("recover" in release.log(pod) for pod in (1, 2)), pause=2)
            release.wait_ready(0)

            guide.follow(HEADING, block=1)
            guide.follow("Recover from a surviving node")
        verdict = traffic.finish().check()
    release.remove()
    return verdict


def _lag_entries(release: Release) -> int:
    return sum(each["lagEntries"] for shard in release.admin("/v1/cluster")["shards"] for each in shard["replicas"])


def _fetch_backups(release: Release, guide: Guide) -> None:
    image = release.pods()["sluice-0"]["spec"]["containers"][0]["image"]
    mounts = [{"name": "backups", "mountPath": "/backups"}]
    container = {"name": "reader", "image": image, "command": ["sleep", "600"], "volumeMounts": mounts}
    volumes = [{"name": "backups", "persistentVolumeClaim": {"claimName": "backups"}}]
    spec = {"terminationGracePeriodSeconds": 1, "containers": [container], "volumes": volumes}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "reader"}, "spec": spec}
    release.kubectl("create", "--filename=-", stdin=json.dumps(pod))
    release.kubectl("wait", "pod/reader", "--for=condition=Ready", "--timeout=2m")
    guide.shell("kubectl exec reader -- tar -c -C / --exclude=lost+found backups | tar -x")
