// Publishes that wait: for a node that does not answer, and for a rate. NodeClientIT of system-tests runs it.
import assert from "node:assert/strict";
import { finish, open, queueWith, take, tapped, texts } from "./support.js";

let silent = false;
let refusals = 0;
const limits = {};
const WebSocket = tapped({
  outgoing: (frame) => (silent ? null : frame),
  incoming(frame) {
    if (frame.op === "confirm" && refusals > 0) {
      refusals--;
      return { op: "reject", id: frame.id, code: "THROTTLED", message: "over", retryAfterMs: 3_600_000, ...limits };
    }
    return frame;
  },
});
const { client, errors } = await open({ WebSocket, maxInFlight: 2 });
const queue = await queueWith(client, "first");
const timesOut = (body) =>
  assert.rejects(client.publish(queue, body, { timeoutMs: 20 }), { code: "TIMEOUT", message: /outcome is unknown/ });

// What has a sequence keeps its place. The others are dropped, however many they are.
silent = true;
const expired = [timesOut("numbered")];
const patient = [client.publish(queue, "second"), client.publish(queue, "third", { timeoutMs: 60_000 })];
await Promise.all([...expired, ...Array.from({ length: 1_000 }, () => timesOut("dropped"))]);
silent = false;
client.lost("cut by the test");
assert.deepEqual(await Promise.all([...patient, client.publish(queue, "last")]), [3, 4, 5]);
assert.deepEqual(texts(await take(client, queue, 5)), ["first", "numbered", "second", "third", "last"]);

// A refusal is no error, and its hour is not waited out: the limit may be lifted.
errors.length = 0;
refusals = 1;
await client.publish(queue, "paced");
assert.deepEqual([refusals, errors], [0, []]);

// The tenant's limits ask for errors.
limits.overRate = "reject";
refusals = 1;
await assert.rejects(client.publish(queue, "refused"), { code: "THROTTLED", retryAfterMs: 3_600_000 });
refusals = 1;
await client.transaction({ publish: [{ queue, body: "repeated" }] });
assert.equal(refusals, 0);

// A client can retry nevertheless, unless the publish itself asks for an error.
const { client: retrying } = await open({ WebSocket, retryThrottled: true });
refusals = 1;
await retrying.publish(queue, "retried");
assert.equal(refusals, 0);
refusals = 1;
await assert.rejects(retrying.publish(queue, "refused", { overRate: "reject" }), { code: "THROTTLED" });
await retrying.close();

// Closing does not wait for what has timed out.
silent = true;
await timesOut("numbered");
silent = false;
await client.close({ timeoutMs: Infinity });
finish();
