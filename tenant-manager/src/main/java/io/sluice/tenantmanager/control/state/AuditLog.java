package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.limits.Bounds;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the most recent audit records, ordered by their sequence numbers.
 *
 * <p>Operators and tenants each have an {@link AuditPool}, so no action of a tenant evicts a record of an operator.
 * <i>Confined to:</i> written by the apply thread alone; read by any thread.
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

    /** See {@link AuditPool#addInOrder}. */
    void addInOrder(AuditRecord record) {
        poolOf(record).addInOrder(record);
    }

    /** See {@link AuditPool#addFairly}. */
    boolean addFairly(AuditRecord record, boolean act) {
        return poolOf(record).addFairly(record, act);
    }

    /** See {@link ControlState#markAudit}. */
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
