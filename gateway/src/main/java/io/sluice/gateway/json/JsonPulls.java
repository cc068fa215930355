package io.sluice.gateway.json;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.CancelReceive;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.SettleReceipts.Action;
import java.util.List;

/** What one JSON client says about pull receives. <em>Confined to:</em> the connection's event loop. */
final class JsonPulls {
    private final ClientConnection connection;
    private final JsonRequestIds ids;

    JsonPulls(ClientConnection connection, JsonRequestIds ids) {
        this.connection = connection;
        this.ids = ids;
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
            int number = ids.rememberCancellable(id, queue);
            connection.accept(new Receive(number, maxMessages, maxBytes, waitMs, leaseMs, queue, subscription));
        }
    }

    void cancel(JsonFields fields) {
        int number = ids.cancellable(fields.id());
        if (number > 0) {
            connection.accept(new CancelReceive(number));
        }
    }

    void settle(JsonFields fields) {
        Action action = action(fields);
        List<byte[]> receipts = fields.arrayOfBytes("receipts", SettleReceipts.MAX_RECEIPTS);
        long delayMs = action == Action.EXTEND
                ? fields.required("delayMs", 0, Receive.MAX_LEASE_MS)
                : fields.number("delayMs", Nack.QUEUE_BACKOFF, 0, MessageValidator.MAX_DURATION_MS);
        if (fields.problem() == null) {
            int number = ids.remember(fields.id(), "");
            connection.accept(new SettleReceipts(number, action, delayMs, receipts));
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
            default -> {
                fields.fail("action must be ack, requeue, discard, release or extend");
                yield Action.ACK;
            }
        };
    }
}
