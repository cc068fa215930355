// What one tenant or all tenants used in a day, a week or a month.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { file } from "../api.js";
import { chart } from "../charts.js";
import { bytes, count, duration } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";

/**
 * @typedef {Record<string, any>} UsageRecord
 * @typedef {[string, (row: UsageRecord) => unknown, ...string[]]} Column
 * @typedef {{key: string, text: string, step: string, stepMs: number, steps: number}} Range
 */

const HOUR_MS = 3_600_000;
const EVERY_MS = 300_000;
const CHART_PX = 140;
const SHOWN = 100;

/** @type {Range[]} */
const RANGES = [
  { key: "day", text: "Day", step: "hour", stepMs: HOUR_MS, steps: 24 },
  { key: "week", text: "Week", step: "hour", stepMs: HOUR_MS, steps: 7 * 24 },
  { key: "month", text: "Month", step: "day", stepMs: 24 * HOUR_MS, steps: 31 },
];

/** @type {{lines: Record<string, string>, value: (value: number) => string}[]} */
const CHARTS = [
  { lines: { published: "published", delivered: "delivered" }, value: count },
  { lines: { "bytes in": "publishedBytes", "bytes out": "deliveredBytes" }, value: bytes },
  { lines: { stored: "storedBytes" }, value: bytes },
  { lines: { connections: "connections" }, value: count },
  { lines: { "held back": "heldBackMs" }, value: duration },
];

/** @type {Column[]} */
const COLUMNS = [
  ["Published", (row) => count(row.published), "number"],
  ["Delivered", (row) => count(row.delivered), "number"],
  ["Acked", (row) => count(row.acked), "number", "wide"],
  ["Bytes in", (row) => bytes(row.publishedBytes), "number", "wide"],
  ["Bytes out", (row) => bytes(row.deliveredBytes), "number", "wide"],
  ["Most stored", (row) => bytes(row.storedBytes), "number"],
];

/** @param {{query: URLSearchParams}} at */
export function usage({ query }) {
  const range = rangeOf(query);
  const path = `usage-records?from=${new Date(startMs(range)).toISOString()}`;
  return html`<div class="title"><h1>Usage</h1></div>
    ${choices("usage", range, path)}
    ${totals(path, "tenant", [
      ["Tenant", ({ tenant }) => html`<a href="#tenant/${tenant}/usage?range=${range.key}">${tenant}</a>`],
      ...COLUMNS,
      ["Connections", (row) => count(row.connections), "number", "wide"],
      ["Held back", (row) => duration(row.heldBackMs), "number", "wide"],
    ])}`;
}

/** @param {{tenant: string}} definition @param {URLSearchParams} query */
export function ownUsage({ tenant }, query) {
  const range = rangeOf(query);
  const path = `tenants/${tenant}/usage-records?from=${new Date(startMs(range)).toISOString()}`;
  const draw = (/** @type {{records: UsageRecord[]}} */ { records }) => charts(range, records);
  return html`${choices(`tenant/${tenant}/usage`, range, `${path}&step=${range.step}&by=queue`)}
    <h2>By the ${range.step}, in UTC</h2>
    ${ui.loaded(use(`${path}&step=${range.step}`, EVERY_MS), draw)}
    <h2>By queue</h2>
    ${totals(path, "queue", [["Queue", (row) => row.queue], ...COLUMNS])}`;
}

/** @param {URLSearchParams} query */
const rangeOf = (query) => RANGES.find(({ key }) => key === query.get("range")) ?? RANGES[0];

/** @param {Range} range */
const startMs = ({ stepMs, steps }) => (Math.floor(Date.now() / stepMs) - steps + 1) * stepMs;

/** @param {string} page @param {Range} range @param {string} path of what is downloaded */
function choices(page, range, path) {
  const save = (/** @type {string} */ format) => ui.act("usage", async () => {
    ui.save(`usage-${range.key}.${format}`, await file(`${path}&format=${format}`));
  });
  return html`<div class="title">
      <nav class="tabs" aria-label="Time that is shown">${RANGES.map(({ key, text }) => html`
        <a href="#${page}?range=${key}" aria-current=${key === range.key ? "page" : nothing}>${text}</a>`)}</nav>
      <span class="buttons end">
        <button @click=${save("csv")}>Download CSV</button> <button @click=${save("json")}>Download JSON</button>
      </span>
    </div>
    ${ui.trouble("usage")}`;
}

/** @param {string} path @param {string} by @param {Column[]} columns */
function totals(path, by, columns) {
  return ui.loaded(use(`${path}&by=${by}`, EVERY_MS), (/** @type {{records: UsageRecord[]}} */ { records }) => {
    const rows = records.filter((row) => row[by])
      .sort((a, b) => b.published + b.delivered - a.published - a.delivered);
    return html`${ui.table(columns, rows.slice(0, SHOWN), "Nothing was used in this time.")}
      ${rows.length > SHOWN ? html`<p class="faint">The busiest ${SHOWN}. A download has all.</p>` : nothing}`;
  });
}

/** The hour, or the date at midnight. @param {number} ms */
function moment(ms) {
  const [, day, month, , clock] = new Date(ms).toUTCString().split(" ");
  return clock === "00:00:00" ? `${month} ${Number(day)}` : clock.slice(0, 5);
}

/** @param {Range} range @param {UsageRecord[]} records */
function charts(range, records) {
  const byTime = new Map(records.map((row) => [Date.parse(row.time), row]));
  const times = Array.from({ length: range.steps }, (_, i) => startMs(range) + i * range.stepMs);
  setTimeout(() => document.querySelectorAll("#usage-charts .chart").forEach((place, i) => {
    const { lines, value } = CHARTS[i];
    const values = Object.values(lines).map((field) => times.map((ms) => byTime.get(ms)?.[field] ?? 0));
    const data = [times.map((ms) => ms / 1000), ...values];
    chart(place, Object.keys(lines), data, [], CHART_PX, { value, moment, zone: "UTC" });
  }));
  return html`<div id="usage-charts" class="charts">${CHARTS.map(({ lines }) => html`<div class="chart" role="img"
    aria-label="${Object.keys(lines).join(" and ")} by the ${range.step}"></div>`)}</div>`;
}
