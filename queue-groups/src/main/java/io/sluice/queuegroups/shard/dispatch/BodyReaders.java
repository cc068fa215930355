package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.TenantWorkers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's threads that read log entries from disk, and that encode large responses. They serve the tenants in
 * rotation, so a tenant that drains a deep backlog does not block the others. Jobs for {@link HeavyTenants} wait while
 * these tenants are paused.
 *
 * <p>Safe for any thread.
 */
public final class BodyReaders implements TenantWorkers, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BodyReaders.class);

    /** Entries that each thread has read and no event loop has taken yet. */
    private static final int MAX_UNTAKEN = 2;

    private static final long LONGEST_WAIT_MS = 1_000;

    /** What a read counts beside the bytes that are wanted of it. */
    static final int READ_BYTES = 4_096;

    /** As the bytes of a job: the job uses a slice, but does not count against its tenant's allowance. */
    static final long UNCOUNTED = -1;

    /** To read, check and pass on a byte. Not measured, since a slow disk must not lengthen pauses. */
    static final int WORK_NS_PER_BYTE = 1;

    /** Makes a tenant heavy that takes more than 2 % of a core. */
    private static final int CHARGED_NS_PER_BYTE = 20;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final Map<Long, ArrayDeque<Job>> jobsByTenant = new HashMap<>();
    private final ArrayDeque<Long> turns = new ArrayDeque<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Semaphore room;
    private final HeavyTenants heavy;
    private boolean closed;

    /**
     * One read.
     *
     * @param bytes that the tenant wants; the rest of the entry may belong to others
     * @param read runs on a reader thread, and must pass its outcome on
     */
    record Job(long tenantId, long bytes, Runnable read) {}

    /** @param threadCount 0 runs each job on the thread that submits it, as a simulation needs */
    public BodyReaders(int threadCount, HeavyTenants heavy) {
        this.heavy = heavy;
        this.room = new Semaphore(Math.max(1, threadCount * MAX_UNTAKEN));
        for (int i = 0; i < threadCount; i++) {
            Thread thread = new Thread(this::run, "sluice-body-reader-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    @Override
    public void work(long tenantId, BooleanSupplier step) {
        submit(stepJob(tenantId, step));
    }

    private Job stepJob(long tenantId, BooleanSupplier step) {
        return new Job(tenantId, UNCOUNTED, () -> {
            long startNs = heavy.contention().nowNs();
            boolean more = step.getAsBoolean();
            charge(tenantId, 0, heavy.contention().nowNs() - startNs);
            if (more) {
                goOn(stepJob(tenantId, step));
            }
        });
    }

    void submit(Job job) {
        add(job, true);
    }

    /** As the last act of a job. Its thread is free next, so no other one is woken. */
    void goOn(Job job) {
        add(job, false);
    }

    private void add(Job job, boolean wakes) {
        if (threads.isEmpty()) {
            job.read().run();
            return;
        }
        lock.lock();
        try {
            ArrayDeque<Job> jobs = jobsByTenant.computeIfAbsent(job.tenantId(), tenant -> new ArrayDeque<>());
            jobs.addLast(job);
            if (jobs.size() == 1) {
                turns.addLast(job.tenantId());
            }
            if (wakes) {
                work.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Call it on a reader thread, before a read: event loops that are busy must not find the heap full of entries.
     *
     * @return whether {@link #taken} must follow; an event loop that hangs delays the bodies of others only briefly
     */
    boolean awaitRoom() {
        try {
            // Without threads, the caller is the event loop that it would wait for.
            return !threads.isEmpty() && room.tryAcquire(LONGEST_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Counts work of a job that its bytes did not foretell. Cheap bytes count as they are, others by their time. */
    void charge(long tenantId, long bytes, long workNs) {
        lock.lock();
        try {
            heavy.recordUsage(tenantId, 0, Math.max(bytes, workNs / CHARGED_NS_PER_BYTE));
            if (heavy.isHeavy(tenantId)) {
                heavy.recordWork(workNs);
            }
        } finally {
            lock.unlock();
        }
    }

    /** An event loop has taken what was read. */
    void taken() {
        room.release();
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            work.signalAll();
        } finally {
            lock.unlock();
        }
        for (Thread thread : threads) {
            join(thread);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        for (Job job = next(); job != null; job = next()) {
            try {
                job.read().run();
            } catch (RuntimeException e) {
                LOG.error("body reader: unexpected failure", e);
            }
        }
    }

    /** Waits for the next job in the rotation, and returns it. Returns null once the readers are closed. */
    private @Nullable Job next() {
        lock.lock();
        try {
            while (!closed) {
                long pauseMs = heavy.pauseMs();
                for (Long tenant : turns) {
                    if (pauseMs == 0 || !heavy.isHeavy(tenant)) {
                        return take(tenant);
                    }
                }
                if (turns.isEmpty()) {
                    work.await();
                } else {
                    boolean unused = work.await(pauseMs, TimeUnit.MILLISECONDS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return null;
    }

    private Job take(Long tenant) {
        turns.remove(tenant);
        ArrayDeque<Job> jobs = Objects.requireNonNull(jobsByTenant.get(tenant), "a turn without jobs");
        Job job = jobs.removeFirst();
        if (jobs.isEmpty()) {
            jobsByTenant.remove(tenant);
        } else {
            turns.addLast(tenant);
        }
        if (job.bytes() == UNCOUNTED) {
            return job;
        }
        long bytes = READ_BYTES + job.bytes();
        heavy.recordUsage(tenant, 1, bytes);
        if (heavy.isHeavy(tenant)) {
            heavy.recordWork(bytes * WORK_NS_PER_BYTE);
        }
        return job;
    }
}
