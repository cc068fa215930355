package io.sluice.gateway.memory;

import org.jspecify.annotations.Nullable;

/**
 * One connection's accounts in the budgets of {@link ClientMemory}. <em>Confined to:</em> the connection's event loop.
 */
public final class ConnectionMemory {
    /** The tenant id that all connections share until their login. */
    static final long NO_TENANT = 0;

    private final BufferAccount received;
    private final BufferAccount unsent;
    private final MemoryWaiters waiters;
    private long tenantId = NO_TENANT;
    private @Nullable GrowthAccount inputGrowth;
    private @Nullable GrowthAccount outputGrowth;

    public ConnectionMemory(ClientMemory node, MemoryWaiters waiters) {
        this.received = BufferAccount.open(node.received(), NO_TENANT, 1);
        this.unsent = BufferAccount.open(node.unsent(), NO_TENANT, 1);
        this.waiters = waiters;
    }

    /** See {@link ClientMemory#received}. */
    public BufferAccount received() {
        return received;
    }

    /** See {@link ClientMemory#unsent}. */
    public BufferAccount unsent() {
        return unsent;
    }

    /**
     * Returns the account for expanding received bytes. It has no throttle, because the reading of input is throttled.
     * Call it only after the login.
     */
    public GrowthAccount inputGrowth() {
        inputGrowth = inputGrowth == null ? growthOf(received, GrowthThrottle.NONE) : inputGrowth;
        return inputGrowth;
    }

    /** Returns the account for expanding messages on their way to the client. Call it only after the login. */
    public GrowthAccount outputGrowth() {
        outputGrowth = outputGrowth == null ? growthOf(unsent, waiters.throttle()) : outputGrowth;
        return outputGrowth;
    }

    private GrowthAccount growthOf(BufferAccount account, GrowthThrottle throttle) {
        GrowthAccount growth = new GrowthAccount(account, waiters, throttle);
        if (account.isClosed()) {
            growth.close();
        }
        return growth;
    }

    public MemoryWaiters waiters() {
        return waiters;
    }

    /** Transfers the accounts to the tenant of a client that has logged in. */
    public void join(long newTenantId, int weight) {
        tenantId = newTenantId;
        received.moveTo(newTenantId, weight);
        unsent.moveTo(newTenantId, weight);
    }

    /** Whether the client has logged in. */
    public boolean isJoined() {
        return tenantId != NO_TENANT;
    }

    /** Returns the tenant's id, or 0 before the login. */
    public long tenantId() {
        return tenantId;
    }

    /** Releases all memory of the connection, because its socket is closed. */
    public void close() {
        received.close();
        unsent.close();
        if (inputGrowth != null) {
            inputGrowth.close();
        }
        if (outputGrowth != null) {
            outputGrowth.close();
        }
    }
}
