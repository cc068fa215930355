package io.sluice.client;

import java.util.List;

/**
 * Handles several messages at once, for work that is cheaper in bulk. Calls are made in order, on one thread at a time.
 */
@FunctionalInterface
public interface ListHandler {
    /**
     * Handles a list of messages, which is never empty. Settlements and exceptions work as in
     * {@link BatchHandler#onDeliveries}.
     */
    void onDeliveries(List<Delivery> deliveries) throws Exception;
}
