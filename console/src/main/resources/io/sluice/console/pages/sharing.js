// The streams that a tenant offers, the offers that it has received, and the links that copy them into its queues.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { call, may, mayWith } from "../api.js";
import { count, duration, several, time } from "../format.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { textField } from "./fields.js";
import { givenAddress, givenNames } from "./names.js";
import { redeploy } from "./redeploy.js";

/**
 * @typedef {import("./queues.js").Tenant} Tenant
 * @typedef {{state: string, lag?: number, missed?: number, lastLook?: string, stalledMs?: number}} Progress
 * @typedef {Progress & {stream: string, to: string, filter: string, history: boolean}} Offer
 * @typedef {{partition: number, offset: number}} Blocked
 * @typedef {Progress & {source: string, into: string, reason?: string, blocked?: Blocked[]}} Link
 * @typedef {{source: string, filter: string, history: boolean, partitions: number, accepted: boolean}} Received
 * @typedef {{links: Link[], received: Received[]}} Links
 * @typedef {{queue: string, alias?: string, form: string, storage: string}} Choice
 */

const EVERY_MS = 2_000;
const QUEUE_PAGE_EVERY_MS = 10_000;
const MAX_BLOCKED_SHOWN = 4;
const ALL_KEYS = "#";
const OFFER_FORM = "offer";
const ACCEPT_FORM = "accept";
const LINK_ACTIONS = "links";

/** @type {Record<string, string>} */
const STATE_CLASSES = { stalled: "bad", revoked: "warn", paused: "warn", waiting: "warn" };

/** @type {[string, (row: Progress) => unknown, string][]} */
const PROGRESS = [
  ["State", (row) => html`${state(row)}
    ${row.missed ? html`<div class="narrow warn">${count(row.missed)} missed</div>` : nothing}`, "word"],
  ["Lag", (row) => count(row.lag), "number"],
  ["Missed", (row) => html`<span class=${row.missed ? "warn" : ""}>${count(row.missed)}</span>`, "number wide"],
  ["Last look", (row) => (row.lastLook ? time(row.lastLook) : "–"), "wide"],
];

/** @param {string} stream */
const mayOffer = (stream) => may("manage:keys") && mayWith("consume", stream);

/** @param {string} queue */
const mayAcceptInto = (queue) => mayWith("manage", queue) && mayWith("publish", queue);

/** @param {string} tenant @param {string} source OWNER:GROUP/QUEUE */
const linkPath = (tenant, source) => `tenants/${tenant}/links/${source.replace(":", "/")}`;

/** @param {Tenant} data */
export function sharing(data) {
  const { tenant, groups } = data;
  const queues = groups.flatMap(({ name: group, storage, queues: rows }) =>
    rows.map(({ name, alias, form }) => ({ queue: `${group}/${name}`, alias, form, storage })));
  const made = use(`tenants/${tenant}/offers`, EVERY_MS);
  const linked = use(`tenants/${tenant}/links`, EVERY_MS);
  const problem = (made.data && made.problem) ?? (linked.data && linked.problem);
  return html`<p class="faint">A tenant offers a stream to another tenant. That tenant accepts the offer, and a link
      then copies the messages into one of its queues.</p>
    ${problem ? html`<p class="problem" role="alert">These lists are out of date. ${problem.message}</p>` : nothing}
    ${ui.loaded(linked, (/** @type {Links} */ found) => html`
      ${links(tenant, found.links)} ${receivedOffers(tenant, found, queues)}`)}
    ${ui.loaded(made, (/** @type {{offers: Offer[]}} */ found) => madeOffers(tenant, found.offers, queues))}`;
}

/** Names a tenant's stalled links on its overview. @param {string} tenant */
export function stalledLinks(tenant) {
  /** @type {Link[]} */
  const all = use(`tenants/${tenant}/links`, QUEUE_PAGE_EVERY_MS).data?.links ?? [];
  const sources = all.filter((link) => link.state === "stalled").map((link) => link.source);
  if (sources.length === 0) return nothing;
  return html`<section class="finding warning text">
    <a href="#tenant/${tenant}/sharing">${several(sources.length, "stalled link")}</a>: ${sources.join(", ")}.
  </section>`;
}

