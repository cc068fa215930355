package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.store.LaneSource;
import io.sluice.queuegroups.machine.store.ReadyRuns;
import io.sluice.queuegroups.machine.store.Run;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One dispatch to the clients with selectors: takes the messages that scans have reported as matches out of the middle
 * of a work queue.
 *
 * <p>Priorities apply only among the matches of one scan. A match whose key is in use goes to the key's owner if that
 * is one of the clients being served and can take it. Otherwise it moves to the {@link RedeliveryQueue}, and waits
 * there.
 */
final class SelectiveDelivery {
    /**
     * The maximum number of messages that a consumer gets before the next one of its group is served. It does not limit
     * the messages of a key that the consumer owns.
     */
    private static final int MAX_SLICE = 256;

    /** How many runs or chunks a search of the source visits in about the time that one delivery takes. */
    private static final int VISITS_PER_STEP = 64;

    private final SubscriptionParts parts;
    private final UnsettledRunLimit runLimit;
    /** Reports {@link Dispatcher#deliversOneAtATime}, which can change during the dispatch. */
    private final BooleanSupplier oneAtATime;

    private int stepsLeft;
    /** The runs and chunks that the present search of the source has visited. */
    private int visitCount;

    private long takenEnd;
    /** The subscriber of the pull receives while these are served; null while consumers are served. */
    private @Nullable Subscriber pullHolder;

    /** Consumers with a lower priority than this get only the messages of keys that they own. */
    private int minPriority = Integer.MIN_VALUE;
    /** The scans that the consumers must wait for; null if there are no priorities. */
    private @Nullable PendingScans higherScans;

    SelectiveDelivery(SubscriptionParts parts, UnsettledRunLimit runLimit, BooleanSupplier oneAtATime, int steps) {
        this.parts = parts;
        this.runLimit = runLimit;
        this.oneAtATime = oneAtATime;
        this.stepsLeft = steps;
    }

    /** Limits this dispatch to the consumers with at least that priority, and to messages that are not withheld. */
    void restrictTo(int priority, PendingScans scans) {
        minPriority = priority;
        higherScans = scans;
    }

    /** Returns the remaining steps. If none remain, there may be more to deliver. */
    int stepsLeft() {
        return stepsLeft;
    }

    /**
     * Returns the position after the last message that this dispatch delivered or moved into the redelivery queue, or 0
     * if there is none.
     */
    long takenEnd() {
        return takenEnd;
    }

    /** Serves the group's pull receives in the order of their arrival, until one gets nothing. */
    void servePulls(SelectorGroup group, ReadyRuns ready, Pulls pulls) {
        pullHolder = pulls.holder();
        boolean more = group.readyCursor.hasMatches() || group.waitingCursor.hasMatches();
        while (more && !group.pulls.isEmpty()) {
            pulls.beginServing(group.pulls);
            serve(group, ready);
            more = pulls.endServing(group.pulls);
        }
        pullHolder = null;
    }

    /**
     * Delivers the group's matches: first those in the redelivery queue, then those in the source. The latter wait
     * while a {@linkplain SelectorGroup pass} is unfinished.
     */
    void serve(SelectorGroup group, ReadyRuns ready) {
        while (group.waitingCursor.hasMatches()
                && prepareRecipient(group, group.waitingCursor)
                && !isWithheld(group.waitingCursor)) {
            serveWaiting(group);
        }
        if (group.readyCursor.hasMatches()
                && prepareRecipient(group, group.readyCursor)
                && !group.isInPass()
                && (higherScans == null || !higherScans.withholdsBefore(group.readyCursor.scannedEnd()))) {
            serveReady(group, ready);
        }
    }

    /** Returns whether the first match in the redelivery queue must wait for a scan of a higher priority. */
    private boolean isWithheld(MatchCursor waitingCursor) {
        if (higherScans == null) {
            return false;
        }
        WaitingRun waiting = parts.redeliveries().atOrAfter(waitingCursor.matchStart());
        return waiting != null && higherScans.withholds(waiting);
    }

    private boolean hasConsumerWithCredit(SelectorGroup group) {
        Subscriber first = group.skipToFirstWithCredit();
        return first != null && first.priority() >= minPriority;
    }

