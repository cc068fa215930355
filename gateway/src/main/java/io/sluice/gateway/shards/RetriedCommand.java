package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ShardCommand;
import java.util.OptionalLong;

/**
 * Sends one idempotent command to a shard, and retransmits it until the shard responds. It retransmits when the
 * response is overdue, first after about a second, and also to each new leader.
 *
 * <p>This class does not read the response. Its owner registers with {@link Senders} to receive the shard's events for
 * the command, and calls {@link #end} at the response. <em>Confined to:</em> one event loop.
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
     * @param maxRepeats the maximum number of retransmissions for an overdue response. Retransmissions to a new leader
     *     or after a temporary refusal do not count
     * @param unanswered runs when the response is still overdue after these retransmissions, or as
     *     {@link #repeatOnlyFor} describes; it must call {@link #end}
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

    /** Stops the retransmissions, and unregisters the owner from {@link Senders}. */
    void end() {
        if (!ended) {
            ended = true;
            shards.senders().remove(command.sender());
        }
    }

    /**
     * Allows retransmissions only for this time from now. Afterwards a response is still awaited, but a temporary
     * refusal or a new leader gives up the command, and runs {@code unanswered}.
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
