// The Node.js publisher of `./sluice bench partitions`: publish.mjs SIZE KEYS, with the address in SLUICE_URL.
// For each line of input it floods bench/q for so many milliseconds, and prints how many messages are confirmed in all.
import { createInterface } from "node:readline";
import { connect } from "../../../clients/node/sluice.js";

const [sizeBytes, keyCount] = process.argv.slice(2).map(Number);
const client = await connect(String(process.env.SLUICE_URL));
let count = 0;
for await (const line of createInterface({ input: process.stdin })) {
  /** @type {Promise<number>[]} */
  const outcomes = [];
  for (const endMs = performance.now() + Number(line); performance.now() < endMs; count++) {
    const body = Buffer.alloc(sizeBytes);
    body.writeBigInt64BE(BigInt(count));
    outcomes.push(client.publish("bench/q", body, keyCount ? { key: `k${count % keyCount}` } : {}));
    await client.ready();
  }
  await Promise.all(outcomes);
  console.log(String(count));
}
await client.close();
