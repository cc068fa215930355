package io.sluice.client;

/**
 * Handles messages in the batches in which they arrived, which is faster than handling them one by one. Calls are made
 * in order, on one thread at a time.
 */
@FunctionalInterface
public interface BatchHandler {
    /**
     * Handles one batch. This method may block. The application may settle the messages at any later time, on any
     * thread.
     *
     * <p>If this method throws, the client cannot determine which message caused the exception. It therefore releases
     * the unsettled messages of the batch, which does not count as a failure. Redelivered messages arrive in batches of
     * one. If this method throws for a batch of one, that message has failed: see {@link DeliveryHandler#onDelivery}.
     * The exception is reported to {@link ClientListener#onError}.
     */
    void onDeliveries(DeliveryBatch batch) throws Exception;
}
