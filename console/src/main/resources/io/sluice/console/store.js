// What pages show besides the live sample: loaded when first used, and again while it is shown.

import { get } from "./api.js";

const entries = new Map();
let changed = () => {};
let usedNow = new Set();

export function onChange(listener) {
  changed = listener;
}

/**
 * What is at a path of the API.
 *
 * @param {number | ((data: any) => number)} everyMs how often it is loaded again, 0 for never; a function gets the
 *   last data
 * @param load another way to get it than a single request
 * @returns {data, problem}, both undefined at first
 */
export function use(path, everyMs = 0, load = () => get(path)) {
  usedNow.add(path);
  let entry = entries.get(path);
  if (!entry) {
    entry = { data: undefined, problem: undefined, timer: undefined, asked: 0, shown: 0 };
    entries.set(path, entry);
    fetchInto(path, entry, everyMs, load);
  }
  return entry;
}

async function fetchInto(path, entry, everyMs, load) {
  clearTimeout(entry.timer);
  entry.again = () => fetchInto(path, entry, everyMs, load);
  const number = ++entry.asked;
  let answer;
  try {
    answer = { data: document.hidden && entry.data ? entry.data : await load(), problem: undefined };
  } catch (problem) {
    answer = { problem };
  }
  // The answer to a later request came first.
  if (number < entry.shown) return;
  Object.assign(entry, answer, { shown: number });
  if (entries.get(path) !== entry) return;
  clearTimeout(entry.timer);
  const pauseMs = typeof everyMs === "function" ? everyMs(entry.data) : everyMs;
  if (pauseMs > 0) entry.timer = setTimeout(entry.again, pauseMs);
  changed();
}

/** Loads again what begins with the path: something was changed. */
export function reload(prefix = "") {
  return Promise.all([...entries].filter(([path]) => path.startsWith(prefix)).map(([, entry]) => entry.again()));
}

/** Called after each rendering: what no page used is forgotten. */
export function sweep() {
  for (const [path, entry] of entries) {
    if (!usedNow.has(path)) {
      clearTimeout(entry.timer);
      entries.delete(path);
    }
  }
  usedNow = new Set();
}
