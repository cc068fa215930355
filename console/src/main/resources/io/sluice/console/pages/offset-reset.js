// Resets the offsets of a consumer group, after a dry run has shown the new ones.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { call, mayManageAny, withQuery } from "../api.js";
import { count, several } from "../format.js";
import { reload } from "../store.js";
import * as ui from "../ui.js";
import { warn } from "./document.js";

/**
 * @typedef {{topic: string, partition: number, oldOffset?: number, offset: number, lag: number}} Move
 * @typedef {{lag: number, partitions: Move[], consequences: {messages?: number}[], warnings?: string[]}} Reset
 */

const MAX_LISTED = 20;

/** @type {[string, (row: Move) => unknown, string?][]} */
const COLUMNS = [
  ["Topic", (row) => row.topic, "text"],
  ["Partition", (row) => row.partition, "number"],
  ["Old", (row) => row.oldOffset ?? "–", "number"],
  ["New", (row) => row.offset, "number"],
  ["Lag", (row) => count(row.lag), "number"],
];

/** @param {Reset} reset */
function preview({ lag, partitions, consequences: [{ messages }], warnings }) {
  return html`<p>The lag in these partitions will be ${count(lag)}.
      ${messages
        ? html`<strong class="bad">The reset skips up to ${several(messages, "message")}.</strong>`
        : nothing}</p>
    ${warn(warnings)} ${ui.table(COLUMNS, partitions.slice(0, MAX_LISTED))}
    ${partitions.length > MAX_LISTED
      ? html`<p class="faint">The first ${MAX_LISTED} of ${several(partitions.length, "partition")}.</p>`
      : nothing}`;
}

/**
 * @param {string} path of the list of consumer groups
 * @param {{id: string, topics: {topic: string}[]}} group
 */
export function resetForm(path, { id, topics }) {
  if (!mayManageAny()) return nothing;
  const submit = ui.act("reset", async (/** @type {Record<string, string>} */ { topic, to }) => {
    const body = { id, topic: topic.trim() || undefined, to: to.trim() };
    const text = preview(await call("POST", withQuery(`${path}/reset`, { dryRun: true }), body));
    if (!(await ui.confirm({ title: "Reset the offsets?", text, action: "Reset", typed: undefined }))) return;
    /** @type {Reset} */
    const { partitions, warnings = [] } = await call("POST", `${path}/reset`, body);
    const notes = warnings.map((warning) => ` Warning: ${warning}.`).join("");
    ui.tell(`The offsets of ${several(partitions.length, "partition")} are reset.${notes}`, undefined);
    await reload(path);
  });
  return html`<details class="aside"><summary>Reset offsets…</summary>
    <form class="row" @submit=${submit}>
      <label>Topic <input name="topic" list="reset-topics" placeholder="all topics" autocomplete="off"></label>
      <datalist id="reset-topics">${topics.map(({ topic }) => html`<option value=${topic}></option>`)}</datalist>
      <label>To <input name="to" value="earliest" required autocomplete="off"></label>
      <button ?disabled=${ui.busy("reset")}>Preview…</button>
    </form>
    <p class="faint">Reset to earliest, latest, or a time such as 2026-01-31T08:00:00Z. Stop the consumers first.</p>
    ${ui.trouble("reset")}
  </details>`;
}
