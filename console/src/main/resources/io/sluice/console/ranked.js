// Tables whose order follows live statistics, and the filters above them.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "./lit-html.js";
import { count } from "./format.js";
import * as ui from "./ui.js";

/** @typedef {Record<string, any>} Row */
/**
 * @typedef {object} Ranking
 * @property {string} view names the list with its filter and its order; a new view is always sorted
 * @property {(row: Row) => string} id
 * @property {(row: Row) => Row | undefined} [left] returns the substitute for a row that has left the list, if any
 */

/** The maximum number of rows in a list of queues or consumer groups. */
export const MAX_ROWS = 200;

/** In the order of the admin API's `sort=activity`. */
const ACTIVITIES = ["stuck", "unknown", "busy", "idle"];

/** The rows that were drawn last. A page has at most one such table. @type {{view: string, rows: Row[]}} */
let drawn = { view: "", rows: [] };

export const isDrawn = () => document.querySelector(".ranked") !== null;

/** A dialog returns the focus to the row that opened it. */
const isInUse = () => isDrawn()
  && document.querySelector(".ranked tbody:hover, .ranked tbody :focus-visible, dialog[open]") !== null;

/**
 * Returns a comparator for rows with an `activity`. Rows with the same activity are sorted by load, largest first.
 * @param {(row: Row) => number} load
 * @returns {(a: Row, b: Row) => number}
 */
export const byActivity = (load) => (a, b) =>
  ACTIVITIES.indexOf(a.activity) - ACTIVITIES.indexOf(b.activity) || load(b) - load(a);

/** Returns the activity that the address filters by, or an empty string. @param {URLSearchParams} query */
export const chosenActivity = (query) => ACTIVITIES.find((one) => one === query.get("activity")) ?? "";

/** @param {Row} row */
export function activityCell({ activity = "–" }) {
  if (activity === "stuck") return html`<strong class="bad">stuck</strong>`;
  return html`<span class=${{ busy: "", unknown: "warn" }[String(activity)] ?? "faint"}>${activity}</span>`;
}

/** @param {string} page @param {URLSearchParams} query @param {string} label of the text field */
export function filters(page, query, label) {
  const choose = (/** @type {{target: HTMLSelectElement}} */ { target }) => ui.setQuery(page, "activity", target.value);
  return html`<div class="buttons">${ui.filter(page, query, label)}
    <label>Activity <select name="activity" @change=${choose}>
      ${["", ...ACTIVITIES].map((one) => html`
        <option value=${one} .selected=${one === chosenActivity(query)}>${one || "any"}</option>`)}
    </select></label></div>`;
}

/**
 * Draws a table whose rows keep their places while the pointer or the keyboard's focus is on one of them. Their values
 * still change, and new rows appear at the end.
 * @param {Ranking} ranking
 * @param {unknown[][]} columns
 * @param {Row[]} rows in the wanted order
 * @param {string} empty
 */
export function rankedTable({ view, id, left }, columns, rows, empty) {
  let shown = rows;
  if (drawn.view === view && isInUse()) {
    const fresh = new Map(rows.map((row) => [id(row), row]));
    const kept = drawn.rows.flatMap((row) => fresh.get(id(row)) ?? left?.(row) ?? []);
    kept.forEach((row) => fresh.delete(id(row)));
    shown = [...kept, ...fresh.values()].slice(0, Math.max(2 * MAX_ROWS, rows.length));
  }
  drawn = { view, rows: shown };
  const held = shown.length !== rows.length || shown.some((row, index) => row !== rows[index]);
  return html`<div class="ranked">
    <p class="faint held">${held ? "The order is paused until you leave the table." : nothing}</p>
    ${ui.table(columns, shown, empty)}</div>`;
}

/** @param {number} total the number of rows that match */
export const omitted = (total) => (total > MAX_ROWS
  ? html`<p class="faint">The first ${MAX_ROWS} of ${count(total)}. Use the filter to see others.</p>`
  : nothing);
