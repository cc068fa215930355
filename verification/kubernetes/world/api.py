"""A client of the Kubernetes API, and local copies of the objects that the stand-ins read."""

from __future__ import annotations

import http.client
import json
import re
import ssl
import time
from contextlib import closing
from typing import Any

from world import layout
from world.system import spawn

Json = dict[str, Any]
UNITS = {"": 1, "m": 0.001, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 2**10, "Mi": 2**20, "Gi": 2**30, "Ti": 2**40}


def quantity(text: str) -> float:
    number, unit = re.findall(r"([\d.]+)(\w*)", text)[0]
    return float(number) * UNITS[unit]


def path_of(plural: str, item: Json) -> str:
    """Returns the path of an object of the core API group."""
    metadata = item["metadata"]
    scope = f"/namespaces/{metadata['namespace']}" if "namespace" in metadata else ""
    return f"/api/v1{scope}/{plural}/{metadata['name']}"


class ApiError(Exception):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"the API server responded with {status}: {text}")
        self.status = status


class Api:
    """Calls the API server as the cluster's administrator."""

    def __init__(self) -> None:
        self._tls = ssl.create_default_context(cafile=layout.CERTIFICATE)
        self._token = layout.ADMIN_TOKEN.read_text()

    def open(self, method: str, path: str, body: Json | None = None) -> http.client.HTTPResponse:
        connection = http.client.HTTPSConnection(layout.HOST_IP, layout.API_PORT, context=self._tls)
        kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": kind, "Connection": "close"}
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        if response.status >= 400:
            raise ApiError(response.status, response.read().decode())
        return response

    def call(self, method: str, path: str, body: Json | None = None) -> Json:
        with closing(self.open(method, path, body)) as response:
            result: Json = json.load(response)
            return result

    def change(self, method: str, path: str, body: Json | None = None) -> None:
        """Changes an object, unless another client has already created, replaced or deleted the object."""
        try:
            self.call(method, path, body)
        except ApiError as error:
            if error.status not in (404, 409) and "metadata.uid" not in str(error):
                raise


class Mirror:
    """A copy of all objects of one kind, which a watch keeps current."""

    def __init__(self, api: Api, path: str) -> None:
        self._api = api
        self._path = path
        self._items: dict[tuple[str, str], Json] = {}
        spawn(self._follow)

    def all(self) -> list[Json]:
        return list(self._items.values())

    def get(self, namespace: str, name: str) -> Json | None:
        return self._items.get((namespace, name))

    def _follow(self) -> None:
        while True:
            listing = self._api.call("GET", self._path)
            self._items = {self._key(item): item for item in listing["items"]}
            version = listing["metadata"]["resourceVersion"]
            with closing(self._api.open("GET", f"{self._path}?watch=true&resourceVersion={version}")) as events:
                for event in map(json.loads, events):
                    if event["type"] == "DELETED":
                        self._items.pop(self._key(event["object"]), None)
                    elif event["type"] != "ERROR":
                        self._items[self._key(event["object"])] = event["object"]
            time.sleep(0.2)

    @staticmethod
    def _key(item: Json) -> tuple[str, str]:
        return item["metadata"].get("namespace", ""), item["metadata"]["name"]


class Objects:
    """The mirrors that the stand-ins share."""

    def __init__(self, api: Api) -> None:
        self.api = api
        self.pods = Mirror(api, "/api/v1/pods")
        self.secrets = Mirror(api, "/api/v1/secrets")
        self.config_maps = Mirror(api, "/api/v1/configmaps")
        self.services = Mirror(api, "/api/v1/services")
        self.endpoint_slices = Mirror(api, "/apis/discovery.k8s.io/v1/endpointslices")
        self.claims = Mirror(api, "/api/v1/persistentvolumeclaims")
        self.volumes = Mirror(api, "/api/v1/persistentvolumes")
