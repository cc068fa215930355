// Lists of queues that can be searched and sorted, and the form for a new one.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { all, call, mayManageAny, mayWith, Problem, withQuery } from "../api.js";
import { bytes, count, duration } from "../format.js";
import {
  activityCell, byActivity, chosenActivity, filters, isDrawn, MAX_ROWS, omitted, rankedTable,
} from "../ranked.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { trial } from "./trial.js";
import { workbench } from "./workbench.js";
import { givenAddress } from "./names.js";
import { askFirst } from "./redeploy.js";
import { deletedQueues } from "./deleted-queues.js";

/** @typedef {Record<string, any>} Row a queue with its figures */
/** @typedef {{tenant: string, groups: {name: string, storage: string, queues: Row[]}[]}} Tenant */

/** Each queue that is loaded counts as an operation of its tenant. This allows about 100 of them a second. */
export const MS_PER_QUEUE = 10;
/** A search of all tenants reads the statistics of each queue that it compares. This allows 1,000 a second. */
const MS_PER_COMPARED_QUEUE = 1;
const TRAFFIC_SECONDS = 60;
const FORMS = {
  work: "one consumer gets each message",
  topic: "each subscription gets each message",
  stream: "messages are retained for replay",
  state: "the last value of each message key",
};

/** @type {[string, string, (row: Row) => unknown, string][]} figure, heading, cell, class */
const FIGURES = [
  ["inPerSecond", "In/s", (row) => count(row.inPerSecond), "wide"],
  ["outPerSecond", "Out/s", (row) => (row.uncounted && !row.outPerSecond ? "–" : count(row.outPerSecond)), "wide"],
  ["waiting", "Waiting", (row) => html`${count(row.waiting)}
    ${row.growing ? html`<strong class="warn" title=${row.growing}>grows</strong>` : nothing}
    ${row.scheduled ? html`<div class="faint narrow note">+${count(row.scheduled)} scheduled</div>` : nothing}`, ""],
  ["scheduled", "Scheduled", (row) => (row.waiting === undefined ? "–" : html`${count(row.scheduled ?? 0)}
    ${row.schedules ? html`<div class="faint note">+${count(row.schedules)}&nbsp;repeating</div>` : nothing}`), "wide"],
  ["oldestWaitingMs", "Oldest", (row) => (row.oldestWaitingMs ? duration(row.oldestWaitingMs) : "–"), "wide"],
  ["unacked", "Unacked", (row) => count(row.unacked), "wide"],
  ["consumers", "Consumers", consumers, ""],
  ["bytes", "Stored", (row) => bytes(row.bytes), "wide"],
  ["deadLettered", "Dead-lettered", (row) => count(row.deadLettered), "wide"],
];

/** Whether the queue keeps messages that were consumed. @param {Row} queue */
export const retains = ({ form }) => form === "stream" || form === "state";

/**
 * Kafka clients count neither as consumers nor in the outgoing rate, so a zero would mislead.
 * @param {string} tenant any tenant, since all have the node's endpoints
 * @param {Row} queue
 */
export function mayHaveUncountedReaders(tenant, queue) {
  if (queue.form !== "stream" || queue.consumers !== 0) return false;
  const { kafka, kafkas } = use(`tenants/${tenant}`, 10_000).data?.endpoints ?? {};
  return Boolean(kafka || kafkas);
}

/** Links to the queue's consumer groups. @param {string} tenant @param {string} address @param {Row} queue */
export function consumerGroupsLink(tenant, address, { alias }) {
  const [group, name] = address.split("/");
  return html`<a href="#${withQuery(`tenant/${tenant}/consumer-groups`, { group, find: alias || name })}"
    title="Kafka clients are not counted here. Show the consumer groups.">see groups</a>`;
}

/** Clients that pull, as those of Amazon SQS, do not count as consumers. @param {Row} queue */
const isUnattended = (queue) =>
  !retains(queue) && queue.depth > 0 && queue.consumers === 0 && !queue.unacked && !queue.outPerSecond;

/** @param {Row} queue */
function consumers(queue) {
  if (queue.status !== "ready") return queue.status;
  if (queue.stopped) return html`<strong class="bad">stopped after an error, see History</strong>`;
  if (queue.uncounted) return consumerGroupsLink(queue.tenant, queue.queue, queue);
  return isUnattended(queue) ? html`<strong class="warn">none</strong>` : count(queue.consumers);
}

