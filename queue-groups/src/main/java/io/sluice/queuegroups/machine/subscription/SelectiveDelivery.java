package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One dispatch for clients with selectors: takes their matches out of the middle of a work queue. */
final class SelectiveDelivery {
    private static final int MAX_TURN = 256;

    /** Runs or chunks that a rewrite passes in about the time in which one run is given out. */
    private static final int PASSED_PER_STEP = 64;

    private final Screening.Parts parts;
    private final LooseRuns loose;
    private int stepsLeft;
    private int passedCount;
    private long takenEnd;
    /** Set during the turn of a pull receive. */
    private @Nullable Subscriber holder;

    SelectiveDelivery(Screening.Parts parts, LooseRuns loose, int steps) {
        this.parts = parts;
        this.loose = loose;
        this.stepsLeft = steps;
    }

    /** Not positive if there may be more to give out. */
    int stepsLeft() {
        return stepsLeft;
    }

    /** The position behind the last message that it gave out. */
    long takenEnd() {
        return takenEnd;
    }

    void servePulls(Selection selection, RunDeque ready, Pulls pulls) {
        holder = pulls.holder();
        boolean more = selection.ready.hasMatches() || selection.returned.hasMatches();
        while (more && !selection.pulls.isEmpty()) {
            pulls.beginTurn(selection.pulls);
            serve(selection, ready);
            more = pulls.endTurn(selection.pulls);
        }
        holder = null;
    }

    void serve(Selection selection, RunDeque ready) {
        while (selection.returned.hasMatches() && canGive(selection, selection.returned)) {
            serveReturned(selection);
        }
        if (selection.ready.hasMatches() && canGive(selection, selection.ready) && !selection.isInPass()) {
            serveReady(selection, ready);
        }
    }

    private boolean canGive(Selection selection, Sieve sieve) {
        return stepsLeft > 0
                && (holder == null ? selection.next() != null : holder.hasCredit())
                && (sieve == selection.returned || !loose.full());
    }

    private void serveReturned(Selection selection) {
        Sieve sieve = selection.returned;
        RedeliveryQueue redeliveries = parts.redeliveries();
        Waiting waiting = redeliveries.from(sieve.matchStart());
        if (waiting == null || waiting.position() >= sieve.matchEnd()) {
            sieve.passTo(sieve.matchEnd());
        } else if (waiting.attempts().dead() || waiting.notBeforeMs() > redeliveries.promotedMs()) {
            sieve.passTo(waiting.run().endPosition());
        } else if (parts.returned().isSpent(waiting)) {
            parts.returned().moveSpent(waiting);
        } else {
            redeliveries.remove(waiting);
            divide(
                    selection,
                    sieve,
                    waiting.run(),
                    waiting.attempts(),
                    rest -> redeliveries.putBack(new Waiting(rest, waiting.attempts(), waiting.notBeforeMs())));
        }
        stepsLeft--;
    }

    private void serveReady(Selection selection, RunDeque ready) {
        Sieve sieve = selection.ready;
        passedCount = 0;
        ready.rewrite(
                chunk -> wants(selection, chunk.startPosition(), chunk.endPosition()),
                run -> wants(selection, run.position(), run.endPosition()),
                (run, stays) -> divide(selection, sieve, run, Attempts.NONE, stays),
                new WorkBudget(Integer.MAX_VALUE));
        ready.splitLargeParts();
        if (canGive(selection, sieve)) {
            // Others have taken the matches that are left.
            sieve.passTo(sieve.cursor());
        }
        stepsLeft -= passedCount / PASSED_PER_STEP;
    }

    private boolean wants(Selection selection, long start, long end) {
        passedCount++;
        return selection.ready.hasMatchIn(start, end) && canGive(selection, selection.ready);
    }

    /** Gives out the matches in a run that has left its place, as far as there is credit. */
    private void divide(Selection selection, Sieve sieve, Run run, Attempts attempts, Consumer<Run> stays) {
        passedCount++;
        Run rest = run;
        while (sieve.hasMatchIn(rest.position(), rest.endPosition()) && canGive(selection, sieve)) {
            sieve.passTo(rest.position());
            int count = (int) (sieve.matchStart() - rest.position());
            if (count > 0) {
                stays.accept(rest.first(count));
            } else {
                count = give(
                        selection, rest, (int) Math.min(rest.count(), sieve.matchEnd() - rest.position()), attempts);
                sieve.passTo(rest.position() + count);
            }
            if (count == rest.count()) {
                return;
            }
            rest = rest.after(count);
        }
        stays.accept(rest);
    }

    /** Returns how many of the run's first messages, which match, have left. */
    private int give(Selection selection, Run run, int matchCount, Attempts attempts) {
        stepsLeft--;
        if (parts.holdings().expired(run, parts.context().nowMs())) {
            parts.holdings().drop(run.first(matchCount), DropReason.EXPIRED);
            return matchCount;
        }
        if (holder != null) {
            return checkOut(holder, run, matchCount, attempts.together());
        }
        Subscriber free = attempts.alone()
                ? selection.line.stream().filter(Subscriber::isFree).findFirst().orElse(null)
                : null;
        Subscriber taker = free == null ? Objects.requireNonNull(selection.next()) : free;
        int share = Math.max(1, Math.min(MAX_TURN, matchCount / selection.line.size()));
        selection.line.remove(taker);
        selection.line.add(taker);
        return checkOut(taker, run, share, free == null ? attempts.together() : attempts);
    }

    private int checkOut(Subscriber taker, Run run, int most, Attempts attempts) {
        Run given = run.first(Math.min(most, taker.room(run)));
        Run ordered =
                parts.holdings().definition().ordering(given, parts.context().shard());
        parts.checkedOut().give(taker, ordered, attempts);
        takenEnd = Math.max(takenEnd, given.endPosition());
        return given.count();
    }
}
