// The reasons of nacks. NodeClientIT of system-tests runs it.
import assert from "node:assert/strict";
import { finish, open, queueWith, take } from "./support.js";

class OutOfStock extends Error {}

const { client } = await open({ name: "worker-1" });
const reasons = async (count) => (await take(client, "g/dead", count)).map(({ lastFailure }) => lastFailure?.reason);

async function reasonsOf(consuming, ...handlers) {
  const queue = await queueWith(consuming, ...handlers.map((_, index) => String(index)));
  const consumer = await consuming.consume(queue, (message) => handlers[message.text](message));
  const found = await reasons(handlers.length);
  await consumer.close();
  return found;
}

const throwing = () => Promise.reject(new OutOfStock("item 7"));
const nacking = (message) => message.nack({ reason: `two\nlines ${"😀".repeat(100_000)}` });
assert.deepEqual(await reasonsOf(client, throwing, nacking, (message) => message.discard({ reason: "spam" })), [
  "OutOfStock: item 7",
  `two lines ${"😀".repeat(253)}`,
  "spam",
]);

const discreet = await open({ exceptionReasons: false });
assert.deepEqual(await reasonsOf(discreet.client, throwing, (message) => message.nack({ reason: "told" })), [
  undefined,
  "told",
]);
await discreet.client.close();

const [received] = await client.receive(await queueWith(client, "pulled"), { waitMs: 60_000 });
await assert.rejects(received.discard({ reason: 7 }), /reason must be a string/);
assert.equal(await received.nack({ reason: "by receipt" }), true);
const [{ lastFailure, deadLetter }] = await take(client, "g/dead", 1);
assert.deepEqual(lastFailure, { reason: "by receipt", timestampMs: deadLetter.timestampMs, consumer: "worker-1" });

await client.close();
finish();
