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
import inspect
import json
import logging
import math
import os
import random
import re
import secrets
import threading
import time
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Generator, Iterator, Sequence
from datetime import datetime
from types import SimpleNamespace
from typing import Any
from urllib.parse import unquote, urlsplit, urlunsplit

import websockets

__all__ = [
    "BlockingClient",
    "BlockingConsumer",
    "Client",
    "Consumer",
    "Message",
    "Messages",
    "ReceivedMessage",
    "Reply",
    "SluiceError",
    "connect",
    "connect_blocking",
]
__version__ = "0.5.0"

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
# What a publish costs of that beside its text, at most.
PUBLISH_OVERHEAD_BYTES = 200
# An ack names at most 4,096 runs of tags.
MAX_ACKS = 1_000
MAX_REPLIES = 10_000
MAX_BODY_BYTES = 64 * 1024 * 1024
MAX_WAIT_S = 60
# No answer to a receive is late before this time. With a very short lease, all of them would be.
LEAST_ANSWER_S = 2
MAX_HANDLER_THREADS = 1_000

log = logging.getLogger("sluice")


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


async def connect(url="ws://127.0.0.1:7611/ws", *, tenant: str | None = None, key=None, **options) -> Client:
    """Connects to Sluice. Fails if no address answers or the key is refused; later losses are repaired by themselves.

    :param url: ``sluice://TENANT:KEY@host1,host2``, or the address of a node, or a list with those of several
    :param key: the tenant's key, or a function that returns it (for keys that are rotated)
    :param name: shown to the operator
    :param producer: a name for what this client publishes. Its numbers go on after a restart, and a second client with
        the name takes it over from the first one. Without it the client picks a name that it forgets when it closes.
    :param max_in_flight: most publishes without an outcome; 1 keeps their order even when some are refused for now
    :param on_error: called with each exception that no awaited call reports; without it they are logged
    :param on_throttled: called with a dict (limit, scope, waitMs, tokensLeft, perSecond) when the tenant exceeds a rate
    :param on_state_change: called with "connected", "reconnecting" and "closed"
    :param ssl: an ssl.SSLContext for wss addresses
    """
    if isinstance(url, str) and re.match(r"\s*sluices?:/", url, re.I):
        url, url_tenant, url_key = _parse_sluice_url(url)
        tenant, key = tenant or url_tenant, key or url_key
    client = Client([url] if isinstance(url, str) else list(url), tenant, key, **options)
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
        on_error=None,
        on_throttled=None,
        on_state_change=None,
        ssl=None,
    ):
        if not tenant or not key:
            missing = "key" if tenant else "tenant"
            raise ValueError(f"{missing} is missing: if it comes from a variable, that is not set")
        self._urls = [_web_socket_url(url) for url in urls]
        self._tenant = tenant
        self._key = key
        self._name = name
        # With the prefix "tx.", the permission to consume in a group is enough to commit transactions there.
        self._producer_name = producer or f"tx.py-{secrets.token_hex(12)}"
        self._forget_producer = not producer
        self._max_in_flight = max_in_flight
        self._on_error = on_error or (lambda error: log.error("%s", error, exc_info=_trace(error)))
        self._on_throttled = on_throttled or (lambda limit: None)
        self._on_state_change = on_state_change or (lambda state: None)
        self._settings = {"ssl": ssl} if ssl else {}

        self._loop = asyncio.get_running_loop()
        self._socket = None
        self._resume_token = ""
        self._next_url = 0
        self._ended = None
        self._closing = None
        self._left = None
        self._timers = set()
        self._tasks = set()
        self._producers = {}
        self._consumers = {}
        self._consumers_by_handle = {}
        self._last_consumer = 0
        self._in_flight_bytes = 0
        self._waiters = []
        self._requests = _Requests(self)
        self._pulls = _Pulls(self)
        self._durabilities: dict[str, str] = {}

    async def __aenter__(self):
        return self

    async def __aexit__(self, *_):
        await self.close()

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
    ) -> asyncio.Future:
        """Publishes a message. The future is done once it is on disk; its result is the message's number.

        Messages go out in the order of the calls, whether the futures are awaited or not.

        :param body: str or bytes
        :param over_rate: "reject": fail with THROTTLED instead of waiting while the tenant is over its rate
        :param mandatory: fail with NO_ROUTE if no subscription of the topic wants the message
        """
        group, _, name = queue.partition("/")
        if not group or not name or "/" in name:
            raise SluiceError("BAD_FRAME", f"queue must be GROUP/QUEUE, not {queue!r}")
        options = {"key": key, "headers": headers, "ttlMs": ttl_ms, "delayMs": delay_ms, "priority": priority}
        options["overRate"] = over_rate
        options.update(self._supported(mandatory=mandatory))
        fields = {option: value for option, value in options.items() if value is not None}
        fields["queue"] = queue
        fields.update(_body_fields(body))
        return self._produce(group, fields)

    def transaction(
        self, *, ack: Sequence[Message | ReceivedMessage] = (), publish: Sequence[dict] = (), mandatory: bool = False
    ) -> asyncio.Future:
        """Acks and publishes all, or nothing. The future is done once that is on disk.

        If it fails, the messages to ack come again: as released after CONFLICT, as failed after any other error.
        Those of ``receive`` stay leased.

        :param ack: messages that are not settled yet; they must be in one shard and partition
        :param publish: each with queue and body, and if wanted key, headers, ttl_ms, delay_ms and priority
        :param mandatory: fail with NO_ROUTE if no subscription wants a result; all queues must be in one shard
        """
        if not ack and not publish:
            raise SluiceError("BAD_FRAME", "the transaction is empty: ack or publish a message in it")
        if any(message._client is not self for message in ack):
            raise ValueError("ack must list messages that this client gave to a handler, a loop or a receive")
        results = [_result_fields(**result) for result in publish]
        group = (ack[0].queue if ack else results[0]["queue"]).partition("/")[0]
        if ack and ack[0].partition:
            group = f"{group.partition('~')[0]}~{ack[0].partition}"
        receipts = [message.receipt for message in ack if isinstance(message, ReceivedMessage)]
        pushed = [message for message in ack if isinstance(message, Message)]
        if any(message._settled for message in pushed):
            done = self._loop.create_future()
            done.set_exception(SluiceError("CONFLICT", "nothing was stored: a message to ack was settled before"))
        else:
            request = {"op": "transaction", "group": group, "settle": pushed, "publish": results}
            if receipts:
                request["ack"] = receipts
            done = self._produce(group, {**request, "mandatory": mandatory})
        for message in pushed:
            message._claim(done)
        return asyncio.shield(done)

    def _produce(self, group: str, fields: dict) -> asyncio.Future:
        done = self._loop.create_future()
        if self._ended:
            done.set_exception(self._ended)
        else:
            self._producers.setdefault(group, _Producer(self, group)).publish(fields, done)
        return done

    async def request(self, queue: str, body: str | bytes, *, timeout: float = 5, **options: object) -> Reply:
        """Publishes a request, and returns the first reply. Raises TIMEOUT if none comes within so many seconds.

        :param options: those of ``publish``
        """
        replies = await self.request_many(queue, body, count=1, timeout=timeout, **options)
        if not replies:
            raise SluiceError("TIMEOUT", f"no reply from {queue} in {timeout} s: start a consumer, or raise timeout")
        return replies[0]

    async def request_many(
        self, queue: str, body: str | bytes, *, count: int = MAX_REPLIES, timeout: float = 5, **options: object
    ) -> list[Reply]:
        """As ``request``, but returns ``count`` replies, or fewer or none when the time is over."""
        if self._ended:
            raise self._ended
        if not (1 <= count <= MAX_REPLIES and 0 < timeout <= 86_400):
            raise ValueError(f"count must be 1 to {MAX_REPLIES}, and timeout above 0 and at most a day")
        headers = options.pop("headers", None) or {}
        return await self._requests.ask(
            lambda to: self.publish(queue, body, headers={**headers, "reply-to": to}, **options), count, timeout
        )

    def reply(
        self, request: Message, body: str | bytes, *, key: str = "", headers: dict[str, str] | None = None
    ) -> None:
        """Answers a request, at most once; any thread may call it. A refusal goes to ``on_error``."""
        if "reply-to" not in request.headers:
            raise ValueError("the message is no request: it has no header reply-to")
        fields = {"op": "reply", "to": request.headers["reply-to"], "key": key, "headers": headers or {}}
        text = json.dumps({**fields, **_body_fields(body)})
        if len(text) > self._max_text_bytes:
            raise SluiceError("TOO_LARGE", f"the server takes replies of up to {self._max_text_bytes} bytes as JSON")
        self._loop.call_soon_threadsafe(self._send_reply, text)

    def _send_reply(self, text: str) -> None:
        if not self._socket:
            self._on_error(SluiceError("UNAVAILABLE", "a reply was dropped: there is no connection"))
        self._send(text)

    def durability(self, group: str) -> str:
        """What a confirm means in a group that this client uses: "memory", "disk" or "majority"; else "unknown"."""
        return self._durabilities.get(group, "unknown")

    async def ready(self) -> None:
        """Returns once nothing waits to be sent: await it in a loop that may be faster than the server."""
        await self._when(_Producer.is_flushed)

    def _when(self, holds):
        """Done once this holds for all producers."""
        done = self._loop.create_future()
        self._waiters.append((holds, done))
        self._progress()
        return done

    def _progress(self):
        """A publish has its outcome: others may go."""
        producers = [*self._producers.values()]
        for producer in producers:
            producer.pump()
        for holds, done in self._waiters:
            if all(map(holds, producers)):
                _finish(done)
        self._waiters = [waiter for waiter in self._waiters if not waiter[1].done()]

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
    ) -> Consumer:
        """Gives each message of the queue to the handler. Returns once the server has accepted the subscription.

        A message is acked when its handler returns. If the handler raises, the message has failed and comes again.

        :param handler: an async function, or a plain one, which then runs in a thread of its own
        :param prefetch: most messages that the server sends ahead
        :param concurrency: handlers at once; messages with the same key are always handled one after the other
        :param subscription: of a topic, shared by all consumers that name it; without it the consumer has its own
        :param filter: of a topic: only messages whose key matches, as ``orders.*.created`` or ``orders.#``
        :param durable: of a topic: the subscription keeps messages also while it has no consumer
        :param where: only messages that match this selector, as ``region = 'eu' AND total > 100``
        :param start: where a new subscription begins: "earliest", "latest", an offset or a time
        :param seek: of a stream: move the subscription to `start` also if it exists
        :param expire_after_ms: the server deletes the durable subscription once nobody has used it for so long
        :param exclusive: be the only consumer of the subscription, or fail with ALREADY_EXISTS
        """
        if self._ended:
            raise self._ended
        self._last_consumer += 1
        of = {"subscription": subscription, "filter": filter, "durable": durable}
        place = _place(start)
        of.update(self._supported(where=where, start=place, expireAfterMs=expire_after_ms, exclusive=exclusive))
        of.update(self._supported(seek=seek))
        consumer = Consumer(self, self._last_consumer, queue, handler, prefetch, concurrency, of)
        self._consumers[self._last_consumer] = consumer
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
        message has failed unless it was settled: so ack it before a ``break``, or before you await a ``close``. The
        loop ends when consumer or client is closed, and raises if the consumer cannot go on.

        :param options: those of ``consume``, except ``concurrency``
        """
        if "concurrency" in options:
            raise TypeError("a loop takes one message at a time: for concurrency, use consume")
        return Messages(self._spawn(self.consume(queue, None, **options)))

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
    ) -> list[ReceivedMessage]:
        """Leases messages of a queue; none if none came in time. Settle each of them yourself.

        :param wait_ms: how long to wait for the first message; ``math.inf`` for no limit
        :param lease_ms: a message that is not settled within this time has failed, and comes again
        :param subscription: a durable one. Any of the further options, which are those of ``consume``, makes it
        """
        if not (wait_ms >= 0 and lease_ms >= 1):
            raise ValueError(f"wait_ms must be at least 0, and lease_ms at least 1: they are {wait_ms} and {lease_ms}")
        fields = {"queue": queue, "maxMessages": max_messages, "leaseMs": lease_ms, "subscription": subscription}
        fields.update(self._supported(filter=filter, where=where, start=_place(start), expireAfterMs=expire_after_ms))
        return [ReceivedMessage(self, {**each, "queue": queue}) for each in await self._pulls.receive(fields, wait_ms)]

    def _supported(self, **options: object) -> dict[str, object]:
        """Those of the options that are set. Refuses them if the server would ignore them."""
        used = {name: value for name, value in options.items() if value}
        if used and not self._features & _SUBSCRIPTION_OPTIONS:
            remedy = "upgrade all its nodes, then connect again"
            raise SluiceError("UNAVAILABLE", f"the server does not know {', '.join(used)}: {remedy}")
        return used

    async def close(self, timeout: float | None = 30) -> None:
        """Lets handlers finish what they have begun, waits for the outcome of each publish, and leaves.

        What has no outcome after the timeout (in seconds, None for none) fails. Do not await it in a handler, which it
        waits for.
        """
        if self._closing is None:
            self._closing = self._spawn(self._leave(timeout))
        await asyncio.shield(self._closing)

    async def _leave(self, timeout):
        if self._ended:
            return
        try:
            await asyncio.wait_for(self._finish_work(), timeout)
        except asyncio.TimeoutError:
            pass  # What has no outcome fails.
        if self._socket:
            self._left = self._loop.create_future()
            for producer in self._producers.values():
                producer.leave()
            self._send({"op": "close"})
            await asyncio.wait([self._left], timeout=CLOSE_TIMEOUT_S)
        self._end(SluiceError("UNAVAILABLE", "the client was closed"))

    async def _finish_work(self):
        await asyncio.gather(*[consumer.close() for consumer in self._consumers.values()])
        await self._when(lambda producer: producer.is_flushed() and not producer.sent)
        if self._pulls.settling:
            await asyncio.wait(self._pulls.settling)

    # The connection

    async def _start(self):
        failure = await self._try_each(len(self._urls))
        if failure:
            self._end(failure)
            raise failure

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
            key = self._key() if callable(self._key) else self._key
            key = await key if inspect.isawaitable(key) else key
            socket, answer = await asyncio.wait_for(self._greet(url, key), CONNECT_TIMEOUT_S)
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
            reason = str(error) or f"no answer within {CONNECT_TIMEOUT_S} s"
            hint = "is a node running there, and is this its HTTP port?"
            return SluiceError("UNAVAILABLE", f"no connection to {url}: {reason} ({hint})")
        self._connected(socket, answer)
        return None

    async def _greet(self, url, key):
        socket = await websockets.connect(
            url, subprotocols=[SUBPROTOCOL], max_size=None, compression=None, ping_interval=None, **self._settings
        )
        try:
            hello = {"op": "connect", "tenant": self._tenant, "key": key, "client": self._name, "durability": True}
            await socket.send(json.dumps({**hello, "resumeToken": self._resume_token}))
            return socket, json.loads(await socket.recv())
        except BaseException:
            _abandon(socket)
            raise

    def _connected(self, socket, answer):
        self._disconnect()
        self._socket = socket
        self._resume_token = answer["resumeToken"]
        self._features = 0
        self._max_text_bytes = answer["maxTextBytes"]
        self._features = answer.get("features", 0)
        self._silent_ticks = 0
        self._outbox = asyncio.Queue()
        self._spawn(self._write(socket, self._outbox))
        self._spawn(self._read(socket))
        self._watch()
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
                self._received(json.loads(text))
        except websockets.ConnectionClosed as closed:
            reason = str(closed)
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
            self._on_error(SluiceError("UNAVAILABLE", reason))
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
            await asyncio.sleep(_backoff_s(failures, error))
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
        for timer in self._timers:
            timer.cancel()
        for producer in [*self._producers.values()]:
            producer.end(reason)
        for consumer in [*self._consumers.values()]:
            consumer._end(reason)
        self._progress()
        self._on_state_change("closed")

    def _send(self, message):
        if self._socket:
            self._outbox.put_nowait(message if isinstance(message, str) else json.dumps(message))

    def _received(self, message):
        # Ids are "publish GROUP SEQUENCE", "open GROUP", "subscribe NUMBER" and "pull NUMBER".
        op = message["op"]
        request, name, number = (str(message.get("id", "")).split(" ") + ["", ""])[:3]
        error = _error_of(message) if "code" in message else None
        producer = self._producers.get(message.get("group", name))
        consumer = self._consumers_by_handle.get(message.get("consumer"))
        if request == "subscribe":
            consumer = self._consumers.get(int(name))
        if op == "confirm" and producer:
            producer.confirmed(int(number))
        elif op == "reject" and producer:
            producer.rejected(int(number), error)
        elif op == "producerOpened" and producer:
            producer.opened(message["lastSeq"])
        elif op == "producerClosed" and producer:
            producer.closed(error)
        elif op == "subscribed" and consumer:
            consumer._accepted(message)
        elif op == "deliver" and consumer:
            consumer._delivered(message)
        elif op == "settled" and consumer:
            consumer._applied(message["frames"])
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
        self.waiting[number] = request
        try:
            if self.address:
                self.send(number, request)
            else:
                self.open()
            await asyncio.wait_for(request.done, timeout)
        except asyncio.TimeoutError:
            if not self.address:
                raise SluiceError("UNAVAILABLE", f"the request could not be sent within {timeout} s") from None
        finally:
            del self.waiting[number]
        return request.replies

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

    async def receive(self, fields: dict, wait_ms: float) -> list[dict]:
        until_s = time.monotonic() + wait_ms / 1000
        while True:
            messages = await self.retry(lambda: self.receive_once(fields, until_s), until_s)
            if messages or time.monotonic() >= until_s:
                return messages

    async def receive_once(self, fields: dict, until_s: float) -> list[dict]:
        """A lease begins at the server, so an answer that took longer than the lease may hold messages of others."""
        sent_s = time.monotonic()
        within_s = max(fields["leaseMs"] / 1000, LEAST_ANSWER_S)
        wait_s = max(0, min(until_s - sent_s, MAX_WAIT_S, within_s * 0.75))
        answer = await self.ask({"op": "receive", **fields, "waitMs": math.ceil(wait_s * 1000)})
        if answer["messages"] and time.monotonic() - sent_s >= within_s:
            self.release(answer)
            raise SluiceError("UNAVAILABLE", "the answer took longer than the lease lasts: raise lease_ms")
        return answer["messages"]

    def release(self, answer: dict) -> None:
        if receipts := [message["receipt"] for message in answer.get("messages", ())]:
            self.client._send({"op": "settleReceipts", "id": "pull 0", "action": "release", "receipts": receipts})

    def settle(self, fields: dict) -> asyncio.Task:
        async def outcome() -> bool:
            answer = await self.retry(lambda: self.ask({"op": "settleReceipts", **fields}), time.monotonic())
            if answer["states"] == ["invalid"]:
                raise SluiceError("FORBIDDEN", "the receipt is not valid: check that the key may consume its queue")
            return answer["states"] == ["done"]

        task = asyncio.create_task(outcome())
        self.settling.add(task)
        task.add_done_callback(self.settling.discard)
        return task

    async def retry(self, attempt: Callable[[], Awaitable], until_s: float) -> Any:
        """Repeats an attempt whose failure may pass, until some time after ``until_s``."""
        failures = 0
        while True:
            try:
                return await attempt()
            except SluiceError as error:
                if self.client._ended or not error.retryable or time.monotonic() > until_s + CONNECT_TIMEOUT_S:
                    raise self.client._ended or error from None
                await asyncio.sleep(_backoff_s(min(failures, 4), error))
                failures += 1

    async def ask(self, request: dict) -> dict:
        self.last_number += 1
        name = f"pull {self.last_number}"
        self.client._send({**request, "id": name})
        self.waiting[name] = answer = self.client._loop.create_future()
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


class _Producer:
    """Publishes to one group. Numbers the messages, so that the server stores each once, however often it is sent."""

    def __init__(self, client, group):
        self.client = client
        self.group = group
        self.waiting = deque()
        # Sequence: message without an outcome, in order.
        self.sent = {}
        # Messages that go before those that wait, since the server refused them for now.
        self.again = []
        # Most messages under way: one after the server refused one for now, then twice as many with each that it takes.
        self.window = client._max_in_flight
        self.paused_until = 0.0
        self.last_order = 0
        self.last_sequence = None
        # closed, opening, open, or pausing before it is opened again
        self.state = "closed"
        # Requests to open whose connection ended first: the server may still carry them out.
        self.lost_opens = 0
        self.failures = 0
        self.failure = None

    def publish(self, fields, done):
        if self.failure:
            done.set_exception(self.failure)
            return
        self.last_order += 1
        self.waiting.append(SimpleNamespace(fields=fields, done=done, order=self.last_order, bytes=0))
        if self.state == "closed":
            self.open()
        self.pump()

    # Opening: the server says where the sequences stand

    def open(self):
        if self.client._socket and not self.failure:
            self.state = "opening"
            names = {"group": self.group, "producer": self.client._producer_name}
            self.client._send({"op": "openProducer", "id": f"open {self.group}", **names})

    def disconnected(self):
        self.lost_opens += self.state == "opening"
        self.state = "closed"

    def opened(self, last_sequence):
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
        wait_s = _backoff_s(self.failures, error)
        self.failures += 1
        self.client._later_here(wait_s, lambda: self.open() if self.state == "pausing" else None)

    def refused(self, error):
        if error.retryable:
            self.open_later(error)
        else:
            # The next publish tries again, since the operator may have changed the cause.
            del self.client._producers[self.group]
            self.end(error)

    def closed(self, error):
        by_itself = error.code == "ALREADY_EXISTS" and (self.client._forget_producer or self.lost_opens > 0)
        if error.retryable or by_itself:
            self.lost_opens = max(0, self.lost_opens - by_itself)
            self.open_later(error)
        else:
            self.end(error)

    # Sending

    def text(self, item, sequence):
        numbers = {"producer": self.client._producer_name, "seq": sequence}
        if "settle" in item.fields:
            # A consumer has another handle on each connection.
            numbers["settle"] = [message._settlement() for message in item.fields["settle"]]
        return json.dumps({"op": "publish", **item.fields, "id": f"publish {self.group} {sequence}", **numbers})

    def is_flushed(self):
        return not self.again and not self.waiting

    def pump(self):
        client = self.client
        while self.state == "open" and len(self.sent) < self.window and time.monotonic() >= self.paused_until:
            queue = self.again or self.waiting
            if not queue:
                return
            item = queue[0]
            sequence = self.last_sequence + 1
            text = self.text(item, sequence)
            size = len(text)  # json.dumps writes ASCII
            too_large = size > client._max_text_bytes
            item.bytes = size + PUBLISH_OVERHEAD_BYTES
            if not too_large and client._in_flight_bytes > 0 and client._in_flight_bytes + item.bytes > WINDOW_BYTES:
                return
            del queue[0]
            if too_large:
                problem = f"the message has {size} bytes as JSON, the server takes {client._max_text_bytes}"
                _fail(item.done, SluiceError("TOO_LARGE", problem))
            else:
                client._in_flight_bytes += item.bytes
                self.last_sequence = sequence
                self.sent[sequence] = item
                client._send(text)

    # Outcomes

    def take(self, sequences):
        """Removes what has an outcome."""
        items = [self.sent.pop(sequence) for sequence in sequences if sequence in self.sent]
        self.client._in_flight_bytes -= sum(item.bytes for item in items)
        return items

    def confirmed(self, sequence):
        self.failures = 0
        self.window = min(2 * self.window, self.client._max_in_flight)
        for item in self.take([sequence]):
            _finish(item.done, sequence)
        self.client._progress()

    def rejected(self, sequence, error):
        if error.code in ("OUT_OF_SEQUENCE", "UNKNOWN_PRODUCER", "UNAVAILABLE"):
            # The sequence is still free: all that has no outcome is sent again once the producer is open again.
            if self.state == "open" and sequence in self.sent:
                self.open_later(error)
            return
        for item in self.take([sequence]):
            if error.code == "THROTTLED" and item.fields.get("overRate") != "reject":
                self.throttled(item, error)
            else:
                _fail(item.done, error)
        self.client._progress()

    def throttled(self, item, error):
        """Waits for the outcome of what is under way, and then as long as the server asks for."""
        self.send_again([item])
        if self.window > 1:
            self.client._on_error(error)
            self.window = 1
        if not self.sent:
            wait_s = _backoff_s(self.failures, error)
            self.failures += 1
            until_s = self.paused_until = time.monotonic() + wait_s
            self.client._later(wait_s + 0.001, lambda: self.resume(until_s))

    def resume(self, until_s: float) -> None:
        """A timer may fire before the clock says so. It ends its pause all the same."""
        if self.paused_until == until_s:
            self.paused_until = 0.0
        self.pump()

    def malformed(self, sequence, error):
        """The server could not read a message. Its number is free, so it refuses what follows, which gets new ones."""
        if sequence in self.sent:
            item, *later = self.take([sent for sent in self.sent if sent >= sequence])
            _fail(item.done, error)
            self.send_again(later)
            self.last_sequence = sequence - 1
            self.open_later(error)

    def send_again(self, items):
        self.again = sorted(self.again + items, key=lambda item: item.order)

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
        for item in [*self.again, *self.waiting]:
            _fail(item.done, reason)
        self.again.clear()
        self.waiting.clear()
        self.client._progress()


class Consumer:
    """Consumes one queue, over any number of connections."""

    def __init__(self, client, number, queue, handler, prefetch, concurrency, of):
        self.queue = queue
        self._client = client
        self._number = number
        self._handler = handler
        self._prefetch = max(prefetch, concurrency)
        # What it wants of a topic.
        self._of = of
        self._concurrency = concurrency
        self._running = 0
        self._busy_keys = set()
        # Without a handler: the loop's wait for the next message, and the message that it has.
        self._asking: asyncio.Future | None = None
        self._current: Message | None = None
        self._looping = False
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
        self._ended = False
        self._generation = 0
        self._subscribed = client._loop.create_future()
        self._closed = client._loop.create_future()
        self._start_over()

    def _start_over(self):
        """Tags of the last subscription mean nothing any more: what it held is delivered again."""
        self._generation += 1
        self._last_tag = 0
        self._buffer = []
        self._acks = []
        # Acks and nacks that the server has not reported applied.
        self._kept = deque()
        # Key: the last nack of a message with it. In a queue with order by key those behind it went back, too.
        self._returned_keys = {}
        # Whether it gives everything back, to get it again in order.
        self._renewing = False

    async def close(self) -> None:
        """Begins with no further message, and leaves once the handler is through. The rest goes back to the queue.

        Do not await it in the handler, which it waits for.
        """
        self._stopped = True
        self._leave_when_done()
        await self.closed()

    async def close_and_delete(self) -> None:
        """As ``close``, and deletes the durable subscription. Fails if that is declared, or others use it."""
        self._client._supported(close_and_delete=True)
        self._deleting = not self._leaving
        await self.close()
        answer = self._last_answer or SluiceError("UNAVAILABLE", "the subscription may still exist: delete it again")
        if answer.code != "NOT_FOUND":
            raise answer

    async def closed(self) -> SluiceError | None:
        """Returns once this consumer has ended: why, unless it was closed."""
        return await asyncio.shield(self._closed)

    # Loops

    async def __aiter__(self) -> AsyncIterator[Message]:
        self._begin_loop()
        try:
            while message := await self._next():
                yield message
        finally:
            self._leave()

    def _begin_loop(self) -> None:
        if self._handler is not None or self._looping:
            raise TypeError("this consumer has had a handler or a loop: call messages() for each loop")
        self._looping = True

    async def _next(self) -> Message | None:
        """Acks the loop's message, and waits for the next one."""
        if self._current:
            self._current.ack()
        self._current = None
        if not self._ended:
            self._asking = self._client._loop.create_future()
            self._pump()
            try:
                await self._asking
            except asyncio.CancelledError:
                if self._current:
                    self._current.release()
                raise
        if not self._current and self._closed.result() and not self._client._closing:
            raise self._closed.result()
        return self._current

    def _leave(self) -> None:
        """An iterator cannot tell ``break`` from an exception, so a loop that is left has not finished its message."""
        self._stopped = True
        if self._current:
            self._current.nack()
        self._leave_when_done()

    # Subscribing

    def _connected(self):
        if not self._client._socket or self._ended:
            return
        request = {"id": f"subscribe {self._number}", "queue": self.queue, "prefetch": self._prefetch}
        if self._stopped and not self._running and not self._kept:
            self._end()
        elif self._consumer_id:
            request.update(consumerId=self._consumer_id, lastTag=self._last_tag)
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
        self._client._consumers_by_handle[self._handle] = self
        self._returned_keys = {}
        for decision in self._kept:
            self._tell(decision)
        if self._order_by_key and any(decision.fields["op"] == "nack" for decision in self._kept):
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

    def _disconnected(self):
        self._handle = None
        self._leaving = False
        self._leave_when_done()

    def _unsubscribed(self, error):
        """The answer to ``unsubscribe``, or the server's own decision."""
        asked = self._leaving
        self._last_answer = error if asked and self._deleting else None
        del self._client._consumers_by_handle[self._handle]
        self._handle = None
        self._leaving = False
        self._consumer_id = None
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
        if self._returned_keys:
            later = {key: nack for key, nack in self._returned_keys.items() if nack.number > fields["settled"]}
            self._returned_keys = later
        message = Message(self, fields)
        if message.key in self._returned_keys:
            self._release([message])
        else:
            self._buffer.append(message)
            self._pump()

    def _pump(self):
        """Begins with the next messages; with those of one key one after the other."""
        # Without a connection others may get what this consumer holds.
        while self._handle and not self._renewing and not self._stopped and self._running < self._concurrency:
            message = next((message for message in self._buffer if message.key not in self._busy_keys), None)
            if message is None:
                return
            if self._handler is None:
                if not self._asking or self._asking.done():
                    return
                message._decided = self._client._loop.create_future()
                self._current = message
                _finish(self._asking)
            self._buffer.remove(message)
            self._running += 1
            if message.key is not None:
                self._busy_keys.add(message.key)
            self._client._spawn(self._run(message))

    async def _run(self, message):
        try:
            if message._decided:
                await message._decided
            elif inspect.iscoroutinefunction(self._handler):
                await self._handler(message)
            else:
                outcome = await asyncio.to_thread(self._handler, message)
                if inspect.isawaitable(outcome):
                    await outcome
            message.ack()
        except asyncio.CancelledError:
            message.release()
            raise
        except Exception as error:
            message.nack()
            self._client._on_error(error)
        finally:
            if message._commit and not message._commit.done():
                await asyncio.wait([message._commit])
            self._running -= 1
            self._busy_keys.discard(message.key)
            self._pump()
            self._leave_when_done()

    def _settle(self, message, outcome, delay_ms=None):
        if message._decided:
            _finish(message._decided)
        if message._settled or message._generation != self._generation:
            return
        message._settled = True
        if outcome == "ack":
            self._acks.append(message._tag)
            if len(self._acks) == 1:
                self._client._later(0, self._flush)
            elif len(self._acks) == MAX_ACKS:
                self._flush()
            return
        self._flush()
        delay = {} if delay_ms is None else {"delayMs": delay_ms}
        nack = self._decide({"op": "nack", "tags": [message._tag], "outcome": outcome, **delay})
        if self._order_by_key and message.key is not None and outcome != "discard":
            self._returned_keys[message.key] = nack
            self._release([other for other in self._buffer if other.key == message.key])
            self._buffer = [other for other in self._buffer if other.key != message.key]

    def _release(self, messages):
        """For those behind a message that went back: they come again behind it."""
        if messages:
            self._decide({"op": "nack", "tags": [message._tag for message in messages], "outcome": "release"})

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
            self._told_count += 1
            decision.number = self._told_count
            self._client._send({**decision.fields, "consumer": self._handle})

    def _applied(self, count):
        """The server has applied so many of the acks and nacks that it was told over this connection."""
        while self._kept and self._kept[0].number <= count:
            self._kept.popleft()

    # The end

    def _leave_when_done(self):
        if self._running or self._ended or self._leaving or not (self._stopped or self._renewing):
            return
        self._flush()
        if self._handle:
            self._leaving = True
            self._client._send({"op": "unsubscribe", "consumer": self._handle, "delete": self._deleting})
        elif self._stopped and not self._client._socket and not self._kept:
            self._end()

    def _stop(self, error):
        """It cannot go on."""
        if self._was_accepted:
            self._client._on_error(error)
        self._end(error)

    def _end(self, error=None):
        self._ended = True
        self._stopped = True
        self._client._consumers.pop(self._number, None)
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

    async def __aiter__(self) -> AsyncIterator[Message]:
        async for message in await self._subscribed:
            yield message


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
        return json.loads(self.text)


