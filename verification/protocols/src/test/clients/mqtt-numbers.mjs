// Sends itself 100 numbers with QoS 2 after a line of input, and prints what it got. Arguments: protocol, ports.
import { once } from "node:events";
import mqtt from "mqtt";

const COUNT = 100;
const [protocol, ...ports] = process.argv.slice(2);
const client = await mqtt.connectAsync({
  protocol,
  servers: ports.map((port) => ({ host: "127.0.0.1", port: Number(port), protocol })),
  username: process.env.TENANT,
  password: process.env.KEY,
  clientId: "js",
  protocolVersion: 5,
  clean: false,
  properties: { sessionExpiryInterval: 600 },
  reconnectPeriod: 200,
  reconnectOnConnackError: true,
});
client.on("error", (error) => console.log(error.message));
const received = [];
client.on("message", (_topic, payload) => {
  if (received.push(Number(payload)) === COUNT) {
    console.log(`[${received.join(", ")}]`);
    process.exit(0);
  }
});
await client.subscribeAsync("js/+", { qos: 2 });
console.log("subscribed");
await once(process.stdin, "data");
for (let number = 0; number < COUNT; number++) {
  client.publish(`js/${number}`, String(number), { qos: 2 });
}
