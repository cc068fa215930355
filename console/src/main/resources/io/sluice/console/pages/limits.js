// The limits of a tenant, changed while one watches what that does.

import { html, nothing } from "../lit-html.js";
import { call, changesAll } from "../api.js";
import { bar } from "../charts.js";
import { limit as shown, percent } from "../format.js";
import { tenantNow } from "../live.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { activity } from "./activity.js";
import { heapOfTenant } from "./heap.js";
import { limitRules, overrides } from "./limit-rules.js";

/** Which figure of the live sample a rate limits. */
const FIGURES = {
  "publish.messagesPerSecond": "published", "publish.bytesPerSecond": "bytesIn",
  "deliver.messagesPerSecond": "delivered", "deliver.bytesPerSecond": "bytesOut",
};

const marks = new Map();

export function limits(tenant) {
  const { tenant: name, limits: own, effectiveLimits: effective, plan, weight } = tenant;
  const lasting = (limit) => (limit in own ? "this tenant" : `plan ${plan}`);
  const usage = use(`tenants/${name}/usage`, 2_000);
  const now = tenantNow(name).tenant;
  const columns = [
    ["Limit", ([limit]) => limit],
    ["Value", ([limit]) => shown(limit, effective[limit])],
    ["From", ([limit]) => (overrides(tenant, limit) ? "a temporary rule" : lasting(limit)), "wide"],
    ["In use", ([limit, figures]) => inUse(limit, figures, effective[limit], now)],
    ...(changesAll() ? [["Change", ([limit]) => edit(name, limit, own, effective)]] : []),
  ];
  return html`${activity(name, marks.get(name))}
    <div class="limits">${ui.loaded(usage, (data) => ui.table(columns, Object.entries(data.usage)))}</div>
    ${changesAll()
      ? html`<p class="faint">A number, or <code>unlimited</code>. Leave it empty for the value of the plan. Changes
          apply at once, also to connected clients.</p>${planAndWeight(name, plan, weight)}`
      : nothing}
    ${compression(tenant)}
    ${limitRules(tenant, Object.keys(usage.data?.usage ?? {}))}
    ${heapOfTenant(usage.data?.heap)}`;
}

function planAndWeight(tenant, plan, weight) {
  const submit = ui.act("plan and weight", async (form) => {
    await call("PATCH", `tenants/${tenant}`, { plan: form.plan, weight: Number(form.weight) });
    await reload(`tenants/${tenant}`);
    ui.tell(`${tenant} has plan ${form.plan} and weight ${form.weight}.`);
  });
  return ui.loaded(use("plans?limit=1000"), ({ plans }) => html`<h2>Plan and weight</h2>
    <form class="row" @submit=${submit}>
      <label>Plan <select name="plan">
        ${plans.map((one) => html`<option .selected=${one.plan === plan}>${one.plan}</option>`)}</select></label>
      <label>Weight <input name="weight" type="number" min="1" max="100" value=${weight} required></label>
      <button ?disabled=${ui.busy("plan and weight")}>Change</button>
    </form>${ui.trouble("plan and weight")}
    <p class="faint">While a log is busy, tenants share it in proportion to their weights.</p>`);
}

function compression({ tenant, plan, compression: own = "", effectiveCompression: effective = "none" }) {
  const submit = ui.act("compression", async (form) => {
    await call("PATCH", `tenants/${tenant}`, { compression: form.compression || null });
    await reload(`tenants/${tenant}`);
    ui.tell(`The compression of ${tenant} is changed for new messages.`);
  });
  const choices = [["", `as in plan ${plan}`], ["zstd", "zstd"], ["none", "none"]];
  return html`<h2>Compression</h2>
    <p>New messages are stored ${effective === "none" ? "without compression" : `compressed with ${effective}`}.</p>
    ${changesAll()
      ? html`<form class="row" @submit=${submit}>
          <label>Compression <select name="compression">${choices.map(([value, text]) =>
            html`<option value=${value} .selected=${value === own}>${text}</option>`)}</select></label>
          <button ?disabled=${ui.busy("compression")}>Set compression</button>
        </form>${ui.trouble("compression")}`
      : nothing}`;
}

function inUse(limit, { used, tokensLeft }, value, now) {
  const most = typeof value === "object" ? value.rate : value;
  const figure = used ?? now[FIGURES[limit]];
  const held = now.limits?.[limit];
  const debt = -tokensLeft / most;
  return html`
    ${figure === undefined ? nothing : part(figure, most, shown(limit, figure))}
    ${held > 0.01 ? html`<span class="warn">throttled ${percent(held)} of the time</span>` : nothing}
    ${debt > 0.1 ? html`<span class="faint">over the limit by ${debt.toFixed(1)} s</span>` : nothing}`;
}

const part = (figure, most, text) => (typeof most === "number" && most > 0 ? bar(figure / most, text) : text);

function edit(tenant, limit, own, effective) {
  const form = `limit ${tenant} ${limit}`;
  const submit = ui.act(form, async ({ value }, element) => {
    const change = `${limit}: ${shown(limit, effective[limit])} → ${value.trim() || "plan"}`;
    await apply(tenant, limit, parse(value), own[limit] ?? null, change);
    element.reset();
  });
  return html`<form class="inline" @submit=${submit}>
    <input name="value" size="12" aria-label="New value of ${limit}" placeholder="new value">
    <button ?disabled=${ui.busy(form)}>Apply</button>
  </form>${ui.trouble(form)}`;
}

/** What is no number goes to the server as it is, whose answer says what is possible. */
function parse(text) {
  const value = text.trim().replaceAll(/[,_ ]/g, "");
  return value === "" ? null : /^\d+$/.test(value) ? Number(value) : value;
}

async function apply(tenant, limit, value, before, text) {
  await call("PATCH", `tenants/${tenant}`, { limits: { [limit]: value } });
  marks.set(tenant, [...(marks.get(tenant) ?? []), { time: Date.now() / 1000, text: text.split(": ")[1] }]);
  await reload(`tenants/${tenant}`);
  const undo = () => apply(tenant, limit, before, value, `${limit}: back to the previous value`);
  ui.tell(text, () => undo().catch((problem) => ui.tell(problem.message)));
}
