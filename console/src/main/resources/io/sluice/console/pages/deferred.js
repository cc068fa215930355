// The scheduled and prepared messages and the repeating schedules of one queue, and the decisions about them.

// @ts-expect-error The node serves this module from a library.
import { html } from "../lit-html.js";
import { call, mayWith } from "../api.js";
import { bytes, count, interval } from "../format.js";
import { reload } from "../store.js";
import * as ui from "../ui.js";

/**
 * @typedef {{id: string, stored: string, bytes: number, due?: string, gone?: string}} Scheduled
 * @typedef {{everyMs?: number, cron?: string, zone?: string, paused: boolean, last?: string, occurrences: number,
 *   skipped: number}} Schedule
 * @typedef {Scheduled & Schedule & {owner: string, checks: number, parked: boolean}} Row
 * @typedef {[string, (row: Row) => unknown, string?]} Column
 */
/**
 * @typedef {object} Decision
 * @property {string} route
 * @property {string} button
 * @property {{title: string, action: string, effect: string}} [question] for what cannot be undone
 * @property {string} outcome completes "The message is" or "The schedule is"
 * @property {(row: Row) => boolean} [applies]
 * @property {boolean} [stays] whether the row stays in its list
 */

export const DEFERRED_STATES = [["scheduled", "Scheduled"], ["schedules", "Repeating"], ["prepared", "Prepared"]];

/** @param {string} state */
export const isDeferred = (state) => DEFERRED_STATES.some(([key]) => key === state);

/** @type {Record<string, Decision[]>} */
const DECISIONS = {
  scheduled: [{
    route: "scheduled/make-due", button: "Make due…", outcome: "due",
    question: { title: "Make the message due now?", action: "Make due", effect: "enters the queue now." },
  }, {
    route: "scheduled/cancel", button: "Cancel…", outcome: "cancelled",
    question: { title: "Drop the scheduled message?", action: "Drop the message", effect: "is never delivered." },
  }],
  schedules: [
    { route: "schedules/pause", button: "Pause", outcome: "paused", stays: true, applies: (row) => !row.paused },
    { route: "schedules/resume", button: "Resume", outcome: "resumed", stays: true, applies: (row) => row.paused },
    {
      route: "scheduled/make-due", button: "Send now…", outcome: "sending one message", stays: true,
      question: { title: "Send one message now?", action: "Send now", effect: "sends one message into the queue now." },
    },
    {
      route: "scheduled/cancel", button: "Cancel…", outcome: "cancelled",
      question: { title: "End the schedule?", action: "End the schedule", effect: "sends no further message." },
    },
  ],
  prepared: [{
    route: "prepared/commit", button: "Commit…", outcome: "committed",
    question: {
      title: "Commit the prepared message?", action: "Commit",
      effect: "enters the queue, even if the transaction of its publisher has failed.",
    },
  }, {
    route: "prepared/roll-back", button: "Roll back…", outcome: "rolled back",
    question: {
      title: "Roll back the prepared message?", action: "Roll back",
      effect: "is never delivered, even if the transaction of its publisher has succeeded.",
    },
  }],
};

/** @param {string} text */
const name = (text) => html`<bdi class="name">${text}</bdi>`;

/** @param {Row} row */
const repeats = ({ everyMs, cron, zone }) =>
  (cron ? html`<code>${cron}</code> <div class="faint note">in ${zone}</div>` : `every ${interval(everyMs)}`);

/** @type {Column} */
const STORED = ["Stored", (row) => ui.moment(row.stored), "wide"];
/** @type {Column} */
const SIZE = ["Size", (row) => bytes(row.bytes), "number wide"];

/** @type {Record<string, Column[]>} */
const COLUMNS = {
  scheduled: [["Due", (row) => ui.moment(row.due)], STORED, SIZE],
  schedules: [
    ["Repeats", repeats],
    ["Next due", (row) => (row.paused ? html`<strong class="warn">paused</strong>` : ui.moment(row.due))],
    ["Last due", (row) => (row.last ? ui.moment(row.last) : "–"), "wide"],
    ["Sent", (row) => count(row.occurrences), "number wide"],
    ["Skipped", (row) => count(row.skipped), "number wide"],
  ],
  prepared: [
    ["Owner", (row) => name(row.owner), "wide"],
    ["Checks", (row) => (row.parked ? html`<strong class="warn">parked</strong>` : count(row.checks)), "number"],
    STORED, SIZE,
  ],
};

/**
 * @param {string} path of the queue
 * @param {string} address
 * @param {string} state a key of DEFERRED_STATES
 * @param {Column[]} content the columns for message keys and bodies
 * @returns {Column[]}
 */
export function deferredColumns(path, address, state, content) {
  const allowed = mayWith("manage", address) || mayWith("publish", address) ? DECISIONS[state] : [];
  /** @param {Row} row */
  const buttons = (row) => allowed.filter((each) => each.applies?.(row) ?? true)
    .map((each) => button(path, state, each, row));
  return [
    ["Id", (row) => name(row.id), "text"], ...COLUMNS[state], ...content, ["", (row) => row.gone ?? buttons(row)],
  ];
}

/** @param {string} path @param {string} state @param {Decision} decision @param {Row} row */
function button(path, state, { route, button: label, question, outcome, stays }, row) {
  const subject = state === "schedules" ? "The schedule" : "The message";
  const decide = ui.act(`${path}/${state}`, async () => {
    const text = html`${subject} ${name(row.id)} ${question?.effect} This cannot be undone.`;
    if (question && !(await ui.confirm({ ...question, text, typed: undefined }))) return;
    try {
      await call("POST", `${path}/${route}`, { id: row.id });
      // A message that a search has found stays in its list.
      if (!stays) row.gone = outcome;
      ui.tell(`${subject} is ${outcome}.`, undefined);
    } finally {
      // After a refusal the message has left the list too.
      await reload(path);
    }
  });
  return html`<button class="quiet" @click=${decide}>${label}</button>`;
}
