// close() in each style of consuming. NodeClientIT of system-tests runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { finish, open, queueWith, sleep, take, tapped, texts, until } from "./support.js";

const { client: observer } = await open();
const FOREVER = { timeoutMs: Infinity };

const styles = {
  handler: (client, queue, job) => client.consume(queue, job),
  byHand: (client, queue, job) => client.consume(queue, (m) => void job(m).then(() => m.ack()), BY_HAND),
  async loop(client, queue, job) {
    for await (const message of client.messages(queue)) await job(message);
  },
  async pull(client, queue, job) {
    const work = async () => {
      for (;;) {
        const [message] = await client.receive(queue, { waitMs: Infinity });
        await job(message);
        await message.ack();
      }
    };
    await assert.rejects(work, /closed/);
  },
};
const BY_HAND = { autoAck: false, prefetch: 1 };

for (const [name, style] of Object.entries(styles)) {
  const { client, errors } = await open();
  const [queue, results] = [await queueWith(client, "in hand", "next", "last"), await queueWith(client)];
  let done = 0;
  const signalled = once(process, "SIGTERM");
  const worker = style(client, queue, async ({ text }) => {
    process.kill(process.pid, "SIGTERM");
    await signalled;
    await sleep(name === "handler" ? 400 : 50);
    await client.publish(results, text);
    done++;
  });
  await signalled;
  await Promise.all([client.close(FOREVER), client.close()]);
  assert.deepEqual([done, errors], [1, []], name);
  await worker;
  assert.deepEqual(texts(await take(observer, queue, 2)), ["next", "last"], name);
  await take(observer, results, 1);
}

async function handlersAwaitClose(close) {
  const { client, errors } = await open();
  const queue = await queueWith(client, "a", "b", "slow", "prefetched");
  let [begun, done] = [0, 0];
  const handler = async ({ text }) => {
    begun++;
    await until(() => begun === 3);
    await (text === "slow" ? sleep(300) : close(client, consumer));
    done++;
    assert.ok(text !== "slow" || done === 1, "close() did not wait for the other handler");
  };
  const consumer = await client.consume(queue, handler, { concurrency: 3 });
  await consumer.closed;
  await client.close();
  assert.deepEqual([done, errors], [3, []]);
  assert.deepEqual(texts(await take(observer, queue, 1)), ["prefetched"]);
}

await Promise.all([
  handlersAwaitClose((client) => client.close(FOREVER)),
  handlersAwaitClose((_, consumer) => consumer.close()),
]);
await take(observer, "g/dead", 0);

async function whatIsNeverFinishedFails() {
  const { client, errors } = await open();
  const queue = await queueWith(client, "stuck", "prefetched");
  await client.receive(await queueWith(client, "leased"), { waitMs: Infinity });
  await new Promise((begun) => client.consume(queue, () => new Promise(() => begun())));
  await client.close({ timeoutMs: 20 });
  assert.deepEqual(errors.map(({ message }) => /gave up on 1 (\w+)/.exec(message)[1]), ["unfinished", "received"]);
  assert.deepEqual(texts(await take(observer, "g/dead", 1)), ["stuck"]);
  assert.deepEqual(texts(await take(observer, queue, 1)), ["prefetched"]);
}

async function aReceiptThatWasPassedOnIsNotAwaited() {
  const { client, errors } = await open();
  const [{ receipt }] = await client.receive(await queueWith(client, "a"), { waitMs: Infinity, leaseMs: 600_000 });
  await client.close(FOREVER);
  assert.deepEqual([typeof receipt, errors], ["string", []]);
}

async function closingEndsAnAttemptToConnect() {
  let hellos = 0;
  const WebSocket = tapped({ outgoing: (frame) => (frame.op === "connect" && ++hellos > 1 ? null : frame) });
  const { client } = await open({ WebSocket });
  client.lost("cut by the test");
  const waiting = assert.rejects(client.receive("g/dead", { waitMs: Infinity }), /closed/);
  await until(() => hellos === 2);
  await client.close();
  await waiting;
}

await whatIsNeverFinishedFails();
await aReceiptThatWasPassedOnIsNotAwaited();
await closingEndsAnAttemptToConnect();
await observer.close();
finish();