/** The order of the admin API's `sort=activity`: the backlog plus a minute of traffic decides within an activity. */
export const BY_ACTIVITY = byActivity(
  ({ waiting = 0, unacked = 0, scheduled = 0, prepared = 0, inPerSecond = 0, outPerSecond = 0 }) =>
    waiting + unacked + scheduled + prepared + TRAFFIC_SECONDS * Math.max(inPerSecond, outPerSecond));

/** Returns the filters and the order of the address, without empty ones. @param {URLSearchParams} query */
function wish(query) {
  const orders = ["queue", ...FIGURES.map(([figure]) => figure)];
  const sort = orders.find((one) => one === query.get("sort")) ?? "activity";
  const wanted = { find: query.get("find") ?? "", activity: chosenActivity(query), sort };
  return Object.fromEntries(Object.entries(wanted).filter(([, value]) => value));
}

/** The list stays while that for another filter or order loads, and so does the keyboard's focus. */
let lastSearch = { path: "", list: {} };

/** Of all tenants. The server filters and sorts. @param {{query: URLSearchParams}} at */
export function allQueues({ query }) {
  const path = `queues?limit=${MAX_ROWS}&${new URLSearchParams(wish(query))}`;
  const list = use(path, (found) => Math.max(5_000, MS_PER_COMPARED_QUEUE * (found?.compared ?? 0)));
  if (list.data || list.problem || !isDrawn()) lastSearch = { path, list };
  return html`<div class="title"><h1>Queues</h1></div>
    ${filters("queues", query, "Find a tenant, group or queue")}
    ${ui.loaded(lastSearch.list, (/** @type {{queues: Row[], count: number, complete: boolean}} */ found) => html`
      ${found.complete ? nothing : html`<p class="warn">Not all queues were compared: they are too many, or a shard
        did not respond. Filter, or open a tenant.</p>`}
      ${sortable("queues", query, found.queues, lastSearch.path)} ${omitted(found.count)}`)}`;
}

/** Loads all queues of a tenant, less often the more it has. @param {Tenant} data @param {number} minEveryMs */
export function queuesOf({ tenant, groups }, minEveryMs) {
  const queueCount = groups.reduce((sum, group) => sum + group.queues.length, 0);
  const path = `tenants/${tenant}/queues?local=true`;
  return use(`${path}#${minEveryMs}`, Math.max(minEveryMs, MS_PER_QUEUE * queueCount), async () => {
    let complete = true;
    const rows = await all(path, "queues", (one) => (complete &&= one.complete));
    return { rows, complete };
  });
}

/** @param {string} sort @returns {(a: Row, b: Row) => number} */
function order(sort) {
  if (sort === "activity") return BY_ACTIVITY;
  return (a, b) => (sort === "queue" ? 0 : (b[sort] ?? 0) - (a[sort] ?? 0));
}

/** Of one tenant. @param {Tenant} data @param {URLSearchParams} query */
export function queues(data, query) {
  const { tenant, groups } = data;
  const { find = "", activity, sort } = wish(query);
  const page = `tenant/${tenant}/queues`;
  const storage = new Map(groups.map((group) => [group.name, group.storage]));
  return html`${mayManageAny() ? create(data) : nothing}
    ${filters(page, query, "Find a group or queue")}
    ${ui.loaded(queuesOf(data, 3_000), (/** @type {{rows: Row[], complete: boolean}} */ { rows, complete }) => {
      const found = rows
        .filter((row) => `${row.queue}\n${givenAddress(row)}`.toLowerCase().includes(find.toLowerCase()))
        .filter((row) => !activity || row.activity === activity)
        .sort(order(sort));
      const first = found.slice(0, MAX_ROWS)
        .map((row) => ({ ...row, tenant, storage: storage.get(row.queue.split("/")[0]) }));
      const names = rows.map(({ queue }) => queue);
      const targets = names.filter((one) => mayWith("publish", one));
      return html`${sortable(page, query, first, `${page}?${query}`)} ${omitted(found.length)}
        ${complete ? nothing : html`<p class="warn">Temporary queues may be missing: a group did not respond.</p>`}
        ${deletedQueues(tenant, find)}
        ${targets.length === 0 ? nothing : trial(targets, { tenant })} ${workbench(names, tenant)}`;
    })}`;
}

/** Lets a narrow screen wrap an address after its slashes. @param {string} address */
const breakable = (address) => address.split("/").map((part, index) => (index ? html`/<wbr>${part}` : part));

/** Keeps the place of a queue that has left the list, without its outdated statistics. @param {Row} row */
const withoutStatistics = ({ tenant, queue, alias, local, partitions, form, storage }) =>
  ({ tenant, queue, alias, local, partitions, form, storage, status: "ready" });

