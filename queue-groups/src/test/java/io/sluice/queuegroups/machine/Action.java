package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardCommand;
import java.util.function.BiConsumer;

/** A command of the simulation, with its effect on the model and the events that it must cause. */
final class Action {
    final ShardCommand command;
    /** The queue whose messages the command relocates, or 0. */
    long relocatedQueueId;

    Runnable before = () -> {};
    Runnable after = () -> {};
    BiConsumer<Long, Effect> effect = (origin, unexpected) -> {
        throw new AssertionError("unexpected effect " + unexpected);
    };

    Action(ShardCommand command) {
        this.command = command;
    }
}
