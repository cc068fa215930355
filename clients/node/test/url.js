// Tries wrong URLs, then publishes with a right one. ClientsIT of system-tests runs it.
import { connect } from "../sluice.js";

for (const wrong of ["sluice://t:secret", "sluice://t:secret@127.0.0.1:70000", "sluice://t:%secret@127.0.0.1"]) {
  await connect(wrong).catch((refusal) => console.log(refusal.message));
}
const client = await connect(process.env.SLUICE_URL);
await client.publish("g/work", "by URL");
await client.close();
