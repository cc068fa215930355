// Runs publishers and workers that SameAsPlainIT of system-tests drives. DrivenClients there describes the lines.
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { connect } from "../sluice.js";

const { SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const say = (...words) => process.stdout.write(`${words.join(" ")}\n`);
const POLL_MS = 50;
const SLOW_TURN_COUNT = 20;
const blockBriefly = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
const clients = new Map();
/** For each worker with a message in hand, what takes the decision about it. */
const waiting = new Map();

async function open(id, port) {
  const onStateChange = (state) => state === "connected" && say(id, state);
  const onError = (error) => say(id, "noted", error.message);
  clients.set(id, await connect({ url: `ws://127.0.0.1:${port}/ws`, tenant, key, onStateChange, onError }));
  return clients.get(id);
}

/** As on a busy machine, each of the next turns of the event loop takes long. */
function slowDownTurns(count) {
  blockBriefly();
  if (count > 1) {
    setImmediate(slowDownTurns, count - 1);
  }
}

async function handle(id, message) {
  const decision = new Promise((decide) => waiting.set(id, decide));
  say(id, "got", message.text, message.deliveryCount);
  const { action, blocker } = await decision;
  if (action === "block") {
    while (existsSync(blocker)) {
      blockBriefly();
    }
    slowDownTurns(SLOW_TURN_COUNT);
    message.ack();
  } else if (action !== "forget") {
    message[action]();
  }
}

const commands = {
  async publisher(id, port) {
    await open(id, port);
    say(id, "ready");
  },
  async worker(id, port, queue, prefetch, subscription, durable) {
    const of = subscription ? { subscription, durable: durable === "true" } : {};
    const client = await open(id, port);
    await client.consume(queue, (message) => handle(id, message), { prefetch: Number(prefetch), autoAck: false, ...of });
    say(id, "ready");
  },
  async publish(id, queue, messageKey, body) {
    await clients.get(id).publish(queue, body, { key: messageKey });
    say(id, "stored");
  },
  decide: async (id, action, ...blocker) => waiting.get(id)({ action, blocker: blocker.join(" ") }),
  close: async (id) => clients.get(id)?.close({ timeoutMs: 0 }),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [id, command, ...words] = line.split(" ");
  commands[command](id, ...words).catch((error) => say(id, "failed", command, error.message));
}
process.exit();
