// What happened lately and why, as the nodes noticed it.

import { html, nothing } from "../lit-html.js";
import { count, duration, several, time } from "../format.js";
import { use } from "../store.js";
import { loaded, table } from "../ui.js";
import { givenNames } from "./names.js";

const EVERY_MS = 5_000;
/** What is seen more often than that is still going on. */
const LASTS_MS = 15_000;
/** Nodes notice one event up to so long after each other. */
const SAME_MS = 2_000;

const BAD = ["node-lost", "shard-without-leader", "disk-short", "group-quarantined", "node-cut-off", "node-unhealthy"];
const messages = (number) => several(number, "message");
const seconds = (number) => `for ${duration(number * 1000)}`;
const AMOUNTS = {
  "messages-dropped": messages, "dead-letters-refused": messages,
  "limit-observed": seconds, "node-unhealthy": seconds,
  "link-stalled": seconds, "link-gap": (number) => several(number, "offset"),
  "rate-reached": seconds, "node-lost": seconds, "disk-short": seconds, "shard-without-leader": seconds,
};

/** The newest few, with a link to the others. */
export function latest(path, more, whose = []) {
  return html`<section aria-labelledby="events">
    <h2 id="events">Recent events</h2>
    ${loaded(use(`${path}?limit=6`, EVERY_MS), ({ events, next }) => html`
      ${table([["Time", when], ...whose, ["What happened", what]], events, "There are no recent events.")}
      ${next ? html`<p><a href=${more}>Earlier events</a></p>` : nothing}`)}
  </section>`;
}

/** `_node` and `_unknown` stand for no tenant. */
export const tenantOf = ["Tenant", ({ tenant }) => (tenant && !/^_(node|unknown)$/.test(tenant)
  ? html`<a href="#tenant/${tenant}">${tenant}</a>`
  : "–")];

/** When it began and, if it took a while, when it was over. */
export function when({ time: began, until = began }) {
  const lasts = Date.now() - Date.parse(until) < LASTS_MS && Date.parse(until) - Date.parse(began) > SAME_MS;
  const end = Date.parse(until) - Date.parse(began) < 60_000 ? nothing : html`– ${time(until)}`;
  return html`<time datetime=${began} title=${began}>${time(began)}</time> ${lasts ? "until now" : end}`;
}

export function what({ tenant, kind, text, count: number }) {
  const amount = AMOUNTS[kind]?.(number) ?? (number > 1 ? `${count(number)} times` : "");
  return html`<span class=${BAD.includes(kind) ? "bad" : ""}>${givenNames(tenant, text)}</span>
    <span class="faint">${amount && `(${amount})`}</span>`;
}
