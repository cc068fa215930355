// The scheduled and prepared messages of one queue, and the decisions about them.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { call, mayWith } from "../api.js";
import { bytes, count } from "../format.js";
import { reload } from "../store.js";
import * as ui from "../ui.js";

/**
 * @typedef {{id: string, stored: string, bytes: number, due: string, gone?: string}} Scheduled
 * @typedef {Scheduled & {owner: string, checks: number, parked: boolean}} Row
 * @typedef {{route: string, button: string, title: string, action: string, effect: string, outcome: string}} Decision
 * @typedef {[string, (row: Row) => unknown, string?]} Column
 */

export const DEFERRED_STATES = [["scheduled", "Scheduled"], ["prepared", "Prepared"]];

/** @param {string} state */
export const isDeferred = (state) => DEFERRED_STATES.some(([key]) => key === state);

/** @type {Record<string, Decision[]>} */
const DECISIONS = {
  scheduled: [{
    route: "cancel", button: "Cancel…", title: "Drop the scheduled message?", action: "Drop the message",
    effect: "is never delivered.", outcome: "cancelled",
  }],
  prepared: [{
    route: "commit", button: "Commit…", title: "Commit the prepared message?", action: "Commit",
    effect: "enters the queue, even if the transaction of its publisher has failed.", outcome: "committed",
  }, {
    route: "roll-back", button: "Roll back…", title: "Roll back the prepared message?", action: "Roll back",
    effect: "is never delivered, even if the transaction of its publisher has succeeded.", outcome: "rolled back",
  }],
};

/** @param {string} text */
const name = (text) => html`<bdi class="name">${text}</bdi>`;

/**
 * @param {string} path of the queue
 * @param {string} address
 * @param {string} state a key of DEFERRED_STATES
 * @param {Column[]} content the columns for message keys and bodies
 * @returns {Column[]}
 */
export function deferredColumns(path, address, state, content) {
  /** @type {Column[]} */
  const own = state === "scheduled" ? [["Due", (row) => ui.moment(row.due)]] : [
    ["Owner", (row) => name(row.owner), "wide"],
    ["Checks", (row) => (row.parked ? html`<strong class="warn">parked</strong>` : count(row.checks)), "number"],
  ];
  const mayDecide = mayWith("manage", address) || mayWith("publish", address);
  return [
    ["Id", (row) => name(row.id)],
    ...own,
    ["Stored", (row) => ui.moment(row.stored), "wide"],
    ["Size", (row) => bytes(row.bytes), "number wide"],
    ...content,
    ["", (row) => row.gone ?? (mayDecide ? DECISIONS[state].map((each) => button(path, state, each, row)) : nothing)],
  ];
}

/** @param {string} path @param {string} state @param {Decision} decision @param {Row} row */
function button(path, state, { route, button: label, title, action, effect, outcome }, row) {
  const { id } = row;
  const decide = ui.act(`${path}/${state}`, async () => {
    const text = html`The message ${name(id)} ${effect} This cannot be undone.`;
    if (!(await ui.confirm({ title, text, action, typed: undefined }))) return;
    try {
      await call("POST", `${path}/${state}/${route}`, { id });
      // A message that a search has found stays in its list.
      row.gone = outcome;
      ui.tell(`The message is ${outcome}.`, undefined);
    } finally {
      // After a refusal the message has left the list too.
      await reload(path);
    }
  });
  return html`<button class="quiet" @click=${decide}>${label}</button>`;
}
