"""Computes a container's variables, and reads the secrets, config maps and pod fields that a pod refers to."""

import base64
import math
import re

from kubelet.support import Waiting
from world import layout
from world.api import Json, Objects, quantity
from world.control_plane import MACHINE_CAPACITY

CONFIG_ERROR = "CreateContainerConfigError"


def expand(text: str, variables: dict[str, str]) -> str:
    """Replaces each $(NAME) of a defined variable with its value, and $$ with $."""
    return re.sub(r"\$\$|\$\(([^)]*)\)", lambda found: variables.get(found[1], found[0]) if found[1] else "$", text)


class References:
    """Resolves the references of one pod."""

    def __init__(self, objects: Objects, pod: Json, ip: str) -> None:
        self._objects = objects
        self._pod = pod
        self._ip = ip
        self._namespace = pod["metadata"]["namespace"]

    def data(self, kind: str, reference: Json) -> dict[str, bytes]:
        """Returns the content of a secret or, for any other kind, of a config map."""
        name = reference.get("secretName") or reference["name"]
        is_secret = kind.startswith("secret")
        found = (self._objects.secrets if is_secret else self._objects.config_maps).get(self._namespace, name)
        if found is None:
            if reference.get("optional"):
                return {}
            raise Waiting(CONFIG_ERROR, f'{"secret" if is_secret else "configmap"} "{name}" not found')
        encoded = found.get("data" if is_secret else "binaryData", {})
        plain = {} if is_secret else {key: text.encode() for key, text in found.get("data", {}).items()}
        return plain | {key: base64.b64decode(text) for key, text in encoded.items()}

    def field(self, path: str) -> str:
        if entry := re.fullmatch(r"metadata\.(labels|annotations)\['(.*)']", path):
            return str(self._pod["metadata"].get(entry[1], {}).get(entry[2], ""))
        if path.startswith("status."):
            return self._ip if path.startswith("status.podIP") else layout.HOST_IP
        section, name = path.split(".")
        value = self._pod[section].get(name, "")
        return "\n".join(f'{key}="{value[key]}"' for key in sorted(value)) if isinstance(value, dict) else str(value)

    def variables(self, container: Json) -> dict[str, str]:
        variables = self._service_links()
        for source in container.get("envFrom", []):
            kind = "secretRef" if "secretRef" in source else "configMapRef"
            for key, value in self.data(kind, source[kind]).items():
                variables[source.get("prefix", "") + key] = value.decode()
        for entry in container.get("env", []):
            if "valueFrom" not in entry:
                variables[entry["name"]] = expand(entry.get("value", ""), variables)
                continue
            ((kind, reference),) = entry["valueFrom"].items()
            if kind == "fieldRef":
                variables[entry["name"]] = self.field(reference["fieldPath"])
            elif kind == "resourceFieldRef":
                variables[entry["name"]] = _resource(container, reference)
            elif reference["key"] in (data := self.data(kind, reference)):
                variables[entry["name"]] = data[reference["key"]].decode()
            elif not reference.get("optional"):
                raise Waiting(CONFIG_ERROR, f"{reference['name']} lacks the key {reference['key']}")
        return variables

    def _service_links(self) -> dict[str, str]:
        links = {"KUBERNETES_SERVICE_HOST": layout.HOST_IP, "KUBERNETES_SERVICE_PORT": str(layout.API_PORT)}
        for service in self._objects.services.all() if self._pod["spec"].get("enableServiceLinks") else []:
            ip = service["spec"].get("clusterIP", "None")
            if service["metadata"]["namespace"] == self._namespace and ip != "None":
                links = _links_of(service, ip) | links
        return links


def _links_of(service: Json, ip: str) -> dict[str, str]:
    ports = service["spec"]["ports"]
    links = {"SERVICE_HOST": ip, "SERVICE_PORT": ports[0]["port"], "PORT": f"tcp://{ip}:{ports[0]['port']}"}
    for port in ports:
        number = port["port"]
        if "name" in port:
            links[f"SERVICE_PORT_{port['name']}"] = number
        for suffix, value in (("", f"tcp://{ip}:{number}"), ("_PROTO", "tcp"), ("_PORT", number), ("_ADDR", ip)):
            links[f"PORT_{number}_TCP{suffix}"] = value
    name = service["metadata"]["name"]
    return {f"{name}_{key}".upper().replace("-", "_"): str(value) for key, value in links.items()}


def _resource(container: Json, reference: Json) -> str:
    kind, name = reference["resource"].split(".")
    default = MACHINE_CAPACITY[name] if kind == "limits" else "0"
    amount = quantity(container.get("resources", {}).get(kind, {}).get(name, default))
    return str(math.ceil(round(amount / (quantity(reference.get("divisor", "1")) or 1), 6)))