class Message(_Content):
    """A delivered message. If the handler decides nothing, it is acked when the handler returns."""

    def __init__(self, consumer, fields):
        super().__init__(consumer._client, fields)
        self._consumer = consumer
        self._generation = consumer._generation
        self._tag = fields["tag"]
        self._settled = False
        self._commit: asyncio.Future | None = None
        # In a loop: done once the loop has settled it.
        self._decided: asyncio.Future | None = None

    def ack(self) -> None:
        """It is done."""
        self._decide("ack")

    def nack(self, delay_ms: int | None = None) -> None:
        """It failed, and comes again, after a number of failures as a dead letter."""
        self._decide("requeue", delay_ms)

    def discard(self) -> None:
        """It goes to the dead-letter queue at once."""
        self._decide("discard")

    def release(self) -> None:
        """It was not processed, and comes again without counting as failed."""
        self._decide("release")

    def _settlement(self) -> dict:
        current = self._generation == self._consumer._generation
        return {"consumer": (current and self._consumer._handle) or 0, "tags": [self._tag]}

    def _claim(self, commit: asyncio.Future) -> None:
        """A transaction decides about it."""
        if not self._settled:
            self._settled = True
            self._commit = commit
            commit.add_done_callback(self._committed)

    def _committed(self, commit: asyncio.Future) -> None:
        if error := commit.exception():
            self._settled = False
            self._decide("release" if error.code == "CONFLICT" else "requeue")

    def _decide(self, *decision):
        # Handlers that are plain functions run in threads of their own.
        loop = self._consumer._client._loop
        try:
            on_loop = asyncio.get_running_loop() is loop
        except RuntimeError:
            on_loop = False
        if on_loop:
            self._consumer._settle(self, *decision)
        elif not loop.is_closed():
            loop.call_soon_threadsafe(self._consumer._settle, self, *decision)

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

    def ack(self) -> Any:
        return self._decide("ack")

    def nack(self, delay_ms: int | None = None) -> Any:
        return self._decide("requeue", delay_ms)

    def discard(self) -> Any:
        return self._decide("discard")

    def release(self) -> Any:
        return self._decide("release")

    def extend(self, lease_ms: int) -> Any:
        """Ends the lease so long from now."""
        return self._decide("extend", lease_ms)

    def _decide(self, action: str, delay_ms: int | None = None) -> Any:
        delay = {} if delay_ms is None else {"delayMs": delay_ms}
        return self._settle({"action": action, "receipts": [self.receipt], **delay})


