package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores the machine's responses to the node's own commands until they are fetched. They are indexed by the sender
 * number that the shard gave to the command.
 *
 * <p>Safe for any thread.
 */
public final class InternalResponses {
    private static final long INTERNAL = Origin.INTERNAL.pack();

    private final Map<Long, Effect> bySender = new ConcurrentHashMap<>();

    /** Takes the effect if it concerns a command of the node's own. Apply thread. */
    boolean takes(long origin, Effect effect) {
        if (origin != INTERNAL) {
            return false;
        }
        boolean responses = effect instanceof ShardEvent.Failed
                || effect instanceof Effect.Redriven
                || effect instanceof ShardEvent.Decided
                || effect instanceof ShardEvent.RoutingUnchanged;
        if (responses && effect.sender() != 0) {
            bySender.put(effect.sender(), effect);
        }
        return true;
    }

    /**
     * Removes and returns the command's refusal or result, or null if it has neither. Call it once, after the command
     * was applied.
     */
    @Nullable
    public Effect remove(long sender) {
        return bySender.remove(sender);
    }
}
