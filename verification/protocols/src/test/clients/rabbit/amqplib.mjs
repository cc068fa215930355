// Drives amqplib with its default settings. The argument names the scenario.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import amqp from "amqplib";

/** @typedef {import("amqplib").ConfirmChannel} Channel */
/** @typedef {import("amqplib").Message} Message */

const { TENANT, KEY, AMQP_NODES = "" } = process.env;
const NODES = AMQP_NODES.split(",");
const ignore = () => {};

/** @param {number} node */
async function open(node = 0) {
  const connection = await amqp.connect(`amqp://${TENANT}:${KEY}@${NODES[node % NODES.length]}/`);
  connection.on("error", ignore);
  const another = async () => (await connection.createConfirmChannel()).on("error", ignore);
  return { connection, another, channel: await another() };
}

/** @param {() => unknown} holds */
async function until(holds) {
  while (!(await holds())) await sleep(20);
}

/**
 * Consumes, and returns a function that waits for the next delivery.
 * @param {Channel} channel
 * @param {string} queue
 */
async function inbox(channel, queue, noAck = true) {
  /** @type {(Message | null)[]} */
  const messages = [];
  await channel.consume(queue, (message) => messages.push(message), { noAck });
  return () => until(() => messages.length > 0).then(() => messages.shift());
}

/**
 * @param {Channel} channel
 * @param {string} queue
 * @param {string} text
 * @returns {Promise<boolean>} whether it was confirmed
 */
const send = (channel, queue, text) =>
  new Promise((resolve) => channel.sendToQueue(queue, Buffer.from(text), {}, (error) => resolve(!error)));

async function routing() {
  const { channel } = await open();
  await channel.assertExchange("App:events", "topic");
  const { queue } = await channel.assertQueue("", { exclusive: true });
  await channel.bindQueue(queue, "App:events", "#.created");
  const next = await inbox(channel, queue);
  const body = Buffer.alloc(300_000, "grüße");
  const headers = { count: 3, ratio: 0.5, nested: { list: [true, "a", null] } };
  const returned = once(channel, "return");
  channel.publish("App:events", "order.paid", Buffer.alloc(0), { mandatory: true });
  channel.publish("App:events", "eu.order.created", body, { headers, correlationId: "c" });
  await channel.waitForConfirms();
  assert.equal((await returned)[0].fields.replyCode, 312);
  const { content, fields, properties } = await next();
  assert.ok(content.equals(body));
  assert.deepEqual([fields.exchange, properties.correlationId, properties.headers], ["App:events", "c", headers]);
}

async function retries() {
  const { channel } = await open();
  await channel.assertQueue("work", { deadLetterExchange: "", deadLetterRoutingKey: "wait" });
  await channel.assertQueue("wait",
    { messageTtl: 20, expires: 600_000, deadLetterExchange: "", deadLetterRoutingKey: "work" });
  await channel.prefetch(1);
  const next = await inbox(channel, "work", false);
  await send(channel, "work", "job");
  channel.nack(await next());
  const again = await next();
  assert.ok(again.fields.redelivered);
  channel.reject(again, false);
  const deaths = (await next()).properties.headers["x-death"];
  assert.deepEqual(deaths.map(({ queue, reason }) => `${queue} ${reason}`), ["wait expired", "work rejected"]);
  await (await open()).channel.deleteQueue("work");
  assert.equal(await next(), null);
}

async function temporaryQueues() {
  const [owner, other] = [await open(), await open()];
  await owner.channel.assertQueue("mine", { exclusive: true });
  await assert.rejects((await other.another()).consume("mine", ignore), { code: 405 });
  await assert.rejects((await other.another()).get("mine"), /405/);
  await send(other.channel, "mine", "reply");
  owner.channel.ack(await owner.channel.get("mine"));
  await owner.connection.close();
  await assert.rejects((await other.another()).checkQueue("mine"), { code: 404 });

  await other.channel.assertQueue("brief", { autoDelete: true });
  await assert.rejects((await other.another()).assertQueue("brief"), { code: 406 });
  await send(other.channel, "brief", "old");
  assert.equal((await other.channel.purgeQueue("brief")).messageCount, 1);
  await other.channel.cancel((await other.channel.consume("brief", ignore)).consumerTag);
  await assert.rejects(other.channel.checkQueue("brief"), { code: 404 });
}

/** The tenant may have 3 queues, and few operations and messages a second. */
async function limits() {
  const { channel, another } = await open();
  await channel.assertQueue("jobs");
  for (let i = 0; i < 12; i++) {
    await channel.assertQueue("brief", { exclusive: true });
    await channel.bindQueue("brief", "amq.fanout", "");
    await channel.consume("brief", ignore);
    await channel.deleteQueue("brief");
  }
  const confirms = await Promise.all(Array.from({ length: 300 }, (_, i) => send(channel, "jobs", `${i}`)));
  assert.ok(confirms.every(Boolean));
  assert.equal((await channel.checkQueue("jobs")).messageCount, 300);
  await channel.assertQueue("one", { exclusive: true, maxLength: 1, overflow: "reject-publish" });
  assert.deepEqual([await send(channel, "one", "a"), await send(channel, "one", "b")], [true, false]);
  await channel.assertQueue("", { exclusive: true });
  await assert.rejects((await another()).assertQueue("", { exclusive: true }), /406.*quota 'queues'/);
}

/**
 * Runs the work on one node after the other, until it is done without an error.
 * @param {number} first
 * @param {(channel: Channel) => Promise<void>} work
 */
async function reconnecting(first, work) {
  for (let node = first; ; node++) {
    try {
      const { connection, channel } = await open(node);
      return await work(channel).finally(() => connection.close().catch(ignore));
    } catch (error) {
      console.log(`node ${node % NODES.length}: ${error}`);
      await sleep(200);
    }
  }
}

/** Publishes on every node until the input ends. Each confirmed message must arrive. */
async function failover() {
  /** @type {Set<string>} */
  const missing = new Set();
  let ended = false;
  process.stdin.on("end", () => (ended = true)).resume();
  await Promise.all(NODES.map((_, node) => {
    let [sent, afterEnd] = [0, 0];
    return reconnecting(node, async (channel) => {
      await channel.assertQueue("amqplib");
      while (afterEnd < 10) {
        if (await send(channel, "amqplib", `${node}.${sent}`)) {
          missing.add(`${node}.${sent++}`);
          afterEnd += ended ? 1 : 0;
          if (missing.size === 30) console.log("running");
        }
        await sleep(20);
      }
    });
  }));
  await reconnecting(0, async (channel) => {
    await channel.consume("amqplib", (message) => missing.delete(String(message?.content)));
    await until(() => channel.checkQueue("amqplib").then(() => missing.size === 0));
  });
}

const SCENARIOS = { features: [routing, retries, temporaryQueues], limits: [limits], failover: [failover] };
for (const part of SCENARIOS[process.argv[2]]) {
  console.log(part.name);
  await part();
}
console.log("passed");
process.exit(0);
