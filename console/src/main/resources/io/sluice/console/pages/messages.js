// Messages of one queue, to look at: nothing is given out, counted or changed.

import { html, nothing } from "../lit-html.js";
import { get, isOperator } from "../api.js";
import { bytes, count, time } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { deadLetters } from "./dead-letters.js";
import { subscriptions } from "./subscriptions.js";

const STATES = [["ready", "Waiting"], ["delayed", "Delayed"], ["unacked", "With consumers"]];
const PAGE = 25;

/** @param data the tenant, with the definitions of its queues */
export function messages(data, group, queue, query) {
  const tenant = data.tenant;
  const state = query.get("state") ?? "ready";
  const after = query.get("after") ?? "0";
  const path = `tenants/${tenant}/groups/${group}/queues/${queue}/messages?state=${state}&limit=${PAGE}&after=${after}`;
  const here = `#tenant/${tenant}/queues/${group}/${queue}`;
  const definition = data.groups.find(({ name }) => name === group)?.queues.find(({ name }) => name === queue);
  const dead = deadLetters(data, group, queue);
  return html`
    <h2><a href="#tenant/${tenant}/queues">Queues</a> › ${group}/${queue}</h2>
    ${subscriptions(tenant, group, definition)}
    <nav class="tabs" aria-label="Messages">
      ${STATES.map(([key, text]) => html`
        <a href="${here}?state=${key}" aria-current=${key === state ? "page" : nothing}>${text}</a>`)}
    </nav>
    ${state === "ready" ? dead.sendBack() : nothing}
    ${isOperator()
      ? html`<p class="faint">Keys, headers and bodies are the tenant's: sign in with one of its keys to see them.</p>`
      : nothing}
    ${ui.loaded(use(`${path} ${dead.progress}`, 0, () => get(path)), (page) => html`
      ${ui.table(columns(dead.columns(state)), page.messages, "There is no message here.")}
      <p class="buttons">
        ${after === "0" ? nothing : html`<a class="button" href="${here}?state=${state}">From the beginning</a>`}
        ${page.next === null
          ? nothing
          : html`<a class="button" href="${here}?state=${state}&after=${page.next}">Next</a>`}
      </p>`)}`;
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
  const headers = Object.entries(message.headers ?? {});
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
