// Passes two orders on with transactions. CrossShardTransactionIT of system-tests runs it.
import assert from "node:assert/strict";
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const client = await connect({ url, tenant, key });
await assert.rejects(client.transaction({}), /empty/);

let left = 2;
await new Promise((done) => {
  client.consume("orders/created", async (order) => {
    if (order.deliveryCount === 1) {
      // The handler returns, but the order must not be acked without its bill.
      await assert.rejects(client.transaction({ ack: [order], publish: [{ queue: "bills/none", body: "" }] }), /none/);
      return;
    }
    const transaction = { ack: [order], publish: [{ queue: "bills/open", body: `bill ${order.text}` }] };
    await client.transaction(transaction);
    await assert.rejects(client.transaction(transaction), /CONFLICT/);
    if (--left === 0) {
      done();
    }
  });
});
await client.close();
console.log("closed");
