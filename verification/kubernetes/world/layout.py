"""The addresses and directories of a world. A world is one cluster, in namespaces of its own."""

import os
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[3]
WORK = Path(os.environ["SLUICE_WORLD"])
# The logs outlast the world. The state is a tmpfs that ends with the world.
LOGS = WORK / "logs"
STATE = WORK / "state"
CERTIFICATE = STATE / "server.crt"
PRIVATE_KEY = STATE / "server.key"
ADMIN_TOKEN = STATE / "admin.token"
KUBECONFIG = STATE / "kubeconfig"

# The address of the API server, the kubelet and the DNS server. Pods have the other addresses of its /16 network.
HOST_IP = "10.244.0.1"
API_PORT = 443
KUBELET_PORT = 10250
DOMAIN = "cluster.local"
ZONES_BY_NODE = {"machine-a": "zone-a", "machine-b": "zone-b", "machine-c": "zone-c"}


def hold_file(namespace: str, pod: str) -> Path:
    """Returns the file whose existence keeps the kubelet from starting that pod."""
    return STATE / f"hold_{namespace}_{pod}"
