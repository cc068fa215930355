"""Client for the Sluice message queue: WebSocket and JSON, in one file.

It needs the package ``websockets``. docs/reference/protocol.md of Sluice describes the protocol.

    client = await sluice.connect("ws://127.0.0.1:7611", tenant="acme", key="slk_...")
    await client.consume("orders/created", handler)
    await client.publish("orders/created", "order 4711")
    await client.close()

``connect_blocking`` gives the same client without asyncio.
"""

from __future__ import annotations

import asyncio
import atexit
import base64
import concurrent.futures
import contextlib
import contextvars
import dataclasses
import inspect
import json
import logging
import math
import numbers
import os
import random
import re
import secrets
import threading
import time
import weakref
from collections import OrderedDict, deque
from collections.abc import AsyncIterator, Awaitable, Callable, Generator, Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from queue import SimpleQueue
from ssl import SSLContext
from types import SimpleNamespace
from typing import Any, Literal
from urllib.parse import unquote, urlsplit, urlunsplit
from uuid import UUID

import websockets

__all__ = [
    "BlockingClient",
    "BlockingConsumer",
    "Checker",
    "Client",
    "Consumer",
    "DeferredMessage",
    "DeferredPage",
    "Message",
    "Messages",
    "ReceivedMessage",
    "Reply",
    "Schedule",
    "SchedulePage",
    "SluiceError",
    "WrongValue",
    "connect",
    "connect_blocking",
]
__version__ = "0.7.0"


class _Usual(float):
    """A timeout that the caller has not given. It does not count the time in which the server holds the client back."""


SUBPROTOCOL = "sluice.v1.json"
CONNECT_TIMEOUT_S = 10
CLOSE_TIMEOUT_S = 2
MOST_BACKOFF_S = 5
# A server that was silent for a tick is asked for a sign of life, and given up after four such ticks.
TICK_S = 2.5
MAX_SILENT_TICKS = 4
# The server holds 256 kB of publishes for a connection while the tenant is over its rate, and refuses the rest.
WINDOW_BYTES = 250_000
# Feature bit of servers that know subscription options and ``mandatory``.
_SUBSCRIPTION_OPTIONS = 4
# Feature bit of servers that take `mode`, and say `activeChanged`.
_ACTIVE_CONSUMER = 1 << 30
# Feature bit of servers that take a consumer's `priority`.
_CONSUMER_PRIORITIES = 1 << 22
# Feature bit of servers that tell which queues have partitions.
_PARTITIONS = 1 << 24
# A producer that has waited for the server for so long is stalled.
_STALLED_S = 1
# So much may wait for silent partitions before ``ready`` waits for them.
_BACKLOG_BYTES = 1_000_000
# After the server had no room for a publish, stalled producers count against the window for so long.
_CROWDED_S = 5
# Messages without a key go to one partition while it is busy, up to so many.
_TURN_COUNT = 16
# The part of a connection's producers that direct publishing may fill. The rest is for further groups.
_DIRECT_SHARE = 0.75
# A node that lags behind may not know a partition yet. So many attempts to open it take about 5 s.
_MOST_REFUSALS = 7
# What a publish costs of the window beside its text, at most.
PUBLISH_OVERHEAD_BYTES = 200
# An ack names at most 4,096 runs of tags.
MAX_ACKS = 1_000
# After UNREAD_S of work, a consumer lets the event loop run for CATCH_UP_S before it starts a message. On a busy
# machine that time can pass in one turn of the loop, but a frame needs several turns to arrive. So it waits in steps.
UNREAD_S = 0.5
CATCH_UP_S = 0.005
_CATCH_UP_STEP_COUNT = 10
MAX_REPLIES = 10_000
MAX_BODY_BYTES = 64 * 1024 * 1024
MAX_WAIT_S = 60
# No answer to a receive is late before this time. With a very short lease, all of them would be.
LEAST_ANSWER_S = 2
MAX_HANDLER_THREADS = 1_000

# A publish that was refused for now is tried again at least so often, since the limit may have been lifted.
MOST_PUBLISH_PAUSE_S = 1
# How long ``close`` waits for unfinished work, unless it is given a timeout.
CLOSING_S = 30
_USUAL_TIMEOUT_S = _Usual(CLOSING_S)
_USUAL_REQUEST_S = _Usual(5)
# Feature bit of servers that say ``held``, and keep leases.
_HOLDS = 1 << 26
# Feature bit of servers that know scheduled and prepared messages.
_DEFERRED_MESSAGES = 1 << 29
# Feature bit of servers that replace scheduled messages, and repeat schedules.
_SCHEDULES = 1 << 23
_SCHEDULE_OPS = ("replace", "repeat", "makeDue", "pauseSchedule", "resumeSchedule", "listSchedules")
# How often a checker asks for overdue messages while there are none.
_CHECK_POLL_S = 2
# 1 January 2001. An earlier due time was most likely given in seconds, and would be due at once.
_EARLIEST_DUE_MS = 978_307_200_000
# How long one ``held`` counts. The server repeats it each second.
_HELD_S = 2
# Without progress, a wait ends after this time even if the server holds it back.
_MAX_HOLD_S = 3_600
# Nothing tells a hung handler from one that awaits a held publish, so ``close`` gives it so many timeouts at most.
_MAX_HANDLER_TIMEOUTS = 10
# A transaction that waits keeps its leases: first after this time, then again and again.
_FIRST_KEEP_S = 0.1
_KEEP_EVERY_S = 3
_MAX_REASON_BYTES = 1024
_KEEP_MS = 10_000
# A ``close`` that waits for the program for so long gets a warning, unless it was given a timeout.
SLOW_CLOSE_S = 2
# Nothing signals that the program has dropped a message, or that a thread has ended. So ``close`` looks so often.
POLL_S = 0.02
# Limits of the protocol.
MAX_KEY_BYTES = 1_024
MAX_HEADERS = 64
MAX_HEADERS_BYTES = 16_384
MAX_OPTION_BYTES = 64_000
MAX_LOGIN_BYTES = 4_096
MAX_DURATION_MS = 10 * 365 * 86_400_000
MAX_LEASE_MS = 12 * 3_600_000
MAX_RECEIVED = 1_024
MAX_ID_BYTES = 255
MAX_LISTED = 1_000
MAX_TOLD_DELIVERIES = 1_024
TOLD_DELIVERY_BYTES = 100
MAX_JSON_PARTS = 262_144
MAX_COUNT = 2**31 - 1

log = logging.getLogger("sluice")
# The thread for which a blocking client's loop makes the current call.
_calling_thread: contextvars.ContextVar[threading.Thread | None] = contextvars.ContextVar("caller", default=None)


class SluiceError(Exception):
    """Something that Sluice refused, or that failed. ``code`` is one of the codes in docs/reference/protocol.md."""

    def __init__(self, code: str, message: str, retry_after_ms: int = 0):
        super().__init__(f"{code}: {message}")
        self.code = code
        self.retry_after_ms = retry_after_ms

    @property
    def retryable(self) -> bool:
        """Whether the same request may succeed later."""
        return self.code in ("UNAVAILABLE", "THROTTLED")


class WrongValue(SluiceError, ValueError):
    """A wrong value is caught in the same ways, whether the client or the server has found it."""

    def __init__(self, message: str) -> None:
        super().__init__("BAD_FRAME", message)


async def connect(url="ws://127.0.0.1:7611/ws", *, tenant: str | None = None, key=None, **options) -> Client:
    """Connects to Sluice. Fails if no address answers or the key is refused; later losses are repaired by themselves.

    :param url: ``sluice://TENANT:KEY@host1,host2``, or the address of a node, or a list with those of several
    :param key: the tenant's key, or a function that returns it (for keys that are rotated)
    :param name: shown to the operator
    :param producer: a name for what this client publishes. Its numbers go on after a restart, and a second client with
        the name takes it over from the first one. Without it the client picks a name that it forgets when it closes.
        With a name, all messages for a queue with partitions pass partition 0, which then bounds their rate.
    :param max_in_flight: most publishes without an outcome; 1 keeps their order even when some are refused for now
    :param direct: False: messages for partitions pass partition 0, so a group has one producer and one max_in_flight
    :param retry_throttled: retry a publish that the tenant's overRate=reject refuses, unless it has that option itself
    :param close_waits_for_received: False: ``close`` does not wait for unsettled messages of ``receive``
    :param exception_reasons: False: the type and message of a handler's exception do not become the reason of its nack
    :param on_error: called with each exception that no awaited call reports; without it they are logged
    :param on_throttled: called with a dict (limit, scope, waitMs, tokensLeft, perSecond) when the tenant exceeds a rate
    :param on_state_change: called with "connected", "reconnecting" and "closed"
    :param ssl: an ssl.SSLContext for wss addresses
    :param heartbeat_ms: asks for a shorter interval of heartbeats than the server's, at least 1,000
    """
    if isinstance(url, str) and re.match(r"\s*sluices?:/", url, re.I):
        url, url_tenant, url_key = _parse_sluice_url(url)
        tenant, key = tenant or url_tenant, key or url_key
    client = Client([url] if isinstance(url, str) else url, tenant, key, **options)
    await client._start()
    return client


