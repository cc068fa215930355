package io.sluice.queuegroups.bus;

import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardQuestion;

/** A request to a shard's leader that is answered by a reply instead of events. Immutable. */
public sealed interface ShardAsk {
    /** Log the command; the reply means that it was applied, and is how many messages went from queue to queue. */
    record Define(ShardCommand command) implements ShardAsk {}

    /** Any replica answers: the reply is the newest machine version that its release supports, as an Integer. */
    record Versions() implements ShardAsk {}

    /**
     * Move a group away, or go on with it; the reply is a {@link io.sluice.queuegroups.api.MoveProgress}, within about
     * a second.
     */
    record Move(MoveOrder order) implements ShardAsk {}

    /** The reply is the question's answer. */
    record Asking(ShardQuestion<?, ?> question, Record query) implements ShardAsk {}
}
