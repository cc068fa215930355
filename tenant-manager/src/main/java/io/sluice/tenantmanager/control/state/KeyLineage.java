package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the chain of API keys that created an API key. A full audit log evicts records of the key that has the most,
 * and counts a key's records for its creators too. A key therefore cannot push out the records of other keys by
 * creating more keys and spreading its requests over them. The class changes no state.
 */
final class KeyLineage {
    /** Stands for a creator that was revoked or cannot be determined. No API key has such a name. */
    private static final String UNKNOWN = "(unknown)";

    /** Stands for the creator of a login rule for JWTs or certificates. */
    private static final String RULES = "(rules)";

    private static final int MAX_FOLLOWED = 16;
    private static final int MAX_KEPT = 4;

    private KeyLineage() {}

    /**
     * Returns the creators of the API key that {@code who} names, beginning with the key that an operator created, and
     * cut off after four names. It is empty for operators and nodes.
     */
    static List<String> makers(@Nullable TenantRecord tenant, String who) {
        if (tenant == null || !who.startsWith(AuditRecord.KEY)) {
            return List.of();
        }
        String label = who.substring(AuditRecord.KEY.length());
        int subjectAt = label.indexOf(" (");
        if (subjectAt >= 0) {
            return List.of(RULES, label.substring(0, subjectAt));
        }
        ArrayDeque<String> makers = new ArrayDeque<>();
        Key key = tenant.keys().get(label);
        while (key != null && !makerOf(key).isEmpty()) {
            Key maker = tenant.keys().get(makerOf(key));
            boolean known = maker != null
                    && key.isMadeBy(maker)
                    && !makers.contains(maker.name())
                    && makers.size() < MAX_FOLLOWED;
            makers.addFirst(makerOf(key));
            key = known ? maker : null;
        }
        if (key == null) {
            makers.addFirst(UNKNOWN);
        }
        return makers.stream().limit(MAX_KEPT).toList();
    }

    /**
     * Returns the name of the key's creator. After a key has rotated itself, its new secret names the key itself, so
     * only the old secret still names the creator.
     */
    private static String makerOf(Key key) {
        return key.secrets()
                .map(Key.Secret::madeBy)
                .filter(name -> !name.equals(key.name()))
                .findFirst()
                .orElse(key.name());
    }
}
