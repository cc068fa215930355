package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Finds the consumers of a subscription whose oldest unacked message has been the oldest for {@code ackTimeoutMs}. Each
 * consumer has one timer. It restarts when another message becomes the oldest, or the consumer resumes after it was
 * detached. A takeover of a consumer that is still attached does not restart it.
 *
 * <p>Only the gateway can measure how much of that time the client really had. So an expired timer notifies the
 * gateway, which decides whether to requeue the message. Before {@link FormatFeature#GATEWAY_ACK_TIMEOUTS}, the machine
 * requeues the message itself, unless the consumer is a part of a merged consumer.
 *
 * <p><em>Invariants:</em> the timers are in the order of their start. If the queue has an ack timeout, exactly the
 * attached consumers with unacked messages have a timer.
 */
final class AckTimeouts {
    private final GroupContext context;
    private final QueueTotals totals;
    private final LinkedHashMap<Subscriber, Timer> timers = new LinkedHashMap<>();
    /** The queue's ack timeout, or 0 if it has none. */
    private long timeoutMs;

    /** A consumer's timer: its oldest unacked tag, and when that became the oldest. */
    private record Timer(long tag, long sinceMs) {}

    AckTimeouts(GroupContext context, QueueTotals totals) {
        this.context = context;
        this.totals = totals;
        this.timeoutMs = totals.definition().ackTimeoutMs();
    }

    /**
     * Applies a changed ack timeout of the queue. If the queue had none before, the timers start now.
     *
     * @param onRemoved runs if the queue had an ack timeout, and has none now
     */
    void applyDefinition(Iterable<Subscriber> subscribers, Runnable onRemoved) {
        if (timeoutMs > 0 && totals.definition().ackTimeoutMs() == 0) {
            onRemoved.run();
        }
        timeoutMs = totals.definition().ackTimeoutMs();
        if (timeoutMs == 0) {
            timers.clear();
        } else {
            subscribers.forEach(this::update);
        }
    }

    /**
     * Starts, restarts or stops the consumer's timer after a delivery, a settlement, a detach or a resume. Pull
     * receives get no timer, because their leases expire.
     */
    void update(Subscriber subscriber) {
        long tag = timeoutMs == 0 ? 0 : subscriber.firstTimedTag();
        Timer before = timers.get(subscriber);
        if ((before == null ? 0 : before.tag()) == tag) {
            return;
        }
        timers.remove(subscriber);
        if (tag > 0) {
            timers.put(subscriber, new Timer(tag, context.nowMs()));
        }
    }

    /**
     * Sends an {@link ShardEvent.AckOverdue} to the gateway for each expired timer, and restarts the timer. Runs in a
     * tick, within its budget.
     *
     * @param fail is called instead, with the consumer and its oldest tag, where the machine itself requeues the
     *     message (see the class comment); it must end that lease
     */
    void expireDue(WorkBudget budget, ObjLongConsumer<Subscriber> fail) {
        while (nextDueMs() <= context.nowMs() && budget.take(1)) {
            Map.Entry<Subscriber, Timer> first = timers.entrySet().iterator().next();
            Subscriber overdue = first.getKey();
            if (overdue.isPart() || context.shard().has(FormatFeature.GATEWAY_ACK_TIMEOUTS)) {
                timers.remove(overdue);
                update(overdue);
                context.emit(
                        overdue.client(),
                        new ShardEvent.AckOverdue(
                                overdue.client().sender(), overdue.epoch(), overdue.firstTimedTag(), timeoutMs));
            } else {
                fail.accept(overdue, first.getValue().tag());
            }
        }
    }

    /** Returns when the next timer expires, or {@link Run#NEVER} if none runs. */
    long nextDueMs() {
        return timers.isEmpty()
                ? Run.NEVER
                : timers.values().iterator().next().sinceMs() + Math.min(timeoutMs, Run.NEVER / 4);
    }

    void verify(Iterable<Subscriber> subscribers) {
        int timed = 0;
        for (Subscriber subscriber : subscribers) {
            Timer oldest = timers.get(subscriber);
            long expected = timeoutMs == 0 ? 0 : subscriber.firstTimedTag();
            Check.same(expected, oldest == null ? 0 : oldest.tag(), "oldest message of a consumer");
            timed += oldest == null ? 0 : 1;
        }
        Check.same(timed, timers.size(), "running ack timers");
    }

    void write(StateWriter out) {
        out.varint(timers.size());
        timers.forEach((subscriber, oldest) -> {
            subscriber.client().write(out);
            out.i64(oldest.sinceMs());
        });
    }

    void read(StateReader in, Map<ClientKey, Subscriber> subscribers) {
        for (int left = in.count(); left > 0; left--) {
            Subscriber subscriber = subscribers.get(ClientKey.read(in));
            long sinceMs = in.i64();
            if (subscriber != null) {
                timers.put(subscriber, new Timer(subscriber.firstTimedTag(), sinceMs));
            }
        }
    }
}
