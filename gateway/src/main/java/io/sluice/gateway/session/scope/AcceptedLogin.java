package io.sluice.gateway.session.scope;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.flow.TenantFlow;
import io.sluice.gateway.session.node.ResumeTokens.Ticket;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientConnection.BatchLimit;
import io.sluice.gateway.spi.ClientLink.Welcome;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a successful login: who the client is, what was set up for it, and the limits that follow from that.
 *
 * @param flow the rates and quotas that the tenant's sessions on this event loop share
 * @param ticket the resume token of this connection
 * @param earlierTicket the ticket of the connection that this one continues; null unless that connection was still open
 *     on this node at the login, and had the same API key
 * @param earlierOrigins the packed origins of the connections that this one continues, on any node, the latest first;
 *     empty if the client showed no resume token, or its protocol cannot resume
 */
public record AcceptedLogin(
        AuthResult.Granted granted,
        ConsumerIds consumerIds,
        TenantFlow flow,
        SessionHeap heap,
        Ticket ticket,
        @Nullable Ticket earlierTicket,
        List<Long> earlierOrigins,
        Welcome welcome) {
    private static final int BATCHES_PER_SECOND = 20;

    public Principal principal() {
        return granted.principal();
    }

    /** Returns this login with a renewed credential. */
    public AcceptedLogin with(AuthResult.Granted renewed) {
        return new AcceptedLogin(renewed, consumerIds, flow, heap, ticket, earlierTicket, earlierOrigins, welcome);
    }

    /**
     * Returns how much one batch of publishes may contain: a twentieth of the tenant's rates per second, and no limit
     * where there is no rate. The count is 0, which means to wait, while the tenant is close to a refusal. A batch is
     * one message if the tenant is deleted (null), or if its publishes are refused rather than throttled over a rate.
     */
    public BatchLimit batchLimit(@Nullable TenantView tenant) {
        if (tenant == null || tenant.limits().rejectOverRate()) {
            return new BatchLimit(1, 0);
        }
        return new BatchLimit(
                flow.gate.nearsPublishRefusal() ? 0 : perBatch(tenant.limits().publishMessages()),
                perBatch(tenant.limits().publishBytes()));
    }

    private static long perBatch(Limits.@Nullable Rate rate) {
        return rate == null ? Long.MAX_VALUE : Math.max(1, rate.perSecond() / BATCHES_PER_SECOND);
    }

    /** Implements {@link ClientConnection#firstPrefetch}. */
    public int firstPrefetch(int wantedCount) {
        return Prefetch.firstCount(wantedCount, flow.gate.maxUnacked());
    }

    /** Returns the lower of the node's and the tenant's limits on the size of a message. */
    public int maxMessageBytes(@Nullable TenantView tenant) {
        long limit = tenant == null ? -1 : tenant.limits().messageBytes();
        return (int) Math.min(welcome.maxMessageBytes(), limit < 0 ? Long.MAX_VALUE : limit);
    }
}
