package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import java.util.List;

/**
 * The headers of a {@code register}.
 *
 * @param acks whether the handler acks by replying
 * @param timeoutMs for that reply
 * @param prefetch unacked messages; 0 leaves that to the node
 * @param subscription durable, of a topic or stream; empty for none
 * @param priority of its consumers among those of other handlers
 */
record HandlerOptions(boolean acks, int timeoutMs, int prefetch, String subscription, int priority) {
    static final int MAX_PREFETCH = 1_000;
    static final int USUAL_PREFETCH = 256;

    /** Few, since a handler that hangs gives them up only one timeout after the other. */
    private static final int USUAL_ACK_PREFETCH = 16;

    /** Clients add their default headers to each frame, and {@code priority} may be one for their messages. */
    static final String PRIORITY = "consumerPriority";

    private static final String SENDS_NAME = "eventbus-send";

    /** Each handler of a topic has a subscription for publishes, and all share this one for sends. */
    private static final SubscriptionSpec SENDS =
            new SubscriptionSpec(SENDS_NAME, "", false).withWhere(BridgeMessage.SEND_HEADER + " IS NOT NULL");

    private static final SubscriptionSpec PUBLISHES =
            SubscriptionSpec.NONE.withWhere(BridgeMessage.SEND_HEADER + " IS NULL");

    /** @throws Refusal for a value that is not allowed */
    static HandlerOptions of(BridgeFrame frame) {
        boolean acks = frame.takeOption("ack");
        // A handler whose wish were ignored would lose messages.
        if (frame.headers.keySet().stream().anyMatch("ack"::equalsIgnoreCase)) {
            throw Refusal.of(ErrorCode.BAD_FRAME, "write the header as ack: reply, in lower case, or leave it out");
        }
        String subscription = frame.headers.getOrDefault("subscription", "");
        String problem = subscription.isEmpty() ? null : Names.problem("subscription", subscription);
        if (problem != null) {
            throw Refusal.of(ErrorCode.BAD_FRAME, problem);
        }
        if (subscription.equals(SENDS_NAME)) {
            throw Refusal.of(
                    ErrorCode.BAD_FRAME,
                    "the subscription " + SENDS_NAME + " is the bridge's own: choose another name");
        }
        int timeoutMs = acks ? frame.takeTimeoutMs() : 0;
        int prefetch = acks ? frame.takeNumber("prefetch", 0, MAX_PREFETCH) : 0;
        return new HandlerOptions(acks, timeoutMs, prefetch, subscription, takePriority(frame));
    }

    /** A header with another value than a whole number stays in the frame, like any that is no option. */
    private static int takePriority(BridgeFrame frame) {
        return frame.headers.getOrDefault(PRIORITY, "").matches("-?[0-9]{1,18}")
                ? ConsumerRank.nearestPriority(Long.parseLong(frame.headers.remove(PRIORITY)))
                : 0;
    }

    /**
     * In an ordered queue, a failed message takes the later ones of its key back, and the client would not know.
     *
     * @param usual what the node gives a consumer that names none
     */
    int prefetchFor(QueueOptions queue, int usual) {
        if (prefetch > 0) {
            return prefetch;
        }
        return acks ? Math.min(queue.get(QueueOption.ORDER_BY_KEY) ? 1 : USUAL_ACK_PREFETCH, usual) : usual;
    }

    /** Whether unacked messages would end with the connection, although the handler acks. */
    boolean acksInVain(QueueOptions queue) {
        GroupForm form = queue.get(QueueOption.FORM);
        return acks
                && subscription.isEmpty()
                && (form == GroupForm.TOPIC || form == GroupForm.STREAM)
                && queue.get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty();
    }

    /** One for each consumer that the handler needs. */
    List<SubscriptionSpec> subscriptions(QueueOptions queue) {
        return unranked(queue).stream().map(spec -> spec.withPriority(priority)).toList();
    }

    private List<SubscriptionSpec> unranked(QueueOptions queue) {
        GroupForm form = queue.get(QueueOption.FORM);
        if (form == GroupForm.WORK) {
            return List.of(SubscriptionSpec.NONE);
        } else if (!subscription.isEmpty()) {
            return List.of(new SubscriptionSpec(subscription, "", true));
        }
        boolean fansOut = form == GroupForm.TOPIC
                && queue.get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty();
        return fansOut ? List.of(PUBLISHES, SENDS) : List.of(SubscriptionSpec.NONE);
    }
}
