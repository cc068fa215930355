// The modes of subscriptions. SubscriptionModesIT of system-tests runs it.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const client = await connect({ url, tenant, key });
const ignore = () => undefined;

const single = { subscription: "a", durable: true, mode: "single" };
const told = { first: [], second: [] };
const first = await client.consume("g/log", ignore, { ...single, onActiveChange: (it) => told.first.push(it) });
let handle;
const handled = new Promise((resolve) => (handle = resolve));
const second = await client.consume("g/log", handle, { ...single, onActiveChange: (it) => told.second.push(it) });
await assert.rejects(client.consume("g/log", ignore, { ...single, mode: "keyed" }), /has mode single/);
await first.close();
await client.publish("g/log", "for the successor");
assert.equal((await handled).text, "for the successor");
assert.deepEqual(told, { first: [true, false], second: [false, true] });
const preferred = await client.consume("g/log", ignore, { ...single, priority: 1 });
while (told.second.length < 3) await new Promise((resolve) => setTimeout(resolve, 10));
assert.equal(told.second[2], false);
await preferred.close();
await second.close();

await assert.rejects(client.receive("g/log", { subscription: "a", mode: "single" }), /shared or keyed/);
assert.deepEqual(await client.receive("g/log", { subscription: "a", mode: "keyed" }), []);
await client.close();
console.log("closed");
