// A new tenant in one form. What would be made is shown while one types.

import { html, nothing } from "../lit-html.js";
import { call, changesAll, isUnanswered, me, Problem } from "../api.js";
import { use } from "../store.js";
import * as ui from "../ui.js";
import { secret } from "./secret.js";

const PAUSE_MS = 300;

const draft = {
  name: "", plan: "standard", queues: "orders/created", dead: true, key: "app", publish: true, consume: true,
  manage: false, owner: "", contact: "",
};
let preview;
let problem;
let made;
let timer;

export function onboarding() {
  if (!changesAll()) return html`<p class="empty">Creating a tenant needs the role operator.</p>`;
  if (made?.by === me) return created(made);
  const plans = use("plans?limit=1000");
  const submit = ui.act("new tenant", async () => {
    const path = `tenants/${encodeURIComponent(draft.name)}`;
    // The same request would change the plan, queues and keys of a tenant that exists.
    if (!isUnanswered(path, body()) && !(await call("PUT", `${path}?dryRun=true`, body())).created) {
      const lost = "If you lack the secret of its API key, open the tenant and give that key a new secret.";
      throw new Problem(409, { detail: `${draft.name} exists already. Choose another name. ${lost}` });
    }
    const answer = await call("PUT", path, body());
    made = { by: me, tenant: answer, name: draft.key, key: answer.keys.find((key) => key.name === draft.key)?.key };
  });
  return html`<div class="title"><h1>New tenant</h1></div>
    <div class="columns">
      <form class="stack" @submit=${submit} @input=${changed}>
        <label>Name <input name="name" .value=${draft.name} required autofocus autocomplete="off"></label>${at("name")}
        <label>Owner, for alerts (optional)
          <input name="owner" .value=${draft.owner} maxlength="200" autocomplete="off"></label>${at("owner")}
        <label>Contact (optional)
          <input name="contact" .value=${draft.contact} maxlength="200" autocomplete="off"></label>${at("contact")}
        <fieldset><legend>Plan</legend>
          ${(plans.data?.plans ?? []).map(({ plan }) => html`<label class="choice">
            <input type="radio" name="plan" value=${plan} ?checked=${plan === draft.plan}> ${plan}</label>`)}
        </fieldset>
        <label>Queues as group/queue, one per line
          <textarea name="queues" rows="4" .value=${draft.queues}></textarea></label>${at("groups")}
        <label class="choice">
          <input type="checkbox" name="dead" ?checked=${draft.dead}> with a dead-letter queue each</label>
        <fieldset><legend>API key</legend>
          <label>Name <input name="key" .value=${draft.key} required></label>
          <label class="choice"><input type="checkbox" name="publish" ?checked=${draft.publish}> may publish</label>
          <label class="choice"><input type="checkbox" name="consume" ?checked=${draft.consume}> may consume</label>
          <label class="choice"><input type="checkbox" name="manage" ?checked=${draft.manage}>
            may change queues and send dead letters back</label>
        </fieldset>${at("keys")}
        <p><button class="primary" ?disabled=${ui.busy("new tenant")}>Create tenant</button></p>
        ${ui.trouble("new tenant")}
      </form>
      <aside aria-live="polite">${effect()}</aside>
    </div>`;
}

function created({ tenant, name, key }) {
  const another = () => {
    made = preview = undefined;
    draft.name = draft.owner = draft.contact = "";
    location.hash = `tenant/${tenant.tenant}`;
  };
  return html`<div class="title"><h1>${tenant.tenant} is ready</h1></div>
    ${key ? secret(tenant, { name, key }) : nothing}
    ${!key && tenant.keys.some((each) => each.name === name) ? html`<p class="warn">The API key ${name} existed, so
      its secret is not shown. <a href="#tenant/${tenant.tenant}/keys">Give it a new secret</a>.</p>` : nothing}
    <p><button @click=${another}>I have the API key: open ${tenant.tenant}</button></p>`;
}

function changed(event) {
  const { name, type, checked, value } = event.target;
  draft[name] = type === "checkbox" ? checked : value;
  clearTimeout(timer);
  timer = setTimeout(tryOut, PAUSE_MS, me);
}

/** The operator may have signed out since the last keystroke. */
async function tryOut(operator) {
  if (!draft.name || operator !== me) return;
  try {
    preview = await call("PUT", `tenants/${encodeURIComponent(draft.name)}?dryRun=true`, body());
    problem = undefined;
  } catch (refused) {
    preview = undefined;
    problem = refused;
  }
  ui.refresh();
}

/** The request that creates what is in the form: the same as a script would send. */
function body() {
  const groups = new Map();
  for (const line of draft.queues.split("\n").map((text) => text.trim()).filter(Boolean)) {
    const [group, ...rest] = line.split("/");
    const queue = rest.join("/");
    const queues = groups.get(group) ?? [];
    queues.push(draft.dead ? { name: queue, deadLetterQueue: `${queue}.dead` } : { name: queue });
    if (draft.dead) queues.push({ name: `${queue}.dead` });
    groups.set(group, queues);
  }
  const permissions = ["publish", "consume", "manage"].filter((verb) => draft[verb]).map((verb) => `${verb}:*/*`);
  return {
    plan: draft.plan,
    owner: draft.owner.trim() || undefined,
    contact: draft.contact.trim() || undefined,
    groups: [...groups].map(([name, queues]) => ({ name, queues })),
    keys: permissions.length > 0 ? [{ name: draft.key, permissions }] : [],
  };
}

/** The problem at the field that caused it. */
function at(field) {
  const where = problem?.field || "name";
  const mine = where.startsWith(field) || (field === "name" && !/^(groups|keys|owner|contact)/.test(where));
  return problem && mine ? html`<p class="problem" role="alert">${problem.message}</p>` : nothing;
}

function effect() {
  if (!preview) return html`<p class="faint">A preview of the new tenant appears here.</p>`;
  if (!preview.created) return html`<p class="warn"><a href="#tenant/${draft.name}">${draft.name}</a> exists.</p>`;
  return html`<h2>This would be created</h2>
    <ul>${preview.changes.map((change) => html`<li>${change.op} ${change.what} ${change.to ?? ""}</li>`)}</ul>
    <details><summary>As a request</summary>
      <pre>PUT /v1/tenants/${draft.name}\n${JSON.stringify(body(), null, 2)}</pre>
    </details>`;
}
