// Who is connected: what each client does, and what holds it back.

import { html, nothing } from "../lit-html.js";
import { call, may } from "../api.js";
import { count, time } from "../format.js";
import { live } from "../live.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { givenNames } from "./names.js";

const PROTOCOLS = {
  tcp: "binary",
  ws: "binary over WebSocket",
  "ws-json": "JSON over WebSocket",
  eventbus: "event-bus bridge",
};

const REASONS = {
  acks: "the client does not ack, and its consumers have reached their prefetch",
  reading: "the client does not read from its connection",
  memory: "the node is short of memory for clients",
};

/** Clients of all tenants. */
export function connections({ query }) {
  const all = live.now?.total.connections;
  return html`<div class="title"><h1>Connections</h1>
      <span class="faint">${all === undefined ? nothing : `${count(all)} clients on all nodes`}</span></div>
    ${list("connections", "connections", query, [
      ["Tenant", ({ tenant }) => html`<a href="#tenant/${tenant}/connections">${tenant}</a>`],
    ])}`;
}

/** Clients of one tenant. */
export const ownConnections = ({ tenant }, query) =>
  list(`tenant/${tenant}/connections`, `tenants/${tenant}/connections`, query, []);

function list(page, path, query, whose) {
  const find = query.get("find") ?? "";
  const before = query.get("before");
  const chosen = query.get("oldSecret") === "true" ? { find, oldSecret: true } : { find };
  const wanted = new URLSearchParams(before ? { ...chosen, before } : chosen);
  const columns = [
    ["Client", client],
    ...whose,
    ["API key", usedKey, "wide"],
    ["Connected", ({ since }) => html`<time datetime=${since} title=${since}>${time(since)}</time>`, "wide"],
    ["Published/s", ({ published }) => count(published), "number wide"],
    ["Delivered/s", ({ delivered }) => count(delivered), "number wide"],
    ["Consumes", consumed, "wide"],
    ["Throttled", heldBack],
    ...(may("manage:keys") ? [["", (row) => html`<button class="quiet" @click=${close(row)}>Close…</button>`]] : []),
  ];
  const empty = find
    ? `No client matches “${find}”.`
    : chosen.oldSecret ? "No client uses an old secret." : html`No client is connected. A client needs the tenant's name
        and an API key. Try <code>./sluice consume GROUP/QUEUE --tenant NAME --key KEY</code>.`;
  return html`${ui.filter(page, query, "Find a name, API key, address or queue")}
    ${ui.trouble("connection")}
    ${ui.loaded(use(`${path}?${wanted}`, 3_000), (data) => html`
      ${data.silent.map((node) => html`<p class="warn">${node} did not respond, so its clients are missing here.</p>`)}
      ${rotation(page, chosen, data.connections)}
      ${ui.table(columns, data.connections, empty)}
      ${ui.pages(page, chosen, before, data.next)}`)}`;
}

function usedKey({ key, oldSecret }) {
  if (oldSecret === undefined) return key;
  return html`${key}<br><span class=${oldSecret ? "warn" : "faint"}>${oldSecret ? "old" : "new"} secret</span>`;
}

function rotation(page, chosen, rows) {
  if (chosen.oldSecret) return html`<p>Only clients that use an old secret. <a href="#${page}">Show all</a></p>`;
  return rows.some((row) => "oldSecret" in row)
    ? html`<p><a href="#${page}?oldSecret=true">Show the clients with an old secret</a></p>`
    : nothing;
}

function client({ client: name, address, protocol, node }) {
  return html`${name || "unnamed"}<br>
    <span class="faint">${address}<span class="wide">, ${PROTOCOLS[protocol] ?? protocol}, at ${node}</span></span>`;
}

function consumed({ tenant, consumers, consumerCount, producerCount }) {
  const more = consumerCount - consumers.length;
  return html`<ul class="plain">
    ${consumers.map(({ queue, unacked, prefetch, priority, timedOut }) => html`
      <li>${givenNames(tenant, queue)}
        <span class="faint">${count(unacked)} of ${count(prefetch)} unacked${timedOut ? ", timed out" : ""}</span>
        ${priority ? html`<span class="faint">at priority ${priority}</span>` : nothing}</li>`)}
    ${more > 0 ? html`<li class="faint">and ${count(more)} more</li>` : nothing}
    ${consumerCount > 0
      ? nothing
      : html`<li class="faint">${producerCount > 0 ? "nothing, it publishes" : "nothing"}</li>`}
  </ul>`;
}

function heldBack({ heldBy }) {
  if (heldBy.length === 0) return html`<span class="faint">no</span>`;
  return heldBy.map((reason) => html`<div class="warn">${REASONS[reason] ?? `its tenant has reached ${reason}`}</div>`);
}

function close({ id, tenant, client: name, address }) {
  return ui.act("connection", async () => {
    const sure = await ui.confirm({
      title: `Close the connection of ${name || address}?`, action: "Close it",
      text: `The client's unacked messages are requeued at once. Most clients reconnect automatically.
        To keep this client out, revoke its API key.`,
    });
    if (!sure) return;
    await call("DELETE", `tenants/${tenant}/connections/${id}`);
    await Promise.all([reload("connections"), reload(`tenants/${tenant}/connections`)]);
  });
}
