package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.Effect;
import java.util.List;

/** Asks a shard's state where the messages of a delivery are now. It may block, so it runs on a reader thread. */
@FunctionalInterface
public interface DeliveryLocator {
    /** Returns the parts of the delivery that are still unacked, by ascending tag. */
    List<Effect.Deliver> locate(long groupId, long origin, Effect.Deliver deliver);
}
