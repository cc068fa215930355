// KafkaJS in its default settings. The argument names a case.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import kafkajs from "kafkajs";

const { KAFKA_NODES, TENANT, KEY } = process.env;
const kafka = new kafkajs.Kafka({
  brokers: KAFKA_NODES.split(","),
  sasl: { mechanism: "plain", username: TENANT, password: KEY },
  // The default of 1 s is too short on a busy machine.
  connectionTimeout: 30_000,
});
const topic = "orders";
const numbers = (from, length) => Array.from({ length }, (_, i) => from + i);
const sorted = (values) => [...values].sort((a, b) => a - b);
const record = (number) => ({ key: `k${number}`, value: `${number}`, headers: { origin: "shop" } });

async function connected(client) {
  await client.connect();
  return client;
}

async function until(condition) {
  while (!(await condition())) await sleep(50);
}

async function member() {
  const consumer = await connected(kafka.consumer({ groupId: "billing" }));
  const state = { consumer, partitions: [], received: [] };
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    state.partitions = payload.memberAssignment[topic] ?? [];
  });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message: { key, value, headers } }) => {
      assert.deepEqual([`${key}`, `${headers.origin}`], [`k${value}`, "shop"]);
      state.received.push(Number(value));
    },
  });
  return state;
}

async function committed(admin) {
  const [{ partitions }] = await admin.fetchOffsets({ groupId: "billing", topics: [topic] });
  return partitions.reduce((sum, { offset }) => sum + Math.max(0, Number(offset)), 0);
}

async function features(admin, producer) {
  const topics = [{ topic, numPartitions: 4 }];
  assert.equal(await admin.createTopics({ topics }), true);
  assert.equal(await admin.createTopics({ topics }), false);
  await producer.send({ topic, messages: numbers(0, 100).map(record), compression: kafkajs.CompressionTypes.GZIP });
  const first = await member();
  await until(async () => (await committed(admin)) === 100);

  const second = await member();
  await until(() => first.partitions.length === 2 && second.partitions.length === 2);
  await producer.send({ topic, messages: numbers(100, 100).map(record) });
  await until(async () => (await committed(admin)) === 200);
  assert.deepEqual(sorted([...first.received, ...second.received]), numbers(0, 200));
  assert.ok(second.received.length > 0);
  const { groups: [group] } = await admin.describeGroups(["billing"]);
  assert.deepEqual([group.state, group.members.length], ["Stable", 2]);
}

async function transaction(admin) {
  await admin.createTopics({ topics: [{ topic, numPartitions: 4 }] });
  const producer = await connected(kafka.producer({ transactionalId: "t", idempotent: true }));
  const send = async (first, end) => {
    const open = await producer.transaction();
    await open.send({ topic, messages: numbers(first, 20).map(record) });
    await open[end]();
  };
  await send(0, "commit");
  await send(100, "abort");
  const { received } = await member();
  // The consumer must get over the gap that no record follows.
  await until(async () => (await committed(admin)) >= 20);
  await send(20, "commit");
  await until(() => received.length >= 40);
  assert.deepEqual(sorted(received), numbers(0, 40));
}

/** Sends twice the burst of the plan at once. KafkaJS is not idempotent, so a timeout would double records. */
async function flood(admin, producer) {
  await admin.createTopics({ topics: [{ topic }] });
  await Promise.all(numbers(0, 40).map((i) => producer.send({ topic, messages: numbers(i * 500, 500).map(record) })));
  assert.equal((await admin.fetchTopicOffsets(topic))[0].high, "20000");
}

const cases = { features, transaction, flood };
await cases[process.argv[2]](await connected(kafka.admin()), await connected(kafka.producer()));
console.log("passed");
process.exit(0);
