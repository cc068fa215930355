// A line in a table cell, a bar, and a chart over time.

import { html, svg } from "./lit-html.js";
import { count, percent, tick, time } from "./format.js";

const WIDTH = 96;
const HEIGHT = 20;

/** The last values as a small line, from 0 to the largest. */
export function sparkline(values = [], label = "") {
  if (values.length < 2) return html`<span class="faint">–</span>`;
  const most = Math.max(...values, 1);
  const step = WIDTH / (values.length - 1);
  const height = (value) => HEIGHT - 1 - (value / most) * (HEIGHT - 2);
  const points = values.map((value, i) => `${(i * step).toFixed(1)},${height(value).toFixed(1)}`);
  return html`<svg class="spark" width=${WIDTH} height=${HEIGHT} role="img" aria-label="${label} up to ${count(most)}">
    ${svg`<polyline points=${points.join(" ")} />`}
  </svg>`;
}

/** A share from 0 to 1 as a bar with its figure. @param warns whether a large share is a problem */
export function bar(share, text, warns = true) {
  const level = share >= 0.95 ? "full" : share >= 0.8 ? "high" : "";
  return html`<span class="bar">
    <meter class=${warns ? level : ""} min="0" max="1" .value=${Math.min(1, share)}
      aria-label=${percent(share)}></meter> ${text}
  </span>`;
}

const charts = new WeakMap();
const PLAIN = { value: count, moment: tick, zone: "" };

/**
 * Lines over time in an element of its own, which lit-html leaves alone.
 *
 * @param data times in seconds, then the values of each series
 * @param marks moments at which something changed: {time (seconds), text}
 * @param shown how a value and a moment are written, and the time zone of the ticks
 */
export function chart(element, names, data, marks = [], height = 220, shown = PLAIN) {
  let plot = charts.get(element);
  if (!plot) {
    // Looked up for each drawing: the system may change between light and dark.
    const colors = ["--line-1", "--line-2", "--line-3"].map((name) => () => color(element, name));
    const grid = { stroke: () => color(element, "--border"), width: 1 };
    const axis = { stroke: () => color(element, "--faint"), grid, ticks: { show: false } };
    plot = new uPlot(
      {
        width: element.clientWidth || 600,
        height,
        ...(shown.zone ? { tzDate: (at) => uPlot.tzDate(new Date(at * 1000), shown.zone) } : {}),
        padding: [12, 32, 0, 0],
        scales: { y: { range: (u, low, high) => [0, Math.max(high * 1.1, 1)] } },
        axes: [
          { ...axis, values: (u, ticks) => ticks.map((at) => shown.moment(at * 1000)), space: 90,
            size: shown.zone ? 28 : 44 },
          { ...axis, values: (u, ticks) => ticks.map((at) => shown.value(at)), size: 64 },
        ],
        series: [
          { value: (u, at) => (at == null ? "–" : time(at * 1000)) },
          ...names.map((label, i) => ({
            label, stroke: colors[i], width: 2, points: { show: false }, value: (u, value) => shown.value(value),
          })),
        ],
        hooks: { draw: [(u) => drawMarks(u, color(element, "--warn"))] },
      },
      data,
      element,
    );
    charts.set(element, plot);
    new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height })).observe(element);
  }
  plot.marks = marks;
  plot.setData(data);
}

/** What a colour of the style sheet is here, since a canvas knows no variables. */
function color(element, name) {
  element.style.color = `var(${name})`;
  const resolved = getComputedStyle(element).color;
  element.style.color = "";
  return resolved;
}

function drawMarks(plot, color) {
  const { ctx, bbox } = plot;
  for (const mark of plot.marks ?? []) {
    const x = plot.valToPos(mark.time, "x", true);
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.save();
    ctx.strokeStyle = color;
    ctx.fillStyle = color;
    ctx.lineWidth = 2;
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    ctx.font = `${12 * devicePixelRatio}px system-ui`;
    ctx.textAlign = "right";
    ctx.fillText(mark.text, x - 6, bbox.top);
    ctx.restore();
  }
}