/**
 * Says on a queue's page that the queue is offered, or fed by links. Says nothing while the lists cannot be loaded.
 *
 * @param {string} tenant
 * @param {string} address
 * @param {string} form
 */
export function queueSharing(tenant, address, form) {
  const load = (/** @type {string} */ list) => use(`tenants/${tenant}/${list}`, QUEUE_PAGE_EVERY_MS).data?.[list] ?? [];
  const page = `#tenant/${tenant}/sharing`;
  const offers = form === "stream" ? load("offers").filter((/** @type {Offer} */ one) => one.stream === address) : [];
  const feeding = load("links").filter((/** @type {Link} */ one) => one.into === address);
  /** @param {string} name @param {Progress} row @param {number} index */
  const item = (name, row, index) => html`${index > 0 ? ", " : ""}${name}
    (${row.state === "offered" ? "not accepted" : state(row)})`;
  return html`${offers.length === 0 ? nothing : html`<p>This stream is <a href=${page}>offered</a> to
      ${offers.map((/** @type {Offer} */ one, /** @type {number} */ index) => item(one.to, one, index))}.</p>`}
    ${feeding.length === 0 ? nothing : html`<p>This queue is fed by
      <a href=${page}>${feeding.length === 1 ? "a link" : "links"}</a> from
      ${feeding.map((/** @type {Link} */ one, /** @type {number} */ index) => item(one.source, one, index))}.</p>`}`;
}

/** @param {Progress} row */
function state(row) {
  const lasts = row.state === "stalled" ? html`<span class="wide"> for ${duration(row.stalledMs)}</span>` : nothing;
  return html`<span class=${STATE_CLASSES[row.state] ?? ""}>${row.state}${lasts}</span>`;
}

/** @param {{filter: string, history: boolean}} offer */
const terms = ({ filter, history }) => html`
  ${filter === ALL_KEYS ? "all messages" : html`message keys <code>${filter}</code>`},
  ${history ? "with" : "without"} history`;

/** @param {string} tenant @param {string} address */
const queueLink = (tenant, address) =>
  html`<a class="name" href="#tenant/${tenant}/queues/${address}">${givenNames(tenant, address)}</a>`;

/** @param {string} label @param {string} name @param {Choice[]} queues */
const queueField = (label, name, queues) => html`<label>${label} <select name=${name} required>
  <option value="">Choose…</option>
  ${queues.map((one) => html`<option value=${one.queue}>${givenAddress(one)}</option>`)}</select></label>`;

/** @param {string} tenant @param {Link[]} rows */
function links(tenant, rows) {
  /** @type {[string, (row: Link) => unknown, string?][]} */
  const columns = [
    ["Source, target", (row) => html`${row.source}<br>into ${queueLink(tenant, row.into)}`, "text"],
    ...PROGRESS,
    ["", (row) => (mayWith("manage", row.into)
      ? html`<button class="quiet" @click=${remove(tenant, row)}>Remove…</button>`
      : nothing)],
  ];
  return html`<h2>Links</h2> ${ui.trouble(LINK_ACTIONS)}
    ${rows.filter((row) => row.reason).map((row) => linkFinding(tenant, row))}
    ${ui.table(columns, rows, "This tenant has no link.")}`;
}

