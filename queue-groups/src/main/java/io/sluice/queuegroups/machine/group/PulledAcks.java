package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Pulled messages that a publish acks, if its client still has all of them. They may be in several groups.
 *
 * <p><em>Invariants:</em> a group that is missing, held or quarantined is not touched.
 */
public final class PulledAcks {
    public static final PulledAcks NONE = new PulledAcks(List.of());

    private final List<Part> parts;

    private record Part(@Nullable GroupMachine group, Ack ack) {
        boolean isHeld() {
            return group != null && group.handlers().pulls().canAck(ack);
        }
    }

    private PulledAcks(List<Part> parts) {
        this.parts = parts;
    }

    /** @param groups finds those that may change; null for others */
    public static PulledAcks of(List<Ack> acks, LongFunction<@Nullable GroupMachine> groups) {
        List<Part> parts = new ArrayList<>(acks.size());
        acks.forEach(ack -> parts.add(new Part(groups.apply(ack.groupId()), ack)));
        return new PulledAcks(parts);
    }

    /** The groups that it may change. */
    public Set<GroupMachine> groups() {
        Set<GroupMachine> groups = new LinkedHashSet<>();
        for (Part part : parts) {
            if (part.group() != null) {
                groups.add(part.group());
            }
        }
        return groups;
    }

    /** Which of them is not the client's any more, counted from 1; 0 if it has all. */
    int firstGone() {
        for (int i = 0; i < parts.size(); i++) {
            if (!parts.get(i).isHeld()) {
                return i + 1;
            }
        }
        return 0;
    }

    /** Answers how many there were. */
    int apply() {
        int acked = 0;
        for (Part part : parts) {
            acked += part.group() != null && part.group().handlers().pulls().ack(part.ack()) ? 1 : 0;
        }
        return acked;
    }
}
