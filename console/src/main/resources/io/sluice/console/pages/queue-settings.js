// The options of a queue. Only those that were edited are sent, after a dry run.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
import { mayWith } from "../api.js";
import * as ui from "../ui.js";
import { redeploy } from "./redeploy.js";

const EVERY = "work topic stream state";
const PASSING = "work topic";
const NOT_STATE = "work topic stream";

/** @type {[string, string, number | boolean | string | string[], string][]} name, meaning, blank or choices, forms */
const OPTIONS = [
  ["maxMessages", "Most messages, 0 for any", 0, EVERY],
  ["maxBytes", "Most bytes, 0 for any", 0, EVERY],
  ["overflow", "When it is full", ["reject", "drop-oldest", "dead-letter"], PASSING],
  ["bounds", "Messages that count", ["all", "ready"], "work"],
  ["maxAgeMs", "Retention, 0 for ever", 0, "stream"],
  ["ttlMs", "Time to live, 0 for ever", 0, PASSING],
  ["ttlRule", "If a message has its own", ["own", "least"], "work"],
  ["delayMs", "Delay of new messages", 0, PASSING],
  ["ackTimeoutMs", "Time for an ack, 0 for any", 0, EVERY],
  ["redeliveryDelayMs", "Wait after a failure", 0, EVERY],
  ["maxRedeliveryDelayMs", "Longest such wait", 0, EVERY],
  ["maxDeliveries", "Failures until it is dead", 0, NOT_STATE],
  ["deadLetterQueue", "Queue for dead letters", "", NOT_STATE],
  ["deadLetterExchange", "Exchange for dead letters", "", "work"],
  ["deadLetterKey", "Their routing key", "", "work"],
  ["consumerMode", "Consumers", ["shared", "exclusive", "single"], EVERY],
  ["orderByKey", "Keep the order of each key", false, NOT_STATE],
  ["orderBy", "Order by header:NAME instead", "", NOT_STATE],
  ["fairBy", "Turns by key or header:NAME", "", "work"],
  ["priority", "Higher priority first", false, "work"],
  ["priorityFor", "Messages whose priority counts", ["all", "keyless"], "work"],
  ["priorityAgeMs", "Wait that equals one priority", 0, "work"],
  ["dedupeHeader", "Header that tells repeats", "", NOT_STATE],
  ["dedupeWindowMs", "How long repeats are found", 0, NOT_STATE],
  ["dedupeScope", "Among which messages", ["queue", "key"], NOT_STATE],
];

/** @param {string} address @param {string} path @param {Record<string, any>} queue */
export function settings(address, path, queue) {
  const options = OPTIONS.map(([name, meaning, blank, forms]) => ({
    name, meaning, applies: forms.includes(queue.form),
    value: queue[name] ?? (Array.isArray(blank) ? blank[0] : blank),
    choices: Array.isArray(blank) ? blank : blank === false ? ["false", "true"] : undefined,
  }));
  const form = `settings ${path}`;
  const submit = ui.act(form, (/** @type {Record<string, string>} */ fields) => {
    const edited = options.filter(({ name, value, applies }) => applies && fields[name] !== String(value));
    const body = Object.fromEntries(edited.map(({ name, value }) => [name, typed(fields[name], value)]));
    return redeploy({ title: `Change the settings of ${address}?`, action: "Save" }, "PATCH", path, body);
  });
  const mayEdit = mayWith("manage", address);
  return html`<details class="aside settings"><summary>Settings</summary>
    <form @submit=${submit}>
      <fieldset ?disabled=${!mayEdit}>${options.map((option) => (option.applies ? field(option) : nothing))}</fieldset>
      ${mayEdit ? html`<p class="buttons"><button ?disabled=${ui.busy(form)}>Save settings…</button>
        <span class="faint">Times are in ms. A lower bound or time to live can drop waiting messages.</span></p>`
        : nothing}
    </form>${ui.trouble(form)}
  </details>`;
}

/** @param {string} text @param {unknown} like */
function typed(text, like) {
  if (typeof like === "number") return Number(text);
  return typeof like === "boolean" ? text === "true" : text.trim();
}

/** @param {{name: string, meaning: string, value: unknown, choices?: string[]}} option */
function field({ name, meaning, value, choices }) {
  const isNumber = typeof value === "number";
  return html`<label>${meaning} <code class="faint">${name}</code>
    ${choices
      ? html`<select name=${name}>${choices.map((one) => html`
          <option value=${one} .selected=${one === String(value)}>${one}</option>`)}</select>`
      : html`<input name=${name} type=${isNumber ? "number" : "text"} min="0" ?required=${isNumber}
          .value=${String(value)} autocomplete="off">`}
  </label>`;
}
