// Requests to the API that the page was served with. The credential lives as long as the tab.

const KEY = "sluice.credential";
const BASE = new URL("../v1/", location.href.split("#")[0]);

/** What the server refused, or that it did not answer (status 0). */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail ?? `The server responded with ${status}.`);
    this.status = status;
    this.field = body.field;
  }
}

/** Who is signed in, as the server says: role, tenant, key, permissions. Null before that. */
export let me = null;

/** Whether somebody signed in in this tab; `restore` finds out who. */
export const hasCredential = () => sessionStorage.getItem(KEY) !== null;

export const isOperator = () => me?.role === "operator";

export const isAdmin = () => isOperator() && me.operatorRole === "admin";

/** Whether an operator is signed in whose role may change things. */
export const changesAll = () => isOperator() && !["viewer", "metrics"].includes(me.operatorRole);

/** Whether the signed-in key has a permission such as `manage:keys`, by its own name. The server decides in the end. */
export const may = (permission) => changesAll() || me.permissions.includes(permission);

/** Whether it may do something, such as `manage`, with a queue. @param address GROUP/QUEUE */
export const mayWith = (verb, address) =>
  changesAll() || me.permissions.some((pattern) => matches(pattern, `${verb}:${address}`));

export const mayManageAny = () => changesAll() || me.permissions.some((pattern) => /^manage:.*\//.test(pattern));

function matches(pattern, text) {
  const [first, ...parts] = pattern.split("*");
  if (parts.length === 0) return pattern === text;
  const last = parts.pop();
  let at = first.length;
  for (const part of parts) {
    at = text.indexOf(part, at);
    if (at < 0) return false;
    at += part.length;
  }
  return text.startsWith(first) && text.slice(at).endsWith(last);
}

const basic = (tenant, key) => `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${tenant}:${key}`)))}`;

/** Opens a tenant's view in a new tab. Its key is in no address, and the tab keeps nothing of this one's credential. */
export async function openAs(tenant, makeKey) {
  const tab = open();
  if (!tab) throw new Problem(0, { detail: "The browser opened no new tab. Allow pop-ups for this page." });
  try {
    tab.sessionStorage.setItem(KEY, basic(tenant, await makeKey()));
  } catch (problem) {
    tab.close();
    throw problem;
  }
  tab.location = location.href;
  tab.opener = null;
}

/** @param tenant empty for the operator, whose secret is the admin token */
export async function signIn(tenant, secret) {
  sessionStorage.setItem(KEY, tenant ? basic(tenant, secret) : `Bearer ${secret}`);
  try {
    await restore();
  } catch (problem) {
    signOut();
    throw problem;
  }
}

/** Asks the server who the credential of this tab belongs to. */
export async function restore() {
  me = await get("session");
}

export function signOut() {
  sessionStorage.removeItem(KEY);
  retryTokens.clear();
  me = null;
}

/** Whether a tenant's key is signed in, which clients can use too. */
export const hasKey = () => sessionStorage.getItem(KEY)?.startsWith("Basic ") ?? false;

/** Publishes, receives or settles with the given key, or else with the one that is signed in. */
export async function callAsClient({ tenant, key }, op, body) {
  const response = await fetch(new URL(`../messages/${op}`, BASE), {
    method: "POST",
    headers: { Authorization: key ? basic(tenant, key) : sessionStorage.getItem(KEY) },
    body: JSON.stringify(body),
  }).catch(() => undefined);
  const answer = await response?.json().catch(() => undefined);
  if (!answer) throw new Problem(0, { detail: "No response. Test messages need the clients' HTTP port." });
  if (!response.ok) throw new Problem(response.status, answer);
  return answer;
}

/** The retry tokens of requests that generate a secret and whose outcome is unknown, by request. */
const retryTokens = new Map();

const requestKey = (path, body) => JSON.stringify([path.split("?")[0], body]);

/** Whether this request was sent before, and may have taken effect. */
export const isUnanswered = (path, body) => retryTokens.has(requestKey(path, body));

function generatesSecret(method, path, body) {
  return method === "POST"
    ? /^(operators|tenants\/[^/]+\/keys)(\/[^/]+\/rotate)?$/.test(path)
    : method === "PUT" && body?.keys?.length > 0 && !path.includes("dryRun=true");
}

/**
 * A request that generates a secret keeps its retry token until it succeeds, so that a repetition shows that secret.
 * @returns the JSON of the answer; throws a Problem
 */
export async function call(method, path, body) {
  if (!generatesSecret(method, path, body)) return send(method, path, body, {});
  const key = requestKey(path, body);
  const token = retryTokens.get(key)
    ?? Array.from(crypto.getRandomValues(new Uint8Array(20)), (byte) => byte.toString(16).padStart(2, "0")).join("");
  try {
    const answer = await send(method, path, body, { "Sluice-Retry-Token": token });
    retryTokens.delete(key);
    return answer;
  } catch (problem) {
    if (![0, 502, 503, 504].includes(problem.status)) throw problem;
    retryTokens.set(key, token);
    throw new Problem(problem.status, {
      detail: "The change was not confirmed, but may have been made. To get its secret, do the same again "
        + "without reloading this page.",
    });
  }
}

async function send(method, path, body, headers) {
  let response;
  let text;
  try {
    response = await fetch(new URL(path, BASE), {
      method,
      headers: {
        ...headers,
        ...(hasCredential() && path !== "sign-in" ? { Authorization: sessionStorage.getItem(KEY) } : {}),
        ...(body === undefined ? {} : { "Content-Type": "application/json" }),
      },
      body: body === undefined ? undefined : JSON.stringify(body),
    });
    text = await response.text();
  } catch {
    throw new Problem(0, { detail: "The node does not respond." });
  }
  const answer = await new Response(text).json().catch(() => ({}));
  if (!response.ok) throw new Problem(response.status, answer);
  return answer;
}

/**
 * Downloads a file, or uploads one.
 * @param {string} path
 * @param {Blob} [body]
 * @returns {Promise<Response>} throws a Problem
 */
export async function transfer(path, body) {
  const response = await fetch(new URL(path, BASE), {
    method: body ? "POST" : "GET",
    headers: { Authorization: sessionStorage.getItem(KEY) },
    body,
  }).catch(() => undefined);
  if (!response) throw new Problem(0, { detail: "The node does not respond." });
  if (!response.ok) throw new Problem(response.status, await response.json().catch(() => ({})));
  return response;
}

export const get = (path) => call("GET", path);

/** @returns the answer as a Blob; throws a Problem */
export async function file(path) {
  const headers = { Authorization: sessionStorage.getItem(KEY) };
  const response = await fetch(new URL(path, BASE), { headers }).catch(() => undefined);
  if (!response) throw new Problem(0, { detail: "The node does not respond." });
  if (!response.ok) throw new Problem(response.status, await response.json().catch(() => ({})));
  return response.blob();
}

/** Adds parameters to a path, which may have some. */
export const withQuery = (path, more) => `${path}${path.includes("?") ? "&" : "?"}${new URLSearchParams(more)}`;

/** All pages of a list. @param seen is given each page */
export async function all(path, field, seen = (page) => page) {
  const items = [];
  let after = null;
  do {
    const page = await get(withQuery(path, after === null ? { limit: 1000 } : { limit: 1000, after }));
    items.push(...page[field]);
    seen(page);
    after = page.next;
  } while (after !== null);
  return items;
}
