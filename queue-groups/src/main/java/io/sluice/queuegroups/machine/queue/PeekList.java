package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageList;
import io.sluice.queuegroups.machine.queue.work.UndeliveredMessages;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.StableView;
import io.sluice.queuegroups.machine.store.StateRow;
import io.sluice.queuegroups.machine.store.StateTable;
import io.sluice.queuegroups.machine.store.Ttl;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.DeliveryAttempts;
import io.sluice.queuegroups.machine.subscription.Subscriber;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.subscription.WaitingRun;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * Collects the messages for one peek by an operator, without changing the queue. The result is a <em>page</em>: up to a
 * maximum of messages, in the state that a {@link Peek.Part} selects, such as ready, delayed or unacked. Messages that
 * wait for redelivery count as ready, even during a delay.
 *
 * <p>Every message has a <em>peek index</em>, and the page begins after a given index. The index is the message's
 * position, with two exceptions. For a delayed message of a work queue, which has no position yet, it is its number
 * among the delayed messages, from 1. For a state queue's values and retained messages, see {@link #ofTable}.
 */
final class PeekList {
    private final DeadLetters deadLetters;
    /** The queue's TTL without its pauses, so an overdue message shows an expiry in the past. */
    private final Ttl ttl;

    private final long after;
    private final int max;
    private final List<StoredMessage> found = new ArrayList<>();
    /** How many delayed messages were visited or skipped so far. */
    private long delayedSeen;

    PeekList(DeadLetters deadLetters, Ttl ttl, long after, int max) {
        this.deadLetters = deadLetters;
        this.ttl = ttl.unpaused();
        this.after = after;
        this.max = max;
    }

    /**
     * Returns the page from a work queue. {@code LANES} selects the first message of each lane, and {@code RETAINED}
     * and {@code NEWEST} none.
     */
    List<StoredMessage> ofWorkQueue(Peek.Part part, UndeliveredMessages undelivered, Subscription subscription) {
        switch (part) {
            case READY -> addReady(undelivered, subscription);
            case DELAYED -> {
                for (RunDeque bucket : undelivered.delayed().deques()) {
                    if (!bucket.visit(this::enterOrSkipChunk, this::addByNumber)) {
                        break;
                    }
                }
            }
            case UNACKED -> addCheckedOut(subscription.leaseHolders());
            case LANES -> addFirstOfLanes(undelivered);
            case RETAINED, NEWEST -> {}
        }
        return found;
    }

    /** Returns a page of the table's current values. The peek index of a value is its row number plus 1. */
    static List<StoredMessage> ofTable(StateTable table, long after, int max) {
        List<StoredMessage> found = new ArrayList<>();
        for (long number = Math.max(0, after); number < table.rowCapacity() && found.size() < max; number++) {
            StateRow row = table.find((int) number);
            if (row != null && !row.isDeleted()) {
                Run run = row.run();
                long expiryMs = run.expiryMs() == Run.NEVER ? 0 : run.expiryMs();
                found.add(new StoredMessage(
                        number + 1,
                        run.index(),
                        run.ordinal(),
                        run.bytes(),
                        /* deliveries= */ 0,
                        /* failures= */ 0,
                        run.publishedMs(),
                        expiryMs,
                        /* deadLetter= */ null,
                        /* failure= */ null));
            }
        }
        return found;
    }

    /** Returns the last messages of a stream before the position {@code before}, or before its end if that is 0. */
    static List<StoredMessage> newestOf(StableView stream, DeadLetters deadLetters, Ttl ttl, long before, int max) {
        long end = before == 0 ? stream.end() : Math.min(before, stream.end());
        long start = stream.startOfLast(max, end);
        PeekList page = new PeekList(deadLetters, ttl, start - 1, max);
        stream.visit(start, run -> page.addByPosition(run, DeliveryAttempts.NONE));
        return page.found.reversed().stream()
                .filter(message -> message.peekIndex() < end)
                .toList();
    }

    /**
     * Returns the page from a topic. A message has the same position in all lists, and appears only once. {@code READY}
     * selects the requeued and the stable messages; {@code LANES} and {@code RETAINED} select none.
     */
    List<StoredMessage> ofTopic(
            Peek.Part part, Collection<TopicMessageList> lists, Collection<Subscription> subscriptions) {
        if (part == Peek.Part.UNACKED) {
            addCheckedOut(subscriptions.stream()
                    .flatMap(subscription -> subscription.leaseHolders().stream())
                    .toList());
            return found;
        }
        OldestRuns oldest = new OldestRuns();
        for (TopicMessageList list : lists) {
            if (part == Peek.Part.DELAYED) {
                list.forEachDelayed(run -> oldest.add(run, DeliveryAttempts.NONE));
            } else if (part == Peek.Part.READY) {
                list.ready.stable().visit(after + 1, run -> oldest.add(run, DeliveryAttempts.NONE));
            }
        }
        if (part == Peek.Part.READY) {
            subscriptions.forEach(subscription -> subscription
                    .redeliveries()
                    .all()
                    .forEach(waiting -> oldest.add(waiting.run(), waiting.attempts())));
        }
        oldest.addAll();
        return found;
    }

