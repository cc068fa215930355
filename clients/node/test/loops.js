// Loops, pull receives and unknown options. ClientsIT of system-tests runs it. One failure makes a dead letter.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";

const warnings = [];
console.warn = (text) => warnings.push(text);
const client = await connect({ url: process.env.SLUICE_URL, onError: () => {} });
const take = async (queue, options) => (await client.receive(queue, { waitMs: Infinity, ...options }))[0];

async function drain(messages) {
  for await (const message of messages) {
    assert.fail(message.text);
  }
}

async function aLoopEndsWithItsConsumer() {
  await assert.rejects(drain(client.messages("g/none")), { code: "NOT_FOUND" });
  const doomed = await client.messages("g/doomed");
  console.log("subscribed");
  await assert.rejects(drain(doomed), { code: "NOT_FOUND" });
}

async function aLoopFailsOnlyTheMessageThatThrew() {
  await Promise.all(["good", "bad", "last", "left"].map((body) => client.publish("g/work", body, { delay: 1 })));
  await assert.rejects(async () => {
    for await (const message of client.messages("g/work")) {
      assert.equal(message.text, "good");
    }
  }, /bad/);
  for await (const message of client.messages("g/work")) {
    assert.equal(message.text, "last");
    message.ack();
    break;
  }
  const [dead, left] = [await take("g/dead"), await take("g/work")];
  assert.deepEqual([dead.text, left.text], ["bad", "left"]);
  await client.transaction({ ack: [dead, left], publish: [{ queue: "g/log", body: "both" }] });
  assert.equal(await left.ack(), false);
}

async function aReceiveOutlivesItsConnection() {
  assert.deepEqual(await client.receive("g/work", { waitMs: 20, colour: "red" }), []);
  await assert.rejects(client.receive("g/work", { maxMessages: 0 }), /maxMessages/);
  assert.equal((await take("g/log", { subscription: "audit", start: "earliest" })).offset, 1);
  const waiting = take("g/work");
  client.lost("cut by the test");
  await client.publish("g/work", "pulled");
  const message = await waiting;
  client.lost("cut by the test");
  assert.equal(await message.extend(60_000), true);
  assert.equal(await message.release(), true);
  assert.equal(await (await take("g/work")).nack(), true);
}

await aLoopEndsWithItsConsumer();
await aLoopFailsOnlyTheMessageThatThrew();
await aReceiveOutlivesItsConnection();
assert.equal(warnings.length, 2);
assert.match(warnings[0], /publish .* "delay": did you mean "delayMs"/);
assert.match(warnings[1], /receive .* "colour": it takes maxMessages/);

// Closing sends the last ack, and ends all that waits.
const waiting = [drain(await client.messages("g/work")), assert.rejects(take("g/work"), { code: "UNAVAILABLE" })];
const acked = (await take("g/dead")).ack();
await Promise.all([client.close(), ...waiting]);
assert.equal(await acked, true);
console.log("closed");
