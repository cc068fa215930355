// Direct publishing to partitions. ClientsIT of system-tests runs it, and adds partitions when it is asked to.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { finish, open, sleep, take, tapped, until } from "./support.js";

const range = (count) => Array.from({ length: count }, (_, index) => index);
const { client: named } = await open({ producer: "named" });

/** A client whose frames pass `tap.outgoing` and `tap.incoming`. `tap.ways` has the queues of its publishes. */
async function openTapped(options) {
  const tap = { ways: [], outgoing: (frame) => frame, incoming: (frame) => frame };
  const outgoing = (frame) => (frame.op === "publish" && tap.ways.push(frame.queue), tap.outgoing(frame));
  const WebSocket = tapped({ outgoing, incoming: (frame) => tap.incoming(frame) });
  const { client } = await open({ ...options, WebSocket });
  return { client, tap };
}

/** Publishes the numbers from `first` on, with ten keys in turn. */
const numbers = (client, queue, first, count) =>
  range(count).map((index) => client.publish(queue, String(first + index), { key: (first + index) % 10 }));

/** Each number is there once, and in order within its key and partition. */
async function takeInOrder(queue, count) {
  const messages = await take(named, queue, count);
  const last = new Map();
  for (const { key, partition, text } of messages) {
    assert.ok(Number(text) > (last.get(`${key} ${partition}`) ?? -1), `${text} is late in ${queue}`);
    last.set(`${key} ${partition}`, Number(text));
  }
  assert.equal(new Set(messages.map(({ text }) => text)).size, count);
  return messages;
}

async function choosesThePartitionsOfTheServer() {
  const { client, tap } = await openTapped();
  const ofEachLength = range(9).map((index) => "ÿabcdefgh".slice(0, index + 1));
  const keys = [0, -7, 2n ** 70n, randomUUID(), "größe", "鍵", "🔑🔑", ...ofEachLength];
  const cases = {
    "g/keys": keys.map((key) => ({ key })),
    "g/customers": [...keys, ""].map((key) => ({ key: "same", headers: { customer: String(key) } })),
    "g/ids": keys.map((key, index) => ({ key: index % 2 ? "" : `k${key}`, headers: { id: String(key) } })),
  };
  const results = [];
  for (const [queue, all] of Object.entries(cases)) {
    const partitionsBy = async (publisher) => {
      const outcomes = await Promise.all(all.map((options, index) => publisher.publish(queue, `${index}`, options)));
      results.push(...(publisher === client ? outcomes : []));
      return new Map((await take(named, queue, all.length)).map(({ text, partition }) => [text, partition]));
    };
    const direct = await partitionsBy(client);
    assert.ok(new Set(direct.values()).size > 2);
    // A repeat vanishes only in the partition of its first message.
    if (queue === "g/ids") {
      await Promise.all(all.map((options) => named.publish(queue, "repeat", options)));
      await take(named, queue, 0);
    } else {
      assert.deepEqual(direct, await partitionsBy(named));
    }
  }
  assert.deepEqual(results, range(results.length + 1).slice(1));
  await Promise.all(range(160).map(() => client.publish("g/keys", "any", { key: "keys" })));
  assert.ok(new Set((await take(named, "g/keys", 160)).map(({ partition }) => partition)).size > 1);
  await assert.rejects(client.publish("g/news", "x", { key: "k", mandatory: true }), { code: "NO_ROUTE" });
  assert.ok(tap.ways.every((queue) => queue.includes("~")));
  await client.close();
}

async function growthBetweenSendAndResend(count) {
  const { client, tap } = await openTapped();
  await Promise.all(numbers(client, "g/grows", 0, 10));
  let confirms = 0;
  let told = false;
  tap.incoming = (frame) => (frame.op === "confirm" ? void confirms++ : ((told ||= frame.op === "partitions"), frame));
  const stored = numbers(client, "g/grows", 10, 20);
  await until(() => confirms === 20);
  tap.outgoing = () => undefined;
  const lost = numbers(client, "g/grows", 30, 20);
  console.log(`grow to ${count}`);
  await until(() => told);
  tap.incoming = tap.outgoing = (frame) => frame;
  const later = numbers(client, "g/grows", 50, 20);
  assert.equal(tap.ways.length, 50, "later messages wait for those that took the old way");
  client.lost("cut by the test");
  await Promise.all([...stored, ...lost, ...later]);
  assert.ok(new Set(tap.ways.slice(-20).filter((queue) => queue.includes("~"))).size > count / 2);
  await takeInOrder("g/grows", 70);
  await client.close();
}

