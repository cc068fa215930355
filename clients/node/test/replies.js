// Request and reply. TransientIT of system-tests runs it.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const client = await connect({ url, tenant, key });
const patient = { timeoutMs: 60_000 };

await assert.rejects(client.request("live/none", "x", patient), { code: "NOT_FOUND" });
await assert.rejects(client.request("live/ping", "x", { timeoutMs: 20 }), { code: "TIMEOUT" });
assert.deepEqual(await client.requestMany("live/ping", "x", { timeoutMs: 20 }), []);
assert.equal(client.durability("live"), "memory");

for (const name of ["a", "b"]) {
  await client.consume("live/ping", (request) => client.reply(request, `${request.text}!`, { headers: { name } }));
}
assert.equal((await client.request("live/ping", "one", patient)).text, "one!");
const both = await client.requestMany("live/ping", "two", { ...patient, count: 2 });
assert.deepEqual(both.map(({ headers, text }) => headers.name + text).sort(), ["atwo!", "btwo!"]);

await client.close();
console.log("closed");