/** @param {string} page @param {URLSearchParams} query @param {Row[]} rows @param {string} view see `Ranking` */
function sortable(page, query, rows, view) {
  const wanted = wish(query);
  const heading = (/** @type {string} */ by, /** @type {string} */ text) => html`
    <a href="#${page}?${new URLSearchParams({ ...wanted, sort: by })}" title="Sort by this"
      class=${by === "queue" ? "up" : "down"} aria-current=${by === wanted.sort ? "true" : nothing}>${text}</a>`;
  const columns = [
    [heading("queue", "Queue"), (/** @type {Row} */ { tenant, queue, alias, local, partitions, hotPartition }) => html`
      <a class="name" href="#tenant/${tenant}/queues/${queue}">
        ${breakable((page === "queues" ? `${tenant}/` : "") + givenAddress({ queue, alias }))}</a>
      ${local ? html`<span class="faint">temporary</span>` : nothing}
      ${partitions ? html`<span class="faint">${partitions}&nbsp;partitions</span>` : nothing}
      ${hotPartition === undefined ? nothing : html`<strong class="warn">#${hotPartition} is hot</strong>`}`],
    [heading("activity", "Activity"), activityCell, "word"],
    ["Queue type", (/** @type {Row} */ row) => row.form + (row.storage === "memory" ? ", in memory" : ""), "wide"],
    ...FIGURES.map(([figure, text, cell, kind]) => [heading(figure, text), cell, "number", kind]),
  ];
  const id = (/** @type {Row} */ { tenant, queue }) => `${tenant}/${queue}`;
  const empty = wanted.find || wanted.activity
    ? `No ${wanted.activity ?? ""} queue ${wanted.find ? `matches “${wanted.find}”` : "was found"}.`
    : "There is no queue yet.";
  const [firstTenant] = rows.map(({ tenant }) => tenant).sort();
  const shown = rows.map((row) => ({ ...row, uncounted: mayHaveUncountedReaders(firstTenant, row) }));
  return rankedTable({ view, id, left: withoutStatistics }, columns, shown, empty);
}

/** @param {Tenant} data */
function create({ tenant, groups }) {
  const submit = ui.act("new queue", async (/** @type {Record<string, string>} */ fields) => {
    const { group, name, form, storage } = fields;
    // An older format refuses even the default.
    const options = { form, partitions: Number(fields.partitions) > 1 ? Number(fields.partitions) : undefined };
    /** @type {Tenant} */
    const now = await call("GET", `tenants/${tenant}`, undefined);
    const known = now.groups.find((one) => one.name === group);
    // The same requests would change a queue or a storage that exists.
    if (known?.queues.some((one) => one.name === name)) {
      throw new Problem(409, { detail: `${group}/${name} exists already. Choose another name.` });
    } else if (known && storage && known.storage !== storage) {
      throw new Problem(409, { detail: `Group ${group} is on disk. Name a new group for an in-memory queue.` });
    }
    const path = `tenants/${tenant}/groups/${group}`;
    const question = { title: `Replace the temporary queue ${group}/${name}?`, action: "Replace", name };
    if (known && !(await askFirst({ ...question, ask: "if-drops" }, "PUT", `${path}/queues/${name}`, options))) return;
    if (!known) await call("PUT", path, { storage, queues: [{ name, ...options }] });
    await reload(`tenants/${tenant}`);
    location.hash = `tenant/${tenant}/queues/${group}/${name}`;
  });
  return html`<details class="aside"><summary>New queue…</summary>
    <form class="row" @submit=${submit}>
      <label>Group <input name="group" list="groups" value=${groups[0]?.name ?? ""} required
        pattern=${ui.NAME_PATTERN} title=${ui.NAME_HINT} autocomplete="off"></label>
      <datalist id="groups">${groups.map(({ name }) => html`<option value=${name}></option>`)}</datalist>
      <label>Name
        <input name="name" required pattern=${ui.NAME_PATTERN} title=${ui.NAME_HINT} autocomplete="off"></label>
      <label>Queue type <select name="form">
        ${Object.entries(FORMS).map(([form, text]) => html`<option value=${form}>${form}: ${text}</option>`)}
      </select></label>
      <label>Partitions <input name="partitions" type="number" min="1" max="256" value="1" required></label>
      <label class="choice"><input type="checkbox" name="storage" value="memory"> in memory only (transient)</label>
      <button class="primary" ?disabled=${ui.busy("new queue")}>Create queue</button>
    </form>${ui.trouble("new queue")}
  </details>`;
}
