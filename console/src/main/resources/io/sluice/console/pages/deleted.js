// Deleted tenants in their grace period, and the receipts of purges.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { all, call, mayManageAny, withQuery } from "../api.js";
import { bytes, count, several, time } from "../format.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { expiryChoice } from "./expiry.js";
import { redeploy } from "./redeploy.js";

/**
 * @typedef {{tenant: string, account: string, deleted: string, deletedBy: string, keptUntil: string, purged: string,
 *   guaranteed?: boolean, reason: string, queueCount: number, messages?: number, bytes?: number}} Former
 */
/** @typedef {[string, (row: Former) => unknown, string?]} Column */

const SHOWN = 50;

/** @type {Column[]} */
const COMMON = [
  ["Tenant", (row) => row.tenant],
  ["Queues", (row) => count(row.queueCount), "number wide"],
  ["Messages", (row) => count(row.messages), "number"],
  ["Stored", (row) => (row.bytes === undefined ? "" : bytes(row.bytes)), "number wide"],
  ["Deleted", (row) => `${time(row.deleted)} by ${row.deletedBy}`, "wide"],
];

/** @type {Column[]} */
const KEPT = [...COMMON, ["Kept until", keptUntil], ["", buttons]];

/** @type {Column[]} */
const PURGED = [...COMMON, ["Purged", (row) => time(row.purged)], ["Reason", (row) => row.reason]];

/** @param {string} wanted part of a name */
export function deletedTenants(wanted) {
  /** @type {(title: string, columns: Column[], path: string, field: string) => unknown} */
  const list = (title, columns, path, field) => {
    /** @type {Former[]} */
    const known = use(path, 30_000, () => all(path, field)).data ?? [];
    const rows = known.filter((row) => row.tenant.includes(wanted));
    return rows.length === 0 ? nothing : html`<h2>${title}</h2>${ui.table(columns, rows.slice(0, SHOWN))}
      ${rows.length > SHOWN ? html`<p class="faint">The newest ${SHOWN}. Filter to see others.</p>` : nothing}`;
  };
  return html`${list("Deleted tenants", KEPT, "deleted-tenants", "tenants")} ${ui.trouble("deleted")}
    ${list("Receipts of purges", PURGED, "purge-receipts", "receipts")}`;
}

/** @param {Former} row */
function keptUntil(row) {
  return `${time(row.keptUntil)}, ${row.guaranteed ? "guaranteed" : "if there is room"}`;
}

/** @param {Former} row */
function buttons({ tenant, account }) {
  const undelete = ui.act("deleted", async () => {
    const { view, query } = expiryChoice();
    let name = tenant;
    const enter = (/** @type {{target: HTMLInputElement}} */ event) => (name = event.target.value);
    const text = html`<p>Its API keys and messages are restored. If its name is taken, choose another name.</p>
      <label>Name <input required .value=${tenant} @input=${enter}></label> ${view}`;
    if (!(await ui.confirm({ title: `Undelete ${tenant}?`, action: "Undelete", text, typed: "" }))) return;
    const path = withQuery(`deleted-tenants/${tenant}/undelete`, { account, as: name, ...query });
    const { expiry } = await call("POST", path);
    if (expiry?.expiring) ui.tell(`${several(expiry.expiring, "message")} expired.`, undefined);
    location.hash = `tenant/${name}`;
  });
  const purge = ui.act("deleted", async () => {
    const question = { title: `Purge ${tenant}?`, action: "Purge", text: "This destroys its queues and API keys." };
    await redeploy({ ...question, name: tenant, ask: "name" }, "POST",
      `deleted-tenants/${tenant}/purge?account=${account}`);
  });
  return mayManageAny()
    ? html`<span class="buttons"><button class="quiet" @click=${undelete}>Undelete…</button>
      <button class="quiet" @click=${purge}>Purge…</button></span>`
    : nothing;
}
