"""Starts the real etcd, API server, controller manager and scheduler, and registers the machines."""

import json
import secrets
import subprocess

from world import layout
from world.api import Api, ApiError
from world.system import run, spawn, wait_until

CONTROLLERS = (
    "statefulset,deployment,replicaset,job,cronjob,garbagecollector,namespace,serviceaccount,root-ca-cert-publisher,"
    "disruption,endpointslice,persistentvolume-binder,pvc-protection,pv-protection,ttl-after-finished,"
    "clusterrole-aggregation"
)
ETCD = "http://127.0.0.1:2379"
URL = f"https://{layout.HOST_IP}:{layout.API_PORT}"
TOKENS = layout.STATE / "tokens.csv"
MACHINE_CAPACITY = {"cpu": "16", "memory": "64Gi", "ephemeral-storage": "100Gi", "pods": "110"}


def start() -> Api:
    _write_credentials()
    _start_server("etcd", f"--data-dir={layout.STATE}/etcd", f"--listen-client-urls={ETCD}",
                  f"--advertise-client-urls={ETCD}")
    _start_api_server()
    api = Api()
    wait_until("the API server is ready", lambda: _responds(api, "/readyz"))
    common = (f"--kubeconfig={layout.KUBECONFIG}", "--leader-elect=false", "--secure-port=0")
    _start_server("kube-controller-manager", *common, f"--controllers={CONTROLLERS}",
                  f"--root-ca-file={layout.CERTIFICATE}", f"--flex-volume-plugin-dir={layout.STATE}/flex")
    # By default, a pod whose wake-up event the scheduler has missed waits for five minutes.
    _start_server("kube-scheduler", *common, "--pod-max-in-unschedulable-pods-duration=5s")
    for node, zone in layout.ZONES_BY_NODE.items():
        _register(api, node, zone)
    wait_until("the controllers run", lambda: _responds(api, "/api/v1/namespaces/default/serviceaccounts/default"))
    return api


def _write_credentials() -> None:
    names = f"IP:{layout.HOST_IP},DNS:kubernetes.default.svc,DNS:kubernetes.default.svc.{layout.DOMAIN}"
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "30", "-subj", "/CN=kubernetes",
        "-addext", f"subjectAltName={names}", "-keyout", layout.PRIVATE_KEY, "-out", layout.CERTIFICATE)
    token = secrets.token_hex(16)
    layout.ADMIN_TOKEN.write_text(token)
    TOKENS.write_text(f"{token},admin,admin,system:masters\n")
    layout.KUBECONFIG.touch(0o600)
    layout.KUBECONFIG.write_text(json.dumps({
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "world", "cluster": {"server": URL, "certificate-authority": str(layout.CERTIFICATE)}}],
        "users": [{"name": "admin", "user": {"token": token}}],
        "contexts": [{"name": "world", "context": {"cluster": "world", "user": "admin"}}],
        "current-context": "world",
    }))


def _start_api_server() -> None:
    _start_server(
        "kube-apiserver",
        f"--etcd-servers={ETCD}",
        f"--bind-address={layout.HOST_IP}",
        f"--advertise-address={layout.HOST_IP}",
        f"--secure-port={layout.API_PORT}",
        f"--tls-cert-file={layout.CERTIFICATE}",
        f"--tls-private-key-file={layout.PRIVATE_KEY}",
        f"--token-auth-file={TOKENS}",
        "--authorization-mode=RBAC",
        f"--service-account-issuer={URL}",
        f"--service-account-key-file={layout.PRIVATE_KEY}",
        f"--service-account-signing-key-file={layout.PRIVATE_KEY}",
        "--service-cluster-ip-range=10.96.0.0/16",
        # The first gate passes the WebSocket of `kubectl exec` on to the kubelet, instead of translating it to SPDY.
        # The second copies a machine's zone to its pods, as Kubernetes 1.35 does by default.
        "--feature-gates=TranslateStreamCloseWebsocketRequests=false,PodTopologyLabelsAdmission=true",
    )


def _start_server(*command: str) -> None:
    def serve() -> None:
        path = layout.LOGS / f"{command[0]}.log"
        with path.open("wb") as log:
            status = subprocess.call(command, stdout=log, stderr=log)
        raise RuntimeError(f"{command[0]} ended with status {status}: see {path}")

    spawn(serve)


def _responds(api: Api, path: str) -> bool:
    try:
        api.open("GET", path).close()
    except (OSError, ApiError):
        return False
    return True


def _register(api: Api, node: str, zone: str) -> None:
    labels = {"kubernetes.io/hostname": node, "kubernetes.io/os": "linux", "topology.kubernetes.io/zone": zone}
    status = {
        "capacity": MACHINE_CAPACITY,
        "conditions": [{"type": "Ready", "status": "True"}],
        "addresses": [{"type": "InternalIP", "address": layout.HOST_IP}],
        "daemonEndpoints": {"kubeletEndpoint": {"Port": layout.KUBELET_PORT}},
    }
    api.call("POST", "/api/v1/nodes", {"metadata": {"name": node, "labels": labels}, "status": status})
    # Admission taints each new machine as not ready, and no node controller runs to remove that taint.
    api.call("PATCH", f"/api/v1/nodes/{node}", {"spec": {"taints": None}})
