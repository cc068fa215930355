package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.ReadyRuns;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The consumers and pull receives of a work queue that have the same selector, and the state of their scans.
 * {@link SelectorFilter} creates and removes these groups, which are unrelated to queue groups.
 *
 * <p>The <em>ready</em> messages, which are those in the source, are scanned once, in order. The redelivery queue is
 * scanned in <em>passes</em>, each over a range of positions. Messages that become deliverable during a pass belong to
 * the next one. Ready messages wait until a pass ends, and are served before the next pass begins.
 */
final class SelectorGroup {
    final int number;
    final Selector selector;
    /** Scans the ready messages. */
    final MatchCursor readyCursor;
    /** Scans the redelivery queue. */
    final MatchCursor waitingCursor;

    final Set<Subscriber> members = new LinkedHashSet<>(2);

    /** The members that may have credit, in the order in which they are served. */
    final ReadyConsumers readyConsumers = new ReadyConsumers();

    /** The positions that the next pass must scan. */
    final PositionSpan nextPass = new PositionSpan();

    final WaitingPulls pulls = new WaitingPulls();
    /**
     * Until when the group may stay without clients, so that the next pull receive continues its scan. It is 0 if the
     * group never had a pull receive, or if its pull receives were closed.
     */
    long idleUntilMs;

    /**
     * The end position of the ready messages at {@link #goalMs}. A scan that reaches it has covered all messages of
     * that time. Without such a goal, new messages could keep pull receives waiting for ever.
     */
    private long goalEnd;

    private long goalMs;
    /** Whether the last complete dispatch left a request for a scan open. */
    private boolean scanning;

    private final RedeliveryQueue redeliveries;
    /** The position at which the current pass ends. */
    private long passEnd;

    /**
     * Creates a group whose first pass covers the whole redelivery queue.
     *
     * @param number at least 1; the group's match cursors have the numbers {@code 2 * number} and
     *     {@code 2 * number + 1}
     */
    SelectorGroup(int number, Selector selector, RedeliveryQueue redeliveries, IntFunction<MatchCursor> matchCursors) {
        this.number = number;
        this.selector = selector;
        this.redeliveries = redeliveries;
        this.readyCursor = matchCursors.apply(2 * number);
        this.waitingCursor = matchCursors.apply(2 * number + 1);
        this.passEnd = redeliveries.endPosition();
    }

    /** Makes the consumer a member. It is served once {@link Dispatcher#markReady} has been called for it. */
    void join(Subscriber subscriber) {
        members.add(subscriber);
        subscriber.selectorGroup = this;
    }

    /**
     * Returns the first ready consumer with credit, or null. Removes those before it from {@link #readyConsumers},
     * which is replicated state.
     */
    @Nullable
    Subscriber skipToFirstWithCredit() {
        return readyConsumers.skipToFirstWithCredit();
    }

    /** Returns whether the group has no clients: neither consumers nor waiting pull receives. */
    boolean isIdle() {
        return members.isEmpty() && pulls.isEmpty();
    }

    boolean isScanning() {
        return scanning;
    }

    /**
     * Sets {@link #scanning}, and sets a new {@linkplain #goalEnd goal} if the scans have reached the last one. Must be
     * called after {@link #requestScans}.
     *
     * @param readyEnd the position after the last ready message
     * @return a machine time; pull receives whose wait ended by then may get an empty response
     */
    long advanceGoal(long readyEnd, long nowMs) {
        scanning = readyCursor.isRequesting() || waitingCursor.isRequesting();
        long scannedMs = scanning ? nowMs - SelectorFilter.PULL_GRACE_MS : nowMs;
        if (!waitingCursor.isRequesting() && (!readyCursor.isRequesting() || readyCursor.scannedEnd() >= goalEnd)) {
            scannedMs = Math.max(scannedMs, goalMs - 1);
            goalEnd = readyEnd;
            goalMs = nowMs;
        }
        return scannedMs;
    }

    /** Returns when an idle group is to be removed; for another group, when a pull receive times out or never. */
    long nextDueMs() {
        return isIdle() ? idleUntilMs : pulls.dueMs(isScanning() ? SelectorFilter.PULL_GRACE_MS : 0);
    }

    /** Returns whether the current pass has unused matches, or messages that are still to be scanned. */
    boolean isInPass() {
        WaitingRun next = redeliveries.atOrAfter(waitingCursor.scannedEnd());
        return waitingCursor.hasMatches()
                || next != null && Math.max(waitingCursor.scannedEnd(), next.position()) < passEnd;
    }

