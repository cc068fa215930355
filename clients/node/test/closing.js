// close() in each style of consuming. NodeClientIT of system-tests runs it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "../sluice.js";
import { finish, open, queueWith, sleep, take, tapped, texts, until, warnings } from "./support.js";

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

async function aCloseInAHandlerIsFulfilledAfterItsJob(close) {
  const { client, errors } = await open();
  const queue = await queueWith(client, "in hand", "prefetched");
  const events = [];
  const consumer = await client.consume(queue, async () => {
    await sleep(0);
    close(client, consumer).then(() => events.push("closed"));
    await until(() => warnings.length >= 2);
    events.push("done");
  });
  await until(() => events.length === 2);
  await client.close();
  assert.deepEqual([events, errors], [["done", "closed"], []]);
  assert.deepEqual(texts(await take(observer, queue, 1)), ["prefetched"]);
}

/** Begins to close during a job. Returns a function that ends the job, and waits for the client's end. */
async function closingDuringAJob(queue, options) {
  const { client, errors } = await open(options);
  let finishJob;
  const consumer = await client.consume(queue, () => new Promise((done) => (finishJob = done)));
  await until(() => finishJob);
  const closed = Promise.all([consumer.close(FOREVER), client.close(FOREVER)]);
  return async () => {
    finishJob();
    await closed;
    assert.deepEqual(errors, []);
  };
}

// A server without setPrefetch is not sent one, and gets its messages back at the end.
const older = tapped({
  outgoing: (frame) => (assert.notEqual(frame.op, "setPrefetch"), frame),
  incoming: (frame) => ({ ...frame, setPrefetch: undefined }),
});
const ofOlder = await queueWith(observer, "job", "prefetched");
warnings.length = 0;
// With a timeout of its own it adds no warning.
const endJob = await closingDuringAJob(ofOlder, { WebSocket: older });
await Promise.all([
  aCloseInAHandlerIsFulfilledAfterItsJob((client) => client.close()),
  aCloseInAHandlerIsFulfilledAfterItsJob((_, consumer) => consumer.close()),
]);
assert.deepEqual(warnings.map((text) => text.includes("do not await close() in a handler")), [true, true]);
await endJob();
assert.deepEqual(texts(await take(observer, ofOlder, 1)), ["prefetched"]);
await assert.rejects(connect(undefined), { name: "TypeError", message: /URL is missing/ });

async function aHandlerThatHasSettledAndAwaitsCloseGoesOn(close) {
  const { client, errors } = await open();
  const queue = await queueWith(client, "acked");
  let closed = false;
  const consumer = await client.consume(queue, async (message) => {
    await sleep(0);
    message.ack();
    // The default timeout of 30 s seems to have begun that long ago.
    const now = performance.now;
    performance.now = () => now.call(performance) - 30_000;
    const closing = close(client, consumer);
    performance.now = now;
    await closing;
    closed = true;
  });
  await until(() => closed);
  await client.close();
  assert.deepEqual(errors, []);
  await take(observer, queue, 0);
}

await aHandlerThatHasSettledAndAwaitsCloseGoesOn((client) => client.close());
await aHandlerThatHasSettledAndAwaitsCloseGoesOn((_, consumer) => consumer.close());

async function receivesEndWhenClosingBegins() {
  const { client, errors } = await open();
  const queue = await queueWith(client, "held", "next");
  const [held] = await client.receive(queue, { waitMs: Infinity, leaseMs: 600_000 });
  const waiting = assert.rejects(client.receive("g/dead", { waitMs: Infinity }), /closed/);
  let finishJob;
  await client.consume(await queueWith(client, "job"), () => new Promise((done) => (finishJob = done)));
  await until(() => finishJob);
  const closed = client.close(FOREVER);
  await Promise.all([waiting, assert.rejects(client.receive(queue), /closed/)]);
  finishJob();
  assert.equal(await held.ack(), true);
  await closed;
  assert.deepEqual([texts(await take(observer, queue, 1)), errors], [["next"], []]);
}

await receivesEndWhenClosingBegins();

async function whatIsNeverFinishedGoesBack(timeoutMs) {
  const { client, errors } = await open();
  const queue = await queueWith(client, "stuck", "prefetched");
  await client.receive(await queueWith(client, "leased"), { waitMs: Infinity });
  await new Promise((begun) => client.consume(queue, () => new Promise(() => begun())));
  await client.close({ timeoutMs });
  assert.deepEqual(errors.map(({ message }) => /gave up on 1 (\w+)/.exec(message)[1]), ["unfinished", "received"]);
  const again = await take(observer, queue, 2);
  assert.deepEqual(texts(again).sort(), ["prefetched", "stuck"]);
  assert.equal(again.find(({ text }) => text === "stuck").deliveryCount, 2);
  await take(observer, "g/dead", 0);
}

async function aReceiptThatWasPassedOnIsNotAwaited() {
  const { client, errors } = await open();
  const [{ receipt }] = await client.receive(await queueWith(client, "a"), { waitMs: Infinity, leaseMs: 600_000 });
  await client.close(FOREVER);
  assert.deepEqual([typeof receipt, errors], ["string", []]);
}

async function anOptionLeavesReceivedMessagesLeased() {
  const { client, errors } = await open({ closeWaitsForReceived: false });
  const queue = await queueWith(client, "a");
  const [message] = await client.receive(queue, { waitMs: Infinity, leaseMs: 600_000 });
  await message.extend(600_000);
  await client.close(FOREVER);
  assert.deepEqual([await observer.receive(queue), errors], [[], []]);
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

async function othersGetWhatWaitsWhileAJobGoesOn(isCut) {
  let delivered = 0;
  const WebSocket = tapped({ incoming: (frame) => ((delivered += frame.op === "deliver"), frame) });
  const { client } = await open({ WebSocket });
  const queue = await queueWith(client);
  await Promise.all(["job", "same key"].map((body) => client.publish(queue, body, { key: "k" })));
  await client.publish(queue, "prefetched");
  let finishJob;
  await client.consume(queue, () => new Promise((done) => (finishJob = done)));
  await until(() => delivered === 3);
  if (isCut) client.lost("cut by the test");
  const closed = client.close(FOREVER);
  const counted = async () => (await take(observer, queue, 1)).map((each) => [each.text, each.deliveryCount]);
  assert.deepEqual(await counted(), [["prefetched", 2]]);
  await observer.publish(queue, "new");
  assert.deepEqual(await counted(), [["new", 1]]);
  finishJob();
  await closed;
  assert.deepEqual(await counted(), [["same key", 2]]);
}

await othersGetWhatWaitsWhileAJobGoesOn(false);
await othersGetWhatWaitsWhileAJobGoesOn(true);
await whatIsNeverFinishedGoesBack(20);
// A deadline that has passed.
await whatIsNeverFinishedGoesBack(-1);
await aReceiptThatWasPassedOnIsNotAwaited();
await anOptionLeavesReceivedMessagesLeased();
await closingEndsAnAttemptToConnect();
await observer.close();
finish();
