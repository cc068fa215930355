package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.command.EvictProducersCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand.Kind;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.IdleProducers;
import io.sluice.queuegroups.machine.transaction.GroupTransactions;
import org.jspecify.annotations.Nullable;

/**
 * A view of the producer state of one group that may be evicted, and of the {@link EvictionRecords} that evictions have
 * left. It applies EVICT_PRODUCERS.
 */
public final class GroupEvictions {
    private final GroupMachine group;
    private final EvictionRecords named;
    private final EvictionRecords histories;

    GroupEvictions(GroupMachine group) {
        this.group = group;
        this.named = group.producers().evicted;
        this.histories = group.producers().sequences.evicted;
    }

    public long tenantId() {
        return group.tenantId();
    }

    public long groupId() {
        return group.groupId();
    }

    /** Returns the state of one kind, or null if the group cannot have any. Only a command may evict from it. */
    public @Nullable IdleProducers idle(Kind kind) {
        GroupTransactions transactions = group.transactions();
        return switch (kind) {
            case NAMED_PRODUCERS -> group.producers();
            case BATCH_HISTORIES -> group.producers().sequences;
            case TRANSACTIONAL_IDS -> transactions == null ? null : transactions.idleIds();
            case PRODUCER_RECORDS -> named;
            case HISTORY_RECORDS -> histories;
        };
    }

    void apply(EvictProducersCommand command) {
        IdleProducers idle = idle(command.kind());
        int count = 0;
        while (idle != null
                && count < command.maxCount()
                && idle.oldestUseMs() <= command.usedUntilMs()
                && idle.evictLongestIdle()) {
            count++;
        }
        group.context().shard().changes().addEvicted(count);
    }

    /** Returns the heap of the records. */
    public long recordBytes() {
        return named.heapBytes() + histories.heapBytes();
    }

    /** Returns how many producers, batch histories and transactional ids were evicted since the last call. */
    public long takeEvictedCount() {
        GroupTransactions transactions = group.transactions();
        return named.takeEvictedCount()
                + histories.takeEvictedCount()
                + (transactions == null ? 0 : transactions.takeEvictedCount());
    }

    /** Returns how many evicted producers and batch histories have lost their records early since the last call. */
    public long takeForgottenCount() {
        return named.takeForgottenCount() + histories.takeForgottenCount();
    }

    boolean hasRecords() {
        return !named.isEmpty() || !histories.isEmpty();
    }

    void writeRecords(StateWriter out) {
        named.write(out);
        histories.write(out);
    }

    void readRecords(StateReader in) {
        named.read(in);
        histories.read(in);
    }
}
