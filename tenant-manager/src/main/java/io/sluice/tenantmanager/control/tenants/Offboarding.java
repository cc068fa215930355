package io.sluice.tenantmanager.control.tenants;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The part of the control state that concerns deletion. It lists the tenants that are protected from deletion, the
 * soft-deleted tenants, queues, groups, subscriptions and API keys, and the receipts of purged tenants. A soft-deleted
 * object, which names call <em>kept</em>, can be undeleted until its grace period ends. To <em>purge</em> a tenant is
 * to erase it permanently.
 *
 * <p><i>Confined to:</i> written by the apply thread alone; read by any thread.
 */
public final class Offboarding {

    /** The grace period, unless a deletion names another. */
    public static final long DEFAULT_KEEP_MS = TimeUnit.DAYS.toMillis(7);

    private static final int MAX_RECEIPTS = 10_000;
    private static final Stored EMPTY = new Stored(List.of(), Map.of(), Map.of(), List.of(), null, null);

    private final Set<Long> protectedIds = new ConcurrentSkipListSet<>();
    private final NavigableMap<Long, DeletedTenant> kept = new ConcurrentSkipListMap<>();
    private final Map<Long, Long> undeletedMs = new ConcurrentSkipListMap<>();
    private final NavigableMap<Long, PurgeReceipt> receipts = new ConcurrentSkipListMap<>();
    private final DeletedItems items = new DeletedItems();
    private final DeletedKeys keys = new DeletedKeys();

    /**
     * The content in a snapshot.
     *
     * @param items null while there are none, as in earlier format versions; so is {@code keys}
     */
    public record Stored(
            List<Long> protectedIds,
            Map<Long, DeletedTenant> kept,
            Map<Long, Long> undeletedMs,
            List<PurgeReceipt> receipts,
            @Nullable List<DeletedItem> items,
            @Nullable List<KeptKey> keys) {}

    public DeletedKeys keys() {
        return keys;
    }

    public DeletedItems items() {
        return items;
    }

    public boolean isProtected(TenantRecord tenant) {
        return protectedIds.contains(tenant.id());
    }

    /** Returns the soft-deleted tenants, by id. */
    public NavigableMap<Long, DeletedTenant> kept() {
        return Collections.unmodifiableNavigableMap(kept);
    }

    /** Returns the soft-deleted tenant with this account number, or null. */
    public @Nullable DeletedTenant find(long account) {
        return kept.values().stream()
                .filter(each -> each.record().account() == account)
                .findAny()
                .orElse(null);
    }

    /**
     * Returns the number of messages that a tenant had at its deletion, including those of its soft-deleted items.
     * Returns {@link Long#MAX_VALUE} if a count is unknown.
     */
    public long messagesOf(DeletedTenant tenant) {
        if (tenant.contents() == null) {
            return Long.MAX_VALUE;
        }
        long messages = tenant.contents().messages();
        for (DeletedItem item : items.of(tenant.record().id()).values()) {
            if (item.contents() == null) {
                return Long.MAX_VALUE;
            }
            messages += item.contents().messages();
        }
        return messages;
    }

    /**
     * Returns whether the tenant is soft-deleted, or has ever been undeleted and is not purged. A caller that does not
     * find such a tenant in the directory must not treat its groups as deleted.
     */
    public boolean mayReturn(long tenantId) {
        return kept.containsKey(tenantId) || undeletedMs.containsKey(tenantId);
    }

    /** Returns when the tenant got its name. Before that time, the name may have belonged to another tenant. */
    public long namedSinceMs(TenantRecord tenant) {
        return undeletedMs.getOrDefault(tenant.id(), tenant.createdMs());
    }

    /** Returns the receipts of purges, by sequence number. */
    public NavigableMap<Long, PurgeReceipt> receipts() {
        return Collections.unmodifiableNavigableMap(receipts);
    }

    public void protect(long tenantId, boolean on) {
        if (on) {
            protectedIds.add(tenantId);
        } else {
            protectedIds.remove(tenantId);
        }
    }

    public void keep(DeletedTenant tenant) {
        kept.put(tenant.record().id(), tenant);
    }

    public void undelete(long tenantId, long nowMs) {
        undeletedMs.put(tenantId, nowMs);
        kept.remove(tenantId);
    }

    public void forget(long tenantId) {
        kept.remove(tenantId);
        undeletedMs.remove(tenantId);
        keys.of(tenantId).values().forEach(keys::remove);
    }

    public void add(PurgeReceipt receipt) {
        receipts.put(receipt.sequence(), receipt);
        if (receipts.size() > MAX_RECEIPTS) {
            receipts.remove(ShortLived.firstToEvict(receipts.values())
                    .map(PurgeReceipt::sequence)
                    .orElseGet(receipts::firstKey));
        }
    }

    /** Returns the content for a snapshot: null if there is none, as in earlier format versions. */
    public @Nullable Stored image() {
        Stored image = new Stored(
                List.copyOf(protectedIds),
                new TreeMap<>(kept),
                new TreeMap<>(undeletedMs),
                List.copyOf(receipts.values()),
                items.isEmpty() ? null : items.all(),
                keys.isEmpty() ? null : keys.all());
        return image.equals(EMPTY) ? null : image;
    }

    /** Loads a snapshot. It adds before it removes, because other threads call {@link #mayReturn} meanwhile. */
    public void load(@Nullable Stored stored) {
        Stored image = Objects.requireNonNullElse(stored, EMPTY);
        undeletedMs.putAll(image.undeletedMs());
        kept.putAll(image.kept());
        undeletedMs.keySet().retainAll(image.undeletedMs().keySet());
        kept.keySet().retainAll(image.kept().keySet());
        protectedIds.clear();
        protectedIds.addAll(image.protectedIds());
        receipts.clear();
        image.receipts().forEach(this::add);
        items.load(image.items());
        keys.load(image.keys());
    }
}
