package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.ShardCommand;
import org.jspecify.annotations.Nullable;

/**
 * A command on its way into the log.
 *
 * @param command what is to be logged
 * @param done told how it went, for senders that wait for an answer of their own; null where the outcome goes out as
 *     events
 * @param sinceNs {@link System#nanoTime} from which on it waits
 */
public record Pending(ShardCommand command, @Nullable Done done, long sinceNs) {
    public Pending(ShardCommand command, @Nullable Done done) {
        this(command, done, System.nanoTime());
    }

    /** Told once: with null when the command was applied, else with what kept it from it. */
    public interface Done {
        void done(@Nullable Throwable failure);
    }
}
