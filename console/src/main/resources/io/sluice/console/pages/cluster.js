// Nodes and shards: who leads, who is behind, what can be done about it.

import { html, nothing } from "../lit-html.js";
import { call, isAdmin } from "../api.js";
import { bytes, count, duration, percent } from "../format.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { encryption } from "./encryption.js";
import { backup } from "./backup.js";
import { formatVersion } from "./format-version.js";
import { heapOfNodes } from "./heap.js";
import { redeploy } from "./redeploy.js";

const TERMS = [
  ["Node", "One Sluice process with its data directory."],
  ["Shard", "A replicated log with the messages of many queue groups. The control shard stores tenants and API keys."],
  ["Replica", "One node's copy of a shard. The leader orders the writes, and a majority of the voters confirms them."],
  ["Role", "Which groups a shard accepts. general: new tenants. keep: groups with a stream. dedicated: one tenant's. "
    + "spare: none."],
  ["Busy", "The share of time in which new messages wait for earlier writes."],
  ["Entries behind", "Writes of the leader that this replica has not applied yet."],
  ["Append p99", "99 % of the recent writes to the node's slowest log took at most this long."],
  ["Heap", "The memory of a node's Java process."],
  ["Format version", "Determines what nodes store and send to each other. It rises when all nodes allow it, "
    + "and never falls."],
];

export function cluster() {
  return html`<div class="title"><h1>Cluster</h1></div>
    ${formatVersion()}
    <details class="aside"><summary>What the terms mean</summary>
      <dl class="pairs terms">${TERMS.map(([term, text]) => html`<dt>${term}</dt><dd>${text}</dd>`)}</dl></details>
    ${ui.loaded(use("cluster", 2_000), (data) => html`
      ${data.timeProvisional
        ? html`<p class="warn" role="status">The nodes' clocks disagree, so the cluster's time is provisional. Scheduled
            messages may be late. The time follows the earlier clock, which may be the wrong one, so compare each clock
            with one that you trust. Correct the wrong clock, or start the missing nodes.</p>`
        : nothing}
      ${nodes(data)} <h2>Shards</h2> ${shards(data)}
      ${data.changing.length > 0
        ? html`<p role="status">Being moved to other nodes: ${data.changing.join(", ")}.</p>`
        : nothing}`)}
    <p class="faint">
      To add a node, start it with this cluster's configuration and call <code>./sluice node add</code>.
    </p>
    ${heapOfNodes()}
    ${backup()}
    ${encryption()}`;
}

function nodes({ nodes: all, leaving }) {
  const columns = [
    ["Node", (node) => node.id],
    ["State", (node) => state(node, leaving)],
    ["Release", (node) => node.version ?? "–"],
    ["Free disk", (node) => bytes(node.freeDiskBytes), "number"],
    ["Heap", (node) => (node.heapBytes ? `${bytes(node.heapBytes)} of ${bytes(node.maxHeapBytes)}` : "–"),
      "number wide"],
    ["Append p99", (node) => duration(node.appendP99Ms), "number wide"],
    ["Clients (TCP)", (node) => node.tcp || "accepts none", "wide"],
    ["HTTP", (node) => node.http, "wide"],
    ["", ({ id }) => (all.length > 3 && isAdmin()
      ? html`<button class="quiet" @click=${remove(id)}>Remove…</button>`
      : nothing)],
  ];
  return html`${ui.trouble("nodes")} ${ui.table(columns, all)}`;
}

function state(node, leaving) {
  if (node.id === leaving) return html`<span class="warn">is being removed</span>`;
  if (node.ailments?.length) {
    return html`<strong class="bad">unhealthy</strong>${node.ailments.map((why) => html`<div>${why}</div>`)}`;
  }
  if (Math.abs(node.clockOffsetMs ?? 0) >= 60_000) {
    return html`up<div class="warn">its clock is ${duration(Math.abs(node.clockOffsetMs))}
      ${node.clockOffsetMs > 0 ? "ahead of" : "behind"} the cluster's time</div>`;
  }
  return node.alive ? "up" : html`<strong class="bad">does not respond</strong>`;
}

function remove(node) {
  return ui.act("nodes", async () => {
    const sure = await ui.confirm({
      title: `Remove ${node} permanently?`, action: "Remove",
      text: "Its data is first replicated to the other nodes. Its clients fail over automatically.",
    });
    if (!sure) return;
    await call("DELETE", `cluster/nodes/${node}`);
    await reload("cluster");
  });
}

function shards({ nodes: all, shards: logs }) {
  const columns = [
    ["Shard", (shard) => shard.name],
    ["Role", shardRole],
    ...all.map((node) => [node.id, (shard) => replica(shard, node), "wide"]),
    ["Replicas", (shard) => all.filter(({ id }) => shard.replicas.some(({ node }) => node === id))
      .map((node) => html`<div>${node.id}&nbsp;${replica(shard, node)}</div>`), "narrow"],
    ["Busy", ({ busy }) => (busy === null ? "–" : percent(busy)), "number"],
    ["On disk", (shard) => bytes(shard.diskBytes), "number"],
  ];
  return html`${ui.trouble("role")} ${ui.table(columns, logs)}
    <p class="faint">● leads, ○ votes, ◌ follows without a vote.</p>`;
}

function shardRole({ name, role: now, tenant }) {
  if (!now) return nothing;
  if (tenant) return html`dedicated to <a href="#tenant/${tenant}/shards">${tenant}</a>`;
  if (!isAdmin()) return now;
  const change = (role) => ui.act("role", () => redeploy(
    { title: `Give ${name} the role ${role}?`, action: "Change" },
    "POST", "cluster/roles", { shard: Number(name.match(/\d+$/)), role }));
  return html`${now} ${["general", "keep", "spare"].filter((role) => role !== now).map((role) => html`
    <button class="quiet" @click=${change(role)}>To ${role}…</button>`)}`;
}

function replica(shard, { id: node, alive }) {
  const held = shard.replicas.find((one) => one.node === node);
  if (!held) return nothing;
  if (!alive) return html`<span class="bad">down</span>`;
  const follower = held.role === "voter" ? ["○", "votes"] : ["◌", "follows"];
  const [sign, role] = shard.leader === node ? ["●", "leads"] : follower;
  return html`<span title=${role} aria-label=${role}>${sign}</span>
    ${held.lagEntries > 100 ? html`<span class="warn">${count(held.lagEntries)} entries behind</span>` : nothing}`;
}
