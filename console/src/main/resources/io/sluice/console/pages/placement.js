// In which shard a tenant's queue groups are, and moving one. For the operator.

import { html, nothing } from "../lit-html.js";
import { call } from "../api.js";
import { live } from "../live.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";

export function placement({ tenant, groups }) {
  const shards = (live.now?.shards ?? []).flatMap(({ name }) => name.match(/\d+$/) ?? []).map(Number);
  const pending = use(`pending?tenant=${tenant}`, 2_000).data?.pending ?? [];
  const columns = [
    ["Queue group", (group) => group.name],
    ["Storage", (group) => storage(tenant, group)],
    ["Shard", (group) => group.shard],
    ["", (group) => move(tenant, group, shards.filter((shard) => shard !== group.shard))],
  ];
  return html`<p class="faint">
      Groups of one shard share its log. <code>./sluice node add-shard</code> makes another shard.</p>
    ${ui.trouble("move")}
    ${pending.map(({ what }) => html`<p role="status">Under way: ${what}</p>`)}
    ${ui.table(columns, groups, "It has no queue group.")}`;
}

function storage(tenant, { name, storage: now }) {
  const other = now === "memory" ? "disk" : "memory";
  const change = ui.act("move", async () => {
    const sure = await ui.confirm({
      title: `Change the storage of ${tenant}/${name} to ${other}?`, action: "Change",
      text: "Its messages and clients stay. A group in memory loses its messages when its shard's leader changes.",
    });
    if (!sure) return;
    await call("PATCH", `tenants/${tenant}/groups/${name}`, { storage: other });
    await reload();
  });
  return html`${now} <button class="quiet" ?disabled=${ui.busy("move")} @click=${change}>To ${other}…</button>`;
}

function move(tenant, { name }, targets) {
  if (targets.length === 0) return nothing;
  const submit = ui.act("move", async ({ shard }) => {
    const sure = await ui.confirm({
      title: `Move ${tenant}/${name} to shard ${shard}?`, action: "Move",
      text: "Its messages are copied while its clients go on. At the end, confirms and deliveries pause for a moment.",
    });
    if (!sure) return;
    const { status } = await call("POST", `tenants/${tenant}/groups/${name}/move`, { shard: Number(shard) });
    await reload();
    ui.tell(`${name} is ${status === "pending" ? "on its way to" : "in"} shard ${shard}.`);
  });
  return html`<form class="inline" @submit=${submit}>
    <select name="shard" aria-label="New shard of ${name}">
      ${targets.map((shard) => html`<option value=${shard}>to shard ${shard}</option>`)}</select>
    <button ?disabled=${ui.busy("move")}>Move…</button>
  </form>`;
}
