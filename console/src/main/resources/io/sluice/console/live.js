// The newest sample, asked for once a second while somebody looks.

import { get, isOperator, me, Problem } from "./api.js";
import { use } from "./store.js";

/** Most tenants in the sample of an operator: the API's default. */
export const LISTED = 50;

const EVERY_MS = 1_000;
const SLOW_MS = 4_000;
/** Ten minutes in the steps of `recent`. */
const SPARK_POINTS = 120;
const SPARK_EVERY_MS = 5_000;

export const live = {
  now: null,
  /** live, paused, or lost */
  state: "live",
  problem: null,
  /** Published a second, by tenant. */
  recent: new Map(),
};

let timer;
let changed = () => {};
let sparkedAt = 0;

export function onChange(listener) {
  changed = listener;
  document.addEventListener("visibilitychange", () => (document.hidden ? clearTimeout(timer) : ask()));
}

export function pause() {
  live.state = live.state === "paused" ? "live" : "paused";
  clearTimeout(timer);
  if (live.state === "live") ask();
  changed();
}

/** Time, finding and figures of one tenant, also if it is not among the listed ones. Empty until they are loaded. */
export function tenantNow(name) {
  if (!isOperator()) return live.now ?? { tenant: {} };
  const path = `tenants/${name}/now`;
  let last;
  const load = async () => (last = live.state === "paused" && last ? last : await get(path));
  return use(path, EVERY_MS, load).data ?? { tenant: {} };
}

/** After a sign-in. */
export function start() {
  Object.assign(live, { now: null, problem: null, state: "live" });
  live.recent.clear();
  ask();
}

export function stop() {
  clearTimeout(timer);
}

async function ask() {
  clearTimeout(timer);
  if (me === null) return;
  try {
    const first = live.now === null || live.state === "lost";
    const now = isOperator()
      ? await get(first ? "now?recent=true" : "now")
      : own(await get(`tenants/${me.tenant}/now`));
    if (live.state === "paused") return;
    remember(now, first);
    live.now = now;
    live.state = "live";
    live.problem = null;
  } catch (problem) {
    if (!(problem instanceof Problem)) throw problem;
    live.problem = problem;
    live.state = "lost";
  }
  changed();
  if (live.problem?.status === 401 || document.hidden) return;
  clearTimeout(timer);
  timer = setTimeout(ask, live.state === "lost" ? SLOW_MS : EVERY_MS);
}

/** A tenant's answer in the form of the operator's: a list of one. */
const own = (now) => ({ ...now, tenants: [now.tenant], tenantCount: 1 });

function remember(now, first) {
  const due = Date.now() - sparkedAt >= SPARK_EVERY_MS;
  if (first || due) sparkedAt = Date.now();
  for (const tenant of now.tenants) {
    if (first) live.recent.set(tenant.tenant, tenant.recent);
    else if (due) {
      const points = live.recent.get(tenant.tenant) ?? [];
      live.recent.set(tenant.tenant, [...points, tenant.published].slice(-SPARK_POINTS));
    }
  }
}
