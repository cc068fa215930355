// One queue: its figures over time, its consumers, and what can be done with it.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { all, call, isOperator, mayWith } from "../api.js";
import { bytes, count, duration, several } from "../format.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { queueBindings } from "./exchanges.js";
import { messages } from "./messages.js";
import { partitionFinding, partitions } from "./partitions.js";
import { queueCharts } from "./queue-charts.js";
import { settings } from "./queue-settings.js";
import { consumerGroupsLink, mayHaveUncountedReaders, MS_PER_QUEUE, retains } from "./queues.js";
import { askFirst, queueForm } from "./redeploy.js";
import { queueSharing } from "./sharing.js";
import { subscriptions } from "./subscriptions.js";
import { trace } from "./trace.js";
import { givenAddress } from "./names.js";
import { showPairs } from "./fields.js";

/** @typedef {import("./queues.js").Row & {name: string, form: string}} Queue */

const EVERY_MS = 1_000;
const LOCAL_EVERY_MS = 3_000;
const ACTIVITY_EVERY_MS = 3_000;
/** A queue whose oldest message has this age is stuck. */
const STUCK_AGE_MS = 60_000;

/**
 * @param {import("./queues.js").Tenant} data
 * @param {string} group
 * @param {string} name
 * @param {URLSearchParams} query
 */
export function queuePage(data, group, name, query) {
  const { tenant } = data;
  const address = `${group}/${name}`;
  const path = `tenants/${tenant}/groups/${group}/queues/${name}`;
  if (!data.groups.find((one) => one.name === group)?.queues.some((one) => one.name === name)) {
    const search = `tenants/${tenant}/queues?find=${address}`;
    const found = use(search, LOCAL_EVERY_MS, () => all(search, "queues"));
    const row = found.data?.find((/** @type {Queue} */ one) => one.queue === address);
    if (!row) return ui.loaded(found, () => html`<p class="empty">There is no queue ${address}.</p>`);
    if (row.local) return localPage(data, row, query, trace(path, found));
  }
  const entry = use(path, EVERY_MS);
  const here = `#tenant/${tenant}/queues/${address}`;
  return ui.loaded(entry, (/** @type {Queue} */ queue) => html`
    <div class="title">
      <h2><a href="#tenant/${tenant}/queues">Queues</a> › ${group}/${queue.alias || name}</h2>
      ${queue.paused ? html`<strong class="warn">paused</strong>` : nothing}
      ${mayWith("manage", address) ? actions(tenant, `${group}/${queue.alias || name}`, path, queue) : nothing}
    </div>
    ${stuckFinding(listedRow(tenant, address))} ${derivedName(address, queue)} ${ui.trouble(path)}
    ${entry.problem ? html`<p class="problem" role="alert">${entry.problem.message}</p>` : nothing}
    ${queue.growing
      ? html`<section class="finding warning"><strong>The backlog grows.</strong> ${queue.growing}</section>`
      : nothing}
    ${partitionFinding(queue)} ${figures(tenant, address, queue, heldReaders(tenant, group, queue))}
    ${queueSharing(tenant, address, queue.form)} ${queueCharts(path, queue)}
    ${partitions(queue, retains(queue), mayLook(address) ? here : "")}
    ${queueForm(tenant, group, queue)} ${settings(address, path, queue)} ${policy(tenant, group, queue)}
    ${queue.consumers > 0 ? consumers(tenant, address) : nothing}
    ${queueBindings(tenant, address, query)} ${subscriptions(tenant, group, queue)}
    ${mayLook(address) ? html`${messages(data, group, name, query, queue)} ${trace(path, entry)}` : nothing}`);
}

/** Only the rows of lists have the field `activity`. @param {string} tenant @param {string} address */
function listedRow(tenant, address) {
  const path = `tenants/${tenant}/queues?local=false&find=${address}`;
  const everyMs = (/** @type {Queue[]} */ rows = []) => Math.max(ACTIVITY_EVERY_MS, MS_PER_QUEUE * rows.length);
  const found = use(path, everyMs, () => all(path, "queues"));
  return found.data?.find((/** @type {Queue} */ one) => one.queue === address);
}

/** @param {Queue | undefined} row of a list of queues */
function stuckFinding(row) {
  if (row?.activity !== "stuck") return nothing;
  return html`<section class="finding bad"><strong>This queue is stuck.</strong> ${stuckReasons(row)}</section>`;
}

