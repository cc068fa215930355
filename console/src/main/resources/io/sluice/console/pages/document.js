// A JSON document of the API that is replaced as a whole. A dry run shows the changes first.

// @ts-expect-error The node serves this module from a library.
import { html } from "../lit-html.js";
import { call, Problem } from "../api.js";
import { reload } from "../store.js";
import * as ui from "../ui.js";

/** @param {string} text @returns {unknown} */
export function parse(text) {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Problem(400, { detail: `This is not JSON: ${error}` });
  }
}

/** @param {string} path @param {object} current @param {object} example */
export function editor(path, current, example) {
  const save = ui.act(path, async (/** @type {{document: string}} */ fields) => {
    const body = parse(fields.document);
    /** @type {{changes: {op: string, what: string}[], inUse?: {what: string}[], warnings?: string[]}} */
    const { changes, inUse, warnings } = await call("PUT", `${path}?dryRun=true`, body);
    const text = changes.length === 0
      ? "Nothing changes."
      : html`${markInUse(inUse)}
        <ul>${changes.map(({ op, what }) => html`<li>${op} ${what}</li>`)}</ul> ${warn(warnings)}`;
    if (!await ui.confirm({ title: "Save these changes?", action: "Save", text, typed: "" })) return;
    await call("PUT", path, body);
    await reload(path);
  });
  return html`<details><summary>Change</summary>
    <div class="columns">
      <form class="stack" @submit=${save}>
        <label>As JSON
          <textarea name="document" rows="16" spellcheck="false" .value=${JSON.stringify(current, null, 2)}></textarea>
        </label>
        <p><button ?disabled=${ui.busy(path)}>Save…</button></p>
        ${ui.trouble(path)}
      </form>
      <aside><p class="faint">An example</p><pre tabindex="0">${JSON.stringify(example, null, 2)}</pre></aside>
    </div>
  </details>`;
}

/** @param {string[]} [warnings] */
export const warn = (warnings = []) => warnings.map((text) => html`<p class="warn">Warning: ${text}</p>`);

/** What a dry run says is in use. @param {{what: string}[]} [inUse] */
export const markInUse = (inUse = []) => inUse.map(({ what }) => html`<p><strong class="bad">${what}</strong></p>`);

/** @param {string[]} texts */
export const codes = (texts) => (texts.length === 0 ? "none" : texts.map((text) => html`<code>${text}</code> `));
