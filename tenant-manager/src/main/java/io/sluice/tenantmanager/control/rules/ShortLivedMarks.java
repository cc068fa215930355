package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.ShortLived;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Marks the audit records of a {@link ShortLived} tenant, such as that of a test, when the tenant is deleted or purged.
 * A full audit log evicts marked records before those of other tenants. An undelete removes the marks.
 *
 * <p>A record names its tenant only by name, and names can be reused. So the record's time decides to which tenant it
 * belongs.
 */
final class ShortLivedMarks {
    private ShortLivedMarks() {}

    /**
     * Returns the mark for the tenant's records: its message count at its deletion, or null if its records are not to
     * be marked.
     */
    static @Nullable Long messages(ControlState state, DeletedTenant deleted) {
        return state.has(FormatFeature.KEPT_GRACE) && deleted.wasShortLived()
                ? Long.valueOf(state.offboarding().messagesOf(deleted))
                : null;
    }

    static void deleted(ChangeSet pending, DeletedTenant deleted) {
        mark(pending, deleted, ofItsLife(pending.state(), deleted), messages(pending.state(), deleted));
    }

    static void undeleted(ChangeSet pending, DeletedTenant deleted) {
        mark(pending, deleted, ofItsLife(pending.state(), deleted), null);
    }

    /** Marks the record of the purge, and those of the items that were erased during the grace period. */
    static void purged(ChangeSet pending, DeletedTenant deleted) {
        ControlState state = pending.state();
        long lastSequence = state.counters().auditSequence();
        TenantRecord namesake = state.tenant(deleted.record().name());
        long untilMs = namesake == null ? Long.MAX_VALUE : state.offboarding().namedSinceMs(namesake);
        Predicate<AuditRecord> erasures = record -> record.who().equals(AuditRecord.NODES)
                && !isPurge(record)
                && record.timeMs() >= deleted.deletedMs()
                && record.timeMs() < untilMs;
        mark(pending, deleted, erasures.or(record -> record.sequence() > lastSequence), messages(state, deleted));
    }

    private static Predicate<AuditRecord> ofItsLife(ControlState state, DeletedTenant deleted) {
        long sinceMs = state.offboarding().namedSinceMs(deleted.record());
        return record -> record.timeMs() >= sinceMs && record.timeMs() <= deleted.deletedMs() && !isPurge(record);
    }

    private static boolean isPurge(AuditRecord record) {
        return record.action().equals(OffboardingCommand.PurgeTenant.ACTION);
    }

    private static void mark(
            ChangeSet pending, DeletedTenant deleted, Predicate<AuditRecord> which, @Nullable Long messages) {
        ControlState state = pending.state();
        if (messages(state, deleted) != null) {
            String name = deleted.record().name();
            pending.afterAudit.add(
                    () -> state.markAudit(record -> record.concerns(name) && which.test(record), messages));
        }
    }
}