/** The statistics are sums, so they can hide the subscription or partition that is stuck. @param {Queue} row */
function stuckReasons(row) {
  const { stopped, form, unacked, outPerSecond, oldestWaitingMs } = row;
  if (stopped) return "Its queue group has stopped after an error. See History.";
  const reasons = [
    row.consumers === 0 && !unacked && "Messages wait without a consumer.",
    oldestWaitingMs >= STUCK_AGE_MS && `Its oldest message has waited for ${duration(oldestWaitingMs)}.`,
    unacked > 0 && (outPerSecond ? "Check whether a consumer hangs."
      : `It has ${several(unacked, "unacked message")} and no message leaves, so a consumer may hang.`),
    form !== "work" && "Check its subscriptions below.",
    row.partitions > 1 && "Check its partitions below.",
  ];
  return reasons.filter(Boolean).join(" ");
}

/** @param {string} address */
const mayLook = (address) => isOperator() || mayWith("consume", address);

/** @param {string} address @param {Queue} queue */
const derivedName = (address, { alias }) =>
  (alias ? html`<p class="faint">In permissions and other protocols: <code>${address}</code></p>` : nothing);

/** @param {string} tenant @param {string} group @param {Queue} queue */
const policy = (tenant, group, { policy: name, policyOptions }) => (name
  ? html`<p>Policy <a href="#tenant/${tenant}/policies?group=${group}">${name}</a> ${showPairs(policyOptions)}</p>`
  : nothing);

/**
 * @param {import("./queues.js").Tenant} data
 * @param {Queue} row
 * @param {URLSearchParams} query
 * @param {unknown} traced the form that follows a message
 */
function localPage(data, row, query, traced) {
  const { tenant } = data;
  const [group, name] = row.queue.split("/");
  const path = `tenants/${tenant}/groups/${group}/local-queues/${name}`;
  return html`<div class="title">
      <h2><a href="#tenant/${tenant}/queues">Queues</a> › ${givenAddress(row)}</h2>
      ${mayWith("manage", row.queue)
        ? html`<span class="buttons end"><button @click=${purge(givenAddress(row), path)}>Purge queue…</button>
          <button @click=${remove(tenant, givenAddress(row), path)}>Delete queue…</button></span>`
        : nothing}
    </div>
    ${stuckFinding(row)} ${derivedName(row.queue, row)} ${ui.trouble(path)}
    <p class="faint">A client created this temporary queue, and chose its options.
      <a href="#tenant/${tenant}/sessions?group=${group}">Sessions</a> shows when it is deleted.</p>
    ${figures(tenant, row.queue, row)} ${queueCharts(`tenants/${tenant}/groups/${group}/queues/${name}`, row)}
    ${row.consumers > 0 ? consumers(tenant, row.queue) : nothing} ${queueBindings(tenant, row.queue, query)}
    ${mayLook(row.queue) ? html`${messages(data, group, name, query, row)} ${traced}` : nothing}`;
}

/** @param {string} tenant @param {string} name @param {string} path */
const remove = (tenant, name, path) => ui.act(path, async () => {
  const question = { title: `Delete ${name}?`, action: "Delete", name, text: "This closes its consumers." };
  if (!(await askFirst({ ...question, ask: "name" }, "DELETE", path))) return;
  location.hash = `tenant/${tenant}/queues`;
  ui.tell(`${name} is deleted.`, undefined);
});

/** @param {string} address @param {string} path */
const purge = (address, path) => ui.act(path, async () => {
  const text = "Unacked messages stay, and so do prepared ones.";
  const question = { title: `Purge ${address}?`, action: "Purge", text };
  if (!(await askFirst({ ...question, name: address, ask: "name" }, "POST", `${path}/purge`))) return;
  await reload();
  ui.tell(`${address} is purged.`, undefined);
});

/** @param {string} tenant @param {string} address @param {string} path @param {Queue} queue */
function actions(tenant, address, path, { paused }) {
  const pause = ui.act(path, async () => {
    await call("PATCH", path, { paused: !paused });
    await reload(path);
  });
  return html`<span class="buttons end">
    <button ?disabled=${ui.busy(path)} @click=${pause}>${paused ? "Resume" : "Pause"} queue</button>
    <button ?disabled=${ui.busy(path)} @click=${purge(address, path)}>Purge queue…</button>
    <button ?disabled=${ui.busy(path)} @click=${remove(tenant, address, path)}>Delete queue…</button>
  </span>`;
}