class Reply:
    """An answer to a request."""

    def __init__(self, fields: dict) -> None:
        self.key: str | None = fields.get("key")
        self.headers: dict[str, str] = fields.get("headers", {})
        self._fields = fields

    text = Message.text
    body = Message.body
    json = Message.json


def connect_blocking(url: str | Sequence[str] = "ws://127.0.0.1:7611/ws", **options: Any) -> BlockingClient:
    """As ``connect``, for code without asyncio. Callbacks run on the client's thread, and must not block."""
    thread = _LoopThread()
    try:
        return BlockingClient(thread, thread.call(lambda: connect(url, **options)))
    except BaseException:
        thread.stop()
        raise


class BlockingClient:
    """A ``Client`` whose methods wait for their results, and take the same options. Any thread may use it.

    A thread of its own serves the connection, so the application may take any time between two calls.
    """

    def __init__(self, thread: _LoopThread, client: Client) -> None:
        self._thread = thread
        self._client = client
        # Otherwise the last acks of a program that does not close would be lost.
        atexit.register(self.close, CLOSE_TIMEOUT_S)

    def __enter__(self) -> BlockingClient:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def publish(self, queue: str, body: str | bytes, **options: Any) -> int:
        """Returns the message's number once it is on disk."""
        return self._thread.call(lambda: self._client.publish(queue, body, **options))

    def publish_nowait(self, queue: str, body: str | bytes, **options: Any) -> concurrent.futures.Future[int]:
        """Does not wait for the confirm. In a loop that may be faster than the server, call ``ready`` too."""
        return self._thread.submit(lambda: self._client.publish(queue, body, **options))

    def ready(self) -> None:
        self._thread.call(self._client.ready)

    def transaction(self, **parts: Any) -> int:
        return self._thread.call(lambda: self._client.transaction(**parts))

    def request(self, queue: str, body: str | bytes, **options: Any) -> Reply:
        return self._thread.call(lambda: self._client.request(queue, body, **options))

    def request_many(self, queue: str, body: str | bytes, **options: Any) -> list[Reply]:
        return self._thread.call(lambda: self._client.request_many(queue, body, **options))

    def reply(self, request: Message, body: str | bytes, **options: Any) -> None:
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

    def close(self, timeout: float | None = 30) -> None:
        self._thread.call_unless_stopped(lambda: self._client.close(timeout))
        self._thread.stop()
        atexit.unregister(self.close)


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
        self._thread.call_unless_stopped(self._consumer.close)

    def close_and_delete(self) -> None:
        self._thread.call(self._consumer.close_and_delete)

    def closed(self) -> SluiceError | None:
        """Waits until this consumer has ended, and returns why, unless it was closed."""
        return self._thread.call_unless_stopped(self._consumer.closed)


