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
 * A set of audit records with a size limit, which chooses the record to evict when it is full. An <i>owner</i> is a
 * tenant or an operator. An <i>attempt</i> is a request that was refused or changed nothing. Fair eviction prefers
 * repeats, attempts, the records of short-lived tenants, and then the owner with the most records.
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

    /** Adds a record and evicts the oldest one if needed, as in the format versions before {@code FAIR_AUDIT}. */
    void addInOrder(AuditRecord record) {
        List<AuditRecord> own = insert(record);
        if (own.size() > maxCountOfOwner) {
            remove(own.get(0));
        } else if (all.size() > maxCount) {
            remove(all.firstEntry().getValue());
        }
    }

    /**
     * Adds a record. A change evicts another record if needed, but an attempt is dropped if the pool is full.
     *
     * @param act whether the action happened in a data shard, so that it may have changed nothing
     * @return whether the record was added
     */
    boolean addFairly(AuditRecord record, boolean act) {
        List<AuditRecord> own = insert(record);
        if (own.size() > maxCountOfOwner || all.size() > maxCount) {
            remove(record.changedSomething() ? displacedBy(record, act, own) : record);
        }
        return all.containsKey(record.sequence());
    }

    private AuditRecord displacedBy(AuditRecord record, boolean act, List<AuditRecord> own) {
        List<AuditRecord> repeats = act ? own.stream().filter(record::repeats).toList() : List.of();
        if (repeats.size() > 2) {
            // The first and the newest one stay.
            return repeats.get(repeats.size() - 2);
        }
        if (own.size() > maxCountOfOwner) {
            List<AuditRecord> ownAttempts =
                    own.stream().filter(each -> !each.changedSomething()).toList();
            return ownAttempts.isEmpty()
                    ? ShortLived.firstToEvict(own).orElseGet(() -> ofLargestShare(own))
                    : ofLargestShare(ownAttempts);
        }
        return attempts.isEmpty()
                ? ShortLived.firstToEvict(all.values()).orElseGet(() -> ofLargestShare(largest(byOwner.values())))
                : ofLargestShare(largest(attempts.values(), owner));
    }

    /** Follows the largest branch of {@link AuditRecord#share} to its end, and returns the oldest record there. */
    private static AuditRecord ofLargestShare(List<AuditRecord> ofOneOwner) {
        List<AuditRecord> branch = ofOneOwner;
        for (int depth = 0; depth < branch.get(0).share().size(); depth++) {
            int level = depth;
            branch = largest(branch, each -> each.share().get(level));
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
