package io.sluice.tenantmanager.control;

import io.sluice.tenantmanager.control.ControlResult.Done;
import io.sluice.tenantmanager.control.ControlResult.Refused;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the queues of all tenants together by this node's heap, before a command is logged.
 *
 * <p>A tenant may have as many queues as are still free, so the one with the most is refused first. A tenant with few
 * is never refused. Safe for any thread.
 */
public final class QueueMemory {
    /** Of an empty queue in the control state, the directory and its shard. */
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

    /** Why the command must not be logged, or null. */
    public @Nullable Refused refuse(ControlCommand command) {
        long named = command.queueSpecs().count();
        long free = mostQueues - reserved.get() - state.queueCount();
        if (named == 0 || free - named >= Bounds.QUEUES_PER_TENANT) {
            return null;
        }
        TenantRecord after = machine.preview(command) instanceof Done done ? done.tenant() : null;
        if (after == null) {
            return null;
        }
        TenantRecord before = state.tenant(after.name());
        int had = before == null ? 0 : before.queueCount();
        if (after.queueCount() <= Math.max(Math.max(had, FEW), (free + had) / 2)) {
            return null;
        }
        return Refused.quota(
                "queues",
                "the nodes have no memory for " + after.queueCount() + " queues of tenant '" + after.name()
                        + "': delete queues, or have the operator raise SLUICE_HEAP");
    }

    /** As {@link #refuse}. If it answers null, the command's queues count as made until {@link #release}. */
    public @Nullable Refused reserve(ControlCommand command) {
        long named = command.queueSpecs().count();
        if (named == 0) {
            return null;
        }
        synchronized (this) {
            Refused refused = refuse(command);
            reserved.addAndGet(refused == null ? named : 0);
            return refused;
        }
    }

    /** The command has its outcome. */
    public void release(ControlCommand command) {
        reserved.addAndGet(-command.queueSpecs().count());
    }
}
