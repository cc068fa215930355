package io.sluice.tenantmanager.directory;

import io.sluice.queuegroups.api.UsePage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Records when each API key or login rule was last used on this node, so that the admin API can tell whether a key is
 * still in use. A use is remembered for {@link UsePage#WINDOW_MS}, which is one hour. The caller persists the entries
 * across restarts with {@link #save} and {@link #restore}.
 *
 * <p><em>Invariants:</em> it has at most one entry for each key and rule that existed since the last {@link #sweep}.
 * Safe for any thread.
 */
public final class RecentLogins {
    /** A key that stays in use is saved again after this time. */
    private static final long RESAVE_MS = 300_000;

    private final LongSupplier monotonicMs;
    private final Map<TenantKey, Times> byKey = new ConcurrentHashMap<>();

    private record TenantKey(long tenantId, String keyName) {}

    private static final class Times {
        volatile long usedMs;
        volatile long savedMs;

        Times(long nowMs) {
            usedMs = nowMs;
            savedMs = nowMs - RESAVE_MS;
        }
    }

    /** @param monotonicMs a monotonic clock */
    public RecentLogins(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    /** Records that the API key is used now. */
    public void note(long tenantId, String keyName) {
        long nowMs = monotonicMs.getAsLong();
        TenantKey key = new TenantKey(tenantId, keyName);
        Times known = byKey.get(key);
        if (known == null) {
            byKey.putIfAbsent(key, new Times(nowMs));
        } else if (known.usedMs != nowMs) {
            known.usedMs = nowMs;
        }
    }

    /** Returns the time since the last use of the API key, or {@link UsePage#UNUSED} after an hour without use. */
    public long idleMs(long tenantId, String keyName) {
        Times known = byKey.get(new TenantKey(tenantId, keyName));
        long idleMs = known == null ? UsePage.UNUSED : monotonicMs.getAsLong() - known.usedMs;
        return idleMs < UsePage.WINDOW_MS ? idleMs : UsePage.UNUSED;
    }

    /**
     * Removes the entries that were not used in the last hour. Returns whether the caller should {@link #save} again.
     */
    public boolean sweep() {
        long nowMs = monotonicMs.getAsLong();
        boolean forgot = byKey.values().removeIf(times -> nowMs - times.usedMs >= UsePage.WINDOW_MS);
        return forgot || byKey.values().stream().anyMatch(times -> times.usedMs - times.savedMs >= RESAVE_MS);
    }

    /** Forgets the tenants with these ids. The next {@link #save} leaves them out. */
    public void forgetTenants(LongPredicate which) {
        byKey.keySet().removeIf(key -> which.test(key.tenantId));
    }

    /**
     * Returns one line for each entry. A line has an age instead of a time, so that the node's downtime does not count.
     */
    public List<String> save() {
        long nowMs = monotonicMs.getAsLong();
        return byKey.entrySet().stream()
                .map(each -> {
                    Times times = each.getValue();
                    times.savedMs = times.usedMs;
                    return each.getKey().tenantId + " " + Math.max(0, nowMs - times.savedMs) + " "
                            + each.getKey().keyName;
                })
                .toList();
    }

    /**
     * Restores one line of {@link #save}.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    public void restore(String line) {
        String[] parts = line.split(" ", 3);
        if (parts.length < 3) {
            throw new IllegalArgumentException("'" + line + "' is not a tenant, an age and a key");
        }
        byKey.putIfAbsent(
                new TenantKey(Long.parseLong(parts[0]), parts[2]),
                new Times(monotonicMs.getAsLong() - Long.parseLong(parts[1])));
    }
}
