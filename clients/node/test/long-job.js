// The example of a long job, and a blocked event loop, with short heartbeats. NodeClientIT of system-tests runs it.
import assert from "node:assert/strict";
import { syncBuiltinESMExports } from "node:module";
import threads from "node:worker_threads";
import { finish, open, queueWith, take, tapped, until, warnings } from "./support.js";

const said = [];
let connections = 0;
globalThis.WebSocket = tapped({
  outgoing: (frame) => (frame.op === "connect" && ++connections ? { ...frame, heartbeatMs: 1_500 } : frame),
  incoming(frame) {
    if (frame.op === "deliver" && frame.queue === process.argv[2]) setImmediate(() => process.emit("SIGTERM"));
    return frame;
  },
});
const { client } = await open();

// The job blocks its thread at each look at the clock, so that it takes no CPU from the server.
const SLOW_CLOCK = `const { now } = Date;
Date.now = () => (Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50), now());`;
threads.Worker = class extends threads.Worker {
  constructor(file, options) {
    super(`${SLOW_CLOCK} import(${JSON.stringify(file)});`, { ...options, eval: true });
  }
};
syncBuiltinESMExports();

// The server would end a connection that is silent for 3.75 s.
process.argv[2] = await queueWith(client, { seconds: 4.5 });
const { log } = console;
console.log = (line) => said.push(line);
await import("../examples/compute.js");
console.log = log;
assert.match(said.join(), /^delivery 1 found \d+$/);
assert.equal(connections, 2);
await take(client, process.argv[2], 0);

warnings.length = 0;
const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_100);
await client.consume(await queueWith(client, "blocks"), block);
await until(() => warnings.length);
assert.match(warnings[0], /event loop was blocked for \d+ ms.* worker thread/);
await client.close();
finish();
