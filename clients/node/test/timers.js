// Refused publishes go on, although timers fire early. ClientsIT of system-tests runs it, with a plan that rejects.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";
import { tapped } from "./support.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const refusals = new Set();
// The client must not learn that the tenant wants errors: it would not repeat its publishes then.
const WebSocket = tapped({
  incoming(frame) {
    if (frame.op === "reject") refusals.add(frame.code);
    return { ...frame, overRate: undefined };
  },
});
const client = await connect({ url, tenant, key, WebSocket });

const onTime = globalThis.setTimeout;
globalThis.setTimeout = (task, ms) => onTime(task, ms * 0.8);
await Promise.all(Array.from({ length: 40 }, (_, i) => client.publish("orders/created", `burst ${i}`)));
console.log([...refusals].join());
await client.close();

// A client that learns it fails them.
const plain = await connect({ url, tenant, key });
const burst = Array.from({ length: 200 }, () => plain.publish("orders/created", "over the rate"));
await assert.rejects(Promise.all(burst), { code: "THROTTLED" });
const publish = [{ queue: "orders/created", body: "repeated" }];
await Promise.all(Array.from({ length: 5 }, () => plain.transaction({ publish })));
await plain.close();
