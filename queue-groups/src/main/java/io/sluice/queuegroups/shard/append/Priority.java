package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.CommandType;

/**
 * Which of a tenant's commands go before its others.
 *
 * <p>An ack that waits behind its own tenant's publishes keeps a consumer idle. There are at most as many acks as
 * deliveries, but those of a backlog can hold publishes up for seconds on a busy node.
 *
 * <p>Definitions go first too, so that neither a subscription nor a publish that follows one overtakes it. What
 * producers send keeps its order, and so do the steps of a group's move. Nothing else needs an order between the two
 * kinds: a client that wants a message to be there before it subscribes or purges waits for the confirm.
 */
final class Priority {
    private Priority() {}

    static boolean isUrgent(CommandType type) {
        return switch (type) {
            case OPEN_PRODUCER, CLOSE_PRODUCER, PUBLISH, SKIP_SEQUENCES, RELOCATE -> false;
            default -> !type.movesGroup();
        };
    }
}
