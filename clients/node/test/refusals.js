// What the client says when something is wrong. ClientsIT of system-tests runs it.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const queue = "orders/keyed";
const refused = (code, text) => (error) => error.code === code && error.message.includes(text);

await assert.rejects(connect({ url, tenant, key: "slk_wrong" }), refused("UNAUTHENTICATED", "tenant or key"));
const nowhere = "http://127.0.0.1:1";
await assert.rejects(connect({ url: nowhere, tenant, key }), refused("UNAVAILABLE", "ws://127.0.0.1:1/ws"));

const client = await connect({ url: [nowhere, url], tenant, key: async () => key });
await assert.rejects(client.publish("orders", "x"), refused("BAD_FRAME", "GROUP/QUEUE"));
await assert.rejects(client.publish(queue, new Map()), /JSON.stringify/);
await assert.rejects(client.publish("none/keyed", "x"), refused("NOT_FOUND", "none"));
await assert.rejects(client.publish("orders/none", "x"), refused("NOT_FOUND", "none"));
await assert.rejects(
  client.consume("orders/none", () => {}),
  refused("NOT_FOUND", "none"),
);
await assert.rejects(client.publish(queue, "x".repeat(5_000_000)), refused("TOO_LARGE", "bytes"));

// One that makes no sense does not hold up or renumber the others for good.
const before = client.publish(queue, "before");
const wrong = client.publish(queue, "wrong", { priority: 10 });
const after = client.publish(queue, "after");
await assert.rejects(wrong, refused("BAD_FRAME", "priority"));
assert.deepEqual([await before, await after], [2, 3]);

// The tenant is over its rate: a refusal says when to come back.
const burst = Array.from({ length: 40 }, (_, i) => client.publish(queue, `burst ${i}`, { overRate: "reject" }));
const outcomes = await Promise.allSettled(burst);
const waits = outcomes.filter(({ status }) => status === "rejected").map(({ reason }) => reason);
assert.ok(waits.length > 0 && waits.every(({ code, retryAfterMs }) => code === "THROTTLED" && retryAfterMs > 0));
await new Promise((done) => setTimeout(done, Math.max(...waits.map(({ retryAfterMs }) => retryAfterMs))));
await client.publish(queue, "after the wait", { overRate: "reject" });

const bytes = Uint8Array.of(0, 255, 128);
await client.publish(queue, bytes, { headers: { kind: "bytes" } });
const bodies = [];
await new Promise((done) =>
  client.consume(queue, (message) => {
    bodies.push(message.text);
    if (message.headers.kind === "bytes") {
      assert.deepEqual(message.bytes, bytes);
      done();
    }
  }),
);
assert.deepEqual(bodies.slice(0, 2), ["before", "after"]);

// Of a topic a consumer gets what its subscription asks for.
const billing = { subscription: "billing", filter: "orders.*.paid" };
const paid = new Promise((done) =>
  client.consume("orders/news", ({ text }) => done(text), billing).then(() => {
    client.publish("orders/news", "a new user", { key: "users.created" });
    client.publish("orders/news", "paid in Paris", { key: "orders.eu.paid" });
  }),
);
assert.equal(await paid, "paid in Paris");

await Promise.all([client.close(), client.close()]);
await assert.rejects(client.publish(queue, "late"), refused("UNAVAILABLE", "closed"));
console.log("closed");
