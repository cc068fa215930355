package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.tenants.ShortLived;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One record of the audit log: a change, or a refused attempt.
 *
 * @param sequence counts the records from 1
 * @param who the requester: an operator, {@link #KEY} with the name of an API key, or {@link #NODES}
 * @param from the requester's remote address
 * @param action for example {@code put tenant}
 * @param target the affected object, for example {@code acme:orders}
 * @param what a summary of the changes
 * @param result {@code done}, {@code unchanged}, or why it was refused
 * @param makers the chain of API keys that created the requester's key; see {@link KeyLineage}. Null until the cluster
 *     enables {@code FAIR_AUDIT}
 */
public record AuditRecord(
        long sequence,
        long timeMs,
        String who,
        String from,
        String action,
        String target,
        String what,
        String result,
        @Nullable List<String> makers,
        @Nullable Long shortLivedMessages)
        implements ShortLived {
    /** The prefix of {@code who} for a tenant's API key. */
    public static final String KEY = "key ";

    /** The value of {@code who} for changes that the nodes make by themselves. */
    public static final String NODES = "sluice";

    /** Actions whose target is a tenant, though their names do not say so. */
    private static final List<String> ON_TENANTS = List.of("erase deleted", "hold expiry", "release expiry");

    /**
     * More actions whose target is a tenant. They cannot be added to {@link #ON_TENANTS}, because that list decides
     * which records are evicted, and replicas of all releases must evict the same ones.
     */
    private static final List<String> ON_LIMITS = List.of("patch limit rules", "expire limit rules");

    /** More actions whose target is a tenant. The list of records that a tenant sees omits them. */
    private static final List<String> ON_KEYS_AND_IMPORTS = List.of("make device keys", "begin import", "import keys");

    public AuditRecord(
            long sequence,
            long timeMs,
            String who,
            String from,
            String action,
            String target,
            String what,
            String result) {
        this(sequence, timeMs, who, from, action, target, what, result, null, null);
    }

    AuditRecord withShortLivedMessages(@Nullable Long messages) {
        return new AuditRecord(sequence, timeMs, who, from, action, target, what, result, makers, messages);
    }

    /** As {@link #isAbout}, and also true for the other actions whose target is a tenant. */
    public boolean concerns(String tenant) {
        return isAbout(tenant) || (target.equals(tenant) && ON_KEYS_AND_IMPORTS.contains(action));
    }

    /**
     * Returns whether the record is about that tenant or one of its objects. It checks the action, because a plan or a
     * node may have the same name.
     */
    public boolean isAbout(String tenant) {
        return target.startsWith(tenant)
                && (target.equals(tenant)
                        ? action.endsWith(" tenant") || ON_TENANTS.contains(action) || ON_LIMITS.contains(action)
                        : target.charAt(tenant.length()) == ':');
    }

    public boolean byKey() {
        return who.startsWith(KEY);
    }

    /**
     * Returns whether the record belongs to the tenants' pool. A tenant causes it with an API key, or indirectly, as
     * when the nodes expire its key.
     */
    boolean countsForTenant() {
        return byKey()
                || (who.equals(NODES) && (target.contains(":") || (makers != null && ON_TENANTS.contains(action))));
    }

    boolean changedSomething() {
        return result.equals("done");
    }

    boolean repeats(AuditRecord other) {
        return who.equals(other.who)
                && action.equals(other.action)
                && target.equals(other.target)
                && what.equals(other.what)
                && result.equals(other.result);
    }

    /**
     * Returns the path by which {@link AuditPool} groups records when it looks for the busiest source to evict from.
     * The path has the creators of the API key, the key itself, an empty name, and the action. The empty name separates
     * a key's own records from those of the keys that it created, so no path is a prefix of another.
     */
    List<String> evictionPath() {
        List<String> path = new ArrayList<>(makers == null ? List.of() : makers);
        path.add(byKey() ? who.substring(KEY.length()) : "(" + who + ")");
        path.add("");
        path.add(action);
        return path;
    }

    /**
     * Returns the first part of the target: the tenant of the API key, or the tenant that it may be
     * {@linkplain #isAbout about}.
     */
    public String tenant() {
        return tenantIn(target);
    }

    static String tenantIn(String target) {
        int colon = target.indexOf(':');
        return colon < 0 ? target : target.substring(0, colon);
    }
}
