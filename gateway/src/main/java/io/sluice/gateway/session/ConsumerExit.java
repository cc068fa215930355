package io.sluice.gateway.session;

import io.sluice.gateway.shards.ConsumerCommands;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the command with which a {@link ConsumerSession} leaves its shard, and thereby which of its messages fail.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class ConsumerExit {
    /** Set if its protocol counts each unsettled message as failed at its end. */
    @Nullable
    LongSupplier lastFailingTag;

    private final ConsumerCommands commands;

    ConsumerExit(ConsumerCommands commands) {
        this.commands = commands;
    }

    /** @param delete whether its subscription ends too */
    Runnable unsubscribe(boolean delete, boolean crashed) {
        long failingTag = lastFailingTag == null || delete ? 0 : lastFailingTag.getAsLong();
        return failingTag > 0 ? () -> commands.failAll(failingTag, crashed) : () -> commands.unsubscribe(delete);
    }

    /** @param suspectTag up to which a message may have crashed the client, or 0 */
    Runnable disconnect(long graceMs, long suspectTag) {
        return graceMs > 0 || suspectTag > 0 ? () -> commands.detach(graceMs, suspectTag) : commands::unsubscribe;
    }
}
