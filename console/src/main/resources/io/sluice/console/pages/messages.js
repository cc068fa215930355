// Messages of one queue, to look at: nothing is given out, counted or changed.

import { html, nothing } from "../lit-html.js";
import { call, get, isOperator, openAs } from "../api.js";
import { bytes, count, time } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { deadLetters } from "./dead-letters.js";

const STATES = [["ready", "Waiting"], ["delayed", "Delayed"], ["unacked", "With consumers"]];
const PAGE = 25;
const LOOK_MS = 3_600_000;

/** @param data the tenant, with the definitions of its queues */
export function messages(data, group, queue, query) {
  const tenant = data.tenant;
  const state = query.get("state") ?? "ready";
  const after = query.get("after") ?? "0";
  const path = `tenants/${tenant}/groups/${group}/queues/${queue}/messages?state=${state}&limit=${PAGE}&after=${after}`;
  const here = `#tenant/${tenant}/queues/${group}/${queue}`;
  const first = `${here}?${new URLSearchParams({ state, find: query.get("find") ?? "" })}`;
  const definition = data.groups.find(({ name }) => name === group)?.queues.find(({ name }) => name === queue);
  const states = definition?.keySyntax === "mqtt" ? [...STATES, ["retained", "Retained"]] : STATES;
  const dead = deadLetters(data, group, queue);
  return html`
    <nav class="tabs" aria-label="Messages">
      ${states.map(([key, text]) => html`
        <a href="${here}?state=${key}" aria-current=${key === state ? "page" : nothing}>${text}</a>`)}
    </nav>
    ${state === "ready" ? dead.sendBack() : nothing}
    ${isOperator() ? lookInside(tenant, `${group}/${queue}`) : nothing}
    ${ui.loaded(use(`${path} ${dead.progress}`, 0, () => get(path)), (page) => html`
      ${isOperator() || page.messages.length === 0
        ? ui.table(columns(dead.columns(state)), page.messages, "There is no message here.")
        : filtered(page.messages, columns(dead.columns(state)), here, query, `${group}-${queue}.json`)}
      <p class="buttons">
        ${after === "0" ? nothing : html`<a class="button" href=${first}>From the beginning</a>`}
        ${page.next === null
          ? nothing
          : html`<a class="button" href="${first}&after=${page.next}">Next</a>`}
      </p>`)}`;
}

/** The loaded messages whose key, headers or body contain what was typed. */
function filtered(loaded, shownColumns, here, query, fileName) {
  const find = (query.get("find") ?? "").toLowerCase();
  const shown = loaded.filter(({ key = "", body = "", headers = {} }) =>
    [key, body, ...Object.entries(headers).flat()].join("\n").toLowerCase().includes(find));
  return html`<p class="buttons">
      ${ui.filter(here.slice(1), query, "Filter by key, header or body")}
      <button ?disabled=${shown.length === 0} @click=${() => download(fileName, shown)}>Download</button>
      <span class="faint">${shown.length} of ${loaded.length} on this page. Other pages are not searched.
        ${shown.some(({ cut }) => cut) ? "Long bodies are cut, also in the download." : nothing}</span>
    </p>
    ${ui.table(shownColumns, shown, "No message on this page matches.")}`;
}

function download(name, shown) {
  ui.save(name, new Blob([JSON.stringify(shown, null, 2)], { type: "application/json" }));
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
    <p class="faint">Keys, headers and bodies are the tenant's. This makes a key that may consume from this queue for
      an hour. ${tenant} sees that key and your reason.</p>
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
  const content = isOperator() ? [] : [["Key", (message) => message.key ?? "", "wide"], ["Content", contentOf]];
  return [...always, ...content, ...own];
}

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
