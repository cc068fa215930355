// Messages of one queue, to look at: nothing is given out, counted or changed.

import { html, nothing } from "../lit-html.js";
import { call, changesAll, get, isOperator, openAs, withQuery } from "../api.js";
import { bytes, count, time } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { deadLetters } from "./dead-letters.js";
import { DEFERRED_STATES, deferredColumns } from "./deferred.js";
import { inPartition } from "./partitions.js";
import { search } from "./search.js";

const STATES = [["ready", "Ready"], ["delayed", "Delayed"], ["unacked", "Unacked"]];
const PAGE = 25;
const LOOK_MS = 3_600_000;

/** @param data the tenant, with the definitions of its queues */
export function messages(data, group, queue, query, figures) {
  const tenant = data.tenant;
  const state = query.get("state") ?? "ready";
  const after = query.get("after") ?? "0";
  const chosen = figures.partitionFigures?.find(({ partition }) => String(partition) === query.get("partition"));
  const only = chosen ? `&partition=${chosen.partition}` : "";
  const base = inPartition(`tenants/${tenant}/groups/${group}/queues/${queue}/messages`, chosen?.partition);
  const place = figures.partitions > 1 ? [["Partition", ({ partition }) => partition, "number wide"]] : [];
  const home = `tenants/${tenant}/groups/${group}/queues/${queue}`;
  const isDeferred = DEFERRED_STATES.some(([key]) => key === state);
  const path = isDeferred
    ? withQuery(`${home}/${state}`, after === "0" ? { limit: PAGE } : { limit: PAGE, after })
    : withQuery(base, { state, limit: PAGE, after });
  const here = `#tenant/${tenant}/queues/${group}/${queue}`;
  const first = `${here}?${new URLSearchParams({ state })}${only}`;
  const definition = data.groups.find(({ name }) => name === group)?.queues.find(({ name }) => name === queue);
  const states = definition?.keySyntax === "mqtt" ? [...STATES, ["retained", "Retained"]] : STATES;
  // These messages wait for the whole queue, not in a partition.
  const tabs = [...states, ...DEFERRED_STATES.filter(([key]) => key === state || (figures[key] > 0 && !chosen))];
  const dead = deadLetters(data, group, queue);
  const shownColumns = isDeferred
    ? deferredColumns(home, `${group}/${queue}`, state, contentColumns())
    : columns([...place, ...dead.columns(state)]);
  const entry = use(`${path} ${dead.progress}`, 0, () => get(path));
  const fileName = `${group}-${queue}.json`;
  const list = () => html`
    <nav class="tabs" aria-label="Messages">
      ${tabs.map(([key, text]) => html`
        <a href="${here}?state=${key}${only}" aria-current=${key === state ? "page" : nothing}>${text}</a>`)}
    </nav>
    ${state === "ready" && !chosen ? dead.sendBack() : nothing}
    ${changesAll() ? lookInside(tenant, `${group}/${queue}`) : nothing}
    ${ui.trouble(`${home}/${state}`)}
    ${ui.loaded(entry, (page) => html`
      ${ui.table(shownColumns, page.messages, "There is no message here.")}
      <p class="buttons">
        ${download(fileName, page.messages)}
        ${after === "0" ? nothing : html`<a class="button" href=${first}>From the beginning</a>`}
        ${page.next === null
          ? nothing
          : html`<a class="button" href="${first}&after=${page.next}">Next</a>`}
      </p>`)}`;
  const where = ["State", (message) => states.find(([key]) => key === message.state)?.[1], "wide"];
  const matches = (found) => html`${ui.table(columns([where, ...place, ...dead.columns("ready")]), found, "No match.")}
    <p class="buttons">${download(fileName, found)}</p>`;
  return html`<h2>Messages${chosen ? ` of partition ${chosen.partition}` : ""}</h2>
    ${chosen ? html`<p><a href=${here}>Show all partitions</a></p>` : nothing}
    ${isOperator() || entry.problem?.status === 403 ? list() : search(base, { ...figures, ...chosen }, matches, list)}`;
}

function download(name, shown) {
  if (isOperator() || shown.length === 0) return nothing;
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

function columns(own) {
  const always = [
    ["Published", ({ published }) => html`<time datetime=${published} title=${published}>${time(published)}</time>`],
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
