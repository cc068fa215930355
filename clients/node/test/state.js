// State queues and the options of subscriptions. StateIT of system-tests runs it.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const client = await connect({ url, tenant, key });
const ignore = () => undefined;
const warnings = [];
console.warn = (text) => warnings.push(text);

await client.publish("shop/prices", "1", { key: "tea", ttlMs: 1 });
await client.publish("shop/prices", "2", { key: "tea", ttlMs: 1 });
const current = await new Promise((resolve, reject) => {
  client.consume("shop/prices", resolve, { start: "earliest" }).catch(reject);
});
assert.equal(current.text, "2");
await assert.rejects(client.consume("shop/prices", ignore, { start: new Date() }), /keeps no history/);

const durable = { subscription: "a", durable: true };
const alone = await client.consume("shop/news", ignore, { ...durable, exclusive: true });
await assert.rejects(client.consume("shop/news", ignore, durable), { code: "ALREADY_EXISTS" });
await client.publish("shop/news", "wanted", { mandatory: true });
await alone.closeAndDelete();
await assert.rejects(client.publish("shop/news", "unwanted", { mandatory: true }), { code: "NO_ROUTE" });

await client.consume("shop/news", ignore, { ...durable, expireAfterMs: 1 });
await client.close();
const ignored = warnings.filter((text) => text.includes("has no effect"));
assert.equal(ignored.length, 1, ignored.join());
assert.match(ignored[0], /ttlMs in a stream or state queue/);
console.log("closed");
