"""Lists the fields of a pod that this kubelet accepts, so that no other field is ignored silently."""

from collections.abc import Iterator
from typing import Any

from world.api import Json


class Waiting(Exception):
    """A container cannot start yet. The reason and the message appear in the container's status."""

    def __init__(self, reason: str, message: str) -> None:
        super().__init__(message)
        self.state = {"waiting": {"reason": reason, "message": message}}


def _fields(names: str, **nested: object) -> Json:
    """Returns a schema. The named fields may have any value. A nested field has a schema, or a list of its values."""
    return {**dict.fromkeys(names.split()), **nested}


_PROBE = _fields(
    "exec initialDelaySeconds periodSeconds timeoutSeconds successThreshold failureThreshold"
    " terminationGracePeriodSeconds",
    httpGet=_fields("path port scheme httpHeaders"),
    tcpSocket=_fields("port"),
)
_IDENTITY = "runAsUser runAsGroup runAsNonRoot seccompProfile"
_SOURCES = _fields("fieldRef secretKeyRef configMapKeyRef", resourceFieldRef=_fields("resource divisor"))
_CONTAINER = _fields(
    "name image imagePullPolicy command args workingDir envFrom resources terminationMessagePath"
    " terminationMessagePolicy",
    env=_fields("name value", valueFrom=_SOURCES),
    ports=_fields("name containerPort protocol"),
    volumeMounts=_fields("name mountPath readOnly subPath subPathExpr"),
    securityContext=_fields(
        f"{_IDENTITY} readOnlyRootFilesystem allowPrivilegeEscalation",
        capabilities=_fields("drop"),
        privileged=[False],
    ),
    lifecycle=_fields("", preStop=_fields("exec sleep")),
    startupProbe=_PROBE,
    livenessProbe=_PROBE,
    readinessProbe=_PROBE,
)
_PROJECTION = _fields("secret configMap serviceAccountToken downwardAPI")
_POD = _fields(
    "restartPolicy terminationGracePeriodSeconds hostname subdomain enableServiceLinks imagePullSecrets"
    # The control plane implements these fields.
    " serviceAccount serviceAccountName automountServiceAccountToken nodeName nodeSelector affinity tolerations"
    " topologySpreadConstraints schedulerName priority priorityClassName preemptionPolicy",
    dnsPolicy=["ClusterFirst"],
    securityContext=_fields(f"{_IDENTITY} fsGroup fsGroupChangePolicy supplementalGroups"),
    initContainers=_CONTAINER,
    containers=_CONTAINER,
    volumes=_fields(
        "name emptyDir secret configMap downwardAPI persistentVolumeClaim",
        projected=_fields("defaultMode", sources=_PROJECTION),
    ),
)


def unsupported_fields(spec: Json) -> list[str]:
    return list(_check(spec, _POD, "spec"))


def _check(value: Any, schema: Any, path: str) -> Iterator[str]:
    if isinstance(schema, list):
        if value not in schema:
            yield f"{path}={value}"
    elif schema is not None:
        for item in value if isinstance(value, list) else [value]:
            for name, inner in item.items():
                yield from _check(inner, schema.get(name, []), f"{path}.{name}")
