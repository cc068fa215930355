package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The acks of pulled messages that an atomic publish or a {@link ShardTransaction} carries. The messages may be in
 * several groups of the shard. To apply all acks or none, the caller must check {@link #firstStale} before
 * {@link #apply}.
 *
 * <p><em>Invariants:</em> no group changes that is held, quarantined, deleted, soft-deleted or of another tenant.
 */
public final class PulledAcks {
    public static final PulledAcks NONE = new PulledAcks(List.of());

    private final List<Part> parts;

    /** One ack and its group, which is null if the group may not change. */
    private record Part(@Nullable GroupMachine group, Ack ack) {
        boolean isValid() {
            return group != null && group.handlers().pulls().canAck(ack);
        }
    }

    private PulledAcks(List<Part> parts) {
        this.parts = parts;
    }

    /**
     * Looks up the groups of the acks.
     *
     * @param groups returns a group by id if it may change, and otherwise null
     */
    public static PulledAcks of(List<Ack> acks, LongFunction<@Nullable GroupMachine> groups) {
        List<Part> parts = new ArrayList<>(acks.size());
        acks.forEach(ack -> parts.add(new Part(groups.apply(ack.groupId()), ack)));
        return new PulledAcks(parts);
    }

    /** Returns the groups that the acks may change. */
    public Set<GroupMachine> groups() {
        Set<GroupMachine> groups = new LinkedHashSet<>();
        for (Part part : parts) {
            if (part.group() != null) {
                groups.add(part.group());
            }
        }
        return groups;
    }

    /**
     * Returns the number of the first ack that is no longer valid, counted from 1, or 0 if all are valid. An ack is
     * invalid if {@link PullCommands#canAck} fails, or if its group may not change.
     */
    int firstStale() {
        for (int i = 0; i < parts.size(); i++) {
            if (!parts.get(i).isValid()) {
                return i + 1;
            }
        }
        return 0;
    }

    boolean concerns(long queueId) {
        return parts.stream().anyMatch(part -> part.ack().queueId() == queueId);
    }

    /** Applies the acks that are still valid, skips the others, and returns the number of acked messages. */
    int apply() {
        int acked = 0;
        for (Part part : parts) {
            acked += part.group() != null && part.group().handlers().pulls().ack(part.ack()) ? 1 : 0;
        }
        return acked;
    }
}