/** @param {string} tenant @param {Link} link */
function linkFinding(tenant, link) {
  const { source, into, reason = "", blocked = [] } = link;
  const more = blocked.length - MAX_BLOCKED_SHOWN;
  const buttons = () => (mayWith("manage", into)
    ? html`<p class="buttons">${blocked.slice(0, MAX_BLOCKED_SHOWN).map((message) => html`
        <button ?disabled=${ui.busy(LINK_ACTIONS)} @click=${skip(tenant, link, message)}>
          Skip offset ${message.offset} of partition ${message.partition}…</button>`)}
        ${more > 0 ? `and ${several(more, "more message")}` : nothing}</p>`
    : html`<p>To skip a message, an API key needs the permission <code>manage:${into}</code>.</p>`);
  return html`<section class="finding text ${link.state === "stalled" ? "bad" : "warning"}">
    <strong>The link from ${source} is ${link.state}:</strong> ${givenNames(tenant, reason)}.
    ${blocked.length > 0 ? buttons() : nothing}
  </section>`;
}

/** @param {string} tenant @param {Link} link @param {Blocked} message */
const skip = (tenant, { source }, { partition, offset }) => ui.act(LINK_ACTIONS, async () => {
  const title = `Skip offset ${offset} of partition ${partition}?`;
  const text = `The link from ${source} never copies this message, and counts it as missed. This cannot be undone.`;
  if (!(await ui.confirm({ title, action: "Skip", text, typed: "" }))) return;
  await call("POST", `${linkPath(tenant, source)}/skip`, { partition, offset });
  await reload(`tenants/${tenant}/links`);
  ui.tell("The message is skipped. The link continues within a few seconds.", undefined);
});

/** @param {string} tenant @param {Link} link */
const remove = (tenant, { source }) => ui.act(LINK_ACTIONS, () => {
  const text = `The copied messages stay, but the link's position is lost. A new link copies the stream's history again,
    or begins at its end.`;
  return redeploy({ title: `Remove the link from ${source}?`, action: "Remove", text }, "DELETE",
    linkPath(tenant, source));
});

/** @param {string} tenant @param {Links} found @param {Choice[]} queues */
function receivedOffers(tenant, { links: existing, received }, queues) {
  /** @type {[string, (row: Received) => unknown, string?][]} */
  const columns = [
    ["Source", (row) => row.source, "text"],
    ["Covers", terms, "text"],
    ["Partitions", (row) => count(row.partitions), "number wide"],
    ["Accepted", (row) => (row.accepted ? "yes" : "no")],
  ];
  // A link whose target is deleted can be replaced by a link into another queue.
  const hasTarget = (/** @type {Received} */ { source }) =>
    existing.some((link) => link.source === source && queues.some(({ queue }) => queue === link.into));
  const open = received.filter((row) => !row.accepted || !hasTarget(row));
  const targets = queues.filter((one) => one.storage !== "memory" && one.form !== "state" && mayAcceptInto(one.queue));
  const unable = html`<p class="faint">To accept an offer, you need a work queue, topic or stream on disk, and the
    permissions <code>manage</code> and <code>publish</code> for it.</p>`;
  const form = () => (targets.length > 0 ? acceptForm(tenant, open, targets) : unable);
  return html`<h2>Offers received</h2> ${ui.table(columns, received, "No tenant offers a stream to this tenant.")}
    ${open.length > 0 ? form() : nothing}`;
}

/** @param {string} tenant @param {Received[]} open @param {Choice[]} targets */
function acceptForm(tenant, open, targets) {
  /** @param {Record<string, string>} values @param {HTMLFormElement} fields */
  const accept = async ({ source, into }, fields) => {
    const text = `A link copies the offered messages into ${givenNames(tenant, into)}. Its reads and its copies count
      against the limits of ${tenant}.`;
    const question = { title: `Accept ${source}?`, action: "Accept", text };
    if (await redeploy(question, "PUT", linkPath(tenant, source), { into })) fields.reset();
  };
  return html`<form class="row spaced" @submit=${ui.act(ACCEPT_FORM, accept)}>
      <label>Offer <select name="source">
        ${open.map(({ source }) => html`<option value=${source}>${source}</option>`)}</select></label>
      ${queueField("Into the queue", "into", targets)}
      <button class="primary" ?disabled=${ui.busy(ACCEPT_FORM)}>Accept offer…</button>
    </form>${ui.trouble(ACCEPT_FORM)}`;
}

