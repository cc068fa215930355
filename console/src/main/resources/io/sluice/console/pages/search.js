// A search through a whole queue. The node examines a few messages for each request, and this page keeps the place.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { get, withQuery } from "../api.js";
import { count, several } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { isDeferred } from "./deferred.js";
import { textField } from "./fields.js";

/**
 * @typedef {object} Search
 * @property {Record<string, string>} wanted
 * @property {string[]} states the parts of the queue that are left
 * @property {number | string | undefined} after the place in the first of them
 * @property {number} total about how many messages there are
 * @property {number} examined
 * @property {number} unread
 * @property {object[]} found
 * @property {boolean} running
 * @property {boolean} paced
 */

const FORM = "search";
const MATCHES_AT_ONCE = 100;
const RETRY_MS = 1_000;

/** @type {Search | undefined} */
let current;
/** @type {object | undefined} stays the same while the page of one queue is open */
let visit;

/**
 * @param {string} path of the queue, or of one partition
 * @param {Record<string, any>} queue with its figures
 * @param {(found: object[]) => unknown} show
 * @param {() => unknown} otherwise what is shown without a search
 */
export function search(path, queue, show, otherwise) {
  const page = use(`search ${path}`, 0, async () => true);
  if (page !== visit) [visit, current] = [page, undefined];
  const begin = ui.act(FORM, (/** @type {Record<string, string>} */ wanted) => {
    const blank = { after: undefined, examined: 0, unread: 0, found: [], running: false, paced: false };
    current = Object.values(wanted).some(Boolean) ? { wanted, ...extent(queue), ...blank } : undefined;
    return current && run(path, current);
  });
  return html`<form id=${FORM} class="row" @submit=${begin}>
      ${textField("Text", "text", { hint: "in message key, headers or body" })}
      ${textField("Exact message key", "key")}
      ${textField("Header", "header", { hint: "NAME or NAME=VALUE" })}
      <button ?disabled=${ui.busy(FORM)}>Search</button>
    </form>
    <p class="faint">${queue.partition === undefined
        ? "A search reads the whole queue, including its scheduled and prepared messages."
        : "A search reads this partition. To search scheduled and prepared messages too, show all partitions."}
      ${queue.schedules > 0 ? "It does not read repeating schedules." : nothing}
      It shares the tenant's delivery rate limits with its consumers.</p>
    ${ui.trouble(FORM)} ${current ? html`${progress(path, current)} ${show(current.found)}` : otherwise()}`;
}

/** Streams and state queues still hold what their consumers have. @param {Record<string, any>} queue */
function extent(queue) {
  const { form, partition, depth = 0, unacked = 0, retained = 0 } = queue;
  // In the order in which messages pass through them.
  const before = partition === undefined ? ["prepared", "scheduled"].filter((state) => queue[state] > 0) : [];
  const waiting = before.reduce((sum, state) => sum + queue[state], depth);
  if (form === "stream" || form === "state") return { states: [...before, "ready"], total: waiting };
  const states = [...before, "delayed", "ready", "unacked", ...(retained ? ["retained"] : [])];
  return { states, total: waiting + unacked + retained };
}

/** Until the end, or enough matches, or until the user stops it or leaves. @param {string} path @param {Search} at */
async function run(path, at) {
  const enough = at.found.length + MATCHES_AT_ONCE;
  const goesOn = () => at.running && at === current && document.getElementById(FORM) !== null;
  at.running = true;
  try {
    while (goesOn() && at.states.length > 0 && at.found.length < enough) {
      const waitMs = await step(path, at, enough - at.found.length);
      at.paced = waitMs > 0;
      ui.refresh();
      for (let left = waitMs; left > 0 && goesOn(); left -= RETRY_MS) {
        await new Promise((over) => setTimeout(over, Math.min(left, RETRY_MS)));
      }
    }
  } finally {
    at.running = false;
  }
}

/** Returns the wait before the next step. @param {string} path @param {Search} at @param {number} limit */
async function step(path, at, limit) {
  const [state] = at.states;
  const wanted = { ...at.wanted, ...(at.after === undefined ? {} : { after: at.after }) };
  // Among deferred messages, the limit counts those that are examined.
  const request = isDeferred(state)
    ? withQuery(`${path}/${state}`, { ...wanted, limit: MATCHES_AT_ONCE })
    : withQuery(`${path}/messages`, { ...wanted, state, limit });
  const page = await get(request).catch((problem) => {
    if (problem.status !== 429) throw problem;
  });
  if (!page) return RETRY_MS;
  at.found.push(...page.messages.map((/** @type {object} */ message) => ({ ...message, state })));
  at.examined += page.examined;
  at.unread += page.unread;
  at.after = page.next ?? undefined;
  if (page.next === null) at.states.shift();
  return page.waitMs;
}

/** @param {string} path @param {Search} at */
function progress(path, at) {
  const { found, examined, unread, running } = at;
  const done = at.states.length === 0;
  const total = done ? examined : Math.max(at.total, examined);
  const close = () => {
    current = undefined;
    ui.refresh();
  };
  return html`<p class="buttons">
      ${running && !done ? html`<button @click=${() => (at.running = false)}>Stop search</button>` : nothing}
      ${running || done ? nothing : html`<button @click=${ui.act(FORM, () => run(path, at))}>Continue</button>`}
      <button @click=${close}>Close search</button>
      <progress aria-label="Messages examined" value=${done ? 1 : examined / (total || 1)}></progress>
      <span role="status" aria-busy=${running}>Found ${count(found.length)} in
        ${done ? "all" : `${count(examined)} of about`} ${several(total, "message")}.
        ${running && at.paced && !done ? "The tenant's rate limits throttle the search." : nothing}</span>
    </p>
    ${unread ? html`<p class="warn">Compressed bodies too large or damaged to search: ${count(unread)}.</p>` : nothing}
  `;
}
