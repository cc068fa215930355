// Messages of one queue, to look at: nothing is given out, counted or changed.

import { html, nothing } from "../lit-html.js";
import { call, changesAll, get, isOperator, openAs, withQuery } from "../api.js";
import { bytes, count } from "../format.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { deadLetters } from "./dead-letters.js";
import { DEFERRED_STATES, deferredColumns, isDeferred } from "./deferred.js";
import { failureColumns, failureGroups, patiently } from "./failures.js";
import { inPartition } from "./partitions.js";
import { search } from "./search.js";

const STATES = [["ready", "Ready"], ["delayed", "Delayed"], ["unacked", "Unacked"]];
const BY_REASON = "reasons";
const PAGE = 25;
const LOOK_MS = 3_600_000;

/** @param data the tenant, with the definitions of its queues */
export function messages(data, group, queue, query, figures) {
  const chosen = figures.partitionFigures?.find(({ partition }) => String(partition) === query.get("partition"));
  const home = `tenants/${data.tenant}/groups/${group}/queues/${queue}`;
  const definition = data.groups.find(({ name }) => name === group)?.queues.find(({ name }) => name === queue);
  const isStream = figures.form === "stream";
  const state = query.get("state") ?? "ready";
  const view = {
    tenant: data.tenant, address: `${group}/${queue}`, figures, chosen, home, state, isStream,
    own: inPartition(home, chosen?.partition),
    here: `#tenant/${data.tenant}/queues/${group}/${queue}`,
    states: definition?.keySyntax === "mqtt" ? [...STATES, ["retained", "Retained"]] : STATES,
    newest: isStream && state === "ready" && query.get("order") === "newest",
    after: query.get("after"),
    dead: deadLetters(data, group, queue),
  };
  const path = pagePath(view);
  // Sending a group back uses the tenant's rate limits just before the groups are loaded again.
  const load = () => (state === BY_REASON ? patiently(() => get(path)) : get(path));
  // A scan for the groups is too costly to repeat at each step of a redrive.
  const entry = use(`${path} ${state === BY_REASON ? view.dead.isSending : view.dead.progress}`, 0, load);
  const browse = () => list(view, entry);
  return html`<h2>Messages${chosen ? ` of partition ${chosen.partition}` : ""}</h2>
    ${chosen ? html`<p><a href=${view.here}>Show all partitions</a></p>` : nothing}
    ${isOperator() || entry.problem?.status === 403
      ? browse()
      : search(view.own, { ...figures, ...chosen }, (found) => matches(view, found), browse)}`;
}

function pagePath({ home, own, state, newest, after }) {
  const page = { limit: PAGE, ...(after ? { after } : {}) };
  if (state === BY_REASON) return `${home}/failures`;
  if (isDeferred(state)) return withQuery(`${home}/${state}`, page);
  return newest ? withQuery(`${own}/messages/newest`, page) : withQuery(`${own}/messages`, { state, ...page });
}

/** The address of another list of this queue or partition. */
const linkTo = ({ here, chosen }, wanted) =>
  withQuery(here, { ...wanted, ...(chosen ? { partition: chosen.partition } : {}) });

function list(view, entry) {
  const { tenant, address, figures, chosen, home, state, dead } = view;
  const byReason = dead.takesDeadLetters && figures.form === "work" && !chosen;
  const tabs = [
    ...view.states,
    ...(byReason ? [[BY_REASON, "By reason"]] : []),
    // These messages wait for the whole queue, not in a partition.
    ...DEFERRED_STATES.filter(([key]) => key === state || (figures[key] > 0 && !chosen)),
  ];
  const place = { tenant, path: home, depth: figures.depth, maySend: dead.maySend };
  return html`
    <nav class="tabs" aria-label="Messages">
      ${tabs.map(([key, text]) => html`
        <a href=${linkTo(view, { state: key })} aria-current=${key === state ? "page" : nothing}>${text}</a>`)}
    </nav>
    ${view.isStream && state === "ready" ? order(view) : nothing}
    ${["ready", BY_REASON].includes(state) && !chosen ? dead.sendBack() : nothing}
    ${changesAll() ? lookInside(tenant, address) : nothing}
    ${ui.trouble(`${home}/${state}`)}
    ${ui.loaded(entry, (page) => (state === BY_REASON ? failureGroups(place, page) : pageOf(view, page)))}`;
}

function pageOf(view, { messages: rows, next }) {
  const { address, home, state, newest, after, dead } = view;
  const shownColumns = isDeferred(state)
    ? deferredColumns(home, address, state, contentColumns())
    : columns(view, state === "ready", [...failureColumns(rows), ...dead.columns(state)]);
  const first = { state, ...(newest ? { order: "newest" } : {}) };
  const button = (text, wanted) => html`<a class="button" href=${linkTo(view, wanted)}>${text}</a>`;
  const table = isDeferred(state) ? ui.cards : tableFor(rows);
  return html`${table(shownColumns, rows, "There is no message here.")}
    <p class="buttons">
      ${state === "schedules" ? html`<button @click=${() => reload(`${home}/${state}`)}>Refresh</button>` : nothing}
      ${download(address, rows)}
      ${after ? button(newest ? "From the newest" : "From the beginning", first) : nothing}
      ${next === null ? nothing : button("Next", { ...first, after: next })}
    </p>`;
}

