// Pieces that every page is made of: forms with their errors, questions, notices, tables.

import { html, nothing } from "./lit-html.js";
import { Problem } from "./api.js";
import { time } from "./format.js";

let changed = () => {};

export function onChange(listener) {
  changed = listener;
}

/** Shows what a page changed by itself. */
export const refresh = () => changed();

/* Forms: each has a name, under which its problem is shown where it was caused. */

const forms = new Map();

/** For fields whose text goes into the path of a request. */
export const NAME_PATTERN = "[\\w\\-][\\w.\\-]*";
export const NAME_HINT = "letters, digits, dots, dashes and underscores";

/** Handles a submit or click; what fails is shown by `trouble` with the same name, and the input is kept. */
export function act(name, action) {
  return async (event) => {
    event.preventDefault();
    if (forms.get(name)?.busy) return;
    forms.set(name, { busy: true });
    changed();
    const form = event.target instanceof HTMLFormElement ? event.target : undefined;
    try {
      await action(form ? Object.fromEntries(new FormData(form)) : {}, form);
      forms.delete(name);
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem;
      forms.set(name, { problem });
    }
    changed();
  };
}

export const busy = (name) => forms.get(name)?.busy ?? false;

/** The server's words, where the action failed. */
export function trouble(name) {
  const problem = forms.get(name)?.problem;
  return problem ? html`<p class="problem" role="alert">${problem.message}</p>` : nothing;
}

/** Shows a loaded entry, or that it is on its way, or why it did not come. */
export function loaded(entry, view) {
  if (entry.data !== undefined) return view(entry.data);
  return entry.problem
    ? html`<p class="problem" role="alert">${entry.problem.message}</p>`
    : html`<p class="loading">Loading…</p>`;
}

/** A time with its zone. Pointing at it shows the exact time in UTC. */
export const moment = (iso) => html`<time datetime=${iso} title=${iso}>${time(iso)}</time>`;

const TYPING_MS = 250;
let typing;
let typed = "";
let typedOn = "";

/** Changes one filter in the address, and returns to the first page of the list. */
export function setQuery(page, name, value) {
  const query = new URLSearchParams(location.hash.split("?")[1]);
  query.delete("before");
  if (value) query.set(name, value);
  else query.delete(name);
  const oldURL = location.href;
  history.replaceState(null, "", `#${page}?${query}`);
  dispatchEvent(new HashChangeEvent("hashchange", { oldURL, newURL: location.href }));
}

/** A field that filters a page. What is typed goes into the address, so that the view can be sent to a colleague. */
export function filter(page, query, label) {
  const find = query.get("find") ?? "";
  const input = ({ target }) => {
    [typedOn] = location.hash.split("?");
    clearTimeout(typing);
    typed = target.value;
    typing = setTimeout(() => {
      typing = undefined;
      if (location.hash.split("?")[0] === typedOn) setQuery(page, "find", typed.trim());
    }, TYPING_MS);
  };
  // The address lags behind the keyboard, and must not overwrite the newest characters.
  const field = document.querySelector("input.filter:focus");
  const settled = field?.value.trim() === find ? field.value : find;
  const value = typing && location.hash.split("?")[0] === typedOn ? typed : settled;
  return html`<input class="filter" name="find" type="search" placeholder=${label} aria-label=${label}
    .value=${value} @input=${input}>`;
}

/**
 * Links to the first and to the next page of a list.
 *
 * @param filters that stay
 * @param at where this page begins, null for the first one
 * @param next where the next one begins, null on the last one
 */
export function pages(page, filters, at, next) {
  const link = (more, text) => html`
    <a class="button" href="#${page}?${new URLSearchParams({ ...filters, ...more })}">${text}</a>`;
  return html`<p class="buttons">
    ${at ? link({}, "From the beginning") : nothing} ${next ? link({ before: next }, "Next") : nothing}
  </p>`;
}

/* Questions before something that can't be taken back. */

let question;

/**
 * Asks first; without an action it only tells.
 *
 * @param typed a name that has to be typed, where messages would be lost
 */
export function confirm({ title, text, action, typed }) {
  return new Promise((resolve) => {
    question = { title, text, action, typed, entered: "", resolve };
    changed();
  });
}

function answer(value) {
  const { resolve } = question;
  question = undefined;
  resolve(value);
  changed();
}

export function dialog() {
  if (!question) return nothing;
  const { title, text, action, typed, entered } = question;
  const enter = (event) => {
    question.entered = event.target.value;
    changed();
  };
  return html`<dialog aria-labelledby="question" @cancel=${(event) => (event.preventDefault(), answer(false))}>
    <form @submit=${(event) => (event.preventDefault(), answer(true))}>
      <h2 id="question">${title}</h2>
      <div>${typeof text === "function" ? text() : text}</div>
      ${typed
        ? html`<label>Type <b>${typed}</b> to continue
            <input name="typed" autocomplete="off" autofocus @input=${enter}></label>`
        : nothing}
      <p class="buttons">
        ${action ? html`<button class="danger" ?disabled=${typed && entered !== typed}>${action}</button>` : nothing}
        <button type="button" ?autofocus=${!typed} @click=${() => answer(false)}>${action ? "Cancel" : "Close"}</button>
      </p>
    </form>
  </dialog>`;
}

/** After each rendering: the browser keeps the focus in an open dialog, and gives it back afterwards. */
export const openDialog = () => document.querySelector("dialog:not([open])")?.showModal();

/* Notices, with a way back for what can be undone. */

const UNDO_MS = 10_000;
let notice;

export function tell(text, undo) {
  clearTimeout(notice?.timer);
  notice = { text, undo, timer: setTimeout(close, UNDO_MS) };
  changed();
}

function close() {
  clearTimeout(notice?.timer);
  notice = undefined;
  changed();
}

export function notices() {
  if (!notice) return nothing;
  const { text, undo } = notice;
  return html`<div class="notice" role="status">
    ${text}
    ${undo ? html`<button @click=${() => (close(), undo())}>Undo</button>` : nothing}
    <button class="quiet" aria-label="Close" @click=${close}>×</button>
  </div>`;
}

/**
 * A table of rows.
 *
 * @param columns [heading, cell of a row, "number" for figures, "wide" for what small screens leave out]
 */
export function table(columns, rows, empty = "Nothing here yet.") {
  if (rows.length === 0) return html`<p class="empty">${empty}</p>`;
  const headings = columns.map(([heading, , ...kind]) => html`
    <th scope="col" class=${kind.join(" ")}>${heading || html`<span class="hidden">Actions</span>`}</th>`);
  const cells = (row) => columns.map(([heading, cell, ...kind]) => html`<td class=${kind.join(" ")}
    data-label=${heading && typeof heading === "string" ? heading : nothing}>${cell(row)}</td>`);
  return html`<div class="scroll"><table>
    <thead><tr>${headings}</tr></thead>
    <tbody>${rows.map((row) => html`<tr>${cells(row)}</tr>`)}</tbody>
  </table></div>`;
}

/** A table whose rows become labelled blocks on a small screen, for rows with several long texts. */
export const cards = (columns, rows, empty) => html`<div class="cards">${table(columns, rows, empty)}</div>`;

/** Has the browser save a Blob as a file. */
export function save(name, blob) {
  const href = URL.createObjectURL(blob);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    tell("Copied.");
  } catch {
    tell("Not copied: browsers allow that over HTTPS only. Select the text and copy it.");
  }
}
