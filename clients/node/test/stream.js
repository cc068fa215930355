// Starts and seeks in a stream of three messages. StreamsIT of system-tests runs it.
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const client = await connect({ url, tenant, key });
for (const place of [{ start: 2 }, { start: "earliest", seek: true }]) {
  let atEnd;
  const done = new Promise((resolve) => (atEnd = resolve));
  const handler = ({ offset }) => {
    console.log(`${offset}`);
    if (offset === 3) atEnd();
  };
  const consumer = await client.consume("orders/history", handler, { subscription: "a", durable: true, ...place });
  await done;
  await consumer.close();
}
await client.close();
