// The exchanges and bindings of one queue group of a tenant.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { call, mayWith } from "../api.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";

/** @typedef {{name: string, type: string, autoDelete: boolean, internal: boolean, alternate: string}} Exchange */
/**
 * @typedef {{source: string, destination: string, toExchange: boolean, key: string,
 *   arguments: Record<string, string>}} Binding
 */

/** @type {[string, (row: Exchange) => unknown][]} */
const EXCHANGES = [
  ["Exchange", (row) => row.name],
  ["Type", (row) => [row.type, row.internal && "internal", row.autoDelete && "auto-delete"].filter(Boolean).join(", ")],
  ["Alternate", (row) => row.alternate],
];

/** @type {[string, (row: Binding) => unknown][]} */
const BINDINGS = [
  ["From", (row) => row.source],
  ["To", (row) => `${row.toExchange ? "exchange" : "queue"} ${row.destination}`],
  ["Key, arguments", (row) => [row.key, ...Object.entries(row.arguments).map((pair) => pair.join("="))]
    .filter(Boolean).map((text) => text.replace("=\0", "")).join(", ")],
];

/**
 * @param {{tenant: string, groups: {name: string}[]}} tenant
 * @param {URLSearchParams} query
 */
export function exchanges({ tenant, groups }, query) {
  const names = groups.map(({ name }) => name);
  const group = [query.get("group"), "amqp", names[0]].find((name) => name && names.includes(name));
  if (!group) return html`<p class="empty">Exchanges belong to a queue group, and this tenant has none.</p>`;
  return html`<nav class="tabs" aria-label="Queue group">
      ${names.map((name) => html`
        <a href="#tenant/${tenant}/exchanges?group=${name}"
          aria-current=${name === group ? "true" : nothing}>${name}</a>`)}
    </nav>
    ${ui.trouble("routing")}
    <h2>Exchanges of ${group}</h2>
    <p class="faint">The default exchange and five named amq.* always exist.</p>
    ${list(tenant, group, "exchanges", query)}
    <h2>Bindings</h2>
    ${list(tenant, group, "bindings", query)}`;
}

/**
 * @param {string} tenant
 * @param {string} group
 * @param {"exchanges" | "bindings"} kind
 * @param {URLSearchParams} query
 */
function list(tenant, group, kind, query) {
  const path = `tenants/${tenant}/groups/${group}`;
  const after = query.get("kind") === kind ? Number(query.get("before")) || 0 : 0;
  const button = (/** @type {Exchange | Binding} */ row) => html`
    <button class="quiet" @click=${remove(path, row)}>${"source" in row ? "Unbind…" : "Delete…"}</button>`;
  const columns = [
    ...(kind === "exchanges" ? EXCHANGES : BINDINGS),
    ...(mayWith("manage", `${group}/*`) ? [["", button]] : []),
  ];
  return ui.loaded(use(`${path}/${kind}?after=${after}`, 5_000), (/** @type {Record<string, unknown>} */ page) => html`
    ${ui.table(columns, page[kind], `No ${kind} were declared. Clients of AMQP 0-9-1 make them.`)}
    ${ui.pages(`tenant/${tenant}/exchanges`, { group, kind }, after, page.next)}`);
}

/**
 * @param {string} path of the group
 * @param {Exchange | Binding} row
 */
function remove(path, row) {
  return ui.act("routing", async () => {
    const question = "source" in row
      ? { title: `Unbind ${row.destination}?`, action: "Unbind", text: `It gets no more messages by this binding.` }
      : { title: `Delete ${row.name}?`, action: "Delete", text: "Its bindings go too. Messages in queues stay." };
    if (!(await ui.confirm({ ...question, typed: undefined }))) return;
    await ("source" in row
      ? call("POST", `${path}/bindings/delete`, row)
      : call("POST", `${path}/exchanges/delete`, { name: row.name }));
    await reload(path);
  });
}
