// What handlers and callbacks can throw, return or leave undone. NodeClientIT of system-tests runs it.
import assert from "node:assert/strict";
import { format } from "node:util";
import { finish, open, queueWith, sleep, take, texts, until } from "./support.js";

const { client, errors } = await open();
const raise = (value) => {
  throw value;
};
const { proxy: revoked, revoke } = Proxy.revocable({}, {});
revoke();
const failing = {
  undefined: () => raise(undefined),
  null: () => Promise.reject(null),
  string: () => raise("a text"),
  symbol: () => raise(Symbol("s")),
  unprintable: () => raise({ toString: () => raise(1), [Symbol.for("nodejs.util.inspect.custom")]: () => raise(2) }),
  revoked: () => raise(revoked),
  aborted: () => sleep(60_000, null, { signal: AbortSignal.abort() }),
  generator: () => (function* () {})(),
  asyncGenerator: async () => (async function* () {})(),
  rejectingThenable: () => ({ then: (_, reject) => reject() }),
  throwingThenable: () => ({ then: () => raise(0) }),
  never: () => new Promise(() => {}),
  wrongNack: (message) => message.nack({ delayMs: "later" }),
};
const working = { thenable: () => ({ then: (resolve) => resolve() }), error: () => new Error("only returned") };

async function eachFailureIsReportedAndCounted({ client, reports }) {
  const handlers = { ...failing, ...working };
  const queue = await queueWith(client, ...Object.keys(handlers));
  const calls = [];
  const handler = (message) => calls.push(message.text) && handlers[message.text](message);
  const consumer = await client.consume(queue, handler, { handlerTimeoutMs: 100 });
  assert.deepEqual(texts(await take(client, "g/dead", Object.keys(failing).length)), Object.keys(failing));
  await consumer.close();
  assert.deepEqual(calls, Object.keys(handlers));
  assert.ok(reports.length >= Object.keys(failing).length);
  await take(client, queue, 0);
}

await eachFailureIsReportedAndCounted({ client, reports: errors });
assert.equal(errors.length, Object.keys(failing).length);
assert.match(errors[2].message, /handler of g\/q0 threw a text/);
assert.match(errors[11].message, /TIMEOUT: .*handlerTimeoutMs/);

// The same with the default onError, and with callbacks that fail. An unhandled rejection would end the script.
const logged = [];
console.error = (...parts) => logged.push(format(...parts));
for (const callback of [undefined, () => raise(undefined), async () => raise(revoked)]) {
  const other = await open({ onError: callback, onStateChange: callback });
  other.client.lost("cut by the test");
  logged.length = 0;
  await eachFailureIsReportedAndCounted({ client: other.client, reports: logged });
  await other.client.close();
}

async function aHandlerAcksByHand() {
  const queue = await queueWith(client);
  const bodies = ["acked", "thrown", "committed", "released"];
  await Promise.all(bodies.map((body) => client.publish(queue, body, { key: 1 })));
  const kept = [];
  const keep = (message) => (message.text === "thrown" ? raise(new Error("thrown")) : kept.push(message));
  const consumer = await client.consume(queue, keep, { autoAck: false });
  await until(() => kept.length === 3);
  const closed = consumer.close();
  await sleep(20);
  kept[0].ack();
  kept[2].release();
  await client.transaction({ ack: [kept[1]] });
  await closed;
  assert.deepEqual(texts(await take(client, queue, 1)), ["released"]);
  assert.deepEqual(texts(await take(client, "g/dead", 1)), ["thrown"]);
}

async function aLoopAcksByHand() {
  const queue = await queueWith(client, "a", "b", "c", "prefetched");
  const kept = [];
  const consumer = await client.messages(queue, { autoAck: false });
  for await (const message of consumer) {
    if (kept.push(message) === 3) break;
  }
  kept[0].release();
  kept[2].ack();
  await consumer.close({ timeoutMs: 20 });
  assert.match(errors.at(-1).message, /gave up on 1 unfinished/);
  assert.deepEqual(texts(await take(client, queue, 3)).sort(), ["a", "b", "prefetched"]);
}

async function aWrongTransactionDoesNotLetTheHandlerAck() {
  const queue = await queueWith(client, "without its result");
  const commit = (message) => client.transaction({ ack: [message], publish: [{ queue, body: 1 }] }).catch(() => {});
  await client.consume(queue, commit);
  assert.deepEqual(texts(await take(client, "g/dead", 1)), ["without its result"]);
}

await aHandlerAcksByHand();
await aLoopAcksByHand();
await aWrongTransactionDoesNotLetTheHandlerAck();
await client.close();
finish();
