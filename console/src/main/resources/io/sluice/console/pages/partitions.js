// The partitions of a queue: the figures of each, and which one is hot or silent.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { isOperator } from "../api.js";
import { bytes, count, duration } from "../format.js";
import * as ui from "../ui.js";

/** @typedef {Record<string, any>} Figures */

/** More rows would push the rest of the page out of sight. */
const SHOWN_OPEN = 16;

/** The path of one partition. @param {string} path of a queue @param {unknown} partition none for the whole queue */
export const inPartition = (path, partition) =>
  (/^\d+$/.test(String(partition)) ? path.replace(/^tenants\/[^/]+\/groups\/[^/]+/, `$&~${partition}`) : path);

/** @param {Figures} queue */
export function partitionFinding({ status, hot, partitionFigures = [] }) {
  if (status === "incomplete") {
    const silent = /** @type {Figures[]} */ (partitionFigures).filter(({ depth }) => depth === undefined);
    return html`<section class="finding warning"><strong>The statistics are incomplete.</strong>
      Partitions that do not respond: ${silent.map(({ partition }) => partition).join(", ")}.</section>`;
  }
  return hot
    ? html`<section class="finding warning"><strong>One partition is hot.</strong> ${hot}
        Look there for a frequent or a failing message key. More partitions do not divide one message key.</section>`
    : nothing;
}

/** @param {Figures} queue @param {boolean} retains @param {string} page its address, if it shows messages */
export function partitions({ partitionFigures: rows, hotPartition }, retains, page) {
  if (!rows) return nothing;
  /** @type {[string, (row: Figures) => unknown, string][]} */
  const columns = [
    ["Partition", ({ partition, status }) => html`
      ${page ? html`<a href="${page}?partition=${partition}">Partition ${partition}</a>` : partition}
      ${partition === hotPartition ? html`<strong class="warn">hot</strong>` : nothing}
      ${status === "ready" ? nothing : html`<strong class="bad">${status}</strong>`}`, ""],
    ["In/s", (row) => count(row.inPerSecond), "number"],
    ["Out/s", (row) => count(row.outPerSecond), "number wide"],
    ["Waiting", (row) => count(row.waiting), "number"],
    ["Oldest", (row) => (row.oldestWaitingMs ? duration(row.oldestWaitingMs) : "–"), "number wide"],
    ["Unacked", (row) => count(row.unacked), "number wide"],
    ["Consumers", (row) => count(row.consumers), "number wide"],
    ["Stored", (row) => bytes(row.bytes), "number wide"],
  ];
  if (retains) columns.push(["Retained", (row) => count(row.depth), "number"]);
  if (isOperator()) columns.push(["Shard", (row) => row.shard, "number"]);
  return html`<details class="aside" ?open=${rows.length <= SHOWN_OPEN}><summary>${rows.length} partitions</summary>
    ${ui.table(columns, rows)}</details>`;
}
