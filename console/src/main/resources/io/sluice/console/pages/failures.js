// Why messages failed: the last failure of each, and the dead letters of a queue grouped by reason.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { call, get, isOperator, withQuery } from "../api.js";
import { count, several } from "../format.js";
import { reload } from "../store.js";
import * as ui from "../ui.js";
import { givenNames } from "./names.js";

/**
 * @typedef {{reason: string, time: string, consumer: string}} Failure
 * @typedef {{id: string, pattern: string, example: string, source: string, cause: string, messages: number,
 *   first: string, last: string}} Group
 * @typedef {{groups: Group[], examined: number, ungrouped: number, next: unknown}} Grouping
 * @typedef {{tenant: string, path: string, depth: number, maySend: boolean}} Place
 */

/** @type {Record<string, string>} */
export const CAUSES = {
  failed: "failed", discarded: "discarded by a consumer", overflow: "the queue was full", expired: "expired",
};

const FORM = "failures";
const SHORT_CHARS = 120;
const RETRY_MS = 1_000;
const MAX_RETRIES = 30;

/** A long text opens on a click. @param {string} text */
function reason(text) {
  const characters = [...text];
  if (characters.length <= SHORT_CHARS) return html`<bdi>${text}</bdi>`;
  return html`<details><summary><bdi>${characters.slice(0, SHORT_CHARS).join("")}</bdi>…</summary>
    <pre>${text}</pre></details>`;
}

const withoutReason = () => html`<i>${isOperator() ? "Only the tenant sees reasons." : "No reason was given."}</i>`;

/** @param {{lastFailure?: Failure}} message */
const lastFailure = ({ lastFailure: failure }) => (failure
  ? html`${reason(failure.reason)} <div class="faint note">${ui.moment(failure.time)}${failure.consumer
    ? html`, consumer <bdi class="name">${failure.consumer}</bdi>`
    : nothing}</div>`
  : "–");

/** Returns the column if one of the messages needs it. @param {{lastFailure?: Failure}[]} messages */
export const failureColumns = (messages) =>
  (messages.some((message) => message.lastFailure) ? [["Last failure", lastFailure, "text"]] : []);

/** Repeats a request that the tenant's rate limits have refused. @template T @param {() => Promise<T>} request */
export async function patiently(request) {
  for (let retries = 0; ; retries++) {
    try {
      return await request();
    } catch (problem) {
      if (/** @type {{status?: number}} */ (problem).status !== 429 || retries === MAX_RETRIES) throw problem;
    }
    await new Promise((over) => setTimeout(over, RETRY_MS));
  }
}

/** Adds the groups of the following messages. @param {string} path @param {Grouping} all */
async function examineMore(path, all) {
  /** @type {Grouping} */
  const page = await patiently(() => get(withQuery(`${path}/failures`, { after: all.next })));
  for (const group of page.groups) {
    const known = all.groups.find(({ id }) => id === group.id);
    if (known) {
      const newer = Date.parse(group.last) > Date.parse(known.last) ? group : known;
      const first = Date.parse(group.first) < Date.parse(known.first) ? group.first : known.first;
      Object.assign(known, newer, { first, messages: known.messages + group.messages });
    } else {
      all.groups.push(group);
    }
  }
  all.groups.sort((a, b) => b.messages - a.messages);
  all.examined += page.examined;
  all.ungrouped += page.ungrouped;
  all.next = page.next;
}

/** Sends a group back in steps. @param {Place} place @param {Group} group */
async function sendBack({ path, depth }, { id }) {
  const route = `${path}/failures/${id}/redrive`;
  const total = { messages: 0, matched: 0, examined: 0 };
  let next = /** @type {unknown} */ (null);
  // A message that fails again returns to the end of this queue, and must not go back in a loop.
  do {
    /** @type {string} */
    const step = next === null ? route : withQuery(route, { after: next });
    const done = await patiently(() => call("POST", step, {}));
    total.messages += done.messages;
    total.matched += done.matched;
    total.examined += done.examined;
    next = done.next;
    const stayed = total.matched - total.messages;
    ui.tell(`${several(total.messages, "message")} went back.${stayed > 0
      ? ` ${count(stayed)} stayed, because their queue is full or deleted.`
      : ""}`, undefined);
  } while (next !== null && total.examined < depth);
}

/** @param {Place} place @param {Grouping} all @param {Group} group */
function sendButton(place, all, group) {
  const send = ui.act(FORM, async () => {
    const text = html`<p>${group.pattern ? reason(group.pattern) : withoutReason()}</p>
      <p>They go to <bdi>${givenNames(place.tenant, group.source)}</bdi>, and their failures count from 0.
        ${all.next === null ? nothing : "This includes messages that were not examined yet."}</p>`;
    const title = `Send ${all.next === null ? "" : "at least "}${several(group.messages, "message")} back?`;
    if (!(await ui.confirm({ title, text, action: "Send back", typed: undefined }))) return;
    try {
      await sendBack(place, group);
    } finally {
      await reload(place.path);
    }
  });
  return html`<button class="quiet" ?disabled=${ui.busy(FORM)} @click=${send}>Send back…</button>`;
}

/** @param {Group} group */
const described = ({ pattern, example }) => html`${pattern ? reason(pattern) : withoutReason()}
  ${example && example !== pattern ? html`<div class="faint note">Latest: ${reason(example)}</div>` : nothing}`;

/** @param {Place} place @param {Grouping} all */
export function failureGroups(place, all) {
  /** @param {Group} group */
  const origin = ({ source, cause }) =>
    (cause ? `${givenNames(place.tenant, source || "a deleted queue")}: ${CAUSES[cause] ?? cause}` : "–");
  /** @type {[string, (group: Group) => unknown, string][]} */
  const columns = [
    ["Reason", described, "text"],
    ["Messages", (group) => count(group.messages), "number"],
    ["Came from", origin, ""],
    ["First", (group) => ui.moment(group.first), "wide"],
    ["Last", (group) => ui.moment(group.last), ""],
    ["", (group) => (place.maySend && group.source ? sendButton(place, all, group) : nothing), ""],
  ];
  const more = ui.act(FORM, () => examineMore(place.path, all));
  return html`${ui.trouble(FORM)} ${ui.cards(columns, all.groups, "There is no message here.")}
    <p class="buttons">
      <button ?disabled=${ui.busy(FORM)} @click=${ui.act(FORM, () => reload(`${place.path}/failures`))}>Refresh</button>
      ${all.next === null ? nothing : html`<button ?disabled=${ui.busy(FORM)} @click=${more}>Examine more</button>`}
      <span class="faint">Examined ${all.next === null ? "all" : "the first"} ${several(all.examined, "message")}.
        ${all.ungrouped > 0 ? `${count(all.ungrouped)} of them have rarer reasons, which are not listed.` : nothing}
        ${isOperator() ? nothing : "A # stands for a word with a digit or an @."}</span>
    </p>`;
}
