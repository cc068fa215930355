package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.tenants.ShortLived;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A set of audit records with a limit on its size, and on the records of each <i>owner</i> (a tenant or an operator).
 * It chooses which record to evict, so that a flood of requests cannot erase the history of others.
 *
 * <p>An <i>attempt</i> is a request that was refused or changed nothing. {@link #addFairly} evicts, in this order of
 * preference: a duplicate of the new record (for actions in data shards), an attempt, a record about a
 * {@link ShortLived} tenant, and a record of the owner with the most records.
 *
 * <p><i>Invariants:</i> the choice depends only on the stored records, so a replica that loaded a snapshot makes the
 * same one. <i>Confined to:</i> the apply thread.
 */
final class AuditPool {
    private static final Comparator<List<AuditRecord>> MAX_THEN_OLDEST = Comparator.<List<AuditRecord>>comparingInt(
                    List::size)
            .thenComparingLong(records -> -records.get(0).sequence());

    private final Map<Long, AuditRecord> log;
    private final Function<AuditRecord, String> owner;
    private final int maxCount;
    private final int maxCountOfOwner;
    private final TreeMap<Long, AuditRecord> all = new TreeMap<>();
    private final TreeMap<Long, AuditRecord> attempts = new TreeMap<>();

    /** Each list has the oldest record first, and none is empty. */
    private final Map<String, List<AuditRecord>> byOwner = new HashMap<>();

    /** @param log the map of all records, to which this pool adds its own, and from which it removes them */
    AuditPool(Map<Long, AuditRecord> log, Function<AuditRecord, String> owner, int maxCount, int maxCountOfOwner) {
        this.log = log;
        this.owner = owner;
        this.maxCount = maxCount;
        this.maxCountOfOwner = maxCountOfOwner;
    }

    /**
     * Adds a record, and evicts the oldest one of its owner or of the pool if a limit is exceeded. It is used until the
     * cluster enables {@code FAIR_AUDIT}, and for loading stored records.
     */
    void addInOrder(AuditRecord record) {
        List<AuditRecord> own = insert(record);
        if (own.size() > maxCountOfOwner) {
            remove(own.get(0));
        } else if (all.size() > maxCount) {
            remove(all.firstEntry().getValue());
        }
    }

    /**
     * Adds a record. If that exceeds a limit, the record of a change evicts another one, but the record of an attempt
     * is dropped.
     *
     * @param external whether the action happened in a data shard. It is then recorded as done even if it changed
     *     nothing, so duplicates are evicted first
     * @return whether the record was added
     */
    boolean addFairly(AuditRecord record, boolean external) {
        List<AuditRecord> own = insert(record);
        if (own.size() > maxCountOfOwner || all.size() > maxCount) {
            remove(record.changedSomething() ? displacedBy(record, external, own) : record);
        }
        return all.containsKey(record.sequence());
    }

    private AuditRecord displacedBy(AuditRecord record, boolean external, List<AuditRecord> own) {
        List<AuditRecord> repeats =
                external ? own.stream().filter(record::repeats).toList() : List.of();
        if (repeats.size() > 2) {
            // Evict the second newest duplicate, so that the first and the newest one stay.
            return repeats.get(repeats.size() - 2);
        }
        if (own.size() > maxCountOfOwner) {
            List<AuditRecord> ownAttempts =
                    own.stream().filter(each -> !each.changedSomething()).toList();
            return ownAttempts.isEmpty()
                    ? ShortLived.firstToEvict(own).orElseGet(() -> oldestOfBusiest(own))
                    : oldestOfBusiest(ownAttempts);
        }
        return attempts.isEmpty()
                ? ShortLived.firstToEvict(all.values()).orElseGet(() -> oldestOfBusiest(largest(byOwner.values())))
                : oldestOfBusiest(largest(attempts.values(), owner));
    }

    /**
     * Returns the oldest record of the busiest API key and action. At each level of {@link AuditRecord#evictionPath},
     * it narrows the records to the name that has the most.
     */
    private static AuditRecord oldestOfBusiest(List<AuditRecord> ofOneOwner) {
        List<AuditRecord> branch = ofOneOwner;
        for (int depth = 0; depth < branch.get(0).evictionPath().size(); depth++) {
            int level = depth;
            branch = largest(branch, each -> each.evictionPath().get(level));
        }
        return branch.get(0);
    }

    private static List<AuditRecord> largest(Collection<AuditRecord> records, Function<AuditRecord, String> name) {
        return largest(records.stream().collect(Collectors.groupingBy(name)).values());
    }

    private static List<AuditRecord> largest(Collection<List<AuditRecord>> shares) {
        return Collections.max(shares, MAX_THEN_OLDEST);
    }

    /** Inserts a record, and returns all records of its owner. */
    private List<AuditRecord> insert(AuditRecord record) {
        log.put(record.sequence(), record);
        all.put(record.sequence(), record);
        if (!record.changedSomething()) {
            attempts.put(record.sequence(), record);
        }
        List<AuditRecord> own = byOwner.computeIfAbsent(owner.apply(record), none -> new ArrayList<>(1));
        own.add(record);
        return own;
    }

    /** Replaces the record that has the same sequence. */
    void replace(AuditRecord record) {
        log.put(record.sequence(), record);
        all.put(record.sequence(), record);
        attempts.replace(record.sequence(), record);
        List<AuditRecord> own = Objects.requireNonNull(byOwner.get(owner.apply(record)));
        own.set(indexIn(own, record), record);
    }

    private static int indexIn(List<AuditRecord> own, AuditRecord record) {
        return Collections.binarySearch(own, record, Comparator.comparingLong(AuditRecord::sequence));
    }

    private void remove(AuditRecord record) {
        log.remove(record.sequence());
        all.remove(record.sequence());
        attempts.remove(record.sequence());
        List<AuditRecord> own = Objects.requireNonNull(byOwner.get(owner.apply(record)));
        own.remove(indexIn(own, record));
        if (own.isEmpty()) {
            byOwner.remove(owner.apply(record));
        }
    }

    void clear() {
        all.clear();
        attempts.clear();
        byOwner.clear();
    }
}
