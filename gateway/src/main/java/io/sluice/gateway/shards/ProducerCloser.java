package io.sluice.gateway.shards;

import io.sluice.gateway.memory.BufferAccount;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;

/**
 * Retransmits the command that closes a producer until the shard responds. Otherwise the shard would keep the producer
 * for as long as this gateway runs.
 *
 * <p>It outlives the session. <em>Confined to:</em> one event loop.
 */
public final class ProducerCloser {
    /** These attempts take over two minutes. A shard considers an unreachable gateway lost sooner than that. */
    private static final int MAX_ATTEMPTS = 20;

    private final BufferAccount publishes;
    private final RetriedCommand request;

    private ProducerCloser(ShardLink shards, Route route, ShardCommand close, BufferAccount publishes) {
        this.publishes = publishes;
        this.request = new RetriedCommand(shards, route, close, MAX_ATTEMPTS, this::end);
    }

    /**
     * Sends the command that closes a producer. From now on, a new closer receives the shard's events for the
     * producer's sender number.
     *
     * @param publishes the memory of the producer's publishes in flight. They precede the command, so the memory is
     *     released at the response
     */
    public static void takeOver(ShardLink shards, Route route, ShardCommand close, BufferAccount publishes) {
        ProducerCloser closer = new ProducerCloser(shards, route, close, publishes);
        shards.senders().replace(close.sender(), closer::on);
        closer.request.start();
    }

    private void on(ShardEvent event) {
        if (event instanceof ShardEvent.Failed) {
            publishes.close();
        }
        boolean refused = event instanceof ShardEvent.Failed failed
                && failed.type() == CommandType.CLOSE_PRODUCER
                && failed.code() != ErrorCode.UNAVAILABLE;
        if (refused || event instanceof ShardEvent.ProducerLeft) {
            end();
        }
    }

    private void end() {
        publishes.close();
        request.end();
    }
}
