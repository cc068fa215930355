// Publishes each line of a file:  SLUICE_URL=sluice://acme:slk_…@HOST node import.js orders/created lines.txt
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { connect } from "sluice-client";

const [queue, file] = process.argv.slice(2);
const client = await connect({
  url: process.env.SLUICE_URL ?? "ws://127.0.0.1:7611",
  tenant: process.env.SLUICE_TENANT,
  key: process.env.SLUICE_KEY,
  name: "import",
  onThrottled: ({ limit, waitMs }) => console.error(`held back by ${limit} for about ${waitMs} ms`),
});

let stored = 0;
let failed = 0;
for await (const line of createInterface({ input: createReadStream(file) })) {
  await client.ready(); // keeps the lines that wait in memory few
  client.publish(queue, line).then(
    () => stored++,
    (error) => {
      failed++;
      console.error(`${line}: ${error.message}`);
    },
  );
}
await client.close({ timeoutMs: Infinity }); // waits for the outcome of each line
console.log(`${stored} lines are on disk, ${failed} are not`);
process.exitCode = failed ? 1 : 0;
