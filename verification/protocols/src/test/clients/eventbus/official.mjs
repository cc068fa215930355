// Runs one scene with Vert.x's own clients for Node.js. Arguments: the scene, "tcp" or "sockjs", and the port.
import assert from "node:assert/strict";
import { EventEmitter, on, once } from "node:events";
import SockJsBus from "@vertx/eventbus-bridge-client.js";
import TcpBus from "vertx3-tcp-eventbus-client/lib/tcp-vertx-eventbus.js";

const JOBS = "work/jobs";
const [scene, wire, port] = process.argv.slice(2);
const authorization = `Basic ${btoa(`${process.env.TENANT}:${process.env.KEY}`)}`;

function connect(onopen = () => {}) {
  const bus = wire === "tcp"
    ? new TcpBus("127.0.0.1", Number(port))
    : new SockJsBus(`http://127.0.0.1:${port}/eventbus`, { vertxbus_reconnect_delay_min: 50 });
  bus.defaultHeaders = { authorization };
  bus.onerror = (error) => assert.fail(JSON.stringify(error));
  return new Promise((resolve) => {
    bus.onopen = () => {
      onopen(bus);
      resolve(bus);
    };
  });
}

// The TCP client's close() calls a method that sockets lack.
const hangUp = (bus) => (wire === "tcp" ? bus.transport.destroy() : bus.close());

const ask = (bus, address, body, headers = {}) =>
  new Promise((resolve, reject) => {
    bus.send(address, body, headers, (error, got) => (error ? reject(error) : resolve(got)));
  });

const store = (bus, body) => ask(bus, JOBS, body, { confirm: "reply" });

// After its handler has returned, the TCP client's reply() answers the last message that came in the same chunk.
const ack = (bus, message) => (wire === "tcp" ? bus.send(message.replyAddress, {}) : message.reply({}));

// Neither client has a call to fail a message, so this writes the frame.
function fail(bus, message, failureCode, text) {
  const frame = JSON.stringify({ type: "send", address: message.replyAddress, failureCode, message: text });
  if (wire !== "tcp") return bus.sockJSConn.send(frame);
  const length = Buffer.alloc(4);
  length.writeInt32BE(Buffer.byteLength(frame));
  return bus.transport.write(Buffer.concat([length, Buffer.from(frame)]));
}

// A handler, and a function that returns its next message.
function inbox() {
  const events = new EventEmitter();
  const messages = on(events, "message");
  return {
    handler: (error, message) => (error ? assert.fail(JSON.stringify(error)) : events.emit("message", message)),
    next: async () => (await messages.next()).value[0],
  };
}

async function worker() {
  const { handler, next } = inbox();
  return { next, bus: await connect((bus) => bus.registerHandler(JOBS, { ack: "reply" }, handler)) };
}

const scenes = {
  async requests() {
    const [service, caller] = [await connect(), await connect()];
    const { handler, next } = inbox();
    service.registerHandler("news", handler);
    service.publish("news", "grüße", { lang: "de" });
    const first = await next();
    assert.deepEqual([first.body, first.headers], ["grüße", { lang: "de" }]);

    const answer = ask(caller, "news", { a: 2, b: 3 });
    const request = await next();
    request.reply({ sum: request.body.a + request.body.b }, { by: "service" });
    assert.deepEqual([(await answer).body, (await answer).headers], [{ sum: 5 }, { by: "service" }]);

    const refused = ask(caller, "news", {});
    fail(service, await next(), 42, "not today");
    await assert.rejects(refused, { failureType: "RECIPIENT_FAILURE", failureCode: 42, message: "not today" });
    await assert.rejects(ask(caller, "nobody", {}), { failureType: "NO_HANDLERS", failureCode: -1 });
  },

  // Stores three messages. One is acked, one is failed, and one is in hand when its worker goes.
  async acks() {
    const sender = await connect();
    for (const number of [1, 2, 3]) await store(sender, { number });
    const first = await worker();
    const held = [await first.next(), await first.next(), await first.next()];
    assert.deepEqual(held.map(({ body }) => body.number), [1, 2, 3]);
    ack(first.bus, held[0]);
    fail(first.bus, held[1], 1, "try again");
    assert.equal((await first.next()).body.number, 2);
    hangUp(first.bus);

    const second = await worker();
    const again = [await second.next(), await second.next()];
    assert.deepEqual(again.map(({ body }) => body.number).sort(), [2, 3]);
    again.forEach((message) => ack(second.bus, message));
  },

  // The test cuts the connection while the worker holds a message.
  async reconnect() {
    const { bus, next } = await worker();
    bus.enableReconnect(true);
    await store(bus, "held");
    assert.equal((await next()).body, "held");
    console.log("holding");
    const again = await next();
    assert.equal(again.body, "held");
    again.reply({});
  },

  // Sends 100 numbers at once, and prints how long their confirms took.
  async flood() {
    const sender = await connect();
    const numbers = Array.from({ length: 100 }, (_, number) => number);
    const { bus, next } = await worker();
    const start = performance.now();
    const confirmed = Promise.all(numbers.map((number) => store(sender, number))).then(() => performance.now());
    for (const number of numbers) {
      const message = await next();
      assert.equal(message.body, number);
      ack(bus, message);
    }
    console.log(`took ${Math.round((await confirmed) - start)} ms`);
  },
};

await scenes[scene]();
console.log("done");
// The connections stay until the test has seen the last acks.
await once(process.stdin.resume(), "end");
process.exit(0);
