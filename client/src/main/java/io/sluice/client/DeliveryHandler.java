package io.sluice.client;

/** Handles messages one by one. Calls are made in order, on one thread at a time. */
@FunctionalInterface
public interface DeliveryHandler {
    /**
     * Handles one message. This method may block. The application may settle the message at any later time, on any
     * thread.
     *
     * <p>If this method throws before the message is settled, the message has failed. It is redelivered after the
     * queue's back-off, and the failure counts towards the queue's {@code maxDeliveries}. The exception is reported to
     * {@link ClientListener#onError}.
     */
    void onDelivery(Delivery delivery) throws Exception;
}