/** @param {string} tenant @param {string} group @param {Queue} queue */
const heldReaders = (tenant, group, queue) =>
  ([queue, ...queue.partitionFigures ?? []].some(({ stableOffset }) => stableOffset !== undefined)
    ? [["Readers wait for", html`<a href="#tenant/${tenant}/transactions?group=${group}">a transaction</a>`]]
    : []);

/**
 * @param {string} tenant
 * @param {string} address
 * @param {Queue} queue
 * @param {unknown[][]} more further labels with their values
 */
function figures(tenant, address, queue, more = []) {
  const uncounted = mayHaveUncountedReaders(tenant, queue);
  const rare = {
    Delayed: queue.delayed, Failing: queue.failing, "Dead-lettered": queue.deadLettered, Refilling: queue.refilling,
    Retained: queue.retained, Dropped: Object.values(queue.dropped ?? {}).reduce((sum, one) => sum + one, 0),
    Forwarding: queue.forwarding, "Dead letters waiting": queue.deadLettering, "Awaiting capacity": queue.awaitingRoom,
    Aborted: queue.aborted, Scheduled: queue.scheduled, "Repeating schedules": queue.schedules,
    Prepared: queue.prepared, Parked: queue.parked,
  };
  const shown = [
    ["Waiting", count(queue.waiting)],
    ...(retains(queue) ? [["Retained", count(queue.depth)]] : []),
    ["In", `${count(queue.inPerSecond)}/s`],
    ["Out", uncounted && !queue.outPerSecond ? "–" : `${count(queue.outPerSecond)}/s`],
    ["Oldest", queue.oldestWaitingMs ? duration(queue.oldestWaitingMs) : "–"],
    ["Unacked", count(queue.unacked)],
    ["Consumers", html`${count(queue.consumers)} ${uncounted ? consumerGroupsLink(tenant, address, queue) : nothing}`],
    ["Stored", bytes(queue.bytes)],
    ...Object.entries(rare).filter(([, value]) => value > 0).map(([text, value]) => [text, count(value)]),
    ...(queue.prepared > 0 ? [["Oldest prepared", duration(queue.oldestPreparedAgeMs)]] : []),
    ...(queue.heldBy ? [["Beyond retention", bytes(queue.heldBytes)], ["Retained for", queue.heldBy]] : []),
    ...more,
  ];
  return html`<dl class="figures">${shown.map(([text, value]) => html`
    <div><dt>${text}</dt><dd>${value}</dd></div>`)}</dl>`;
}

/** @param {string} tenant @param {string} address */
function consumers(tenant, address) {
  const find = new URLSearchParams({ find: address });
  /** @type {{consumers: {queue: string}[]}[]} */
  const clients = use(`tenants/${tenant}/connections?${find}`, 3_000).data?.connections ?? [];
  // A client of one partition, such as Pulsar's, has the partition's number after the group's name.
  const rows = clients.flatMap((client) => client.consumers
    .filter(({ queue }) => queue.replace(/~\d+\//, "/") === address).map((consumer) => ({ ...client, ...consumer })));
  /** @param {Record<string, any>} row */
  const where = (row) => (row.queue === address ? row.address : `${row.address}, ${row.queue}`);
  /** @type {[string, (row: Record<string, any>) => unknown, string][]} */
  const columns = [
    ["Client", (row) => html`${row.client || "unnamed"} <span class="faint">${where(row)}</span>`, ""],
    ["API key", (row) => row.key, "wide"],
    ["Unacked", (row) => `${count(row.unacked)} of ${count(row.prefetch)}${row.timedOut ? ", timed out" : ""}`,
      "number"],
  ];
  if (rows.some((row) => "priority" in row && row.priority !== 0)) {
    columns.push(["Priority", (row) => row.priority ?? 0, "number"]);
  }
  return html`<h2>Consumers</h2> ${ui.table(columns, rows, "None is listed yet.")}
    <p><a href="#tenant/${tenant}/connections?${find}">All their connections</a></p>`;
}
