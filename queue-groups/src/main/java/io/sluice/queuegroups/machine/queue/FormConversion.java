package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Moves the contents of a queue to an empty successor with the same id, when {@link Queues#define} changes its type to
 * or from {@code state}.
 *
 * <p>The machine cannot read the message keys of stored messages. So the messages go into an outbox, and the leader
 * logs them again, which <em>refills</em> the successor ({@link Inboxes#refill}). Each instance performs one
 * conversion.
 */
final class FormConversion {

    private final TenantLedger ledger;
    /** Lists whose positions rise. Except for a state queue, the first one has the unsettled messages. */
    private final List<RunDeque> ordered = new ArrayList<>();

    /** The messages without an order of positions: delayed ones, and the values of a state queue. */
    private final RunDeque unordered = new RunDeque();

    FormConversion(TenantLedger ledger) {
        this.ledger = ledger;
    }

    /**
     * Ends the old queue, and closes its consumers with an error that asks them to subscribe again. The successor gets
     * the old queue's counters. If both types have named subscriptions, it also gets the durable ones, without their
     * cursors. Those with a selector, and those beyond the maximum of a state queue, are lost.
     *
     * @param closing receives each subscription before its consumers are closed
     * @return the old queue's messages, still pinned and including the unsettled ones: those with an order by position,
     *     each once, followed by the {@link #unordered} ones
     */
    RunDeque handOver(Queue old, Queue successor, Consumer<Subscription> closing, PendingReleases releases) {
        successor.totals().copyCounters(old.totals());
        NamedSubscriptions from = old.namedSubscriptions();
        NamedSubscriptions to = successor.namedSubscriptions();
        if (from != null && to != null) {
            to.topicSubscriptions().copyDurablesFrom(from.topicSubscriptions());
            to.matches().apply(old.definition(), successor.definition());
        }
        // A state queue needs no unsettled messages: its table has the same or a newer value for each of them.
        if (!old.definition().isState()) {
            ordered.add(pinUnsettled(old));
        }
        old.drainTo(ordered::add, unordered::append);
        String why = "queue " + old.definition().name() + " has form "
                + successor.definition().form() + " now; subscribe again";
        for (Subscription subscription : old.subscriptions()) {
            closing.accept(subscription);
            subscription.close(ErrorCode.UNAVAILABLE, why);
        }
        old.releaseAll(releases);
        RunDeque all = merged();
        all.append(unordered);
        return all;
    }

    /** Pins the unsettled runs of all subscriptions, and returns them sorted by position. */
    private RunDeque pinUnsettled(Queue queue) {
        List<Run> runs = new ArrayList<>();
        queue.subscriptions().forEach(subscription -> subscription.forEachRun(runs::add));
        runs.sort(Comparator.comparingLong(Run::position));
        runs.forEach(ledger::acquire);
        RunDeque sorted = new RunDeque();
        runs.forEach(sorted::add);
        return sorted;
    }

    /**
     * Merges the ordered lists by position, and releases every further copy of a position. When only one list is left,
     * its rest is appended without decoding it.
     */
    private RunDeque merged() {
        PriorityQueue<RunDeque> lists = new PriorityQueue<>(Comparator.comparingLong(FormConversion::firstPosition));
        ordered.stream().filter(list -> !list.isEmpty()).forEach(lists::add);
        RunDeque all = new RunDeque();
        long end = 0;
        while (!lists.isEmpty()) {
            RunDeque list = lists.remove();
            long repeated = end - firstPosition(list);
            if (repeated > 0) {
                ledger.release(list.take((int) Math.min(Integer.MAX_VALUE, repeated)));
            } else if (lists.isEmpty() && list != ordered.get(0)) {
                // The list of unsettled runs is excluded, because several subscriptions may have the same message.
                all.append(list);
            } else {
                Run run = list.take(Integer.MAX_VALUE);
                all.add(run);
                end = run.endPosition();
                list.movePaged(lists.isEmpty() ? 0 : firstPosition(lists.element()), all);
            }
            if (!list.isEmpty()) {
                lists.add(list);
            }
        }
        return all;
    }

    private static long firstPosition(RunDeque list) {
        return Objects.requireNonNull(list.loadNext()).position();
    }
}