    /**
     * Returns whether a client of the group can get a match of that cursor now. Changes replicated state: while
     * consumers are served, it calls {@link SelectorGroup#skipToFirstWithCredit}.
     */
    private boolean prepareRecipient(SelectorGroup group, MatchCursor matchCursor) {
        return stepsLeft > 0
                && (pullHolder == null ? hasConsumerWithCredit(group) : pullHolder.hasCredit())
                && (matchCursor == group.waitingCursor
                        || !runLimit.isReached() && !parts.totals().keepsExpired())
                && (!oneAtATime.getAsBoolean()
                        || matchCursor == group.waitingCursor
                                && parts.checkedOut().unacked() == 0);
    }

    /**
     * Takes one step for the first match in the redelivery queue: delivers or dead-letters its run. If the message has
     * left or is not deliverable, only removes the match from the cursor.
     */
    private void serveWaiting(SelectorGroup group) {
        MatchCursor matchCursor = group.waitingCursor;
        RedeliveryQueue redeliveries = parts.redeliveries();
        WaitingRun waiting = redeliveries.atOrAfter(matchCursor.matchStart());
        if (waiting == null || waiting.position() >= matchCursor.matchEnd()) {
            matchCursor.discardBefore(matchCursor.matchEnd());
        } else if (waiting.attempts().awaitsDeadLetter()
                || waiting.notBeforeMs() > redeliveries.promotedMs()
                || awaitsKey(group, waiting.run(), waiting.attempts())) {
            matchCursor.discardBefore(waiting.run().endPosition());
        } else if (parts.returned().hadLastVisibilityTimeout(waiting)) {
            parts.returned().deadLetterAfterLastTimeout(waiting);
        } else {
            matchCursor.discardBefore(waiting.position());
            redeliveries.remove(waiting);
            deliverMatches(
                    group,
                    matchCursor,
                    waiting.run(),
                    waiting.attempts(),
                    rest -> redeliveries.putBack(new WaitingRun(rest, waiting.attempts(), waiting.notBeforeMs())));
        }
        stepsLeft--;
    }

    /**
     * Delivers the matches in the source. Gives up all remaining steps instead while ticks sort the lanes. While that
     * work is paused, only a queue with ordered message keys waits for it.
     */
    private void serveReady(SelectorGroup group, ReadyRuns ready) {
        if (ready instanceof LaneSource lanes && lanes.canSort()) {
            // The messages of a key may still be in several lanes. A tick sorts them, and then dispatches again.
            if (!parts.totals().isWorkPaused()) {
                stepsLeft = 0;
                return;
            } else if (parts.totals().definition().orderByKey()) {
                return;
            }
        }
        MatchCursor matchCursor = group.readyCursor;
        visitCount = 0;
        ready.rewriteAndSplit(
                chunk -> visitRange(group, chunk.startPosition(), chunk.endPosition()),
                run -> visitRange(group, run.position(), run.endPosition()),
                (run, putBack) -> deliverMatches(group, matchCursor, run, DeliveryAttempts.NONE, putBack));
        if (prepareRecipient(group, matchCursor)) {
            // The remaining matches are no longer in the source: other clients have taken them.
            matchCursor.discardBefore(matchCursor.scannedEnd());
        }
        stepsLeft -= visitCount / VISITS_PER_STEP;
    }

    /**
     * Counts one visit, and returns whether the range of positions has a match that {@link #prepareRecipient} allows.
     */
    private boolean visitRange(SelectorGroup group, long start, long end) {
        visitCount++;
        return group.readyCursor.hasMatchIn(start, end) && prepareRecipient(group, group.readyCursor);
    }

    /**
     * Delivers the matches in a run that was removed from its list, as far as the credit allows.
     *
     * @param putBack receives the pieces of the run that must go back
     */
    private void deliverMatches(
            SelectorGroup group, MatchCursor matchCursor, Run run, DeliveryAttempts attempts, Consumer<Run> putBack) {
        visitCount++;
        Run rest = run;
        while (matchCursor.hasMatchIn(rest.position(), rest.endPosition()) && prepareRecipient(group, matchCursor)) {
            long start = rest.position();
            int count = (int) Math.min(rest.count(), matchCursor.boundaryAfter(start) - start);
            if (matchCursor.hasMatchIn(start, start + 1)) {
                count = handleLeadingMatches(group, matchCursor, rest, count, attempts, putBack);
                matchCursor.remove(start, start + count);
            } else {
                putBack.accept(rest.first(count));
            }
            if (count == rest.count()) {
                return;
            }
            rest = rest.after(count);
        }
        putBack.accept(rest);
    }

