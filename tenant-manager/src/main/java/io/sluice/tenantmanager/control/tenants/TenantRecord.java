package io.sluice.tenantmanager.control.tenants;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's definition as the control shard stores it, with its limits, API keys, queue groups and queues. Immutable.
 *
 * <p>Users define <em>home groups</em>, such as {@code orders}, which have partition 0 of their queues. Partition N is
 * in the derived <em>sibling group</em> {@code orders~N}; see {@link Partitions}.
 *
 * @param id never reused
 * @param account 12 random digits that name the tenant to clients of AWS protocols, without revealing its id; never
 *     changed
 * @param limits its own settings, which override those of its plan
 * @param weight its share when tenants compete for appends to a shard's log, from 1 to 100
 * @param groups the home groups and the sibling groups, by name
 * @param ownership null unless it has an owner or a contact, so that older format versions can read the record
 * @param createdFormat the cluster's format version when the tenant was created; null before
 *     {@link FormatFeature#TENANT_FORMATS}. It survives an undeletion and an import
 */
public record TenantRecord(
        long id,
        long account,
        String name,
        String displayName,
        String plan,
        LimitSettings limits,
        int weight,
        boolean suspended,
        Map<String, Key> keys,
        SortedMap<String, GroupRecord> groups,
        long createdMs,
        long changedMs,
        @Nullable Ownership ownership,
        @Nullable Integer createdFormat) {
    public TenantRecord {
        ownership = Ownership.NONE.equals(ownership) ? null : ownership;
        keys = TenantKeys.of(keys);
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    }

    /** Returns the owner, or an empty string. */
    public String owner() {
        return ownership == null ? "" : ownership.owner();
    }

    /** Returns the contact, or an empty string. */
    public String contact() {
        return ownership == null ? "" : ownership.contact();
    }

    /** Returns whether the cluster had the feature when the tenant was created. It must be of format 7 or later. */
    public boolean wasCreatedWith(FormatFeature feature) {
        return createdFormat != null && feature.isIn(createdFormat);
    }

    public TenantKeys keyTable() {
        return TenantKeys.of(keys);
    }

    /** The groups that users define and see: all but the siblings. */
    public SortedMap<String, GroupRecord> homeGroups() {
        SortedMap<String, GroupRecord> homes = new TreeMap<>(groups);
        homes.values().removeIf(GroupRecord::isSibling);
        return homes;
    }

    /** A home group and its siblings, by partition; empty if there is no such group. */
    public List<GroupRecord> withSiblings(String home) {
        List<GroupRecord> found = new ArrayList<>();
        for (GroupRecord next = groups.get(home);
                next != null;
                next = groups.get(Partitions.group(home, found.size()))) {
            found.add(next);
        }
        return found;
    }

    /** Returns the group with this address. {@code NAME~0} is the group {@code NAME}, as in the directory. */
    public @Nullable GroupRecord group(String address) {
        return groups.get(Partitions.stored(address));
    }

    /**
     * Returns all partitions of a queue for the group address {@code NAME}, and only partition N for {@code NAME~N}.
     * The list is empty if no such queue is defined.
     */
    public List<QueuePart> parts(String groupAddress, String queue) {
        List<QueuePart> parts = new ArrayList<>();
        GroupRecord next = group(groupAddress);
        while (next != null && next.queues().containsKey(queue)) {
            parts.add(new QueuePart(next, next.queues().get(queue)));
            next = Partitions.numberIn(groupAddress) == Partitions.ALL
                    ? groups.get(Partitions.group(groupAddress, parts.size()))
                    : null;
        }
        return parts;
    }

    /** Returns the number of queues. A queue with partitions counts once. */
    public int queueCount() {
        return groups.values().stream()
                .filter(group -> !group.isSibling())
                .mapToInt(group -> group.queues().size())
                .sum();
    }

    /**
     * Returns the current record of a soft-deleted queue's group, which may have been moved or undeleted under another
     * name.
     */
    public GroupRecord present(GroupRecord part) {
        return groups.values().stream()
                .filter(group -> group.id() == part.id())
                .findAny()
                .orElse(part);
    }

    /** Returns the given API keys, and all live and soft-deleted keys that were created with them, transitively. */
    Set<Key> withAllTheyMade(Set<Key> makers, List<Key> kept) {
        Map<String, List<Key>> byMaker = new HashMap<>();
        for (Key each : Stream.concat(keys.values().stream(), kept.stream()).toList()) {
            each.secrets()
                    .forEach(secret -> byMaker.computeIfAbsent(secret.madeBy(), any -> new ArrayList<>())
                            .add(each));
        }
        Set<Key> found = new LinkedHashSet<>();
        ArrayDeque<Key> open = new ArrayDeque<>(makers);
        while (!open.isEmpty()) {
            Key next = open.remove();
            if (found.add(next)) {
                byMaker.getOrDefault(next.name(), List.of()).stream()
                        .filter(made -> made.isMadeBy(next))
                        .forEach(open::add);
            }
        }
        return found;
    }

    public TenantRecord withName(String other) {
        return new TenantRecord(
                id,
                account,
                other,
                displayName,
                plan,
                limits,
                weight,
                suspended,
                keys,
                groups,
                createdMs,
                changedMs,
                ownership,
                createdFormat);
    }

    public TenantRecord withSuspended(boolean value, long nowMs) {
        return new TenantRecord(
                id,
                account,
                name,
                displayName,
                plan,
                limits,
                weight,
                value,
                keys,
                groups,
                createdMs,
                nowMs,
                ownership,
                createdFormat);
    }

    public TenantRecord withOwnership(Ownership value, long nowMs) {
        return new TenantRecord(
                id,
                account,
                name,
                displayName,
                plan,
                limits,
                weight,
                suspended,
                keys,
                groups,
                createdMs,
                nowMs,
                value,
                createdFormat);
    }

    public TenantRecord withKeys(Map<String, Key> replaced, long nowMs) {
        return new TenantRecord(
                id,
                account,
                name,
                displayName,
                plan,
                limits,
                weight,
                suspended,
                replaced,
                groups,
                createdMs,
                nowMs,
                ownership,
                createdFormat);
    }

    public TenantRecord withGroups(SortedMap<String, GroupRecord> replaced, long nowMs) {
        return new TenantRecord(
                id,
                account,
                name,
                displayName,
                plan,
                limits,
                weight,
                suspended,
                keys,
                replaced,
                createdMs,
                nowMs,
                ownership,
                createdFormat);
    }

    /**
     * Returns a copy in which each stream stores its {@link QueueRecord#lastingId}, so that an import preserves that
     * id. The importing cluster needs format version 4.
     */
    public TenantRecord withLastingIds() {
        TreeMap<String, GroupRecord> copy = new TreeMap<>(groups);
        for (GroupRecord home : homeGroups().values()) {
            TreeMap<String, QueueRecord> queues = new TreeMap<>(home.queues());
            queues.replaceAll((queueName, queue) -> queue.withLastingId(id));
            copy.put(home.name(), home.withQueues(queues));
        }
        return withGroups(copy, changedMs);
    }

    public TenantRecord withGroup(GroupRecord group, long nowMs) {
        TreeMap<String, GroupRecord> copy = new TreeMap<>(groups);
        copy.put(group.name(), group);
        return withGroups(copy, nowMs);
    }

    public TenantRecord withSettings(
            String newDisplayName, String newPlan, LimitSettings newLimits, int newWeight, long nowMs) {
        return new TenantRecord(
                id,
                account,
                name,
                newDisplayName,
                newPlan,
                newLimits,
                newWeight,
                suspended,
                keys,
                groups,
                createdMs,
                nowMs,
                ownership,
                createdFormat);
    }

    public TenantRecord withIdentity(long newId, long newAccount, String newName) {
        return new TenantRecord(
                newId,
                newAccount,
                newName,
                displayName,
                plan,
                limits,
                weight,
                suspended,
                keys,
                groups,
                createdMs,
                changedMs,
                ownership,
                createdFormat);
    }
}
