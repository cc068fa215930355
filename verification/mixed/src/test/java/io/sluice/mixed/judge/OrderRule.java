package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** With {@code orderByKey}, and in the modes {@code keyed} and {@code single}, a key is with one consumer at a time. */
final class OrderRule {
    private final Ledger ledger;
    private final List<Holder> holders = new ArrayList<>();
    /** The census that last found more partitions in a queue. */
    private final Map<Target, Integer> grown = new HashMap<>();

    OrderRule(Ledger ledger) {
        this.ledger = ledger;
    }

    void add(Holder holder) {
        holders.add(holder);
    }

    void doubtAll() {
        holders.forEach(Holder::ended);
    }

    void check(Census before, Census now) {
        holders.removeIf(Holder::isInDoubt);
        now.queues().forEach((queue, state) -> {
            QueueState earlier = before.queues().get(queue);
            if (earlier == null || earlier.figure("partitions") < state.figure("partitions")) {
                grown.put(queue, ledger.clock());
            }
            // Most protocols do not tell a consumer which of its messages an ack timeout has requeued.
            if (state.figures().getString("orderBy", "").isEmpty() && !state.timesOutSoon()) {
                check(queue, state);
            }
        });
    }

    private record Hold(Holder holder, QueueState.Stored message) {}

    private void check(Target queue, QueueState state) {
        Map<String, List<Hold>> byKey = new HashMap<>();
        for (Holder holder : holders) {
            // Consumers without a subscription's name compete only in a work queue.
            if (holder.queue.equals(queue) && (state.hasForm("work") || !holder.subscription.isEmpty())) {
                state.messages().stream()
                        .filter(stored -> state.keepsKeysTogether(holder.subscription, stored.partition()))
                        .filter(stored ->
                                stored.unacked() && !stored.key().isEmpty() && holder.ids.contains(stored.id()))
                        .forEach(stored -> byKey.computeIfAbsent(
                                        holder.subscription + " " + stored.key(), key -> new ArrayList<>())
                                .add(new Hold(holder, stored)));
            }
        }
        for (List<Hold> holds : byKey.values()) {
            for (Hold one : holds) {
                for (Hold other : holds) {
                    if (one.holder() != other.holder() && !splitByGrowth(queue, one.message(), other.message())) {
                        throw new Finding(
                                Finding.Rule.ORDER,
                                "in %s with %d partitions, the key %s is with %s and with %s"
                                        .formatted(
                                                queue,
                                                Math.max(1, state.figure("partitions")),
                                                one.message().key(),
                                                describe(one),
                                                describe(other)));
                    }
                }
            }
        }
    }

    /** The second exception: adding partitions splits keys once. */
    private boolean splitByGrowth(Target queue, QueueState.Stored one, QueueState.Stored other) {
        int first = Math.min(ledger.entry(one.id()).arrival, ledger.entry(other.id()).arrival);
        return one.partition() != other.partition() && first <= grown.getOrDefault(queue, -1);
    }

    private String describe(Hold hold) {
        String moved = ledger.entry(hold.message().id()).moved ? ", moved from another queue" : "";
        return "%s (%s in partition %d%s)"
                .formatted(hold.holder(), hold.message().id(), hold.message().partition(), moved);
    }
}
