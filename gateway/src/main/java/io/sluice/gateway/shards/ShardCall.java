package io.sluice.gateway.shards;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.Payload;
import java.util.function.Consumer;

/**
 * A request-response call to a shard: it sends one command, and passes the single response to a callback. The command
 * is retransmitted while the shard is unavailable or does not respond, so it must be idempotent.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ShardCall {
    /**
     * The usual value of {@code maxRepeats}. With this many retransmissions, a call times out after about half a
     * minute.
     */
    public static final int DEFAULT_MAX_REPEATS = 5;

    /** The value of {@code maxRepeats} with which a call never times out. */
    public static final int UNTIL_ANSWERED = Integer.MAX_VALUE;

    private final ShardCommand command;
    private final RetriedCommand request;
    private final Consumer<ShardEvent> response;
    private String whyUnavailable = "the shard of the queue group does not respond";

    /**
     * Sends the command.
     *
     * @param maxRepeats the maximum number of retransmissions for an overdue response
     * @param response is called once, unless the call is cancelled. If the call times out, it receives a {@code Failed}
     *     with {@code UNAVAILABLE}
     */
    public static ShardCall start(
            ShardLink shards, Route route, Payload payload, int maxRepeats, Consumer<ShardEvent> response) {
        ShardCall call = new ShardCall(shards, route, payload, maxRepeats, response);
        call.request.start();
        return call;
    }

    private ShardCall(ShardLink shards, Route route, Payload payload, int maxRepeats, Consumer<ShardEvent> response) {
        this.response = response;
        this.command = shards.command(route, shards.senders().add(this::on), payload);
        this.request = new RetriedCommand(shards, route, command, maxRepeats, this::giveUp);
    }

    long sender() {
        return command.sender();
    }

    /** Allows retransmissions only for this time from now; see {@link RetriedCommand#repeatOnlyFor}. */
    void repeatOnlyFor(long ms) {
        request.repeatOnlyFor(ms);
    }

    /** Stops the retransmissions. The shard may still apply the command. */
    public void cancel() {
        request.end();
    }

    private void on(ShardEvent event) {
        if (event instanceof ShardEvent.Failed failed && failed.code() == ErrorCode.UNAVAILABLE) {
            whyUnavailable = failed.explanation();
            request.retryAfterPause();
        } else {
            request.end();
            response.accept(event);
        }
    }

    private void giveUp() {
        request.end();
        response.accept(new ShardEvent.Failed(command.sender(), command.type(), ErrorCode.UNAVAILABLE, whyUnavailable));
    }
}
