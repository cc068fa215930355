"""Publishes and consumes numbered messages during a scenario, and proves that each confirmed message arrived."""

from __future__ import annotations

import base64
import http.client
import itertools
import json
import secrets
import ssl
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from testbed.release import Release
from world import layout
from world.api import Json
from world.system import say, spawn, timestamp, wait_until

# The live queue is consumed all the time. The kept queue is consumed at the end, so its messages must outlast the run.
LIVE, KEPT = "traffic/live", "traffic/kept"
HTTP_PORT = 7611
PUBLISH_PAUSE_SECONDS = 0.05
TIMEOUT_SECONDS = 5
LEASE_SECONDS = 5


class Client:
    """Calls `POST /messages/OP` through the client service. After any failure it makes a new connection."""

    def __init__(self, host: str, credentials: str, tls: ssl.SSLContext | None) -> None:
        self._headers = {"Authorization": f"Basic {base64.b64encode(credentials.encode()).decode()}"}
        self._connection = http.client.HTTPConnection(host, HTTP_PORT, TIMEOUT_SECONDS)
        if tls:
            self._connection = http.client.HTTPSConnection(host, HTTP_PORT, timeout=TIMEOUT_SECONDS, context=tls)

    def call(self, operation: str, request: Json) -> Json | None:
        """Returns the response, or None if the call has failed."""
        try:
            self._connection.request("POST", f"/messages/{operation}", json.dumps(request).encode(), self._headers)
            response = self._connection.getresponse()
            body = response.read()
            if response.status == 200:
                result: Json = json.loads(body)
                return result
            failure = body.decode()
        except (OSError, http.client.HTTPException) as error:
            failure = repr(error)
        with (layout.LOGS / "traffic.log").open("a") as log:
            log.write(f"{timestamp()} {operation}: {failure}\n")
        self._connection.close()
        time.sleep(0.1)
        return None

    def take(self, queue: str, count: int = 100) -> list[int] | None:
        """Receives and acks messages. Returns their numbers, or None if the receive has failed."""
        request = {"queue": queue, "maxMessages": count, "waitMs": 500, "leaseMs": LEASE_SECONDS * 1000}
        response = self.call("receive", request)
        if response is None:
            return None
        if messages := response["messages"]:
            self.call("settle", {"receipts": [message["receipt"] for message in messages], "action": "ack"})
        return [int(message["body"]) for message in messages]


@dataclass(frozen=True)
class Verdict:
    confirmed: int
    lost: list[int]
    doubled: int
    longest_gap_seconds: float

    def __str__(self) -> str:
        return (f"{self.confirmed} confirmed, {len(self.lost)} lost, {self.doubled} doubled, "
                f"longest gap {self.longest_gap_seconds:.1f} s")

    def check(self, max_gap_seconds: float = float("inf")) -> Verdict:
        """Fails for a loss or a longer gap. Doubles are allowed: a message is redelivered if its ack was lost."""
        assert not self.lost, f"{self}; the first lost messages are {self.lost[:10]}"
        assert self.longest_gap_seconds <= max_gap_seconds, f"{self}; the gap may be at most {max_gap_seconds} s"
        return self


class Traffic:
    """A publisher and a consumer of a new tenant, which run within a `with` block."""

    def __init__(self, release: Release, tls: ssl.SSLContext | None = None) -> None:
        self.tenant = f"traffic-{secrets.token_hex(3)}"
        self._credentials = f"{self.tenant}:{release.create_tenant(self.tenant, LIVE, KEPT)}"
        self._host = release.host
        self._tls = tls
        self._confirm_times: dict[int, float] = {}
        self._numbers = itertools.count()
        self._arrivals: Counter[int] = Counter()
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []

    def __enter__(self) -> Traffic:
        self._start()
        self.wait_for_confirms()
        return self

    def __exit__(self, *error: object) -> None:
        self._stop()

    @contextmanager
    def paused(self) -> Iterator[None]:
        self._stop()
        yield
        self._start()

    def client(self) -> Client:
        return Client(self._host, self._credentials, self._tls)

    def wait_for_confirms(self, count: int = 20) -> None:
        goal = len(self._confirm_times) + count
        wait_until(f"{count} more publishes are confirmed", lambda: len(self._confirm_times) >= goal)

    def finish(self) -> Verdict:
        """Waits for further confirms, so that the last gap has an end. Then stops, and empties both queues."""
        self.wait_for_confirms()
        self._stop()
        self._drain()
        times = list(self._confirm_times.values())
        verdict = Verdict(
            confirmed=len(times),
            lost=self._missing(),
            doubled=sum(count > 1 for count in self._arrivals.values()),
            longest_gap_seconds=max(later - earlier for earlier, later in zip(times, times[1:])),
        )
        say(f"traffic: {verdict}")
        return verdict

    def _start(self) -> None:
        self._stopping.clear()
        self._threads = [spawn(self._publish), spawn(self._consume)]

    def _stop(self) -> None:
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def _publish(self) -> None:
        """Sends each number once, so that no retry can hide a loss."""
        client = self.client()
        for number in self._numbers:
            response = client.call("publish", {"queue": KEPT if number % 2 else LIVE, "body": str(number)})
            if response and response["confirmed"]:
                self._confirm_times[number] = time.monotonic()
            if self._stopping.wait(PUBLISH_PAUSE_SECONDS):
                return

    def _consume(self) -> None:
        client = self.client()
        while not self._stopping.wait(0.2):
            self._arrivals.update(client.take(LIVE) or [])

    def _drain(self) -> None:
        """Receives until no message is missing, or until every lease must have expired after the last arrival."""
        client = self.client()
        last_arrival = time.monotonic()
        while self._missing() and time.monotonic() - last_arrival < 3 * LEASE_SECONDS:
            if numbers := (client.take(LIVE) or []) + (client.take(KEPT) or []):
                self._arrivals.update(numbers)
                last_arrival = time.monotonic()

    def _missing(self) -> list[int]:
        return sorted(self._confirm_times.keys() - self._arrivals.keys())