class _LoopThread:
    """An event loop on a thread of its own. Each task gets an outcome, also when the loop stops first."""

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        # The usual pool has a few threads for each core, which would bound the concurrency of handlers.
        self.loop.set_default_executor(concurrent.futures.ThreadPoolExecutor(MAX_HANDLER_THREADS, "sluice-handler"))
        self.process_id = os.getpid()
        self.lock = threading.RLock()
        self.stopped = False
        self.thread = threading.Thread(target=self.run, name="sluice", daemon=True)
        self.thread.start()

    def run(self) -> None:
        self.loop.run_forever()
        while tasks := asyncio.all_tasks(self.loop):
            for task in tasks:
                task.cancel()
            self.loop.run_until_complete(asyncio.wait(tasks))
        # Tasks that have just ended pass their outcomes on in the next turn.
        self.loop.run_until_complete(self.loop.shutdown_asyncgens())
        self.loop.close()

    def is_running(self) -> bool:
        return not self.stopped and self.process_id == os.getpid()

    def submit(self, task: Callable[[], Any]) -> concurrent.futures.Future:
        async def outcome() -> Any:
            result = task()
            return await result if inspect.isawaitable(result) else result

        if self.process_id != os.getpid():
            raise RuntimeError("this client belongs to the parent process: connect after the fork")
        with self.lock:
            if not self.stopped:
                return asyncio.run_coroutine_threadsafe(outcome(), self.loop)
        refused: concurrent.futures.Future = concurrent.futures.Future()
        refused.set_exception(SluiceError("UNAVAILABLE", "the client was closed"))
        return refused

    def call(self, task: Callable[[], Any]) -> Any:
        if threading.current_thread() is self.thread:
            raise RuntimeError("a callback or async handler cannot wait for its own client: use another thread")
        outcome = self.submit(task)
        try:
            return outcome.result()
        except concurrent.futures.CancelledError:
            raise SluiceError("UNAVAILABLE", "the client was closed") from None
        finally:
            outcome.cancel()  # After Ctrl-C.

    def call_unless_stopped(self, task: Callable[[], Any]) -> Any:
        try:
            return self.call(task) if self.is_running() else None
        except SluiceError:
            if self.is_running():
                raise
            return None

    def stop(self) -> None:
        if self.is_running():
            with self.lock:
                if not self.stopped:
                    self.stopped = True
                    self.loop.call_soon_threadsafe(self.loop.stop)
            self.thread.join()


