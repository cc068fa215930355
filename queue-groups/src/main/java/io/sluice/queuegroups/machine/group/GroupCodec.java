package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.transaction.GroupTransactions;

/**
 * Writes and reads the replicated state of one queue group, for a snapshot or for the image of a move or an export. The
 * order of the fields is a released format.
 */
public final class GroupCodec {
    /** The bit of the flags byte for a group that is deleted for good or has moved away, and awaits its cleanup. */
    private static final int DELETED = 1;

    /** The bit that is set if the whole group or any of its queues is soft-deleted. The records of that then follow. */
    private static final int HAS_SOFT_DELETED = 2;
    /** The bit that is set if {@link ProducerSequences} has histories to write. */
    private static final int HAS_BATCH_HISTORIES = 4;
    /** The bit that is set if the group has state of Kafka transactions. */
    private static final int HAS_TRANSACTIONS = 8;

    /** The bit that is set if the group has cursors of links. */
    private static final int HAS_LINK_CURSORS = 16;

    /** The bit that is set if the group has deferred messages, or remembers their outcomes. */
    private static final int HAS_DEFERRED = 32;

    /** The bit that is set if the group has {@link EvictionRecords}. */
    private static final int HAS_EVICTION_RECORDS = 64;

    private GroupCodec() {}

    /** Writes the group into a snapshot of its shard. */
    static void write(GroupMachine group, StateWriter out) {
        group.context().idleClock().write(out, false);
        writeCommonFields(group, out);
        group.releases().write(out);
    }

    /**
     * Writes the image for a move or an export: everything except the messages that wait for their release. The layout
     * is that of a snapshot, so {@link #read} reads both.
     *
     * <p>The idle clock of a group that is not held is written as stopped, so that nothing expires as unused while the
     * image lies in an export. A hold has stopped the clock already.
     */
    public static void writeImage(GroupMachine group, StateWriter out) {
        group.context().idleClock().write(out, !group.held());
        writeCommonFields(group, out);
        new PendingReleases(group.context().ledger()).write(out);
    }

    /**
     * Writes what a snapshot and an image have in common: all fields between the idle clock and the pending releases.
     */
    private static void writeCommonFields(GroupMachine group, StateWriter out) {
        Queues queues = group.queues();
        GroupTransactions transactions = group.transactions();
        GroupEvictions evictions = new GroupEvictions(group);
        out.u8(group.form().wire());
        out.varint(group.controlIndex());
        out.string(group.name());
        out.i32(group.handlers().lastEpoch);
        out.u8((group.deleted() ? DELETED : 0)
                | (queues.softDeleted().isEmpty() ? 0 : HAS_SOFT_DELETED)
                | (transactions == null ? 0 : HAS_TRANSACTIONS)
                | (group.linkCursors().isEmpty() ? 0 : HAS_LINK_CURSORS)
                | (queues.deferred().isEmpty() ? 0 : HAS_DEFERRED)
                | (evictions.hasRecords() ? HAS_EVICTION_RECORDS : 0)
                | (group.producers().sequences.isEmpty() ? 0 : HAS_BATCH_HISTORIES));
        if (!queues.softDeleted().isEmpty()) {
            queues.softDeleted().write(out);
        }
        if (!queues.deferred().isEmpty()) {
            queues.deferred().write(out);
        }
        out.i64(group.storedDueMs());
        out.varint(group.quarantinedIndex());
        queues.write(out);
        group.producers().write(out);
        if (evictions.hasRecords()) {
            evictions.writeRecords(out);
        }
        if (out.has(FormatFeature.OUTCOMES_ON_ARRIVAL)) {
            group.forwarded().write(out);
        }
        group.consumers().write(out);
        if (out.has(FormatFeature.LOCAL_QUEUES)) {
            group.sessionStates().write(out);
            group.temporaryQueues().write(out);
            group.handlers().declarations().write(out);
        }
        if (transactions != null) {
            transactions.write(out);
        }
        if (!group.linkCursors().isEmpty()) {
            group.linkCursors().write(out);
        }
    }

    /**
     * Reads a group from a snapshot or an image, and adds its pins and counts to the ledger of {@code context}. The
     * caller must add the group to its {@link Groups}.
     */
    public static GroupMachine read(StateReader in, GroupContext context) {
        context.idleClock().read(in);
        GroupForm form = GroupForm.ofWire(in.u8());
        GroupMachine group = new GroupMachine(context, form, in.controlIndex(in.varint()), in.string());
        group.handlers().lastEpoch = in.i32();
        int flags = in.u8();
        if ((flags & HAS_SOFT_DELETED) != 0) {
            group.queues().softDeleted().read(in);
        }
        if ((flags & HAS_DEFERRED) != 0) {
            group.queues().deferred().read(in);
        }
        long dueMs = in.i64();
        long quarantinedIndex = in.varint();
        group.restore((flags & DELETED) != 0, dueMs, quarantinedIndex);
        group.queues().read(in);
        group.producers().read(in, (flags & HAS_BATCH_HISTORIES) != 0);
        if ((flags & HAS_EVICTION_RECORDS) != 0) {
            new GroupEvictions(group).readRecords(in);
        }
        if (in.has(FormatFeature.OUTCOMES_ON_ARRIVAL)) {
            group.forwarded().read(in);
        }
        group.consumers().read(in);
        if (in.has(FormatFeature.LOCAL_QUEUES)) {
            group.sessionStates().read(in);
            group.temporaryQueues().read(in);
            group.handlers().declarations().read(in);
        }
        if ((flags & HAS_TRANSACTIONS) != 0) {
            group.getOrCreateTransactions().read(in);
        }
        if ((flags & HAS_LINK_CURSORS) != 0) {
            group.linkCursors().read(in);
        }
        group.releases().read(in);
        group.footprint().recountSoftDeleted();
        return group;
    }
}
