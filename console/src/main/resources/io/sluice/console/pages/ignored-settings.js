// The settings that a tenant's clients have sent, but that have no effect.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { count, several, time } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";

/**
 * @typedef {{protocol: string, scope: string, setting: string, remedy: string, queue: string, key: string,
 *   client: string, address: string, until: string, count: number}} Row
 */

const reportsOf = (/** @type {string} */ tenant) => use(`tenants/${tenant}/ignored-settings`, 10_000);

/** @type {[string, (row: Row) => unknown, string?][]} */
const COLUMNS = [
  ["Queue", (row) => (row.key ? html`<bdi class="name">${row.queue || "–"}</bdi>` : "further queues and keys")],
  ["API key", (row) => html`<bdi class="name">${row.key}</bdi>`],
  ["Latest client", (row) => html`<bdi class="name">${row.client}</bdi> <span class="faint">${row.address}</span>`],
  ["Uses", (row) => count(row.count), "number wide"],
  ["Last use", (row) => html`<time datetime=${row.until} title=${row.until}>${time(row.until)}</time>`, "wide"],
];

/**
 * Returns one list of reports for each setting.
 * @param {Row[]} rows
 */
function bySetting(rows) {
  /** @type {Map<string, Row[]>} */
  const groups = new Map();
  for (const row of rows) {
    const name = `${row.protocol} ${row.scope} ${row.setting}`;
    groups.set(name, [...groups.get(name) ?? [], row]);
  }
  return [...groups.values()];
}

/** @param {Row[]} rows the reports of one setting */
function section(rows) {
  const [{ protocol, scope, setting, remedy }] = rows;
  return html`<section>
    <h3><bdi class="name">${setting || "(no name)"}</bdi> <span class="faint">${protocol}: ${scope}</span></h3>
    <p>${remedy}</p>
    ${ui.table(COLUMNS, rows)}
  </section>`;
}

/** @param {{tenant: string}} definition */
export function ignoredSettings({ tenant }) {
  /** @param {{settings: Row[], complete: boolean}} data */
  const view = ({ settings, complete }) => html`
    <h2>Ignored settings</h2>
    <p class="faint">Sluice has accepted these settings, but they have no effect. A report stays for 7 days after its
      last use, or until its node restarts.</p>
    ${complete ? nothing : html`<p class="warn">A node did not respond, so its reports are missing.</p>`}
    ${settings.length ? bySetting(settings).map(section) : html`<p class="empty">There is no report.</p>`}`;
  return ui.loaded(reportsOf(tenant), view);
}

/**
 * Returns the notice for a tenant's overview, if there are reports.
 * @param {string} tenant
 */
export function ignoredNotice(tenant) {
  const found = bySetting(reportsOf(tenant).data?.settings ?? []).length;
  return found === 0 ? nothing : html`<section class="finding warning"><div>This tenant uses
    <a href="#tenant/${tenant}/ignored-settings">${several(found, "setting")} without effect</a>.</div></section>`;
}