def _place(start: str | int | datetime) -> str:
    return start.astimezone().isoformat() if isinstance(start, datetime) else str(start)


def _body_fields(body: str | bytes) -> dict[str, str]:
    if isinstance(body, str):
        return {"body": body}
    if isinstance(body, (bytes, bytearray, memoryview)):
        return {"bodyBase64": base64.b64encode(body).decode()}
    raise TypeError("the body of a message must be str or bytes: use json.dumps for objects")


def _result_fields(queue: str, body: str | bytes, **options: object) -> dict:
    names = {"key": "key", "headers": "headers", "ttl_ms": "ttlMs", "delay_ms": "delayMs", "priority": "priority"}
    if unknown := options.keys() - names.keys():
        raise TypeError(f"a message of a transaction has no {min(unknown)}: it may have {', '.join(names)}")
    return {"queue": queue, **_body_fields(body), **{names[name]: value for name, value in options.items()}}


def _backoff_s(failures, error):
    """Doubles with each failure, drawn from the upper half, so that many clients do not come at once."""
    wait_s = min(MOST_BACKOFF_S, 0.05 * 2 ** min(failures, 10)) * random.uniform(0.5, 1)
    return max(wait_s, error.retry_after_ms / 1000)


def _error_of(message):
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


def _trace(error):
    """A traceback for what a handler raised, none for what the server said."""
    return None if isinstance(error, SluiceError) else error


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
    if "@" in text and not re.match(r"(ws|http)s?:", text, re.I):
        raise ValueError("url: a URL with a key begins with sluice:// or sluices://, and is not part of a list")
    url = urlsplit(text if "://" in text else f"ws://{text}")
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