    /** Returns whether the rest of the current pass, or the next one, covers a run of the redelivery queue. */
    boolean hasYetToScan(Run run) {
        return nextPass.overlaps(run)
                || run.position() < passEnd && run.endPosition() > waitingCursor.matchStart() && isInPass();
    }

    /**
     * Begins the next pass if the last one is over, and requests the scans that the clients need. Runs after a
     * dispatch.
     */
    void requestScans(long readyEnd, boolean paused) {
        if (!isInPass()) {
            waitingCursor.restart(nextPass.start());
            passEnd = nextPass.end();
            nextPass.clear();
        }
        boolean wanted = !paused && (skipToFirstWithCredit() != null || !pulls.isEmpty());
        waitingCursor.setRequesting(wanted && !waitingCursor.hasMatches() && isInPass());
        readyCursor.setRequesting(wanted && !readyCursor.hasMatches() && readyCursor.scannedEnd() < readyEnd);
    }

    /**
     * Frees each sticky key whose next message fails its owner's selector, after a scan from {@code start} on. Skips
     * messages that became deliverable since the pass began, because the scan may have missed them.
     */
    void freeRejectedKeys(long start, PositionSpan toRescan, GroupContext context) {
        long end = Math.min(passEnd, waitingCursor.scannedEnd());
        LongPredicate rejected =
                at -> !waitingCursor.hasMatchIn(at, at + 1) && !nextPass.contains(at) && !toRescan.contains(at);
        members.forEach(member -> redeliveries.stickyKeys().freeRejected(member, start, end, rejected, context));
    }

    /** Returns the one of the group's two match cursors that has this number. */
    MatchCursor matchCursor(int matchCursor) {
        return matchCursor == 2 * number ? readyCursor : waitingCursor;
    }

    /** Returns what the leader must scan for that match cursor, or null if the cursor has no open request. */
    @Nullable
    SelectorScanTask scanTask(int matchCursor, ReadyRuns runs) {
        MatchCursor.Scan ofReady = (from, visitor) -> scanReady(runs, from, visitor);
        return matchCursor(matchCursor)
                .scanTask(KeyFilter.ALL, selector, matchCursor(matchCursor) == readyCursor ? ofReady : this::scanPass);
    }

    /**
     * Visits the ready runs of all lanes by ascending position, so that one match cursor can cover all lanes. Visits
     * only the first {@link MatchCursor#MAX_RUNS} runs that end after the position {@code from}.
     */
    static void scanReady(ReadyRuns runs, long from, Predicate<Run> visitor) {
        TreeMap<Long, Run> first = new TreeMap<>();
        for (RunDeque each : runs.lists()) {
            each.visit(chunk -> chunk.endPosition() > from, run -> {
                if (run.endPosition() > from) {
                    first.put(run.position(), run);
                }
                return first.size() <= MatchCursor.MAX_RUNS
                        || first.pollLastEntry().getKey() != run.position();
            });
        }
        for (Run run : first.values()) {
            if (!visitor.test(run)) {
                return;
            }
        }
    }

    private void scanPass(long from, Predicate<Run> visitor) {
        WaitingRun next = redeliveries.atOrAfter(from);
        while (next != null && next.position() < passEnd && visitor.test(next.run())) {
            next = redeliveries.atOrAfter(next.run().endPosition());
        }
    }

    void write(StateWriter out) {
        readyCursor.write(out);
        waitingCursor.write(out);
        nextPass.write(out);
        out.varint(passEnd);
        pulls.write(out);
        out.varint(idleUntilMs);
        out.varint(goalEnd);
        out.varint(goalMs);
        out.bool(scanning);
        for (Collection<Subscriber> subscribers :
                List.of(members, readyConsumers.stream().toList())) {
            out.varint(subscribers.size());
            subscribers.forEach(subscriber -> subscriber.client().write(out));
        }
    }

    void read(StateReader in, Map<ClientKey, Subscriber> subscribers) {
        readyCursor.read(in);
        waitingCursor.read(in);
        nextPass.read(in);
        passEnd = in.varint();
        pulls.read(in);
        idleUntilMs = in.varint();
        goalEnd = in.varint();
        goalMs = in.varint();
        scanning = in.bool();
        for (int left = in.count(); left > 0; left--) {
            join(Objects.requireNonNull(subscribers.get(ClientKey.read(in))));
        }
        for (int left = in.count(); left > 0; left--) {
            readyConsumers.add(Objects.requireNonNull(subscribers.get(ClientKey.read(in))));
        }
    }
}
