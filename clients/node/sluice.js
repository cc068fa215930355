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
/** What a publish costs of that beside its text, at most. */
const PUBLISH_OVERHEAD_BYTES = 200;
/** An ack names at most 4,096 runs of tags. */
const MAX_ACKS = 1_000;
const MAX_REPLIES = 10_000;
const MAX_BODY_BYTES = 64 * 1024 * 1024;
const MAX_WAIT_MS = 60_000;
/** No answer to a receive is late before this time. With a very short lease, all of them would be. */
const LEAST_ANSWER_MS = 2_000;

const CALLBACK_OPTIONS = ["onError", "onThrottled", "onStateChange"];
const CONNECT_OPTIONS = ["url", "tenant", "key", "name", "producer", "maxInFlight", "WebSocket", ...CALLBACK_OPTIONS];
const MESSAGE_OPTIONS = ["key", "headers", "ttlMs", "delayMs", "priority"];
const PUBLISH_OPTIONS = [...MESSAGE_OPTIONS, "overRate", "mandatory"];
const SOURCE_OPTIONS = ["subscription", "filter", "where", "start", "expireAfterMs"];
const LOOP_OPTIONS = [...SOURCE_OPTIONS, "prefetch", "durable", "seek", "exclusive"];

const utf8 = new TextEncoder();
const doNothing = () => {};
/** Message → what a transaction needs to ack it. */
const deliveries = new WeakMap();
/** Unknown options that got their warning. */
const warned = new Set();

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
}

