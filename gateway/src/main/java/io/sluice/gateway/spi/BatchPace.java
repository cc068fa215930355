package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;

/**
 * All publish rates of one client, for batches that cannot be divided. A small batch takes its turn among the tenant's
 * publishers. A large one is stored on credit, and the tenant's next large one waits for that debt.
 * <em>Confined to:</em> the client's event loop.
 */
public interface BatchPace {
    /** Whether a batch must wait; then {@code retry} is called in its turn. If not, it must be appended at once. */
    boolean holdsBatch(QueueAddress queue, BatchClaim claim, int count, long bytes, Runnable retry);

    /** For how long a further request like that one would wait at least. */
    long batchWaitMs(QueueAddress queue, BatchClaim claim);
}
