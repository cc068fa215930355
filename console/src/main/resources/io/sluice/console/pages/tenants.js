// All tenants, quiet ones too.

import { html, nothing } from "../lit-html.js";
import { all, changesAll } from "../api.js";
import { count, time } from "../format.js";
import { use } from "../store.js";
import { filter, loaded, table } from "../ui.js";
import { importForm } from "./archive.js";
import { deletedTenants } from "./deleted.js";

const SHOWN = 200;
const MOST_ACTIVE = 1_000;

export function tenants({ query }) {
  const wanted = query.get("find") ?? "";
  const list = use("tenants", 10_000, () => all("tenants", "tenants"));
  return html`<div class="title"><h1>Tenants</h1>
      ${changesAll() ? html`<a class="button primary" href="#new">New tenant…</a>` : nothing}</div>
    ${filter("tenants", query, "Filter by name")}
    ${loaded(list, (rows) => view(rows.filter((row) => isCalled(row, wanted.toLowerCase())), wanted))}
    ${importForm()}
    ${deletedTenants(wanted.toLowerCase())}`;
}

const isCalled = ({ tenant, displayName }, text) => `${tenant} ${displayName}`.toLowerCase().includes(text);

function view(rows, wanted) {
  const sample = use(`now?limit=${MOST_ACTIVE}`, 5_000).data;
  const active = new Map(sample?.tenants.map((row) => [row.tenant, row]) ?? []);
  // A tenant that is missing from a full sample may be active all the same.
  const otherwise = sample && active.size < MOST_ACTIVE ? 0 : undefined;
  const columns = [
    ["Tenant", ({ tenant, displayName }) => html`
      <a href="#tenant/${tenant}">${tenant}</a> <span class="faint">${displayName}</span>`],
    ["Plan", (row) => row.plan],
    ["Weight", (row) => row.weight, "number wide"],
    ["Queues", (row) => count(row.queueCount), "number wide"],
    ["Published/s", (row) => count(active.get(row.tenant)?.published ?? otherwise), "number"],
    ["Waiting", (row) => count(active.get(row.tenant)?.waiting ?? otherwise), "number"],
    ["Created", (row) => time(row.created), "wide"],
    ["", (row) => (row.suspended ? html`<strong class="bad">suspended</strong>` : nothing)],
  ];
  const empty = wanted
    ? `No tenant is called like “${wanted}”.`
    : html`There is no tenant yet. Make one here, or with
        <code>./sluice tenant put NAME --queue GROUP/QUEUE</code>.`;
  return html`${table(columns, rows.slice(0, SHOWN), empty)}
    ${rows.length > SHOWN
      ? html`<p class="faint">${count(SHOWN)} of ${count(rows.length)}. Filter to see others.</p>`
      : nothing}`;
}
