// The consumer groups of Kafka and RocketMQ in one of a tenant's queue groups: their lag, and their members.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { all, withQuery } from "../api.js";
import { count, several, time } from "../format.js";
import { activityCell, byActivity, chosenActivity, filters, MAX_ROWS, omitted, rankedTable } from "../ranked.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { resetForm } from "./offset-reset.js";

/**
 * @typedef {{lag?: number, missed?: number, committed?: string}} Figures
 * @typedef {Figures & {partition: number, offset?: number, endOffset?: number}} Partition
 * @typedef {{topic: string, queue?: string, partitions: Partition[]}} Topic
 * @typedef {{topic: string, partitions: number[]}[]} Assignment
 * @typedef {{memberId: string, instanceId?: string, clientId: string, host: string, groupProtocol: string,
 *   assigned?: Assignment, revoking?: Assignment, pending?: Assignment}} Member
 * @typedef {Figures & {id: string, protocolType: string, groupProtocol?: string, members: number, topics: Topic[],
 *   state?: string, assignor?: string, memberDetails?: Member[]}} Group
 * @typedef {Partition & {topic: string, queue?: string, owner?: Member}} PartitionRow
 * @typedef {{tenant: string, group: string, page: string, path: string}} Place
 */

const EVERY_MS = 5_000;
/** Clients that assign partitions to themselves, such as Flink, commit without being members. */
const RECENT_COMMIT_MS = 60_000;
const BY_LAG = byActivity(({ lag = 0 }) => lag);

/** @type {[string, (row: Figures) => unknown, string][]} */
const FIGURES = [
  ["Lag", (row) => count(row.lag), "number"],
  ["Missed", (row) => count(row.missed), "number wide"],
  ["Committed", (row) => (row.committed ? time(row.committed) : "–"), "wide"],
];

/**
 * @param {{tenant: string, groups: {name: string}[]}} definition
 * @param {URLSearchParams} query
 */
export function consumerGroups({ tenant, groups }, query) {
  const names = groups.map(({ name }) => name);
  const group = chosenGroup(names, query);
  if (!group) return html`<p class="empty">This tenant has no queue group.</p>`;
  const page = `tenant/${tenant}/consumer-groups`;
  const place = { tenant, group, page, path: `tenants/${tenant}/groups/${group}/consumer-groups` };
  const id = query.get("id");
  return id ? oneGroup(place, id) : html`${groupChoice(page, names, group)} ${list(place, query)}`;
}

/** @param {Place} place @param {{topic: string, queue?: string}} row */
const topicLink = ({ tenant, group }, { topic, queue }) =>
  (queue ? html`<a class="name" href="#tenant/${tenant}/queues/${group}/${queue}">${topic}</a>` : topic);

/** A lag is missing if the group has no offsets, or if a shard does not respond. @param {Group} group */
function activityOf({ members, lag, topics, committed = "" }) {
  if (lag === undefined && topics.length > 0) return "unknown";
  if (members > 0) return "busy";
  if (!lag) return "idle";
  return Date.now() - Date.parse(committed) < RECENT_COMMIT_MS ? "busy" : "stuck";
}

/** @param {Place} place @param {URLSearchParams} query */
function list(place, query) {
  const { group, page, path } = place;
  const find = (query.get("find") ?? "").toLowerCase();
  const activity = chosenActivity(query);
  /** @type {[string, (row: Group) => unknown, string?][]} */
  const columns = [
    ["Consumer group", (row) => html`<a class="name" href="#${withQuery(page, { group, id: row.id })}">${row.id}</a>`],
    ["Activity", activityCell, "word"],
    ["Topics", ({ topics }) => (topics.length === 1 ? topicLink(place, topics[0]) : several(topics.length, "topic")),
      "wide"],
    ["Members", (row) => (row.members || !row.lag ? row.members : html`<span class="warn">none</span>`), "number"],
    ...FIGURES,
    ["Protocol", (row) => row.groupProtocol ?? "classic", "wide"],
  ];
  const view = (/** @type {Group[]} */ rows) => {
    const found = rows
      .filter((row) => [row.id, ...row.topics.map(({ topic }) => topic)].join("\n").toLowerCase().includes(find))
      .map((row) => ({ ...row, activity: activityOf(row) }))
      .filter((row) => !activity || row.activity === activity)
      .sort(BY_LAG);
    const empty = rows.length === 0
      ? "There is no Kafka consumer group here."
      : "No consumer group matches. A topic matches only the groups that have committed an offset for it.";
    const ranking = { view: `${path}?${query}`, id: (/** @type {Record<string, any>} */ row) => row.id };
    return html`${rankedTable(ranking, columns, found.slice(0, MAX_ROWS), empty)} ${omitted(found.length)}`;
  };
  return html`${filters(page, query, "Find a consumer group or topic")}
    ${ui.loaded(use(path, EVERY_MS, () => all(path, "consumerGroups")), view)}`;
}

