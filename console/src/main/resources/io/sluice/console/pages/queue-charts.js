// The charts of a queue: the last hour as the cluster remembers it, and each second since the page was opened.

// @ts-expect-error The node serves this module from a library.
import { html } from "../lit-html.js";
import { get } from "../api.js";
import { chart } from "../charts.js";
import { time } from "../format.js";
import { use } from "../store.js";

/** @typedef {Record<string, number>} Point */

const HISTORY_EVERY_MS = 30_000;
const MOST_LIVE_POINTS = 300;
const LONGEST_GAP_MS = 10_000;
const CHART_PX = 146;

/** @type {Record<string, (point: Point) => number>[]} the lines of each chart */
const CHARTS = [
  { waiting: (point) => point.waiting, unacked: (point) => point.unacked },
  { "in/s": (point) => point.inPerSecond, "out/s": (point) => point.outPerSecond },
  { "oldest, in s": (point) => point.oldestAgeMs / 1_000 },
];

/** @type {{path?: string, queue?: object, points: Point[]}} */
let seen = { points: [] };

/** The times are moved to this browser's clock, which the live points have. @param {string} path */
async function load(path) {
  /** @type {{fields: string[], points: number[][]}} */
  const { fields, points } = await get(path);
  const past = points.map((values) => Object.fromEntries(fields.map((field, i) => [field, values[i]])));
  const aheadMs = Date.now() - past[past.length - 1]?.timeMs;
  return past.map((point) => ({ ...point, timeMs: point.timeMs + aheadMs }));
}

/** After a gap, as in a hidden tab, the history takes over. @param {string} path @param {Record<string, any>} queue */
function live(path, queue) {
  if (queue !== seen.queue) {
    const timeMs = Date.now();
    const goesOn = path === seen.path && timeMs - seen.points[seen.points.length - 1]?.timeMs < LONGEST_GAP_MS;
    const point = queue.depth === undefined ? [] : [{ ...queue, oldestAgeMs: queue.oldestWaitingMs, timeMs }];
    seen = { path, queue, points: [...(goesOn ? seen.points : []), ...point].slice(-MOST_LIVE_POINTS) };
  }
  return seen.points;
}

/** @param {string} path of the queue @param {Record<string, any>} queue its newest figures */
export function queueCharts(path, queue) {
  /** @type {{data?: Point[], problem?: Error}} */
  const { data = [], problem } = use(`${path}/history`, HISTORY_EVERY_MS, () => load(`${path}/history`));
  const newest = live(path, queue);
  const points = [...data.filter(({ timeMs }) => !(timeMs >= newest[0]?.timeMs)), ...newest];
  // After the rendering, when the elements exist. A single point has no time axis.
  queueMicrotask(() => points.length > 1 && document.querySelectorAll(".charts .chart").forEach((place, i) => {
    const lines = Object.values(CHARTS[i]).map((line) => points.map(line));
    chart(place, Object.keys(CHARTS[i]), [points.map(({ timeMs }) => timeMs / 1_000), ...lines], [], CHART_PX);
  }));
  const since = data.length > 0 ? `Since ${time(points[0].timeMs)}: one point per minute, then live.` : "";
  return html`<div class="charts">${CHARTS.map((lines) => html`<div class="chart" role="img"
      aria-label="${Object.keys(lines).join(" and ")} over time"></div>`)}</div>
    <p class="faint">${problem ? `The last hour is not loaded: ${problem.message}` : since}</p>`;
}
