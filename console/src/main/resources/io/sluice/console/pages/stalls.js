// The stuck queues and the stalled links of all tenants, on the operator's overview.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { count, duration } from "../format.js";
import * as ui from "../ui.js";
import { givenNames } from "./names.js";

/**
 * @typedef {{tenant: string, name: string, ageMs: number, cause?: string, subscription?: string}} Stall
 * @typedef {{count: number, named: Stall[]}} Listing
 */

/** More would push the tenants out of sight. */
const SHOWN_AT_FIRST = 5;

/** @type {Record<string, (age: string) => string>} */
const CAUSES = {
  unattended: (age) => `has no consumer, and its oldest message has waited for ${age}`,
  hung: (age) => `has a consumer that has not acked for ${age}`,
  old: (age) => `has a message that has waited for ${age}`,
};

/** The headings of the lists that are shown in full. @type {Set<string>} */
const expanded = new Set();

/** @param {{stuckQueues?: Listing, stalledLinks?: Listing}} sample */
export function stalls({ stuckQueues, stalledLinks }) {
  const allQueues = html`<a href="#queues?activity=stuck">All stuck queues</a>`;
  return html`${list("Stuck queues", stuckQueues, queue, allQueues)}
    ${list("Stalled links", stalledLinks, link, nothing)}`;
}

/** @param {Stall} stall */
const queue = ({ tenant, name, ageMs, cause = "", subscription }) => html`
  <a href="#tenant/${tenant}/queues/${name}">${tenant}/<bdi>${givenNames(tenant, name)}</bdi></a>${subscription
    ? html`: subscription <bdi>${subscription}</bdi>`
    : nothing} ${CAUSES[cause]?.(duration(ageMs)) ?? "is stuck"}.`;

/** @param {Stall} stall */
const link = ({ tenant, name, ageMs }) => html`
  <a href="#tenant/${tenant}/sharing">The link of ${tenant} from ${name}</a>
  has copied nothing for ${duration(ageMs)}.`;

/**
 * @param {string} heading
 * @param {Listing | undefined} all
 * @param {(stall: Stall) => unknown} row
 * @param {unknown} more
 */
function list(heading, all, row, more) {
  if (!all?.count) return nothing;
  // By name, since the order by age changes with each report of a shard.
  const shown = all.named.slice(0, expanded.has(heading) ? undefined : SHOWN_AT_FIRST)
    .sort((a, b) => `${a.tenant}/${a.name}`.localeCompare(`${b.tenant}/${b.name}`));
  const toggle = () => {
    if (!expanded.delete(heading)) expanded.add(heading);
    ui.refresh();
  };
  const hidden = all.named.length - SHOWN_AT_FIRST;
  return html`<section class="finding warning text stalls" aria-label=${heading}>
    <h2>${heading}: ${all.count > all.named.length ? "about " : ""}${count(all.count)}</h2>
    <ul class="plain">${shown.map((stall) => html`<li>${row(stall)}</li>`)}</ul>
    <div class="buttons">
      ${hidden > 0
        ? html`<button @click=${toggle}>${expanded.has(heading) ? "Show fewer" : `Show ${hidden} more`}</button>`
        : nothing}
      ${more}
    </div>
  </section>`;
}
