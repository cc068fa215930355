/**
 * Client for the Sluice message queue, for Node.js and browsers: WebSocket and JSON, in one file.
 *
 * It uses the WebSocket of the platform (browsers, Node.js 22 and newer), else the package `ws`. sluice.d.ts has the
 * types and says what each option means. docs/reference/protocol.md of Sluice describes the protocol.
 */

const SUBPROTOCOL = "sluice.v1.json";
const CONNECT_TIMEOUT_MS = 10_000;
const CLOSE_TIMEOUT_MS = 2_000;
const MOST_BACKOFF_MS = 5_000;
/** What a timer can wait for, 24 days. */
const MOST_TIMEOUT_MS = 2 ** 31 - 1;
/** A server that was silent for a tick is asked for a sign of life, and given up after four such ticks. */
const TICK_MS = 2_500;
const MAX_SILENT_TICKS = 4;
/** The server holds 256 kB of publishes for a connection while the tenant is over its rate, and refuses the rest. */
const WINDOW_BYTES = 250_000;
/** Feature bit of servers that know subscription options and `mandatory`. */
const SUBSCRIPTION_OPTIONS = 4;
/** Feature bit of servers that take `mode`, and say `activeChanged`. */
const ACTIVE_CONSUMER = 1 << 30;
/** Feature bit of servers that take a consumer's `priority`. */
const CONSUMER_PRIORITIES = 1 << 22;
/** Feature bit of servers that tell which queues have partitions. */
const PARTITIONS = 1 << 24;
/** Feature bit of servers that say `held`, and keep leases. */
const HOLDS = 1 << 26;
/** Feature bit of servers that know scheduled and prepared messages. */
const DEFERRED_MESSAGES = 1 << 29;
/** Feature bit of servers that replace scheduled messages, and repeat schedules. */
const SCHEDULES = 1 << 23;
const SCHEDULE_OPS = ["replace", "repeat", "makeDue", "pauseSchedule", "resumeSchedule", "listSchedules"];
/** How often a checker asks for overdue messages while there are none. */
const CHECK_POLL_MS = 2_000;
/** How long one `held` counts. The server repeats it each second. */
const HELD_MS = 2_000;
/** Without progress, a wait ends after this time even if the server holds it back. */
const MAX_HOLD_MS = 3_600_000;
/** Nothing tells a hung handler from one that awaits a held publish, so `close` gives it so many timeouts at most. */
const MAX_HANDLER_TIMEOUTS = 10;
/** A transaction that waits keeps its leases: first after this time, then again and again. */
const FIRST_KEEP_MS = 100;
const KEEP_EVERY_MS = 3_000;
const KEEP_MS = 10_000;
const REQUEST_MS = 5_000;
/** A producer that has waited for the server for so long is stalled. */
const STALLED_MS = 1_000;
/** So much may wait for silent partitions before `ready` waits for them. */
const BACKLOG_BYTES = 1_000_000;
/** After the server had no room for a publish, stalled producers count against the window for so long. */
const CROWDED_MS = 5_000;
/** Messages without a key go to one partition while it is busy, up to so many. */
const TURN_COUNT = 16;
/** The part of a connection's producers that direct publishing may fill. The rest is for further groups. */
const DIRECT_SHARE = 0.75;
/** A node that lags behind may not know a partition yet. So many attempts to open it take about 5 s. */
const MOST_REFUSALS = 7;
/** What a publish costs of the window beside its text, at most. */
const PUBLISH_OVERHEAD_BYTES = 200;
/** An ack names at most 4,096 runs of tags. */
const MAX_ACKS = 1_000;
/** After UNREAD_MS of work, a consumer lets the event loop run for CATCH_UP_MS before its next message. */
const UNREAD_MS = 500;
const CATCH_UP_MS = 5;
/** What the server gives a consumer that names no prefetch. */
const SERVER_PREFETCH = 100;
const MAX_REPLIES = 10_000;
const MAX_BODY_BYTES = 64 * 1024 * 1024;
const MAX_WAIT_MS = 60_000;
/** No answer to a receive is late before this time. With a very short lease, all of them would be. */
const LEAST_ANSWER_MS = 2_000;
/** A publish that was refused for a rate is tried again after this time at the latest: the limit may be lifted. */
const MOST_PAUSE_MS = 1_000;
/** How long `close` waits for the program by default. */
const CLOSING_MS = 30_000;
/** A `close` that waits for the program for so long gets a warning, unless it was given a timeout. */
const SLOW_CLOSE_MS = 2_000;
/** A message that is in the program's hands for so long gets a warning. */
const SLOW_MS = 60_000;

// Limits of the protocol
const MAX_KEY_BYTES = 1_024;
const MAX_HEADERS = 64;
const MAX_HEADERS_BYTES = 16_384;
const MAX_TEXT_BYTES = 16_384;
const MAX_BATCH = 1_024;
const MAX_ID_BYTES = 255;
const MAX_LISTED = 1_000;
const MAX_TOLD_DELIVERIES = 1_024;
const TOLD_DELIVERY_BYTES = 100;
const MAX_PREFETCH = 2 ** 31 - 1;
const DAY_MS = 86_400_000;
const MAX_LEASE_MS = DAY_MS / 2;
const MAX_DURATION_MS = 3_650 * DAY_MS;

// The options of each call, with their checks. A check returns a value that the caller can no longer change.
const MAX_REASON_BYTES = 1024;
const duration = whole(0, MAX_DURATION_MS);
const lifetime = (name, value) => (value === Infinity ? undefined : duration(name, value));
const CONNECT_OPTIONS = {
  url: addresses,
  tenant: text,
  key: (name, value) => (typeof value === "function" ? value : text(name, value)),
  name: text,
  producer: text,
  maxInFlight: amount(1),
  direct: flag,
  retryThrottled: flag,
  closeWaitsForReceived: flag,
  exceptionReasons: flag,
  WebSocket: callable,
  onError: callable,
  onThrottled: callable,
  onStateChange: callable,
};
const REPLY_OPTIONS = { key: messageKey, headers: messageHeaders };
const MESSAGE_OPTIONS = { ...REPLY_OPTIONS, ttlMs: lifetime, delayMs: duration, priority: whole(0, 9) };
const PUBLISH_OPTIONS = { ...MESSAGE_OPTIONS, overRate: oneOf("pace", "reject"), mandatory: flag, timeoutMs: period() };
const REQUEST_OPTIONS = { ...PUBLISH_OPTIONS, timeoutMs: period(DAY_MS), count: amount(1, MAX_REPLIES) };
const DEFER_OPTIONS = {
  ...MESSAGE_OPTIONS,
  overRate: PUBLISH_OPTIONS.overRate,
  timeoutMs: period(),
  id: deferralName,
  partition: whole(0, 2 ** 15 - 1),
};
const SCHEDULE_OPTIONS = { ...DEFER_OPTIONS, afterMs: duration, at: dueTime };
const REPEAT_OPTIONS = { ...DEFER_OPTIONS, everyMs: duration, cron: deferralName, zone: deferralName, start: dueTime };
const PREPARE_OPTIONS = { ...DEFER_OPTIONS, owner: deferralName, checkAfterMs: duration };
const LIST_OPTIONS = { after: text, maxMessages: whole(1, MAX_LISTED) };
const SOURCE_OPTIONS = {
  subscription: text,
  filter: text,
  where: text,
  start: position,
  expireAfterMs: lifetime,
  mode: oneOf("shared", "keyed"),
};
const LOOP_OPTIONS = {
  ...SOURCE_OPTIONS,
  prefetch: amount(0),
  durable: flag,
  seek: flag,
  exclusive: flag,
  priority: whole(-(2 ** 31), 2 ** 31 - 1),
  mode: oneOf("shared", "single", "keyed"),
  onActiveChange: callable,
  autoAck: flag,
};
const CONSUME_OPTIONS = { ...LOOP_OPTIONS, concurrency: amount(1), handlerTimeoutMs: period() };
const RECEIVE_OPTIONS = {
  maxMessages: whole(1, MAX_BATCH),
  waitMs: amount(0),
  leaseMs: whole(1, MAX_LEASE_MS),
  ...SOURCE_OPTIONS,
};
const CLOSE_OPTIONS = { timeoutMs: amount(-Infinity) };

const utf8 = new TextEncoder();
const doNothing = () => {};
const inNode = Boolean(globalThis.process?.versions?.node);
/** Message → what a transaction needs to ack it. */
const deliveries = new WeakMap();
/** The unknown options that got their warning, and the server's warnings that were printed. */
const warned = new Set();
/** The errors of wrong arguments. */
const mistakes = new WeakSet();

/** Something that Sluice refused, or that failed. `code` is one of the codes in docs/reference/protocol.md. */
export class SluiceError extends Error {
  constructor(code, message, retryAfterMs = 0) {
    super(`${code}: ${message}`);
    Object.assign(this, { name: "SluiceError", code, retryAfterMs });
  }

  /** Whether the same request may succeed later. */
  get retryable() {
    return this.code === "UNAVAILABLE" || this.code === "THROTTLED";
  }

  /** Programs catch a wrong argument as BAD_FRAME, whether the server or this client finds it. */
  static [Symbol.hasInstance](error) {
    return (this === SluiceError && mistakes.has(error)) || super[Symbol.hasInstance](error);
  }
}

/** Connects to Sluice. Fails if no address answers or the key is refused; later losses are repaired by themselves. */
export async function connect(where, more, list) {
  const first = tagOf(where) === "Object" ? where : { url: where };
  // `urls.map(connect)` passes an index and the list.
  const second = Array.isArray(list) ? null : more;
  let options = { ...checked("connect", second, CONNECT_OPTIONS), ...checked("connect", first, CONNECT_OPTIONS) };
  if (!String(options.url ?? "") && !options.tenant && !options.key) {
    throw new TypeError("the URL is missing: if it comes from a variable, that is not set");
  } else if (/^\s*sluices?:\//i.test(options.url)) {
    const { url, tenant, key } = parseSluiceUrl(String(options.url));
    options = { ...options, url, tenant: options.tenant ?? tenant, key: options.key ?? key };
  }
  const client = new Client(options, options.WebSocket ?? globalThis.WebSocket ?? (await installedWebSocket()));
  await client.start();
  return client;
}

async function installedWebSocket() {
  const missing = () =>
    Promise.reject(new Error("there is no WebSocket: use Node.js 22 or newer, or `npm install ws`"));
  const { WebSocket } = await import("ws").catch(missing);
  return WebSocket;
}

class Client {
  constructor({ url = "ws://127.0.0.1:7611/ws", tenant, key, name = "", producer = "", ...rest }, WebSocket) {
    if (!tenant || !key) {
      throw new TypeError(`${tenant ? "key" : "tenant"} is missing: if it comes from a variable, that is not set`);
    }
    Object.assign(this, { tenant, key, name, WebSocket });
    this.urls = [url].flat().map(webSocketUrl);
    // With the prefix "tx.", the permission to consume in a group is enough to commit transactions there.
    this.producerName = producer || `tx.js-${Date.now().toString(36)}-${Math.random().toString(36).slice(2)}`;
    this.forgetProducer = !producer;
    this.maxInFlight = rest.maxInFlight ?? 1_000;
    this.retryThrottled = rest.retryThrottled ?? false;
    this.closeWaitsForReceived = rest.closeWaitsForReceived ?? true;
    this.exceptionReasons = rest.exceptionReasons ?? true;
    this.onError = guarded(this, rest.onError ?? report, (failure, error) => [error, failure].forEach(report));
    this.onThrottled = guarded(this, rest.onThrottled ?? doNothing, (failure) => this.onError(failure));
    this.onStateChange = guarded(this, rest.onStateChange ?? doNothing, (failure) => this.onError(failure));

    this.socket = null;
    this.resumeToken = "";
    this.nextUrl = 0;
    this.ended = null;
    /** What the end of the client calls, so that no timer and no attempt to connect outlives it. */
    this.atEnd = new Set();
    this.producers = new Map();
    /** Group → its router. A producer with a name has one sequence for each group, and so uses none. */
    this.routers = new Map();
    /** False after a server that cannot tell partitions: it confirms messages that a direct one could overtake. */
    this.asksForPartitions = !producer && (rest.direct ?? true);
    this.lastOrder = 0;
    this.consumers = new Map();
    this.consumersByHandle = new Map();
    this.lastConsumer = 0;
    this.window = new SharedWindow();
    this.waiters = new Set();
    this.requests = new Requests(this);
    this.pulls = new Pulls(this);
    this.deferrals = new Deferrals(this);
    this.durabilities = new Map();
    this.patience = new Patience(this);
    /** The last message that `close` waits for, once the program has finished its work; and the last such outcome. */
    this.closeOrder = null;
    this.closeProgressMs = -Infinity;
  }

  /** Publishes a message. Fulfilled once it is on disk. */
  async publish(queue, body, options) {
    const { timeoutMs, ...rest } = checked("publish", options, PUBLISH_OPTIONS);
    return this.produce({ queue: queueName("queue", queue), ...this.encode(body, rest) }, timeoutMs);
  }

  async produce(message, timeoutMs, patient) {
    this.needs({ mandatory: message.mandatory });
    return this.enqueue(message.queue.split("/")[0], { ...message, op: "publish" }, timeoutMs, patient);
  }

  /**
   * Fulfilled with the number of the message or transaction, once that is on disk.
   * @param patient whether the timeout is a default, in which a hold does not count
   */
  enqueue(group, fields, timeoutMs = Infinity, patient = false) {
    if (this.ended) {
      throw this.ended;
    }
    return new Promise((resolve, reject) => {
      const timers = patient ? this.patience : this;
      const cancel = timeoutMs === Infinity ? doNothing : timers.later(timeoutMs, () => this.expire(item));
      const item = {
        fields,
        timeoutMs,
        order: ++this.lastOrder,
        resolve: (sequence, outcome) =>
          (cancel(), resolve(outcome ?? (item.router?.wasDivided ? item.number : sequence))),
        reject: (error) => (cancel(), reject(error)),
      };
      const isRouted = this.forgetProducer && !group.includes("~");
      (isRouted ? this.routerOf(group) : this.producerOf(group)).add(item);
    });
  }

