"""Checks the test bed's own kubelet, volumes and DNS with small pods, because every other result depends on them."""

import json
import socket
import time

from testbed.release import Release
from world.api import Json
from world.system import wait_until

IDLE = "trap 'echo terminated; exit 0' TERM; echo started; while :; do sleep 0.2; done"


def stand_ins(_: Release) -> None:
    space = Release(namespace="stand-ins")
    space.remove()
    space.kubectl("create", "namespace", space.namespace)
    wait_until("the namespace has its account", lambda: space.get("serviceaccounts")["items"])
    for check in (_settings_and_exec, _claims, _restarts, _grace_period, _pending_pods, _names_and_drain, _jobs):
        check(space)
    space.remove()


def _create(space: Release, kind: str, name: str, spec: Json) -> None:
    metadata = {"name": name, "labels": {"app": name}}
    manifest = {"apiVersion": "v1", "kind": kind, "metadata": metadata, "spec": spec}
    space.kubectl("create", "--filename=-", stdin=json.dumps(manifest))


def _container(script: str = IDLE, **fields: object) -> Json:
    return {"name": "main", "image": "registry.test/sluice:0.5.0", "command": ["bash", "-c", script], **fields}


def _start(space: Release, name: str, container: Json, **fields: object) -> None:
    _create(space, "Pod", name, {"containers": [container], **fields})
    space.kubectl("wait", "--for=condition=Ready", f"pod/{name}", "--timeout=60s")


def _wait_for_reason(space: Release, pod: str, reason: str) -> None:
    path = "{.status.containerStatuses[0].state.waiting.reason}"
    space.kubectl("wait", f"--for=jsonpath={path}={reason}", f"pod/{pod}", "--timeout=60s")


def _settings_and_exec(space: Release) -> None:
    space.kubectl("create", "secret", "generic", "words", "--from-literal=word=old")
    _create(space, "Service", "linked", {"ports": [{"port": 80}]})
    scratch = {"name": "scratch", "mountPath": "/scratch"}
    container = _container(
        env=[
            {"name": "APP", "valueFrom": {"fieldRef": {"fieldPath": "metadata.labels['app']"}}},
            {"name": "MIB", "valueFrom": {"resourceFieldRef": {"resource": "limits.memory", "divisor": "1Mi"}}},
            {"name": "ALL", "value": "$(APP) $(MIB) $(word) $$(APP)"},
        ],
        envFrom=[{"secretRef": {"name": "words"}}],
        resources={"limits": {"memory": "1Gi"}},
        securityContext={"readOnlyRootFilesystem": True},
        volumeMounts=[scratch, {"name": "words", "mountPath": "/words"}],
    )
    _start(space, "settings", container,
           initContainers=[_container("echo first >/scratch/file", name="first", volumeMounts=[scratch])],
           securityContext={"fsGroup": 99},
           volumes=[{"name": "scratch", "emptyDir": {}},
                    {"name": "words", "secret": {"secretName": "words", "defaultMode": 0o440}}])
    script = "echo $ALL $LINKED_SERVICE_PORT $(id -G) $(cat /scratch/file) $(stat -Lc %a:%g /words/word)"
    assert space.exec("settings", "sh", "-c", script).stdout == "settings 1024 old $(APP) 80 7610 99 first 440:99\n"
    assert "Read-only" in space.exec("settings", "touch", "/var/lib/sluice/file", check=False).stderr
    text = "line\n" * 100_000
    echoed = space.exec("settings", "sh", "-c", "cat; exit 7", stdin=text, check=False)
    assert (echoed.returncode, echoed.stdout == text) == (7, True)
    assert space.kubectl("logs", "settings").stdout == "started\n"
    space.kubectl("patch", "secret", "words", "--patch", '{"stringData": {"word": "new"}}')
    wait_until("the file changes", lambda: space.exec("settings", "cat", "/words/word").stdout == "new", 30)


