package io.sluice.tenantmanager.service;

import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.TenantDirectory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets admin requests wait until their change has reached the data shards. A change creates <em>tasks</em> in the
 * control state, such as defining a queue in its data shard. A task is pending until an entry of the control log
 * records that shard's confirmation. Safe for any thread.
 */
final class TaskWaiters {
    private final ControlState state;
    private final TenantDirectory directory;
    private final AtomicLong next = new AtomicLong();
    private final Map<Long, Waiter> waiting = new ConcurrentHashMap<>();

    private record Waiter(List<Long> tasks, CompletableFuture<Void> settled) {}

    TaskWaiters(ControlState state, TenantDirectory directory) {
        this.state = state;
        this.directory = directory;
    }

    /**
     * Completes once none of the tasks is pending, and the {@link TenantDirectory} reflects the entry that confirmed
     * the last one.
     */
    CompletableFuture<Void> await(List<Long> tasks) {
        Waiter waiter = new Waiter(List.copyOf(tasks), new CompletableFuture<>());
        long number = next.incrementAndGet();
        waiting.put(number, waiter);
        check(number, waiter);
        return waiter.settled();
    }

    /** Removes a waiter whose request no longer waits. */
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    void giveUp(CompletableFuture<Void> settled) {
        waiting.values().removeIf(waiter -> waiter.settled() == settled);
    }

    /**
     * Completes the waiters whose tasks are all confirmed. It is called on the apply thread after each entry or
     * snapshot, once the directory is updated.
     */
    void applied() {
        waiting.forEach(this::check);
    }

    private void check(long number, Waiter waiter) {
        // The tasks are read first, so that the directory is compared with the entry that closed them.
        if (waiter.tasks().stream().allMatch(id -> state.task(id) == null) && directory.isComplete()) {
            waiting.remove(number);
            waiter.settled().complete(null);
        }
    }
}
