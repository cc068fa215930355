package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayDeque;

/**
 * One tenant's waiting commands, in the order in which they leave.
 *
 * <p>Commands of consumers are <em>urgent</em>: an ack that waits behind its own tenant's publishes keeps a consumer
 * idle. They overtake the others, but the acks of a backlog would do so for seconds. So once they are {@link #MOST_LEAD}
 * ahead, both kinds get the same cost.
 *
 * <p>Definitions are urgent too, so that a subscription does not overtake one. A client that wants a message to be there
 * before it subscribes or purges waits for the confirm.
 *
 * <p><em>Invariants:</em> commands of one kind leave in the order in which they came; nothing overtakes an urgent one.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class TenantCommands {
    /** Bytes of cost. The acks of a consumer that keeps pace with its producer stay below it. */
    static final int MOST_LEAD = 16 * 1024;

    private final ArrayDeque<Urgent> urgent = new ArrayDeque<>(1);
    private final ArrayDeque<Pending> others = new ArrayDeque<>(1);
    private long othersTaken;
    /** The cost of urgent commands that overtook, less that of the others that made them wait. */
    private long lead;

    /** @param othersBefore how many of the others had ever come when this one did */
    private record Urgent(Pending pending, long othersBefore) {}

    void add(Pending pending) {
        if (isUrgent(pending.command().type())) {
            urgent.addLast(new Urgent(pending, othersTaken + others.size()));
        } else {
            others.addLast(pending);
        }
    }

    /** What producers send keeps its order, and so do the steps of a group's move. */
    private static boolean isUrgent(CommandType type) {
        return switch (type) {
            case OPEN_PRODUCER, CLOSE_PRODUCER, PUBLISH, SKIP_SEQUENCES, RELOCATE -> false;
            default -> !type.movesGroup();
        };
    }

    boolean isEmpty() {
        return urgent.isEmpty() && others.isEmpty();
    }

    Pending first() {
        return isUrgentFirst() ? urgent.getFirst().pending : others.getFirst();
    }

    /** @param cost of the {@link #first} command */
    void removeFirst(int cost) {
        if (isUrgentFirst()) {
            lead += wouldOvertake() ? cost : 0;
            urgent.removeFirst();
        } else {
            lead = urgent.isEmpty() ? 0 : lead - cost;
            others.removeFirst();
            othersTaken++;
        }
    }

    private boolean isUrgentFirst() {
        return !urgent.isEmpty() && (lead < MOST_LEAD || !wouldOvertake());
    }

    private boolean wouldOvertake() {
        return othersTaken < urgent.getFirst().othersBefore;
    }
}
