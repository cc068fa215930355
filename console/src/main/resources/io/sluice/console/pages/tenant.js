// One tenant: what it does, its queues, limits, keys, and what was changed.

import { html, nothing } from "../lit-html.js";
import { call, changesAll, isOperator, withQuery } from "../api.js";
import { bytes, count, duration, percent, several } from "../format.js";
import { tenantNow } from "../live.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { activity } from "./activity.js";
import { ownConnections } from "./connections.js";
import { consumerGroups } from "./consumer-groups.js";
import { deadLetterQueues } from "./dead-letters.js";
import { latest } from "./events.js";
import { exchanges } from "./exchanges.js";
import { finding } from "./finding.js";
import { ownHistory } from "./history.js";
import { ignoredNotice, ignoredSettings } from "./ignored-settings.js";
import { keys } from "./keys.js";
import { limits } from "./limits.js";
import { ownership } from "./ownership.js";
import { placement } from "./placement.js";
import { sessions } from "./sessions.js";
import { sharing, stalledLinks } from "./sharing.js";
import { transactions } from "./transactions.js";
import { definition } from "./definition.js";
import { queuePage } from "./queue.js";
import { BY_ACTIVITY, queues, queuesOf } from "./queues.js";
import { ownUsage } from "./usage.js";
import { givenAddress } from "./names.js";
import { policies } from "./policies.js";
import { expiryChoice } from "./expiry.js";
import { askFirst } from "./redeploy.js";

const TABS = [
  ["", "Overview"], ["queues", "Queues"], ["exchanges", "Exchanges"], ["policies", "Policies"], ["sharing", "Sharing"],
  ["connections", "Connections"], ["sessions", "Sessions"], ["consumer-groups", "Consumer groups"],
  ["transactions", "Transactions"], ["limits", "Limits"], ["usage", "Usage"], ["keys", "API keys"],
  ["shards", "Shards"], ["definition", "Definition"], ["history", "History"],
];

export function tenant({ path: [name, tab = "", group, queue], query }) {
  const entry = use(`tenants/${name}`, 10_000);
  const { kafka, kafkas } = entry.data?.endpoints ?? {};
  const hidden = { shards: !isOperator(), "consumer-groups": !kafka && !kafkas, transactions: !kafka && !kafkas };
  const tabs = TABS.filter(([key]) => !hidden[key]);
  // Only the overview links to this page, so it has no tab.
  const page = tab === "ignored-settings" || tabs.some(([key]) => key === tab) ? PAGES[tab] : missing;
  return ui.loaded(entry, (data) => html`
    <div class="title">
      <h1>${isOperator() ? html`<a href="#tenants">Tenants</a> › ` : nothing}${name}</h1>
      ${data.suspended ? html`<strong class="bad">suspended</strong>` : nothing}
      <span class="faint">plan ${data.plan}</span>
      ${changesAll() ? actions(data) : nothing}
    </div>
    ${ownership(data)}
    ${ui.trouble("tenant")}
    <nav class="tabs" aria-label="About ${name}">
      ${tabs.map(([key, text]) => html`
        <a href="#tenant/${name}${key && `/${key}`}" aria-current=${key === tab ? "page" : nothing}>${text}</a>`)}
    </nav>
    ${tab === "queues" && queue ? queuePage(data, group, queue, query) : page(data, query)}`);
}

const missing = () => html`<p class="empty">There is no such page.</p>`;

function actions({ tenant: name, suspended, protected: locked }) {
  const connections = row(name).connections;
  const suspend = ui.act("tenant", async () => {
    const sure = await ui.confirm({
      title: `Suspend ${name}?`, action: "Suspend",
      text: `This closes its ${count(connections)} connections and refuses new ones. Its messages stay.`,
    });
    if (sure) await change(name, "suspend");
  });
  const remove = ui.act("tenant", async () => {
    const text = `This deletes its queues and its API keys.
      If disk space or memory is short, the data is erased early, possibly at once. Export any data that you need.`;
    const question = { title: `Delete ${name}?`, action: "Delete", name, ask: "name", text };
    const answer = await askFirst(question, "DELETE", `tenants/${name}`);
    if (!answer) return;
    const { warning } = answer;
    if (warning) await ui.confirm({ title: `Deleted ${name}`, text: `Warning: ${warning}.` });
    location.hash = "tenants";
  });
  const protect = ui.act("tenant", async () => {
    await call("PUT", `tenants/${name}/protection`, { protected: !locked });
    await reload(`tenants/${name}`);
  });
  return html`<span class="buttons end">
    ${suspended
      ? html`<button @click=${ui.act("tenant", () => resume(name))}>Resume…</button>`
      : html`<button @click=${suspend}>Suspend…</button>`}
    <button @click=${protect}>${locked ? "Allow deletion" : "Protect"}</button>
    <button ?disabled=${locked} @click=${remove}>Delete tenant…</button>
  </span>`;
}

