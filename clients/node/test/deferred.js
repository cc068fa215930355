// Scheduled and prepared messages. DeferredMessagesIT of system-tests runs it, with the queues g/work and g/split.
import assert from "node:assert/strict";
import { finish, open, take, tapped, texts, until } from "./support.js";

const HOUR = { afterMs: 3_600_000 };
const ODD_ID = "a/b %2F ü?#";
const { client, errors } = await open();
const ids = async (page) => (await page).messages.map(({ id }) => id);

// A cancellation tells whether it came in time.
assert.equal(await client.schedule("g/work", { n: 1 }, { ...HOUR, id: ODD_ID }), ODD_ID);
await assert.rejects(client.schedule("g/work", "", { ...HOUR, id: ODD_ID }), { code: "ALREADY_EXISTS" });
const [listed] = (await client.listScheduled("g/work")).messages;
assert.deepEqual([listed.id, listed.json(), listed.dueMs - listed.storedMs], [ODD_ID, { n: 1 }, HOUR.afterMs]);
assert.equal(await client.cancel("g/work", ODD_ID), "cancelled");
const due = await client.schedule("g/work", "due", { at: new Date(Date.now() + 100) });
assert.deepEqual(texts(await take(client, "g/work", 1)), ["due"]);
assert.equal(await client.cancel("g/work", due), "too-late");
assert.equal(await client.cancel("g/work", "none"), "unknown");

// Of replacements that are sent together, the last one stays.
const versions = [1, 2, 3].map((n) => client.replace("g/work", `v${n}`, { ...HOUR, id: "moved" }));
assert.deepEqual(await Promise.all(versions), ["scheduled", "replaced", "replaced"]);
assert.equal(await client.makeDue("g/work", "moved"), "made-due");
assert.deepEqual(texts(await take(client, "g/work", 1)), ["v3"]);

// A schedule is listed, paused and cancelled.
const DAILY = { id: "daily", cron: "30 9 * * *", zone: "Asia/Kolkata", start: new Date("2099-01-01T00:00Z") };
await assert.rejects(client.repeat("g/work", "", { ...DAILY, zone: "Mars" }), /no time zone 'Mars'/);
await assert.rejects(client.repeat("g/work", "", { ...DAILY, tz: "UTC" }), /no option "tz"/);
assert.equal(await client.repeat("g/work", "report", DAILY), "scheduled");
const [daily] = (await client.listSchedules("g/work")).schedules;
assert.deepEqual([daily.id, daily.text, daily.dueMs], ["daily", "report", Date.parse("2099-01-01T04:00Z")]);
assert.equal(await client.pauseSchedule("g/work", "daily"), "paused");
assert.equal(await client.resumeSchedule("g/work", "daily"), "resumed");
assert.equal(await client.cancel("g/work", "daily"), "cancelled");

// They wait in the home group, and then reach the partition of their key.
for (const key of "abcdef") {
  await client.publish("g/split", "", { key });
  await client.schedule("g/split", "", { key, afterMs: 0 });
}
assert.equal(new Set((await take(client, "g/split", 12)).map(({ key, partition }) => key + partition)).size, 6);

// The first confirm, the first outcome and the first check are lost with their connections.
const lost = new Set(["confirm", "decided", "deferredListed"]);
let isCut = false;
const tokens = [];
const Tapped = tapped({
  outgoing: (frame) => (frame.op === "commit" && tokens.push(frame.token), frame),
  incoming: (frame) => {
    isCut ||= lost.delete(frame.op);
    return isCut ? cut() : frame;
  },
});
let socket;
const cut = () => void socket.close();
class Cutting extends Tapped {
  constructor(...where) {
    super(...where);
    [socket, isCut] = [this, false];
  }
}
const { client: flaky } = await open({ WebSocket: Cutting });
const once = await flaky.prepare("g/work", "once", { owner: "nobody" });
assert.deepEqual(await ids(client.listPrepared("g/work")), [once]);
assert.equal(await flaky.commit("g/work", once), "committed");
assert.ok(tokens.length > 1 && new Set(tokens).size === 1 && Number.isSafeInteger(tokens[0]), `tokens: ${tokens}`);
assert.equal(await client.rollBack("g/work", once), "committed");
await flaky.checker("g", "nobody", () => "unknown");
assert.equal(lost.size, 0);
assert.deepEqual(texts(await take(client, "g/work", 1)), ["once"]);

// Another instance decides what a producer has left.
for (const id of ["throw", "wrong", "unknown", "rollBack", "commit"]) {
  await flaky.prepare("g/work", id, { id, owner: "shop", checkAfterMs: 0 });
}
await flaky.close();
const checker = await client.checker("g", "shop", async ({ text }) => (text === "throw" ? assert.fail("db") : text));
assert.deepEqual(texts(await take(client, "g/work", 1)), ["commit"]);
await until(() => errors.length === 2);
assert.deepEqual(await ids(client.listPrepared("g/work")), ["throw", "wrong", "unknown"]);
checker.close();

// Bad input does not end the connection.
await assert.rejects(client.schedule("g/work", "", {}), /either afterMs/);
await assert.rejects(client.schedule("g/work", "", { at: 1_800_000_000 }), /milliseconds/);
await assert.rejects(client.schedule("g/split", "", { ...HOUR, partition: 9 }), { code: "NOT_FOUND" });
await assert.rejects(client.prepare("g/work", ""), /owner/);
await assert.rejects(client.cancel("g/work", "a\n"), /control/);
await assert.rejects(client.listScheduled("g/work", { after: "x" }), /cursor/);
await assert.rejects(client.checker("none", "shop", () => "unknown"), { code: "NOT_FOUND" });
assert.equal(errors.length, 2);

// With overRate "reject", a throttled message fails. Here the first confirm of each message becomes a rejection.
let throttles = false;
const throttle = (frame) => ((throttles = false), { ...frame, op: "reject", code: "THROTTLED", message: "slow" });
const Throttling = tapped({ incoming: (frame) => (throttles && frame.op === "confirm" ? throttle(frame) : frame) });
const { client: hasty } = await open({ WebSocket: Throttling });
for (const [op, options] of Object.entries({ schedule: HOUR, prepare: { owner: "nobody" } })) {
  throttles = true;
  await assert.rejects(hasty[op]("g/split", "", { ...options, overRate: "reject" }), { code: "THROTTLED" });
}
await hasty.close();

const { client: old } = await open({ WebSocket: tapped({ incoming: (frame) => ({ ...frame, features: 4 }) }) });
await assert.rejects(old.schedule("g/work", "", HOUR), /does not know scheduled/);
await assert.rejects(old.cancel("g/work", "a"), /does not know scheduled/);
await old.close();

await client.checker("g", "shop", () => "unknown");
await client.close();
await assert.rejects(client.commit("g/work", "unknown"), /closed/);
finish();
