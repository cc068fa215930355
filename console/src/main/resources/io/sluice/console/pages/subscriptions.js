// Subscriptions of a topic: how far each is behind, and what it missed.

import { html, nothing } from "../lit-html.js";
import { all, call, mayWith } from "../api.js";
import { count, duration } from "../format.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";

/** @param definition of the queue */
export function subscriptions(tenant, group, definition) {
  if (!definition || definition.form === "work") return nothing;
  const queue = `tenants/${tenant}/groups/${group}/queues/${definition.name}`;
  const path = `${queue}/subscriptions`;
  const declared = definition.subscriptions ?? {};
  const isStream = definition.form === "stream";
  const columns = [
    ["Subscription", ({ name }) => name],
    ["Filter", ({ filter, where }) => html`<code>${where ? `${filter} where ${where}` : filter}</code>`, "wide"],
    ["Consumers", consumers, "number"],
    ...(isStream ? [["Offset", ({ offset }) => offset, "number"]] : []),
    ["Behind", ({ lag }) => count(lag), "number"],
    ["Oldest", ({ lag, oldestAgeMs }) => (lag ? duration(oldestAgeMs) : "–"), "number"],
    ["Unacked", ({ unacked }) => count(unacked), "number wide"],
    definition.form === "state"
      ? ["Skipped", (one) => count(one.missed), "number"]
      : ["Missed", missed, "number"],
    ...(mayWith("manage", `${group}/${definition.name}`)
      ? [["", (one) => html`${isStream ? seek(queue, one) : nothing} ${actions(queue, one, one.name in declared)}`]]
      : []),
  ];
  return html`${ui.trouble("subscription")}
    ${ui.loaded(use(path, 3_000, () => all(path, "subscriptions")), (rows) =>
      ui.table(columns, rows, "None has a name. Consumers without one get messages only while they are connected."))}`;
}

const consumers = ({ consumers: number, lag }) =>
  number === 0 && lag > 0 ? html`<strong class="warn">none</strong>` : count(number);

const missed = ({ missed: number }) => (number > 0 ? html`<strong class="warn">${count(number)}</strong>` : "–");

function seek(queue, { name }) {
  const ask = ui.act("subscription", async () => {
    let to = "earliest";
    const text = html`<p>It forgets what its consumers have, and reads on from there.</p>
      <label>earliest, latest, an offset, or a time such as 2026-01-31T08:00:00Z
        <input name="to" value=${to} required @input=${(event) => (to = event.target.value.trim())}></label>`;
    if (!(await ui.confirm({ title: `Move ${name}?`, action: "Seek", text }))) return;
    await call("POST", `${queue}/subscriptions/${name}/seek`, { to });
    await reload(queue);
  });
  return html`<button class="quiet" @click=${ask}>Seek…</button>`;
}

/** One that is declared with its topic would come back. */
function actions(queue, { name, lag }, isDeclared) {
  const drop = (method, suffix, action, text) => ui.act("subscription", async () => {
    if (!(await ui.confirm({ title: `${action} ${name}?`, action, typed: name, text }))) return;
    await call(method, `${queue}/subscriptions/${name}${suffix}`);
    await reload(queue);
  });
  const purge = drop("POST", "/purge", "Purge", `${count(lag)} messages are lost to it. Others keep them.`);
  const remove = drop("DELETE", "", "Delete", `Its consumers are closed, and ${count(lag)} messages are lost to it.`);
  return html`<button class="quiet" @click=${purge}>Purge…</button>
    ${isDeclared ? nothing : html`<button class="quiet" @click=${remove}>Delete…</button>`}`;
}
