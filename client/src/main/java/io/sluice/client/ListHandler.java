package io.sluice.client;

import java.util.List;

/** Takes several messages at once, for work that is cheaper in bulk; in order, on one thread at a time. */
@FunctionalInterface
public interface ListHandler {
    /** Settling and failures are as in {@link BatchHandler#onDeliveries}. The list is never empty. */
    void onDeliveries(List<Delivery> deliveries) throws Exception;
}
