package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.LinkCursor;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.MoveLinkCursorCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of the links that copy into the queues of one group. A cursor moves only together with the messages that
 * it passes, and only from the value that its sender expects. So a repeated batch, or one of a deposed runner, adds
 * nothing.
 *
 * <p>No command tells the group that a link was removed. Its cursors stay until a later link uses its slot, and a
 * tenant has only as many slots as it may have links.
 */
public final class LinkCursors {
    private static final int SLOT_BYTES = 130;
    private static final int CURSOR_BYTES = 100;

    private final GroupContext context;
    private final Queues queues;
    private final Map<Integer, Slot> slots = new TreeMap<>();

    /** The cursors of one link, by the partition of its source. */
    private record Slot(long linkId, Map<Integer, LinkCursor> cursors) {}

    /** Tells how far the cursors of a link may be, in a recovery. */
    public interface Ends {
        /** Returns the end offset of the source's partition, or 0 if the link is not defined. */
        long of(long linkId, int partition);
    }

    LinkCursors(GroupContext context, Queues queues) {
        this.context = context;
        this.queues = queues;
    }

    LinkCursor find(long linkId, int slot, int partition) {
        Slot found = slots.get(slot);
        return found == null || found.linkId != linkId
                ? LinkCursor.NONE
                : found.cursors.getOrDefault(partition, LinkCursor.NONE);
    }

    /** Returns why the step must not be taken, or null. */
    @Nullable
    String conflict(LinkStep step) {
        Slot slot = slots.get(step.slot());
        if (slot != null && slot.linkId > step.linkId()) {
            return "the link was removed";
        } else if (queues.find(step.queueId()) == null) {
            return "the target queue of the link was deleted";
        }
        long next = find(step.linkId(), step.slot(), step.partition()).next();
        return next == step.expected() ? null : "the link has moved on to offset " + next;
    }

    /** Takes a step that has no {@link #conflict}. */
    void take(LinkStep step) {
        LinkCursor before = find(step.linkId(), step.slot(), step.partition());
        Slot slot = slots.get(step.slot());
        if (slot == null || slot.linkId != step.linkId()) {
            slot = new Slot(step.linkId(), new TreeMap<>());
            slots.put(step.slot(), slot);
        }
        long missedMs = step.missed() > 0 ? context.nowMs() : before.missedMs();
        slot.cursors.put(step.partition(), new LinkCursor(step.next(), before.missed() + step.missed(), missedMs));
    }

    /** Applies a MOVE_LINK_CURSOR. */
    void move(CommandReader command) {
        LinkStep step = MoveLinkCursorCommand.read(command.payload()).step();
        String conflict = conflict(step);
        if (conflict == null) {
            take(step);
        } else {
            context.fail(ClientKey.of(command), command.type(), ErrorCode.CONFLICT, conflict);
        }
    }

    /**
     * Lowers each cursor to the end of its source, and removes the cursors of links that are not defined. Only while no
     * node runs. Returns the ids of the links with a lowered cursor.
     */
    public Set<Long> lowerTo(Ends ends) {
        Set<Long> lowered = new TreeSet<>();
        slots.values().removeIf(slot -> ends.of(slot.linkId, 0) == 0);
        for (Slot slot : slots.values()) {
            slot.cursors.replaceAll((partition, cursor) -> {
                long end = ends.of(slot.linkId, partition);
                if (cursor.next() > end) {
                    lowered.add(slot.linkId);
                }
                return new LinkCursor(Math.min(cursor.next(), end), cursor.missed(), cursor.missedMs());
            });
        }
        return lowered;
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    void clear() {
        slots.clear();
    }

    long heapBytes() {
        long bytes = 0;
        for (Slot slot : slots.values()) {
            bytes += SLOT_BYTES + (long) CURSOR_BYTES * slot.cursors.size();
        }
        return bytes;
    }

    void write(StateWriter out) {
        out.varint(slots.size());
        slots.forEach((number, slot) -> {
            out.varint(number);
            out.varint(slot.linkId);
            out.varint(slot.cursors.size());
            slot.cursors.forEach((partition, cursor) -> {
                out.varint(partition);
                out.varint(cursor.next());
                out.varint(cursor.missed());
                out.varint(cursor.missedMs());
            });
        });
    }

    /** An import drops the cursors, since their links belong to another cluster. */
    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            int number = (int) in.varint();
            Slot slot = new Slot(in.varint(), new TreeMap<>());
            for (int cursors = in.count(); cursors > 0; cursors--) {
                slot.cursors.put((int) in.varint(), new LinkCursor(in.varint(), in.varint(), in.varint()));
            }
            if (!in.isImport()) {
                slots.put(number, slot);
            }
        }
    }
}
