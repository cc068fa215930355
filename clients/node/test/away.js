// Publishes to g/q while a shard is away, and says which keys are confirmed. PartitionAwayIT of system-tests runs it.
import { finish, open } from "./support.js";

const { client } = await open();
const outcomes = [];
for (const key of process.env.KEYS.split(",")) {
  outcomes.push(client.publish("g/q", "x", { key }).then(() => console.log(key)));
  await client.ready();
}
await Promise.all(outcomes);
await client.close();
finish();
