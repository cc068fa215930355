package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.Key;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the control state that lists the soft-deleted API keys of all tenants: keys that are revoked, but can
 * still be undeleted. They are in no {@link TenantRecord}, so logins and exports do not find them.
 *
 * <p><i>Confined to:</i> written by the apply thread alone; read by any thread.
 */
public final class DeletedKeys {
    private final Map<Long, NavigableMap<Long, KeptKey>> byTenant = new ConcurrentSkipListMap<>();
    private final AtomicLong heapBytes = new AtomicLong();

    /** Returns a tenant's soft-deleted API keys, by id. */
    public NavigableMap<Long, KeptKey> of(long tenantId) {
        return Collections.unmodifiableNavigableMap(byTenant.getOrDefault(tenantId, Collections.emptyNavigableMap()));
    }

    /** Returns a tenant's soft-deleted API keys of this name, the oldest deletion first. */
    public List<KeptKey> named(long tenantId, String name) {
        return of(tenantId).values().stream()
                .filter(kept -> kept.key().name().equals(name))
                .toList();
    }

    /**
     * Returns the live and soft-deleted API keys that a permanent revocation of this name removes.
     *
     * @param made whether to include the keys that were created with them, transitively
     * @param sparedIds the ids of soft-deleted keys of this name that are to stay
     */
    public Set<Key> endedBy(TenantRecord tenant, String name, boolean made, List<Long> sparedIds) {
        Set<Key> named = new LinkedHashSet<>();
        Stream.ofNullable(tenant.keys().get(name)).forEach(named::add);
        Set<Long> spared = new LinkedHashSet<>(sparedIds);
        named(tenant.id(), name).stream()
                .filter(kept -> !spared.contains(kept.id()))
                .forEach(kept -> named.add(kept.key()));
        return made
                ? tenant.withAllTheyMade(
                        named,
                        of(tenant.id()).values().stream().map(KeptKey::key).toList())
                : named;
    }

    public List<KeptKey> all() {
        return byTenant.values().stream()
                .flatMap(keys -> keys.values().stream())
                .toList();
    }

    public boolean isEmpty() {
        return byTenant.isEmpty();
    }

    public long heapBytes() {
        return heapBytes.get();
    }

    public void put(KeptKey kept) {
        KeptKey before = byTenant.computeIfAbsent(kept.tenantId(), any -> new ConcurrentSkipListMap<>())
                .put(kept.id(), kept);
        heapBytes.addAndGet(kept.heapBytes() - (before == null ? 0 : before.heapBytes()));
    }

    public void remove(KeptKey kept) {
        Map<Long, KeptKey> keys = byTenant.get(kept.tenantId());
        KeptKey removed = keys == null ? null : keys.remove(kept.id());
        if (keys != null && removed != null) {
            heapBytes.addAndGet(-removed.heapBytes());
            if (keys.isEmpty()) {
                byTenant.remove(kept.tenantId());
            }
        }
    }

    void load(@Nullable List<KeptKey> stored) {
        all().forEach(this::remove);
        if (stored != null) {
            stored.forEach(this::put);
        }
    }

    /** Extends every grace period. */
    public void keepLonger(long moreMs) {
        all().forEach(kept -> put(kept.keptLonger(moreMs)));
    }
}
