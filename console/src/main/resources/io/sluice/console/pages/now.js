// What matters now: one sentence, then the tenants in the order in which they matter.

import { html, nothing } from "../lit-html.js";
import { bar, sparkline } from "../charts.js";
import { bytes, count, duration, percent, several } from "../format.js";
import { LISTED, live } from "../live.js";
import { table } from "../ui.js";
import { latest, tenantOf } from "./events.js";
import { finding } from "./finding.js";
import { stalls } from "./stalls.js";
import { changesAll } from "../api.js";

/** A row stays where it is for this long, so that it does not move away under the pointer. */
const ORDER_MS = 5_000;

let shown = [];
let orderedAt = 0;

export function now() {
  const sample = live.now;
  if (!sample) return html`<p class="loading">${live.problem?.message ?? "Loading…"}</p>`;
  // The lists say more than the detail of their finding.
  const listed = ["queue-stuck", "link-stalled"].includes(sample.finding.kind);
  const found = listed ? { ...sample.finding, detail: "" } : sample.finding;
  return html`${finding(found)} ${stalls(sample)} ${totals(sample)} ${activity(sample)}
    ${latest("events", "#history?show=events", [tenantOf])}`;
}

function totals({ total, nodes }) {
  const free = nodes.map((node) => node.freeDiskBytes).filter((size) => size !== null);
  return html`<dl class="figures">
    <div><dt>Published</dt><dd>${count(total.published)}/s</dd></div>
    <div><dt>Delivered</dt><dd>${count(total.delivered)}/s</dd></div>
    <div><dt>Waiting</dt><dd>${count(total.waiting)}</dd></div>
    <div><dt>Stored</dt><dd>${bytes(total.storageBytes)}</dd></div>
    <div><dt>Connections</dt><dd>${count(total.connections)}</dd></div>
    ${free.length ? html`<div><dt>Least free disk</dt><dd>${bytes(Math.min(...free))}</dd></div>` : nothing}
  </dl>`;
}

function activity(sample) {
  const quiet = sample.tenantCount - sample.tenants.length;
  const columns = [
    ["Tenant", (row) => html`<a href="#tenant/${row.tenant}">${row.tenant}</a>`],
    ["Throttled", (row) => heldBack(row)],
    ["Published/s", (row) => count(row.published), "number"],
    ["10 min", (row) => sparkline(live.recent.get(row.tenant), `published a second by ${row.tenant},`), "wide"],
    ["Delivered/s", (row) => count(row.delivered), "number wide"],
    ["Waiting", (row) => count(row.waiting), "number"],
    ["Stored", (row) => bytes(row.storageBytes), "number wide"],
    ["Log wait", (row) => duration(row.logWaitMs), "number wide"],
    ["Log share", (row) => bar(row.logShare, percent(row.logShare), false), "wide"],
  ];
  const empty = sample.tenantCount === 0
    ? html`There is no tenant yet.
      ${changesAll() ? html`<a class="button" href="#new">Create the first tenant…</a>` : nothing}`
    : "No tenant is active.";
  return html`${table(columns, steady(sample.tenants), empty)}
    ${quiet > 0 && sample.tenants.length > 0
      ? html`<p class="faint">
          … ${several(quiet, sample.tenants.length < LISTED ? "quiet tenant" : "more tenant")}.
          <a href="#tenants">Show all</a>
        </p>`
      : nothing}`;
}

/** The sample's rows, but chosen and ordered only every few seconds. One that left it keeps its figures until then. */
function steady(rows) {
  if (Date.now() - orderedAt > ORDER_MS) {
    shown = rows;
    orderedAt = Date.now();
  }
  shown = [...new Map([...shown, ...rows].map((row) => [row.tenant, row])).values()].slice(0, LISTED);
  return shown;
}

function heldBack({ limits = {}, refused = {} }) {
  const [quota] = Object.keys(refused);
  if (quota) return html`<strong class="bad">rejected: ${quota}</strong>`;
  const [limit, share] = Object.entries(limits).sort(([, a], [, b]) => b - a)[0] ?? [];
  return share >= 0.01
    ? html`<span class="warn">${percent(share)} of the time</span> <span class="faint wide">${limit}</span>`
    : html`<span class="faint">no</span>`;
}

