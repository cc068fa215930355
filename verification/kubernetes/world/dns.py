"""The cluster's DNS server, which derives its A records from services and endpoint slices."""

from __future__ import annotations

import random
import socket
import struct
import time

from world import layout
from world.api import Json, Objects

CACHE_SECONDS = 10
HEADER_BYTES = 12
TYPE_A = 1
AUTHORITATIVE_RESPONSE = 0x8580
NO_SUCH_NAME = 3
POINTER_TO_QUESTION = 0xC000 | HEADER_BYTES


class DnsServer:
    def __init__(self, objects: Objects) -> None:
        self._objects = objects
        self._cache: dict[str, tuple[float, list[str]]] = {}
        self._socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self._socket.bind((layout.HOST_IP, 53))

    def run(self) -> None:
        while True:
            query, client = self._socket.recvfrom(4096)
            self._socket.sendto(self._respond(query), client)

    def _respond(self, query: bytes) -> bytes:
        labels, end = [], HEADER_BYTES
        while length := query[end]:
            labels.append(query[end + 1 : end + 1 + length].decode().lower())
            end += 1 + length
        addresses = self._resolve(".".join(labels))
        flags = AUTHORITATIVE_RESPONSE | (0 if addresses else NO_SUCH_NAME)
        if int.from_bytes(query[end + 1 : end + 3], "big") != TYPE_A:
            addresses = []
        record = struct.pack(">HHHIH", POINTER_TO_QUESTION, TYPE_A, 1, CACHE_SECONDS, 4)
        answers = b"".join(record + socket.inet_aton(ip) for ip in random.sample(addresses, len(addresses)))
        return query[:2] + struct.pack(">5H", flags, 1, len(addresses), 0, 0) + query[HEADER_BYTES : end + 5] + answers

    def _resolve(self, name: str) -> list[str]:
        labels = name.removesuffix(f".svc.{layout.DOMAIN}").split(".")
        if not name.endswith(f".svc.{layout.DOMAIN}") or len(labels) not in (2, 3):
            return []
        *host, service_name, namespace = labels
        service = self._objects.services.get(namespace, service_name)
        endpoints = self._ready_endpoints(namespace, service_name)
        addresses = [found["addresses"][0] for found in endpoints if not host or found.get("hostname") == host[0]]
        # The ready endpoints stand in for a cluster IP. They are not cached, since kube-proxy follows them at once.
        if service and service["spec"].get("clusterIP") != "None":
            return addresses
        if name not in self._cache or self._cache[name][0] < time.monotonic():
            self._cache[name] = time.monotonic() + CACHE_SECONDS, addresses
        return self._cache[name][1]

    def _ready_endpoints(self, namespace: str, service: str) -> list[Json]:
        """Includes all endpoints of a service with publishNotReadyAddresses, which its slices list as ready."""
        return [
            endpoint
            for piece in self._objects.endpoint_slices.all()
            if piece["metadata"]["namespace"] == namespace
            and piece["metadata"].get("labels", {}).get("kubernetes.io/service-name") == service
            for endpoint in piece.get("endpoints") or []
            if endpoint["conditions"].get("ready")
        ]
