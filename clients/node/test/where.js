// Consumes with a wrong selector, then with a right one. SelectorsIT of system-tests runs it.
import { connect } from "../sluice.js";

const { SLUICE_URL: url, SLUICE_TENANT: tenant, SLUICE_KEY: key } = process.env;
const client = await connect({ url, tenant, key });
let received;
const done = new Promise((resolve) => (received = resolve));
/** @param {{ text: string }} message */
const handler = ({ text }) => {
  console.log(text);
  received();
};
await client.consume("g/work", handler, { where: "total != 2" }).catch((refusal) => console.log(refusal.message));
const consumer = await client.consume("g/work", handler, { where: "total > 100" });
await done;
await consumer.close();
await client.close();
