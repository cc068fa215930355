// What a tenant did in the last minutes, as lines over time.

import { html } from "../lit-html.js";
import { chart } from "../charts.js";
import { count, time } from "../format.js";
import { tenantNow } from "../live.js";
import { use } from "../store.js";
import { loaded, table } from "../ui.js";

const SHOWN = ["published", "delivered"];

/** Samples since the history was loaded, by tenant: the history has steps of 5 s, these come each second. */
const newest = new Map();

/** @param marks {time (seconds), text} of changes */
export function activity(tenant, marks = []) {
  const entry = use(`tenants/${tenant}/history`, 60_000);
  return loaded(entry, (past) => {
    const element = document.getElementById("activity") ?? undefined;
    const draw = () => {
      const place = document.getElementById("activity");
      if (place) chart(place, ["published/s", "delivered/s"], series(tenant, past), marks);
    };
    if (element) draw();
    else setTimeout(draw);
    return html`<div id="activity" class="chart" role="img"
        aria-label="Messages a second published and delivered by ${tenant}"></div>
      <details><summary>As a table</summary>${figures(past)}</details>`;
  });
}

/** The last minute in figures, for those who can't see the lines. */
function figures({ from, stepMs, fields, points }) {
  const rows = points.map((point, i) => ({ point, at: new Date(Date.parse(from) + i * stepMs).toISOString() }));
  return table([
    ["Time", ({ at }) => time(at)],
    ...SHOWN.map((field) => [`${field}/s`, ({ point }) => count(point[fields.indexOf(field)]), "number"]),
  ], rows.slice(-12));
}

function series(tenant, past) {
  const from = Date.parse(past.from) / 1000;
  const columns = SHOWN.map((field) => past.fields.indexOf(field));
  const times = past.points.map((_, i) => from + ((i + 1) * past.stepMs) / 1000);
  const values = columns.map((column) => past.points.map((point) => point[column]));
  for (const [at, ...sampled] of recent(tenant)) {
    if (at > (times.at(-1) ?? 0)) {
      times.push(at);
      sampled.forEach((value, i) => values[i].push(value));
    }
  }
  return [times, ...values];
}

function recent(tenant) {
  const points = newest.get(tenant) ?? [];
  const { time: sampled, tenant: row } = tenantNow(tenant);
  const at = Date.parse(sampled) / 1000;
  if (sampled && points.at(-1)?.[0] !== at) {
    points.push([at, ...SHOWN.map((field) => row[field] ?? 0)]);
    newest.set(tenant, points.slice(-90));
  }
  return newest.get(tenant) ?? [];
}