    /**
     * Adds the requeued and the never delivered messages by position. Without lanes and selectors, all requeued
     * messages have the lower positions, so no sorting is needed.
     */
    private void addReady(UndeliveredMessages undelivered, Subscription subscription) {
        if (undelivered.lanes() != null || subscription.selectorFilter().takenEnd() > 0) {
            addSortedByPosition(undelivered, subscription);
            return;
        }
        for (WaitingRun waiting : subscription.redeliveries().all()) {
            if (!addByPosition(waiting.run(), waiting.attempts())) {
                return;
            }
        }
        for (RunDeque list : undelivered.ready().lists()) {
            list.visit(this::needsChunkByPosition, run -> addByPosition(run, DeliveryAttempts.NONE));
        }
    }

    private void addSortedByPosition(UndeliveredMessages undelivered, Subscription subscription) {
        OldestRuns oldest = new OldestRuns();
        subscription.redeliveries().all().forEach(waiting -> oldest.add(waiting.run(), waiting.attempts()));
        for (RunDeque list : undelivered.ready().lists()) {
            list.visit(this::needsChunkByPosition, run -> oldest.add(run, DeliveryAttempts.NONE));
        }
        oldest.addAll();
    }

    private void addFirstOfLanes(UndeliveredMessages undelivered) {
        OldestRuns oldest = new OldestRuns();
        for (RunDeque lane : undelivered.ready().lists()) {
            Run first = lane.first();
            if (first != null) {
                oldest.add(first.first(1), DeliveryAttempts.NONE);
            }
        }
        oldest.addAll();
    }

    /** Adds messages whose peek index is their position. Returns whether the page can take more. */
    private boolean addByPosition(Run run, DeliveryAttempts attempts) {
        return add(run, attempts, run.position());
    }

    /** Returns whether the chunk has a position after the start of the page. */
    private boolean needsChunkByPosition(Chunk chunk) {
        return chunk.endPosition() - 1 > after;
    }

    /** Adds messages that have no position yet, and numbers them in order. Returns whether the page can take more. */
    private boolean addByNumber(Run run) {
        long first = delayedSeen + 1;
        delayedSeen += run.count();
        return add(run, DeliveryAttempts.NONE, first);
    }

    /**
     * Returns whether a chunk of messages without positions reaches into the page. If not, it adds them to
     * {@link #delayedSeen}, so it must be called once for each chunk, in order.
     */
    private boolean enterOrSkipChunk(Chunk chunk) {
        boolean wanted = delayedSeen + chunk.messages() > after;
        delayedSeen += wanted ? 0 : chunk.messages();
        return wanted;
    }

    /** Adds the checked-out messages of all these consumers, by ascending position. */
    private void addCheckedOut(Collection<Subscriber> subscribers) {
        OldestRuns oldest = new OldestRuns();
        for (Subscriber subscriber : subscribers) {
            subscriber.leases().forEach(lease -> oldest.add(lease.run(), lease.attempts()));
        }
        oldest.addAll();
    }

    /** Selects the runs with the lowest positions after the start of the page, from runs in any order. */
    private final class OldestRuns {
        private final TreeMap<Long, Seen> first = new TreeMap<>();

        private record Seen(Run run, DeliveryAttempts attempts) {}

        /** Considers a run, and returns whether a run with a higher position could still be selected. */
        boolean add(Run run, DeliveryAttempts attempts) {
            Seen known = first.get(run.position());
            // A subscription may have only the start of a run that a message list still has in full.
            if (run.endPosition() - 1 > after && (known == null || known.run.count() <= run.count())) {
                first.put(run.position(), new Seen(run, attempts));
            }
            if (first.size() > max) {
                return first.pollLastEntry().getKey() != run.position();
            }
            return true;
        }

        /** Adds the selected runs to the page, each position once: several subscriptions may have parts of a run. */
        void addAll() {
            long next = 0;
            for (Seen seen : first.values()) {
                Run run = seen.run();
                int known = (int) Math.max(0, next - run.position());
                if (known < run.count()) {
                    addByPosition(run.part(known, run.count() - known), seen.attempts());
                    next = run.endPosition();
                }
            }
        }
    }

    /**
     * Adds the run's messages whose peek index is after the start of the page. Returns whether the page can take more.
     */
    private boolean add(Run run, DeliveryAttempts attempts, long firstPeekIndex) {
        DeadLetterOrigin origin = run.origin();
        int from = (int) Math.min(run.count(), Math.max(0, after - firstPeekIndex + 1));
        for (int i = from; i < run.count() && found.size() < max; i++) {
            found.add(new StoredMessage(
                    firstPeekIndex + i,
                    run.index(),
                    run.ordinal() + i,
                    run.bytesOf(i + 1) - run.bytesOf(i),
                    attempts.deliveries() + (origin == null ? 0 : origin.deliveries()),
                    attempts.failures() + (origin == null ? 0 : origin.failures()),
                    run.publishedMs(),
                    ttl.expiryMs(run) >= Run.NEVER - 1 ? 0 : ttl.expiryMs(run),
                    deadLetters.describe(run),
                    run.failure()));
        }
        return found.size() < max;
    }
}