class Client:
    """A connection that repairs itself, with everything that goes over it. Use it on one event loop only."""

    def __init__(
        self,
        urls,
        tenant,
        key,
        *,
        name="",
        producer="",
        max_in_flight=1_000,
        direct: bool = True,
        retry_throttled: bool = False,
        close_waits_for_received: bool = True,
        exception_reasons: bool = True,
        on_error=None,
        on_throttled=None,
        on_state_change=None,
        ssl=None,
        heartbeat_ms=None,
    ):
        self._urls = [_web_socket_url(url) for url in _list("url", urls, "a str or a list of str")]
        if not self._urls:
            raise ValueError("url: the list is empty, name at least one address")
        if not tenant or not key:
            missing = "key" if tenant else "tenant"
            raise ValueError(f"{missing} is missing: if it comes from a variable, that is not set")
        self._tenant = _text("tenant", tenant, MAX_LOGIN_BYTES)
        self._key = key if callable(key) else _text("key", key, MAX_LOGIN_BYTES)
        self._name = _optional_text("name", name, MAX_LOGIN_BYTES)
        producer = _optional_text("producer", producer, 64)
        if producer and not re.fullmatch(r"[a-z0-9][a-z0-9._-]*", producer):
            raise WrongValue("producer must consist of a-z 0-9 . _ -, and begin with a letter or digit")
        # With the prefix "tx.", the permission to consume in a group is enough to commit transactions there.
        self._producer_name = producer or f"tx.py-{secrets.token_hex(12)}"
        self._forget_producer = not producer
        self._max_in_flight = _number("max_in_flight", max_in_flight, 1, math.inf)
        self._retry_throttled = _flag("retry_throttled", retry_throttled)
        self._close_waits_for_received = _flag("close_waits_for_received", close_waits_for_received)
        self._exception_reasons = _flag("exception_reasons", exception_reasons)
        self._on_error = self._guarded("on_error", _log_error if on_error is None else on_error)
        self._on_throttled = self._guarded("on_throttled", on_throttled)
        self._on_state_change = self._guarded("on_state_change", on_state_change)
        if not (ssl is None or isinstance(ssl, (bool, SSLContext))):
            raise _wrong_type("ssl", ssl, "an ssl.SSLContext")
        self._settings = {"ssl": ssl} if ssl else {}
        self._asked_heartbeat_ms = _optional_whole("heartbeat_ms", heartbeat_ms, 1_000, 600_000)

        self._loop = asyncio.get_running_loop()
        self._socket = None
        self._resume_token = ""
        self._next_url = 0
        self._ended = None
        self._closing = None
        self._close_timeout = None
        self._close_expired = self._loop.create_future()
        self._handlers_expired = self._loop.create_future()
        # The last message that ``close`` waits for, once the program has finished its work; and the last such outcome.
        self._close_order = None
        self._close_progress_s = -math.inf
        self._patience = _Patience(self)
        # Whether the loop is that of a blocking client, and not the program's.
        self._owns_loop = False
        self._stall_warning = ""
        self._warns_of_close = True
        self._logged_warnings: set[str] = set()
        self._left = None
        self._timers = set()
        self._tasks = set()
        self._producers = {}
        # By group. A producer with a name has one sequence for each group, and so uses none.
        self._routers: dict[str, _Router] = {}
        # False after a server that cannot tell partitions: it confirms messages that a direct one could overtake.
        self._asks_for_partitions = _flag("direct", direct) and not producer
        self._most_producers = math.inf
        self._last_order = 0
        self._progress_is_due = False
        self._consumers = {}
        self._consumers_by_handle = {}
        self._last_consumer = 0
        self._window = _Window()
        self._waiters = []
        self._requests = _Requests(self)
        self._pulls = _Pulls(self)
        self._deferrals = _Deferrals(self)
        self._durabilities: dict[str, str] = {}

    async def __aenter__(self):
        return self

    async def __aexit__(self, *_):
        self._drop_callers_messages()
        await self.close()

    def _guarded(self, name: str, callback: Callable[[Any], object] | None) -> Callable[[Any], None]:
        """Wraps a callback of the program, so that its failure cannot end a task of the client."""
        if callback is not None and not callable(callback):
            raise _wrong_type(name, callback, "a function")

        def failed(error: BaseException) -> None:
            log.error("%s raised %s", name, _describe(error), exc_info=error)
            if self._ends_program(error):
                self._loop.call_soon(_raise, error)

        async def finish(outcome: Awaitable[object]) -> None:
            try:
                await outcome
            except BaseException as error:
                failed(error)

        def call(argument: object) -> None:
            try:
                if callback is not None and inspect.iscoroutine(outcome := callback(argument)):
                    self._spawn(finish(outcome))
            except BaseException as error:
                failed(error)

        return call

    def _ends_program(self, error: BaseException) -> bool:
        return isinstance(error, (SystemExit, KeyboardInterrupt)) and not self._owns_loop

    def publish(
        self,
        queue: str,
        body,
        *,
        key=None,
        headers=None,
        ttl_ms=None,
        delay_ms=None,
        priority=None,
        over_rate=None,
        mandatory: bool = False,
        timeout_ms: float | None = None,
    ) -> asyncio.Future:
        """Publishes a message. The future is done once it is on disk; its result is the message's number.

        Messages go out in the order of the calls, whether the futures are awaited or not.

        A wrong type raises TypeError at once, and a queue that is not GROUP/QUEUE a ValueError. Any other wrong value
        fails the future with a ValueError.

        :param body: str or bytes; a dict, list or dataclass goes as JSON
        :param key: str; an int or a UUID goes as its text
        :param over_rate: "reject": fail with THROTTLED instead of waiting while the tenant is over its rate
        :param mandatory: fail with NO_ROUTE if no subscription of the topic wants the message
        :param timeout_ms: fail with TIMEOUT after this time. Then, as after ``cancel``, the message may yet be stored
        """
        _address(queue)
        options = {"key": key, "headers": headers, "ttl_ms": ttl_ms, "delay_ms": delay_ms, "priority": priority}
        try:
            encoded = self._encode(queue, body, over_rate, mandatory, timeout_ms, **options)
        except ValueError as error:
            return self._failed(error)
        return self._produce(*encoded)

    def _encode(
        self,
        queue: str,
        body: object,
        over_rate: str | None = None,
        mandatory: bool = False,
        timeout_ms: float | None = None,
        **options: object,
    ) -> tuple[str, dict, float]:
        """Checks and copies the arguments of a publish, on any thread. Returns the arguments of ``_produce``."""
        fields = {"queue": _address(queue), **_message_fields(body, **options)}
        if over_rate is not None:
            fields["overRate"] = _text("over_rate", over_rate, MAX_OPTION_BYTES)
            if fields["overRate"] not in ("pace", "reject"):
                raise WrongValue('over_rate must be "pace" or "reject"')
        fields.update(self._supported(mandatory=_flag("mandatory", mandatory)))
        timeout_ms = math.inf if timeout_ms is None else _number("timeout_ms", timeout_ms, 1, math.inf)
        return _group(fields["queue"]), fields, timeout_ms

    def _failed(self, error: Exception) -> asyncio.Future:
        done = self._loop.create_future()
        done.set_exception(error)
        return done

    def transaction(
        self, *, ack: Sequence[Message | ReceivedMessage] = (), publish: Sequence[dict] = (), mandatory: bool = False
    ) -> asyncio.Future:
        """Acks and publishes all, or nothing. The future is done once that is on disk.

        If it fails, the messages to ack come again: as released after CONFLICT, as failed after any other error.
        Those of ``receive`` stay leased. After a wrong argument they may be used in another transaction, and fail if
        their handler returns without that. A wrong type, an empty transaction and a message of another client raise at
        once; any other wrong value fails the future.

        :param ack: messages that are not settled yet; they must be in one shard and partition
        :param publish: each with queue and body, and if wanted key, headers, ttl_ms, delay_ms and priority
        :param mandatory: fail with NO_ROUTE if no subscription wants a result; all queues must be in one shard
        """
        ack = _list("ack", () if ack is None else ack, "a list of messages")
        for message in ack:
            if not isinstance(message, _Content):
                raise _wrong_type("each element of ack", message, "a message")
            if message._client is not self:
                raise ValueError("ack must list messages that this client gave to a handler, a loop or a receive")
        pushed = [message for message in ack if isinstance(message, Message)]
        for message in pushed:
            message._needs_commit = True
        publish = _list("publish", () if publish is None else publish, "a list of dicts")
        if not ack and not publish:
            raise WrongValue("the transaction is empty: ack or publish a message in it")
        try:
            request = _transaction_fields(ack, publish, mandatory)
        except (ValueError, SluiceError) as error:
            return self._failed(error)
        conflict = any(message._settled for message in pushed)
        done = self._loop.create_future()
        for message in pushed:
            message._claim(done)
        done.add_done_callback(lambda _: done.exception() or self._pulls.settled(request.get("ack", ())))
        outcome = asyncio.shield(done)
        if conflict:
            problem = "nothing was stored: a message to ack was settled before"
            self._on_loop(_fail, done, SluiceError("CONFLICT", problem))
        else:
            self._on_loop(self._enqueue, request["group"], request, math.inf, done)
            if request.get("ack"):
                self._on_loop(self._pulls.keep_until, request["ack"], done)
        return outcome

    def _produce(self, group: str, fields: dict, timeout_ms: float) -> asyncio.Future:
        if self._ended:
            return self._failed(self._ended)
        done = self._loop.create_future()
        self._on_loop(self._enqueue, group, fields, timeout_ms, done)
        return done

    def _enqueue(self, group: str, fields: dict, timeout_ms: float, done: asyncio.Future) -> None:
        if self._ended:
            _fail(done, self._ended)
            return
        self._last_order += 1
        item = _Item(fields, done, self._last_order)
        timer = timeout_ms < math.inf and self._loop.call_later(timeout_ms / 1000, self._time_out, done, timeout_ms)
        done.add_done_callback(lambda _: self._withdraw(item, timer))
        is_routed = self._forget_producer and "~" not in group
        (self._router_of(group) if is_routed else self._producer_of(group)).add(item)

    def _time_out(self, done: asyncio.Future, timeout_ms: float) -> None:
        problem = f"no confirm within {timeout_ms} ms, so the outcome is unknown: the message may still be stored"
        _fail(done, SluiceError("TIMEOUT", problem + self._patience.explain(timeout_ms / 1000)))

    def _withdraw(self, item: _Item, timer: asyncio.TimerHandle | Literal[False]) -> None:
        """Forgets a publish that nobody waits for. One that has a sequence keeps it, and is sent until it is used."""
        if timer:
            timer.cancel()
        if item.owner.waiting.pop(item.order, None) or item.done.cancelled() or timer:
            if isinstance(item.owner, _Producer):
                item.owner.again = [other for other in item.owner.again if other is not item]
            self._progress_soon()

    def _router_of(self, group: str) -> _Router:
        if group not in self._routers:
            self._routers[group] = _Router(self, group)
        return self._routers[group]

    def _producer_of(self, group: str) -> _Producer:
        if group not in self._producers:
            self._producers[group] = _Producer(self, group)
        return self._producers[group]

    def _told_partitions(self, message: dict) -> None:
        self._most_producers = message["maxProducers"] * _DIRECT_SHARE
        if not self._window.is_shared:
            self._window.is_shared = True
            self._watch_stalls()
        if router := self._routers.get(message["group"]):
            router.learn(message["queues"])
        self._progress()

    def _watch_stalls(self) -> None:
        """Lets other partitions go on while a shard is away."""
        stalled = [producer for producer in self._producers.values() if self._socket and producer.is_stalled()]
        for producer in stalled:
            producer.return_keyless()
        self._window.leave_out(stalled)
        self._window.count_backlog(self._producers.values())
        self._progress_soon()
        self._later(_STALLED_S / 2, self._watch_stalls)

    def _on_loop(self, task: Callable[..., object], *arguments: object) -> None:
        """Handlers that are plain functions run in threads of their own."""
        try:
            on_loop = asyncio.get_running_loop() is self._loop
        except RuntimeError:
            on_loop = False
        if on_loop:
            task(*arguments)
        else:
            _call_soon(self._loop, task, *arguments)

    async def schedule(
        self,
        queue: str,
        body: Any,
        *,
        after_ms: int | None = None,
        at: datetime | int | None = None,
        id: str | None = None,
        partition: int | None = None,
        **options: Any,
    ) -> str:
        """Publishes a message that enters its queue later, unless it is cancelled. Returns its id once it is on disk.

        :param at: instead of ``after_ms``: a datetime with a time zone, or milliseconds since 1970
        :param id: generated if not given. While a message waits under it, another one fails with ALREADY_EXISTS
        :param partition: the one that the message enters. If not given, its key decides
        :param options: those of ``publish``, except ``mandatory``
        """
        return await self._deferrals.publish(_timed("schedule", after_ms, at), queue, body, id, partition, options)

    async def replace(
        self,
        queue: str,
        body: Any,
        *,
        id: str,
        after_ms: int | None = None,
        at: datetime | int | None = None,
        partition: int | None = None,
        **options: Any,
    ) -> Literal["scheduled", "replaced", "stored"]:
        """Schedules a message in place of the one that waits under the id, in one step. Otherwise as ``schedule``.

        "stored" is rare: the first confirm was lost, and the server no longer knows whether anything was replaced.
        """
        return await self._deferrals.put(_timed("replace", after_ms, at), queue, body, id, partition, options)

    async def repeat(
        self,
        queue: str,
        body: Any,
        *,
        id: str,
        every_ms: int | None = None,
        cron: str | None = None,
        zone: str | None = None,
        start: datetime | int | None = None,
        partition: int | None = None,
        **options: Any,
    ) -> Literal["scheduled", "replaced", "stored"]:
        """Stores a schedule that sends the message at each due time, until ``cancel``.

        It replaces a schedule with that id, and keeps its next due time if the repetition is the same.

        :param cron: instead of ``every_ms``: five fields, such as "30 9 * * MON-FRI"
        :param zone: the time zone of ``cron``, such as "Europe/Berlin"; UTC if not given
        :param start: no occurrence is due before this time, and an interval counts from it
        """
        if (every_ms is None) == (cron is None):
            raise TypeError("repeat needs either every_ms (an interval) or cron (an expression)")
        request = {
            "op": "repeat",
            "everyMs": _optional_whole("every_ms", every_ms, 0, MAX_DURATION_MS),
            "cron": None if cron is None else _deferral_name("cron", cron),
            "zone": None if zone is None else _deferral_name("zone", zone),
            "startMs": None if start is None else _due_ms(start, "start"),
        }
        return await self._deferrals.put(request, queue, body, id, partition, options)

    async def make_due(self, queue: str, id: str) -> Literal["made-due", "too-late", "cancelled", "unknown"]:
        """Lets a scheduled message enter its queue now, or a repeating schedule send one more occurrence."""
        return await self._deferrals.decide("makeDue", queue, id)

    async def pause_schedule(self, queue: str, id: str) -> Literal["paused", "unknown"]:
        """Stops the occurrences of a repeating schedule."""
        return await self._deferrals.decide("pauseSchedule", queue, id)

    async def resume_schedule(self, queue: str, id: str) -> Literal["resumed", "unknown"]:
        """Continues a schedule with its next due time from now on."""
        return await self._deferrals.decide("resumeSchedule", queue, id)

    async def list_schedules(self, queue: str, *, after: str = "", max_messages: int = 100) -> SchedulePage:
        """As ``list_scheduled``, for repeating schedules, oldest first."""
        page = await self._deferrals.fields_of_page("listSchedules", queue, after, max_messages)
        return SchedulePage([Schedule(each) for each in page["messages"]], page["next"])

    async def prepare(
        self,
        queue: str,
        body: Any,
        *,
        owner: str,
        check_after_ms: int | None = None,
        id: str | None = None,
        partition: int | None = None,
        **options: Any,
    ) -> str:
        """Publishes a message that enters its queue only when it is committed. Otherwise as ``schedule``.

        :param owner: names the checkers that decide the message if this program does not
        :param check_after_ms: when a checker is first asked, 6,000 if not given
        """
        check_after_ms = _optional_whole("check_after_ms", check_after_ms, 0, MAX_DURATION_MS)
        request = {"op": "prepare", "owner": _deferral_name("owner", owner), "checkAfterMs": check_after_ms}
        return await self._deferrals.publish(request, queue, body, id, partition, options)

    async def cancel(self, queue: str, id: str) -> Literal["cancelled", "too-late", "unknown"]:
        """Cancels a scheduled message. "unknown" means that the server knows no such message.

        Decisions are repeated through lost connections and elections, until the client is closed.
        """
        return await self._deferrals.decide("cancel", queue, id)

    async def commit(self, queue: str, id: str) -> Literal["committed", "rolled-back", "unknown"]:
        """Lets a prepared message enter its queue. The first decision wins, and a later one gets its outcome."""
        return await self._deferrals.decide("commit", queue, id)

    async def roll_back(self, queue: str, id: str) -> Literal["committed", "rolled-back", "unknown"]:
        """Drops a prepared message, unless it was committed before."""
        return await self._deferrals.decide("rollBack", queue, id)

    async def list_scheduled(self, queue: str, *, after: str = "", max_messages: int = 100) -> DeferredPage:
        """Lists scheduled messages by their due times. Needs the permission to consume the queue.

        :param after: the ``next`` of the previous page
        """
        return await self._deferrals.page("listScheduled", queue, after, max_messages)

    async def list_prepared(self, queue: str, *, after: str = "", max_messages: int = 100) -> DeferredPage:
        """As ``list_scheduled``, for prepared messages, oldest first."""
        return await self._deferrals.page("listPrepared", queue, after, max_messages)

    async def checker(self, group: str, owner: str, callback: Callable[[DeferredMessage], object]) -> Checker:
        """Decides the overdue messages that this API key has prepared in the group under this owner, one at a time.

        :param callback: returns "commit", "roll_back" or "unknown". Return "roll_back" only if the local transaction
            can no longer commit. An exception goes to ``on_error``, and counts as "unknown". A function that is not
            async runs on another thread
        """
        _check_handler(callback)
        request = {"op": "checkPrepared", "group": _text("group", group, 256), "owner": _deferral_name("owner", owner)}
        self._check_open()
        checker = Checker(self, request, callback)
        await checker._start()
        return checker

    async def request(self, queue: str, body: Any, *, timeout: float = _USUAL_REQUEST_S, **options: object) -> Reply:
        """Publishes a request, and returns the first reply. Raises TIMEOUT if none comes within so many seconds.

        :param timeout: by default 5 s from the time at which the request is stored
        :param options: those of ``publish``
        """
        replies = await self.request_many(queue, body, count=1, timeout=timeout, **options)
        if not replies:
            problem = f"no reply from {queue} in {float(timeout):g} s: start a consumer, or raise timeout"
            raise SluiceError("TIMEOUT", problem + self._patience.explain(float(timeout)))
        return replies[0]

    async def request_many(
        self, queue: str, body: Any, *, count: int = MAX_REPLIES, timeout: float = _USUAL_REQUEST_S, **options: object
    ) -> list[Reply]:
        """As ``request``, but returns ``count`` replies, or fewer or none when the time is over."""
        if self._ended:
            raise self._ended
        count = _whole("count", count, 1, MAX_REPLIES)
        if not isinstance(timeout, _Usual):
            timeout = _number("timeout", timeout, math.ulp(0), 86_400, "seconds above 0, and at most a day")
        group, fields, timeout_ms = self._encode(queue, body, **options)

        def publish(to: str) -> asyncio.Future:
            headers = _headers({**fields.get("headers", {}), "reply-to": to})
            return self._produce(group, {**fields, "headers": headers}, timeout_ms)

        return await self._requests.ask(publish, count, timeout)

    def reply(
        self, request: Message, body: Any, *, key: str | int | UUID = "", headers: dict[str, str] | None = None
    ) -> None:
        """Answers a request, at most once; any thread may call it. A refusal goes to ``on_error``."""
        if not isinstance(getattr(request, "headers", None), Mapping):
            raise _wrong_type("request", request, "a message")
        if "reply-to" not in request.headers:
            raise ValueError("the message is no request: it has no header reply-to")
        to = _text("the header reply-to", request.headers["reply-to"], MAX_HEADERS_BYTES)
        text = json.dumps({"op": "reply", "to": to, **_message_fields(body, key=key, headers=headers)})
        if len(text) > self._max_text_bytes:
            raise SluiceError("TOO_LARGE", f"the server takes replies of up to {self._max_text_bytes} bytes as JSON")
        self._loop.call_soon_threadsafe(self._send_reply, text)

    def _send_reply(self, text: str) -> None:
        if not self._socket:
            self._on_error(SluiceError("UNAVAILABLE", "a reply was dropped: there is no connection"))
        self._send(text)

    def durability(self, group: str) -> str:
        """What a confirm means in a group that this client uses: "memory", "disk" or "majority"; else "unknown"."""
        return self._durabilities.get(_text("group", group, MAX_OPTION_BYTES), "unknown")

    async def ready(self) -> None:
        """Returns once nothing waits to be sent: await it in a loop that may be faster than the server.

        Up to 1 MB may stay behind for partitions that do not answer.
        """
        await self._when(lambda each: each.is_flushed() or self._window.excuses(each))

    def _when(self, holds):
        """Done once this holds for all routers and producers."""
        done = self._loop.create_future()
        self._waiters.append((holds, done))
        self._progress()
        return done

    def _progress(self):
        """A publish has its outcome: others may go."""
        self._progress_is_due = False
        self._window.serve_line()
        for each in [*self._routers.values(), *self._producers.values()]:
            each.pump()
        for holds, done in self._waiters:
            if all(map(holds, [*self._routers.values(), *self._producers.values()])):
                _finish(done)
        self._waiters = [waiter for waiter in self._waiters if not waiter[1].done()]

    def _progress_soon(self) -> None:
        """Once for all outcomes that arrive together, since it visits the producer of each partition."""
        if not self._progress_is_due:
            self._progress_is_due = True
            self._loop.call_soon(self._progress)

    async def consume(
        self,
        queue: str,
        handler,
        *,
        prefetch: int = 100,
        concurrency: int = 1,
        subscription: str = "",
        filter: str = "",
        durable: bool = False,
        where: str = "",
        start: str | int | datetime = "",
        seek: bool = False,
        expire_after_ms: int = 0,
        exclusive: bool = False,
        mode: str = "",
        on_active_change: Callable[[bool], object] | None = None,
        auto_ack: bool = True,
        priority: int = 0,
    ) -> Consumer:
        """Gives each message of the queue to the handler. Returns once the server has accepted the subscription.

        A message is acked when its handler returns. If the handler raises, the message has failed and comes again.

        :param handler: an async function, or a plain one, which then runs in a thread of its own
        :param prefetch: most unsettled messages. It is at least ``concurrency``, so 0 means that none is sent ahead
        :param concurrency: handlers at once; messages with the same key are always handled one after the other
        :param subscription: of a topic, shared by all consumers that name it; without it the consumer has its own
        :param filter: of a topic: only messages whose key matches, as ``orders.*.created`` or ``orders.#``
        :param durable: of a topic: the subscription keeps messages also while it has no consumer
        :param where: only messages that match this selector, as ``region = 'eu' AND total > 100``
        :param start: where a new subscription begins: "earliest", "latest", an offset or a time
        :param seek: of a stream: move the subscription to `start` also if it exists
        :param expire_after_ms: the server deletes the durable subscription once nobody has used it for so long
        :param exclusive: be the only consumer of the subscription, or fail with ALREADY_EXISTS
        :param mode: of a topic or stream: "shared", "single" or "keyed"; without it the subscription keeps its mode.
            Fails with ALREADY_EXISTS if the subscription is in use with another mode
        :param on_active_change: in the mode "single", called with whether this consumer is active, when it has
            subscribed and at each change. It is not active while it stands by, has no connection, or has ended
        :param auto_ack: False: a message stays unsettled until you settle it, at any time and from any thread
        :param priority: the consumer gets a message only while no consumer with a higher priority can take it. Among
            single active consumers, one with the highest priority is active
        """
        _check_handler(handler)
        of = {"subscription": subscription, "filter": filter, "durable": durable, "where": where, "start": start}
        of.update(seek=seek, expire_after_ms=expire_after_ms, exclusive=exclusive)
        of.update(mode=mode, on_active_change=on_active_change, priority=priority)
        return await self._subscribe(self._consumer(queue, handler, prefetch, concurrency, auto_ack, **of))

    def _consumer(
        self,
        queue: str,
        handler: Callable[[Message], object] | None,
        /,
        prefetch: int = 100,
        concurrency: int = 1,
        auto_ack: bool = True,
        **options: Any,
    ) -> Consumer:
        """Checks the arguments, and makes a consumer that has not subscribed yet."""
        if not isinstance(auto_ack, bool):
            raise _wrong_type("auto_ack", auto_ack, "True or False")
        prefetch, concurrency = _whole("prefetch", prefetch, 0), _whole("concurrency", concurrency, 1)
        flags = {name: _flag(name, options.pop(name, False)) for name in ("durable", "seek", "exclusive")}
        on_active_change = self._guarded("on_active_change", options.pop("on_active_change", None))
        mode = self._mode(options.pop("mode", ""), "shared", "single", "keyed")
        priority = _whole("priority", options.pop("priority", 0), -(2**31), 2**31 - 1)
        of = {"durable": flags.pop("durable"), **self._supported(**flags), **self._selection(**options), **mode}
        if priority:
            if not self._features & _CONSUMER_PRIORITIES:
                raise _unsupported("consumer priorities")
            of["priority"] = priority
        consumer = Consumer(self, _address(queue), handler, prefetch, concurrency, auto_ack, of)
        consumer._on_active_change = on_active_change
        return consumer

    def _mode(self, mode: object, *allowed: str) -> dict[str, object]:
        """The field for a subscription's mode, if one is named."""
        text = _optional_text("mode", mode, 64)
        if text and text not in allowed:
            raise WrongValue(f"mode must be {' or '.join(allowed)}, not {text!r}")
        if text and not self._features & _ACTIVE_CONSUMER:
            raise _unsupported("mode")
        return {"mode": text} if text else {}

    def _selection(
        self,
        subscription: str = "",
        filter: str = "",
        where: str = "",
        start: str | int | datetime = "",
        expire_after_ms: int = 0,
        **unknown: object,
    ) -> dict[str, object]:
        """The fields that choose the messages of a consumer or a receive."""
        if unknown:
            raise TypeError(f"there is no option {min(unknown)}: the docstring of consume lists the options")
        fields = {
            "subscription": _optional_text("subscription", subscription, 64),
            "filter": _optional_text("filter", filter, MAX_OPTION_BYTES),
            **self._supported(
                where=_optional_text("where", where, MAX_OPTION_BYTES),
                start=_place(start),
                expireAfterMs=_optional_whole("expire_after_ms", expire_after_ms, 0, 2**63 - 1),
            ),
        }
        # The server would end the connection.
        if len(json.dumps(fields)) + 1_000 > self._max_text_bytes:
            raise WrongValue(f"where and filter must have less than {self._max_text_bytes} bytes as JSON")
        return fields

    def _check_open(self) -> None:
        if self._ended or self._closing:
            raise self._ended or _closed_error()

    async def _subscribe(self, consumer: Consumer) -> Consumer:
        self._check_open()
        consumer._number = self._last_consumer = self._last_consumer + 1
        self._consumers[consumer._number] = consumer
        consumer._connected()
        try:
            await consumer._subscribed
        except asyncio.CancelledError:
            consumer._leave()
            raise
        return consumer

    def messages(self, queue: str, **options: Any) -> Messages:
        """The messages of a queue, for one ``async for`` loop. Await the result first to get its consumer.

        A message is acked when the loop asks for the next one. Leaving the loop closes the consumer, and the current
        message has failed unless it was settled: so ack it before a ``break``. With ``auto_ack=False`` the loop settles
        nothing. The loop ends when consumer or client is closed, and raises if the consumer cannot go on.

        :param options: those of ``consume``, except ``concurrency``
        """
        if "concurrency" in options:
            raise TypeError("a loop takes one message at a time: for concurrency, use consume")
        return Messages(self._spawn(self._subscribe(self._consumer(queue, None, **options))))

    async def receive(
        self,
        queue: str,
        *,
        max_messages: int = 1,
        wait_ms: float = 0,
        lease_ms: int = 30_000,
        subscription: str = "",
        filter: str = "",
        where: str = "",
        start: str | int | datetime = "",
        expire_after_ms: int = 0,
        mode: str = "",
    ) -> list[ReceivedMessage]:
        """Leases messages of a queue; none if none came in time. Settle each of them yourself.

        :param wait_ms: how long to wait for the first message; ``math.inf`` for no limit
        :param lease_ms: a message that is not settled within this time has failed, and comes again
        :param subscription: a durable one. Any of the further options, which are those of ``consume``, makes it
        :param mode: as for ``consume``, but not "single"
        """
        wait_ms = _number("wait_ms", wait_ms, 0, math.inf)
        fields = {
            "queue": _address(queue),
            "maxMessages": _whole("max_messages", max_messages, 1, MAX_RECEIVED),
            "leaseMs": _whole("lease_ms", lease_ms, 1, MAX_LEASE_MS),
            **self._selection(subscription, filter, where, start, expire_after_ms),
            **self._mode(mode, "shared", "keyed"),
        }
        self._supported(filter=fields["filter"])
        if self._closing:
            self._pulls.drop(_caller())
        self._check_open()
        received = await self._pulls.receive(fields, wait_ms)
        messages = [ReceivedMessage(self, {**each, "queue": fields["queue"]}) for each in received]
        if self._close_waits_for_received:
            self._pulls.hold(messages, fields["leaseMs"])
        return messages

    def _supported(self, **options: object) -> dict[str, object]:
        """Those of the options that are set. Refuses them if the server would ignore them."""
        used = {name: value for name, value in options.items() if value}
        if used and not self._features & _SUBSCRIPTION_OPTIONS:
            raise _unsupported(", ".join(used))
        return used

    async def close(self, timeout: float | None = _USUAL_TIMEOUT_S) -> None:
        """Lets handlers finish what they have begun, waits for the outcome of each publish, and leaves.

        What has no outcome after the timeout (in seconds, None for none) fails. Called by a handler or in a loop, it
        returns at once: the client closes when that message is finished, and the timeout begins then. That holds only
        for their own task or thread: through another task, as ``wait_for`` may make one, they wait until the timeout.
        The default timeout does not count the time in which the server holds publishes back.
        """
        timeout = self._closing_time(timeout)
        self._pulls.drop(_caller())
        await self._close(timeout)

    def _closing_time(self, timeout: float | None) -> float:
        """A caller that gives a timeout expects to wait, and gets no warning."""
        if isinstance(timeout, _Usual):
            return timeout
        seconds = _close_timeout(timeout)
        self._warns_of_close = False
        return seconds

    async def _close(self, timeout: float, interrupts: bool = False) -> bool:
        """Returns whether the client is closed. It is not if it waits for a message of the caller.

        :param interrupts: whether the caller is a signal handler, whose thread may be the one that settles by hand
        """
        if self._closing is None:
            self._close_timeout = timeout
            self._closing = self._spawn(self._leave())
            self._pulls.stop_receives()
            for consumer in [*self._consumers.values()]:
                consumer._begin_close()
        if own := _held_by(_caller(), self._consumers.values()):
            own._after.append(self._start_close_timer)
            return False
        if self._pulls.held_by(_caller()):
            late = self._loop.create_future()
            self._finish_for_handler(self._close_timeout, late)
            await asyncio.wait([self._when(lambda each: each.is_idle()), late], return_when=asyncio.FIRST_COMPLETED)
            _finish(late)
            return False
        self._start_close_timer()
        if interrupts and any(consumer._settles_later() for consumer in self._consumers.values()):
            return False
        await self._await_close(self._closing, [*self._consumers.values()])
        return True

    async def _await_close(self, closed: asyncio.Future, consumers: list[Consumer]) -> None:
        """Nothing tells a long job from one that waits for ``close`` through another task, and so for itself."""
        await asyncio.wait([closed], timeout=SLOW_CLOSE_S)
        if not closed.done() and self._warns_of_close and any(consumer._running for consumer in consumers):
            self._warns_of_close = False
            log.warning(
                "close() has waited %s s for a handler or the body of a loop. Unless the job is that long: call close()"
                " there directly, and not through wait_for, gather, or another task or thread",
                SLOW_CLOSE_S,
            )
        await asyncio.wait([closed])

    def _start_close_timer(self) -> None:
        self._limit_close(self._close_timeout)

    def _limit_close(self, timeout: float) -> None:
        if timeout < math.inf and not self._ended:
            late = self._close_expired
            self._patience.finish_after(timeout, late, self._owes_outcomes, lambda: self._close_progress_s)
            self._finish_for_handler(timeout, self._handlers_expired)

    def _finish_for_handler(self, timeout: float, late: asyncio.Future) -> None:
        """Times the part of a ``close`` in which the program still has messages."""
        if timeout < math.inf and not self._ended:
            max_hold_s = (_MAX_HANDLER_TIMEOUTS - 1) * timeout
            self._patience.finish_after(timeout, late, self._owes_outcomes, max_hold_s=max_hold_s)

    def _owes_outcomes(self) -> bool:
        """Whether ``close`` waits for something that the server can hold back. Endless publishing must not keep it."""
        last = math.inf if self._close_order is None else self._close_order
        lines = [each.waiting.values() for each in [*self._routers.values(), *self._producers.values()]]
        lines += [line for each in self._producers.values() for line in (each.sent.values(), each.again)]
        owed = (item.order <= last and not item.done.done() for line in lines for item in line)
        return bool(self._pulls.settling) or any(owed)

    def _drop_callers_messages(self) -> None:
        """The caller is through with this client, so it will not come back to its loops and received messages."""
        caller = _caller()
        self._pulls.drop(caller)
        for consumer in [*self._consumers.values()]:
            current = consumer._current
            if current and (current._owner is caller or not _is_alive(current._owner)):
                consumer._leave()

    async def _leave(self):
        if self._ended:
            return
        work = self._spawn(self._finish_work())
        await asyncio.wait([work, self._close_expired], return_when=asyncio.FIRST_COMPLETED)
        work.cancel()  # What has no outcome fails.
        if self._socket:
            self._left = self._loop.create_future()
            for producer in self._producers.values():
                producer.leave()
            self._send({"op": "close"})
            await asyncio.wait([self._left], timeout=CLOSE_TIMEOUT_S)
        self._end(_closed_error())

    async def _finish_work(self):
        for consumer in [*self._consumers.values()]:
            await asyncio.wait([consumer._closed, self._handlers_expired], return_when=asyncio.FIRST_COMPLETED)
        while self._pulls.in_hand() and not self._ended and not self._handlers_expired.done():
            await asyncio.sleep(POLL_S)
        self._close_order = self._last_order
        await self._when(lambda each: each.is_idle())
        if self._pulls.settling:
            await asyncio.wait(self._pulls.settling)

    # The connection

    async def _start(self):
        failure = await self._try_each(len(self._urls))
        if failure:
            self._end(failure)
            raise failure
        self._watch_loop(time.monotonic())

    def _watch_loop(self, due_s: float) -> None:
        """Warns if the event loop stood still for so long that it missed a heartbeat."""
        late_s = time.monotonic() - due_s
        if late_s > self._heartbeat_s:
            self._stall_warning = (
                f"the event loop was blocked for {late_s:.1f} s, so the client answered no heartbeats. After"
                f" {2.5 * self._heartbeat_s:g} s the server ends the connection and delivers its messages again. Make a"
                " handler that blocks or computes a plain function (def), which runs in a thread, or await"
                " asyncio.to_thread in it. Run code that holds the GIL in a ProcessPoolExecutor"
            )
            log.warning("%s", self._stall_warning)
        elif late_s < self._heartbeat_s / 4:
            self._stall_warning = ""
        pause_s = self._heartbeat_s / 4
        next_s = time.monotonic() + pause_s
        if not self._ended:
            self._later(pause_s, lambda: self._watch_loop(next_s))

    async def _current_key(self) -> object:
        async def ask() -> object:
            try:
                key = self._key()
                return await key if inspect.isawaitable(key) else key
            except BaseException as error:
                if self._ends_program(error):
                    raise
                return SluiceError("UNAVAILABLE", f"the function given as key raised {_describe(error)}")

        if not callable(self._key):
            return self._key
        asked = self._spawn(ask())
        await asyncio.wait([asked], timeout=CONNECT_TIMEOUT_S)
        if asked.cancel():
            raise SluiceError("UNAVAILABLE", f"the function given as key did not return in {CONNECT_TIMEOUT_S} s")
        if isinstance(asked.result(), SluiceError):
            raise asked.result()
        return asked.result()

    async def _try_each(self, count):
        """Tries so many addresses, each once. Returns the last failure if none takes this client."""
        before = self._socket
        failure = None
        for _ in range(count):
            if self._socket is before and not _is_final(failure):
                failure = await self._open()
        return failure

    async def _open(self):
        """Tries the next address: the WebSocket, ``connect``, and its answer. Returns the failure, if it is one."""
        url = self._urls[self._next_url]
        before = self._socket
        socket = None
        try:
            key = _text("the result of key", await self._current_key(), MAX_LOGIN_BYTES)
            socket, answer = await asyncio.wait_for(self._greet(url, key, before), CONNECT_TIMEOUT_S)
            if answer["op"] != "connected":
                raise _error_of(answer)
            if self._ended or (self._socket and self._socket is not before):
                raise self._ended or SluiceError("UNAVAILABLE", "another connection was faster")
        except Exception as error:
            self._next_url = (self._next_url + 1) % len(self._urls)
            if socket:
                _abandon(socket)
            if isinstance(error, SluiceError):
                return error
            if isinstance(error, TypeError) and not self._resume_token:
                raise
            reason = str(error) or f"no answer within {CONNECT_TIMEOUT_S} s"
            hint = "is a node running there, and is this its HTTP port?"
            return SluiceError("UNAVAILABLE", f"no connection to {url}: {reason} ({hint})")
        self._connected(socket, answer)
        return None

    async def _greet(self, url, key, before):
        socket = await websockets.connect(
            url, subprotocols=[SUBPROTOCOL], max_size=None, compression=None, ping_interval=None, **self._settings
        )
        try:
            if self._socket and self._socket is not before:
                # The token is now that connection's, and the node would close it.
                raise SluiceError("UNAVAILABLE", "another connection was faster")
            hello = {"op": "connect", "tenant": self._tenant, "key": key, "client": self._name, "durability": True}
            hello["partitions"] = self._asks_for_partitions
            hello["ackOverdue"] = True
            hello["holds"] = True
            hello["activeConsumer"] = True
            hello["heartbeatMs"] = self._asked_heartbeat_ms or 0
            await socket.send(json.dumps({**hello, "resumeToken": self._resume_token}))
            return socket, json.loads(await socket.recv())
        except BaseException:
            _abandon(socket)
            raise

    def _connected(self, socket, answer):
        self._disconnect()
        self._socket = socket
        self._resume_token = answer["resumeToken"]
        self._heartbeat_s = answer["heartbeatMs"] / 1000
        self._max_text_bytes = answer["maxTextBytes"]
        self._features = answer.get("features", 0)
        self._can_set_prefetch = answer.get("setPrefetch", False)
        self._silent_ticks = 0
        self._outbox = asyncio.Queue()
        self._spawn(self._write(socket, self._outbox))
        self._spawn(self._read(socket))
        self._watch()
        self._asks_for_partitions &= bool(self._features & _PARTITIONS)
        # The server tells the partitions of a group when its plain name is opened.
        for router in self._routers.values():
            if router.layouts:
                self._producer_of(router.group)
        for producer in self._producers.values():
            producer.open()
        for consumer in [*self._consumers.values()]:
            consumer._connected()
        self._requests.open()
        self._on_state_change("connected")

    async def _write(self, socket, outbox):
        try:
            while (text := await outbox.get()) is not None:
                await socket.send(text)
        except websockets.ConnectionClosed:
            pass  # The reader tells.

    async def _read(self, socket):
        reason = "the connection was closed"
        try:
            async for text in socket:
                if self._socket is not socket:
                    return
                self._silent_ticks = 0
                try:
                    self._received(json.loads(text))
                except Exception as error:
                    self._on_error(error)
        except websockets.ConnectionClosed as closed:
            reason = str(closed)
        except asyncio.CancelledError:
            # The program cancels all tasks, as asyncio.run does at its end. Nothing could answer a ``close`` now.
            if self._socket is socket:
                self._end(_closed_error())
            raise
        if self._socket is socket:
            self._lost(reason)

    def _watch(self):
        def tick():
            if self._silent_ticks >= MAX_SILENT_TICKS:
                self._next_url = (self._next_url + 1) % len(self._urls)
                self._lost("the server does not answer")
                return
            if self._silent_ticks > 0:
                self._send({"op": "heartbeat", "id": "alive"})
            self._silent_ticks += 1
            self._watch()

        self._later_here(TICK_S, tick)

    def _disconnect(self):
        """Without ``close``, so that the next connection can resume what this one had."""
        if self._socket:
            self._outbox.put_nowait(None)
            _abandon(self._socket)
            self._socket = None
            self._consumers_by_handle.clear()
            self._requests.disconnected()
            self._patience.disconnected()
            self._pulls.disconnected()
            for producer in self._producers.values():
                producer.disconnected()
            for consumer in [*self._consumers.values()]:
                consumer._disconnected()

    def _lost(self, reason):
        self._disconnect()
        if self._left:
            _finish(self._left)
        else:
            self._on_state_change("reconnecting")
            self._on_error(SluiceError("UNAVAILABLE", "; ".join(filter(None, [reason, self._stall_warning]))))
            self._spawn(self._reconnect())

    async def _reconnect(self):
        failures = 0
        while not self._socket and not self._ended:
            error = await self._open()
            if not error or self._socket or self._ended:
                return
            self._on_error(error)
            if _is_final(error):
                self._end(error)
                return
            await asyncio.sleep(_backoff_s(min(failures, 4), error))
            failures += 1

    async def _go_away(self, message):
        """The node stops or cannot serve: tries the others, and stays if none takes this client."""
        self._on_error(SluiceError(message["code"], f"the server asks to connect elsewhere: {message['message']}"))
        self._next_url = (self._next_url + 1) % len(self._urls)
        # A single address may be that of a load balancer.
        await self._try_each(max(len(self._urls) - 1, 1 if message.get("endpoints") else 0))

    def _end(self, reason):
        if self._ended:
            return
        self._ended = reason
        self._disconnect()
        self._requests.fail_all(reason)
        self._deferrals.end()
        if self._left:
            _finish(self._left)
        for timer in self._timers:
            timer.cancel()
        for each in [*self._routers.values(), *self._producers.values()]:
            each.end(reason)
        for consumer in [*self._consumers.values()]:
            consumer._end(reason)
        self._progress()
        self._on_state_change("closed")

    def _send(self, message):
        if self._socket:
            self._outbox.put_nowait(message if isinstance(message, str) else json.dumps(message))

    def _received(self, message):
        # Ids are "publish GROUP SEQUENCE", "open GROUP", "subscribe NUMBER" and "pull NUMBER".
        self._patience.heard(message)
        if "warnings" in message:
            self._log_warnings(message["warnings"])
        op = message["op"]
        request, name, number = (str(message.get("id", "")).split(" ") + ["", ""])[:3]
        error = _error_of(message) if "code" in message else None
        producer = self._producers.get(message.get("group", name))
        consumer = self._consumers_by_handle.get(message.get("consumer"))
        if request == "subscribe":
            consumer = self._consumers.get(int(name))
        if op == "confirm" and producer:
            producer.confirmed(int(number), message.get("outcome"))
        elif op == "reject" and producer:
            producer.rejected(int(number), error, message.get("overRate") == "reject" and not self._retry_throttled)
        elif op == "producerOpened" and producer:
            producer.opened(message["lastSeq"])
        elif op == "producerClosed" and producer:
            producer.closed(error)
        elif op == "partitions":
            self._told_partitions(message)
        elif op == "subscribed" and consumer:
            consumer._accepted(message)
        elif op == "deliver" and consumer:
            consumer._delivered(message)
        elif op == "settled" and consumer:
            consumer._applied(message["frames"])
        elif op == "ackOverdue" and consumer:
            consumer._overdue(message["tag"])
        elif op == "activeChanged" and consumer:
            consumer._set_active(message["active"])
        elif op == "unsubscribed" and consumer:
            consumer._unsubscribed(error)
        elif op == "replied" or request == "replies":
            self._requests.received(message)
        elif request == "pull":
            self._pulls.answered(message)
        elif op == "durability":
            self._durabilities[message["group"]] = message["durability"]
        elif op == "throttled":
            self._on_throttled({field: value for field, value in message.items() if field != "op"})
        elif op == "goaway":
            self._spawn(self._go_away(message))
        elif op == "closed" and self._left:
            _finish(self._left)
        elif op == "error" and request == "publish" and producer:
            producer.malformed(int(number), error)
        elif op == "error" and request == "open" and producer:
            producer.refused(error)
        elif op == "error" and request == "subscribe" and consumer:
            consumer._refused(error)
        elif op == "error":
            self._on_error(error)

    def _log_warnings(self, warnings: list[str]) -> None:
        """Logs each warning of the server once, since it repeats them with each request."""
        for warning in warnings:
            if warning not in self._logged_warnings:
                self._logged_warnings.add(warning)
                log.warning("%s", warning)

    def _spawn(self, coroutine):
        task = self._loop.create_task(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        return task

    def _later(self, seconds, task):
        def run():
            self._timers.discard(timer)
            task()

        timer = self._loop.call_later(seconds, run)
        self._timers.add(timer)

    def _later_here(self, seconds, task):
        """Runs the task unless the connection is another one by then."""
        socket = self._socket
        self._later(seconds, lambda: task() if self._socket is socket else None)


class _Patience:
    """Times waits. A usual one ends when its whole timeout has passed without progress, and without a hold."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.held_until_s = -math.inf
        self.reason = ""

    def heard(self, message: dict) -> None:
        """A refusal is a hold if it names a rate. Others, as for a full disk, may never pass."""
        if message["op"] == "held" or (message["op"] == "throttled" and message["waitMs"] > 0):
            wait_ms = 0 if self.client._features & _HOLDS else message.get("waitMs", 0)
            self.held(message["limit"], message["scope"], wait_ms)
        elif message.get("retryAfterMs") and (rate := re.search(r"limit '(\w+\.\w*erSecond)'", message["message"])):
            self.held(rate[1], "", message["retryAfterMs"])

    def held(self, limit: str, scope: str, wait_ms: float) -> None:
        if not limit.startswith("deliver"):
            owner = f" of the {scope.replace(':', ' ')}" if scope else ""
            self.reason = f"the limit {limit}{owner}" if "." in limit else f"the server's {limit}"
            self.held_until_s = max(self.held_until_s, time.monotonic() + wait_ms / 1000 + _HELD_S)

    def disconnected(self) -> None:
        self.held_until_s = min(self.held_until_s, time.monotonic())

    def explain(self, within_s: float) -> str:
        """For the end of an error's text: what has held this client back within so many seconds, or an empty text."""
        was_held = self.held_until_s > time.monotonic() - within_s
        return f"; this client was held back by {self.reason}" if was_held else ""

    def finish_after(
        self,
        timeout: float,
        late: asyncio.Future,
        is_excused: Callable[[], bool] = lambda: True,
        progress_s: Callable[[], float] = lambda: -math.inf,
        max_hold_s: float = _MAX_HOLD_S,
    ) -> None:
        """Finishes the future when the time is over, unless it is done before.

        :param is_excused: whether a hold concerns this wait now
        :param progress_s: when its work last got on
        """
        began_s = held_s = time.monotonic()

        def look() -> None:
            nonlocal held_s
            now_s, since_s = time.monotonic(), began_s
            if isinstance(timeout, _Usual):
                since_s = max(began_s, progress_s())
                held_s = min(now_s, self.held_until_s) if self.held_until_s > held_s and is_excused() else held_s
            left_s = max(since_s, min(held_s, since_s + max_hold_s)) + timeout - now_s
            if left_s <= 0:
                _finish(late)
            elif not late.done():
                self.client._later(min(left_s, _HELD_S / 2), look)

        self.client._later(min(timeout, _HELD_S / 2), look)


class _Requests:
    """Requests that wait for replies. Their address ends with its connection, so published ones fail then."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.waiting: dict[int, SimpleNamespace] = {}
        self.last_number = 0
        self.address: str | None = None
        self.opening = False

    async def ask(self, publish: Callable[[str], asyncio.Future], count: int, timeout: float) -> list[Reply]:
        self.last_number = number = self.last_number + 1
        request = SimpleNamespace(publish=publish, count=count, replies=[], done=self.client._loop.create_future())
        request.stored = self.client._loop.create_future()
        self.waiting[number] = request
        try:
            if self.address:
                self.send(number, request)
            else:
                self.open()
            is_stored = not isinstance(timeout, _Usual) or await self.await_stored(request, timeout)
            await asyncio.wait_for(request.done, timeout if is_stored else 0)
        except asyncio.TimeoutError:
            if not self.address:
                raise SluiceError("UNAVAILABLE", f"the request could not be sent within {timeout} s") from None
        finally:
            del self.waiting[number]
        return request.replies

    async def await_stored(self, request: SimpleNamespace, timeout: float) -> bool:
        """Returns whether the request was stored, or has ended, in time."""
        late = self.client._loop.create_future()
        self.client._patience.finish_after(timeout, late)
        try:
            await asyncio.wait([request.stored, request.done, late], return_when=asyncio.FIRST_COMPLETED)
            return not late.done()
        finally:
            _finish(late)

    def open(self) -> None:
        if self.client._socket and not self.opening and self.waiting:
            self.opening = True
            self.client._send({"op": "openReplies", "id": "replies"})

    def send(self, number: int, request: SimpleNamespace) -> None:
        try:
            published = request.publish(f"{self.address}.{number}")
        except (SluiceError, TypeError, ValueError) as error:
            _fail(request.done, error)
        else:
            published.add_done_callback(lambda done: done.exception() and _fail(request.done, done.exception()))
            published.add_done_callback(lambda _: _finish(request.stored))

    def received(self, message: dict) -> None:
        if message["op"] == "error":
            self.fail_all(_error_of(message))
        elif message["op"] == "repliesOpened":
            self.address = message["address"]
            for number, request in self.waiting.items():
                self.send(number, request)
        elif (request := self.waiting.get(message["number"])) and not request.done.done():
            request.replies.append(Reply(message))
            if len(request.replies) >= request.count:
                _finish(request.done)

    def disconnected(self) -> None:
        if self.address:
            self.fail_all(SluiceError("UNAVAILABLE", "the connection ended first; the request may have been handled"))
        self.address = None
        self.opening = False

    def fail_all(self, error: SluiceError) -> None:
        self.opening = False
        for request in self.waiting.values():
            _fail(request.done, error)


class _Pulls:
    """Pull receives and their settlements. Both belong to no connection, so they are repeated over the next one."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.waiting: dict[str, asyncio.Future] = {}
        self.settling: set[asyncio.Task] = set()
        self.last_number = 0
        # Ids of the receives among the requests that wait.
        self.receives: set[str] = set()
        # Receipt: unsettled message. One that the program has dropped cannot be settled, so ``close`` ignores it.
        self.held: weakref.WeakValueDictionary[str, ReceivedMessage] = weakref.WeakValueDictionary()

    def hold(self, messages: list[ReceivedMessage], lease_ms: int) -> None:
        for message in messages:
            message._owner = _caller()
            message._leased_until_s = time.monotonic() + lease_ms / 1000
            self.held[message.receipt] = message

    def in_hand(self) -> list[ReceivedMessage]:
        now_s = time.monotonic()
        return [each for each in self.held.values() if each._leased_until_s > now_s and _is_alive(each._owner)]

    def held_by(self, owner: object) -> bool:
        return any(message._owner is owner for message in self.in_hand())

    def drop(self, owner: object) -> None:
        """``close`` does not wait for this owner's messages. They stay leased."""
        for message in [*self.held.values()]:
            if message._owner is owner:
                del self.held[message.receipt]

    def keep_until(self, receipts: list[str], outcome: asyncio.Future) -> None:
        """Keeps the leases of what a transaction acks until its outcome, since it may wait for a rate."""
        until_s = time.monotonic() + _MAX_HOLD_S

        def keep() -> None:
            if not outcome.done() and time.monotonic() < until_s:
                if self.client._features & _HOLDS:
                    fields = {"action": "keep", "delayMs": _KEEP_MS, "receipts": receipts}
                    self.client._send({"op": "settleReceipts", "id": "pull 0", **fields})
                self.client._later(_KEEP_EVERY_S, keep)

        self.client._later(_FIRST_KEEP_S, keep)

    def settled(self, receipts: Iterable[str]) -> None:
        for receipt in receipts:
            self.held.pop(receipt, None)

    def stop_receives(self) -> None:
        for name in self.receives:
            if not self.waiting[name].done():
                self.client._send({"op": "cancelReceive", "id": name})
                self.waiting[name].set_exception(_closed_error())

    async def receive(self, fields: dict, wait_ms: float) -> list[dict]:
        until_s = time.monotonic() + wait_ms / 1000
        while True:
            messages = await self.retry(lambda: self.receive_once(fields, until_s), until_s, receives=True)
            if messages or time.monotonic() >= until_s:
                return messages

    async def receive_once(self, fields: dict, until_s: float) -> list[dict]:
        """A lease begins at the server, so an answer that took longer than the lease may hold messages of others."""
        self.client._check_open()
        sent_s = time.monotonic()
        within_s = max(fields["leaseMs"] / 1000, LEAST_ANSWER_S)
        wait_s = max(0, min(until_s - sent_s, MAX_WAIT_S, within_s * 0.75))
        answer = await self.ask({"op": "receive", **fields, "waitMs": math.ceil(wait_s * 1000)})
        if answer["messages"] and time.monotonic() - sent_s >= within_s:
            self.release(answer)
            raise SluiceError("UNAVAILABLE", "the answer took longer than the lease lasts: raise lease_ms")
        return answer["messages"]

    def release(self, answer: dict) -> None:
        if receipts := [message["receipt"] for message in answer.get("messages", ()) if "receipt" in message]:
            self.client._send({"op": "settleReceipts", "id": "pull 0", "action": "release", "receipts": receipts})

    def settle(self, fields: dict) -> asyncio.Task:
        async def outcome() -> bool:
            answer = await self.retry(lambda: self.ask({"op": "settleReceipts", **fields}), time.monotonic())
            if answer["states"] == ["invalid"]:
                raise SluiceError("FORBIDDEN", "the receipt is not valid: check that the key may consume its queue")
            return answer["states"] == ["done"]

        if message := self.held.get(fields["receipts"][0]):
            message._leased_until_s = time.monotonic() + fields["delayMs"] / 1000 if fields["action"] == "extend" else 0
        task = asyncio.create_task(outcome())
        self.settling.add(task)
        task.add_done_callback(self.settling.discard)
        return task

    async def retry(self, attempt: Callable[[], Awaitable], until_s: float, receives: bool = False) -> Any:
        """Repeats an attempt whose failure may pass, until some time after ``until_s``.

        A settlement outlasts throttling.
        """
        failures, last_s = 0, until_s + _MAX_HOLD_S
        while True:
            try:
                return await attempt()
            except SluiceError as error:
                if error.code == "THROTTLED" and not receives:
                    until_s = min(time.monotonic(), last_s)
                stopped = self.client._ended or (receives and self.client._closing)
                if stopped or not error.retryable or time.monotonic() > until_s + CONNECT_TIMEOUT_S:
                    raise self.client._ended or error from None
                await asyncio.sleep(_backoff_s(min(failures, 4), error))
                failures += 1

    async def ask(self, request: dict) -> dict:
        self.last_number += 1
        name = f"pull {self.last_number}"
        self.client._send({**request, "id": name})
        self.waiting[name] = answer = self.client._loop.create_future()
        if request["op"] == "receive":
            self.receives.add(name)
        if not self.client._socket:
            self.disconnected()
        try:
            return await answer
        except asyncio.CancelledError:
            if answer.cancelled():
                self.client._send({"op": "cancelReceive", "id": name})
            elif not answer.exception():
                self.release(answer.result())
            raise
        finally:
            del self.waiting[name]
            self.receives.discard(name)

    def answered(self, answer: dict) -> None:
        asked = self.waiting.get(answer["id"])
        if asked is None or asked.done():
            self.release(answer)
        elif answer["op"] == "error":
            asked.set_exception(_error_of(answer))
        else:
            asked.set_result(answer)

    def disconnected(self) -> None:
        for asked in self.waiting.values():
            _fail(asked, SluiceError("UNAVAILABLE", "there is no connection to a server"))


class _Deferrals:
    """Scheduled and prepared messages. A repeated decision gets the outcome of the first, so repeats are safe."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.checking: set[asyncio.Task] = set()

    def require_support(self, op: str) -> None:
        if not self.client._features & _DEFERRED_MESSAGES:
            raise _unsupported("scheduled and prepared messages")
        if op in _SCHEDULE_OPS and not self.client._features & _SCHEDULES:
            raise _unsupported("replaced and repeating schedules")

    async def publish(self, request: dict, queue: str, body: Any, id: object, partition: object, options: dict) -> str:
        message_id = secrets.token_hex(16) if id is None else _deferral_name("id", id)
        await self.send(request, queue, body, message_id, partition, options)
        return message_id

    async def put(self, request: dict, queue: str, body: Any, id: object, partition: object, options: dict) -> Any:
        """A confirm that the server has repeated may lack the outcome."""
        outcome = await self.send(request, queue, body, _deferral_name("id", id), partition, options)
        return outcome if isinstance(outcome, str) else "stored"

    async def send(self, request: dict, queue: str, body: Any, message_id: str, partition: Any, options: dict) -> Any:
        request = {**request, "messageId": message_id, "partition": _optional_whole("partition", partition, 0, 32_767)}
        group, fields, timeout_ms = self.client._encode(queue, body, **options)
        if "mandatory" in fields:
            raise TypeError(f"{request['op']} takes no mandatory: the message is routed only when it enters its queue")
        self.require_support(request["op"])
        return await self.client._produce(group, {**fields, **request}, timeout_ms)

    async def ask(self, request: dict, is_wanted: Callable[[], bool] = lambda: True) -> dict:
        """Repeats the request until it has a response, or the client ends. Returns {} once it is not wanted."""
        self.require_support(request["op"])
        failures = 0
        while is_wanted():
            try:
                return await self.client._pulls.ask(request)
            except SluiceError as error:
                if self.client._ended or not error.retryable:
                    raise self.client._ended or error from None
                await asyncio.sleep(_backoff_s(min(failures, 4), error))
                failures += 1
        return {}

    async def decide(self, op: str, queue: str, id: str) -> Any:
        """``close`` waits for a decision as it waits for a settlement."""
        # Each repeat has the same token, so that a late one spares a newer message with this id.
        token = secrets.randbits(48)
        request = {"op": op, "queue": _address(queue), "messageId": _deferral_name("id", id), "token": token}
        task = asyncio.create_task(self.ask(request))
        self.client._pulls.settling.add(task)
        task.add_done_callback(self.client._pulls.settling.discard)
        return (await task)["outcome"]

    async def fields_of_page(self, op: str, queue: str, after: str, max_messages: int) -> dict:
        request = {"op": op, "queue": _address(queue), "after": _text("after", after, MAX_ID_BYTES)}
        return await self.ask({**request, "maxMessages": _whole("max_messages", max_messages, 1, MAX_LISTED)})

    async def page(self, op: str, queue: str, after: str, max_messages: int) -> DeferredPage:
        page = await self.fields_of_page(op, queue, after, max_messages)
        return DeferredPage([DeferredMessage(each) for each in page["messages"]], page["next"])

    def end(self) -> None:
        for task in self.checking:
            task.cancel()


class Checker:
    """Polls for the overdue prepared messages of one owner, and decides them. It ends with its client."""

    def __init__(self, client: Client, request: dict, callback: Callable[[DeferredMessage], object]) -> None:
        self._client = client
        self._request = request
        self._callback = callback
        self._closed = False

    def close(self) -> None:
        """Starts no further callback, and returns at once. Any thread may call it.

        The verdict of a running callback is still sent, if the client is open by then.
        """
        self._closed = True

    def _is_open(self) -> bool:
        return not (self._closed or self._client._closing or self._client._ended)

    async def _start(self) -> None:
        overdue = await self._poll()
        self._client._check_open()
        checking = self._client._deferrals.checking
        task = self._client._spawn(self._run(overdue))
        checking.add(task)
        task.add_done_callback(checking.discard)

    async def _poll(self) -> list[dict]:
        return (await self._client._deferrals.ask(self._request, self._is_open)).get("messages", [])

    async def _run(self, overdue: list[dict]) -> None:
        while self._is_open():
            for fields in overdue:
                if self._is_open():
                    await self._attempt(self._decide(DeferredMessage(fields)))
            await asyncio.sleep(0 if overdue else _CHECK_POLL_S)
            overdue = await self._attempt(self._poll()) or []

    async def _attempt(self, step: Awaitable) -> Any:
        """Returns None after a failure, which it reports."""
        try:
            return await step
        except Exception as error:
            if error is not self._client._ended:
                self._client._on_error(error)
            return None

    async def _decide(self, message: DeferredMessage) -> None:
        if inspect.iscoroutinefunction(self._callback):
            verdict = self._callback(message)
        else:
            verdict = await asyncio.to_thread(self._callback, message)
        if inspect.isawaitable(verdict):
            # As a task of its own, so that a cancellation that escapes from the callback does not end this checker.
            call = asyncio.ensure_future(verdict)
            try:
                await asyncio.wait([call])
            finally:
                call.cancel()
            if call.cancelled():
                raise RuntimeError("the checker's callback was cancelled")
            verdict = call.result()
        if verdict not in ("commit", "roll_back", "unknown"):
            raise TypeError(f'the checker\'s callback must return "commit", "roll_back" or "unknown", not {verdict!r}')
        if verdict != "unknown":
            op, contrary = ("commit", "rolled-back") if verdict == "commit" else ("rollBack", "committed")
            if await self._client._deferrals.decide(op, message.queue, message.id) == contrary:
                problem = f"the verdict on message {message.id} of {message.queue} is {verdict}"
                raise SluiceError("CONFLICT", f"{problem}, but the message is {contrary} already")


class _Item:
    """A publish or a transaction without an outcome."""

    owner: _Router | _Producer

    def __init__(self, fields: dict, done: asyncio.Future, order: int) -> None:
        self.fields = fields
        self.done = done
        self.order = order
        self.bytes = 0
        self.sequence = 0
        self.router: _Router | None = None
        # Among the messages of its router.
        self.number = 0
        self.is_keyless = False


class _Router:
    """Gives each message for the plain name of one group to a producer: that of its partition, or the group's own.

    A message that has a sequence stays with its producer, which stores it once. When the way of such a message
    changes, all later messages wait here for its outcome, which keeps their order.
    """

    def __init__(self, client: Client, group: str) -> None:
        self.client = client
        self.group = group
        # GROUP/QUEUE: what the server told about its partitions.
        self.layouts: dict[str, dict] = {}
        self.was_divided = False
        # Whether the server has told the partitions since the group's producer was last asked to open.
        self.told = False
        # Queues that got results of a transaction. The server forwards those, so a direct message could overtake them.
        self.forwarded_queues: set[str] = set()
        # Partitions, as GROUP~N, for which there is no producer to be had.
        self.forwarded_partitions: set[str] = set()
        # Messages that took another way than they would now.
        self.earlier: list[_Item] = []
        self.waiting: OrderedDict[int, _Item] = OrderedDict()
        self.last_number = 0
        self.turn = 0
        self.left_in_turn = 0

    def add(self, item: _Item) -> None:
        self.last_number += 1
        item.router = item.owner = self
        item.number = self.last_number
        self.waiting[item.order] = item
        if self.note_results(item):
            self.reroute()
        self.pump()

    def note_results(self, item: _Item) -> bool:
        """Returns whether the item is a transaction that ends the direct way to a queue."""
        before = len(self.forwarded_queues)
        for result in item.fields.get("publish", ()):
            if result["queue"] in self.layouts and _partition_key(self.layouts[result["queue"]], result) is not None:
                self.forwarded_queues.add(result["queue"])
        return len(self.forwarded_queues) > before

    def learn(self, queues: list[dict]) -> None:
        layouts = {f"{self.group}/{layout['queue']}": layout for layout in queues}
        self.told = True
        if layouts != self.layouts:
            self.layouts = layouts
            self.was_divided = True
            self.forwarded_queues.intersection_update(layouts)
            self.forwarded_partitions.clear()
            self.reroute()

    def answered(self) -> None:
        """The request to open the group's producer has its answer. Before that the server tells partitions, if any."""
        if not self.told:
            self.learn([])

    def reroute(self) -> None:
        """Takes back the messages that have no sequence, and finds those that later ones must wait for."""
        producers = [*self.client._producers.values()]
        unsent = [item for each in [self, *producers] for item in each.waiting.values() if item.router is self]
        begun = [item for each in producers for item in [*each.sent.values(), *each.again] if item.router is self]
        for item in sorted(unsent, key=lambda item: item.order):
            self.take_back(item)
        for item in begun + unsent:
            self.note_results(item)
        self.earlier = [item for item in begun if self.way_of(item.fields) not in (None, item.owner.group)]

    def take_back(self, item: _Item) -> None:
        del item.owner.waiting[item.order]
        item.owner = self
        self.waiting[item.order] = item

    def pump(self) -> None:
        while self.earlier and not self.earlier[-1].owner.is_under_way(self.earlier[-1]):
            self.earlier.pop()
        while self.waiting and not self.earlier:
            _, item = self.waiting.popitem(last=False)
            way = self.way_of(item.fields)
            item.is_keyless = way is None
            way = way or self.way_in_turn(self.layouts[item.fields["queue"]]["partitions"])
            self.client._producer_of(way).add(item)

    def way_of(self, fields: dict) -> str | None:
        """The group of the producer for a message, or None if any partition will do."""
        layout = self.layouts.get(fields.get("queue", ""))
        # A scheduled or prepared message waits in the home group, whatever its partition will be.
        if not layout or fields["queue"] in self.forwarded_queues or "messageId" in fields:
            return self.group
        key = _partition_key(layout, fields)
        return None if key is None else self.way_to((_murmur2(key.encode()) & 0x7FFFFFFF) % layout["partitions"])

    def way_to(self, partition: int) -> str:
        group = f"{self.group}~{partition}"
        if len(self.client._producers) >= self.client._most_producers and group not in self.client._producers:
            self.forwarded_partitions.add(group)
        return self.group if group in self.forwarded_partitions else group

    def way_in_turn(self, count: int) -> str:
        """By chance, since a counter would fall in step with a program that alternates between queues."""
        self.left_in_turn -= 1
        last = self.client._producers.get(self.way_to(self.turn % count))
        if self.left_in_turn <= 0 or not (last and last.is_busy()):
            self.turn = secrets.randbits(30)
            self.left_in_turn = _TURN_COUNT
        for _ in range(count):
            producer = self.client._producers.get(self.way_to(self.turn % count))
            if not (producer and producer.is_stalled()):
                break
            self.turn += 1
        return self.way_to(self.turn % count)

    def is_flushed(self) -> bool:
        return not self.waiting

    is_idle = is_flushed

    def end(self, reason: BaseException) -> None:
        for item in self.waiting.values():
            _fail(item.done, reason)
        self.waiting.clear()


def _partition_key(layout: dict, fields: dict) -> str | None:
    """The text that decides the partition of a message."""
    key = fields.get("key")
    if key and not layout["orderHeader"]:
        return None if key == layout["neutralKey"] else key
    return fields.get("headers", {}).get(layout["orderHeader"] or layout["idHeader"])


def _murmur2(data: bytes) -> int:
    """MurmurHash2 with Kafka's seed."""
    factor, mask = 0x5BD1E995, 0xFFFFFFFF
    value = 0x9747B28C ^ len(data)
    whole = len(data) & ~3
    for at in range(0, whole, 4):
        word = int.from_bytes(data[at : at + 4], "little") * factor & mask
        value = (value * factor ^ (word ^ word >> 24) * factor) & mask
    if whole < len(data):
        value = (value ^ int.from_bytes(data[whole:], "little")) * factor & mask
    value = (value ^ value >> 13) * factor & mask
    return value ^ value >> 15


class _Window:
    """Bounds the bytes of all publishes without an outcome. With partitions, no producer can keep it from others."""

    def __init__(self) -> None:
        self.bytes = 0
        self.is_shared = False
        self.stalled_bytes = 0
        self.crowded_until = 0.0
        # What waits in the producers of partitions that are stalled or not open.
        self.backlog_bytes = 0
        # Producers that wait with nothing under way. They go first, so small messages cannot starve a large one.
        self.line: dict[_Producer, None] = {}

    def admits(self, producer: _Producer, size: int) -> bool:
        if not self.is_shared:
            return self.bytes == 0 or self.bytes + size <= WINDOW_BYTES
        if producer.bytes > 0:
            # It leaves as much free as it has.
            return not self.line and self.bytes + producer.bytes + size <= WINDOW_BYTES
        busy_bytes = self.bytes - self.stalled_bytes
        if self.line or (busy_bytes > 0 and busy_bytes + size > WINDOW_BYTES):
            self.line[producer] = None
        return not self.line

    def charge(self, producer: _Producer, size: int) -> None:
        producer.bytes += size
        self.bytes += size

    def leave_out(self, stalled: list[_Producer]) -> None:
        """The bytes of these producers do not keep another from having one message under way."""
        self.stalled_bytes = 0 if time.monotonic() < self.crowded_until else sum(each.bytes for each in stalled)

    def count_backlog(self, producers: Iterable[_Producer]) -> None:
        self.backlog_bytes = 0
        for producer in filter(self.excuses, producers):
            for item in producer.waiting.values():
                self.queued(producer, item)

    def queued(self, producer: _Producer, item: _Item) -> None:
        if self.excuses(producer):
            self.backlog_bytes += len(str(item.fields)) + PUBLISH_OVERHEAD_BYTES

    def excuses(self, producer: Any) -> bool:
        """Whether ``ready`` passes over what waits in this producer."""
        has_room = self.is_shared and self.backlog_bytes <= _BACKLOG_BYTES
        return has_room and "~" in producer.group and (producer.state != "open" or producer.is_stalled())

    def serve_line(self) -> None:
        line, self.line = self.line, {}
        for producer in line:
            producer.pump()


class _Producer:
    """Publishes to one group or partition. Numbers the messages, so that the server stores each once."""

    def __init__(self, client, group):
        self.client = client
        self.group = group
        # Order: message that was never sent.
        self.waiting = OrderedDict()
        # Sequence: message without an outcome, in order.
        self.sent = {}
        # Messages that go before those that wait, since the server refused them for now.
        self.again = []
        # Most messages under way: one after the server refused one for now, then twice as many with each that it takes.
        self.window = client._max_in_flight
        self.paused_until = 0.0
        # What it has of the client's window.
        self.bytes = 0
        # When it began to wait for the server's next answer.
        self.since_s = time.monotonic()
        self.last_sequence = None
        # closed, opening, open, or pausing before it is opened again
        self.state = "closed"
        # Requests to open whose connection ended first: the server may still carry them out.
        self.lost_opens = 0
        self.failures = 0
        self.failure = None

    def add(self, item: _Item) -> None:
        item.owner = self
        if self.failure:
            _fail(item.done, self.failure)
            return
        self.waiting[item.order] = item
        self.client._window.queued(self, item)
        if self.state == "closed":
            self.open()
        self.pump()

    def is_under_way(self, item: _Item) -> bool:
        return self.sent.get(item.sequence) is item or item in self.again

    def is_busy(self) -> bool:
        return bool(self.sent) or self.state != "open"

    def is_stalled(self) -> bool:
        return self.is_busy() and time.monotonic() - self.since_s > _STALLED_S

    def return_keyless(self) -> None:
        for item in [item for item in self.waiting.values() if item.is_keyless]:
            item.router.take_back(item)

    # Opening: the server says where the sequences stand

    def open(self):
        if self.client._socket and not self.failure:
            self.state = "opening"
            if router := self.client._routers.get(self.group):
                router.told = False
            names = {"group": self.group, "producer": self.client._producer_name}
            self.client._send({"op": "openProducer", "id": f"open {self.group}", **names})

    def disconnected(self):
        self.lost_opens += self.state == "opening"
        self.state = "closed"

    def opened(self, last_sequence):
        if router := self.client._routers.get(self.group):
            router.answered()
        self.state = "open"
        if self.last_sequence is None:
            self.last_sequence = last_sequence
        first_sent = next(iter(self.sent), self.last_sequence + 1)
        if last_sequence > self.last_sequence:
            name = self.client._producer_name
            self.end(SluiceError("ALREADY_EXISTS", f"another client used the producer name {name}"))
        elif last_sequence < first_sent - 1:
            self.last_sequence = last_sequence
            self.give_up_sent("the server has forgotten this producer")
        else:
            for sequence, item in self.sent.items():
                self.client._send(self.text(item, sequence))
        self.client._progress()

    def open_later(self, error):
        self.state = "pausing"
        wait_s = min(_backoff_s(self.failures, error), MOST_PUBLISH_PAUSE_S if error.retry_after_ms else math.inf)
        self.failures += 1
        self.client._later_here(wait_s, lambda: self.open() if self.state == "pausing" else None)

    def refused(self, error):
        client = self.client
        router = client._routers.get(self.group.partition("~")[0])
        is_direct = router and router.group != self.group
        if error.retryable or (is_direct and (self.sent or self.again) and self.failures < _MOST_REFUSALS):
            self.open_later(error)
            return
        if is_direct:
            router.forwarded_partitions.add(self.group)
            router.reroute()
        # The next publish tries again, since the operator may have changed the cause.
        del client._producers[self.group]
        self.end(error)
        if router and not is_direct:
            router.answered()
            if not router.was_divided:
                del client._routers[self.group]
            client._progress()

    def closed(self, error):
        by_itself = error.code == "ALREADY_EXISTS" and (self.client._forget_producer or self.lost_opens > 0)
        if error.retryable or by_itself:
            self.lost_opens = max(0, self.lost_opens - by_itself)
            self.open_later(error)
        else:
            self.end(error)

    # Sending

    def text(self, item, sequence):
        identity = {"producer": self.client._producer_name, "seq": sequence}
        if item.router and "queue" in item.fields:
            identity["queue"] = f"{self.group}/{item.fields['queue'].partition('/')[2]}"
        if "settle" in item.fields:
            # A consumer has another handle on each connection.
            identity["settle"] = [message._settlement() for message in item.fields["settle"]]
        return json.dumps({"op": "publish", **item.fields, "id": f"publish {self.group} {sequence}", **identity})

    def is_flushed(self):
        return not self.again and not self.waiting

    def is_idle(self) -> bool:
        """Whether the program waits for no outcome."""
        return self.is_flushed() and all(item.done.done() for item in self.sent.values())

    def pump(self):
        client = self.client
        while self.state == "open" and len(self.sent) < self.window and time.monotonic() >= self.paused_until:
            if self.is_flushed():
                return
            item = self.again[0] if self.again else next(iter(self.waiting.values()))
            # Its size from the last attempt spares encoding it for each outcome of another partition.
            if item.bytes and not client._window.admits(self, item.bytes):
                return
            sequence = self.last_sequence + 1
            text = self.text(item, sequence)
            size = len(text)  # json.dumps writes ASCII
            too_large = size > client._max_text_bytes
            item.bytes = size + PUBLISH_OVERHEAD_BYTES
            if not too_large and not client._window.admits(self, item.bytes):
                return
            if self.again:
                del self.again[0]
            else:
                del self.waiting[item.order]
            if item.done.done():
                continue
            if too_large:
                problem = f"the message has {size} bytes as JSON, the server takes {client._max_text_bytes}"
                _fail(item.done, SluiceError("TOO_LARGE", problem))
            else:
                client._window.charge(self, item.bytes)
                self.since_s = self.since_s if self.sent else time.monotonic()
                self.last_sequence = item.sequence = sequence
                self.sent[sequence] = item
                client._send(text)

    # Outcomes

    def take(self, sequences):
        """Removes what has an outcome."""
        items = [self.sent.pop(sequence) for sequence in sequences if sequence in self.sent]
        self.client._window.charge(self, -sum(item.bytes for item in items))
        self.since_s = time.monotonic()
        return items

    def confirmed(self, sequence: int, outcome: str | None = None) -> None:
        """:param outcome: of a message that replaces another one, or repeats"""
        self.failures = 0
        self.window = min(2 * self.window, self.client._max_in_flight)
        for item in self.take([sequence]):
            if item.order <= (self.client._close_order or 0):
                self.client._close_progress_s = self.since_s
            _finish(item.done, outcome or (item.number if item.router and item.router.was_divided else sequence))
        self.client._progress_soon()

    def rejected(self, sequence, error, tenant_rejects):
        """:param tenant_rejects: whether the tenant's limits ask for an error in place of a wait"""
        if error.code in ("OUT_OF_SEQUENCE", "UNKNOWN_PRODUCER", "UNAVAILABLE"):
            # The sequence is still free: all that has no outcome is sent again once the producer is open again.
            if error.retry_after_ms:
                self.client._window.crowded_until = time.monotonic() + _CROWDED_S
            if self.state == "open" and sequence in self.sent:
                self.open_later(error)
            return
        for item in self.take([sequence]):
            # A transaction that failed would count a failure for each message that it acks.
            is_publish = item.fields.get("op") != "transaction"
            final = is_publish and (tenant_rejects or item.fields.get("overRate") == "reject")
            if error.code == "THROTTLED" and not final:
                self.throttled(item, error)
            else:
                _fail(item.done, error)
        self.client._progress()

    def throttled(self, item, error):
        """Waits for the outcome of what is under way, and then as long as the server asks for, up to a limit."""
        self.send_again([item])
        self.window = 1
        if not self.sent:
            wait_s = min(_backoff_s(self.failures, error), MOST_PUBLISH_PAUSE_S)
            self.failures += 1
            until_s = self.paused_until = time.monotonic() + wait_s
            self.client._later(wait_s + 0.001, lambda: self.resume(until_s))

    def resume(self, until_s: float) -> None:
        """A timer may fire before the clock says so. It ends its pause all the same."""
        if self.paused_until == until_s:
            self.paused_until = 0.0
        self.client._progress()

    def malformed(self, sequence, error):
        """The server could not read a message. Its number is free, so it refuses what follows, which gets new ones."""
        if sequence in self.sent:
            item, *later = self.take([sent for sent in self.sent if sent >= sequence])
            _fail(item.done, error)
            self.send_again(later)
            self.last_sequence = sequence - 1
            self.open_later(error)

    def send_again(self, items):
        wanted = [item for item in items if not item.done.done()]
        self.again = sorted(self.again + wanted, key=lambda item: item.order)

    def leave(self):
        if self.state == "open":
            names = {"group": self.group, "producer": self.client._producer_name}
            self.client._send({"op": "closeProducer", **names, "forget": self.client._forget_producer})

    def give_up_sent(self, reason):
        error = SluiceError("UNAVAILABLE", f"{reason}; it is not known whether the message was stored")
        for item in self.take(list(self.sent)):
            _fail(item.done, error)

    def end(self, reason):
        self.failure = reason
        self.state = "closed"
        self.give_up_sent(reason)
        for item in [*self.again, *self.waiting.values()]:
            _fail(item.done, reason)
        self.again.clear()
        self.waiting.clear()
        self.client._progress()


class Consumer:
    """Consumes one queue, over any number of connections."""

    def __init__(self, client, queue, handler, prefetch, concurrency, auto_ack, of):
        self.queue = queue
        self._client = client
        self._number = 0
        self._auto_ack = auto_ack
        self._handler = handler
        self._prefetch = max(prefetch, concurrency)
        # What it wants of a topic.
        self._of = of
        self._on_active_change: Callable[[bool], None] = lambda active: None
        # None unless the server has told whether it is the active consumer.
        self._active: bool | None = None
        self._concurrency = concurrency
        # Messages that a handler or the loop has in hand.
        self._running: set[Message] = set()
        # While it closes: since when it waits for the program to settle messages, and the next look at them.
        self._awaiting_since_s: float | None = None
        self._next_look: asyncio.TimerHandle | None = None
        # Transactions with its messages that have no outcome. Unsubscribing could overtake them.
        self._committing: set[Message] = set()
        self._busy_keys = set()
        # Without a handler: the loop's wait for the next message, and the message that it has.
        self._asking: asyncio.Future | None = None
        self._current: Message | None = None
        self._looping = False
        self._asker: object = None
        self._failures = 0
        # What the server calls it on this connection, and what it can be resumed by on the next one.
        self._handle = None
        self._consumer_id = None
        self._was_accepted = False
        self._order_by_key = False
        self._deleting = False
        self._last_answer = None
        # Whether the server was asked to unsubscribe it.
        self._leaving = False
        self._stopped = False
        # Whether the server was asked, under this handle, to deliver no more.
        self._halted = False
        # Whether that is so until a handler is free, after a message has timed out.
        self._blocked = False
        # When the socket was last known to be read, and whether handlers wait for that now.
        self._read_s = time.monotonic()
        self._catching_up = False
        self._ended = False
        self._generation = 0
        self._subscribed = client._loop.create_future()
        self._closed = client._loop.create_future()
        self._start_over()

    def _start_over(self):
        """Tags of the last subscription mean nothing any more: what it held is delivered again."""
        self._generation += 1
        self._last_tag = 0
        # The last deliveries from several partitions. The node may end before it has logged whose tags they have.
        self._received = deque(maxlen=MAX_TOLD_DELIVERIES)
        self._buffer = []
        # Tag: message that the program can still settle, although its handler has returned.
        self._unsettled = weakref.WeakValueDictionary()
        # Tag: key, of the messages that the program has started and that are neither settled nor timed out.
        self._started: dict[int, str | None] = {}
        self._acks = []
        # Acks and nacks that the server has not reported applied.
        self._kept = deque()
        # Key: the last nack of a message with it. In a queue with order by key those behind it went back, too.
        self._returned_keys = {}
        # Whether it gives everything back, to get it again in order.
        self._renewing = False

    async def close(self) -> None:
        """Begins with no further message, and leaves once the handler is through. The rest goes back to the queue.

        Called by the handler or in the loop, it returns at once: the consumer leaves when that message is finished.
        With ``auto_ack=False`` it waits up to 30 s for the messages that the program still has to settle.
        """
        self._begin_close()
        if _held_by(_caller(), [self]):
            return
        if own := _held_by(_caller(), self._client._consumers.values()):
            # Two handlers that close each other's consumer must not both wait.
            own._waits_for_close = True
            if any(message._waits_for_close for message in self._running):
                return
        await self._client._await_close(self._closed, [self])

    def _begin_close(self) -> None:
        self._stopped = True
        if self._asking and not self._auto_ack:
            _finish(self._asking)
        self._leave_when_done()

    def _settles_later(self) -> bool:
        return not self._auto_ack and bool(self._unsettled or self._running)

    def _refuse_own_wait(self, call: str) -> None:
        if _held_by(_caller(), [self]):
            raise RuntimeError(f"{call} would wait for its caller's message: call it outside the handler or the loop")

    async def close_and_delete(self) -> None:
        """As ``close``, and deletes the durable subscription. Fails if that is declared, or others use it."""
        self._client._supported(close_and_delete=True)
        self._refuse_own_wait("close_and_delete")
        self._deleting = not self._leaving
        self._begin_close()
        await self.closed()
        answer = self._last_answer or SluiceError("UNAVAILABLE", "the subscription may still exist: delete it again")
        if answer.code != "NOT_FOUND":
            raise answer

    async def closed(self) -> SluiceError | None:
        """Returns once this consumer has ended: why, unless it was closed."""
        self._refuse_own_wait("closed")
        return await asyncio.shield(self._closed)

    # Loops

    def __aiter__(self) -> AsyncIterator[Message]:
        return _Loop(self)

    def _begin_loop(self) -> None:
        if self._handler is not None or self._looping:
            raise TypeError("this consumer has had a handler or a loop: call messages() for each loop")
        self._looping = True

    async def _next(self) -> Message | None:
        """Finishes the loop's message, and waits for the next one."""
        if self._current:
            self._finish_current(self._conclude)
        # Without auto_ack the loop ends before its consumer, so that the program can settle the rest behind it.
        if not self._ended and (self._auto_ack or not self._stopped):
            self._asking = self._client._loop.create_future()
            self._asker = _caller()
            self._pump()
            try:
                await self._asking
            except asyncio.CancelledError:
                if self._current:
                    self._finish_current(Message.release)
                raise
        if not self._current and self._ended and self._closed.result() and not self._client._closing:
            raise self._closed.result()
        return self._current

    def _leave(self) -> None:
        """An iterator cannot tell ``break`` from an exception, so a loop that is left has not finished its message."""
        self._stopped = True
        if self._current:
            self._finish_current(Message.nack if self._auto_ack else self._conclude)
        self._leave_when_done()

    def _finish_current(self, decide: Callable[[Message], object]) -> None:
        message, self._current = self._current, None
        decide(message)
        self._finished(message)

    # Subscribing

    def _connected(self):
        if not self._client._socket or self._ended:
            return
        prefetch = 1 if self._stopped else self._prefetch
        request = {"id": f"subscribe {self._number}", "queue": self.queue, "prefetch": prefetch}
        if self._stopped and not self._running and not self._kept and not self._awaits_program():
            self._end()
        elif self._consumer_id:
            received = list(self._received)[-(self._client._max_text_bytes // TOLD_DELIVERY_BYTES) :]
            request.update(consumerId=self._consumer_id, lastTag=self._last_tag, received=received)
            self._client._send({"op": "resumeConsumer", **request})
        else:
            self._start_over()
            self._client._send({"op": "subscribe", **request, **self._of})

    def _accepted(self, answer):
        self._handle = answer["consumer"]
        self._consumer_id = answer["consumerId"]
        self._order_by_key = answer["orderByKey"]
        # Subscribing again after a failure must not move the subscription a second time.
        self._of.pop("seek", None)
        self._was_accepted = True
        self._failures = 0
        self._told_count = 0
        self._halted = False
        self._blocked = False
        self._client._consumers_by_handle[self._handle] = self
        self._returned_keys = {}
        self._received.clear()
        for decision in self._kept:
            self._tell(decision)
        if self._order_by_key and any(each.fields.get("outcome") in ("requeue", "release") for each in self._kept):
            # The nack took messages of its key along. It is unknown which, since the last connection ended before its
            # answer.
            self._renewing = True
            self._consumer_id = None
            self._buffer = []
        _finish(self._subscribed)
        self._pump()
        self._leave_when_done()

    def _refused(self, error):
        # For a moment the quota also counts what a connection had that was just lost.
        if error.retryable or (self._was_accepted and error.code == "QUOTA_EXCEEDED"):
            if error.code != "THROTTLED":
                self._client._on_error(error)
            self._ask_again(error)
        elif self._consumer_id:
            self._consumer_id = None
            self._connected()
        else:
            self._stop(error)

    def _ask_again(self, error):
        self._client._later_here(_backoff_s(self._failures, error), self._connected)
        self._failures += 1

    def _set_active(self, active: bool) -> None:
        if active != self._active:
            self._active = active
            self._on_active_change(active)

    def _deactivate(self) -> None:
        """Without a handle, another consumer may take over unnoticed."""
        if self._active:
            self._set_active(False)

    def _disconnected(self):
        self._handle = None
        self._leaving = False
        self._deactivate()
        self._leave_when_done()

    def _unsubscribed(self, error):
        """The answer to ``unsubscribe``, or the server's own decision."""
        asked = self._leaving
        self._last_answer = error if asked and self._deleting else None
        del self._client._consumers_by_handle[self._handle]
        self._handle = None
        self._leaving = False
        self._consumer_id = None
        self._deactivate()
        if self._stopped:
            self._end()
        elif asked:
            self._connected()
        elif error.retryable:
            self._ask_again(error)
        else:
            self._stop(error)

    # Messages

    def _delivered(self, fields):
        if fields["tag"] <= self._last_tag or self._renewing or self._leaving:
            return
        self._last_tag = fields["tag"]
        if not self._running:
            self._read_s = time.monotonic()
        if "partitionTag" in fields:
            self._received.append({name: fields.get(name, 0) for name in ("tag", "partition", "partitionTag")})
        if self._returned_keys:
            later = {key: nack for key, nack in self._returned_keys.items() if nack.number > fields["settled"]}
            self._returned_keys = later
        message = Message(self, fields)
        if message.key in self._returned_keys:
            self._release([message])
        else:
            self._buffer.append(message)
            self._pump()
            self._give_back()

    def _pump(self):
        """Begins with the next messages; with those of one key one after the other."""
        if self._blocked and self._handle and not self._stopped and self._has_room():
            self._set_blocked(False)
        # Without a connection others may get what this consumer holds.
        while self._handle and not self._renewing and not self._stopped and len(self._running) < self._concurrency:
            message = next((message for message in self._buffer if message.key not in self._busy_keys), None)
            if message is None or not self._has_room() or self._catches_up():
                return
            self._started[message._tag] = message.key
            if self._handler is None:
                message._owner = self._asker
                self._current = message
                _finish(self._asking)
            else:
                self._client._spawn(self._run(message))
            self._buffer.remove(message)
            self._running.add(message)
            if message.key is not None:
                self._busy_keys.add(message.key)

    def _has_room(self) -> bool:
        """Whether the program could start a message now."""
        takes = self._handler is not None or bool(self._asking and not self._asking.done())
        return takes and len(self._running) < self._concurrency

    def _catches_up(self) -> bool:
        """A handler may have blocked the event loop. Then acks and the server's notices go before the next one."""
        if not self._catching_up and time.monotonic() - self._read_s > UNREAD_S:
            self._catching_up = True
            self._catch_up(_CATCH_UP_STEP_COUNT)
        return self._catching_up

    def _catch_up(self, step_count: int) -> None:
        if step_count > 0:
            self._client._later(CATCH_UP_S / _CATCH_UP_STEP_COUNT, lambda: self._catch_up(step_count - 1))
        else:
            self._catching_up = False
            self._read_s = time.monotonic()
            self._pump()

    def _overdue(self, tag: int) -> None:
        """The queue's ``ackTimeoutMs`` has passed for that message. It fails only if the program has started it."""
        waiting = next((message for message in self._buffer if message._tag == tag), None)
        if self._leaving:
            return
        if not self._has_room() and not self._blocked:
            self._set_blocked(True)
        if tag in self._started:
            self._nack(tag, self._started[tag], {"outcome": "requeue"})
            self._started = {later: key for later, key in self._started.items() if later > tag}
        elif waiting and self._has_room():
            # It waits for its key. If it came back at once, that key could fill the whole prefetch.
            self._buffer.remove(waiting)
            self._nack(tag, waiting.key, {"outcome": "release", "postpone": True})
        elif waiting:
            self._flush()
            self._release(self._buffer)
            if self._order_by_key:
                self._returned_keys.update({each.key: self._kept[-1] for each in self._buffer if each.key is not None})
            self._buffer = []

    def _set_blocked(self, blocked: bool) -> None:
        self._blocked = blocked
        prefetch = 0 if blocked else self._prefetch
        self._client._send({"op": "setPrefetch", "consumer": self._handle, "prefetch": prefetch})

    async def _run(self, message):
        if self._ended:
            return
        _calling_thread.set(None)
        try:
            await self._call_handler(message)
        except BaseException as error:
            # In the next turn it is known whether a cancellation has ended the whole client.
            _call_soon(self._client._loop, self._failed, message, error)
        else:
            self._conclude(message)
            self._finished(message)

    async def _call_handler(self, message: Message) -> None:
        if inspect.iscoroutinefunction(self._handler):
            outcome = self._handler(message)
        else:
            try:
                run = contextvars.copy_context().run
                called = self._client._loop.run_in_executor(None, run, _call_in_thread, self._handler, message)
            except RuntimeError:
                # There are no more threads, as when the interpreter exits. That is not the message's fault.
                self._stopped = True
                message.release()
                raise
            outcome, error = await called
            if error is not None:
                raise _Raised(error)
        message._owner = asyncio.current_task()
        if inspect.isawaitable(outcome):
            outcome = await outcome
        if asyncio.isfuture(outcome):
            outcome = await outcome
        _check_done(outcome)

    def _conclude(self, message: Message) -> None:
        """The handler has returned, or the loop goes on."""
        if message._settled:
            return
        if not self._auto_ack:
            if message._generation == self._generation:
                self._unsettled[message._tag] = message
        elif message._needs_commit:
            message.nack()
            self._client._on_error(RuntimeError(f"a message of {self.queue} has failed, as its transaction did"))
        else:
            message.ack()

    def _failed(self, message: Message, error: BaseException) -> None:
        error = error.args[0] if isinstance(error, _Raised) else error
        message._owner = None
        message.nack(reason=_reason_of(error) if self._client._exception_reasons else None)
        if not (self._ended and isinstance(error, asyncio.CancelledError)):
            self._client._on_error(error)
        if self._client._ends_program(error):
            self._exit(error)
        self._finished(message)

    def _exit(self, error: BaseException) -> None:
        """Lets SystemExit or KeyboardInterrupt end the event loop, once the server has counted the failure."""

        def leave(_: object = None) -> None:
            timer.cancel()
            self._closed.remove_done_callback(leave)
            raise error

        self._stopped = True
        timer = self._client._loop.call_later(CLOSE_TIMEOUT_S, leave)
        self._closed.add_done_callback(leave)

    def _finished(self, message: Message) -> None:
        """Frees the message's place, once its transaction has an outcome."""
        message._owner = None
        if message._commit:
            return
        if message in self._running:
            self._running.remove(message)
            self._busy_keys.discard(message.key)
        while message._after:
            message._after.pop()()
        self._catches_up()
        self._pump()
        self._leave_when_done()

    def _settle(self, message, outcome, delay_ms=None, reason=""):
        if message._settled:
            return
        if message._generation != self._generation or self._ended or self._leaving:
            if not self._auto_ack and outcome == "ack":
                late = f"an ack came after its consumer had given the message back to {self.queue}: it comes again"
                self._client._on_error(SluiceError("CONFLICT", late))
        else:
            self._send_settlement(message, outcome, delay_ms, reason)
        self._settled(message)

    def _settled(self, message: Message) -> None:
        message._settled = True
        if message._generation == self._generation:
            self._unsettled.pop(message._tag, None)
            self._started.pop(message._tag, None)
        if message is self._current:
            self._finished(message)
        else:
            self._leave_when_done()

    def _send_settlement(self, message: Message, outcome: str, delay_ms: int | None, reason: str) -> None:
        if outcome == "ack":
            self._acks.append(message._tag)
            if len(self._acks) == 1:
                self._client._later(0, self._flush)
            elif len(self._acks) == MAX_ACKS:
                self._flush()
            return
        fields = {"outcome": outcome, **_settlement_fields(delay_ms, reason)}
        # A message that has timed out is back in its queue, and takes no others along a second time.
        self._nack(message._tag, self._started.get(message._tag), fields)

    def _nack(self, tag: int, key: str | None, fields: dict) -> None:
        self._flush()
        nack = self._decide({"op": "nack", "tags": [tag], **fields})
        if self._order_by_key and key is not None and fields["outcome"] != "discard":
            self._returned_keys[key] = nack
            self._release([other for other in self._buffer if other.key == key])
            self._buffer = [other for other in self._buffer if other.key != key]

    def _release(self, messages):
        """For messages that the program has not seen: they return to their places."""
        tags = [message._tag for message in messages]
        for at in range(0, len(tags), MAX_ACKS):
            self._decide({"op": "nack", "tags": tags[at : at + MAX_ACKS], "outcome": "release"})

    def _flush(self):
        if self._acks:
            tags, self._acks = self._acks, []
            self._decide({"op": "ack", "tags": tags})

    def _decide(self, fields):
        """Kept until it is applied, to be sent again over the next connection."""
        decision = SimpleNamespace(fields=fields, number=float("inf"))
        self._kept.append(decision)
        self._tell(decision)
        return decision

    def _tell(self, decision):
        if self._handle:
            self._halt()
            self._told_count += 1
            decision.number = self._told_count
            self._client._send({**decision.fields, "consumer": self._handle})

    def _applied(self, count):
        """The server has applied so many of the acks and nacks that it was told over this connection."""
        while self._kept and self._kept[0].number <= count:
            self._kept.popleft()

    # The end

    def _halt(self) -> None:
        """Stops the deliveries of a consumer that closes, if the server can. Else what it gives back comes again."""
        if self._stopped and self._handle and not self._halted and not self._leaving and self._client._can_set_prefetch:
            self._halted = True
            self._client._send({"op": "setPrefetch", "consumer": self._handle, "prefetch": 0})

    def _give_back(self) -> None:
        """Lets others have what waits here, except behind a message with the same key that the program has."""
        self._halt()
        if self._halted and self._handle and self._buffer and not self._leaving:
            keys = {each.key for each in (*self._running, *self._unsettled.values(), *self._committing)} - {None}
            self._flush()
            self._release([message for message in self._buffer if message.key not in keys])
            self._buffer = [message for message in self._buffer if message.key in keys]

    def _leave_when_done(self):
        if self._running or self._unsettled or self._committing:
            self._give_back()
        if self._running or self._ended or self._leaving or not (self._stopped or self._renewing):
            return
        if self._stopped and self._awaits_program():
            self._next_look = self._next_look or self._client._loop.call_later(POLL_S, self._look_again)
            return
        if self._committing:
            return
        self._flush()
        if self._handle:
            self._leaving = True
            self._client._send({"op": "unsubscribe", "consumer": self._handle, "delete": self._deleting})
        elif self._stopped and not self._client._socket and not self._kept:
            self._end()

    def _awaits_program(self) -> bool:
        """Whether to wait for settlements by hand. A client that closes has a timeout of its own."""
        self._awaiting_since_s = self._awaiting_since_s or time.monotonic()
        patient = self._client._closing or time.monotonic() < self._awaiting_since_s + CLOSING_S
        return bool(self._unsettled and patient)

    def _look_again(self) -> None:
        self._next_look = None
        self._leave_when_done()

    def _stop(self, error):
        """It cannot go on."""
        if self._was_accepted:
            self._client._on_error(error)
        self._end(error)

    def _end(self, error=None):
        self._ended = True
        self._stopped = True
        self._client._consumers.pop(self._number, None)
        self._deactivate()
        _fail(self._subscribed, error or SluiceError("UNAVAILABLE", "the consumer was closed"))
        _finish(self._closed, error)
        if self._asking:
            _finish(self._asking)


class Messages:
    """The result of ``Client.messages``: loop over it, or await it for its consumer and loop over that."""

    def __init__(self, subscribed: asyncio.Task[Consumer]) -> None:
        self._subscribed = subscribed

    def __await__(self) -> Generator[Any, None, Consumer]:
        return self._subscribed.__await__()

    def __aiter__(self) -> AsyncIterator[Message]:
        return _Loop(self._subscribed)


class _Loop:
    """The iterator of ``async for``. A generator would learn too late that its loop was left."""

    def __init__(self, source: Consumer | asyncio.Task[Consumer]) -> None:
        self.source = source
        self.consumer: Consumer | None = None
        self.left = False

    def __aiter__(self) -> _Loop:
        return self

    async def __anext__(self) -> Message:
        if self.left:
            raise StopAsyncIteration
        if not self.consumer:
            consumer = self.source if isinstance(self.source, Consumer) else await self.source
            consumer._begin_loop()
            self.consumer = consumer
        message = None
        try:
            message = await self.consumer._next()
        finally:
            if not message:
                await self.aclose()
        if not message:
            raise StopAsyncIteration
        return message

    async def aclose(self) -> None:
        self.left = True
        if self.consumer:
            self.consumer._leave()

    def __del__(self) -> None:
        # The garbage collector may run this on any thread.
        if self.consumer and not self.left:
            if current := self.consumer._current:
                current._owner = None
            _call_soon(self.consumer._client._loop, self.consumer._leave)


class _Raised(Exception):
    """Carries what a handler raised in its thread. Neither futures nor coroutines pass StopIteration on."""


class _Content:
    """What a message says, whether it was delivered or received."""

    def __init__(self, client: Client, fields: dict) -> None:
        self.queue: str = fields["queue"]
        self.key: str | None = fields.get("key")
        self.headers: dict[str, str] = fields.get("headers", {})
        self.priority: int | None = fields.get("priority")
        self.timestamp_ms: int = fields["timestampMs"]
        # 1 the first time; more says that the message may have been handled before.
        self.delivery_count: int = fields["deliveryCount"]
        # In a dead-letter queue: where it came from and why, as docs/reference/protocol.md names it.
        self.dead_letter: dict | None = fields.get("deadLetter")
        # In a stream: its place there, from 1 on.
        self.offset: int | None = fields.get("offset")
        # The partition of its queue, from 0 on. Each partition has its own offsets.
        self.partition: int = fields.get("partition", 0)
        self._fields = fields
        self._client = client
        # The thread or task that has it in hand.
        self._owner: object = None

    @property
    def last_failure(self) -> dict | None:
        """Why it last failed, here or before it became a dead letter: "reason", "timestampMs" and "consumer"."""
        try:
            failed = datetime.fromisoformat(self.headers["sluice-failure-time"].replace("Z", "+00:00"))
            return {
                "reason": self.headers["sluice-failure-reason"],
                "timestampMs": round(failed.timestamp() * 1000),
                "consumer": self.headers.get("sluice-failure-consumer", ""),
            }
        except (KeyError, ValueError, OverflowError):
            return None

    @property
    def text(self) -> str:
        return self._fields["body"] if "body" in self._fields else self.body.decode()

    @property
    def body(self) -> bytes:
        if "body" in self._fields:
            return self._fields["body"].encode()
        body = base64.b64decode(self._fields["bodyBase64"])
        return _decompress(body, self._fields["uncompressedBytes"]) if "compression" in self._fields else body

    def json(self):
        """The body, parsed as JSON."""
        return json.loads(self.text)


class _Decided:
    """Like None, but it may be awaited. A coroutine would warn if it is not, and a future belongs to one loop."""

    def __await__(self) -> Generator[Any, None, None]:
        yield from ()

    def __bool__(self) -> bool:
        return False


class Message(_Content):
    """A delivered message. With ``auto_ack`` it is acked when its handler returns without a decision.

    A decision is made by its call. You may await it, as that of a ``ReceivedMessage``, but that waits for nothing.
    """

    def __init__(self, consumer, fields):
        super().__init__(consumer._client, fields)
        self._consumer = consumer
        self._generation = consumer._generation
        self._tag = fields["tag"]
        self._settled = False
        # Its transaction, until that has an outcome.
        self._commit: asyncio.Future | None = None
        # Whether it was named in a transaction. Then only that, or the program, may ack it.
        self._needs_commit = False
        self._waits_for_close = False
        # What to call once it is finished.
        self._after: list[Callable[[], None]] = []

    def ack(self) -> Awaitable[None]:
        """It is done."""
        return self._decide("ack")

    def nack(self, delay_ms: int | None = None, *, reason: str | None = None) -> Awaitable[None]:
        """It failed, and comes again, after a number of failures as a dead letter. The reason stays with it."""
        return self._decide("requeue", _optional_whole("delay_ms", delay_ms, 0, MAX_DURATION_MS), _reason(reason))

    def discard(self, *, reason: str | None = None) -> Awaitable[None]:
        """It goes to the dead-letter queue at once."""
        return self._decide("discard", None, _reason(reason))

    def release(self) -> Awaitable[None]:
        """It was not processed, and comes again without counting as failed."""
        return self._decide("release")

    def _settlement(self) -> dict:
        current = self._generation == self._consumer._generation
        return {"consumer": (current and self._consumer._handle) or 0, "tags": [self._tag]}

    def _claim(self, commit: asyncio.Future) -> None:
        """A transaction decides about it."""
        if not self._settled:
            self._settled = True
            self._commit = commit
            self._consumer._committing.add(self)
            commit.add_done_callback(self._committed)

    def _committed(self, commit: asyncio.Future) -> None:
        self._commit = None
        if error := commit.exception():
            self._settled = False
            self._decide("release" if error.code == "CONFLICT" else "requeue")
        self._consumer._committing.discard(self)
        self._consumer._settled(self)
        if self._owner is None:
            self._consumer._finished(self)

    def _decide(self, *decision):
        self._client._on_loop(self._consumer._settle, self, *decision)
        return _Decided()

    def __repr__(self):
        return f"<Message of {self.queue}, delivery {self.delivery_count}>"


class ReceivedMessage(_Content):
    """A message of ``receive``. Its decisions mean what those of a ``Message`` mean.

    Each gives True once it is on disk: as a future, or directly with a blocking client. It gives False if the message
    was settled before, perhaps by the same call over a lost connection, or if somebody else has it by now.
    """

    def __init__(self, client: Client, fields: dict) -> None:
        super().__init__(client, fields)
        # Lets another process settle it, over HTTP or with another client.
        self.receipt: str = fields["receipt"]
        self._settle: Callable[[dict], Any] = client._pulls.settle
        self._leased_until_s = 0.0

    def ack(self) -> Any:
        return self._decide("ack")

    def nack(self, delay_ms: int | None = None, *, reason: str | None = None) -> Any:
        return self._decide("requeue", _optional_whole("delay_ms", delay_ms, 0, MAX_DURATION_MS), _reason(reason))

    def discard(self, *, reason: str | None = None) -> Any:
        return self._decide("discard", None, _reason(reason))

    def release(self) -> Any:
        return self._decide("release")

    def extend(self, lease_ms: int) -> Any:
        """Ends the lease so long from now."""
        return self._decide("extend", _whole("lease_ms", lease_ms, 0, MAX_DURATION_MS))

    def _decide(self, action: str, delay_ms: int | None = None, reason: str = "") -> Any:
        return self._settle({"action": action, "receipts": [self.receipt], **_settlement_fields(delay_ms, reason)})


class Reply:
    """An answer to a request."""

    def __init__(self, fields: dict) -> None:
        self.key: str | None = fields.get("key")
        self.headers: dict[str, str] = fields.get("headers", {})
        self._fields = fields

    text = Message.text
    body = Message.body
    json = Message.json


class DeferredMessage:
    """A scheduled or prepared message that waits outside its queue."""

    def __init__(self, fields: dict) -> None:
        self.queue: str = fields["queue"]
        self.id: str = fields["messageId"]
        self.key: str | None = fields.get("key")
        self.headers: dict[str, str] = fields.get("headers", {})
        self.priority: int | None = fields.get("priority")
        self.stored_ms: int = fields["storedMs"]
        # When it enters its queue if it is scheduled; when its owner is asked if it is prepared.
        self.due_ms: int = fields["dueMs"]
        # Of a prepared message: its owner, how often that was asked before, and whether it is no longer asked.
        self.owner: str | None = fields.get("owner")
        self.check_count: int = fields.get("checkCount", 0)
        self.parked: bool = fields.get("parked", False)
        self._fields = fields

    text = Message.text
    body = Message.body
    json = Message.json


@dataclasses.dataclass(frozen=True)
class DeferredPage:
    """A part of a list. It may have fewer messages than were requested, or none, and still not be the last."""

    messages: list[DeferredMessage]
    # Requests the next page. It is empty after the last page.
    next: str


class Schedule:
    """A repeating schedule, with the message that it sends."""

    def __init__(self, fields: dict) -> None:
        self.queue: str = fields["queue"]
        self.id: str = fields["messageId"]
        self.key: str | None = fields.get("key")
        self.headers: dict[str, str] = fields.get("headers", {})
        self.every_ms: int | None = fields.get("everyMs")
        self.cron: str | None = fields.get("cron")
        self.zone: str | None = fields.get("zone")
        self.start_ms: int | None = fields.get("startMs")
        self.stored_ms: int = fields["storedMs"]
        self.paused: bool = fields["paused"]
        # When the next occurrence is due. It is in the past while that is late, and None while the schedule is paused.
        self.due_ms: int | None = fields.get("dueMs")
        self.last_due_ms: int | None = fields.get("lastDueMs")
        self.occurrence_count: int = fields["occurrenceCount"]
        # How many due times passed while an earlier occurrence was late.
        self.skipped_count: int = fields["skippedCount"]
        self._fields = fields

    text = Message.text
    body = Message.body
    json = Message.json


@dataclasses.dataclass(frozen=True)
class SchedulePage:
    """As ``DeferredPage``, for repeating schedules."""

    schedules: list[Schedule]
    next: str


def connect_blocking(url: str | Sequence[str] = "ws://127.0.0.1:7611/ws", **options: Any) -> BlockingClient:
    """As ``connect``, for code without asyncio. Callbacks run on the client's thread, and must not block."""
    thread = _LoopThread()
    try:
        return BlockingClient(thread, thread.call(lambda: connect(url, **options)))
    except BaseException:
        thread.stop()
        thread.join()
        raise


class BlockingClient:
    """A ``Client`` whose methods wait for their results, and take the same options. Any thread may use it.

    A thread of its own serves the connection, so the application may take any time between two calls.
    """

    def __init__(self, thread: _LoopThread, client: Client) -> None:
        self._thread = thread
        self._client = client
        client._owns_loop = True
        # Otherwise the last acks of a program that does not close would be lost.
        atexit.register(self._at_exit)

    def __enter__(self) -> BlockingClient:
        return self

    def __exit__(self, *_: object) -> None:
        self._close(_USUAL_TIMEOUT_S, through=True)

    def publish(self, queue: str, body: Any, **options: Any) -> int:
        """Returns the message's number once it is on disk."""
        return self._thread.call(lambda: self._client.publish(queue, body, **options))

    def publish_nowait(self, queue: str, body: Any, **options: Any) -> concurrent.futures.Future[int]:
        """Does not wait for the confirm. In a loop that may be faster than the server, call ``ready`` too."""
        try:
            encoded = self._client._encode(queue, body, **options)
        except (ValueError, SluiceError) as error:
            refused: concurrent.futures.Future[int] = concurrent.futures.Future()
            refused.set_exception(error)
            return refused
        return self._thread.submit(lambda: self._client._produce(*encoded))

    def ready(self) -> None:
        self._thread.call(self._client.ready)

    def transaction(self, **parts: Any) -> int:
        return self._thread.call(lambda: self._client.transaction(**parts))

    def schedule(self, queue: str, body: Any, **options: Any) -> str:
        return self._thread.call(lambda: self._client.schedule(queue, body, **options))

    def replace(self, queue: str, body: Any, **options: Any) -> str:
        return self._thread.call(lambda: self._client.replace(queue, body, **options))

    def repeat(self, queue: str, body: Any, **options: Any) -> str:
        return self._thread.call(lambda: self._client.repeat(queue, body, **options))

    def make_due(self, queue: str, id: str) -> str:
        return self._thread.call(lambda: self._client.make_due(queue, id))

    def pause_schedule(self, queue: str, id: str) -> str:
        return self._thread.call(lambda: self._client.pause_schedule(queue, id))

    def resume_schedule(self, queue: str, id: str) -> str:
        return self._thread.call(lambda: self._client.resume_schedule(queue, id))

    def list_schedules(self, queue: str, **options: Any) -> SchedulePage:
        return self._thread.call(lambda: self._client.list_schedules(queue, **options))

    def prepare(self, queue: str, body: Any, **options: Any) -> str:
        return self._thread.call(lambda: self._client.prepare(queue, body, **options))

    def cancel(self, queue: str, id: str) -> str:
        return self._thread.call(lambda: self._client.cancel(queue, id))

    def commit(self, queue: str, id: str) -> str:
        return self._thread.call(lambda: self._client.commit(queue, id))

    def roll_back(self, queue: str, id: str) -> str:
        return self._thread.call(lambda: self._client.roll_back(queue, id))

    def list_scheduled(self, queue: str, **options: Any) -> DeferredPage:
        return self._thread.call(lambda: self._client.list_scheduled(queue, **options))

    def list_prepared(self, queue: str, **options: Any) -> DeferredPage:
        return self._thread.call(lambda: self._client.list_prepared(queue, **options))

    def checker(self, group: str, owner: str, callback: Callable[[DeferredMessage], object]) -> Checker:
        return self._thread.call(lambda: self._client.checker(group, owner, callback))

    def request(self, queue: str, body: Any, **options: Any) -> Reply:
        return self._thread.call(lambda: self._client.request(queue, body, **options))

    def request_many(self, queue: str, body: Any, **options: Any) -> list[Reply]:
        return self._thread.call(lambda: self._client.request_many(queue, body, **options))

    def reply(self, request: Message, body: Any, **options: Any) -> None:
        self._thread.call(lambda: self._client.reply(request, body, **options))

    def durability(self, group: str) -> str:
        return self._client.durability(group)

    def consume(self, queue: str, handler: Callable[[Message], object], **options: Any) -> BlockingConsumer:
        """Returns once it is subscribed. The handler runs on other threads, and may use this client."""
        consumer = self._thread.call(lambda: self._client.consume(queue, handler, **options))
        return BlockingConsumer(self._thread, consumer)

    def messages(self, queue: str, **options: Any) -> BlockingConsumer:
        """Subscribes, and returns the consumer for one ``for`` loop."""
        return BlockingConsumer(self._thread, self._thread.call(lambda: self._client.messages(queue, **options)))

    def receive(self, queue: str, **options: Any) -> list[ReceivedMessage]:
        messages = self._thread.call(lambda: self._client.receive(queue, **options))
        for message in messages:
            message._settle = self._settle
        return messages

    def _settle(self, fields: dict) -> bool:
        return self._thread.call(lambda: self._client._pulls.settle(fields))

    def close(self, timeout: float | None = _USUAL_TIMEOUT_S) -> None:
        """As ``Client.close``. A signal handler, a handler and a callback may call it too.

        If the caller has a message in hand, it returns first, and the client closes once that message is finished.
        """
        self._close(self._client._closing_time(timeout))

    def _close(self, timeout: float, through: bool = False) -> None:
        """:param through: whether the caller cannot come back to its messages, as it can after a signal handler"""
        client = self._client
        may_come_back = not through and threading.current_thread() is threading.main_thread()
        interrupts = may_come_back and _in_signal_handler()

        async def close() -> bool:
            if through:
                client._drop_callers_messages()
            elif not may_come_back:
                client._pulls.drop(_caller())
            try:
                return await client._close(timeout, interrupts)
            finally:
                client._closing.add_done_callback(self._closed)

        if threading.current_thread() is self._thread.thread:
            self._thread.submit(close)
        elif self._thread.call_unless_stopped(close) is not False:
            self._thread.join()

    def _at_exit(self) -> None:
        """Also cuts short a ``close`` that has returned early: no handler or loop runs any more."""
        client = self._client
        if self._thread.is_running():
            _call_soon(client._loop, client._limit_close, _Usual(CLOSE_TIMEOUT_S))
        self._close(_Usual(CLOSE_TIMEOUT_S), through=True)

    def _closed(self, _: object) -> None:
        self._thread.stop()
        atexit.unregister(self._at_exit)


class BlockingConsumer:
    """A ``Consumer`` whose methods wait for their results."""

    def __init__(self, thread: _LoopThread, consumer: Consumer) -> None:
        self.queue: str = consumer.queue
        self._thread = thread
        self._consumer = consumer

    def __iter__(self) -> Iterator[Message]:
        self._consumer._begin_loop()
        try:
            while message := self._thread.call_unless_stopped(self._consumer._next):
                yield message
        finally:
            # The garbage collector may run this, on any thread, so it must not wait.
            if self._thread.is_running():
                self._thread.submit(self._consumer._leave)

    def close(self) -> None:
        if threading.current_thread() is self._thread.thread or (not self._consumer._auto_ack and _in_signal_handler()):
            self._thread.submit(self._consumer._begin_close)
        else:
            self._thread.call_unless_stopped(self._consumer.close)

    def close_and_delete(self) -> None:
        self._thread.call(self._consumer.close_and_delete)

    def closed(self) -> SluiceError | None:
        """Waits until this consumer has ended, and returns why, unless it was closed."""
        return self._thread.call_unless_stopped(self._consumer.closed)


class _LoopThread:
    """An event loop on a thread of its own. Each task gets an outcome, also when the loop stops first.

    ``call`` takes no lock: a signal handler may interrupt it anywhere, and then wait for the loop.
    """

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        # The usual pool has a few threads for each core, which would bound the concurrency of handlers.
        self.loop.set_default_executor(concurrent.futures.ThreadPoolExecutor(MAX_HANDLER_THREADS, "sluice-handler"))
        self.process_id = os.getpid()
        self.stopped = False
        # For each task without an outcome, the function that takes its result and its error.
        self.pending: dict[object, Callable[[Any, BaseException | None], None]] = {}
        self.thread = threading.Thread(target=self.run, name="sluice", daemon=True)
        self.thread.start()

    def run(self) -> None:
        while not self.stopped:
            try:
                self.loop.run_forever()
            except (SystemExit, KeyboardInterrupt) as error:
                log.error("a task on the client's thread raised %s", _describe(error), exc_info=error)
        try:
            # A first turn lets what has just ended pass its outcome on.
            self.loop.run_until_complete(asyncio.sleep(0))
            if tasks := asyncio.all_tasks(self.loop):
                for task in tasks:
                    task.cancel()
                self.loop.run_until_complete(asyncio.wait(tasks, timeout=CLOSE_TIMEOUT_S))
            self.loop.run_until_complete(self.loop.shutdown_asyncgens())
        finally:
            self.loop.close()
            for token in self.pending.copy():
                self.deliver(token, None, _closed_error())

    def is_running(self) -> bool:
        return not self.stopped and self.process_id == os.getpid()

    def deliver(self, token: object, result: Any, error: BaseException | None) -> None:
        if take := self.pending.pop(token, None):
            take(result, error)

    def start(self, task: Callable[[], Any], take: Callable[[Any, BaseException | None], None]) -> Callable[[], None]:
        """Runs the task on the loop, and gives its outcome to ``take``. Returns a function that cancels it."""
        if self.process_id != os.getpid():
            raise RuntimeError("this client belongs to the parent process: connect after the fork")
        caller, token, started = threading.current_thread(), object(), []

        async def outcome() -> None:
            _calling_thread.set(caller)
            try:
                result = task()
                result = await result if inspect.isawaitable(result) else result
            except asyncio.CancelledError:
                self.deliver(token, None, _closed_error())
            except Exception as error:
                self.deliver(token, None, error)
            else:
                self.deliver(token, result, None)

        def cancel() -> None:
            if self.pending.pop(token, None):
                _call_soon(self.loop, lambda: started and started[0].cancel())

        self.pending[token] = take
        if self.stopped:
            self.deliver(token, None, _closed_error())
        else:
            _call_soon(self.loop, lambda: self.stopped or started.append(self.loop.create_task(outcome())))
        return cancel

    def submit(self, task: Callable[[], Any]) -> concurrent.futures.Future:
        future: concurrent.futures.Future = concurrent.futures.Future()

        def take(result: Any, error: BaseException | None) -> None:
            with contextlib.suppress(concurrent.futures.InvalidStateError):  # It was cancelled.
                future.set_result(result) if error is None else future.set_exception(error)

        def finished(_: object) -> None:
            if future.cancelled():
                cancel()
                future.set_running_or_notify_cancel()

        future.add_done_callback(finished)
        cancel = self.start(task, take)
        return future

    def call(self, task: Callable[[], Any]) -> Any:
        if threading.current_thread() is self.thread:
            raise RuntimeError("a callback or async handler cannot wait for its own client: use another thread")
        outcomes: SimpleQueue = SimpleQueue()
        cancel = self.start(task, lambda *outcome: outcomes.put(outcome))
        try:
            result, error = outcomes.get()
        finally:
            cancel()  # After Ctrl-C.
        if error is not None:
            raise error
        return result

    def call_unless_stopped(self, task: Callable[[], Any]) -> Any:
        try:
            return self.call(task) if self.is_running() else None
        except SluiceError:
            if self.is_running():
                raise
            return None

    def stop(self) -> None:
        def stop_loop() -> None:
            if not self.stopped:
                self.stopped = True
                self.loop.stop()

        _call_soon(self.loop, stop_loop)

    def join(self) -> None:
        if self.process_id == os.getpid():
            self.thread.join(2 * CLOSE_TIMEOUT_S)


# Who has a message in hand


def _caller() -> object:
    return _calling_thread.get() or asyncio.current_task()


def _in_signal_handler() -> bool:
    """Python gives a signal handler the frame that it interrupts as its last argument."""
    frame = inspect.currentframe()
    while frame and frame.f_back:
        names, rest, _, values = inspect.getargvalues(frame)
        more = values.get(rest)
        arguments = [*map(values.get, names), *(more if isinstance(more, tuple) else ())]
        frame = frame.f_back
        if any(argument is frame for argument in arguments):
            return True
    return False


def _is_alive(owner: Any) -> bool:
    return owner is not None and (owner.is_alive() if isinstance(owner, threading.Thread) else not owner.done())


def _held_by(owner: object, consumers: Iterable[Consumer]) -> Message | None:
    return next((message for consumer in consumers for message in consumer._running if message._owner is owner), None)


def _call_in_thread(handler: Callable[[Message], object], message: Message) -> tuple[object, BaseException | None]:
    message._owner = threading.current_thread()
    try:
        return handler(message), None
    except BaseException as error:
        return None, error


def _check_done(outcome: object) -> None:
    """Refuses the result of a handler if it is work that never ran."""
    if inspect.iscoroutine(outcome):
        outcome.close()
        raise TypeError(f"the handler returned the coroutine {outcome.__qualname__}, which never ran: await it")
    if inspect.isgenerator(outcome) or inspect.isasyncgen(outcome):
        raise TypeError("the handler returned a generator, whose code never ran: remove yield from the handler")
    if inspect.iscoroutinefunction(outcome) or inspect.iscoroutinefunction(type(outcome).__call__):
        raise TypeError("the handler returned an async function, which never ran: call and await it")


# Arguments. Each function checks one and returns an immutable copy. Errors quote no text, which may be a secret.


def _wrong_type(name: str, value: object, takes: str) -> TypeError:
    return TypeError(f"{name} must be {takes}, not {'None' if value is None else type(value).__name__}")


def _check_handler(handler: object) -> None:
    if not callable(handler):
        raise _wrong_type("handler", handler, "a function that takes a message")
    try:
        signature = inspect.signature(handler, follow_wrapped=False)
    except (TypeError, ValueError):
        return  # Some built-in functions have none.
    try:
        signature.bind(None)
    except TypeError as error:
        raise TypeError(f"handler must take the message as its one argument: {error}") from None


def _text(name: str, value: object, most_bytes: float, takes: str = "a str") -> str:
    if not isinstance(value, str):
        raise _wrong_type(name, value, takes)
    try:
        size = len(value) if value.isascii() else len(str.encode(value))
    except UnicodeEncodeError:
        raise WrongValue(f"{name} must be text that UTF-8 can encode, but has half a surrogate pair") from None
    if size > most_bytes:
        raise WrongValue(f"{name} must have at most {most_bytes} bytes, not {size}")
    return str.__str__(value)


def _reason(value: object) -> str:
    """The server truncates a reason and replaces what is not text, so neither is a mistake."""
    if value is not None and not isinstance(value, str):
        raise _wrong_type("reason", value, "a str")
    return str.encode(value or "", errors="replace")[:_MAX_REASON_BYTES].decode(errors="ignore")


def _reason_of(error: BaseException) -> str:
    """The type and the message of an exception, as the last line of a traceback has them."""
    kind = type(error)
    name = ("" if kind.__module__ in ("builtins", "__main__") else f"{kind.__module__}.") + kind.__qualname__
    with contextlib.suppress(BaseException):  # The message must fail even if its exception cannot be shown.
        if text := str(error):
            return f"{name}: {text}"
    return name


def _settlement_fields(delay_ms: int | None, reason: str) -> dict:
    return {**({} if delay_ms is None else {"delayMs": delay_ms}), **({"reason": reason} if reason else {})}


def _optional_text(name: str, value: object, most_bytes: int) -> str:
    return "" if value is None else _text(name, value, most_bytes)


def _number(name: str, value: Any, least: float, most: float, takes: str = "") -> Any:
    takes = takes or (f"a number from {least} to {most}" if most < math.inf else f"a number of at least {least}")
    if isinstance(value, bool) or not isinstance(value, numbers.Real):
        raise _wrong_type(name, value, takes)
    enormous = abs(value) >= 2**63
    if not least <= value <= most:
        raise WrongValue(f"{name} must be {takes}, not {'such a large one' if enormous else value}")
    return math.inf if enormous else int(value) if isinstance(value, numbers.Integral) else float(value)


def _whole(name: str, value: Any, least: int, most: int = MAX_COUNT) -> int:
    takes = f"a whole number from {least} to {most}"
    number = _number(name, value, least, most, takes)
    if number != int(number):
        raise WrongValue(f"{name} must be {takes}, not {number}")
    return int(number)


def _optional_whole(name: str, value: object, least: int, most: int) -> int | None:
    return None if value is None else _whole(name, value, least, most)


def _close_timeout(value: Any) -> float:
    """A deadline that has passed gives a negative timeout, which counts as 0."""
    if value is None:
        return math.inf
    seconds = _number("timeout", value, -math.inf, math.inf, "a number of seconds, or None")
    return seconds if value > 0 else 0


def _flag(name: str, value: object) -> bool:
    if value is not None and not (isinstance(value, int) and value in (0, 1)):
        raise _wrong_type(name, value, "True or False")
    return bool(value)


def _list(name: str, value: object, takes: str) -> list:
    if not isinstance(value, Iterable) or isinstance(value, (str, bytes, bytearray, Mapping)):
        raise _wrong_type(name, value, takes)
    return list(value)


def _address(queue: object) -> str:
    queue = _text("queue", queue, 256, "a str of the form GROUP/QUEUE")
    group, _, name = queue.partition("/")
    if not group or not name or "/" in name:
        raise WrongValue(f"queue must be GROUP/QUEUE, not {queue!r}")
    return queue


def _group(queue: str) -> str:
    group = queue.partition("/")[0]
    if not re.fullmatch(r"[\w.~-]{1,80}", group, re.ASCII):
        raise WrongValue(f"queue must begin with the name of a group (a-z 0-9 . _ -), not with {group!r}")
    return group


def _timed(op: str, after_ms: int | None, at: datetime | int | None) -> dict:
    """The request for a message that is due once."""
    if (after_ms is None) == (at is None):
        raise TypeError(f"{op} needs either after_ms (a delay) or at (a time)")
    when = {"afterMs": _whole("after_ms", after_ms, 0, MAX_DURATION_MS)} if at is None else {"atMs": _due_ms(at)}
    return {"op": op, **when}


def _deferral_name(name: str, value: object) -> str:
    """The id or the owner of a scheduled or prepared message."""
    text = _text(name, value, MAX_ID_BYTES)
    if not text or re.search(r"[\x00-\x1f\x7f-\x9f]", text):
        raise WrongValue(f"{name} must be text without control characters, and not empty")
    return text


def _due_ms(at: object, name: str = "at") -> int:
    if isinstance(at, datetime):
        if at.utcoffset() is None:
            raise WrongValue(f"{name} has no time zone: use datetime.now(timezone.utc), or call astimezone()")
        at = math.ceil(at.timestamp() * 1000)
    takes = "a datetime, or milliseconds (not seconds) since 1970, from the year 2001 on"
    return math.ceil(_number(name, at, _EARLIEST_DUE_MS, 2**53, takes))


def _place(start: object) -> str:
    if isinstance(start, datetime):
        try:
            return start.astimezone().isoformat()
        except (OverflowError, OSError, ValueError):
            raise WrongValue(f"start must be a time that has a UTC offset, not {start}") from None
    if isinstance(start, numbers.Real):
        return str(_whole("start", start, 0, 2**63 - 1))
    return "" if start is None else _text("start", start, 64, '"earliest", "latest", an offset or a datetime')


def _key(key: object) -> str:
    if isinstance(key, numbers.Integral) and not isinstance(key, bool):
        if abs(int(key)) >= 10**MAX_KEY_BYTES:
            raise WrongValue(f"key must have at most {MAX_KEY_BYTES} digits")
        key = int(key)
    elif not isinstance(key, UUID):
        return _text("key", key, MAX_KEY_BYTES, "a str, an int or a UUID")
    return _text("key", str(key), MAX_KEY_BYTES)


def _headers(headers: object) -> dict[str, str]:
    if not isinstance(headers, Mapping):
        raise _wrong_type("headers", headers, "a dict of str")
    copy = {}
    for name, value in headers.items():
        name = _text("each name in headers", str(name) if type(name) is int else name, MAX_HEADERS_BYTES)
        copy[name] = _text(f"headers[{name[:80]!r}]", value, MAX_HEADERS_BYTES)
    size = 2 + sum(6 + len(name.encode()) + len(value.encode()) for name, value in copy.items())
    if "" in copy or len(copy) > MAX_HEADERS or size > MAX_HEADERS_BYTES:
        raise WrongValue(f"headers must be at most {MAX_HEADERS}, with names, of {MAX_HEADERS_BYTES} bytes in all")
    return copy


def _is_dataclass(value: object) -> bool:
    return dataclasses.is_dataclass(value) and not isinstance(value, type)


def _json_text(body: object) -> str:
    def plain(value: Any) -> dict:
        if not _is_dataclass(value):
            raise TypeError(f"it holds a {type(value).__name__}. Convert that first, as with str() or isoformat()")
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}

    try:
        return json.dumps(body, separators=(",", ":"), ensure_ascii=False, allow_nan=False, default=plain)
    except TypeError as error:
        raise TypeError(f"body must hold only what JSON has, and dataclasses: {error}") from None
    except (ValueError, RecursionError) as error:
        raise WrongValue(f"body must have a JSON form: {error}") from None


def _message_fields(
    body: object,
    *,
    key: object = None,
    headers: object = None,
    ttl_ms: object = None,
    delay_ms: object = None,
    priority: object = None,
    **unknown: object,
) -> dict:
    if unknown:
        raise TypeError(f"a message has no {min(unknown)}: it may have key, headers, ttl_ms, delay_ms and priority")
    headers = {} if headers is None else _headers(headers)
    if isinstance(body, (dict, list)) or _is_dataclass(body):
        body = _json_text(body)
        if not any(name.lower() == "content-type" for name in headers):
            headers = _headers({**headers, "content-type": "application/json"})
    fields = {
        "key": None if key is None else _key(key),
        "headers": headers or None,
        "ttlMs": _optional_whole("ttl_ms", ttl_ms, 0, MAX_DURATION_MS),
        "delayMs": _optional_whole("delay_ms", delay_ms, 0, MAX_DURATION_MS),
        "priority": _optional_whole("priority", priority, 0, 9),
    }
    if isinstance(body, (bytes, bytearray, memoryview)):
        fields["bodyBase64"] = base64.b64encode(bytes(body)).decode()
    else:
        fields["body"] = _text("body", body, math.inf, "str or bytes, or a dict, list or dataclass for JSON")
    return {name: value for name, value in fields.items() if value is not None}


def _result_fields(result: object) -> dict:
    if not isinstance(result, Mapping):
        raise _wrong_type("each element of publish", result, "a dict with queue and body")
    if not all(isinstance(name, str) for name in result) or "queue" not in result or "body" not in result:
        raise TypeError("each element of publish must have queue and body, and beside them only options of a message")
    options = dict(result)
    return {"queue": _text("queue", options.pop("queue"), 256), **_message_fields(**options)}


def _transaction_fields(ack: list, publish: list, mandatory: object) -> dict:
    results = [_result_fields(result) for result in publish]
    group = _group(ack[0].queue if ack else results[0]["queue"])
    if ack and ack[0].partition:
        group = f"{group.partition('~')[0]}~{ack[0].partition}"
    pushed = [message for message in ack if isinstance(message, Message)]
    request = {"op": "transaction", "group": group, "settle": pushed, "publish": results}
    request["mandatory"] = _flag("mandatory", mandatory)
    if receipts := [message.receipt for message in ack if isinstance(message, ReceivedMessage)]:
        request["ack"] = receipts
    # The server would end the connection, and the transaction would be sent again for ever.
    parts = 20 + 4 * len(ack) + sum(1 + 2 * (len(each) + len(each.get("headers", ()))) for each in results)
    if parts > MAX_JSON_PARTS:
        raise SluiceError("TOO_LARGE", f"the transaction has over {MAX_JSON_PARTS} names and values: split it")
    return request


def _backoff_s(failures, error):
    """Doubles with each failure, drawn from the upper half, so that many clients do not come at once."""
    wait_s = min(MOST_BACKOFF_S, 0.05 * 2 ** min(failures, 10)) * random.uniform(0.5, 1)
    return max(wait_s, error.retry_after_ms / 1000)


def _error_of(message):
    if message.get("code") == "BAD_FRAME":
        return WrongValue(message.get("message", ""))
    return SluiceError(message.get("code", "INTERNAL"), message.get("message", ""), message.get("retryAfterMs", 0))


def _finish(future, result=None):
    if not future.done():
        future.set_result(result)


def _fail(future, error):
    if not future.done():
        future.set_exception(error)


def _is_final(error):
    """Whether another attempt with the same credentials cannot succeed."""
    return error is not None and error.code in ("UNAUTHENTICATED", "FORBIDDEN")


def _unsupported(what: str) -> SluiceError:
    remedy = "upgrade all its nodes and raise a held format version, then connect again"
    return SluiceError("UNAVAILABLE", f"the server does not know {what}: {remedy}")


def _closed_error() -> SluiceError:
    return SluiceError("UNAVAILABLE", "the client was closed")


def _call_soon(loop: asyncio.AbstractEventLoop, task: Callable, *arguments: object) -> None:
    """From any thread. Does nothing once the loop is closed."""
    with contextlib.suppress(RuntimeError):
        loop.call_soon_threadsafe(task, *arguments)


def _raise(error: BaseException) -> None:
    raise error


def _describe(error: BaseException) -> str:
    try:
        return str(error) if isinstance(error, SluiceError) else f"{type(error).__name__}: {error}"
    except BaseException:
        return type(error).__name__


def _log_error(error: BaseException) -> None:
    """With a traceback for what a handler raised, and none for what the server said."""
    log.error("%s", _describe(error), exc_info=None if isinstance(error, SluiceError) else error)


def _abandon(socket):
    """Closes a connection that is no longer in use."""
    socket.transport.abort()


def _parse_sluice_url(text: str) -> tuple[list[str], str, str]:
    """Returns addresses, tenant and key. Ports are TCP ports; the HTTP port is the next one, or ``?http=PORT``."""
    url = re.fullmatch(r"sluice(s?)://([^:@/]+):([^@]+)@([^@/?]+)/?(?:\?http=(\d+(?:,\d+)*))?", text.strip(), re.I)
    if not url or re.search(r"%(?![0-9a-fA-F]{2})", text):
        raise ValueError("url: expected sluice://TENANT:KEY@HOST[:PORT][,HOST...][?http=PORT], or sluices:// for TLS")
    hosts = url[4].split(",")
    ports = url[5].split(",") if url[5] else []
    if len(ports) not in (0, 1, len(hosts)):
        raise ValueError("url: http must name one port, or one for each host")
    addresses = []
    for index, node in enumerate(hosts):
        host = re.fullmatch(r"([\w.-]+|\[[0-9a-fA-F:.]+\])(?::(\d+))?", node)
        tcp = int(host[2] or 7610) if host else 0
        port = int(ports[index % len(ports)]) if ports else tcp + 1
        if not host or not (0 < tcp < 65_536 and 0 < port < 65_536):
            raise ValueError(f"url: host {index + 1} is not HOST or HOST:PORT, with ports from 1 to 65535")
        addresses.append(f"{'wss' if url[1] else 'ws'}://{host[1]}:{port}")
    return addresses, unquote(url[2]), unquote(url[3])


def _web_socket_url(text):
    """Takes ``http://host:7611`` and ``host:7611``, too."""
    _text("url", text, MAX_OPTION_BYTES, "a str or a list of str")
    if "@" in text and not re.match(r"(ws|http)s?:", text, re.I):
        raise ValueError("url: a URL with a key begins with sluice:// or sluices://, and is not part of a list")
    url = urlsplit(text if "://" in text else f"ws://{text}")
    if not url.hostname:
        raise ValueError("url: expected ws://HOST:PORT or sluice://TENANT:KEY@HOST, but there is no host")
    return urlunsplit((url.scheme.replace("http", "ws"), url.netloc, url.path.rstrip("/") or "/ws", url.query, ""))


def _decompress(source, size):
    """LZ4 block format, which the Java client may use."""
    if size > MAX_BODY_BYTES:
        raise SluiceError("TOO_LARGE", f"the body has {size} bytes, this client takes {MAX_BODY_BYTES}")
    target = bytearray()
    at = 0

    def length(short):
        nonlocal at
        total = short
        more = short == 15
        while more:
            total += source[at]
            more = source[at] == 255
            at += 1
        return total

    while at < len(source) and len(target) <= size:
        token = source[at]
        at += 1
        literals = length(token >> 4)
        target += source[at : at + literals]
        at += literals
        if at < len(source):
            distance = source[at] | source[at + 1] << 8
            at += 2
            left = min(length(token & 15) + 4, size - len(target))
            start = len(target) - distance
            while left > 0 and 0 <= start < len(target):
                piece = target[start : start + left]
                target += piece
                left -= len(piece)
    if len(target) != size:
        raise SluiceError("BAD_FRAME", "the compressed body is damaged")
    return bytes(target)