async function resume(name) {
  // Older formats have no report, and no hold.
  const report = await call("GET", `tenants/${name}/expiry`).catch((problem) => {
    if (problem.status !== 409) throw problem;
  });
  const { view: text, query } = expiryChoice(report?.complete ? report : undefined);
  if (report && !(await ui.confirm({ title: `Resume ${name}?`, action: "Resume", text }))) return;
  await change(name, withQuery("resume", query));
}

async function change(name, action) {
  await call("POST", `tenants/${name}/${action}`);
  await reload(`tenants/${name}`);
}

const PAGES = {
  usage: ownUsage,
  definition,
  exchanges,
  policies,
  sharing,
  "consumer-groups": consumerGroups,
  transactions,
  "ignored-settings": ignoredSettings,
  "": overview, queues, connections: ownConnections, sessions, limits, keys, shards: placement, history: ownHistory,
};

const row = (name) => tenantNow(name).tenant;

function overview({ tenant: name, groups }) {
  const { tenant: now, finding: found } = tenantNow(name);
  const warnings = [troubled({ tenant: name, groups }), stalledLinks(name)];
  // That the tenant is not throttled stays true, but must not look as if all were well.
  const isOvershadowed = found?.severity === "fine" && warnings.some((warning) => warning !== nothing);
  const shown = isOvershadowed ? { ...found, severity: "neutral" } : found;
  return html`${shown ? finding(shown, true) : nothing} ${warnings} ${ignoredNotice(name)}
    <dl class="figures">
      <div><dt>Published</dt><dd>${count(now.published ?? 0)}/s</dd></div>
      <div><dt>Delivered</dt><dd>${count(now.delivered ?? 0)}/s</dd></div>
      <div><dt>Throttled</dt><dd class=${now.heldBack > 0.05 ? "warn" : ""}>${percent(now.heldBack ?? 0)}</dd></div>
      <div><dt>Waiting</dt><dd>${count(now.waiting ?? 0)}</dd></div>
      <div><dt>Unacked</dt><dd>${count(now.unacked ?? 0)}</dd></div>
      <div><dt>Stored</dt><dd>${bytes(now.storageBytes ?? 0)}</dd></div>
      <div><dt>Connections</dt><dd>${count(now.connections ?? 0)}</dd></div>
      <div><dt>Log wait</dt><dd>${duration(now.logWaitMs)}</dd></div>
    </dl>
    ${activity(name)}
    ${latest(`tenants/${name}/events`, `#tenant/${name}/history`)}`;
}

const MAX_TROUBLED = 5;

/** Names the first stuck queues, and the dead-letter queues that have messages. */
function troubled(data) {
  const { tenant: name, groups } = data;
  const dead = deadLetterQueues(groups);
  const found = (queuesOf(data, 10_000).data?.rows ?? [])
    .filter((one) => one.activity === "stuck" || (one.depth > 0 && dead.has(one.queue)))
    .sort(BY_ACTIVITY);
  if (found.length === 0) return nothing;
  const problem = ({ queue, activity, stopped, depth, waiting = 0, unacked = 0, consumers }) => {
    if (stopped) return "has stopped after an error";
    if (activity !== "stuck" && dead.has(queue)) return `has ${several(depth, "failed message")}`;
    return `is stuck with ${several(waiting + unacked, "message")}${consumers === 0 ? " and no consumer" : ""}`;
  };
  return html`<section class="finding warning">${found.slice(0, MAX_TROUBLED).map((row) => html`
    <div><a href="#tenant/${name}/queues/${row.queue}">${givenAddress(row)}</a> ${problem(row)}.</div>`)}
    ${found.length > MAX_TROUBLED
      ? html`<div><a href="#tenant/${name}/queues">${several(found.length - MAX_TROUBLED, "more queue")}</a></div>`
      : nothing}
  </section>`;
}
