// What the scripts of NodeClientIT share. Each has a tenant whose queues g/q0, g/q1 … allow one failure.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "../sluice.js";

export { sleep };
export const url = process.env.SLUICE_URL;
export const warnings = [];
console.warn = (text) => warnings.push(text);

let queueCount = 0;

/** A queue that no other test uses, with these messages. */
export async function queueWith(client, ...bodies) {
  const queue = `g/q${queueCount++}`;
  await Promise.all(bodies.map((body) => client.publish(queue, body)));
  return queue;
}

/** A client, and what its onError was told. */
export async function open(options) {
  const errors = [];
  return { client: await connect(url, { onError: (error) => errors.push(error), ...options }), errors };
}

export async function until(holds) {
  for (const end = Date.now() + 60_000; !holds(); await sleep(5)) {
    assert.ok(Date.now() < end, `never true: ${holds}`);
  }
}

/** Acks so many messages and returns them. No more may be there. */
export async function take(client, queue, count) {
  const all = [];
  let batch;
  do {
    batch = await client.receive(queue, { maxMessages: 100, waitMs: all.length < count ? 60_000 : 0 });
    await Promise.all(batch.map((message) => message.ack()));
    all.push(...batch);
  } while (batch.length);
  assert.equal(all.length, count, `${queue} had ${all.map(({ text }) => text)}`);
  return all;
}

export const texts = (messages) => messages.map(({ text }) => text);

/** A WebSocket whose frames pass `outgoing` and `incoming`, which return a frame, or nothing to drop it. */
export function tapped({ outgoing = (frame) => frame, incoming = (frame) => frame }) {
  return class extends WebSocket {
    send(text) {
      const frame = outgoing(JSON.parse(text));
      if (frame) super.send(JSON.stringify(frame));
    }

    set onmessage(listener) {
      super.onmessage = ({ data }) => {
        const frame = incoming(JSON.parse(data));
        if (frame) listener({ data: JSON.stringify(frame) });
      };
    }
  };
}

/** Prints "closed" if no timer is left. The process must then end by itself. */
export function finish() {
  assert.ok(!process.getActiveResourcesInfo().includes("Timeout"), "a timer outlives its client");
  console.log("closed");
}
