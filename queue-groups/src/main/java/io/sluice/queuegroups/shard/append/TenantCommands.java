package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayDeque;

/**
 * One tenant's waiting commands, in the order in which they leave.
 *
 * <p>Commands of consumers are <em>urgent</em>: an ack that waits behind its own tenant's publishes keeps a consumer
 * idle. They overtake the others that came up to {@link #HEAD_START_MS} before them. Without that bound, the acks of a
 * backlog would hold publishes up for seconds.
 *
 * <p>Definitions are urgent too, so that a subscription does not overtake one. A client that wants a message to be
 * stored before it subscribes or purges waits for the confirm.
 *
 * <p><em>Invariants:</em> commands of one kind leave in the order in which they came; none overtakes an urgent one.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class TenantCommands {
    /** Longer than a flood's publishes usually wait, so that a busy consumer keeps pace with its producer. */
    static final int HEAD_START_MS = 250;

    private final ArrayDeque<Waiting> urgent = new ArrayDeque<>(1);
    private final ArrayDeque<Waiting> others = new ArrayDeque<>(1);

    private record Waiting(Pending pending, long sinceMs) {}

    /** @param nowMs of a steady clock */
    void add(Pending pending, long nowMs) {
        (isUrgent(pending.command().type()) ? urgent : others).addLast(new Waiting(pending, nowMs));
    }

    /** What producers send keeps its order, and so do the steps of a group's move. */
    private static boolean isUrgent(CommandType type) {
        return switch (type) {
            case OPEN_PRODUCER, CLOSE_PRODUCER, PUBLISH, SKIP_SEQUENCES, RELOCATE, INDEX_PAGE, FORWARD -> false;
            default -> !type.movesGroup();
        };
    }

    boolean isEmpty() {
        return urgent.isEmpty() && others.isEmpty();
    }

    Pending first() {
        return next().getFirst().pending;
    }

    Pending removeFirst() {
        return next().removeFirst().pending;
    }

    private ArrayDeque<Waiting> next() {
        if (urgent.isEmpty() || others.isEmpty()) {
            return urgent.isEmpty() ? others : urgent;
        }
        return urgent.getFirst().sinceMs - others.getFirst().sinceMs <= HEAD_START_MS ? urgent : others;
    }
}
