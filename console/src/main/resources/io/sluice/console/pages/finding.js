// The sentence on top: what matters most now, and where to do something about it.

import { html, nothing } from "../lit-html.js";
import { changesAll, isOperator } from "../api.js";
import { givenNames } from "./names.js";

/** @param part whether the page has a heading of its own */
export function finding(found, part = false) {
  const title = givenNames(found.tenant, found.title);
  return html`<section class="finding ${found.severity}">
    <div aria-live="polite">${part ? html`<h2>${title}</h2>` : html`<h1>${title}</h1>`}
      ${found.detail ? html`<p>${found.detail}</p>` : nothing}</div>
    ${remedies(found)}
  </section>`;
}

function remedies({ kind, tenant, cause }) {
  const links = {
    "tenant-waits": changesAll() && [
      [`#tenant/${cause}/limits`, `Limit ${cause}…`], [`#tenant/${tenant}/shards`, `Move ${tenant} to another shard…`],
      [`#tenant/${tenant}/limits`, `Give ${tenant} more weight…`],
    ],
    "group-quarantined": [[`#tenant/${tenant}/queues`, `Queues of ${tenant}`]],
    "tenant-held-back": [[`#tenant/${tenant}/limits`, `Limits of ${tenant}`]],
    "tenant-refused": [
      [`#tenant/${tenant}/limits`, `Limits of ${tenant}`], [`#tenant/${tenant}/queues`, "Its queues"],
    ],
    "quota-full": [[`#tenant/${tenant}/limits`, `Limits of ${tenant}`], [`#tenant/${tenant}/queues`, "Its queues"]],
    "backlog-grows": [[`#tenant/${tenant}/queues?sort=waiting`, `Backlogs of ${tenant}`]],
    "consumer-hung": [[`#tenant/${tenant}/queues`, `Queues of ${tenant}`]],
    "node-silent": [["#cluster", "Cluster"]],
    "node-unhealthy": [["#cluster", "Cluster"]],
    "shard-without-leader": [["#cluster", "Cluster"]],
    "log-slow": [["#cluster", "Cluster"]],
    "heap-short": [["#cluster", "Heap of the nodes"], [`#tenant/${tenant}/limits`, `Limits of ${tenant}`]],
    "disk-short": [["#cluster", "Cluster"]],
  }[kind] || [];
  const open = links.filter(([href]) => href !== "#cluster" || isOperator());
  if (open.length === 0) return nothing;
  return html`<p class="buttons">${open.map(([href, text]) => html`<a class="button" href=${href}>${text}</a>`)}</p>`;
}