  /** A message that has a sequence stays under way, since a gap would stop all later ones. The window bounds those. */
  expire(item) {
    item.expired = true;
    item.owner.withdraw(item);
    const unknown = "the outcome is unknown, and the message may still be stored";
    const why = this.patience.explain(item.timeoutMs);
    item.reject(new SluiceError("TIMEOUT", `no confirm within ${item.timeoutMs} ms: ${unknown}${why}`));
    this.progress();
  }

  /** Returns the fields of a message: its checked options, and a copy of its body. */
  encode(body, options) {
    if (typeof body === "string") {
      this.mustFit(body.length);
      return { ...options, body: wellFormed("body", body) };
    } else if (ArrayBuffer.isView(body) || tagOf(body) === "ArrayBuffer") {
      this.mustFit(body.byteLength);
      return { ...options, bodyBase64: base64(body) };
    }
    const typed = Object.keys(options.headers ?? {}).some((name) => name.toLowerCase() === "content-type");
    const headers = typed ? options.headers : { ...options.headers, "content-type": "application/json" };
    return this.encode(jsonBody(body), { ...options, headers: messageHeaders("headers", headers) });
  }

  /** The server ends a connection that sends a longer text. */
  mustFit(bytes) {
    if (bytes > this.maxTextBytes) {
      throw tooLarge(bytes, this.maxTextBytes);
    }
  }

  /** Publishes a message that enters its queue later, unless it is cancelled. Fulfilled with its id. */
  async schedule(queue, body, options) {
    return this.deferrals.publish("schedule", queue, body, Deferrals.timed("schedule", options));
  }

  /** Schedules a message in place of the one that waits under its id. Fulfilled with the outcome. */
  async replace(queue, body, options) {
    return this.deferrals.put("replace", queue, body, Deferrals.timed("replace", options));
  }

  /** Stores or replaces a schedule that sends the message at each due time. Fulfilled with the outcome. */
  async repeat(queue, body, options) {
    // With a misspelt zone or start, a schedule would run at the wrong times for good.
    const unknown = Object.keys(options ?? {}).find((name) => !Object.hasOwn(REPEAT_OPTIONS, name));
    if (unknown !== undefined && tagOf(options) === "Object") {
      throw mistake(TypeError, `repeat has no option "${unknown}": use ${Object.keys(REPEAT_OPTIONS).join(", ")}`);
    }
    const { start, ...rest } = checked("repeat", options, REPEAT_OPTIONS);
    if ((rest.everyMs === undefined) === (rest.cron === undefined)) {
      throw mistake(TypeError, "repeat needs either everyMs (an interval) or cron (an expression)");
    }
    return this.deferrals.put("repeat", queue, body, { ...rest, startMs: start });
  }

  async makeDue(queue, id) {
    return this.deferrals.decide("makeDue", queue, id);
  }

  async pauseSchedule(queue, id) {
    return this.deferrals.decide("pauseSchedule", queue, id);
  }

  async resumeSchedule(queue, id) {
    return this.deferrals.decide("resumeSchedule", queue, id);
  }

  async listSchedules(queue, options) {
    const { messages, next } = await this.deferrals.list("listSchedules", queue, options, Schedule);
    return { schedules: messages, next };
  }

  /** Publishes a message that enters its queue only when it is committed. Fulfilled with its id. */
  async prepare(queue, body, options) {
    const known = checked("prepare", options, PREPARE_OPTIONS);
    return this.deferrals.publish("prepare", queue, body, { ...known, owner: deferralName("owner", known.owner) });
  }

  async cancel(queue, id) {
    return this.deferrals.decide("cancel", queue, id);
  }

  async commit(queue, id) {
    return this.deferrals.decide("commit", queue, id);
  }

  async rollBack(queue, id) {
    return this.deferrals.decide("rollBack", queue, id);
  }

  async listScheduled(queue, options) {
    return this.deferrals.list("listScheduled", queue, options);
  }

  async listPrepared(queue, options) {
    return this.deferrals.list("listPrepared", queue, options);
  }

  /** Decides the overdue prepared messages of an owner. Fulfilled once the server has accepted the first check. */
  async checker(group, owner, callback) {
    const request = { op: "checkPrepared", group: text("group", group, 256), owner: deferralName("owner", owner) };
    const checker = new Checker(this, request, callable("callback", callback));
    await checker.start();
    return { close: () => checker.close() };
  }

  /** Acks and publishes all, or nothing. Fulfilled once that is on disk. */
  async transaction(parts) {
    if (tagOf(parts) !== "Object") {
      throw wrongType("transaction", "an object with ack or publish", parts);
    }
    const { ack, ...rest } = parts;
    const acked = batch("ack", ack ?? []).map((message) => deliveries.get(message));
    if (acked.some((delivery) => delivery?.client !== this)) {
      throw mistake(TypeError, "ack must list messages that this client gave to a handler, a loop or a receive");
    }
    // After a wrong argument, too, the handler's return must not ack a message whose results are missing.
    const outcome = this.commitTransaction(acked, rest);
    acked.forEach((delivery) => delivery.claim(outcome));
    return outcome;
  }

