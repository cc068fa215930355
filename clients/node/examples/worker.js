// Handles the messages of a queue until Ctrl-C:  SLUICE_URL=sluice://acme:slk_…@HOST node worker.js orders/created
import { connect } from "sluice-client";

const [queue = "orders/created"] = process.argv.slice(2);
const client = await connect({
  url: process.env.SLUICE_URL ?? "ws://127.0.0.1:7611",
  tenant: process.env.SLUICE_TENANT,
  key: process.env.SLUICE_KEY,
  name: "worker",
});

const consumer = await client.consume(
  queue,
  async (message) => {
    if (message.deliveryCount > 1) {
      console.log("perhaps handled before:", message.text);
    }
    console.log("handling", message.text);
  },
  { concurrency: 4 },
);

// Handlers finish what they have begun; the rest goes back to the queue at once.
process.once("SIGINT", () => client.close());
process.once("SIGTERM", () => client.close());
console.log("waiting for messages of", queue);

// Otherwise it ends only where it cannot go on, for example after the key was revoked.
process.exitCode = (await consumer.closed) ? 1 : 0;