/** Connects to Sluice. Fails if no address answers or the key is refused; later losses are repaired by themselves. */
export async function connect(options) {
  options = typeof options === "object" ? options : { url: options };
  warnOfUnknown("connect", options, CONNECT_OPTIONS);
  if (/^\s*sluices?:\//i.test(options.url)) {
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
    this.onError = rest.onError ?? report;
    this.onThrottled = rest.onThrottled ?? doNothing;
    this.onStateChange = rest.onStateChange ?? doNothing;

    this.socket = null;
    this.resumeToken = "";
    this.nextUrl = 0;
    this.ended = null;
    this.timers = new Set();
    this.producers = new Map();
    this.consumers = new Map();
    this.consumersByHandle = new Map();
    this.lastConsumer = 0;
    this.inFlightBytes = 0;
    this.waiters = new Set();
    this.requests = new Requests(this);
    this.pulls = new Pulls(this);
    this.durabilities = new Map();
  }

  /** Publishes a message. Fulfilled once it is on disk. */
  async publish(queue, body, options = {}) {
    warnOfUnknown("publish", options, PUBLISH_OPTIONS);
    return this.produce(queue, body, options);
  }

  async produce(queue, body, options) {
    this.needs({ mandatory: options.mandatory });
    return this.producerOf(queue).publish({ ...options, op: "publish", queue, ...bodyFields(body) });
  }

  /** Acks and publishes all, or nothing. Fulfilled once that is on disk. */
  async transaction({ ack = [], publish = [], mandatory = false, ...rest }) {
    warnOfUnknown("transaction", rest, ["ack", "publish", "mandatory"]);
    publish.forEach((each) => warnOfUnknown("a transaction's message", each, ["queue", "body", ...MESSAGE_OPTIONS]));
    const acked = ack.map((message) => deliveries.get(message));
    if (acked.some((delivery) => delivery?.client !== this)) {
      throw new TypeError("ack must list messages that this client gave to a handler, a loop or a receive");
    }
    // The partition of the acks commits.
    const source = ack[0]?.partition ? ack[0].queue.replace(/(~\d+)?\//, `~${ack[0].partition}/`) : ack[0]?.queue;
    const outcome = this.commit(source ?? publish[0]?.queue, acked, publish, mandatory);
    acked.forEach((delivery) => delivery.claim(outcome));
    return outcome;
  }

  async commit(home, acked, messages, mandatory) {
    if (acked.length + messages.length === 0) {
      throw new SluiceError("BAD_FRAME", "the transaction is empty: ack or publish a message in it");
    } else if (acked.some((delivery) => delivery.isSettled())) {
      throw new SluiceError("CONFLICT", "nothing was stored: a message to ack was settled before");
    }
    const publish = messages.map(({ body, ...options }) => ({ ...options, ...bodyFields(body) }));
    const producer = this.producerOf(home);
    const settle = acked.filter(({ receipt }) => !receipt);
    const receipts = acked.flatMap(({ receipt }) => receipt ?? []);
    const ack = receipts.length ? receipts : undefined;
    return producer.publish({ op: "transaction", group: producer.group, settle, ack, publish, mandatory });
  }

  producerOf(queue) {
    if (this.ended) {
      throw this.ended;
    }
    const [group, name, more] = String(queue).split("/");
    if (!group || !name || more !== undefined) {
      throw new SluiceError("BAD_FRAME", `queue must be GROUP/QUEUE, not ${JSON.stringify(queue)}`);
    }
    if (!this.producers.has(group)) {
      this.producers.set(group, new Producer(this, group));
    }
    return this.producers.get(group);
  }

  /** Refuses those of the options that are set, if the server would ignore them. */
  needs(options) {
    const used = Object.keys(options).filter((name) => options[name] || (name === "start" && options[name] === 0));
    if (used.length && !(this.features & SUBSCRIPTION_OPTIONS)) {
      const remedy = "upgrade all its nodes, then connect again";
      throw new SluiceError("UNAVAILABLE", `the server does not know ${used.join(", ")}: ${remedy}`);
    }
  }

  /** Publishes a request. Fulfilled with the first reply. */
  async request(queue, body, options = {}) {
    const [reply] = await this.requestMany(queue, body, { ...options, count: 1 });
    if (!reply) {
      throw new SluiceError("TIMEOUT", `no reply from ${queue} in time: start a consumer, or raise timeoutMs`);
    }
    return reply;
  }

  /** Publishes a request. Fulfilled with `count` replies, or with those that came when the time is over. */
  async requestMany(queue, body, { count = MAX_REPLIES, timeoutMs = 5_000, ...options } = {}) {
    warnOfUnknown("request", options, [...PUBLISH_OPTIONS, "timeoutMs", "count"]);
    if (this.ended) {
      throw this.ended;
    } else if (!(count >= 1 && count <= MAX_REPLIES && timeoutMs > 0 && timeoutMs <= 86_400_000)) {
      throw new RangeError(`count must be 1 to ${MAX_REPLIES}, and timeoutMs above 0 and at most a day`);
    }
    const publish = (to) => this.produce(queue, body, { ...options, headers: { ...options.headers, "reply-to": to } });
    return this.requests.ask(publish, count, timeoutMs);
  }

  /** Answers a request, at most once. */
  reply(request, body, { key, headers, ...rest } = {}) {
    warnOfUnknown("reply", rest, ["key", "headers"]);
    const to = request.headers["reply-to"];
    const text = JSON.stringify({ op: "reply", to, key, headers, ...bodyFields(body) });
    if (!to) {
      throw new TypeError("the message is no request: it has no header reply-to");
    } else if (utf8.encode(text).length > this.maxTextBytes) {
      throw new SluiceError("TOO_LARGE", `the server takes replies of up to ${this.maxTextBytes} bytes as JSON`);
    } else if (!this.socket) {
      this.onError(new SluiceError("UNAVAILABLE", "a reply was dropped: there is no connection"));
    }
    this.send(text);
  }

  /** What a confirm means in a group that this client uses. */
  durability(group) {
    return this.durabilities.get(group) ?? "unknown";
  }

  /** Fulfilled once nothing waits to be sent. */
  ready() {
    return this.when((producer) => producer.isFlushed());
  }

  /** Fulfilled once this holds for all producers. */
  when(holds) {
    return new Promise((done) => {
      this.waiters.add({ holds, done });
      this.progress();
    });
  }

  /** A publish has its outcome: others may go. */
  progress() {
    const producers = [...this.producers.values()];
    producers.forEach((producer) => producer.pump());
    for (const waiter of this.waiters) {
      if (producers.every(waiter.holds)) {
        this.waiters.delete(waiter);
        waiter.done();
      }
    }
  }

  /** Gives each message of the queue to the handler. Fulfilled once the server has accepted the subscription. */
  async consume(queue, handler, options = {}) {
    if (typeof handler !== "function") {
      throw new TypeError("consume needs a function as its second argument: for a loop, use messages(queue, options)");
    }
    warnOfUnknown("consume", options, [...LOOP_OPTIONS, "concurrency"]);
    return this.subscribe(queue, handler, options);
  }

  /** The messages of a queue, for `for await`. It is also a promise of the consumer. */
  messages(queue, options = {}) {
    warnOfUnknown("messages", options, LOOP_OPTIONS);
    const subscribed = this.subscribe(queue, null, { ...options, concurrency: 1 });
    subscribed.catch(doNothing); // The loop throws it, and may begin later.
    return Object.assign(subscribed, {
      async *[Symbol.asyncIterator]() {
        yield* await subscribed;
      },
    });
  }

  /** Leases up to `maxMessages`, and waits up to `waitMs` for the first one. */
  async receive(queue, { maxMessages = 1, waitMs = 0, leaseMs = 30_000, ...of } = {}) {
    warnOfUnknown("receive", of, ["maxMessages", "waitMs", "leaseMs", ...SOURCE_OPTIONS]);
    if (!(typeof waitMs === "number" && waitMs >= 0 && leaseMs >= 1)) {
      throw new RangeError(`waitMs must be a number from 0, and leaseMs from 1: they are ${waitMs} and ${leaseMs}`);
    }
    const { subscription, filter, where, start, expireAfterMs } = of;
    const options = { filter, where, start, expireAfterMs };
    this.needs(options);
    return this.pulls.receive({ queue, maxMessages, leaseMs, subscription, ...options }, waitMs);
  }

  async subscribe(queue, handler, options) {
    if (this.ended) {
      throw this.ended;
    }
    this.needs(subscriptionOptions(options));
    const consumer = new Consumer(this, ++this.lastConsumer, queue, handler, options);
    this.consumers.set(consumer.number, consumer);
    consumer.connected();
    await consumer.subscribed;
    return consumer;
  }

  /** Lets handlers finish what they have begun, waits for the outcome of each publish, and leaves. */
  close({ timeoutMs = 30_000, ...rest } = {}) {
    warnOfUnknown("close", rest, ["timeoutMs"]);
    this.closing ??= this.ended ? Promise.resolve() : this.leave(timeoutMs);
    return this.closing;
  }

  async leave(timeoutMs) {
    const timeout = this.pause(Math.min(timeoutMs, MOST_TIMEOUT_MS));
    await Promise.race([timeout, Promise.all([...this.consumers.values()].map((consumer) => consumer.close()))]);
    await Promise.race([timeout, this.when((producer) => producer.isFlushed() && producer.sent.size === 0)]);
    await Promise.race([timeout, Promise.allSettled(this.pulls.settling)]);
    if (this.socket) {
      const left = new Promise((done) => (this.left = done));
      this.producers.forEach((producer) => producer.leave());
      this.send({ op: "close" });
      await Promise.race([left, this.pause(CLOSE_TIMEOUT_MS)]);
    }
    this.end(new SluiceError("UNAVAILABLE", "the client was closed"));
  }

  // The connection

  async start() {
    const failure = await this.tryEach(this.urls.length);
    if (failure) {
      this.end(failure);
      throw failure;
    }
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
    const key = typeof this.key === "function" ? await this.key() : this.key;
    const socket = new this.WebSocket(url, SUBPROTOCOL);
    let timer;
    try {
      const answer = await new Promise((resolve, reject) => {
        const fail = (reason) => reject(new SluiceError("UNAVAILABLE", `no connection to ${url}: ${reason}`));
        timer = setTimeout(() => fail(`no answer within ${CONNECT_TIMEOUT_MS} ms`), CONNECT_TIMEOUT_MS);
        const hello = { op: "connect", tenant: this.tenant, key, client: this.name, resumeToken: this.resumeToken };
        socket.onopen = () => socket.send(JSON.stringify({ ...hello, durability: true }));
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
      clearTimeout(timer);
    }
  }

  connected(socket, { resumeToken, maxTextBytes, features = 0 }) {
    this.disconnect();
    Object.assign(this, { socket, resumeToken, maxTextBytes, features, silentTicks: 0 });
    socket.onerror = ({ message }) => this.lost(message || "the connection broke");
    socket.onclose = ({ reason }) => this.lost(reason || "the connection was closed");
    socket.onmessage = ({ data }) => {
      this.silentTicks = 0;
      this.received(JSON.parse(data));
    };
    this.watch();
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
      await this.pause(backoffMs(failures, error));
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
      this.timers.forEach(clearTimeout);
      this.requests.failAll(reason);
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
    if (request === "pull") {
      return this.pulls.answered(message);
    }
    const producer = this.producers.get(message.group ?? name);
    const consumer = this.consumersByHandle.get(message.consumer) ?? this.consumers.get(Number(name));
    const error = message.code && errorOf(message);
    switch (message.op) {
      case "confirm":
        return producer?.confirmed(Number(number));
      case "reject":
        return producer?.rejected(Number(number), error);
      case "producerOpened":
        return producer?.opened(message.lastSeq);
      case "producerClosed":
        return producer?.closed(error);
      case "subscribed":
        return consumer?.accepted(message);
      case "deliver":
        return consumer?.delivered(message);
      case "settled":
        return consumer?.applied(message.frames);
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
      default: // "heartbeat", or what a newer server says.
    }
  }

  later(ms, task) {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      task();
    }, ms);
    this.timers.add(timer);
  }

  /** Runs the task unless the connection is another one by then. */
  laterHere(ms, task) {
    const socket = this.socket;
    this.later(ms, () => this.socket === socket && task());
  }

  pause(ms) {
    return new Promise((done) => this.later(ms, done));
  }
}

/** Requests that wait for replies. Their address ends with its connection, so those that were published fail then. */
class Requests {
  constructor(client) {
    Object.assign(this, { client, waiting: new Map(), lastNumber: 0, address: null, opening: false });
  }

  ask(publish, count, timeoutMs) {
    return new Promise((resolve, reject) => {
      const number = ++this.lastNumber;
      const replies = [];
      const finish = (error) => {
        clearTimeout(timer);
        this.waiting.delete(number);
        error ? reject(error) : resolve(replies);
      };
      const unsent = () => new SluiceError("UNAVAILABLE", `the request could not be sent within ${timeoutMs} ms`);
      const timer = setTimeout(() => finish(this.address ? null : unsent()), timeoutMs);
      const send = () => publish(`${this.address}.${number}`).catch(finish);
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
  }

  /** A lease begins at the server, so an answer that took longer than the lease may hold messages of others. */
  async receive(fields, waitMs) {
    const untilMs = performance.now() + waitMs;
    const withinMs = Math.max(fields.leaseMs, LEAST_ANSWER_MS);
    const attempt = async () => {
      const sentMs = performance.now();
      const partMs = Math.ceil(Math.max(0, Math.min(untilMs - sentMs, MAX_WAIT_MS, withinMs * 0.75)));
      const { messages } = await this.ask({ op: "receive", ...fields, waitMs: partMs });
      if (messages.length && performance.now() - sentMs >= withinMs) {
        await this.ask({ op: "settleReceipts", action: "release", receipts: messages.map(({ receipt }) => receipt) });
        throw new SluiceError("UNAVAILABLE", "the answer took longer than the lease lasts: raise leaseMs");
      }
      return messages;
    };
    let messages;
    do {
      messages = await this.retry(attempt, untilMs);
    } while (!messages.length && performance.now() < untilMs);
    return messages.map((message) => this.leased({ ...message, queue: fields.queue }));
  }

  leased(fields) {
    const { receipt } = fields;
    const settle = (action, delayMs) => this.settle({ op: "settleReceipts", action, delayMs, receipts: [receipt] });
    const message = new Message(fields, settle);
    deliveries.set(message, { client: this.client, receipt, isSettled: () => false, claim: doNothing });
    return Object.assign(message, { receipt, extend: (leaseMs) => settle("extend", leaseMs) });
  }

  settle(request) {
    const outcome = this.retry(() => this.ask(request), performance.now())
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

  /** Repeats an attempt whose failure may pass, until some time after `untilMs`. */
  async retry(attempt, untilMs) {
    for (let failures = 0; ; failures++) {
      try {
        return await attempt();
      } catch (error) {
        if (this.client.ended || !error.retryable || performance.now() > untilMs + CONNECT_TIMEOUT_MS) {
          throw this.client.ended ?? error;
        }
        // The client's own timers end with it, and would leave the caller waiting.
        await new Promise((done) => setTimeout(done, backoffMs(Math.min(failures, 4), error)));
      }
    }
  }

  ask(request) {
    return new Promise((resolve, reject) => {
      const id = `pull ${++this.lastNumber}`;
      this.waiting.set(id, { resolve, reject });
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

/** Publishes to one group. Numbers the messages, so that the server stores each once, however often it is sent. */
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
    this.lastOrder = 0;
    this.lastSequence = null;
    /** closed, opening, open, or pausing before it is opened again */
    this.state = "closed";
    /** Requests to open whose connection ended first: the server may still carry them out. */
    this.lostOpens = 0;
    this.failures = 0;
  }

  publish(fields) {
    return new Promise((resolve, reject) => {
      if (this.failure) {
        throw this.failure;
      }
      this.waiting.add({ fields, order: ++this.lastOrder, resolve, reject });
      if (this.state === "closed") {
        this.open();
      }
      this.pump();
    });
  }

  // Opening: the server says where the sequences stand

  open() {
    if (this.client.socket && !this.failure) {
      this.state = "opening";
      const { group } = this;
      this.client.send({ op: "openProducer", id: `open ${group}`, group, producer: this.client.producerName });
    }
  }

  disconnected() {
    this.lostOpens += this.state === "opening" ? 1 : 0;
    this.state = "closed";
  }

  opened(lastSequence) {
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
    this.client.laterHere(backoffMs(this.failures++, error), () => this.state === "pausing" && this.open());
  }

  refused(error) {
    if (error.retryable) {
      this.openLater(error);
    } else {
      // The next publish tries again, since the operator may have changed the cause.
      this.client.producers.delete(this.group);
      this.end(error);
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
    return JSON.stringify({ ...fields, id, producer: this.client.producerName, seq });
  }

  isFlushed() {
    return this.again.length + this.waiting.size === 0;
  }

  pump() {
    const { client, sent } = this;
    while (this.state === "open" && sent.size < this.window && Date.now() >= this.pausedUntil && !this.isFlushed()) {
      const [item] = this.again.length ? this.again : this.waiting;
      const sequence = this.lastSequence + 1;
      const text = this.text(item, sequence);
      const bytes = utf8.encode(text).length;
      const tooLarge = bytes > client.maxTextBytes;
      item.bytes = bytes + PUBLISH_OVERHEAD_BYTES;
      if (!tooLarge && client.inFlightBytes > 0 && client.inFlightBytes + item.bytes > WINDOW_BYTES) {
        return;
      }
      this.waiting.delete(item) || this.again.shift();
      if (tooLarge) {
        const problem = `the message has ${bytes} bytes as JSON, the server takes ${client.maxTextBytes}`;
        item.reject(new SluiceError("TOO_LARGE", problem));
      } else {
        client.inFlightBytes += item.bytes;
        this.lastSequence = sequence;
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
    items.forEach((item) => (this.client.inFlightBytes -= item.bytes));
    return items;
  }

  confirmed(sequence) {
    this.failures = 0;
    this.window = Math.min(2 * this.window, this.client.maxInFlight);
    this.take([sequence]).forEach((item) => item.resolve(sequence));
    this.client.progress();
  }

  rejected(sequence, error) {
    if (["OUT_OF_SEQUENCE", "UNKNOWN_PRODUCER", "UNAVAILABLE"].includes(error.code)) {
      // The sequence is still free: all that has no outcome is sent again once the producer is open again.
      if (this.state === "open" && this.sent.has(sequence)) {
        this.openLater(error);
      }
      return;
    }
    for (const item of this.take([sequence])) {
      if (error.code === "THROTTLED" && item.fields.overRate !== "reject") {
        this.throttled(item, error);
      } else {
        item.reject(error);
      }
    }
    this.client.progress();
  }

  /** Waits for the outcome of what is under way, and then as long as the server asks for. */
  throttled(item, error) {
    this.sendAgain([item]);
    if (this.window > 1) {
      this.client.onError(error);
      this.window = 1;
    }
    if (this.sent.size === 0) {
      const waitMs = backoffMs(this.failures++, error);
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
    }
  }

  sendAgain(items) {
    this.again = [...this.again, ...items].sort((a, b) => a.order - b.order);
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
  constructor(client, number, queue, handler, { prefetch = 100, concurrency = 1, ...of }) {
    Object.assign(this, { client, number, queue, handler, concurrency, prefetch: Math.max(prefetch, concurrency) });
    /** What it wants of a topic. */
    this.of = { subscription: of.subscription, filter: of.filter, durable: of.durable, ...subscriptionOptions(of) };
    this.running = 0;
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
    this.ended = false;
    this.generation = 0;
    this.subscribed = new Promise((resolve, reject) => Object.assign(this, { accept: resolve, fail: reject }));
    this.closed = new Promise((done) => (this.finish = done));
    this.startOver();
  }

  /** Tags of the last subscription mean nothing any more: what it held is delivered again. */
  startOver() {
    this.generation++;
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
    const { client, queue, prefetch, consumerId, lastTag } = this;
    const request = { id: `subscribe ${this.number}`, queue, prefetch };
    if (!client.socket || this.ended) {
      return;
    } else if (this.stopped && !this.running && !this.kept.length) {
      this.end();
    } else if (consumerId) {
      client.send({ op: "resumeConsumer", ...request, consumerId, lastTag });
    } else {
      this.startOver();
      client.send({ op: "subscribe", ...request, ...this.of });
    }
  }

  accepted({ consumer, consumerId, orderByKey }) {
    Object.assign(this, { handle: consumer, consumerId, orderByKey, wasAccepted: true, failures: 0, toldCount: 0 });
    // Subscribing again after a failure must not move the subscription a second time.
    delete this.of.seek;
    this.client.consumersByHandle.set(consumer, this);
    this.returnedKeys.clear();
    this.kept.forEach((decision) => this.tell(decision));
    if (orderByKey && this.kept.some(({ fields }) => fields.op === "nack")) {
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
      this.client.onError(error);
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

  disconnected() {
    Object.assign(this, { handle: null, leaving: false });
    this.leaveWhenDone();
  }

  /** The answer to `unsubscribe`, or the server's own decision. */
  unsubscribed(error) {
    const asked = this.leaving;
    this.lastAnswer = asked && this.deleting ? error : null;
    this.client.consumersByHandle.delete(this.handle);
    Object.assign(this, { handle: null, leaving: false, consumerId: null });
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
    this.returnedKeys.forEach(({ number }, returned) => number <= settled && this.returnedKeys.delete(returned));
    if (this.returnedKeys.has(key)) {
      this.release([message]);
    } else {
      this.buffer.push(message);
      this.pump();
    }
  }

  /** Begins with the next messages; with those of one key one after the other. */
  pump() {
    // Without a connection others may get what this consumer holds.
    while (this.handle && !this.renewing && !this.stopped && this.running < this.concurrency) {
      const next = this.buffer.findIndex(({ key }) => !this.busyKeys.has(key));
      if (next < 0 || !(this.handler || this.asking)) {
        return;
      }
      void this.run(this.buffer.splice(next, 1)[0]);
    }
  }

  async run(fields) {
    const { key } = fields;
    const { generation } = this;
    let settled = false;
    let decided = doNothing;
    const message = new Message(fields, (outcome, delayMs) => {
      if (!settled && generation === this.generation) {
        this.settle(fields, outcome, delayMs);
      }
      settled = true;
      decided();
    });
    let committed;
    deliveries.set(message, {
      client: this.client,
      isSettled: () => settled,
      // Called for each transmission, since a consumer has another handle on each connection.
      toJSON: () => ({ consumer: (generation === this.generation && this.handle) || 0, tags: [fields.tag] }),
      claim: (outcome) => {
        if (!settled) {
          settled = true;
          committed = outcome.catch(({ code }) => {
            settled = false;
            code === "CONFLICT" ? message.release() : message.nack();
          });
        }
      },
    });
    this.running++;
    if (key !== undefined) {
      this.busyKeys.add(key);
    }
    try {
      if (this.handler) {
        await this.handler(message);
      } else {
        this.asking(message);
        this.asking = null;
        await new Promise((done) => (decided = done));
      }
      message.ack();
    } catch (error) {
      message.nack();
      this.client.onError(error);
    }
    if (committed) {
      await committed;
    }
    this.running--;
    this.busyKeys.delete(key);
    this.pump();
    this.leaveWhenDone();
  }

  /** An iterator cannot tell `break` from an exception, so a loop that is left has not finished its message. */
  async *[Symbol.asyncIterator]() {
    if (this.handler || this.looping) {
      throw new TypeError("this consumer has had a handler or a loop: call messages() for each loop");
    }
    this.looping = true;
    let message;
    try {
      while ((message = await this.next())) {
        yield message;
        message.ack();
      }
    } finally {
      message?.nack();
      await this.close();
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

  settle({ tag, key }, outcome, delayMs) {
    if (outcome === "ack") {
      this.acks.push(tag);
      if (this.acks.length === 1) {
        this.client.later(0, () => this.flush());
      } else if (this.acks.length === MAX_ACKS) {
        this.flush();
      }
      return;
    }
    this.flush();
    const nack = this.decide({ op: "nack", tags: [tag], outcome, delayMs });
    if (this.orderByKey && key !== undefined && outcome !== "discard") {
      this.returnedKeys.set(key, nack);
      this.release(this.buffer.filter((message) => message.key === key));
      this.buffer = this.buffer.filter((message) => message.key !== key);
    }
  }

  /** For those behind a message that went back: they come again behind it. */
  release(messages) {
    if (messages.length) {
      this.decide({ op: "nack", tags: messages.map(({ tag }) => tag), outcome: "release" });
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

  /** Begins with no further message, and leaves once the handler is through. The rest goes back to the queue. */
  async close() {
    this.stopped = true;
    this.leaveWhenDone();
    await this.closed;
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

  leaveWhenDone() {
    if (this.running || this.ended || this.leaving || !(this.stopped || this.renewing)) {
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
    this.fail(error ?? new SluiceError("UNAVAILABLE", "the consumer was closed"));
    this.finish(error);
    this.asking?.();
  }
}

/** A delivered message. If the handler decides nothing, it is acked when the handler returns. */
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

  nack({ delayMs, ...rest } = {}) {
    warnOfUnknown("nack", rest, ["delayMs"]);
    return this.#settle("requeue", delayMs);
  }

  discard() {
    return this.#settle("discard");
  }

  release() {
    return this.#settle("release");
  }
}

/** Warns once for each name. It does not throw, since programs that pass other fields along must go on working. */
function warnOfUnknown(call, options, known) {
  for (const name of Object.keys(options ?? {})) {
    if (!known.includes(name) && !warned.has(`${call} ${name}`)) {
      warned.add(`${call} ${name}`);
      const near = known.find((each) => each.toLowerCase().startsWith(name.toLowerCase().replaceAll("_", "")));
      const remedy = near ? `did you mean "${near}"?` : `it takes ${known.join(", ")}`;
      console.warn(`sluice: ${call} ignores the unknown option "${name}": ${remedy}`);
    }
  }
}

/** With a trace for what a handler threw, none for what the server said. */
const report = (error) => console.error("sluice:", error instanceof SluiceError ? error.message : error);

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
  const url = new URL(text.includes("://") ? text : `ws://${text}`);
  url.protocol = url.protocol.replace("http", "ws");
  if (url.pathname === "/") {
    url.pathname = "/ws";
  }
  return url.href;
}

function bodyFields(body) {
  if (typeof body === "string") {
    return { body };
  }
  if (!(body instanceof ArrayBuffer || ArrayBuffer.isView(body))) {
    throw new TypeError("the body of a message must be a string or bytes: use JSON.stringify for objects");
  }
  const { buffer = body, byteOffset, byteLength } = body;
  let text = "";
  new Uint8Array(buffer, byteOffset, byteLength).forEach((byte) => (text += String.fromCharCode(byte)));
  return { bodyBase64: btoa(text) };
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

/** A `start` that is a Date becomes its ISO text in JSON. */
function subscriptionOptions({ where, start, seek, expireAfterMs, exclusive }) {
  return { where, start, seek, expireAfterMs, exclusive };
}