    /**
     * Delivers the matches at the start of the run, as far as the recipient's credit allows. Drops them instead if they
     * have expired, or leaves them in the redelivery queue if they must wait for their key. Returns the number of
     * messages that it has used up in one of these ways.
     */
    private int handleLeadingMatches(
            SelectorGroup group,
            MatchCursor matchCursor,
            Run rest,
            int matchCount,
            DeliveryAttempts attempts,
            Consumer<Run> putBack) {
        stepsLeft--;
        Run run =
                parts.totals().definition().applyOrdering(rest, parts.context().shard());
        if (parts.totals().expired(run, parts.context().nowMs())) {
            parts.totals().drop(run.first(matchCount), DropReason.EXPIRED);
        } else if (matchCursor == group.readyCursor
                && (run.key() == Run.UNKNOWN_KEY || awaitsKey(group, run, attempts))) {
            parts.redeliveries().add(new WaitingRun(run.first(matchCount), DeliveryAttempts.NONE, 0));
            takenEnd = Math.max(takenEnd, run.position() + matchCount);
        } else if (awaitsKey(group, run, attempts)) {
            putBack.accept(run.first(matchCount));
        } else {
            return deliver(group, run, isDeliveredSingly(run) ? 1 : matchCount, attempts);
        }
        return matchCount;
    }

    /**
     * Returns whether the run must wait for its key: an earlier message of the key waits, or the key's owner cannot
     * take the run now. A suspect also waits while its key has an owner, unless the key is sticky.
     */
    private boolean awaitsKey(SelectorGroup group, Run run, DeliveryAttempts attempts) {
        WaitingRun oldest = parts.redeliveries().keys().oldestOf(run.key());
        Subscriber owner = parts.redeliveries().keys().owner(run.key());
        return oldest != null && oldest.position() < run.position()
                || owner != null && (attempts.suspect() && !hasStickyKey(run) || !ownerCanTake(owner, group, run));
    }

    /** Returns whether the key's owner is among the clients being served, and may get the run now. */
    private boolean ownerCanTake(Subscriber owner, SelectorGroup group, Run run) {
        return (pullHolder == null ? owner.selectorGroup == group : owner == pullHolder)
                && owner.hasCredit()
                && owner.mayGetMoreOfKey(run.key())
                && !parts.redeliveries().keys().isMoving(run.key())
                && !isDeliveredSingly(run);
    }

    /** Returns whether the messages of the run must be delivered one at a time. */
    private boolean isDeliveredSingly(Run run) {
        return run.key() == Run.UNKNOWN_KEY
                || oneAtATime.getAsBoolean()
                || run.key() != 0 && parts.totals().definition().ordersByHeader() && !hasStickyKey(run);
    }

    private boolean hasStickyKey(Run run) {
        return parts.redeliveries().stickyKeys().has(run.key());
    }

    /**
     * Delivers matches to the owner of their key, or else to the current pull receive or the group's next consumer.
     * Among the consumers, a suspect goes to an idle one; any other recipient gets it as an ordinary message. Returns
     * the number of delivered messages.
     */
    private int deliver(SelectorGroup group, Run run, int matchCount, DeliveryAttempts attempts) {
        Subscriber owner = parts.redeliveries().keys().owner(run.key());
        if (owner != null) {
            return checkOut(owner, run, matchCount, attempts.suspect() ? attempts.notSuspect() : attempts);
        }
        if (pullHolder != null) {
            return checkOut(pullHolder, run, matchCount, attempts.notSuspect());
        }
        Subscriber idle = attempts.suspect()
                ? group.readyConsumers.stream()
                        .filter(Subscriber::isIdle)
                        .findFirst()
                        .orElse(null)
                : null;
        Subscriber subscriber = idle == null ? Objects.requireNonNull(group.skipToFirstWithCredit()) : idle;
        int share = Math.max(1, Math.min(MAX_SLICE, matchCount / group.readyConsumers.countPeersOf(subscriber)));
        group.readyConsumers.remove(subscriber);
        group.readyConsumers.add(subscriber);
        return checkOut(subscriber, run, share, idle == null ? attempts.notSuspect() : attempts);
    }

    private int checkOut(Subscriber subscriber, Run run, int max, DeliveryAttempts attempts) {
        Run delivered = run.first(attempts.suspect() ? 1 : Math.min(max, subscriber.creditFor(run)));

        parts.checkedOut().deliver(subscriber, delivered, attempts);
        takenEnd = Math.max(takenEnd, delivered.endPosition());
        return delivered.count();
    }
}