def _claims(space: Release) -> None:
    request = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
    _create(space, "PersistentVolumeClaim", "data", request)
    _start(space, "disk", _container(volumeMounts=[{"name": "data", "mountPath": "/data"}]),
           securityContext={"fsGroup": 99}, volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}])
    fill = ("sh", "-c", "head -c 2M /dev/zero >/data/file")
    assert "No space left" in space.exec("disk", *fill, check=False).stderr
    space.kubectl("patch", "pvc", "data", "--patch", '{"spec": {"resources": {"requests": {"storage": "4Mi"}}}}')
    space.kubectl("wait", "--for=jsonpath={.status.capacity.storage}=4Mi", "pvc/data")
    space.exec("disk", *fill)
    volume = space.get("pvc", "data")["spec"]["volumeName"]
    space.kubectl("delete", "pod/disk", "pvc/data")
    space.kubectl("wait", "--for=delete", f"pv/{volume}")


def _restarts(space: Release) -> None:
    """The process ignores SIGTERM, so only the probe's own grace period lets it restart in time."""
    probe = {"exec": {"command": ["test", "!", "-e", "/tmp/sick"]}, "periodSeconds": 1,
             "terminationGracePeriodSeconds": 1}
    _start(space, "sick", _container("echo started; exec sleep infinity", livenessProbe=probe),
           terminationGracePeriodSeconds=300)
    space.exec("sick", "touch", "/tmp/sick")
    space.kubectl("wait", "--for=jsonpath={.status.containerStatuses[0].restartCount}=1", "pod/sick")
    assert space.get("pod", "sick")["status"]["containerStatuses"][0]["lastState"]["terminated"]["exitCode"] == 137
    assert space.kubectl("logs", "sick", "--previous").stdout == "started\n"
    space.kubectl("delete", "pod", "sick", "--grace-period=1")


def _grace_period(space: Release) -> None:
    hook = {"preStop": {"exec": {"command": ["sh", "-c", "touch /tmp/stopping; sleep 300"]}}}
    probe = {"exec": {"command": ["test", "!", "-e", "/tmp/stopping"]}, "periodSeconds": 1}
    _start(space, "slow", _container(lifecycle=hook, readinessProbe=probe), terminationGracePeriodSeconds=300)
    space.kubectl("delete", "pod", "slow", "--wait=false")
    space.kubectl("wait", "--for=condition=Ready=False", "pod/slow")
    assert "terminated" not in space.kubectl("logs", "slow").stdout
    start = time.monotonic()
    space.kubectl("delete", "pod", "slow", "--grace-period=1")
    assert time.monotonic() - start < 30


def _pending_pods(space: Release) -> None:
    _create(space, "Pod", "unknown", {"containers": [_container(image="sluice:none")]})
    _wait_for_reason(space, "unknown", "ImagePullBackOff")
    _create(space, "Pod", "meant-to-be-rejected", {"containers": [_container()], "hostPID": True})
    _wait_for_reason(space, "meant-to-be-rejected", "UnsupportedByTestBed")
    with space.pending("held"):
        _create(space, "Pod", "held", {"containers": [_container()]})
        _wait_for_reason(space, "held", "ContainerCreating")
        assert space.get("pod", "held")["status"]["phase"] == "Pending"
    space.kubectl("wait", "--for=condition=Ready", "pod/held")


def _names_and_drain(space: Release) -> None:
    _create(space, "Service", "named", {"clusterIP": "None", "selector": {"app": "named"}})
    _start(space, "named", _container(), hostname="one", subdomain="named",
           nodeSelector={"topology.kubernetes.io/zone": "zone-b"})
    ip = space.get("pod", "named")["status"]["podIP"]
    wait_until("the name resolves",
               lambda: ip in space.exec("named", "getent", "hosts", "one.named", check=False).stdout, 30)
    assert socket.gethostbyname(f"one.named.{space.namespace}.svc") == ip
    try:
        space.kubectl("drain", "machine-b", "--force", "--pod-selector=app=named")
    finally:
        space.kubectl("uncordon", "machine-b")
    assert "NotFound" in space.kubectl("get", "pod", "named", check=False).stderr


def _jobs(space: Release) -> None:
    """The pod calls the API server with the token of its service account, which has no permission for secrets."""
    script = ('cd /var/run/secrets/kubernetes.io/serviceaccount; curl -s --cacert ca.crt'
              ' -H "Authorization: Bearer $(cat token)" https://kubernetes.default.svc/api/v1/secrets')
    space.kubectl("create", "job", "caller", "--image=sluice:0.5.0", "--", "sh", "-c", script)
    space.kubectl("wait", "--for=condition=Complete", "job/caller", "--timeout=60s")
    assert f"system:serviceaccount:{space.namespace}:default" in space.kubectl("logs", "job/caller").stdout
