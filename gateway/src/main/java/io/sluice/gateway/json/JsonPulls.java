package io.sluice.gateway.json;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.SettleReceipts.Action;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the ops of one JSON client that start, cancel and settle pull receives. <em>Confined to:</em> the connection's
 * event loop.
 */
final class JsonPulls {
    private final ClientConnection connection;
    private final JsonClient client;

    /** The latest receive that waits under each id of the client. */
    private final Map<Object, Object> waiting = new HashMap<>(0);

    JsonPulls(ClientConnection connection, JsonClient client) {
        this.connection = connection;
        this.client = client;
    }

    void receive(JsonFields fields) {
        Object id = fields.id();
        String queue = JsonRequests.queue(fields);
        SubscriptionSpec subscription = fields.subscription();
        int maxMessages = (int) fields.number("maxMessages", 1, 1, Receive.MAX_MESSAGES);
        int maxBytes = (int) fields.number("maxBytes", 0, 0, Integer.MAX_VALUE);
        int waitMs = (int) fields.number("waitMs", 0, 0, Receive.MAX_WAIT_MS);
        int leaseMs = (int) fields.number("leaseMs", 0, 0, Receive.MAX_LEASE_MS);
        if (id == null) {
            fields.fail("id is missing");
        } else if (fields.problem() == null) {
            receive(id, new Operations.Pull(queue, subscription, maxMessages, maxBytes, waitMs, leaseMs));
        }
    }

    private void receive(Object id, Operations.Pull pull) {
        Object name = new Object();
        waiting.put(id, name);
        connection.ask(session -> session.receive(name, pull)).onComplete(outcome -> {
            waiting.remove(id, name);
            if (outcome.cause() instanceof Refusal refusal) {
                client.refused(id, refusal);
            } else {
                // An empty result counts as a response and not as a delivery. Nothing throttles it, so a client must
                // not leave it unread.
                Operations.Pulled got = outcome.result();
                client.answer(
                        JsonFrames.received(id, pull.queue(), got), !got.items().isEmpty());
            }
        });
    }

    void cancel(JsonFields fields) {
        Object name = waiting.get(fields.id());
        if (name != null) {
            connection.run(session -> session.cancelReceive(name));
        }
    }

    void settle(JsonFields fields) {
        Action action = action(fields);
        List<byte[]> receipts = fields.arrayOfBytes("receipts", SettleReceipts.MAX_RECEIPTS);
        long delayMs = action == Action.EXTEND || action == Action.KEEP
                ? fields.required("delayMs", 0, Receive.MAX_LEASE_MS)
                : fields.number("delayMs", Nack.QUEUE_BACKOFF, 0, MessageValidator.MAX_DURATION_MS);
        String reason = fields.reason();
        if (fields.problem() == null) {
            Object id = fields.id();
            client.answer(
                    id,
                    connection.ask(
                            session -> session.settleReceipts(action, RequeueReason.NONE, delayMs, receipts, reason)),
                    states -> JsonFrames.receiptsSettled(id, states));
        }
    }

    private static Action action(JsonFields fields) {
        String name = fields.required("action");
        return switch (name) {
            case "ack" -> Action.ACK;
            case "requeue" -> Action.REQUEUE;
            case "discard" -> Action.DISCARD;
            case "release" -> Action.RELEASE;
            case "extend" -> Action.EXTEND;
            case "keep" -> Action.KEEP;
            default -> {
                fields.fail("action must be ack, requeue, discard, release, extend or keep");
                yield Action.ACK;
            }
        };
    }
}
