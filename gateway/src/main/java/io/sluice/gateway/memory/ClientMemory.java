package io.sluice.gateway.memory;

import io.sluice.config.HeapAccount;
import org.jspecify.annotations.Nullable;

/**
 * The three budgets for the buffers of this node's clients.
 *
 * <p>Received and unsent bytes have separate budgets. The node stops reading from a client because of what it has sent,
 * but never because of its unread output, since its acks arrive on the same socket. Requests of unauthenticated clients
 * have a third budget, so that they cannot use the memory of tenants.
 *
 * @param received incomplete frames and messages, publishes that are buffered or have no outcome, bodies of tenants'
 *     HTTP requests, and pages of peeks; on the heap
 * @param unsent responses and deliveries that the client has not read; in direct memory, or on the heap for WebSockets
 * @param requests bodies of HTTP requests whose clients have not authenticated; on the heap
 */
public record ClientMemory(BufferBudget received, BufferBudget unsent, BufferBudget requests) {
    /** Enough for one body of the largest size. */
    private static final int REQUESTS_SHARE = 8;

    /** Creates budgets that report to no heap limit. */
    public static ClientMemory of(long bytes) {
        return of(bytes, HeapAccount.unlimited());
    }

    /**
     * Creates the budgets, with half of the bytes for received data.
     *
     * @param heap is charged with the tenants' bytes
     */
    public static ClientMemory of(long bytes, HeapAccount heap) {
        long requestBytes = bytes / REQUESTS_SHARE;
        return new ClientMemory(
                new BufferBudget(bytes / 2, heap),
                new BufferBudget(bytes - bytes / 2 - requestBytes, heap),
                new BufferBudget(requestBytes));
    }

    /** Returns a view in which received bytes are charged to the budget for unauthenticated requests. */
    public ClientMemory ofRequests() {
        return new ClientMemory(requests, unsent, requests);
    }

    /** Takes memory for a tenant's input. Returns the task that releases it, or null if the tenant must wait. */
    public @Nullable Runnable takeReceived(long tenantId, int weight, long bytes) {
        BufferAccount account = BufferAccount.open(received, tenantId, weight);
        if (account.take(bytes)) {
            return account::close;
        }
        account.close();
        return null;
    }

    /**
     * Like {@link #takeReceived}, for data that the node creates on the heap for a tenant. It leaves as much free as it
     * takes.
     */
    public @Nullable Runnable takeGrowth(long tenantId, int weight, long bytes) {
        BufferAccount account = BufferAccount.open(received, tenantId, weight);
        if (received.admitsGrowth(account, bytes)) {
            account.add(bytes);
            return account::close;
        }
        account.close();
        return null;
    }

    /** Changes the tenant's weight. */
    public void weigh(long tenantId, int weight) {
        received.weigh(tenantId, weight);
        unsent.weigh(tenantId, weight);
    }
}
