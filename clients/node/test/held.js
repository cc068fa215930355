// Waits that a server holds back. This script plays the server and the clock. NodeClientIT of system-tests runs it.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";
import { finish, until } from "./support.js";

const LIMIT = "publish.messagesPerSecond";
const realTimeout = globalThis.setTimeout;
let nowMs = 0;
performance.now = () => nowMs;
globalThis.setTimeout = (task, ms) => realTimeout(task, ms <= 1_000 ? ms / 100 : ms);

let server;

/** Keeps publishes without an outcome until `release`. */
class Server {
  frames = [];

  constructor() {
    server = this;
    queueMicrotask(() => this.onopen());
  }

  say(frame) {
    this.onmessage({ data: JSON.stringify(frame) });
  }

  send(text) {
    const frame = JSON.parse(text);
    const features = frame.holds ? 1 << 26 : 0;
    const answer = {
      connect: { op: "connected", maxTextBytes: 10_000, heartbeatMs: 1e9, features },
      openProducer: { op: "producerOpened", lastSeq: 0 },
      openReplies: { op: "repliesOpened", address: "a" },
      receive: { op: "received", messages: [{ receipt: "r", body: "job" }] },
      heartbeat: { op: "heartbeat" },
      close: { op: "closed" },
    }[frame.op];
    this.frames.push(frame);
    if (answer) queueMicrotask(() => this.say({ ...answer, id: frame.id }));
  }

  release() {
    this.frames.filter(({ seq }) => seq).forEach(({ id }) => this.say({ op: "confirm", id }));
  }

  close() {}
}

const open = (options) => connect({ tenant: "t", key: "k", WebSocket: Server, ...options });

/** Lets so many seconds pass, and the client's timers look at each. */
async function pass(seconds, held) {
  for (let i = 0; i < seconds; i++) {
    if (held) server.say({ op: "held", limit: LIMIT, scope: "tenant" });
    nowMs += 1_000;
    await new Promise((done) => realTimeout(done, 11));
  }
}

// Closing waits while the server holds a publish back.
let client = await open();
const tail = client.publish("g/q", "tail");
let closed = client.close();
await pass(45, true);
server.release();
assert.equal(await tail, 1);
await closed;

// It gives up 30 s after the last sign of that.
client = await open();
const lost = assert.rejects(client.publish("g/q", "lost"), { code: "UNAVAILABLE" });
closed = client.close();
await pass(5, true);
await pass(32, false);
await Promise.all([lost, closed]);

// A message that the program never settles gets 10 timeouts, and the held publish still gets its confirm.
const errors = [];
client = await open({ onError: (error) => errors.push(error.code) });
client.warnedOfClose = true;
await client.receive("g/q", { leaseMs: 3_600_000 });
const patient = client.publish("g/q", "patient");
closed = client.close();
await pass(290, true);
assert.deepEqual(errors, []);
await pass(15, true);
assert.deepEqual(errors, ["TIMEOUT"]);
server.release();
assert.equal(await patient, 1);
await closed;

// The usual time of a request begins when it is stored. A given one is a deadline, and names the limit.
client = await open();
const request = client.request("g/q", "question");
await pass(10, true);
await assert.rejects(client.request("g/q", "hasty", { timeoutMs: 20 }), { message: new RegExp(LIMIT) });
await assert.rejects(client.publish("g/q", "hasty", { timeoutMs: 20 }), { message: new RegExp(LIMIT) });
server.release();
server.say({ op: "replied", number: 1, body: "answer" });
assert.equal((await request).text, "answer");

// A transaction that waits keeps its leases.
const committed = client.transaction({ ack: await client.receive("g/q") });
await until(() => server.frames.some(({ action, receipts }) => action === "keep" && receipts[0] === "r"));
server.release();
await committed;
await client.close();
finish();
