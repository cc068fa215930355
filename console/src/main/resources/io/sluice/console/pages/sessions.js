// The presences and local queues of one of a tenant's queue groups.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { mayWith } from "../api.js";
import { count, duration, time } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { redeploy } from "./redeploy.js";

/**
 * @typedef {{id: number, clientId: string, key: string, connected: boolean, since: string, expires?: string,
 *   subscriptions: number, exclusiveQueues: number, will: boolean}} Presence
 * @typedef {{name: string, alias: string, form: string, exclusiveTo?: number, autoDelete: boolean, idleMs: number,
 *   depth: number, unacked: number, consumers: number}} LocalQueue
 * @typedef {{page: string, path: string, group: string, query: URLSearchParams}} Place
 */

const EVERY_MS = 3_000;
/** Presences with this key store consumer groups, which have their own tab. */
const COORDINATOR_KEY = "$kafka";

/**
 * @param {{tenant: string, groups: {name: string}[]}} definition
 * @param {URLSearchParams} query
 */
export function sessions({ tenant, groups }, query) {
  const names = groups.map(({ name }) => name);
  const group = [query.get("group") ?? "", "mqtt", "amqp", ...names].find((name) => names.includes(name));
  if (!group) return html`<p class="empty">This tenant has no queue group.</p>`;
  const place = { page: `#tenant/${tenant}/sessions`, path: `tenants/${tenant}/groups/${group}`, group, query };
  const show = ui.act("sessions", (/** @type {Record<string, string>} */ fields) => {
    location.hash = `${place.page}?${new URLSearchParams(fields)}`;
  });
  return html`<form class="row" @submit=${show}>
      <label>Queue group <select name="group">
        ${names.map((name) => html`<option .selected=${name === group}>${name}</option>`)}</select></label>
      <label>Client id
        <input name="clientId" value=${query.get("clientId") ?? ""} placeholder="any" autocomplete="off"></label>
      <button>Show</button>
    </form>
    ${ui.trouble("sessions")}
    <h2>Sessions</h2> ${presences(place)}
    <h2>Temporary queues</h2> ${localQueues(place)}`;
}

/** @param {Place} place */
function presences(place) {
  /** @type {[string, (row: Presence) => unknown, string?][]} */
  const columns = [
    ["Id", (row) => row.id, "number"],
    ["Client id", (row) => row.clientId || "–", "text"],
    ["API key", (row) => row.key, "wide"],
    ["State", (row) => `${row.connected ? "connected" : "disconnected"} since ${time(row.since)}`],
    ["Expires", (row) => (row.expires ? time(row.expires) : "–"), "wide"],
    ["Subscriptions", (row) => count(row.subscriptions), "number wide"],
    ["Queues", (row) => count(row.exclusiveQueues), "number wide"],
    ["Will", (row) => (row.will ? "yes" : "–"), "wide"],
    ["", (row) => remove(place, "*", `presences/${row.id}`, `session ${row.clientId || row.id}`,
      "Its connection is closed. Its subscriptions and exclusive queues are deleted with their messages.")],
  ];
  const clientId = place.query.get("clientId");
  return list(place, "presences", "presences", columns, clientId ? { clientId } : {});
}

/** @param {Place} place */
function localQueues(place) {
  /** @type {[string, (row: LocalQueue) => unknown, string?][]} */
  const columns = [
    ["Queue", (row) => html`<a class="name" title=${row.name}
      href="${place.page.replace(/sessions$/, "queues")}/${place.group}/${row.name}">${row.alias || row.name}</a>`],
    ["Queue type", (row) => row.form, "wide"],
    ["Is deleted", ends, "wide"],
    ["Messages", (row) => count(row.depth), "number"],
    ["Unacked", (row) => count(row.unacked), "number wide"],
    ["Consumers", (row) => count(row.consumers), "number"],
    ["", (row) => remove(place, row.name, `local-queues/${row.name}`, row.alias || row.name,
      "This closes its consumers.")],
  ];
  return list(place, "local-queues", "queues", columns, {});
}

/** @param {Presence | LocalQueue} row */
const isConsumerGroup = (row) => "key" in row && row.key === COORDINATOR_KEY;

/** @param {LocalQueue} queue */
function ends({ exclusiveTo, autoDelete, idleMs }) {
  return [
    exclusiveTo && `with session ${exclusiveTo}`,
    autoDelete && "with its last consumer",
    idleMs && `after ${duration(idleMs)} unused`,
  ].filter(Boolean).join(", or ") || "only on request";
}

/**
 * @param {Place} place
 * @param {string} route below the group
 * @param {"presences" | "queues"} field has the rows in the answer, and the cursor in the page's address
 * @param {unknown[]} columns
 * @param {Record<string, string>} filters
 */
function list({ page, path, group, query }, route, field, columns, filters) {
  const after = query.get(field);
  const entry = use(`${path}/${route}?${new URLSearchParams(after ? { ...filters, after } : filters)}`, EVERY_MS);
  /** @param {{presences: Presence[], queues: LocalQueue[], total: number, next: string | null}} data */
  const view = (data) => html`${ui.table(columns, data[field].filter((row) => !isConsumerGroup(row)), "None.")}
    <p class="faint">${count(data.total)} in this group.
      ${data[field].some(isConsumerGroup) ? html`That includes its
        <a href="${page.replace(/sessions$/, "consumer-groups")}?group=${group}">consumer groups</a>.` : nothing}
      ${after ? html`<a href="${page}?group=${group}">First</a>` : nothing}
      ${data.next ? html`<a href="${page}?group=${group}&${field}=${data.next}">Next</a>` : nothing}</p>`;
  return ui.loaded(entry, view);
}

/**
 * @param {Place} place
 * @param {string} queue that the key must be allowed to manage
 * @param {string} route below the group
 * @param {string} name
 * @param {string} text
 */
function remove({ path, group }, queue, route, name, text) {
  const ask = ui.act("sessions", () =>
    redeploy({ title: `Delete ${name}?`, action: "Delete", text, name }, "DELETE", `${path}/${route}`));
  const button =
    html`<button class="quiet" @click=${ask}>${queue === "*" ? "Delete session…" : "Delete queue…"}</button>`;
  return mayWith("manage", `${group}/${queue}`) ? button : nothing;
}
