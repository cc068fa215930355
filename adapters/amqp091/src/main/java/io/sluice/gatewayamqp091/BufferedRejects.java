package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp091.codec.MethodId;
import java.util.ArrayList;
import java.util.List;

/**
 * Buffers a channel's requeuing {@code basic.reject}s for a moment, in case their consumer is cancelled next. Before
 * a cancel, pika rejects all messages that it has prefetched, although its program has seen none of them.
 *
 * <p><em>Invariants:</em> no later command of the channel overtakes the buffered rejects, except a cancel.
 */
final class BufferedRejects {
    private static final int PAUSE_MS = 25;
    /** The pause is repeated while further rejects arrive, up to this number of pauses. */
    private static final int MAX_PAUSES = 8;

    private final RabbitChannel channel;
    private List<UnackedTags.Unacked> buffered = new ArrayList<>();
    /** Whether a cancel has arrived, and is not served yet. */
    private boolean cancelComes;

    private int burstCount;

    BufferedRejects(RabbitChannel channel) {
        this.channel = channel;
    }

    /** Returns those of a requeuing {@code basic.nack} that no cancel excuses, and settles the others. */
    List<UnackedTags.Unacked> withoutCancelled(List<UnackedTags.Unacked> nacked) {
        if (nacked.stream().noneMatch(BufferedRejects::isExcused)) {
            return nacked;
        }
        leave(nacked.stream().filter(BufferedRejects::isExcused).toList());
        return nacked.stream().filter(each -> !isExcused(each)).toList();
    }

    private static boolean isExcused(UnackedTags.Unacked delivery) {
        return delivery.consumer() != null
                && delivery.consumer().isCancelled()
                && delivery.consumer().excusesRejects();
    }

    /**
     * Returns false if it is an ordinary reject, which the caller must settle.
     *
     * @param isLast whether no further command waits in the channel
     */
    boolean take(UnackedTags.Unacked rejected, boolean isLast) {
        RabbitConsumer consumer = rejected.consumer();
        if (consumer == null || !consumer.excusesRejects()) {
            return false;
        } else if (consumer.isCancelled()) {
            leave(List.of(rejected));
            return true;
        } else if (!isLast || !consumer.prefetches()) {
            return false;
        }
        buffered.add(rejected);
        if (buffered.size() == 1) {
            passAfterPause(++burstCount, MAX_PAUSES);
        }
        return true;
    }

    private void passAfterPause(int burst, int pausesLeft) {
        int count = buffered.size();
        channel.session.gateway.after(PAUSE_MS, () -> {
            if (burst != burstCount || cancelComes || channel.isAbandoned()) {
                return;
            }
            if (buffered.size() > count && pausesLeft > 1) {
                passAfterPause(burst, pausesLeft - 1);
            } else {
                pass();
            }
        });
    }

    /** Settles the buffered rejects before a command that must not overtake them. */
    void before(MethodId method) {
        if (method == MethodId.BASIC_CANCEL) {
            cancelComes = true;
        } else if (method != MethodId.BASIC_REJECT && !cancelComes) {
            pass();
        }
    }

    /** Passes the rejects that a cancel excuses to their consumer, and settles the others. */
    void cancelled() {
        cancelComes = false;
        List<UnackedTags.Unacked> leaving =
                buffered.stream().filter(BufferedRejects::isExcused).toList();
        buffered.removeIf(BufferedRejects::isExcused);
        leave(leaving);
        pass();
    }

    private void leave(List<UnackedTags.Unacked> rejected) {
        UnackedTags.forRuns(rejected, RabbitConsumer::leaveBehind);
        channel.tags.settled(rejected);
        channel.consumers.deliver();
    }

    /** Settles the buffered rejects as ordinary rejects. */
    void pass() {
        if (!buffered.isEmpty()) {
            List<UnackedTags.Unacked> burst = buffered;
            buffered = new ArrayList<>();
            channel.consumers.settle(burst, TagOutcome.REQUEUE);
        }
    }
}
