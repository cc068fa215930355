// Sends and receives orders with Vert.x's own client of the event-bus bridge, and loses none.

/** @typedef {{ body: unknown, headers: Record<string, string>, reply: (body: object) => void }} Delivery */
/** @typedef {{ message?: string, body?: string }} Failure */

const ADDRESS = "orders/created";
// A person needs longer for an order than the usual 30 s.
const HANDLER = { ack: "reply", timeout: 3_600_000 };
const WRONG_KEY = ["unauthenticated", "access_denied"];

const { document, EventBus } = /** @type {Window & { EventBus?: any }} */ (globalThis.window);
const login = /** @type {HTMLFormElement} */ (document.getElementById("login"));
const order = /** @type {HTMLFormElement} */ (document.getElementById("order"));
const status = /** @type {HTMLElement} */ (document.getElementById("status"));
const orders = /** @type {HTMLElement} */ (document.getElementById("orders"));

login.addEventListener("submit", (event) => {
  event.preventDefault();
  const { node, tenant, key } = Object.fromEntries(new FormData(login));
  const bus = new EventBus(`${String(node).replace(/\/+$/, "")}/eventbus`);
  bus.defaultHeaders = { authorization: `Basic ${btoa(`${tenant}:${key}`)}` };
  let refusal = "";
  login.hidden = true;

  // The client forgets its handlers with each connection, so this registers after each connect.
  bus.onopen = () => {
    bus.enableReconnect(true);
    bus.registerHandler(ADDRESS, { ...HANDLER }, show);
    refusal = "";
    order.hidden = false;
    status.textContent = "Connected.";
  };
  bus.onerror = (/** @type {Failure} */ failure) => {
    status.textContent = `Refused: ${failure.message}`;
    if (WRONG_KEY.includes(failure.body ?? "")) {
      refusal = status.textContent;
      bus.close();
    }
  };
  // The orders that this connection has not acked go back to the queue.
  bus.onclose = () => {
    orders.replaceChildren();
    order.hidden = true;
    login.hidden = bus.reconnectEnabled;
    status.textContent = refusal || (bus.reconnectEnabled ? "Connecting again…" : `${node} does not answer.`);
  };

  order.onsubmit = (event) => {
    event.preventDefault();
    status.textContent = "Sending…";
    bus.send(ADDRESS, new FormData(order).get("text"), { confirm: "reply" }, (/** @type {?Failure} */ failure) => {
      status.textContent = failure ? `Not confirmed: ${failure.message}` : "The order is on disk.";
    });
  };
});

/**
 * @param {?Failure} failure
 * @param {Delivery} delivery
 */
function show(failure, delivery) {
  if (failure) {
    status.textContent = `Cannot receive: ${failure.message}`;
    return;
  }
  const row = document.createElement("li");
  const done = document.createElement("button");
  done.textContent = "Done";
  done.onclick = () => {
    delivery.reply({}); // The reply is the ack.
    row.remove();
  };
  const text = typeof delivery.body === "string" ? delivery.body : JSON.stringify(delivery.body);
  // append() inserts a string as text, so a sender cannot put HTML on this page.
  row.append(done, ` received ${text} (delivery ${delivery.headers["delivery-count"] ?? 1})`);
  orders.append(row);
}
