package io.sluice.tenantmanager.directory;

import io.sluice.queuegroups.api.UsePage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Records when each API key or login rule was last used on this node.
 *
 * <p><em>Invariants:</em> it has at most one entry for each key and rule that existed since the last {@link #sweep}.
 * Safe for any thread.
 */
public final class RecentLogins {
    /** A key that stays in use is saved again after this time. */
    private static final long RESAVE_MS = 300_000;

    private final LongSupplier steadyMs;
    private final Map<Holder, Times> byHolder = new ConcurrentHashMap<>();

    private record Holder(long tenantId, String keyName) {}

    private static final class Times {
        volatile long usedMs;
        volatile long savedMs;

        Times(long nowMs) {
            usedMs = nowMs;
            savedMs = nowMs - RESAVE_MS;
        }
    }

    /** @param steadyMs a monotonic clock */
    public RecentLogins(LongSupplier steadyMs) {
        this.steadyMs = steadyMs;
    }

    public void note(long tenantId, String keyName) {
        long nowMs = steadyMs.getAsLong();
        Holder holder = new Holder(tenantId, keyName);
        Times known = byHolder.get(holder);
        if (known == null) {
            byHolder.putIfAbsent(holder, new Times(nowMs));
        } else if (known.usedMs != nowMs) {
            known.usedMs = nowMs;
        }
    }

    /** Returns the time since the last use of the API key, or {@link UsePage#UNUSED}. */
    public long idleMs(long tenantId, String keyName) {
        Times known = byHolder.get(new Holder(tenantId, keyName));
        long idleMs = known == null ? UsePage.UNUSED : steadyMs.getAsLong() - known.usedMs;
        return idleMs < UsePage.WINDOW_MS ? idleMs : UsePage.UNUSED;
    }

    /**
     * Removes the entries that were not used within the window. Returns whether the last {@link #save} is out of date.
     */
    public boolean sweep() {
        long nowMs = steadyMs.getAsLong();
        boolean forgot = byHolder.values().removeIf(times -> nowMs - times.usedMs >= UsePage.WINDOW_MS);
        return forgot || byHolder.values().stream().anyMatch(times -> times.usedMs - times.savedMs >= RESAVE_MS);
    }

    /** Forgets the tenants with these ids. The next {@link #save} leaves them out. */
    public void forgetTenants(LongPredicate which) {
        byHolder.keySet().removeIf(holder -> which.test(holder.tenantId));
    }

    /**
     * Returns one line for each entry. A line has an age instead of a time, so that the node's downtime does not count.
     */
    public List<String> save() {
        long nowMs = steadyMs.getAsLong();
        return byHolder.entrySet().stream()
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
        byHolder.putIfAbsent(
                new Holder(Long.parseLong(parts[0]), parts[2]),
                new Times(steadyMs.getAsLong() - Long.parseLong(parts[1])));
    }
}