async function transactionsKeepTheirPlace() {
  const { client, tap } = await openTapped();
  await Promise.all(numbers(client, "g/keys", 0, 10));
  const publish = range(10).map((key) => ({ queue: "g/keys", body: String(20 + key), key }));
  const before = numbers(client, "g/keys", 10, 10);
  await Promise.all([...before, client.transaction({ publish }), ...numbers(client, "g/keys", 30, 10)]);
  assert.deepEqual(tap.ways.slice(20), Array(10).fill("g/keys"));
  await takeInOrder("g/keys", 40);
  await client.close();
}

async function partitionsWithoutAProducerAreForwarded(incoming, outgoing, mostWays) {
  const { client, tap } = await openTapped();
  Object.assign(tap, { incoming, outgoing });
  await Promise.all(numbers(client, "g/keys", 0, 50));
  assert.ok(tap.ways.includes("g/keys") && new Set(tap.ways).size <= mostWays, `${tap.ways}`);
  await takeInOrder("g/keys", 50);
  await client.close();
}

async function aServerThatTellsNoPartitionsEndsTheDirectWay() {
  const { client, tap } = await openTapped();
  await Promise.all(numbers(client, "g/keys", 0, 10));
  const outcomes = numbers(client, "g/keys", 10, 10);
  for (const first of [20, 30]) {
    tap.outgoing = (frame) => (first === 20 ? { ...frame, partitions: undefined } : frame);
    client.lost("cut by the test");
    await Promise.all([...outcomes, ...numbers(client, "g/keys", first, 10)]);
  }
  assert.deepEqual(tap.ways.slice(-10), Array(10).fill("g/keys"));
  await takeInOrder("g/keys", 40);
  await client.close();
}

async function aSilentPartitionDelaysOnlyItsKeys() {
  const { client, tap } = await openTapped();
  await client.publish("g/keys", "x", { key: 0 });
  const [silent] = tap.ways;
  tap.outgoing = (frame) => (frame.queue === silent ? undefined : frame);
  const large = client.publish("g/keys", "x".repeat(300_000), { key: 0 });
  await assert.rejects(client.publish("g/keys", "never sent", { key: 0, timeoutMs: 1 }), { code: "TIMEOUT" });
  await Promise.all(range(300).map(() => client.publish("g/keys", "any")));
  const behind = [client.publish("g/keys", "x", { key: 0 })];
  await client.ready();
  behind.push(client.publish("g/keys", "x".repeat(1_000_000), { key: 0 }));
  const ready = client.ready().then(() => "ready");
  assert.equal(await Promise.race([ready, sleep(20, "waits")]), "waits");
  const closed = client.close();
  tap.outgoing = (frame) => frame;
  client.lost("cut by the test");
  await Promise.all([large, ...behind, closed]);
  await take(named, "g/keys", 304);
}

async function withoutDirectPublishingAllKeysShareOneWindow() {
  const { client, tap } = await openTapped({ direct: false, maxInFlight: 1 });
  const confirmed = [];
  await Promise.all(numbers(client, "g/keys", 0, 10).map((each, index) => each.then(() => confirmed.push(index))));
  assert.deepEqual([confirmed, tap.ways], [range(10), Array(10).fill("g/keys")]);
  await takeInOrder("g/keys", 10);
  await client.close();
}

const same = (frame) => frame;
await choosesThePartitionsOfTheServer();
await growthBetweenSendAndResend(2);
await growthBetweenSendAndResend(5);
await transactionsKeepTheirPlace();
await withoutDirectPublishingAllKeysShareOneWindow();
await partitionsWithoutAProducerAreForwarded((frame) => ({ ...frame, maxProducers: 4 }), same, 3);
const unknown = (frame) => (frame.op === "openProducer" && frame.group !== "g" ? { ...frame, group: "g~99" } : frame);
await partitionsWithoutAProducerAreForwarded(same, unknown, 1);
await aServerThatTellsNoPartitionsEndsTheDirectWay();
await aSilentPartitionDelaysOnlyItsKeys();
await named.close();
finish();
