package io.sluice.archive;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The lock of a store that has none of its own. A writer keeps a file in {@code locks} fresh, and may write if it found
 * no other one there afterwards. The next writer deletes a stale file, which tells its owner. Safe for any thread.
 */
public final class StoreLease implements BackupStore.WriteLock {
    private static final String LOCKS = "locks/";
    private static final Duration RENEWAL = Duration.ofSeconds(5);
    private static final int RENEWALS_UNTIL_STALE = 6;

    private final BackupStore store;
    private final Duration renewal;
    private final String own = UUID.randomUUID().toString();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private long renewedMs;

    private StoreLease(BackupStore store, Duration renewal) {
        this.store = store;
        this.renewal = renewal;
    }

    /** Waits for the lease of a killed writer to end, and refuses as soon as another writer shows that it lives. */
    public static StoreLease take(BackupStore store) throws IOException {
        return take(store, RENEWAL);
    }

    static StoreLease take(BackupStore store, Duration renewal) throws IOException {
        StoreLease lease = new StoreLease(store, renewal);
        try {
            lease.awaitOthers();
        } catch (IOException e) {
            lease.close();
            throw e;
        }
        var unused = lease.timer.scheduleWithFixedDelay(
                lease::renewQuietly, renewal.toMillis(), renewal.toMillis(), TimeUnit.MILLISECONDS);
        return lease;
    }

    static IOException busy(BackupStore store) {
        return new IOException("another backup writes to " + store.describe("") + ": wait until it ends");
    }

    private void awaitOthers() throws IOException {
        Map<String, Instant> first = freshOthers();
        for (Map<String, Instant> others = first; !others.isEmpty(); others = freshOthers()) {
            if (!first.entrySet().containsAll(others.entrySet())) {
                throw busy(store);
            }
            LockSupport.parkNanos(renewal.toNanos() / 2);
        }
    }

    /** Compares only times of the store's own clock. */
    private Map<String, Instant> freshOthers() throws IOException {
        store.touch(LOCKS + own);
        Map<String, Instant> others = store.list(LOCKS);
        Instant now = others.remove(own);
        if (now == null) {
            throw new IOException(store.describe("")
                    + " does not list a file that was just written: use a store with consistent listings");
        }
        Instant staleBefore = now.minus(renewal.multipliedBy(RENEWALS_UNTIL_STALE));
        for (Map.Entry<String, Instant> other : others.entrySet()) {
            if (other.getValue().isBefore(staleBefore)) {
                store.delete(LOCKS + other.getKey());
            }
        }
        others.values().removeIf(time -> time.isBefore(staleBefore));
        return others;
    }

    /** By the wall clock, which also counts the time in which this machine slept. */
    @Override
    public synchronized void check() throws IOException {
        long nowMs = System.currentTimeMillis();
        if (Math.abs(nowMs - renewedMs) < renewal.toMillis()) {
            return;
        }
        if (!store.list(LOCKS).containsKey(own)) {
            throw new IOException(
                    "another backup took over " + store.describe("") + " while this one stalled: run it again");
        }
        store.touch(LOCKS + own);
        renewedMs = nowMs;
    }

    private void renewQuietly() {
        try {
            check();
        } catch (IOException ignored) {
            // The writer checks again before it commits or deletes.
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        try {
            store.delete(LOCKS + own);
        } catch (IOException ignored) {
            // It becomes stale.
        }
    }
}
