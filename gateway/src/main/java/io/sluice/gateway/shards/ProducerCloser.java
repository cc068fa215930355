package io.sluice.gateway.shards;

import io.sluice.gateway.memory.BufferAccount;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;

/**
 * Retransmits the command that closes a producer until the shard responds, or until {@link #MAX_ATTEMPTS}
 * retransmissions have timed out. If the command were lost, the shard would keep the producer for as long as this
 * gateway runs.
 *
 * <p>The closer outlives the client's connection. <em>Confined to:</em> one event loop.
 */
public final class ProducerCloser {
    /**
     * These retransmissions take over two minutes. A shard that cannot be reached for so long has already considered
     * this gateway lost, and has closed its producers.
     */
    private static final int MAX_ATTEMPTS = 20;

    private final BufferAccount publishes;
    private final RetriedCommand request;

    private ProducerCloser(ShardLink shards, Route route, ShardCommand close, BufferAccount publishes) {
        this.publishes = publishes;
        this.request = new RetriedCommand(shards, route, close, MAX_ATTEMPTS, this::end);
    }

    /**
     * Sends the command that closes a producer. From now on, a new closer receives the shard's events for the
     * producer's {@linkplain Senders sender number}.
     *
     * @param publishes accounts for the memory of the producer's publishes in flight. They reach the shard before the
     *     close command, so their memory is released when the shard responds or the closer gives up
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
