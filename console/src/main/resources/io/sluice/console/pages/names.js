// The names that clients gave their queues. Requests and permissions use the valid names that are derived from them.

import { all } from "../api.js";
import { use } from "../store.js";

/** @typedef {{queue: string, alias?: string}} Named */

const DERIVED = /[\w.-]{1,53}\.[0-9a-v]{26}/g;
const EVERY_MS = 30_000;

/** GROUP/QUEUE of a row in a list of queues. @param {Record<string, any>} row */
export const givenAddress = ({ queue, alias }) => (alias ? `${queue.split("/")[0]}/${alias}` : queue);

/** Replaces the derived names in a text. Loads them on demand. @param {string} tenant @param {string} text */
export function givenNames(tenant, text) {
  const path = `tenants/${tenant}/queues?find=.`;
  const load = async () => new Map((await all(path, "queues"))
    .map((/** @type {Named} */ { queue, alias }) => [queue.split("/")[1], alias]));
  return tenant ? text.replace(DERIVED, (name) => use(path, EVERY_MS, load).data?.get(name) ?? name) : text;
}
