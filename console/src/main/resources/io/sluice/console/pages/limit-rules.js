// The limits of a tenant's groups, queues and keys, and its observed and temporary limits.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { call, isOperator, may, mayWith } from "../api.js";
import { limit as shown, time, ZONE } from "../format.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { givenNames } from "./names.js";

/**
 * @typedef {{scope: string, limit: string, value: unknown, observe?: boolean, until?: string, byTenant?: boolean,
 *   dormant?: boolean}} Rule
 * @typedef {{tenant: string, limitRules?: Rule[], keys: {name: string}[],
 *   groups: {name: string, queues: {name: string}[]}[]}} Tenant
 */

const FORM = "limit rules";

/**
 * Whether a temporary rule takes the place of one of the tenant's own limits.
 *
 * @param {Tenant} tenant
 * @param {string} limit
 */
export const overrides = (tenant, limit) =>
  tenant.limitRules?.some((rule) => rule.scope === "tenant" && rule.limit === limit && !rule.observe);

/**
 * @param {Tenant} tenant
 * @param {string[]} limits the names of all limits
 */
export function limitRules(tenant, limits) {
  /** @type {[string, (rule: Rule) => unknown][]} */
  const columns = [
    ["Rule", (rule) => html`<strong>${givenNames(tenant.tenant, rule.scope).replace(":", " ")}</strong>
      <div>${rule.limit}: ${shown(rule.limit, rule.value)}${rule.observe ? ", observed" : ""}</div>
      ${rule.until ? html`<div class="faint">until ${time(rule.until)}</div>` : nothing}
      ${rule.dormant ? html`<div class="faint">dormant until that name is used again</div>` : nothing}
      ${exceeded(tenant.tenant, rule)}`],
    ["Change", (rule) => {
      if (!rule.byTenant && !isOperator()) return "by the operator";
      return mayChange(rule.scope) ? removal(tenant.tenant, rule) : nothing;
    }],
  ];
  return html`<h2>Limit rules</h2>
    <p class="faint">A rule limits a group, queue or API key. An observed rule only reports what it would have done.
      A rule with an end time overrides the permanent limit until then.</p>
    ${ui.table(columns, tenant.limitRules ?? [], "There are no rules.")}
    ${form(tenant, limits)} ${ui.trouble(FORM)}`;
}

/** @param {string} scope */
function mayChange(scope) {
  const [kind, name] = scope.split(":");
  if (kind === "tenant") return isOperator() && may("manage:keys");
  return kind === "key" ? may("manage:keys") : mayWith("manage", kind === "group" ? `${name}/*` : name);
}

/**
 * @param {string} tenant
 * @param {Rule} rule
 */
function exceeded(tenant, rule) {
  const kind = rule.observe ? "limit-observed" : "rate-reached";
  /** @type {{subject: string, until: string}[]} */
  const events = use(`tenants/${tenant}/events?kind=${kind}`, 5_000).data?.events ?? [];
  const event = events.find(({ subject }) => subject === `${rule.scope} ${rule.limit}`);
  return event ? html`<div class="warn">${rule.observe ? "exceeded" : "reached"} ${time(event.until)}</div>` : nothing;
}

/**
 * @param {string} tenant
 * @param {Rule} rule
 */
function removal(tenant, rule) {
  const remove = ui.act(FORM, async () => {
    await send(tenant, { ...rule, value: null });
    ui.tell("The rule is removed.", () => send(tenant, rule).catch((problem) => ui.tell(problem.message)));
  });
  return html`<button class="quiet" @click=${remove}>Remove</button>`;
}

/**
 * @param {Tenant} tenant
 * @param {string[]} limits
 */
function form({ tenant, groups, keys }, limits) {
  const scopes = [
    ...groups.flatMap(({ name, queues }) => [`group:${name}`, ...queues.map((one) => `queue:${name}/${one.name}`)]),
    ...keys.map(({ name }) => `key:${name}`),
    "tenant",
  ].filter(mayChange);
  if (scopes.length === 0) return nothing;
  const offered = limits.filter((limit) => isOperator() || /^(publish|deliver)\./.test(limit));
  const submit = ui.act(FORM, (/** @type {Record<string, string>} */ { scope, limit, amount, mode, until }) => {
    const [rate, burst] = amount.split(":").map(Number);
    const value = amount === "unlimited" ? amount : burst === undefined ? rate : { rate, burst };
    const end = until ? new Date(until).toISOString() : undefined;
    return send(tenant, { scope, limit, value, observe: mode === "observe", until: end });
  });
  return html`<h2>Set a rule</h2><form class="row" @submit=${submit}>
    <label>Scope <select name="scope">${scopes.map((scope) => html`
      <option value=${scope}>${givenNames(tenant, scope)}</option>`)}</select></label>
    <label>Limit <select name="limit">${offered.map((limit) => html`<option>${limit}</option>`)}</select></label>
    <label>Amount <input name="amount" size="12" required pattern="[0-9]{1,16}(:[0-9]{1,16})?|unlimited"
      placeholder="100 or 100:500" title="a number, RATE:BURST, or unlimited"></label>
    <label>Mode <select name="mode"><option>enforce</option><option>observe</option></select></label>
    <label>Until (optional, in ${ZONE})
      <input name="until" type="datetime-local" max="9999-12-31T00:00"></label>
    <button ?disabled=${ui.busy(FORM)}>Set rule</button>
  </form>`;
}

/**
 * @param {string} tenant
 * @param {Rule} rule
 */
async function send(tenant, rule) {
  await call("PATCH", `tenants/${tenant}/limit-rules`, { limitRules: [rule] });
  await reload(`tenants/${tenant}`);
}
