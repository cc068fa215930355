// The options of a queue. Only those that were edited are sent, after a dry run.

// @ts-expect-error The node serves this module from a library.
import { html, nothing } from "../lit-html.js";
// @ts-expect-error The node makes this module from its table of options.
import { RULES } from "../option-rules.js";
import { mayWith } from "../api.js";
import * as ui from "../ui.js";
import { redeploy } from "./redeploy.js";
import { givenAddress } from "./names.js";

/** @type {[string, string, number | boolean | string | string[], string?][]} name, meaning, blank or choices, and
 * the option without which a form has no use for it */
const OPTIONS = [
  ["partitions", "Partitions, each with these limits", 1],
  ["maxMessages", "Maximum messages, 0 for no limit", 0],
  ["maxBytes", "Maximum bytes, 0 for no limit", 0],
  ["overflow", "When the queue is full", ["reject", "drop-oldest", "dead-letter"]],
  ["bounds", "Messages that count", ["all", "ready"]],
  ["maxBytesOf", "Bytes that count if ready", ["auto", "bodies", "messages"], "bounds"],
  ["refusal", "What a full queue rejects from an exchange", ["auto", "copy", "message", "dead-letter"]],
  ["maxAgeMs", "Retention, 0 for no limit", 0],
  ["keepUnacked", "Retain what durable subscriptions have not acked", false],
  ["evictAcked", "Evict acked messages near the storage quota", false, "keepUnacked"],
  ["compact", "Last message per message key", false],
  ["tombstoneMs", "How long tombstones stay", 86400000, "compact"],
  ["compactionLagMs", "Age before compaction", 0, "compact"],
  ["ttlMs", "Time to live, 0 for no limit", 0],
  ["ttlRule", "If a message has its own TTL", ["own", "least"], "ttlMs"],
  ["delayMs", "Delay of new messages", 0],
  ["ackTimeoutMs", "Ack timeout, 0 for none", 0],
  ["redeliveryDelayMs", "Wait after a failure", 0],
  ["maxRedeliveryDelayMs", "Maximum wait after a failure", 0],
  ["maxDeliveries", "Failures before dead-lettering", 0, "deadLetterQueue"],
  ["deadLetterQueue", "Dead-letter queue", ""],
  ["deadLetterExchange", "Dead-letter exchange", ""],
  ["deadLetterKey", "Routing key of dead letters", "", "deadLetterExchange"],
  ["poison", "Without a dead-letter queue", ["stay", "dead-letter"], "deadLetterQueue"],
  ["suspectRule", "Isolation of a suspect message", ["", "timed", "settled"]],
  ["outcomeRule", "AMQP 1.0 outcomes", ["plain", "jms"]],
  ["absentSessions", "Backlog of offline MQTT clients", ["", "bound", "keep"], "keySyntax"],
  ["consumerMode", "Consumers", ["shared", "exclusive", "single"]],
  ["orderByKey", "Order by message key", false, "orderBy"],
  ["orderBy", "Order by header:NAME instead", ""],
  ["stickyKeys", "Same consumer per message key", false, "orderBy"],
  ["balanceKeys", "New consumers get a share of the message keys", false, "stickyKeys"],
  ["fifoRule", "SQS batches", ["strict", "sqs"], "bounds"],
  ["fairBy", "Fair queuing by key or header:NAME", ""],
  ["priority", "Higher priority first", false],
  ["priorityFor", "Messages whose priority counts", ["all", "keyless"], "priority"],
  ["maxPriority", "Highest priority", 9, "priority"],
  ["priorityRule", "Order of the priorities", ["age", "strict", "share"], "priority"],
  ["priorityAgeMs", "Wait that equals one priority", 0, "priority"],
  ["dedupeHeader", "Deduplication header", ""],
  ["dedupeWindowMs", "Deduplication window", 0, "dedupeHeader"],
  ["dedupeScope", "Deduplication scope", ["queue", "key"], "dedupeHeader"],
];

/** @param {string} address @param {string} path @param {Record<string, any>} queue */
export function settings(address, path, queue) {
  const fits = (/** @type {string} */ setting) => !RULES.refused[queue.form]?.includes(setting);
  const options = OPTIONS.map(([name, meaning, blank, needs]) => {
    const all = Array.isArray(blank) ? blank : blank === false ? ["false", "true"] : undefined;
    const choices = all?.filter((one) => fits(`${name}=${one}`));
    const value = queue[name] ?? (Array.isArray(blank) ? blank[0] : blank);
    const applies = fits(needs ?? name) && choices?.length !== 1;
    return { name, meaning, value, choices, applies, inForce: queue.inForce?.[name] };
  });
  const fieldsOf = (/** @type {boolean} */ compatibility) => options
    .filter(({ name, applies }) => applies && RULES.compatibility.includes(name) === compatibility).map(field);
  const form = `settings ${path}`;
  const submit = ui.act(form, (/** @type {Record<string, string>} */ fields) => {
    const edited = options.filter(({ name, value, applies }) => applies && fields[name] !== String(value));
    const body = Object.fromEntries(edited.map(({ name, value }) => [name, typed(fields[name], value)]));
    const name = givenAddress({ queue: address, alias: queue.alias });
    return redeploy({ title: `Change the settings of ${name}?`, action: "Save", name }, "PATCH", path, body);
  });
  const mayEdit = mayWith("manage", address);
  return html`<details class="aside settings"><summary>Settings</summary>
    <form @submit=${submit}>
      <fieldset ?disabled=${!mayEdit}>${fieldsOf(false)}</fieldset>
      <details class="aside compatibility"><summary>Compatibility</summary>
        <p class="faint">These options imitate another broker or an older release. A new application needs none.</p>
        <fieldset ?disabled=${!mayEdit}>${fieldsOf(true)}</fieldset>
      </details>
      ${mayEdit ? html`<p class="buttons"><button ?disabled=${ui.busy(form)}>Save settings…</button>
        <span class="faint">Times are in ms. A lower limit or time to live can drop waiting messages.</span></p>`
        : nothing}
    </form>${ui.trouble(form)}
  </details>`;
}

/** @param {string} text @param {unknown} like */
function typed(text, like) {
  if (typeof like === "number") return Number(text);
  return typeof like === "boolean" ? text === "true" : text.trim();
}

/** @param {{name: string, meaning: string, value: unknown, choices?: string[], inForce?: string}} option */
function field({ name, meaning, value, choices, inForce }) {
  const isNumber = typeof value === "number";
  return html`<label>${meaning} <code class="faint">${name}</code>
    ${choices
      ? html`<select name=${name}>${choices.map((one) => html`
          <option value=${one} .selected=${one === String(value)}>${one || "not set"}${
            inForce && one === value && one !== inForce ? ` (effective: ${inForce})` : ""}</option>`)}</select>`
      : html`<input name=${name} type=${isNumber ? "number" : "text"} min="0" ?required=${isNumber}
          .value=${String(value)} autocomplete="off">`}
  </label>`;
}
