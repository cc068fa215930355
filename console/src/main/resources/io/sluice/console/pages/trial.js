// A test message, sent as a client would: over a connection of its own, with a key of the tenant.

import { html, nothing } from "../lit-html.js";
import { callAsClient, hasKey, Problem } from "../api.js";
import * as ui from "../ui.js";
import { givenNames } from "./names.js";

const WAIT_MS = 20_000;

/** Asks for a key, unless the login has one or one is signed in. */
export const keyField = ({ tenant, key = "" }) => (key || hasKey() ? nothing : html`<label>An API key of ${tenant}
  <input name="secret" type="password" placeholder="see the tab API keys" autocomplete="off" required></label>`);

/** @param queues their addresses @param login {tenant, key} */
export function trial(queues, login) {
  const send = ui.act("trial", async ({ queue, key, headers, body, secret, op = "publish" }) => {
    const began = performance.now();
    const timeoutMs = op === "request" ? WAIT_MS : undefined;
    const message = { queue, key, headers: parseHeaders(headers), body, timeoutMs };
    const { replies } = await callAsClient({ key: secret?.trim(), ...login }, op, message);
    const after = `after ${Math.round(performance.now() - began)} ms`;
    if (!replies) return ui.tell(`Confirmed in ${givenNames(login.tenant, queue)} ${after}.`);
    if (replies.length === 0) throw new Problem(0, { detail: `No reply came ${after}.` });
    const text = html`<pre tabindex="0">${replies[0].body ?? `In Base64: ${replies[0].bodyBase64}`}</pre>`;
    return ui.confirm({ title: `Reply ${after}`, text });
  });
  return html`<h2>Send a test message</h2>
    <form class="row" @submit=${send}>
      <label>Queue <select name="queue">${queues.map((queue) => html`
        <option value=${queue}>${givenNames(login.tenant, queue)}</option>`)}</select></label>
      ${keyField(login)}
      <label>Message key <input name="key" placeholder="none"></label>
      <label>Headers <input name="headers" placeholder="region=eu, total=120"></label>
      <label class="grow">Body <input name="body" value="hello" required></label>
      <label class="choice"><input type="checkbox" name="op" value="request"> wait for a reply</label>
      <button ?disabled=${ui.busy("trial")}>Send</button>
    </form>${ui.trouble("trial")}`;
}

function parseHeaders(text) {
  return Object.fromEntries(text.split(",").filter((pair) => pair.trim()).map((pair) => {
    const [name, ...value] = pair.split("=");
    if (value.length === 0) throw new Problem(400, { detail: `Write the header “${pair.trim()}” as NAME=VALUE.` });
    return [name.trim(), value.join("=").trim()];
  }));
}
