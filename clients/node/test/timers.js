// Refused publishes go on, although timers fire early. ClientsIT of system-tests runs it, with a plan that rejects.
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const refusals = new Set();
const client = await connect({ url, tenant, key, onError: ({ code }) => refusals.add(code) });

const onTime = globalThis.setTimeout;
globalThis.setTimeout = (task, ms) => onTime(task, ms * 0.8);
await Promise.all(Array.from({ length: 40 }, (_, i) => client.publish("orders/created", `burst ${i}`)));
console.log([...refusals].join());
await client.close();
