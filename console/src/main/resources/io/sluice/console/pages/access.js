// Who the operators are: named tokens, and sign-in by OpenID Connect.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import * as api from "../api.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { codes, editor } from "./document.js";

/** @typedef {{name: string, role: string, expires: string}} Operator */
/** @typedef {{group: string, role?: string, tenant?: string, permissions?: string[]}} Grant */
/** @typedef {{origins: string[], signIn?: {issuer: string, clientId: string, grants: Grant[]}}} Identity */

const DAY_MS = 86_400_000;
const EXAMPLE = {
  origins: ["https://id.example.com"],
  signIn: {
    issuer: "https://id.example.com",
    clientId: "sluice",
    grants: [{ group: "platform", role: "admin" }, { group: "shop", tenant: "acme", permissions: ["manage:*/*"] }],
  },
};

/** @type {[string, (operator: Operator) => unknown][]} */
const OPERATORS = [
  ["Operator", (operator) => operator.name],
  ["Role", (operator) => operator.role],
  ["Expires", ({ expires }) => html`${ui.moment(expires)}
    ${Date.parse(expires) < Date.now() ? html`<strong class="bad">expired</strong>` : nothing}`],
  ["", ({ name }) => html`<button class="quiet" @click=${rotate(name)}>New token…</button>
    <button class="quiet" @click=${revoke(name)}>Revoke…</button>`],
];

/** @type {[string, (grant: Grant) => unknown][]} */
const GRANTS = [
  ["User group", (grant) => grant.group],
  ["Gets", ({ role, tenant, permissions = [] }) => (role ? `role ${role}` : html`${codes(permissions)} in ${tenant}`)],
];

export function access() {
  return html`<div class="title"><h1>Access</h1></div>
    ${ui.loaded(use("operators"), (/** @type {{operators: Operator[]}} */ { operators }) => html`
      ${ui.table(OPERATORS, operators, "There are no named operators yet.")}
      ${create()} ${ui.trouble("operators")}
      <h2>Identity providers</h2>
      ${ui.loaded(use("identity"), providers)}`)}`;
}

/** @param {Identity} identity */
function providers(identity) {
  const { origins, signIn } = identity;
  return html`<dl class="pairs">
      <dt>Nodes may call</dt><dd>${codes(origins)}</dd>
      <dt>Single sign-on</dt><dd>${signIn ? `${signIn.issuer}, as ${signIn.clientId}` : "off"}</dd>
      <dt>Redirect address</dt><dd><code>${location.origin}${location.pathname}</code></dd>
    </dl>
    ${signIn ? ui.table(GRANTS, signIn.grants, "No user group has a grant.") : nothing}
    ${editor("identity", identity, EXAMPLE)}`;
}

function create() {
  const submit = ui.act("operators", async (/** @type {Record<string, string>} */ { name, role, days }) => {
    await show(await api.call("POST", "operators", { name, role, validMs: Number(days) * DAY_MS }));
  });
  return html`<h2>New operator</h2>
    <form class="row" @submit=${submit}>
      <label>Name <input name="name" required autocomplete="off"></label>
      <label>Role <select name="role">
        ${["viewer", "operator", "admin", "metrics"].map((role) => html`<option>${role}</option>`)}</select></label>
      <label>Valid for days <input name="days" type="number" min="1" max="3650" value="90" required></label>
      <button ?disabled=${ui.busy("operators")}>Create token</button>
    </form>`;
}

/** @param {{name: string, token: string}} made */
async function show({ name, token }) {
  await reload("operators");
  const text = html`<p><code class="secret">${token}</code></p>
    <button type="button" @click=${() => ui.copy(token)}>Copy</button>`;
  await ui.confirm({ title: `Token of ${name}: copy it now, it is not shown again`, text, action: "", typed: "" });
}

/** @param {string} name */
const rotate = (name) => ui.act("operators", async () => {
  const text = "The new token is valid for 90 days. The old token stays valid for an hour.";
  if (!await ui.confirm({ title: `New token for ${name}?`, action: "Create token", text, typed: "" })) return;
  await show(await api.call("POST", `operators/${name}/rotate`));
});

/** @param {string} name */
const revoke = (name) => ui.act("operators", async () => {
  const text = "The operator's tokens stop working at once.";
  if (!await ui.confirm({ title: `Revoke ${name}?`, action: "Revoke", text, typed: "" })) return;
  await api.call("DELETE", `operators/${name}`);
  await reload("operators");
});
