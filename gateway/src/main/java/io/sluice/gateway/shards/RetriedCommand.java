package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ShardCommand;
import java.util.OptionalLong;

/**
 * Sends one command until its shard responds. It retransmits the command when the response is overdue, and to each new
 * leader.
 *
 * <p>Its owner receives the events for the command's sender number, and calls {@link #end} at the response. The command
 * must be idempotent. <em>Confined to:</em> one event loop.
 */
final class RetriedCommand implements RetransmissionTimer.Requester {
    private static final int OVERDUE_SWEEPS = 4;

    private final ShardLink shards;
    private final Route route;
    private final ShardCommand command;
    private final Runnable unanswered;
    private final Backoff backoff = new Backoff();
    private int repeatsLeft;
    private OptionalLong deadlineNs = OptionalLong.empty();
    private boolean ended;

    /**
     * @param unanswered runs when the response is still overdue after {@code maxRepeats} retransmissions; it must call
     *     {@link #end}
     */
    RetriedCommand(ShardLink shards, Route route, ShardCommand command, int maxRepeats, Runnable unanswered) {
        this.shards = shards;
        this.route = route;
        this.command = command;
        this.repeatsLeft = maxRepeats;
        this.unanswered = unanswered;
    }

    void start() {
        new RetransmissionTimer(shards.retransmissions(), this, OVERDUE_SWEEPS).requested();
        send();
    }

    /** Schedules a retransmission after a back-off, because the shard has refused the command temporarily. */
    void retryAfterPause() {
        backoff.retryOnce(shards.timers(), () -> {
            backoff.resent();
            send();
        });
    }

    /** Stops the retransmissions, and releases the command's sender number. */
    void end() {
        if (!ended) {
            ended = true;
            shards.senders().remove(command.sender());
        }
    }

    /**
     * Limits retransmissions to this time from now. Afterwards a response is still awaited, but a temporary refusal or
     * a new leader ends the command as unanswered.
     */
    void repeatOnlyFor(long ms) {
        deadlineNs = OptionalLong.of(shards.timers().nowNs() + ms * 1_000_000);
    }

    private boolean mayRepeat() {
        return deadlineNs.isEmpty() || shards.timers().nowNs() - deadlineNs.getAsLong() < 0;
    }

    private void send() {
        if (ended) {
            return;
        }
        if (mayRepeat()) {
            shards.send(route.shard(), command);
        } else {
            unanswered.run();
        }
    }

    @Override
    public Route route() {
        return route;
    }

    @Override
    public boolean awaitsResponse() {
        return !ended;
    }

    @Override
    public void retransmit() {
        if (repeatsLeft-- == 0) {
            unanswered.run();
        } else if (mayRepeat()) {
            send();
        }
    }

    @Override
    public void leaderChanged() {
        send();
    }
}
