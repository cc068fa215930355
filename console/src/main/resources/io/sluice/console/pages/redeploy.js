// Changes of form, storage and placement. Each shows its dry run first.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { call, mayWith } from "../api.js";
import { reload } from "../store.js";
import * as ui from "../ui.js";

const FORMS = ["work", "topic", "stream", "state"];

/**
 * @typedef {object} Preview
 * @property {{op: string, what: string, from?: string, to?: string}[]} changes
 * @property {{what: string, drops: boolean}[]} consequences
 * @property {boolean} needsForce
 */

/**
 * Shows what a request would do, and sends it if the user agrees.
 *
 * @param {{title: string, action: string, name?: string}} question the name is typed if messages would be dropped
 * @param {string} method
 * @param {string} path
 * @param {object} body
 * @returns {Promise<object | undefined>} the answer, if it was sent
 */
export async function redeploy({ title, action, name }, method, path, body) {
  const withQuery = path + (path.includes("?") ? "&" : "?");
  /** @type {Preview} */
  const { changes, consequences, needsForce } = await call(method, `${withQuery}dryRun=true`, body);
  const text = html`<ul>
    ${consequences.map(({ what, drops }) => html`
      <li>${drops ? html`<strong class="bad">${what}</strong>` : what}</li>`)}
    ${changes.map(({ op, what, from, to }) => html`
      <li class="faint">${op === "update" ? `${what}: ${from} → ${to}` : `${op} ${what}`}</li>`)}
    ${changes.length === 0 ? html`<li>Nothing changes.</li>` : nothing}
  </ul>`;
  if (!(await ui.confirm({ title, action, text, typed: needsForce ? name : undefined }))) return undefined;
  const answer = await call(method, needsForce ? `${withQuery}force=true` : path, body);
  await reload();
  return answer;
}

/**
 * The form of a queue, and the controls that change it.
 *
 * @param {string} tenant
 * @param {string} group
 * @param {{name: string, form: string, defaultSubscription?: string} | undefined} queue
 */
export function queueForm(tenant, group, queue) {
  if (!queue) return nothing;
  const name = `${group}/${queue.name}`;
  if (!mayWith("manage", name)) return html`<p class="faint">Form: ${queue.form}</p>`;
  const submit = ui.act("form", (/** @type {{form: string}} */ options) => redeploy(
    { title: `Change ${name} to form ${options.form}?`, action: "Change", name },
    "PATCH", `tenants/${tenant}/groups/${group}/queues/${queue.name}`, options));
  return html`<details class="aside"><summary>Form: ${queue.form}</summary>
    <form class="row" @submit=${submit}>
      <label>New form <select name="form">
        ${FORMS.filter((form) => form !== queue.form).map((form) => html`<option value=${form}>${form}</option>`)}
      </select></label>
      <label>Default subscription, the one that a work queue keeps
        <input name="defaultSubscription" .value=${queue.defaultSubscription ?? ""} autocomplete="off"></label>
      <button ?disabled=${ui.busy("form")}>Change form…</button>
    </form>${ui.trouble("form")}
  </details>`;
}