/** @param {string} tenant @param {Offer[]} rows @param {Choice[]} queues */
function madeOffers(tenant, rows, queues) {
  const streams = queues.filter(({ queue, form }) => form === "stream" && mayOffer(queue));
  const buttons = (/** @type {Offer} */ row) => html`
    ${streams.some(({ queue }) => queue === row.stream)
      ? html`<button class="quiet" @click=${() => edit(row)}>Edit</button>`
      : nothing}
    <button class="quiet" @click=${revoke(tenant, row)}>Revoke…</button>`;
  /** @type {[string, (row: Offer) => unknown, string?][]} */
  const columns = [
    ["Stream, reader", (row) => html`${queueLink(tenant, row.stream)} to ${row.to}<br>
      <span class="faint">${terms(row)}</span>`, "text"],
    ...PROGRESS,
    ["", (row) => (mayOffer(row.stream) ? buttons(row) : nothing)],
  ];
  return html`<h2>Offers made</h2> ${ui.table(columns, rows, "This tenant offers no stream.")}
    ${streams.length > 0
      ? offerForm(tenant, rows, streams)
      : html`<p class="faint">To make an offer, you need a stream, the permission <code>consume</code> for it, and
        <code>manage:keys</code>.</p>`}
    ${ui.trouble(OFFER_FORM)}`;
}

/** @param {Offer} offer */
function edit({ stream, to, filter, history }) {
  const fields = Object(document.forms.namedItem(OFFER_FORM)).elements;
  for (const [field, value] of Object.entries({ stream, to, filter })) fields[field].value = value;
  fields.history.checked = history;
  fields.filter.focus();
}

/** @param {string} tenant @param {Offer} offer */
const revoke = (tenant, { stream, to }) => ui.act(OFFER_FORM, () => {
  const title = `Revoke the offer of ${givenNames(tenant, stream)} to ${to}?`;
  const text = `${to} gets no further messages, but keeps those that its link has copied.`;
  return redeploy({ title, action: "Revoke", text }, "DELETE", `tenants/${tenant}/offers/${stream}/${to}`);
});

/** @param {string} tenant @param {Offer[]} known @param {Choice[]} streams */
function offerForm(tenant, known, streams) {
  /** @param {Record<string, string>} values @param {HTMLFormElement} fields */
  const save = async ({ stream, to, filter, history }, fields) => {
    // The node keeps the value of an omitted field, so an empty filter is sent as the filter for all keys.
    const body = { filter: filter.trim() || ALL_KEYS, history: history !== undefined };
    const name = `${givenNames(tenant, stream)} to ${to}`;
    const covered = body.filter === ALL_KEYS ? "all messages" : `the messages whose keys match ${body.filter}`;
    const text = `${to} can then copy ${covered}, ${body.history ? "also earlier ones" : "from its acceptance on"}.
      It keeps its copies if you revoke the offer. Check the name: Sluice does not tell whether that tenant exists.`;
    const question = known.some((one) => one.stream === stream && one.to === to)
      ? { title: `Change the offer of ${name}?`, action: "Change" }
      : { title: `Offer ${name}?`, action: "Offer", text };
    if (await redeploy(question, "PUT", `tenants/${tenant}/offers/${stream}/${to}`, body)) fields.reset();
  };
  return html`<form id=${OFFER_FORM} class="row spaced" @submit=${ui.act(OFFER_FORM, save)}>
    ${queueField("Stream", "stream", streams)}
    <label>To the tenant
      <input name="to" required pattern=${ui.NAME_PATTERN} title=${ui.NAME_HINT} autocomplete="off"></label>
    ${textField("Message keys, or empty for all", "filter", { hint: "orders.*.paid" })}
    <label class="choice"><input type="checkbox" name="history"> With history</label>
    <button class="primary" ?disabled=${ui.busy(OFFER_FORM)}>Save offer…</button>
  </form>`;
}