/** @param {Place} place @param {string} id */
function oneGroup(place, id) {
  const view = (/** @type {{consumerGroups: Group[]}} */ { consumerGroups: [found] }) => (found
    ? html`<dl class="figures">
        ${found.groupProtocol === "rocketmq"
          ? html`<div><dt>Members</dt><dd>${count(found.members)}</dd></div>`
          : html`<div><dt>State</dt><dd>${found.state ?? "–"}</dd></div>`}
        <div><dt>Lag</dt><dd>${count(found.lag)}</dd></div>
        <div><dt>Missed</dt><dd>${count(found.missed)}</dd></div>
        <div><dt>Protocol</dt><dd>${found.groupProtocol ?? "classic"}</dd></div>
        <div><dt>Assignor</dt><dd><bdi class="name">${found.assignor ?? "–"}</bdi></dd></div>
      </dl>
      ${resetForm(place.path, found)}
      <h2>Members</h2> ${members(found)} <h2>Partitions</h2> ${partitions(place, found)}`
    : html`<p class="empty">There is no such consumer group.</p>`);
  return html`<div class="title"><h2><a href="#${withQuery(place.page, { group: place.group })}">Consumer groups</a> ›
      <bdi class="name">${id}</bdi></h2></div>
    ${ui.loaded(use(withQuery(place.path, { id }), EVERY_MS), view)}`;
}

/** @param {Member} member */
const nameOf = ({ instanceId, clientId, memberId }) => html`
  <bdi class="name">${instanceId || clientId || memberId}</bdi>`;

/** @param {Group} group */
function members({ members: memberCount, memberDetails, protocolType, groupProtocol }) {
  if (groupProtocol === "rocketmq") {
    return html`<p>This consumer group has ${several(memberCount, "member")}.
      Sluice does not list RocketMQ's members by name.</p>`;
  }
  if (!memberDetails) return html`<p class="warn">The coordinator did not respond, so the members are unknown.</p>`;
  const unknown = protocolType === "consumer" ? "unreadable assignment" : `not a consumer (${protocolType})`;
  /** @type {[string, (row: Member) => unknown, string?][]} */
  const columns = [
    ["Member", (row) => html`${nameOf(row)} ${row.instanceId ? html`<span class="faint">static</span>` : nothing}
      <div class="faint"><bdi class="name">${row.memberId}</bdi></div>`, "text"],
    ["Partitions", (row) => (row.assigned ? assignment(row) : html`<span class="faint">${unknown}</span>`), "text"],
    ["Host", (row) => row.host, "wide"],
    ["Protocol", (row) => row.groupProtocol, "wide"],
  ];
  return ui.table(columns, memberDetails, "This consumer group has no members.");
}

/** @param {Member} member */
function assignment({ assigned = [], revoking = [], pending = [] }) {
  const lines = (/** @type {Assignment} */ topics, /** @type {string} */ change) => topics.map((one) => html`
    <li>${change ? html`<span class="warn">${change}</span>` : nothing}
      ${one.topic}: ${one.partitions.join(", ")}</li>`);
  return assigned.length + revoking.length + pending.length === 0
    ? html`<span class="faint">none</span>`
    : html`<ul class="plain">${lines(assigned, "")} ${lines(revoking, "revoking")} ${lines(pending, "pending")}</ul>`;
}

/**
 * Lists the partitions that have a committed offset or a member, the largest lag first.
 * @param {Place} place
 * @param {Group} group
 */
function partitions(place, { id, topics, memberDetails = [] }) {
  const queues = new Map(topics.map(({ topic, queue }) => [topic, queue]));
  /** @type {Map<string, PartitionRow>} */
  const rows = new Map(topics.flatMap(({ topic, partitions: committed }) =>
    committed.map((one) => [`${topic}:${one.partition}`, { ...one, topic }])));
  for (const owner of memberDetails) {
    for (const { topic, partitions: numbers } of [...owner.assigned ?? [], ...owner.revoking ?? []]) {
      for (const partition of numbers) {
        rows.set(`${topic}:${partition}`, { ...rows.get(`${topic}:${partition}`), topic, partition, owner });
      }
    }
  }
  /** @type {[string, (row: PartitionRow) => unknown, string?][]} */
  const columns = [
    ["Topic", ({ topic }) => topicLink(place, { topic, queue: queues.get(topic) }), "text"],
    ["Partition", (row) => row.partition, "number"],
    ["Offset", (row) => row.offset ?? "–", "number wide"],
    ["End", (row) => row.endOffset ?? "–", "number wide"],
    ...FIGURES,
    ["Member", ({ owner }) => (owner ? nameOf(owner) : "–"), "text"],
  ];
  const sorted = [...rows.values()]
    .sort((a, b) => (b.lag ?? 0) - (a.lag ?? 0) || a.topic.localeCompare(b.topic) || a.partition - b.partition);
  const key = (/** @type {Record<string, any>} */ row) => `${row.topic}:${row.partition}`;
  const ranking = { view: withQuery(place.path, { id }), id: key };
  return rankedTable(ranking, columns, sorted, "This consumer group has committed no offset.");
}

/**
 * The queue group that a page about Kafka's clients shows.
 * @param {string[]} names
 * @param {URLSearchParams} query
 */
export const chosenGroup = (names, query) =>
  [query.get("group") ?? "", "kafka", ...names].find((name) => names.includes(name));

/**
 * @param {string} page
 * @param {string[]} names
 * @param {string} group
 */
export function groupChoice(page, names, group) {
  const show = ui.act("groups", (/** @type {Record<string, string>} */ fields) => {
    location.hash = withQuery(page, fields);
  });
  return names.length > 1 ? html`<form class="row" @submit=${show}>
      <label>Queue group <select name="group">
        ${names.map((name) => html`<option .selected=${name === group}>${name}</option>`)}</select></label>
      <button>Show</button>
    </form>` : nothing;
}
