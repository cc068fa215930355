package io.sluice.metrics;

import io.sluice.metrics.Event.Kind;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores this node's recent events for the console, and decides which of them get a log line: only the first occurrence
 * of an event does. An occurrence within a minute of the previous one belongs to the same event.
 * <p>Invariants: at most {@link #MOST} events are stored, and at most {@link #MOST_OF_ONE} for one tenant or for the
 * node itself. The least recent events are evicted first, and no tenant's events evict those of the node. Safe for any
 * thread.
 */
public final class Events {
    static final long QUIET_MS = 60_000;
    static final int MOST = 2_000;
    static final int MOST_OF_ONE = 100;
    /** The maximum number of log lines per second. */
    static final int MAX_LINES_PER_SECOND = 20;

    private static final long SECOND_MS = 1_000;

    private final LongSupplier wallMs;
    private final IgnoredSettings ignoredSettings;
    private final Map<EventKey, StoredEvent> newest = new HashMap<>();
    private final Map<String, LinkedHashSet<StoredEvent>> byTenant = new HashMap<>();
    /** The events of all tenants, with the most recent one last. */
    private final LinkedHashSet<StoredEvent> ofTenants = new LinkedHashSet<>();

    private long loggedSinceMs;
    private int loggedCount;

    private record EventKey(Kind kind, String tenant, String text) {}

    private static final class StoredEvent {
        private final EventKey key;
        private final String subject;
        private final long beganMs;
        private long lastMs;
        private long count;

        StoredEvent(EventKey key, String subject, long nowMs) {
            this.key = key;
            this.subject = subject;
            this.beganMs = nowMs;
            this.lastMs = nowMs;
        }

        Event view() {
            return new Event(key.kind, key.tenant, subject, key.text, beganMs, lastMs, count);
        }
    }

    public Events(LongSupplier wallMs) {
        this.wallMs = wallMs;
        this.ignoredSettings = new IgnoredSettings(this, wallMs);
    }

    /** Returns the reports of settings that have no effect. They stay longer than their events. */
    public IgnoredSettings ignoredSettings() {
        return ignoredSettings;
    }

    /**
     * Records an occurrence that concerns the whole cluster.
     * @param text identifies the event, so it must be the same for each occurrence
     * @return whether the caller should log a line
     */
    public boolean happened(Kind kind, String subject, String text) {
        return happened(kind, "", subject, text, 1);
    }

    /**
     * Records an occurrence that concerns a tenant.
     * @param text identifies the event, so it must be the same for each occurrence
     * @return whether the caller should log a line
     */
    public synchronized boolean happened(Kind kind, String tenant, String subject, String text, long count) {
        long nowMs = wallMs.getAsLong();
        EventKey key = new EventKey(kind, tenant, text);
        StoredEvent last = newest.get(key);
        boolean begins = last == null || nowMs - last.lastMs >= QUIET_MS;
        StoredEvent stored = last == null || begins ? new StoredEvent(key, subject, nowMs) : last;
        stored.lastMs = nowMs;
        stored.count += count;
        newest.put(key, stored);
        keep(stored);
        return begins && mayLog(nowMs);
    }

    private void keep(StoredEvent stored) {
        String tenant = stored.key.tenant;
        LinkedHashSet<StoredEvent> own = byTenant.computeIfAbsent(tenant, none -> new LinkedHashSet<>());
        own.remove(stored);
        own.add(stored);
        if (!tenant.isEmpty()) {
            ofTenants.remove(stored);
            ofTenants.add(stored);
        }
        if (own.size() > MOST_OF_ONE) {
            drop(own.iterator().next());
        } else if (ofTenants.size() > MOST - MOST_OF_ONE) {
            drop(ofTenants.iterator().next());
        }
    }

    private void drop(StoredEvent stored) {
        newest.remove(stored.key, stored);
        ofTenants.remove(stored);
        LinkedHashSet<StoredEvent> own = byTenant.get(stored.key.tenant);
        if (own != null && own.remove(stored) && own.isEmpty()) {
            byTenant.remove(stored.key.tenant);
        }
    }

    private boolean mayLog(long nowMs) {
        if (Math.abs(nowMs - loggedSinceMs) >= SECOND_MS) {
            loggedSinceMs = nowMs;
            loggedCount = 0;
        }
        return ++loggedCount <= MAX_LINES_PER_SECOND;
    }

    /** Removes the events of a deleted tenant, so that a later tenant of the same name does not see them. */
    synchronized void forget(String tenant) {
        ignoredSettings.forget(tenant);
        List.copyOf(byTenant.getOrDefault(tenant, new LinkedHashSet<>())).forEach(this::drop);
    }

    /**
     * Returns the matching events, the most recent first.
     * @param tenant null for all events, including those of the cluster
     */
    public synchronized List<Event> find(@Nullable String tenant, Predicate<Event> wanted, int most) {
        return (tenant == null
                        ? byTenant.values().stream()
                        : List.of(byTenant.getOrDefault(tenant, new LinkedHashSet<>())).stream())
                .flatMap(LinkedHashSet::stream)
                .map(StoredEvent::view)
                .filter(wanted)
                .sorted((one, other) -> Long.compare(other.lastMs(), one.lastMs()))
                .limit(most)
                .toList();
    }
}
