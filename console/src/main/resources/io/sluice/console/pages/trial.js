// A test message, sent as a client would: over a connection of its own, with a key of the tenant.

import { html, nothing } from "../lit-html.js";
import { Problem } from "../api.js";
import * as ui from "../ui.js";

const WAIT_MS = 10_000;

/** @param queues their addresses @param login {tenant, key}; without a key the form asks for one */
export function trial(queues, login) {
  const send = ui.act("trial", async ({ queue, key, body, secret }) => {
    const began = performance.now();
    await publish({ key: secret?.trim(), ...login }, queue, key, body);
    ui.tell(`On disk in ${queue} after ${Math.round(performance.now() - began)} ms.`);
  });
  return html`<h2>Send a test message</h2>
    <form class="row" @submit=${send}>
      <label>Queue <select name="queue">${queues.map((queue) => html`<option>${queue}</option>`)}</select></label>
      ${login.key ? nothing : html`<label>A key of ${login.tenant}
        <input name="secret" type="password" placeholder="made under Keys" autocomplete="off" required></label>`}
      <label>Message key <input name="key" placeholder="none"></label>
      <label class="grow">Body <input name="body" value="hello" required></label>
      <button ?disabled=${ui.busy("trial")}>Send</button>
    </form>${ui.trouble("trial")}`;
}

function publish(login, queue, key, body) {
  const address = new URL("../ws", location.href.split("#")[0]);
  address.protocol = address.protocol.replace("http", "ws");
  const socket = new WebSocket(address, "sluice.v1.json");
  const say = (message) => socket.send(JSON.stringify(message));
  let timer;
  return new Promise((resolve, reject) => {
    const refuse = (detail) => reject(new Problem(0, { detail }));
    timer = setTimeout(() => refuse("No answer came within 10 s."), WAIT_MS);
    socket.onopen = () => say({ op: "connect", ...login, client: "console" });
    socket.onclose = ({ reason }) => refuse(reason || "No connection. Test messages need the clients' HTTP port.");
    socket.onmessage = ({ data }) => {
      const answer = JSON.parse(data);
      if (answer.op === "connected") say({ op: "publish", id: 1, queue, key, body });
      else if (answer.op === "confirm") resolve();
      else if (answer.op === "reject" || answer.op === "error") refuse(answer.message);
    };
  }).finally(() => {
    clearTimeout(timer);
    socket.close();
  });
}
