// Arguments: "features" or "failover", and the URLs of the nodes with commas.
import assert from "node:assert/strict";
import { on, once } from "node:events";
import rhea from "rhea";

const nodes = process.argv[3].split(",").map((url) => new URL(url));
const login = { username: process.env.TENANT, password: process.env.KEY };
const COUNT = 250;

/** @param {URL} node */
function connect(node) {
  return rhea.create_container().connect({ ...login, host: node.hostname, port: Number(node.port), reconnect: false });
}

async function features() {
  const connection = connect(nodes[0]);
  const sender = connection.open_sender("rhea");
  await once(sender, "sendable");
  sender.send({ body: Buffer.alloc(300_000) });
  const [refused] = await once(sender, "rejected");
  assert.equal(refused.delivery.remote_state.error.condition, "amqp:link:message-size-exceeded");

  const receiver = connection.open_receiver({ source: "rhea", autoaccept: false, credit_window: 0 });
  const messages = on(receiver, "message");
  const next = async () => (await messages.next()).value[0];
  sender.send({ body: { list: [1, "two"] }, application_properties: { n: 1.5 } });
  receiver.add_credit(10);
  (await next()).delivery.release();
  const released = await next();
  assert.equal(released.message.delivery_count, 0);
  released.delivery.modified({ delivery_failed: true });
  const failed = await next();
  assert.equal(failed.message.delivery_count, 1);
  assert.deepEqual(failed.message.body, { list: [1, "two"] });
  failed.delivery.reject();
  receiver.drain_credit();
  await once(receiver, "receiver_drained");

  receiver.drain = false;
  receiver.add_credit(COUNT);
  for (let n = 0; n < COUNT; n++) sender.send({ body: n });
  for (let n = 0; n < COUNT; n++) {
    const { message, delivery } = await next();
    assert.equal(message.body, n);
    delivery.accept();
  }

  const replies = connection.open_receiver({ source: { dynamic: true, filter: rhea.filter.selector("n = 2") } });
  await once(replies, "receiver_open");
  for (const n of [1, 2]) connection.send({ to: replies.source.address, body: n, application_properties: { n } });
  assert.equal((await once(replies, "message"))[0].message.body, 2);
  connection.close();
  await once(connection, "connection_close");
}

/** Stores numbers through the first node, and reads all of them elsewhere once that node is killed. */
async function failover() {
  const first = connect(nodes[0]);
  const sender = first.open_sender("rhea");
  const accepted = on(sender, "accepted");
  await once(sender, "sendable");
  const missing = new Set(Array(COUNT).keys());
  missing.forEach((n) => sender.send({ body: n }));
  for (let n = 0; n < COUNT; n++) await accepted.next();
  console.log("running");
  await once(first, "disconnected");
  while (missing.size > 0) {
    const connection = connect(nodes[1]);
    await new Promise((resolve) => {
      for (const end of ["disconnected", "connection_error", "receiver_error", "error"]) {
        connection.on(end, () => setTimeout(resolve, 200));
      }
      connection.open_receiver("rhea").on("message", ({ message }) => {
        missing.delete(message.body);
        if (missing.size === 0) resolve(undefined);
      });
    });
    connection.close();
  }
}

await { features, failover }[process.argv[2]]();
console.log("passed");
