package io.sluice.tenantmanager.control;

import io.sluice.config.FreeShare;
import io.sluice.tenantmanager.control.ControlResult.Done;
import io.sluice.tenantmanager.control.ControlResult.Refused;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the queues of all tenants together by this node's heap, before a command is logged.
 *
 * <p>Each tenant gets its {@link FreeShare}, whatever its weight. Safe for any thread.
 */
public final class QueueMemory {
    /** The heap that an empty queue takes in the control state, the directory and its shard. */
    private static final int QUEUE_BYTES = 4 << 10;

    private static final int HEAP_SHARE = 4;
    private static final int FEW = 100;

    private final ControlState state;
    private final ControlMachine machine;
    private final long mostQueues;
    private final AtomicLong reserved = new AtomicLong();

    public QueueMemory(ControlState state, ControlMachine machine, long heapBytes) {
        this.state = state;
        this.machine = machine;
        this.mostQueues = heapBytes / HEAP_SHARE / QUEUE_BYTES;
    }

    /**
     * What a command would add.
     *
     * @param refused why it must not be logged, or null
     */
    public record Growth(long queueCount, @Nullable Refused refused) {
        private static final Growth NONE = new Growth(0, null);
    }

    /** Changes nothing. */
    public Growth growth(ControlCommand command) {
        long named = NamedQueues.of(command).count();
        long free = freeQueues();
        if (command instanceof ImportStep.BeginImport begin) {
            return growth(begin.tenant().withName(begin.target()), free);
        }
        boolean plenty = free - named >= Bounds.QUEUES_PER_TENANT;
        if (named == 0 || (plenty && named <= FEW)) {
            return new Growth(named, null);
        }
        ControlResult preview = machine.preview(command);
        if (preview instanceof Refused refused) {
            // In the log it might succeed, behind a command that is still on its way.
            return plenty || named <= FEW ? Growth.NONE : new Growth(0, refused);
        }
        return growth(Objects.requireNonNull(((Done) preview).tenant()), free);
    }

    private Growth growth(TenantRecord after, long free) {
        TenantRecord before = state.tenant(after.name());
        long had = before == null ? 0 : before.queueCount();
        long freeAfter = free + had - after.queueCount();
        if (after.queueCount() <= FreeShare.limit(freeAfter, 1, Math.max(had, FEW))) {
            return new Growth(Math.max(0, after.queueCount() - had), null);
        }
        String message = "the nodes have no memory for " + after.queueCount() + " queues of tenant '" + after.name()
                + "': delete queues, or have the operator raise SLUICE_HEAP";
        return new Growth(0, Refused.quota("queues", message));
    }

    /** As {@link #growth}; the queues count as made until {@link #release}. */
    public Growth reserve(ControlCommand command) {
        if (NamedQueues.of(command).findAny().isEmpty()) {
            return Growth.NONE;
        }
        synchronized (this) {
            Growth growth = growth(command);
            reserved.addAndGet(growth.queueCount);
            return growth;
        }
    }

    /** The command has its outcome. */
    public void release(Growth growth) {
        reserved.addAndGet(-growth.queueCount);
    }

    /** Deleted tenants do not count, since they are purged to make room. */
    public long freeQueues() {
        return mostQueues - reserved.get() - state.queueCount();
    }
}
