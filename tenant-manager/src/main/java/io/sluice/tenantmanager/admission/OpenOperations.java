package io.sluice.tenantmanager.admission;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Verdict;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits a tenant's management requests, such as calls of the admin API, because all tenants share the control shard
 * that serves them. Each request takes one token of the rate limit {@code operations.perSecond}. A tenant may also have
 * at most {@link #MAX_AT_ONCE} requests <em>open</em> (in progress) on this node. Safe for any thread.
 */
public final class OpenOperations {
    private static final int MAX_AT_ONCE = 8;

    private final AdmissionControl admission;

    /** The number of open requests, by tenant id. A tenant without any has no entry. */
    private final ConcurrentHashMap<Long, Integer> open = new ConcurrentHashMap<>();

    public OpenOperations(AdmissionControl admission) {
        this.admission = admission;
    }

    /**
     * Takes one token of the operations rate, or returns a refusal. It is for a request that completes at once, and so
     * is never open.
     */
    public Verdict take(long tenantId) {
        return admission.gate(tenantId).takeOperations(1);
    }

    /**
     * Takes one token of the operations rate, and counts the request as open. Returns a refusal, or null; after null,
     * the caller must call {@link #close} when the request ends.
     */
    public Verdict.@Nullable Refused open(long tenantId) {
        if (take(tenantId) instanceof Verdict.Refused refused) {
            return refused;
        }
        if (open.merge(tenantId, 1, Integer::sum) <= MAX_AT_ONCE) {
            return null;
        }
        close(tenantId);
        return new Verdict.Refused(
                ErrorCode.THROTTLED,
                "",
                "the tenant has " + MAX_AT_ONCE + " open requests, which is the maximum: wait for a response",
                1_000);
    }

    public void close(long tenantId) {
        open.computeIfPresent(tenantId, (tenant, count) -> count == 1 ? null : count - 1);
    }
}
