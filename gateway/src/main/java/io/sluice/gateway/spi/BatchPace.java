package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;

/**
 * All publish rates of one client, for batches that cannot be divided. A batch may go while nothing is owed.
 * <em>Confined to:</em> the client's event loop.
 */
public interface BatchPace {
    /** Whether a batch must wait; then {@code retry} is called in its turn. */
    boolean holdsBatch(QueueAddress queue, Runnable retry);

    /** For how long a batch would wait at least. */
    long batchWaitMs(QueueAddress queue);
}
