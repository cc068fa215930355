package io.sluice.gateway.shards;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardEvent;

/**
 * Completes the closing of a consumer at its shard. It retransmits the consumer's last settlements (acks and nacks),
 * and the command that removes or detaches the consumer, until the shard has confirmed both. Otherwise the shard would
 * keep unacked messages assigned to a consumer that no longer exists.
 *
 * <p>The closer outlives the connection, so it refers only to commands and ids. <em>Confined to:</em> one event loop.
 */
public final class ConsumerCloser implements RetransmissionTimer.Requester {
    private static final int OVERDUE_SWEEPS = 4;

    private final ShardLink shards;
    private final long sender;
    private final ConsumerCommands commands;
    private final SettleBatcher settles;
    private final Backoff backoff = new Backoff();
    private final RetransmissionTimer timer;
    private boolean left;
    private boolean ended;

    private ConsumerCloser(ShardLink shards, long sender, ConsumerCommands commands, SettleBatcher settles) {
        this.shards = shards;
        this.sender = sender;
        this.commands = commands;
        this.settles = settles;
        this.timer = new RetransmissionTimer(shards.retransmissions(), this, OVERDUE_SWEEPS);
    }

    /**
     * Creates a closer for a consumer that has already sent its unsubscribe or detach command. From now on, the closer
     * receives the shard's events for the consumer's {@linkplain Senders sender number}.
     */
    public static void takeOver(ShardLink shards, long sender, ConsumerCommands commands, SettleBatcher settles) {
        ConsumerCloser closer = new ConsumerCloser(shards, sender, commands, settles);
        shards.senders().replace(sender, closer::on);
        closer.timer.requested();
    }

    private void on(ShardEvent event) {
        if (event instanceof ShardEvent.Settled settled) {
            settled(settled.epoch(), settled.settledFrames());
        } else if (event instanceof ShardEvent.ConsumerState now) {
            left |= !now.attached();
            settled(now.epoch(), now.settledFrames());
        } else if (event instanceof ShardEvent.ConsumerClosed closed && closed.code() != ErrorCode.INTERNAL) {
            // INTERNAL reports unreadable message bodies. It does not prove that the shard has removed the consumer.
            end();
        } else if (event instanceof ShardEvent.Failed failed) {
            failed(failed.code());
        }
    }

    private void settled(int epoch, long settledFrames) {
        if (epoch == settles.epoch() && settles.settled(settledFrames)) {
            timer.answered();
        }
        if (!awaitsResponse()) {
            end();
        }
    }

    private void failed(ErrorCode code) {
        if (code != ErrorCode.UNAVAILABLE && code != ErrorCode.OUT_OF_SEQUENCE) {
            end();
        } else if (!ended) {
            backoff.retryOnce(shards.timers(), this::retransmit);
        }
    }

    private void end() {
        if (!ended) {
            ended = true;
            shards.senders().remove(sender);
        }
    }

    @Override
    public Route route() {
        return commands.route();
    }

    @Override
    public boolean awaitsResponse() {
        return !ended && (!left || settles.awaitsResponse());
    }

    @Override
    public void retransmit() {
        backoff.resent();
        if (!ended) {
            settles.resend();
            if (!left) {
                commands.resendLeave();
            }
        }
    }

    @Override
    public void leaderChanged() {
        retransmit();
    }
}