  async commitTransaction(acked, parts) {
    const options = checked("transaction", parts, { ack: batch, publish: batch, mandatory: flag });
    const { publish: messages = [], mandatory = false } = options;
    if (acked.length + messages.length === 0) {
      throw new SluiceError("BAD_FRAME", "the transaction is empty: ack or publish a message in it");
    } else if (acked.some((delivery) => delivery.settled)) {
      throw new SluiceError("CONFLICT", "nothing was stored: a message to ack was settled before");
    }
    let bytes = 0;
    const publish = messages.map((each, index) => {
      const message = this.transactionMessage(`publish[${index}]`, each);
      this.mustFit((bytes += (message.body ?? message.bodyBase64).length));
      return message;
    });
    // The partition of the acks commits.
    const { queue, partition } = acked[0]?.fields ?? publish[0];
    const [group] = (partition ? queue.replace(/(~\d+)?\//, `~${partition}/`) : queue).split("/");
    const settle = acked.filter(({ receipt }) => !receipt);
    const receipts = acked.flatMap(({ receipt }) => receipt ?? []);
    const ack = receipts.length ? receipts : undefined;
    const outcome = this.enqueue(group, { op: "transaction", group, settle, ack, publish, mandatory });
    if (ack) {
      this.pulls.keepUntil(ack, outcome);
    }
    return outcome;
  }

  transactionMessage(name, message) {
    if (tagOf(message) !== "Object") {
      throw wrongType(name, "an object with queue and body", message);
    } else if (message.mandatory) {
      throw mistake(RangeError, `${name}: mandatory holds for the whole transaction, so put it beside publish`);
    }
    const { queue, body, ...rest } = message;
    const options = checked("a transaction's message", rest, MESSAGE_OPTIONS);
    return { queue: queueName(`${name}.queue`, queue), ...this.encode(body, options) };
  }

  routerOf(group) {
    if (!this.routers.has(group)) {
      this.routers.set(group, new Router(this, group));
    }
    return this.routers.get(group);
  }

  producerOf(group) {
    if (!this.producers.has(group)) {
      this.producers.set(group, new Producer(this, group));
    }
    return this.producers.get(group);
  }

  /** Refuses those of the options that are set, if the server would ignore them. */
  needs(options) {
    const used = Object.keys(options).filter((name) => options[name] || (name === "start" && options[name] === 0));
    if (used.length && !(this.features & SUBSCRIPTION_OPTIONS)) {
      throw unsupported(used.join(", "));
    } else if (options.mode && !(this.features & ACTIVE_CONSUMER)) {
      throw unsupported("mode");
    } else if (options.priority && !(this.features & CONSUMER_PRIORITIES)) {
      throw unsupported("consumer priorities");
    }
  }

  /** Publishes a request. Fulfilled with the first reply. */
  async request(queue, body, options) {
    const beganMs = performance.now();
    const [reply] = await this.ask(queue, body, { ...checked("request", options, REQUEST_OPTIONS), count: 1 });
    if (!reply) {
      const why = this.patience.explain(performance.now() - beganMs);
      throw new SluiceError("TIMEOUT", `no reply from ${queue} in time: start a consumer, or raise timeoutMs${why}`);
    }
    return reply;
  }

  /** Publishes a request. Fulfilled with `count` replies, or with those that came when the time is over. */
  async requestMany(queue, body, options) {
    return this.ask(queue, body, checked("request", options, REQUEST_OPTIONS));
  }

  ask(queue, body, { count = MAX_REPLIES, timeoutMs: givenMs, ...options }) {
    const message = { queue: queueName("queue", queue), ...this.encode(body, options) };
    if (this.ended) {
      throw this.ended;
    }
    const [timeoutMs, patient] = [givenMs ?? REQUEST_MS, givenMs === undefined];
    const publish = (to) =>
      this.produce({ ...message, headers: { ...message.headers, "reply-to": to } }, timeoutMs, patient);
    return this.requests.ask(publish, count, timeoutMs, patient);
  }

  /** Answers a request, at most once. */
  reply(request, body, options) {
    const to = request?.headers?.["reply-to"];
    if (!to) {
      throw mistake(TypeError, "the message is no request: it has no header reply-to");
    }
    const message = this.encode(body, checked("reply", options, REPLY_OPTIONS));
    const frame = JSON.stringify({ op: "reply", to: text("the request's header reply-to", to), ...message });
    this.mustFit(utf8.encode(frame).length);
    if (!this.socket) {
      this.onError(new SluiceError("UNAVAILABLE", "a reply was dropped: there is no connection"));
    }
    this.send(frame);
  }

  /** What a confirm means in a group that this client uses. */
  durability(group) {
    return this.durabilities.get(text("group", group)) ?? "unknown";
  }

  /** Fulfilled once nothing waits to be sent, except for a bounded backlog of silent partitions. */
  ready() {
    return this.when((each) => each.isFlushed() || this.window.excuses(each));
  }

  /** Fulfilled once this holds for all routers and producers. */
  when(holds) {
    return new Promise((done) => {
      this.waiters.add({ holds, done });
      this.progress();
    });
  }

  /** A publish has its outcome: others may go. */
  progress() {
    this.window.serveLine();
    this.routers.forEach((router) => router.pump());
    this.producers.forEach((producer) => producer.pump());
    for (const waiter of this.waiters) {
      if ([...this.routers.values(), ...this.producers.values()].every(waiter.holds)) {
        this.waiters.delete(waiter);
        waiter.done();
      }
    }
  }

  toldPartitions({ group, queues, maxProducers }) {
    this.mostProducers = maxProducers * DIRECT_SHARE;
    if (!this.window.isShared) {
      this.window.isShared = true;
      this.watchStalls();
    }
    this.routers.get(group)?.learn(queues);
    this.progress();
  }

  /** Lets other partitions go on while a shard is away. */
  watchStalls() {
    this.later(STALLED_MS / 2, () => {
      const stalled = [...this.producers.values()].filter((producer) => this.socket && producer.isStalled());
      stalled.forEach((producer) => producer.returnKeyless());
      this.window.leaveOut(stalled);
      this.window.countBacklog(this.producers.values());
      this.progress();
      this.watchStalls();
    });
  }

  /** Gives each message of the queue to the handler. Fulfilled once the server has accepted the subscription. */
  async consume(queue, handler, options) {
    if (typeof handler !== "function" || tagOf(handler).includes("Generator")) {
      const remedy = "for a loop, use messages(queue, options)";
      throw mistake(TypeError, `consume needs a function as its handler, and not a generator: ${remedy}`);
    }
    return this.subscribe(queue, handler, checked("consume", options, CONSUME_OPTIONS));
  }

  /** The messages of a queue, for `for await`. It is also a promise of the consumer. */
  messages(queue, options) {
    const subscribed = (async () => this.subscribe(queue, null, checked("messages", options, LOOP_OPTIONS)))();
    subscribed.catch(doNothing); // The loop throws it, and may begin later.
    return Object.assign(subscribed, {
      async *[Symbol.asyncIterator]() {
        yield* await subscribed;
      },
    });
  }

  /** Leases up to `maxMessages`, and waits up to `waitMs` for the first one. */
  async receive(queue, options) {
    const { maxMessages = 1, waitMs = 0, leaseMs = 30_000, ...of } = checked("receive", options, RECEIVE_OPTIONS);
    return this.pulls.receive({ queue: this.source(queue, of), maxMessages, leaseMs, ...of }, waitMs);
  }

  /** Returns the queue's name, if the server can take a request for it with these options. */
  source(queue, options) {
    const name = queueName("queue", queue);
    this.needs(subscriptionOptions(options));
    this.mustFit(utf8.encode(JSON.stringify({ name, ...options })).length + PUBLISH_OVERHEAD_BYTES);
    return name;
  }

  async subscribe(queue, handler, options) {
    const name = this.source(queue, options);
    if (this.ended || this.closing) {
      throw this.ended ?? closedError();
    }
    const consumer = new Consumer(this, ++this.lastConsumer, name, handler, options);
    this.consumers.set(consumer.number, consumer);
    consumer.connected();
    await consumer.subscribed;
    return consumer;
  }

  /** Lets the program finish the messages that it has, waits for the outcome of each publish, and leaves. */
  async close(options) {
    const { timeoutMs } = closeOptions(options);
    this.closing ??= this.ended ? Promise.resolve() : this.leave(timeoutMs);
    await this.closing;
  }

  /** Whether the program has a message that `close` waits for. */
  isHeldUp() {
    return this.pulls.held.size > 0 || [...this.consumers.values()].some(({ held }) => held.size > 0);
  }

  /** Nothing tells a long job from one that awaits `close`, and so itself. Returns a function that cancels. */
  warnIfHeldUp(isHeldUp) {
    return this.later(SLOW_CLOSE_MS, () => {
      if (isHeldUp() && !this.warnedOfClose) {
        this.warnedOfClose = true;
        warn(
          `close() has waited ${SLOW_CLOSE_MS} ms for a message that the program has. Unless the job is that long: ` +
            "do not await close() in a handler, and in a loop or after a receive, settle the message first",
        );
      }
    });
  }

  /** Whether `close` waits for something that the server can hold back. Endless publishing must not keep it. */
  owesOutcomes() {
    const isOwed = ({ order, expired }) => !expired && order <= (this.closeOrder ?? Infinity);
    const owes = ({ waiting, sent, again = [] }) => [...waiting, ...(sent?.values() ?? []), ...again].some(isOwed);
    return this.pulls.settling.size > 0 || [...this.routers.values(), ...this.producers.values()].some(owes);
  }

  /** As `later`, for the timeout of a `close`. By default it does not count the wait for publishes that get on. */
  afterClosingTime(timeoutMs, task, { alsoAtEnd = false, forProgram = false }) {
    const limits = forProgram
      ? { maxHoldMs: (MAX_HANDLER_TIMEOUTS - 1) * CLOSING_MS }
      : { progressMs: () => this.closeProgressMs };
    const work = { isExcused: () => this.owesOutcomes(), ...limits };
    return timeoutMs === undefined
      ? this.patience.later(CLOSING_MS, task, alsoAtEnd, work)
      : this.later(timeoutMs, task, alsoAtEnd);
  }

  async leave(timeoutMs) {
    const after = (forProgram) =>
      new Promise((done) => this.afterClosingTime(timeoutMs, done, { alsoAtEnd: true, forProgram }));
    const timeout = after(false);
    this.warnIfHeldUp(() => timeoutMs === undefined && this.isHeldUp());
    const consumed = [...this.consumers.values()].map((consumer) => consumer.stopTaking());
    await Promise.race([timeout, after(true), Promise.all([...consumed, this.pulls.drain()])]);
    this.consumers.forEach((consumer) => consumer.giveUp());
    this.pulls.giveUp();
    this.closeOrder = this.lastOrder;
    await Promise.race([timeout, this.when((producer) => producer.isDone())]);
    await Promise.race([timeout, Promise.allSettled(this.pulls.settling)]);
    if (this.socket) {
      const left = new Promise((done) => (this.left = done));
      this.producers.forEach((producer) => producer.leave());
      this.send({ op: "close" });
      await Promise.race([left, this.pause(CLOSE_TIMEOUT_MS)]);
    }
    this.end(closedError());
  }

  // The connection

  async start() {
    const failure = await this.tryEach(this.urls.length);
    if (failure) {
      this.end(failure);
      throw failure;
    }
    this.watchProgram();
  }

  /** Warns of a program that blocks the heartbeats, or does not finish a message. */
  watchProgram() {
    const stepMs = Math.min(1_000, this.heartbeatMs / 4);
    const dueMs = performance.now() + stepMs;
    this.later(stepMs, () => {
      const lateMs = Math.round(performance.now() - dueMs);
      // A browser answers the server's pings outside the event loop.
      if (inNode && lateMs > this.heartbeatMs) {
        warn(
          `the event loop was blocked for ${lateMs} ms, and with it the heartbeats. After ${2.5 * this.heartbeatMs} ` +
            "ms the server ends the connection and delivers its messages again: let the handler compute in a worker " +
            'thread, and avoid calls such as execSync (see "Long jobs" in the README)',
        );
      }
      this.consumers.forEach((consumer) => consumer.warnIfSlow());
      this.watchProgram();
    });
  }

  /** Tries so many addresses, each once. Returns the last failure if none takes this client. */
  async tryEach(count) {
    const from = this.socket;
    let failure;
    for (let i = 0; i < count && this.socket === from && !isFinal(failure); i++) {
      failure = await this.open().catch((error) => error);
    }
    return failure;
  }

  /** Tries the next address: the WebSocket, `connect`, and its answer. */
  async open() {
    const url = this.urls[this.nextUrl];
    const from = this.socket;
    const unavailable = (reason) => new SluiceError("UNAVAILABLE", `no connection to ${url}: ${reason}`);
    const key = typeof this.key === "function" ? await this.askForKey() : this.key;
    if (this.ended) {
      throw this.ended;
    }
    const socket = new this.WebSocket(url, SUBPROTOCOL);
    let cancel;
    try {
      const answer = await new Promise((resolve, reject) => {
        const fail = (reason) => reject(unavailable(reason));
        cancel = this.later(CONNECT_TIMEOUT_MS, () => fail(`no answer within ${CONNECT_TIMEOUT_MS} ms`), true);
        const hello = { op: "connect", tenant: this.tenant, key, client: this.name, resumeToken: this.resumeToken };
        const wishes = { durability: true, partitions: this.asksForPartitions, holds: true, ackOverdue: true };
        socket.onopen = () => socket.send(JSON.stringify({ ...hello, ...wishes, activeConsumer: true }));
        // Some platforms close without an error, some fail without a close.
        socket.onerror = ({ message }) =>
          fail(`${message || "it failed"} (is a node running there, and is this its HTTP port?)`);
        socket.onclose = ({ reason }) => fail(reason || "the server closed it");
        socket.onmessage = ({ data }) => {
          const message = JSON.parse(data);
          message.op === "connected" ? resolve(message) : reject(errorOf(message));
        };
      });
      if (this.ended || (this.socket && this.socket !== from)) {
        throw this.ended ?? new SluiceError("UNAVAILABLE", "another connection was faster");
      }
      this.connected(socket, answer);
    } catch (error) {
      this.nextUrl = (this.nextUrl + 1) % this.urls.length;
      abandon(socket);
      throw error;
    } finally {
      cancel?.();
    }
  }

  async askForKey() {
    let cancel;
    try {
      const key = await new Promise((resolve, reject) => {
        const late = () => reject(new SluiceError("TIMEOUT", `the function key took over ${CONNECT_TIMEOUT_MS} ms`));
        cancel = this.later(CONNECT_TIMEOUT_MS, late, true);
        Promise.resolve(this.key()).then(resolve, reject);
      });
      return text("the result of the function key", key);
    } catch (thrown) {
      throw asError(thrown, "the function key");
    } finally {
      cancel();
    }
  }

  connected(socket, { resumeToken, maxTextBytes, heartbeatMs, features = 0, setPrefetch = false }) {
    this.disconnect();
    Object.assign(this, { socket, resumeToken, maxTextBytes, features, heartbeatMs: heartbeatMs || 15_000 });
    this.canSetPrefetch = setPrefetch;
    this.silentTicks = 0;
    socket.onerror = ({ message }) => this.lost(message || "the connection broke");
    socket.onclose = ({ reason }) => this.lost(reason || "the connection was closed");
    socket.onmessage = ({ data }) => {
      this.silentTicks = 0;
      this.received(JSON.parse(data));
    };
    this.watch();
    this.asksForPartitions &&= Boolean(features & PARTITIONS);
    // The server tells the partitions of a group when its plain name is opened.
    this.routers.forEach(({ group, layouts }) => layouts.size && this.producerOf(group));
    this.producers.forEach((producer) => producer.open());
    this.consumers.forEach((consumer) => consumer.connected());
    this.requests.open();
    this.onStateChange("connected");
  }

  watch() {
    this.laterHere(TICK_MS, () => {
      if (this.silentTicks >= MAX_SILENT_TICKS) {
        this.nextUrl = (this.nextUrl + 1) % this.urls.length;
        this.lost("the server does not answer");
        return;
      }
      if (this.silentTicks++ > 0) {
        this.send({ op: "heartbeat", id: "alive" });
      }
      this.watch();
    });
  }

  /** Without `close`, so that the next connection can resume what this one had. */
  disconnect() {
    if (this.socket) {
      abandon(this.socket);
      this.socket = null;
      this.consumersByHandle.clear();
      this.patience.disconnected();
      this.requests.disconnected();
      this.pulls.disconnected();
      this.producers.forEach((producer) => producer.disconnected());
      this.consumers.forEach((consumer) => consumer.disconnected());
    }
  }

  lost(reason) {
    this.disconnect();
    if (this.left) {
      this.left();
    } else {
      this.onStateChange("reconnecting");
      this.onError(new SluiceError("UNAVAILABLE", reason));
      void this.reconnect();
    }
  }

  async reconnect() {
    for (let failures = 0; !this.socket && !this.ended; failures++) {
      const error = await this.open().catch((failure) => failure);
      if (!error || this.socket || this.ended) {
        return;
      }
      this.onError(error);
      if (isFinal(error)) {
        this.end(error);
        return;
      }
      await this.pause(backoffMs(Math.min(failures, 4), error));
    }
  }

  /** The node stops or cannot serve: tries the others, and stays if none takes this client. */
  async goAway({ code, message, endpoints }) {
    this.onError(new SluiceError(code, `the server asks to connect elsewhere: ${message}`));
    this.nextUrl = (this.nextUrl + 1) % this.urls.length;
    // A single address may be that of a load balancer.
    await this.tryEach(Math.max(this.urls.length - 1, endpoints?.length ? 1 : 0));
  }

  end(reason) {
    if (!this.ended) {
      this.ended = reason;
      this.disconnect();
      this.atEnd.forEach((task) => task());
      this.pulls.end();
      this.requests.failAll(reason);
      this.routers.forEach((router) => router.end(reason));
      this.producers.forEach((producer) => producer.end(reason));
      this.consumers.forEach((consumer) => consumer.end(reason));
      this.progress();
      this.onStateChange("closed");
    }
  }

  send(message) {
    this.socket?.send(typeof message === "string" ? message : JSON.stringify(message));
  }

  received(message) {
    // Ids are "publish GROUP SEQUENCE", "open GROUP", "subscribe NUMBER" and "pull NUMBER".
    const [request, name, number] = String(message.id ?? "").split(" ");
    this.patience.heard(message);
    message.warnings?.forEach(warnOnce);
    if (request === "pull") {
      return this.pulls.answered(message);
    }
    const producer = this.producers.get(message.group ?? name);
    const consumer = this.consumersByHandle.get(message.consumer) ?? this.consumers.get(Number(name));
    const error = message.code && errorOf(message);
    switch (message.op) {
      case "confirm":
        return producer?.confirmed(Number(number), message.outcome);
      case "reject":
        return producer?.rejected(Number(number), error, this.retryThrottled ? undefined : message.overRate);
      case "producerOpened":
        return producer?.opened(message);
      case "producerClosed":
        return producer?.closed(error);
      case "partitions":
        return this.toldPartitions(message);
      case "subscribed":
        return consumer?.accepted(message);
      case "deliver":
        return consumer?.delivered(message);
      case "settled":
        return consumer?.applied(message.frames);
      case "ackOverdue":
        return consumer?.overdue(message.tag);
      case "activeChanged":
        return consumer?.setActive(message.active);
      case "unsubscribed":
        return consumer?.unsubscribed(error);
      case "repliesOpened":
        return this.requests.opened(message.address);
      case "replied":
        return this.requests.replied(message);
      case "durability":
        return this.durabilities.set(message.group, message.durability);
      case "throttled":
        return this.onThrottled(message);
      case "goaway":
        return void this.goAway(message);
      case "closed":
        return this.left?.();
      case "error":
        if (request === "publish") {
          return producer?.malformed(Number(number), error);
        } else if (request === "open") {
          return producer?.refused(error);
        } else if (request === "replies") {
          return this.requests.failAll(error);
        }
        return request === "subscribe" ? consumer?.refused(error) : this.onError(error);
      default: // "heartbeat", "held", or what a newer server says.
    }
  }

  /** Returns a function that cancels the task. The client's end cancels it too, or runs it at once if `alsoAtEnd`. */
  later(ms, task, alsoAtEnd = false) {
    const cancel = () => {
      clearTimeout(timer);
      this.atEnd.delete(stop);
    };
    const stop = (due = alsoAtEnd) => {
      cancel();
      due && task();
    };
    const timer = setTimeout(() => stop(true), Math.max(0, Math.min(ms, MOST_TIMEOUT_MS)));
    this.ended ? stop() : this.atEnd.add(stop);
    return cancel;
  }

  /** Runs the task unless the connection is another one by then. */
  laterHere(ms, task) {
    const socket = this.socket;
    this.later(ms, () => this.socket === socket && task());
  }

  /** Fulfilled after the time, or when the client ends. */
  pause(ms) {
    return new Promise((done) => this.later(ms, done, true));
  }
}

/** Times the default waits. One ends when its whole timeout has passed without progress, and without a hold. */
class Patience {
  constructor(client) {
    Object.assign(this, { client, heldUntilMs: -Infinity, reason: "" });
  }

  /** A refusal is a hold if it names a rate. Others, as for a full disk, may never pass. */
  heard({ op, limit, scope, waitMs, message, retryAfterMs }) {
    if (op === "held" || (op === "throttled" && waitMs > 0)) {
      this.held(limit, scope, op === "held" || this.client.features & HOLDS ? 0 : waitMs);
    } else if (retryAfterMs > 0) {
      const [, rate] = /limit '([a-z]+\.[a-zA-Z]*erSecond)'/.exec(message) ?? [];
      rate && this.held(rate, "", retryAfterMs);
    }
  }

  held(limit, scope, waitMs) {
    if (!limit.startsWith("deliver")) {
      const of = scope ? ` of the ${scope.replace(":", " ")}` : "";
      this.reason = limit.includes(".") ? `the limit ${limit}${of}` : `the server's ${limit}`;
      this.heldUntilMs = Math.max(this.heldUntilMs, performance.now() + waitMs + HELD_MS);
    }
  }

  disconnected() {
    this.heldUntilMs = Math.min(this.heldUntilMs, performance.now());
  }

  /** For the end of an error's text: what has held this client back within so many ms, or an empty text. */
  explain(withinMs) {
    return this.heldUntilMs > performance.now() - withinMs ? `; this client was held back by ${this.reason}` : "";
  }

  /** As the client's `later`. A hold counts while `isExcused`. `progressMs` tells when the work last got on. */
  later(ms, task, alsoAtEnd = false, work = {}) {
    const { isExcused = () => true, progressMs = () => -Infinity, maxHoldMs = MAX_HOLD_MS } = work;
    const beganMs = performance.now();
    let heldMs = beganMs;
    let cancel = doNothing;
    const look = () => {
      const nowMs = performance.now();
      const sinceMs = Math.max(beganMs, progressMs());
      heldMs = this.heldUntilMs > heldMs && isExcused() ? Math.min(nowMs, this.heldUntilMs) : heldMs;
      const leftMs = Math.max(sinceMs, Math.min(heldMs, sinceMs + maxHoldMs)) + ms - nowMs;
      if (leftMs > 0 && !this.client.ended) {
        cancel = this.client.later(Math.min(leftMs, HELD_MS / 2), look, alsoAtEnd);
      } else if (alsoAtEnd || !this.client.ended) {
        task();
      }
    };
    look();
    return () => cancel();
  }
}

/** Requests that wait for replies. Their address ends with its connection, so those that were published fail then. */
class Requests {
  constructor(client) {
    Object.assign(this, { client, waiting: new Map(), lastNumber: 0, address: null, opening: false });
  }

  /** @param patient whether the time for the replies begins when the request is stored */
  ask(publish, count, timeoutMs, patient) {
    const { client } = this;
    return new Promise((resolve, reject) => {
      const number = ++this.lastNumber;
      const replies = [];
      const finish = (error) => {
        cancel();
        this.waiting.delete(number);
        error ? reject(error) : resolve(replies);
      };
      const unsent = () => new SluiceError("UNAVAILABLE", `the request could not be sent within ${timeoutMs} ms`);
      const late = () => finish(this.address ? null : unsent());
      let cancel = (patient ? client.patience : client).later(timeoutMs, late);
      const stored = () => {
        if (patient && this.waiting.has(number)) {
          cancel();
          cancel = client.later(timeoutMs, late);
        }
      };
      // The timer above reports the timeout. That of the publish only keeps it from going out later.
      const failed = (error) => error.code === "TIMEOUT" || finish(error);
      const send = () => publish(`${this.address}.${number}`).then(stored, failed);
      this.waiting.set(number, { count, replies, finish, send });
      this.address ? send() : this.open();
    });
  }

  open() {
    if (this.client.socket && !this.opening && this.waiting.size > 0) {
      this.opening = true;
      this.client.send({ op: "openReplies", id: "replies" });
    }
  }

  opened(address) {
    this.address = address;
    this.waiting.forEach(({ send }) => send());
  }

  replied(fields) {
    const request = this.waiting.get(fields.number);
    if (request && request.replies.push(new Message(fields, doNothing)) >= request.count) {
      request.finish();
    }
  }

  disconnected() {
    if (this.address) {
      this.failAll(new SluiceError("UNAVAILABLE", "the connection ended first; the request may have been handled"));
    }
    Object.assign(this, { address: null, opening: false });
  }

  failAll(error) {
    this.opening = false;
    this.waiting.forEach(({ finish }) => finish(error));
  }
}

/** Pull receives and their settlements. Both belong to no connection, so they are repeated over the next one. */
class Pulls {
  constructor(client) {
    Object.assign(this, { client, waiting: new Map(), settling: new Set(), lastNumber: 0 });
    /** Receipt of a message that the program works on → cancels the timer of its lease. */
    this.held = new Map();
    /** The attempts to receive that are under way. */
    this.receiving = new Set();
    this.draining = false;
    this.drained = doNothing;
  }

  /** A lease begins at the server, so an answer that took longer than the lease may hold messages of others. */
  async receive(fields, waitMs) {
    const untilMs = performance.now() + waitMs;
    const withinMs = Math.max(fields.leaseMs, LEAST_ANSWER_MS);
    const attempt = async () => {
      const sentMs = performance.now();
      const partMs = Math.ceil(Math.max(0, Math.min(untilMs - sentMs, MAX_WAIT_MS, withinMs * 0.75)));
      const { messages } = await this.ask({ op: "receive", ...fields, waitMs: partMs });
      if (messages.length && (this.draining || performance.now() - sentMs >= withinMs)) {
        await this.ask({ op: "settleReceipts", action: "release", receipts: messages.map(({ receipt }) => receipt) });
        throw new SluiceError("UNAVAILABLE", "the answer took longer than the lease lasts: raise leaseMs");
      }
      return messages.map((message) => this.leased({ ...message, queue: fields.queue }, fields.leaseMs));
    };
    while (!this.draining) {
      const messages = await this.retry(() => (this.draining ? [] : this.track(attempt())), untilMs);
      if (messages.length || (!this.draining && performance.now() >= untilMs)) {
        return messages;
      }
    }
    // The error may end the process. So it waits for `close`, unless that may be waiting for the caller.
    if (!this.client.isHeldUp()) {
      await this.client.closing;
    }
    throw this.client.ended ?? closedError();
  }

  track(attempt) {
    this.receiving.add(attempt);
    return attempt.finally(() => this.receiving.delete(attempt));
  }

  leased(fields, leaseMs) {
    const { receipt } = fields;
    const settle = (action, delayMs, reason) => {
      const outcome = this.settle({ op: "settleReceipts", action, delayMs, reason, receipts: [receipt] });
      this.hold(receipt, action === "extend" && this.held.has(receipt) ? delayMs : 0);
      return outcome;
    };
    const letGo = () => this.hold(receipt, 0);
    const message = new LeasedMessage(fields, settle, letGo);
    const claim = (outcome) => outcome.then(letGo, doNothing);
    deliveries.set(message, { client: this.client, fields, receipt, settled: false, claim });
    this.hold(receipt, this.client.closeWaitsForReceived ? leaseMs : 0);
    return message;
  }

  /** Keeps the leases of what a transaction acks until its outcome, since it may wait for a rate. */
  keepUntil(receipts, outcome) {
    const { client } = this;
    const untilMs = performance.now() + MAX_HOLD_MS;
    const keep = () => {
      if (client.features & HOLDS) {
        client.send({ op: "settleReceipts", id: "pull 0", action: "keep", delayMs: KEEP_MS, receipts });
      }
      cancel = performance.now() < untilMs ? client.later(KEEP_EVERY_MS, keep) : doNothing;
    };
    let cancel = client.later(FIRST_KEEP_MS, keep);
    void outcome.catch(doNothing).then(() => cancel());
  }

  /** Lets `close` wait for a message for so long from now. */
  hold(receipt, ms) {
    this.held.get(receipt)?.();
    this.held.delete(receipt);
    if (ms > 0) {
      const cancel = this.client.later(ms, () => this.hold(receipt, 0));
      this.held.set(receipt, cancel);
    } else if (this.held.size === 0) {
      this.drained();
    }
  }

  /** Takes no more messages. Fulfilled once the program has settled those that it has. */
  async drain() {
    this.draining = true;
    this.waiting.forEach(({ op }, id) => op === "receive" && this.client.send({ op: "cancelReceive", id }));
    await Promise.race([Promise.allSettled(this.receiving), this.client.pause(CLOSE_TIMEOUT_MS)]);
    await new Promise((done) => (this.held.size ? (this.drained = done) : done()));
  }

  giveUp() {
    if (this.held.size) {
      const problem = `close() gave up on ${this.held.size} received message(s), which fail when their lease ends`;
      this.client.onError(new SluiceError("TIMEOUT", `${problem}: settle each, or raise its timeoutMs`));
    }
  }

  end() {
    this.held.clear();
  }

  settle(request) {
    const outcome = this.retry(() => this.ask(request), performance.now(), true)
      .then(({ states: [state] }) => {
        if (state === "invalid") {
          throw new SluiceError("FORBIDDEN", "the receipt is not valid: check that the key may consume its queue");
        }
        return state === "done";
      })
      .finally(() => this.settling.delete(outcome));
    this.settling.add(outcome);
    return outcome;
  }

  /** Repeats an attempt whose failure may pass, until some time after `untilMs`. A settlement outlasts throttling. */
  async retry(attempt, untilMs, settles = false) {
    const lastMs = untilMs + MAX_HOLD_MS;
    for (let failures = 0; ; failures++) {
      try {
        return await attempt();
      } catch (error) {
        untilMs = settles && error.code === "THROTTLED" ? Math.min(performance.now(), lastMs) : untilMs;
        if (this.client.ended || !error.retryable || performance.now() > untilMs + CONNECT_TIMEOUT_MS) {
          throw this.client.ended ?? error;
        }
        await this.client.pause(backoffMs(Math.min(failures, 4), error));
      }
    }
  }

  ask(request) {
    return new Promise((resolve, reject) => {
      const id = `pull ${++this.lastNumber}`;
      this.waiting.set(id, { op: request.op, resolve, reject });
      this.client.socket ? this.client.send({ ...request, id }) : this.disconnected();
    });
  }

  answered(answer) {
    const asked = this.waiting.get(answer.id);
    this.waiting.delete(answer.id);
    answer.op === "error" ? asked?.reject(errorOf(answer)) : asked?.resolve(answer);
  }

  disconnected() {
    this.waiting.forEach(({ reject }) => reject(new SluiceError("UNAVAILABLE", "there is no connection to a server")));
    this.waiting.clear();
  }
}

/** Scheduled and prepared messages. A repeated decision gets the outcome of the first, so requests can be repeated. */
class Deferrals {
  constructor(client) {
    this.client = client;
  }

  static timed(op, options) {
    const { at, ...rest } = checked(op, options, SCHEDULE_OPTIONS);
    if ((at === undefined) === (rest.afterMs === undefined)) {
      throw mistake(TypeError, `${op} needs either afterMs (a delay) or at (a time)`);
    }
    return { ...rest, atMs: at };
  }

  requireSupport(op) {
    if (!(this.client.features & DEFERRED_MESSAGES)) {
      throw unsupported("scheduled and prepared messages");
    } else if (SCHEDULE_OPS.includes(op) && !(this.client.features & SCHEDULES)) {
      throw unsupported("replaced and repeating schedules");
    }
  }

  async publish(op, queue, body, { id = randomId(), ...options }) {
    await this.send(op, queue, body, { id, ...options });
    return id;
  }

  /** A confirm that the server has repeated may lack the outcome. */
  async put(op, queue, body, options) {
    const outcome = await this.send(op, queue, body, { ...options, id: deferralName("id", options.id) });
    return typeof outcome === "string" ? outcome : "stored";
  }

  send(op, queue, body, { id, timeoutMs, ...options }) {
    const fields = { op, queue: queueName("queue", queue), messageId: id, ...this.client.encode(body, options) };
    this.requireSupport(op);
    return this.client.enqueue(fields.queue.split("/")[0], fields, timeoutMs);
  }

  /** Repeats the request until it has a response, or until the client ends. Returns null once it is not wanted. */
  async ask(request, isWanted = () => true) {
    const { pulls } = this.client;
    this.requireSupport(request.op);
    return pulls.retry(() => (isWanted() ? pulls.ask(request) : null), Infinity);
  }

  /** `close` waits for a decision as it waits for a settlement. */
  async decide(op, queue, id) {
    const { settling } = this.client.pulls;
    // Each repeat has the same token, so that a late one spares a newer message with this id.
    const token = parseInt(randomId().slice(0, 12), 16);
    const response = this.ask({ op, queue: queueName("queue", queue), messageId: deferralName("id", id), token });
    settling.add(response);
    return (await response.finally(() => settling.delete(response))).outcome;
  }

  async list(op, queue, options, Item = DeferredMessage) {
    const request = { op, queue: queueName("queue", queue), ...checked(op, options, LIST_OPTIONS) };
    const { messages, next } = await this.ask(request);
    return { messages: messages.map((fields) => new Item(fields)), next };
  }
}

/** Polls for the overdue prepared messages of one owner, and decides them one at a time by a callback. */
class Checker {
  constructor(client, request, callback) {
    Object.assign(this, { client, request, callback, closed: false, cancelTimer: doNothing });
  }

  isOpen() {
    return !this.closed && !this.client.closing && !this.client.ended;
  }

  /** Fails if the server refuses the first check. */
  async start() {
    const overdue = await this.poll();
    if (!this.isOpen()) {
      throw this.client.ended ?? closedError();
    }
    // After the caller has the checker, which its callback may use.
    this.cancelTimer = this.client.later(0, () => void this.run(overdue));
  }

  async poll() {
    return (await this.client.deferrals.ask(this.request, () => this.isOpen()))?.messages ?? [];
  }

  async run(overdue) {
    for (const fields of overdue) {
      if (this.isOpen()) {
        await this.decide(new DeferredMessage(fields)).catch((thrown) => this.failed(thrown));
      }
    }
    if (this.isOpen()) {
      const next = async () => this.run(await this.poll().catch((thrown) => (this.failed(thrown), [])));
      this.cancelTimer = this.client.later(overdue.length ? 0 : CHECK_POLL_MS, () => void next());
    }
  }

  async decide(message) {
    const { queue, id } = message;
    const verdict = await this.callback.call(undefined, message);
    if (oneOf("commit", "rollBack", "unknown")("the result of the checker's callback", verdict) !== "unknown") {
      const outcome = await this.client.deferrals.decide(verdict, queue, id);
      if (outcome === (verdict === "commit" ? "rolled-back" : "committed")) {
        const problem = `the verdict on message ${id} of ${queue} is ${verdict}, but the message is ${outcome} already`;
        throw new SluiceError("CONFLICT", problem);
      }
    }
  }

  failed(thrown) {
    if (thrown !== this.client.ended) {
      this.client.onError(asError(thrown, "the checker's callback"));
    }
  }

  close() {
    this.closed = true;
    this.cancelTimer();
  }
}

/**
 * Gives each message for the plain name of one group to a producer: that of its partition, or the group's own.
 *
 * A message that has a sequence stays with its producer, which stores it once. When the way of such a message
 * changes, all later messages wait here for its outcome, which keeps their order.
 */
class Router {
  constructor(client, group) {
    Object.assign(this, { client, group, lastNumber: 0, turn: 0, leftInTurn: 0 });
    /** GROUP/QUEUE → what the server told about its partitions. */
    this.layouts = new Map();
    this.wasDivided = false;
    /** Whether the server has told the partitions since the group's producer was last asked to open. */
    this.told = false;
    /** Queues that got results of a transaction. The server forwards those, so a direct message could overtake them. */
    this.forwardedQueues = new Set();
    /** Partitions, as GROUP~N, for which there is no producer to be had. */
    this.forwardedPartitions = new Set();
    /** Messages that took another way than they would now. */
    this.earlier = [];
    this.waiting = new Set();
  }

  add(item) {
    Object.assign(item, { router: this, owner: this, number: ++this.lastNumber });
    this.waiting.add(item);
    if (this.noteResults(item)) {
      this.reroute();
    }
    this.pump();
  }

  withdraw(item) {
    this.waiting.delete(item);
  }

  /** Returns whether the item is a transaction that ends the direct way to a queue. */
  noteResults({ fields }) {
    const before = this.forwardedQueues.size;
    for (const result of fields.publish ?? []) {
      if (this.layouts.has(result.queue) && partitionKey(this.layouts.get(result.queue), result) !== undefined) {
        this.forwardedQueues.add(result.queue);
      }
    }
    return this.forwardedQueues.size > before;
  }

  learn(queues) {
    const layouts = new Map(queues.map((layout) => [`${this.group}/${layout.queue}`, layout]));
    this.told = true;
    if (JSON.stringify([...layouts]) !== JSON.stringify([...this.layouts])) {
      Object.assign(this, { layouts, wasDivided: true });
      this.forwardedQueues.forEach((queue) => layouts.has(queue) || this.forwardedQueues.delete(queue));
      this.forwardedPartitions.clear();
      this.reroute();
    }
  }

  /** The request to open the group's producer has its answer. Before that the server tells partitions, if any. */
  answered() {
    if (!this.told) {
      this.learn([]);
    }
  }

  /** Takes back the messages that have no sequence, and finds those that later ones must wait for. */
  reroute() {
    const producers = [...this.client.producers.values()];
    const isOwn = (item) => item.router === this;
    const unsent = [this, ...producers].flatMap(({ waiting }) => [...waiting].filter(isOwn));
    const begun = producers.flatMap(({ sent, again }) => [...sent.values(), ...again].filter(isOwn));
    unsent.sort((a, b) => a.order - b.order).forEach((item) => this.takeBack(item));
    [...begun, ...unsent].forEach((item) => this.noteResults(item));
    this.earlier = begun.filter(({ fields, owner }) => (this.wayOf(fields) ?? owner.group) !== owner.group);
  }

  takeBack(item) {
    item.owner.waiting.delete(item);
    item.owner = this;
    this.waiting.add(item);
  }

  pump() {
    while (this.earlier.length && !this.earlier.at(-1).owner.isUnderWay(this.earlier.at(-1))) {
      this.earlier.pop();
    }
    for (const item of this.earlier.length ? [] : this.waiting) {
      this.waiting.delete(item);
      const way = this.wayOf(item.fields);
      item.isKeyless = way === undefined;
      this.client.producerOf(way ?? this.wayInTurn(this.layouts.get(item.fields.queue).partitions)).add(item);
    }
  }

  /** The group of the producer for a message, or undefined if any partition will do. */
  wayOf(fields) {
    const layout = this.layouts.get(fields.queue);
    // A scheduled or prepared message waits in the home group, whatever its partition will be.
    if (!layout || this.forwardedQueues.has(fields.queue) || fields.messageId) {
      return this.group;
    }
    const key = partitionKey(layout, fields);
    return key === undefined ? undefined : this.wayTo((murmur2(utf8.encode(key)) & 0x7fffffff) % layout.partitions);
  }

  wayTo(partition) {
    const { producers, mostProducers } = this.client;
    const group = `${this.group}~${partition}`;
    if (producers.size >= mostProducers && !producers.has(group)) {
      this.forwardedPartitions.add(group);
    }
    return this.forwardedPartitions.has(group) ? this.group : group;
  }

  /** By chance, since a counter would fall in step with a program that alternates between queues. */
  wayInTurn(count) {
    const producerAt = (turn) => this.client.producers.get(this.wayTo(turn % count));
    if (--this.leftInTurn <= 0 || !producerAt(this.turn)?.isBusy()) {
      Object.assign(this, { turn: Math.floor(Math.random() * 2 ** 30), leftInTurn: TURN_COUNT });
    }
    for (let skipped = 0; skipped < count && producerAt(this.turn)?.isStalled(); skipped++) {
      this.turn++;
    }
    return this.wayTo(this.turn % count);
  }

  isFlushed() {
    return this.waiting.size === 0;
  }

  isDone() {
    return this.isFlushed();
  }

  end(reason) {
    this.waiting.forEach((item) => item.reject(reason));
    this.waiting.clear();
  }
}

/** The text that decides the partition of a message, or undefined. */
function partitionKey({ orderHeader, idHeader, neutralKey }, { key, headers = {} }) {
  if (key && !orderHeader) {
    return key === neutralKey ? undefined : key;
  }
  const name = orderHeader || idHeader;
  return Object.hasOwn(headers, name) ? headers[name] : undefined;
}

/** MurmurHash2 with Kafka's seed. */
function murmur2(bytes) {
  const times = (value) => Math.imul(value, 0x5bd1e995);
  let hash = 0x9747b28c ^ bytes.length;
  for (let at = 0; at < bytes.length; at += 4) {
    // Bytes beyond the end count as 0.
    const word = bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
    const mixed = times(word);
    hash = at + 4 <= bytes.length ? times(hash) ^ times(mixed ^ (mixed >>> 24)) : times(hash ^ word);
  }
  hash = times(hash ^ (hash >>> 13));
  return hash ^ (hash >>> 15);
}

/** Bounds the bytes of all publishes without an outcome. With partitions, no producer can keep it from the others. */
class SharedWindow {
  constructor() {
    Object.assign(this, { bytes: 0, isShared: false, stalledBytes: 0, crowdedUntil: 0 });
    /** What waits in the producers of partitions that are stalled or not open. */
    this.backlogBytes = 0;
    /** Producers that wait with nothing under way. They go first, so small messages cannot starve a large one. */
    this.line = new Set();
  }

  admits(producer, bytes) {
    if (!this.isShared) {
      return this.bytes === 0 || this.bytes + bytes <= WINDOW_BYTES;
    } else if (producer.bytes > 0) {
      // It leaves as much free as it has.
      return this.line.size === 0 && this.bytes + producer.bytes + bytes <= WINDOW_BYTES;
    }
    const busyBytes = this.bytes - this.stalledBytes;
    if (this.line.size > 0 || (busyBytes > 0 && busyBytes + bytes > WINDOW_BYTES)) {
      this.line.add(producer);
    }
    return this.line.size === 0;
  }

  charge(producer, bytes) {
    producer.bytes += bytes;
    this.bytes += bytes;
  }

  /** The bytes of these producers do not keep another from having one message under way. */
  leaveOut(stalled) {
    this.stalledBytes = performance.now() < this.crowdedUntil ? 0 : stalled.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  countBacklog(producers) {
    this.backlogBytes = 0;
    for (const producer of producers) {
      if (this.excuses(producer)) {
        producer.waiting.forEach((item) => this.queued(producer, item));
      }
    }
  }

  queued(producer, { fields }) {
    if (this.excuses(producer)) {
      this.backlogBytes += JSON.stringify(fields).length + PUBLISH_OVERHEAD_BYTES;
    }
  }

  /** Whether `ready` passes over what waits in this producer. */
  excuses(producer) {
    const hasRoom = this.isShared && this.backlogBytes <= BACKLOG_BYTES;
    return hasRoom && producer.group.includes("~") && (producer.state !== "open" || producer.isStalled());
  }

  serveLine() {
    const line = [...this.line];
    this.line.clear();
    line.forEach((producer) => producer.pump());
  }
}

/** Publishes to one group or partition. Numbers the messages, so that the server stores each once. */
class Producer {
  constructor(client, group) {
    Object.assign(this, { client, group });
    this.waiting = new Set();
    /** Sequence → message without an outcome, in order. */
    this.sent = new Map();
    /** Messages that go before those that wait, since the server refused them for now. */
    this.again = [];
    /** Most messages under way: one after the server refused one for now, then double with each that it accepts. */
    this.window = client.maxInFlight;
    this.pausedUntil = 0;
    /** What it has of the client's window. */
    this.bytes = 0;
    /** When it began to wait for the server's next answer. */
    this.sinceMs = performance.now();
    this.lastSequence = null;
    /** closed, opening, open, or pausing before it is opened again */
    this.state = "closed";
    /** Requests to open whose connection ended first: the server may still carry them out. */
    this.lostOpens = 0;
    this.failures = 0;
  }

  add(item) {
    item.owner = this;
    if (this.failure) {
      item.reject(this.failure);
      return;
    }
    this.waiting.add(item);
    this.client.window.queued(this, item);
    if (this.state === "closed") {
      this.open();
    }
    this.pump();
  }

  withdraw(item) {
    if (!this.waiting.delete(item)) {
      this.again = this.again.filter((each) => each !== item);
    }
  }

  isUnderWay(item) {
    return this.sent.get(item.sequence) === item || this.again.includes(item);
  }

  isBusy() {
    return this.sent.size > 0 || this.state !== "open";
  }

  isStalled() {
    return this.isBusy() && performance.now() - this.sinceMs > STALLED_MS;
  }

  returnKeyless() {
    this.waiting.forEach((item) => item.isKeyless && item.router.takeBack(item));
  }

  // Opening: the server says where the sequences stand

  open() {
    if (this.client.socket && !this.failure) {
      this.state = "opening";
      const { group } = this;
      if (this.client.routers.has(group)) {
        this.client.routers.get(group).told = false;
      }
      this.client.send({ op: "openProducer", id: `open ${group}`, group, producer: this.client.producerName });
    }
  }

  disconnected() {
    this.lostOpens += this.state === "opening" ? 1 : 0;
    this.state = "closed";
  }

  opened({ lastSeq: lastSequence }) {
    this.client.routers.get(this.group)?.answered();
    this.state = "open";
    this.lastSequence ??= lastSequence;
    const [firstSent = this.lastSequence + 1] = this.sent.keys();
    if (lastSequence > this.lastSequence) {
      const name = this.client.producerName;
      this.end(new SluiceError("ALREADY_EXISTS", `another client used the producer name ${name}`));
    } else if (lastSequence < firstSent - 1) {
      this.lastSequence = lastSequence;
      this.giveUpSent("the server has forgotten this producer");
    } else {
      this.sent.forEach((item, sequence) => this.client.send(this.text(item, sequence)));
    }
    this.client.progress();
  }

  openLater(error) {
    this.state = "pausing";
    const waitMs = Math.min(backoffMs(this.failures++, error), error?.retryAfterMs ? MOST_PAUSE_MS : Infinity);
    this.client.laterHere(waitMs, () => this.state === "pausing" && this.open());
  }

  refused(error) {
    const { client, group } = this;
    const router = client.routers.get(group.split("~")[0]);
    const isDirect = router && group !== router.group;
    const hasBegun = this.sent.size + this.again.length > 0;
    if (error.retryable || (isDirect && hasBegun && this.failures < MOST_REFUSALS)) {
      this.openLater(error);
      return;
    } else if (isDirect) {
      router.forwardedPartitions.add(group);
      router.reroute();
    }
    // The next publish tries again, since the operator may have changed the cause.
    client.producers.delete(group);
    this.end(error);
    if (router && !isDirect) {
      router.answered();
      router.wasDivided || client.routers.delete(group);
      client.progress();
    }
  }

  closed(error) {
    const byItself = error.code === "ALREADY_EXISTS" && (this.client.forgetProducer || this.lostOpens > 0);
    if (error.retryable || byItself) {
      this.lostOpens = Math.max(0, this.lostOpens - (byItself ? 1 : 0));
      this.openLater(error);
    } else {
      this.end(error);
    }
  }

  // Sending

  text({ fields }, seq) {
    const id = `publish ${this.group} ${seq}`;
    const queue = fields.queue && this.group + fields.queue.slice(fields.queue.indexOf("/"));
    return JSON.stringify({ ...fields, queue, id, producer: this.client.producerName, seq });
  }

  isFlushed() {
    return this.again.length + this.waiting.size === 0;
  }

  /** Whether no caller waits for an outcome. */
  isDone() {
    return this.isFlushed() && [...this.sent.values()].every(({ expired }) => expired);
  }

  pump() {
    const { client, sent } = this;
    while (this.state === "open" && sent.size < this.window && Date.now() >= this.pausedUntil && !this.isFlushed()) {
      const [item] = this.again.length ? this.again : this.waiting;
      // Its size from the last attempt spares encoding it for each outcome of another partition.
      if (item.bytes && !client.window.admits(this, item.bytes)) {
        return;
      }
      const sequence = this.lastSequence + 1;
      const text = this.text(item, sequence);
      const bytes = utf8.encode(text).length;
      const isTooLarge = bytes > client.maxTextBytes;
      item.bytes = bytes + PUBLISH_OVERHEAD_BYTES;
      if (!isTooLarge && !client.window.admits(this, item.bytes)) {
        return;
      }
      this.waiting.delete(item) || this.again.shift();
      if (isTooLarge) {
        item.reject(tooLarge(bytes, client.maxTextBytes));
      } else {
        client.window.charge(this, item.bytes);
        this.sinceMs = sent.size ? this.sinceMs : performance.now();
        this.lastSequence = item.sequence = sequence;
        sent.set(sequence, item);
        client.send(text);
      }
    }
  }

  // Outcomes

  /** Removes what has an outcome. */
  take(sequences) {
    const items = sequences.map((sequence) => this.sent.get(sequence)).filter(Boolean);
    sequences.forEach((sequence) => this.sent.delete(sequence));
    items.forEach((item) => this.client.window.charge(this, -item.bytes));
    this.sinceMs = performance.now();
    return items;
  }

  /** @param outcome of a message that replaces another one, or repeats */
  confirmed(sequence, outcome) {
    this.failures = 0;
    this.window = Math.min(2 * this.window, this.client.maxInFlight);
    for (const item of this.take([sequence])) {
      this.client.closeProgressMs = item.order <= this.client.closeOrder ? this.sinceMs : this.client.closeProgressMs;
      item.resolve(sequence, outcome);
    }
    this.client.progress();
  }

  /** @param overRate "reject" if the tenant's limits ask for errors instead of waiting */
  rejected(sequence, error, overRate) {
    if (["OUT_OF_SEQUENCE", "UNKNOWN_PRODUCER", "UNAVAILABLE"].includes(error.code)) {
      // The sequence is still free: all that has no outcome is sent again once the producer is open again.
      if (error.retryAfterMs) {
        this.client.window.crowdedUntil = performance.now() + CROWDED_MS;
      }
      if (this.state === "open" && this.sent.has(sequence)) {
        this.openLater(error);
      }
      return;
    }
    for (const item of this.take([sequence])) {
      // A transaction that failed would count a failure for each message that it acks.
      const isMessage = ["publish", "schedule", "prepare", "replace", "repeat"].includes(item.fields.op);
      const fails = isMessage && [item.fields.overRate, overRate].includes("reject");
      if (error.code === "THROTTLED" && !fails) {
        this.throttled(item, error);
      } else {
        item.reject(error);
      }
    }
    this.client.progress();
  }

  /** Waits for the outcome of what is under way, and then as long as the server asks for, up to a second. */
  throttled(item, error) {
    this.sendAgain([item]);
    this.window = 1;
    if (this.sent.size === 0) {
      const waitMs = Math.min(backoffMs(this.failures++, error), MOST_PAUSE_MS);
      const until = Date.now() + waitMs;
      this.pausedUntil = until;
      // A timer may fire before the clock says so. It ends its pause all the same.
      this.client.later(waitMs + 1, () => {
        this.pausedUntil = this.pausedUntil === until ? 0 : this.pausedUntil;
        this.pump();
      });
    }
  }

  /** The server could not read a message. Its sequence is free, so it refuses what follows, which gets new ones. */
  malformed(sequence, error) {
    if (this.sent.has(sequence)) {
      const [item, ...later] = this.take([...this.sent.keys()].filter((sent) => sent >= sequence));
      item.reject(error);
      this.sendAgain(later);
      this.lastSequence = sequence - 1;
      this.openLater();
      this.client.progress();
    }
  }

  sendAgain(items) {
    this.again = [...this.again, ...items.filter(({ expired }) => !expired)].sort((a, b) => a.order - b.order);
  }

  leave() {
    if (this.state === "open") {
      const { producerName: producer, forgetProducer: forget } = this.client;
      this.client.send({ op: "closeProducer", group: this.group, producer, forget });
    }
  }

  giveUpSent(reason) {
    const error = new SluiceError("UNAVAILABLE", `${reason}; it is not known whether the message was stored`);
    this.take([...this.sent.keys()]).forEach((item) => item.reject(error));
  }

  end(reason) {
    this.failure = reason;
    this.state = "closed";
    this.giveUpSent(reason.message);
    [...this.again.splice(0), ...this.waiting].forEach((item) => item.reject(reason));
    this.waiting.clear();
    this.client.progress();
  }
}

/** Consumes one queue, over any number of connections. */
class Consumer {
  constructor(client, number, queue, handler, { prefetch = 100, concurrency = 1, autoAck = true, ...of }) {
    Object.assign(this, { client, number, queue, handler, concurrency, autoAck });
    const wanted = Math.ceil(Math.max(prefetch, concurrency));
    /** Without a limit of the program, the server's default applies. */
    this.prefetch = wanted === Infinity ? undefined : Math.min(wanted, MAX_PREFETCH);
    this.handlerTimeoutMs = of.handlerTimeoutMs ?? Infinity;
    /** What it wants of a topic. */
    this.of = { subscription: of.subscription, filter: of.filter, durable: of.durable, ...subscriptionOptions(of) };
    this.onActiveChange = guarded(client, of.onActiveChange ?? doNothing, (failure) => client.onError(failure));
    /** Undefined unless the server has told whether it is the active consumer. */
    this.active = undefined;
    this.running = 0;
    /** The deliveries that the program has not finished or not settled, oldest first. */
    this.held = new Set();
    this.busyKeys = new Set();
    /** Without a handler: takes the next message, while a loop waits for it. */
    this.asking = null;
    this.failures = 0;
    /** What the server calls it on this connection, and what it can be resumed by on the next one. */
    this.handle = null;
    this.consumerId = null;
    this.wasAccepted = false;
    /** Whether the server was asked to unsubscribe it. */
    this.leaving = false;
    this.stopped = false;
    /** Whether the server was asked, under this handle, to deliver no more. */
    this.halted = false;
    /** Whether that is so until a handler is free, after a message has timed out. */
    this.blocked = false;
    /** When the socket was last known to be read, and whether handlers wait for that now. */
    this.readMs = performance.now();
    this.catchingUp = false;
    this.ended = false;
    this.generation = 0;
    this.subscribed = new Promise((resolve, reject) => Object.assign(this, { accept: resolve, fail: reject }));
    this.closed = new Promise((done) => (this.finish = done));
    this.startOver();
  }

  /** Tags of the last subscription mean nothing any more: what it held is delivered again. */
  startOver() {
    this.generation++;
    this.held.forEach((delivery) => delivery.running || this.held.delete(delivery));
    this.lastTag = 0;
    this.buffer = [];
    this.acks = [];
    /** Acks and nacks that the server has not reported applied. */
    this.kept = [];
    /** Key → the last nack of a message with it. In a queue with order by key those behind it went back, too. */
    this.returnedKeys = new Map();
    /** Whether it gives everything back, to get it again in order. */
    this.renewing = false;
  }

  // Subscribing

  connected() {
    const { client, queue, consumerId, lastTag } = this;
    const request = { id: `subscribe ${this.number}`, queue, prefetch: this.stopped ? 1 : this.prefetch };
    if (!client.socket || this.ended) {
      return;
    } else if (this.stopped && !this.held.size && !this.kept.length && !this.acks.length) {
      this.end();
    } else if (consumerId) {
      const received = this.received.slice(-Math.floor(client.maxTextBytes / TOLD_DELIVERY_BYTES));
      client.send({ op: "resumeConsumer", ...request, consumerId, lastTag, received });
    } else {
      this.startOver();
      client.send({ op: "subscribe", ...request, ...this.of });
    }
  }

  accepted({ consumer, consumerId, orderByKey }) {
    Object.assign(this, { handle: consumer, consumerId, orderByKey, wasAccepted: true, failures: 0, toldCount: 0 });
    this.halted = false;
    this.blocked = false;
    /** The last deliveries from several partitions. The node may end before it has logged whose tags they have. */
    this.received = [];
    // Subscribing again after a failure must not move the subscription a second time.
    delete this.of.seek;
    this.client.consumersByHandle.set(consumer, this);
    this.returnedKeys.clear();
    this.kept.forEach((decision) => this.tell(decision));
    if (orderByKey && this.kept.some(({ fields }) => fields.op === "nack" && fields.outcome !== "discard")) {
      // The nack took messages of its key along. It is unknown which: the last connection ended before its answer.
      Object.assign(this, { renewing: true, consumerId: null, buffer: [] });
    }
    this.accept();
    this.pump();
    this.leaveWhenDone();
  }

  refused(error) {
    // For a moment the quota also counts what a connection had that was just lost.
    if (error.retryable || (this.wasAccepted && error.code === "QUOTA_EXCEEDED")) {
      if (error.code !== "THROTTLED") {
        this.client.onError(error);
      }
      this.askAgain(error);
    } else if (this.consumerId) {
      this.consumerId = null;
      this.connected();
    } else {
      this.stop(error);
    }
  }

  askAgain(error) {
    this.client.laterHere(backoffMs(this.failures++, error), () => this.connected());
  }

  setActive(active) {
    if (active !== this.active) {
      this.active = active;
      this.onActiveChange(active);
    }
  }

  /** Without a handle, another consumer may take over unnoticed. */
  deactivate() {
    if (this.active) {
      this.setActive(false);
    }
  }

  disconnected() {
    Object.assign(this, { handle: null, leaving: false });
    this.deactivate();
    this.leaveWhenDone();
  }

  /** The answer to `unsubscribe`, or the server's own decision. */
  unsubscribed(error) {
    const asked = this.leaving;
    this.lastAnswer = asked && this.deleting ? error : null;
    this.client.consumersByHandle.delete(this.handle);
    Object.assign(this, { handle: null, leaving: false, consumerId: null });
    this.deactivate();
    if (this.stopped) {
      this.end();
    } else if (asked) {
      this.connected();
    } else if (error.retryable) {
      this.askAgain(error);
    } else {
      this.stop(error);
    }
  }

  // Messages

  delivered(message) {
    const { tag, key, settled } = message;
    if (tag <= this.lastTag || this.renewing || this.leaving) {
      return;
    }
    this.lastTag = tag;
    this.readMs = this.running ? this.readMs : performance.now();
    const { partition, partitionTag } = message;
    if (partitionTag && this.received.push({ tag, partition, partitionTag }) > MAX_TOLD_DELIVERIES) {
      this.received.shift();
    }
    this.returnedKeys.forEach(({ number }, returned) => number <= settled && this.returnedKeys.delete(returned));
    if (this.returnedKeys.has(key)) {
      this.release([message]);
    } else {
      this.buffer.push(message);
      this.stopped ? this.giveBack() : this.pump();
    }
  }

  /** Begins with the next messages; with those of one key one after the other. */
  pump() {
    if (this.blocked && this.handle && !this.stopped && this.hasRoom()) {
      this.setBlocked(false);
    }
    // Without a connection others may get what this consumer holds.
    while (this.handle && !this.renewing && !this.stopped && this.running < this.concurrency) {
      const next = this.buffer.findIndex(({ key }) => !this.busyKeys.has(key));
      if (next < 0 || !this.hasRoom() || this.catchesUp()) {
        return;
      }
      this.run(this.buffer.splice(next, 1)[0]);
    }
  }

  /** Whether the program could start a message now. */
  hasRoom() {
    return Boolean(this.handler || this.asking) && this.running < this.concurrency;
  }

  /** A handler may have blocked the event loop. Then acks and the server's notices go before the next one. */
  catchesUp() {
    if (!this.catchingUp && performance.now() - this.readMs > UNREAD_MS) {
      this.catchingUp = true;
      const caughtUp = () => {
        Object.assign(this, { catchingUp: false, readMs: performance.now() });
        this.pump();
      };
      this.client.later(0, () => this.client.later(CATCH_UP_MS, caughtUp));
    }
    return this.catchingUp;
  }

  /** The queue's `ackTimeoutMs` has passed for that message. It fails only if the program has started it. */
  overdue(tag) {
    const started = [...this.held].find((each) => each.fields.tag === tag && each.generation === this.generation);
    const waiting = this.buffer.find((message) => message.tag === tag);
    if (this.leaving) {
      return;
    } else if (!this.hasRoom() && !this.blocked) {
      this.setBlocked(true);
    }
    if (started) {
      started.timeOut();
    } else if (waiting && this.hasRoom()) {
      // It waits for its key. If it came back at once, that key could fill the whole prefetch.
      this.buffer = this.buffer.filter((message) => message !== waiting);
      this.nack(waiting, { outcome: "release", postpone: true });
    } else if (waiting) {
      const all = this.buffer.splice(0);
      this.flush();
      this.release(all);
      const keyed = all.filter(({ key }) => this.orderByKey && key !== undefined);
      keyed.forEach(({ key }) => this.returnedKeys.set(key, this.kept.at(-1)));
    }
  }

  setBlocked(blocked) {
    this.blocked = blocked;
    const prefetch = blocked ? 0 : (this.prefetch ?? SERVER_PREFETCH);
    this.client.send({ op: "setPrefetch", consumer: this.handle, prefetch });
  }

  run(fields) {
    const delivery = new Delivery(this, fields);
    this.held.add(delivery);
    this.running++;
    if (fields.key !== undefined) {
      this.busyKeys.add(fields.key);
    }
    if (this.handler) {
      void this.call(delivery);
    } else {
      this.asking(delivery);
      this.asking = null;
    }
  }

  async call(delivery) {
    const { queue, handlerTimeoutMs: limitMs } = this;
    const late = () => new SluiceError("TIMEOUT", `the handler of ${queue} took over ${limitMs} ms (handlerTimeoutMs)`);
    const cancel = limitMs === Infinity ? doNothing : this.client.later(limitMs, () => delivery.fail(late()));
    try {
      // As a promise also if it throws at once, or the next handler would begin within this call.
      const result = await (async () => this.handler(delivery.message))();
      if (tagOf(result).endsWith("Generator")) {
        throw new TypeError(`the handler of ${queue} returned a generator, which nothing runs: use an async function`);
      }
      delivery.finish();
    } catch (thrown) {
      delivery.fail(asError(thrown, `the handler of ${queue}`));
    }
    cancel();
  }

  /** The program is through with a delivery, or has settled it later. */
  advance(delivery) {
    if (delivery.running) {
      delivery.running = false;
      this.running--;
      this.busyKeys.delete(delivery.fields.key);
    }
    if (delivery.settled || delivery.generation !== this.generation) {
      this.held.delete(delivery);
    }
    this.catchesUp();
    this.pump();
    this.leaveWhenDone();
  }

  warnIfSlow() {
    const [oldest] = this.held;
    if (!this.warned && this.handlerTimeoutMs === Infinity && performance.now() - oldest?.sinceMs > SLOW_MS) {
      this.warned = true;
      const remedy = "settle each message, and set handlerTimeoutMs if a handler may hang";
      warn(`a message of ${this.queue} is not finished after ${SLOW_MS} ms. Unless the job is that long, ${remedy}`);
    }
  }

  /** An iterator cannot tell `break` from an exception, so a loop that is left has not finished its message. */
  async *[Symbol.asyncIterator]() {
    if (this.handler || this.looping) {
      throw new TypeError("this consumer has had a handler or a loop: call messages() for each loop");
    }
    this.looping = true;
    let delivery;
    try {
      while ((delivery = await this.next())) {
        yield delivery.message;
        delivery.finish();
      }
    } finally {
      const closed = this.closeWithin();
      this.autoAck ? delivery?.message.nack() : delivery?.finish();
      // The code after the loop may still settle messages.
      if (this.autoAck || !this.held.size) {
        await closed;
      }
    }
    const reason = await this.closed;
    if (reason && !this.client.closing) {
      throw reason;
    }
  }

  next() {
    return new Promise((take) => {
      this.asking = take;
      this.ended ? take() : this.pump();
    });
  }

  settle({ tag, key }, outcome, delayMs, reason) {
    if (outcome === "ack") {
      this.acks.push(tag);
      if (this.acks.length === 1) {
        this.client.later(0, () => this.flush());
      } else if (this.acks.length === MAX_ACKS) {
        this.flush();
      }
      return;
    }
    this.nack({ tag, key }, { outcome, delayMs, reason });
  }

  nack({ tag, key }, fields) {
    this.flush();
    const nack = this.decide({ op: "nack", tags: [tag], ...fields });
    if (this.orderByKey && key !== undefined && fields.outcome !== "discard") {
      this.returnedKeys.set(key, nack);
      this.release(this.buffer.filter((message) => message.key === key));
      this.buffer = this.buffer.filter((message) => message.key !== key);
    }
  }

  /** For messages that the program has not seen: they return to their places. */
  release(messages) {
    for (let at = 0; at < messages.length; at += MAX_ACKS) {
      this.decide({ op: "nack", tags: messages.slice(at, at + MAX_ACKS).map(({ tag }) => tag), outcome: "release" });
    }
  }

  flush() {
    if (this.acks.length) {
      this.decide({ op: "ack", tags: this.acks.splice(0) });
    }
  }

  /** Kept until it is applied, to be sent again over the next connection. */
  decide(fields) {
    const decision = { fields, number: Infinity };
    this.kept.push(decision);
    this.tell(decision);
    return decision;
  }

  tell(decision) {
    if (this.handle) {
      this.halt();
      decision.number = ++this.toldCount;
      this.client.send({ ...decision.fields, consumer: this.handle });
    }
  }

  /** The server has applied so many of the acks and nacks that it was told over this connection. */
  applied(count) {
    while (this.kept[0]?.number <= count) {
      this.kept.shift();
    }
  }

  // The end

  /** Begins with no further message, and leaves once the program is through. The rest goes back to the queue. */
  async close(options) {
    const { timeoutMs } = closeOptions(options);
    void this.closed.then(this.client.warnIfHeldUp(() => timeoutMs === undefined && this.held.size > 0));
    await this.closeWithin(timeoutMs);
  }

  closeWithin(timeoutMs) {
    // By default a job may take any time, but not once its message is settled: its handler may be awaiting this.
    const onlySettled = timeoutMs === undefined && this.autoAck;
    if (timeoutMs !== Infinity) {
      const cancel = this.client.afterClosingTime(timeoutMs, () => this.giveUp(onlySettled), { forProgram: true });
      void this.closed.then(cancel);
    }
    return this.stopTaking();
  }

  stopTaking() {
    this.stopped = true;
    this.leaveWhenDone();
    return this.closed;
  }

  /** The time to close is over: what the program has not settled goes back, without a failure. */
  giveUp(onlySettled = false) {
    const abandoned = [...this.held].filter(({ settled }) => settled || !onlySettled);
    const unfinished = abandoned.filter(({ settled }) => !settled);
    abandoned.forEach((delivery) => delivery.abandon());
    if (unfinished.length) {
      const problem = `close() gave up on ${unfinished.length} unfinished message(s) of ${this.queue}`;
      const remedy = "do not await it while you have an unsettled message, or raise its timeoutMs";
      this.client.onError(new SluiceError("TIMEOUT", `${problem}: ${remedy}`));
    }
  }

  /** As `close`, and deletes the durable subscription. Fails if that stays. */
  async closeAndDelete() {
    this.client.needs({ closeAndDelete: true });
    this.deleting = !this.leaving;
    await this.close();
    if (this.lastAnswer?.code !== "NOT_FOUND") {
      throw this.lastAnswer ?? new SluiceError("UNAVAILABLE", "the subscription may still exist: delete it again");
    }
  }

  /** Stops the deliveries of a consumer that closes, if the server can. Else what it gives back comes straight back. */
  halt() {
    if (this.stopped && this.handle && !this.halted && !this.leaving && this.client.canSetPrefetch) {
      this.halted = true;
      this.client.send({ op: "setPrefetch", consumer: this.handle, prefetch: 0 });
    }
  }

  /** Lets others have what waits here, except behind a message with the same key that the program has. */
  giveBack() {
    this.halt();
    if (this.halted && this.handle && this.buffer.length) {
      const keys = new Set([...this.held].map(({ fields }) => fields.key));
      const stays = ({ key }) => key !== undefined && keys.has(key);
      this.flush();
      this.release(this.buffer.filter((message) => !stays(message)));
      this.buffer = this.buffer.filter(stays);
    }
  }

  leaveWhenDone() {
    const busy = this.stopped ? this.held.size : this.running;
    if (busy && !this.ended) {
      this.giveBack();
    }
    if (busy || this.ended || this.leaving || !(this.stopped || this.renewing)) {
      return;
    }
    this.flush();
    if (this.handle) {
      this.leaving = true;
      this.client.send({ op: "unsubscribe", consumer: this.handle, delete: this.deleting });
    } else if (this.stopped && !this.client.socket && !this.kept.length) {
      this.end();
    }
  }

  /** It cannot go on. */
  stop(error) {
    if (this.wasAccepted) {
      this.client.onError(error);
    }
    this.end(error);
  }

  end(error) {
    this.ended = true;
    this.stopped = true;
    this.client.consumers.delete(this.number);
    this.deactivate();
    this.fail(error ?? new SluiceError("UNAVAILABLE", "the consumer was closed"));
    this.finish(error);
    this.asking?.();
  }
}

/** A consumer's message in the hands of the program. */
class Delivery {
  constructor(consumer, fields) {
    Object.assign(this, { consumer, fields, client: consumer.client, generation: consumer.generation });
    this.sinceMs = performance.now();
    /** Whether its handler, or the body of its loop, is at work. */
    this.working = true;
    /** Whether it counts against `concurrency` and holds its key: while `working`, and then while `committing`. */
    this.running = true;
    this.settled = false;
    this.committing = false;
    this.timedOut = false;
    this.message = new Message(fields, (outcome, delayMs, reason) => this.settle(outcome, delayMs, reason));
    deliveries.set(this.message, this);
  }

  settle(outcome, delayMs, reason) {
    if (!this.settled && this.generation === this.consumer.generation) {
      // A message that has timed out is back in its queue, and takes no others along a second time.
      this.consumer.settle(this.timedOut ? { tag: this.fields.tag } : this.fields, outcome, delayMs, reason);
    }
    this.settled = true;
    // Settling lets a loop's body await `close`.
    this.working &&= Boolean(this.consumer.handler);
    this.advance();
  }

  finish() {
    this.working = false;
    this.consumer.autoAck ? this.settle("ack") : this.advance();
  }

  fail(error) {
    this.working = false;
    this.settle("requeue", undefined, this.client.exceptionReasons ? reasonOf(error) : undefined);
    this.client.onError(error);
  }

  /** The message fails, while its handler keeps its place and its key. */
  timeOut() {
    if (!this.timedOut && (!this.settled || this.committing)) {
      this.timedOut = true;
      this.consumer.nack(this.fields, { outcome: "requeue" });
    }
  }

  abandon() {
    this.working = false;
    this.settle("release");
  }

  advance() {
    if (!this.working && !this.committing) {
      this.consumer.advance(this);
    }
  }

  /** A transaction acks it. It goes back if that fails. */
  claim(outcome) {
    if (!this.settled) {
      Object.assign(this, { settled: true, committing: true });
      const end = (settled, decision) => {
        Object.assign(this, { settled, committing: false });
        this.settle(decision);
      };
      outcome.then(
        () => end(true),
        (error) => end(false, error?.code === "CONFLICT" ? "release" : "requeue"),
      );
    }
  }

  /** Called for each transmission of a transaction, since a consumer has another handle on each connection. */
  toJSON() {
    const { generation, handle } = this.consumer;
    return { consumer: (generation === this.generation && handle) || 0, tags: [this.fields.tag] };
  }
}

/** A delivered message. */
class Message {
  #fields;
  #settle;

  constructor(fields, settle) {
    const { queue, key, headers = {}, priority, timestampMs, deliveryCount, deadLetter, offset } = fields;
    Object.assign(this, { queue, key, headers, priority, timestampMs, deliveryCount, deadLetter, offset });
    this.partition = fields.partition ?? 0;
    this.#fields = fields;
    this.#settle = settle;
  }

  get lastFailure() {
    const { "sluice-failure-reason": reason, "sluice-failure-consumer": consumer = "" } = this.headers;
    const timestampMs = Date.parse(this.headers["sluice-failure-time"]);
    return reason === undefined || Number.isNaN(timestampMs) ? undefined : { reason, timestampMs, consumer };
  }

  get text() {
    return this.#fields.body ?? new TextDecoder().decode(this.bytes);
  }

  get bytes() {
    const { body, bodyBase64, compression, uncompressedBytes } = this.#fields;
    if (body !== undefined) {
      return utf8.encode(body);
    }
    const bytes = Uint8Array.from(atob(bodyBase64), (character) => character.charCodeAt(0));
    return compression ? decompress(bytes, uncompressedBytes) : bytes;
  }

  json() {
    return JSON.parse(this.text);
  }

  ack() {
    return this.#settle("ack");
  }

  nack(options) {
    const { delayMs, reason } = checked("nack", options, { delayMs: duration, reason: failureReason });
    return this.#settle("requeue", delayMs, reason);
  }

  discard(options) {
    // As a callback, it may be passed anything.
    const given = tagOf(options) === "Object" && "reason" in options ? options : null;
    return this.#settle("discard", undefined, checked("discard", given, { reason: failureReason }).reason);
  }

  release() {
    return this.#settle("release");
  }
}

/** A message of `receive`. Its decisions are promises. */
class LeasedMessage extends Message {
  /** @param passOn called when the program takes the receipt: another process may settle the message then */
  constructor(fields, settle, passOn) {
    super(fields, settle);
    Object.defineProperty(this, "receipt", { enumerable: true, get: () => (passOn(), fields.receipt) });
    this.extend = async (leaseMs) => settle("extend", whole(0, MAX_LEASE_MS)("leaseMs", leaseMs));
  }

  async nack(options) {
    return super.nack(options);
  }

  async discard(options) {
    return super.discard(options);
  }
}

/** A scheduled or prepared message that waits outside its queue. */
class DeferredMessage {
  #content;

  constructor(fields) {
    const { queue, messageId: id, key, headers = {}, priority, storedMs, dueMs, owner, checkCount, parked } = fields;
    Object.assign(this, { queue, id, key, headers, priority, storedMs, dueMs, owner, checkCount, parked });
    this.#content = new Message(fields, doNothing);
  }

  get text() {
    return this.#content.text;
  }

  get bytes() {
    return this.#content.bytes;
  }

  json() {
    return this.#content.json();
  }
}

/** A repeating schedule, with the message that it sends. */
class Schedule extends DeferredMessage {
  constructor(fields) {
    super(fields);
    const { everyMs, cron, zone, startMs, paused, lastDueMs, occurrenceCount, skippedCount } = fields;
    Object.assign(this, { everyMs, cron, zone, startMs, paused, lastDueMs, occurrenceCount, skippedCount });
  }
}

// Arguments

/** Returns a copy of the known options, each through its check. `null` and `undefined` mean that one is not given. */
function checked(call, options, checks) {
  if (options == null) {
    return {};
  } else if (typeof options !== "object" || ["Array", "Map", "Promise"].includes(tagOf(options))) {
    throw wrongType(`the options of ${call}`, "an object", options);
  }
  warnOfUnknown(call, options, checks);
  const copy = {};
  for (const name in checks) {
    const value = options[name];
    if (value != null) {
      copy[name] = checks[name](name, value);
    }
  }
  return copy;
}

/** Warns once for each name. It does not throw, since programs that pass other fields along must go on working. */
function warnOfUnknown(call, options, checks) {
  for (const name of Object.keys(options)) {
    if (!Object.hasOwn(checks, name) && !warned.has(`${call} ${name}`)) {
      warned.add(`${call} ${name}`);
      const known = Object.keys(checks);
      const near = known.find((each) => each.toLowerCase().startsWith(name.toLowerCase().replaceAll("_", "")));
      const remedy = near ? `did you mean "${near}"?` : `it takes ${known.join(", ")}`;
      warn(`${call} ignores the unknown option "${name}": ${remedy}`);
    }
  }
}

/** A signal handler gets the name of its signal. */
function closeOptions(options) {
  return checked("close", typeof options === "string" && options.startsWith("SIG") ? null : options, CLOSE_OPTIONS);
}

function mistake(Type, problem) {
  const error = Object.assign(new Type(problem), { code: "BAD_FRAME", retryable: false, retryAfterMs: 0 });
  mistakes.add(error);
  return error;
}

/** It shows no text, since that may be a key. */
function wrongType(name, takes, value) {
  const kind = typeof value === "object" ? Object.getPrototypeOf(value ?? {})?.constructor?.name : typeof value;
  return mistake(TypeError, `${name} must be ${takes}, but is ${value == null ? value : `of type ${kind}`}`);
}

function wrongValue(name, takes, shown) {
  return mistake(RangeError, `${name} must be ${takes}, but is ${shown}`);
}

/** Unlike `instanceof`, it also knows values of another frame or VM context. */
function tagOf(value) {
  return Object.prototype.toString.call(value).slice(8, -1);
}

/** A Date, a URL or a database's id stands for the text that it has in JSON. */
function unwrapped(value) {
  return typeof value?.toJSON === "function" ? value.toJSON() : tagOf(value) === "String" ? String(value) : value;
}

function text(name, given, mostBytes = MAX_TEXT_BYTES) {
  const value = unwrapped(given);
  if (typeof value !== "string") {
    throw wrongType(name, "a string", given);
  } else if (value.length > mostBytes || (3 * value.length > mostBytes && utf8.encode(value).length > mostBytes)) {
    throw wrongValue(name, `at most ${mostBytes} bytes long`, "longer");
  }
  return wellFormed(name, value);
}

/** The server truncates a reason and replaces what is not text, so neither is a mistake. */
function failureReason(name, value) {
  if (typeof value !== "string") {
    throw wrongType(name, "a string", value);
  }
  return value.slice(0, MAX_REASON_BYTES).replace(/\p{Surrogate}/gu, " ");
}

/** The type and the message of what a handler threw. It may be any object, whose getters may throw too. */
function reasonOf(error) {
  try {
    const type = error.name && error.name !== "Error" ? error.name : (error.constructor?.name ?? "Error");
    return failureReason("reason", error.message ? `${type}: ${error.message}` : `${type}`);
  } catch {
    return "the handler threw a value that cannot be shown";
  }
}

function wellFormed(name, value) {
  if (!(value.isWellFormed?.() ?? !/\p{Surrogate}/u.test(value))) {
    throw mistake(RangeError, `${name} must be valid Unicode, but has half a surrogate pair`);
  }
  return value;
}

function whole(least, most) {
  return (name, value) => {
    const takes = `a whole number from ${least} to ${most}`;
    if (typeof value !== "number") {
      throw wrongType(name, takes, value);
    } else if (!Number.isInteger(value) || value < least || value > most) {
      throw wrongValue(name, takes, value);
    }
    return value;
  };
}

/** For numbers that only this client reads. They may have a fraction, or be the digits of an environment variable. */
function amount(least, most = Infinity, range = least === -Infinity ? "" : ` from ${least}`) {
  const takes = `a number${range}${most === Infinity ? "" : ` up to ${most}`}`;
  return (name, given) => {
    const value = typeof given === "string" && /^\s*\d+(\.\d+)?\s*$/.test(given) ? Number(given) : given;
    if (typeof value !== "number") {
      throw wrongType(name, takes, value);
    } else if (!(value >= least && value <= most)) {
      throw wrongValue(name, takes, value);
    }
    return value;
  };
}

function period(most) {
  return amount(Number.MIN_VALUE, most, " above 0");
}

function flag(name, value) {
  if (typeof value !== "boolean") {
    throw wrongType(name, "true or false", value);
  }
  return value;
}

function oneOf(...words) {
  return (name, given) => {
    const value = text(name, given);
    if (!words.includes(value)) {
      throw wrongValue(name, words.join(" or "), JSON.stringify(value.slice(0, 40)));
    }
    return value;
  };
}

function callable(name, value) {
  if (typeof value !== "function") {
    throw wrongType(name, "a function", value);
  }
  return value;
}

function batch(name, value) {
  if (!Array.isArray(value)) {
    throw wrongType(name, "an array", value);
  } else if (value.length > MAX_BATCH) {
    throw wrongValue(name, `at most ${MAX_BATCH} messages`, value.length);
  }
  return Array.from(value);
}

function addresses(name, value) {
  const urls = [value].flat().map((each) => text(name, each));
  if (urls.length === 0) {
    throw wrongValue(name, "at least one address", "an empty list");
  }
  return urls;
}

/** The server knows the rules for names. A group is also part of an id, which is short and split at spaces. */
function queueName(name, given) {
  const value = text(name, given);
  if (!/^[^\s/]{1,80}\/[^/]{1,160}$/.test(value)) {
    throw wrongValue(name, "GROUP/QUEUE", JSON.stringify(value.slice(0, 80)));
  }
  return value;
}

/** The id or the owner of a scheduled or prepared message. */
function deferralName(name, given) {
  const value = text(name, given, MAX_ID_BYTES);
  if (!value || /\p{Cc}/u.test(value)) {
    throw wrongValue(name, "text without control characters, and not empty", JSON.stringify(value.slice(0, 80)));
  }
  return value;
}

/** A time before the year 2001 was most likely given in seconds, and would be due at once. */
function dueTime(name, value) {
  const ms = tagOf(value) === "Date" ? value.getTime() : value;
  if (typeof ms !== "number") {
    throw wrongType(name, "a Date, or milliseconds since 1970", value);
  } else if (!Number.isSafeInteger(ms) || ms < Date.UTC(2001, 0)) {
    throw wrongValue(name, "a time from the year 2001 on, in whole milliseconds since 1970", String(ms));
  }
  return ms;
}

/** Browsers have `crypto.randomUUID` only on secure pages, and Node.js 18 has no global `crypto`. */
function randomId() {
  const bytes = new Uint8Array(16);
  const random = globalThis.crypto?.getRandomValues(bytes) ?? bytes.map(() => Math.random() * 256);
  return Array.from(random, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** An integer is its decimal text, as in the other clients: so it reaches the same partition. */
function messageKey(name, value) {
  if (typeof value === "number" && !Number.isSafeInteger(value)) {
    throw wrongValue(name, "a string, a safe integer or a BigInt", value);
  }
  const key = typeof value === "number" || typeof value === "bigint" ? String(value) : unwrapped(value);
  if (typeof key !== "string") {
    throw wrongType(name, "a string, an integer or a BigInt", value);
  }
  return text(name, key, MAX_KEY_BYTES);
}

function messageHeaders(name, given) {
  const value = unwrapped(given);
  if (tagOf(value) !== "Object") {
    throw wrongType(name, "an object of strings", given);
  }
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  if (entries.length > MAX_HEADERS) {
    throw wrongValue(name, `at most ${MAX_HEADERS} entries`, entries.length);
  } else if (Object.hasOwn(value, "")) {
    throw mistake(RangeError, `${name} must have names, but one is empty`);
  }
  const copy = entries.map(([key, each]) => [
    text(`a name in ${name}`, key),
    text(`${name}.${key.slice(0, 80)}`, each),
  ]);
  const bytes = copy.reduce((sum, [key, each]) => sum + 6 + utf8.encode(key + each).length, 2);
  if (bytes > MAX_HEADERS_BYTES) {
    throw wrongValue(name, `at most ${MAX_HEADERS_BYTES} bytes in all`, bytes);
  }
  return Object.fromEntries(copy);
}

function position(name, value) {
  if (typeof value === "number" || typeof value === "bigint") {
    return whole(0, Number.MAX_SAFE_INTEGER)(name, Number(value));
  } else if (tagOf(value) === "Date" && Number.isNaN(value.getTime())) {
    throw wrongValue(name, "a valid Date", value);
  } else if (typeof unwrapped(value) !== "string") {
    throw wrongType(name, '"earliest", "latest", an offset or a Date', value);
  }
  return text(name, value);
}

function jsonBody(body) {
  const prototype = tagOf(body) === "Object" ? Object.getPrototypeOf(body) : undefined;
  const isPlain = prototype === null || (prototype && Object.getPrototypeOf(prototype) === null);
  if (!isPlain && !Array.isArray(body)) {
    throw wrongType("body", "a string, bytes, a plain object or an array (else use JSON.stringify)", body);
  }
  let json;
  try {
    json = JSON.stringify(body);
  } catch (cause) {
    throw Object.assign(mistake(TypeError, `body must have a form in JSON: ${cause?.message}`), { cause });
  }
  if (json === undefined) {
    throw mistake(TypeError, "body must have a form in JSON, but its toJSON returns none");
  }
  return json;
}

function base64(body) {
  let bytes;
  try {
    bytes = new Uint8Array(body.buffer ?? body, body.byteOffset, body.byteLength);
  } catch {
    throw mistake(TypeError, "body must be bytes that can be read, but its buffer was transferred");
  }
  let binary = "";
  for (let at = 0; at < bytes.length; at += 4_096) {
    binary += String.fromCharCode.apply(null, bytes.subarray(at, at + 4_096));
  }
  return btoa(binary);
}

// Errors

/** Wraps a callback of the program, so that neither its exception nor its rejection reaches the client. */
function guarded(client, callback, failed) {
  const call = async (argument) => callback.call(client, argument);
  return (argument) => void call(argument).catch((thrown) => failed(asError(thrown, "a callback"), argument));
}

/** JavaScript can throw any value. */
function asError(thrown, source) {
  return Object(thrown) === thrown ? thrown : new Error(`${source} threw ${String(thrown)}`, { cause: thrown });
}

/** With a trace for what the program threw, none for what the server said. */
function report(error) {
  try {
    console.error("sluice:", error instanceof SluiceError && !mistakes.has(error) ? error.message : error);
  } catch {
    console.error("sluice: the program threw a value that cannot be shown");
  }
}

const warn = (problem) => console.warn(`sluice: ${problem}`);

/**
 * Prints a warning of the server once, since the server repeats it with each request.
 * @param {string} warning
 */
function warnOnce(warning) {
  if (!warned.has(warning)) {
    warned.add(warning);
    warn(warning);
  }
}

const closedError = () => new SluiceError("UNAVAILABLE", "the client was closed");

function unsupported(what) {
  const remedy = "upgrade all its nodes and raise a held format version, then connect again";
  return new SluiceError("UNAVAILABLE", `the server does not know ${what}: ${remedy}`);
}

const tooLarge = (bytes, most) =>
  new SluiceError("TOO_LARGE", `the message has at least ${bytes} bytes as JSON, the server takes ${most}`);

const errorOf = ({ code, message, retryAfterMs }) => new SluiceError(code, message, retryAfterMs);

/** Whether another attempt with the same credentials cannot succeed. */
const isFinal = (error) => error?.code === "UNAUTHENTICATED" || error?.code === "FORBIDDEN";

/** Doubles with each failure, drawn from the upper half, so that many clients do not come at once. */
function backoffMs(failures, error) {
  const ms = Math.min(MOST_BACKOFF_MS, 50 * 2 ** failures) * (0.5 + Math.random() / 2);
  return Math.max(ms, error?.retryAfterMs ?? 0);
}

/** Closes a connection that is no longer in use. */
function abandon(socket) {
  Object.assign(socket, { onopen: doNothing, onmessage: doNothing, onclose: doNothing, onerror: doNothing });
  socket.terminate ? socket.terminate() : socket.close();
}

/**
 * Reads `sluice://TENANT:KEY@host1,host2`. Its ports are TCP ports; the HTTP port is the next one, or `?http=PORT`.
 * @param {string} text never part of an error, since it holds the key
 * @returns {{ url: string[], tenant: string, key: string }}
 */
function parseSluiceUrl(text) {
  const form = /^sluice(s?):\/\/([^:@/]+):([^@]+)@([^@/?]+)\/?(?:\?http=(\d+(?:,\d+)*))?$/i;
  const [, tls, tenant, key, nodes, http] = form.exec(text.trim()) ?? [];
  if (!nodes || /%(?![0-9a-f]{2})/i.test(text)) {
    throw new TypeError("url: expected sluice://TENANT:KEY@HOST[:PORT][,HOST...][?http=PORT], or sluices:// for TLS");
  }
  const hosts = nodes.split(",");
  const ports = http?.split(",") ?? [];
  if (ports.length > 1 && ports.length !== hosts.length) {
    throw new TypeError("url: http must name one port, or one for each host");
  }
  const url = hosts.map((node, index) => {
    const [, host, tcp = 7610] = /^([\w.-]+|\[[0-9a-f:.]+\])(?::(\d+))?$/i.exec(node) ?? [];
    const port = Number(ports[index] ?? ports[0] ?? Number(tcp) + 1);
    if (!host || [Number(tcp), port].some((each) => each < 1 || each > 65_535)) {
      throw new TypeError(`url: host ${index + 1} is not HOST or HOST:PORT, with ports from 1 to 65535`);
    }
    return `${tls ? "wss" : "ws"}://${host}:${port}`;
  });
  return { url, tenant: decodeURIComponent(tenant), key: decodeURIComponent(key) };
}

/** Takes `http://host:7611` and `host:7611`, too. */
function webSocketUrl(text) {
  if (text.includes("@") && !/^(ws|http)s?:/i.test(text)) {
    throw new TypeError("url: a URL with a key begins with sluice:// or sluices://, and is not part of a list");
  }
  let url;
  try {
    url = new URL(text.includes("://") ? text : `ws://${text}`);
  } catch {
    throw new TypeError("url: expected ws://HOST:PORT, http://HOST:PORT, HOST:PORT or sluice://TENANT:KEY@HOST");
  }
  url.protocol = url.protocol.replace("http", "ws");
  if (url.pathname === "/") {
    url.pathname = "/ws";
  }
  return url.href;
}

/** LZ4 block format, which the Java client may use. */
function decompress(from, size) {
  if (size > MAX_BODY_BYTES) {
    throw new SluiceError("TOO_LARGE", `the body has ${size} bytes, this client takes ${MAX_BODY_BYTES}`);
  }
  const to = new Uint8Array(size);
  let read = 0;
  let written = 0;
  const length = (short) => {
    let sum = short;
    for (let more = short === 15; more; more = from[read++] === 255) {
      sum += from[read];
    }
    return sum;
  };
  while (read < from.length) {
    const token = from[read++];
    const literals = length(token >> 4);
    to.set(from.subarray(read, read + literals), written);
    read += literals;
    written += literals;
    if (read < from.length) {
      const distance = from[read++] | (from[read++] << 8);
      for (let left = length(token & 15) + 4; left > 0 && written < size; left--, written++) {
        to[written] = to[written - distance];
      }
    }
  }
  if (written !== size) {
    throw new SluiceError("BAD_FRAME", "the compressed body is damaged");
  }
  return to;
}

/** Those that need the feature SUBSCRIPTION_OPTIONS. */
function subscriptionOptions({ where, start, seek, expireAfterMs, exclusive, mode, priority }) {
  return { where, start, seek, expireAfterMs, exclusive, mode, priority };
}
