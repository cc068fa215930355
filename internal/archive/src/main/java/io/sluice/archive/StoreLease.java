package io.sluice.archive;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The lock of a store that has none of its own. A writer keeps a fresh file in {@code locks}, and may write once it has
 * found no other one there. The next writer deletes a stale file, which tells its owner.
 *
 * <p><em>Invariants:</em> a holder never writes a name twice, so no late write can bring a deleted file back. A renewal
 * counts only if the former file outlasted the writing of the new one. A lost lease stays lost. Safe for any thread.
 */
public final class StoreLease implements BackupStore.WriteLock {
    private static final String LOCKS = "locks/";
    private static final Duration RENEWAL = Duration.ofSeconds(5);
    private static final int RENEWALS_UNTIL_STALE = 6;

    private final BackupStore store;
    private final Duration renewal;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private String own = UUID.randomUUID().toString();
    private long renewedMs;
    private boolean closed;
    private volatile boolean lost;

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

    static IOException takenOver(BackupStore store) {
        return new IOException(
                "another backup took over " + store.describe("") + " while this one stalled: run it again");
    }

    private synchronized void awaitOthers() throws IOException {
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
        List<String> stale = others.entrySet().stream()
                .filter(other -> other.getValue().isBefore(staleBefore))
                .map(Map.Entry::getKey)
                .toList();
        for (String name : stale) {
            store.delete(LOCKS + name);
        }
        if (stale.isEmpty()) {
            return others;
        }
        // Their owner may have renewed just before the deletion. Only a later listing shows that.
        others = store.list(LOCKS);
        if (others.remove(own) == null || stale.stream().anyMatch(others::containsKey)) {
            throw busy(store);
        }
        return others;
    }

    /** By the wall clock, which also counts the time in which this machine slept. */
    @Override
    public synchronized void check() throws IOException {
        if (lost || Math.abs(System.currentTimeMillis() - renewedMs) >= renewal.toMillis()) {
            confirm();
        }
    }

    @Override
    public synchronized void confirm() throws IOException {
        if (lost || closed) {
            throw takenOver(store);
        }
        long begunMs = System.currentTimeMillis();
        String next = UUID.randomUUID().toString();
        String surplus = next;
        try {
            store.touch(LOCKS + next);
            lost = !store.list(LOCKS).keySet().containsAll(List.of(own, next));
            if (lost) {
                throw takenOver(store);
            }
            surplus = own;
            own = next;
            renewedMs = begunMs;
        } finally {
            deleteQuietly(surplus);
        }
        // The process may have been paused since the listing.
        if (System.currentTimeMillis() - begunMs >= renewal.toMillis()) {
            lost = !store.list(LOCKS).containsKey(own);
            if (lost) {
                throw takenOver(store);
            }
        }
    }

    @Override
    public boolean isLost() {
        return lost;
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
        closed = true;
        timer.shutdown();
        deleteQuietly(own);
    }

    private void deleteQuietly(String name) {
        try {
            store.delete(LOCKS + name);
        } catch (IOException ignored) {
            // It becomes stale.
        }
    }
}