const tableFor = (rows) => (rows.some((row) => row.deadLetter || row.lastFailure) ? ui.cards : ui.table);

function order(view) {
  const { newest, after, own } = view;
  const choice = (text, isCurrent, wanted) => html`
    <a href=${linkTo(view, { state: "ready", ...wanted })} aria-current=${isCurrent ? "true" : nothing}>${text}</a>`;
  return html`<nav class="buttons" aria-label="Order of the messages">
    ${choice("Oldest first", !newest, {})} ${choice("Newest first", newest, { order: "newest" })}
    ${newest && !after ? html`<button @click=${() => reload(`${own}/messages`)}>Refresh</button>` : nothing}
  </nav>`;
}

function matches(view, found) {
  const label = (state) => [...view.states, ...DEFERRED_STATES].find(([key]) => key === state)?.[1];
  const where = ["State", ({ state }) => label(state), "wide"];
  const waiting = DEFERRED_STATES.map(([state]) => [state, found.filter((one) => one.state === state)])
    .filter(([, rows]) => rows.length > 0);
  const inQueue = found.filter(({ state }) => !isDeferred(state));
  const own = [where, ...failureColumns(inQueue), ...view.dead.columns("ready")];
  return html`${inQueue.length > 0 || waiting.length === 0
      ? tableFor(inQueue)(columns(view, true, own), inQueue, "No match.")
      : nothing}
    ${waiting.map(([state, rows]) => html`<h3>${label(state)}</h3> ${ui.trouble(`${view.home}/${state}`)}
      ${ui.cards(deferredColumns(view.home, view.address, state, contentColumns()), rows)}`)}
    <p class="buttons">${download(view.address, found)}</p>`;
}

function download(address, shown) {
  if (isOperator() || shown.length === 0) return nothing;
  const name = `${address.replace("/", "-")}.json`;
  const save = () => ui.save(name, new Blob([JSON.stringify(shown, null, 2)], { type: "application/json" }));
  return html`<button @click=${save}>Download</button>
    ${shown.some(({ cut }) => cut) ? html`<span class="faint">The download truncates long bodies.</span>` : nothing}`;
}

function lookInside(tenant, address) {
  const submit = ui.act("look inside", ({ reason }) => openAs(tenant, async () => {
    const made = await call("POST", `tenants/${tenant}/keys`, {
      name: `operator-${Date.now().toString(36)}`, permissions: [`consume:${address}`],
      expiry: { afterMs: LOOK_MS, reason },
    });
    return made.key;
  }));
  return html`<details class="aside"><summary>Look inside as ${tenant}…</summary>
    <p class="faint">Message keys, headers and bodies belong to the tenant. This creates an API key that may consume
      from this queue for an hour. ${tenant} sees that API key and your reason.</p>
    <form class="row" @submit=${submit}>
      <label class="grow">Reason <input name="reason" required maxlength="200" autocomplete="off"></label>
      <button ?disabled=${ui.busy("look inside")}>Open in a new tab</button>
    </form>${ui.trouble("look inside")}
  </details>`;
}

/** @param placed whether the messages have positions, which are the offsets of a stream */
function columns({ figures, isStream }, placed, own) {
  const withOffsets = isStream && placed;
  const partitioned = figures.partitions > 1;
  // An offset means nothing without its partition.
  const offset = ({ partition, position }) =>
    html`${position} ${partitioned ? html`<div class="faint narrow note">partition&nbsp;${partition}</div>` : nothing}`;
  const always = [
    ...(partitioned ? [["Partition", ({ partition }) => partition, "number wide"]] : []),
    ...(withOffsets ? [["Offset", offset, "number"]] : []),
    ["Published", ({ published }) => ui.moment(published)],
    ["Delivered", (message) => times(message.deliveries), "number wide"],
    ["Failed", (message) => times(message.failures), "number wide"],
    ["Size", (message) => bytes(message.bytes), "number wide"],
  ];
  return [...always, ...contentColumns(), ...own];
}

const contentColumns = () =>
  (isOperator() ? [] : [["Message key", (message) => message.key ?? "", "wide"], ["Content", contentOf]]);

const times = (number) => (number === 0 ? "–" : `${count(number)} ×`);

function contentOf(message) {
  const text = message.body ?? message.bodyBase64;
  const headers = [...(message.key ? [[html`<i>key</i>`, message.key]] : []), ...Object.entries(message.headers ?? {})];
  return html`<details><summary><code>${text.slice(0, 80)}${text.length > 80 ? "…" : ""}</code></summary>
    ${headers.length === 0
      ? nothing
      : html`<dl class="pairs">${headers.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`}
    <pre>${text}</pre>
    ${message.cut ? html`<p class="faint">The first part of ${bytes(message.bodyBytes)}.</p>` : nothing}
    ${message.body === undefined
      ? html`<p class="faint">${message.compression ? "Compressed, in Base64." : "Not text: in Base64."}</p>`
      : nothing}
  </details>`;
}
