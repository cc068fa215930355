package io.sluice.gateway.shards;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.Payload;
import java.util.function.Consumer;

/**
 * One command that has one answer. It is sent again while the shard is unavailable or silent, so the machine must take
 * a repeat without harm.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ShardCall implements RetransmissionTimer.Requester {
    /** Repeats that take half a minute. */
    public static final int FOR_A_WHILE = 5;

    public static final int UNTIL_ANSWERED = Integer.MAX_VALUE;

    private static final int OVERDUE_SWEEPS = 4;

    private final ShardLink shards;
    private final Route route;
    private final ShardCommand command;
    private final Consumer<ShardEvent> answer;
    private final Backoff backoff = new Backoff();
    private String whyUnavailable = "the shard of the queue group does not answer";
    private int repeatsLeft;
    private boolean ended;

    /**
     * Sends the command.
     *
     * @param answer told once; of a {@code Failed} with {@code UNAVAILABLE} after the last repeat
     */
    public static ShardCall start(
            ShardLink shards, Route route, Payload payload, int mostRepeats, Consumer<ShardEvent> answer) {
        ShardCall call = new ShardCall(shards, route, payload, mostRepeats, answer);
        new RetransmissionTimer(shards.retransmissions(), call, OVERDUE_SWEEPS).requested();
        call.send();
        return call;
    }

    private ShardCall(ShardLink shards, Route route, Payload payload, int mostRepeats, Consumer<ShardEvent> answer) {
        this.shards = shards;
        this.route = route;
        this.answer = answer;
        this.repeatsLeft = mostRepeats;
        this.command = payload.from(
                route.tenantId,
                route.groupId,
                shards.origin().pack(),
                shards.senders().add(this::on));
    }

    long sender() {
        return command.sender();
    }

    /** Stops the repeats. The command may be applied nevertheless. */
    public void cancel() {
        if (!ended) {
            ended = true;
            shards.senders().remove(command.sender());
        }
    }

    private void on(ShardEvent event) {
        if (event instanceof ShardEvent.Failed failed && failed.code() == ErrorCode.UNAVAILABLE) {
            whyUnavailable = failed.message();
            backoff.retryOnce(shards.timers(), () -> {
                backoff.resent();
                send();
            });
        } else {
            cancel();
            answer.accept(event);
        }
    }

    private void send() {
        if (!ended) {
            shards.send(route.shard(), command);
        }
    }

    @Override
    public Route route() {
        return route;
    }

    @Override
    public boolean awaitsAnswer() {
        return !ended;
    }

    @Override
    public void retransmit() {
        if (repeatsLeft-- > 0) {
            send();
        } else {
            cancel();
            answer.accept(
                    new ShardEvent.Failed(command.sender(), command.type(), ErrorCode.UNAVAILABLE, whyUnavailable));
        }
    }

    @Override
    public void leaderChanged() {
        send();
    }
}
