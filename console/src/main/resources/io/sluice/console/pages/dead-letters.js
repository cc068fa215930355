// Dead letters: where they came from, and the ways back or out. The server does it; this shows how far it is.

import { html, nothing } from "../lit-html.js";
import { call, get, mayWith, Problem } from "../api.js";
import { count, several } from "../format.js";
import { reload, use } from "../store.js";
import * as ui from "../ui.js";
import { CAUSES } from "./failures.js";
import { inPartition } from "./partitions.js";
import { givenNames } from "./names.js";

const STAYS = "The message did not go back: its queue is full or deleted, or it no longer waits here.";

/** The addresses of the queues that take dead letters. @param groups of a tenant, with their queues */
export const deadLetterQueues = (groups) => new Set(groups.flatMap(({ name, queues }) =>
  queues.filter((queue) => queue.deadLetterQueue).map((queue) => `${name}/${queue.deadLetterQueue}`)));

/** What the page of a queue offers if others send their dead letters there, else nothing. */
export function deadLetters({ tenant, groups }, group, queue) {
  if (!deadLetterQueues(groups).has(`${group}/${queue}`)) {
    return { sendBack: () => nothing, columns: () => [] };
  }
  const path = `tenants/${tenant}/groups/${group}/queues/${queue}`;
  const mayAct = mayWith("manage", `${group}/${queue}`);
  // A message may go back to any queue of the group.
  const maySend = groups.find(({ name }) => name === group).queues
    .every(({ name }) => mayWith("manage", `${group}/${name}`));
  const { redrive } = use(path, 1_000).data ?? {};
  return {
    takesDeadLetters: true,
    maySend,
    // Changes while messages go back, so that their list is loaded again.
    progress: redrive && `${redrive.moved} ${redrive.running}`,
    isSending: Boolean(redrive?.running),
    sendBack: () => (maySend ? sendAllBack(path) : html`<p class="faint">
      To send them back, ask the operator, or sign in with an API key that has <code>manage:${group}/*</code>.</p>`),
    columns: (state) => [
      ["Came from", ({ deadLetter }) => (deadLetter ? cameFrom(tenant, deadLetter) : "")],
      ...(mayAct && state === "ready" ? [["", (message) => actions(path, message, maySend)]] : []),
    ],
  };
}

function cameFrom(tenant, { queue, subscription, reason, time }) {
  const source = givenNames(tenant, queue || "a deleted queue") + (subscription ? `/${subscription}` : "");
  return html`<time datetime=${time} title=${time}>${source}: ${CAUSES[reason] ?? reason}</time>`;
}

/** Something that is done with the messages, after a question. */
const after = (path, question, action) => ui.act("dead letters", async () => {
  if (!(await ui.confirm(question))) return;
  await action();
  await reload(path);
});

function sendAllBack(path) {
  return ui.loaded(use(path, 1_000, () => get(path)), ({ depth, redrive }) => {
    let where;
    const begin = after(path, {
      title: `Send ${several(depth, "message")} back?`, action: "Send back",
      text: html`<p>Each message goes to the queue that it came from. Its failures count from 0.</p>
        <label>Only those that match a selector
          <input name="where" placeholder="all" @input=${(event) => (where = event.target.value.trim())}></label>`,
    }, () => call("POST", `${path}/redrive`, where ? { where } : {}));
    const stop = ui.act("dead letters", async () => {
      await call("DELETE", `${path}/redrive`);
      await reload(path);
    });
    const busy = ui.busy("dead letters");
    return html`<p class="buttons">
      ${redrive?.running
        ? html`<button ?disabled=${busy} @click=${stop}>Stop</button>`
        : html`<button ?disabled=${busy || depth === 0} @click=${begin}>Send all back…</button>`}
      ${redrive
        ? html`<span>${count(redrive.moved)} of ${several(redrive.messages, "message")} went back.
          ${others(redrive)}</span>`
        : nothing}
    </p>${ui.trouble("dead letters")}`;
  });
}

/** Why not all messages have gone back. */
function others({ moved, messages, running, stopped }) {
  if (moved >= messages) return "";
  if (running) return "The other messages follow when their queues have room.";
  if (stopped) return "The redrive was stopped.";
  return "The other messages do not match, have no queue to go back to, are unacked, or have left this queue.";
}

function actions(path, message, maySend) {
  // A message that a search has found stays in its list, and may have no position.
  const { position, gone } = message;
  if (gone || position === undefined) return gone;
  const own = inPartition(path, message.partition);
  const sendBack = ui.act("dead letters", async () => {
    const { messages } = await call("POST", `${own}/redrive`, { positions: [position] });
    await reload(path);
    if (messages === 0) throw new Problem(409, { detail: STAYS });
    message.gone = "sent back";
    ui.tell("The message goes back to the queue that it came from.");
  });
  const discard = after(path, { title: "Discard this message?", action: "Discard", text: "This cannot be undone." },
    () => call("POST", `${own}/discard`, { positions: [position] }).then(() => (message.gone = "gone")));
  return html`${maySend ? html`<button class="quiet" @click=${sendBack}>Send back</button>` : nothing}
    <button class="quiet" @click=${discard}>Discard…</button>`;
}
