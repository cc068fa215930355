package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.limits.Bounds;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores a limited number of audit records, which say who changed or tried to change the control state, ordered by
 * their sequence numbers.
 *
 * <p>The records of operators and those of tenants are in separate {@link AuditPool}s, each with its own size limit. So
 * no action of a tenant evicts a record of an operator. <i>Confined to:</i> written by the apply thread alone; read by
 * any thread.
 */
final class AuditLog {
    private final ConcurrentSkipListMap<Long, AuditRecord> records = new ConcurrentSkipListMap<>();
    private final AuditPool operators =
            new AuditPool(records, AuditRecord::who, Bounds.AUDIT_RECORDS, Bounds.AUDIT_RECORDS);
    private final AuditPool tenants = new AuditPool(
            records, AuditRecord::tenant, Bounds.AUDIT_RECORDS_OF_TENANTS, Bounds.AUDIT_RECORDS_PER_TENANT);

    NavigableMap<Long, AuditRecord> records() {
        return Collections.unmodifiableNavigableMap(records);
    }

    /** Adds a record, and evicts the oldest one of its owner or pool if a limit is exceeded. */
    void addInOrder(AuditRecord record) {
        poolOf(record).addInOrder(record);
    }

    /** Adds a record with the eviction order of {@link AuditPool}. Returns false if the record itself was dropped. */
    boolean addFairly(AuditRecord record, boolean external) {
        return poolOf(record).addFairly(record, external);
    }

    /** Sets {@link AuditRecord#shortLivedMessages} of the records that match. */
    void mark(Predicate<AuditRecord> which, @Nullable Long shortLivedMessages) {
        for (AuditRecord record : records.values().stream().filter(which).toList()) {
            poolOf(record).replace(record.withShortLivedMessages(shortLivedMessages));
        }
    }

    private AuditPool poolOf(AuditRecord record) {
        return record.countsForTenant() ? tenants : operators;
    }

    void load(List<AuditRecord> newest) {
        records.clear();
        operators.clear();
        tenants.clear();
        newest.forEach(this::addInOrder);
    }
}
