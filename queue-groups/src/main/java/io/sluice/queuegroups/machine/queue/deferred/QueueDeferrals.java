package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.deferred.PreparedMessages.Prepared;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The scheduled and prepared messages of one queue, and the rules by which they are decided.
 *
 * <p><em>Invariants:</em> each waiting message has one reference in the tenant's ledger. It leaves exactly once: it is
 * dropped, or passed to the caller's outbox.
 */
public final class QueueDeferrals {
    private static final int HEAP_BYTES = 1_200;

    private final GroupContext context;
    private final RecentOutcomes decided = new RecentOutcomes();
    /** Apart from {@link #decided}, so that a burst of due messages does not displace a recent cancellation. */
    private final RecentOutcomes due = new RecentOutcomes();

    private ScheduledMessages scheduled = new ScheduledMessages();
    private PreparedMessages prepared = new PreparedMessages();

    public QueueDeferrals(GroupContext context) {
        this.context = context;
    }

    public ScheduledMessages scheduled() {
        return scheduled;
    }

    public PreparedMessages prepared() {
        return prepared;
    }

    public long count() {
        return scheduled.count() + prepared.count();
    }

    public long bytes() {
        return scheduled.bytes() + prepared.bytes();
    }

    public long heapBytes() {
        return HEAP_BYTES + scheduled.heapBytes() + prepared.heapBytes() + decided.heapBytes() + due.heapBytes();
    }

    /** Returns whether no message waits, and no outcome is remembered. */
    public boolean isEmpty() {
        return count() == 0 && decided.isEmpty() && due.isEmpty();
    }

    /**
     * Stores one new message, and returns true, unless one of its kind waits under its id.
     *
     * @param run from {@link DeferredRuns#of}
     * @param keyName the API key that has published it
     */
    public boolean add(Run run, Deferral deferral, String keyName) {
        long nowMs = context.nowMs();
        long dueMs = deferral.dueMs(nowMs);
        boolean added = deferral.isPrepared()
                ? prepared.add(new Prepared(
                        run.withTimes(dueMs, Run.NEVER), DeferredRuns.ownerOf(keyName, deferral.owner()), 0))
                : scheduled.add(run, dueMs, nowMs);
        if (added) {
            context.ledger().acquire(run);
            due.remove(DeferredRuns.hashIn(run));
        }
        return added;
    }

    /**
     * Applies a decision to the message that waits under its id, or else looks up the outcome of the last such message.
     *
     * @param outbox receives a committed message, and must acquire it
     */
    public DeferralOutcome decide(DecideCommand command, Consumer<Run> outbox) {
        boolean cancels = command.decision() == Decision.CANCEL;
        long hash = DeferredRuns.hashOf(command.id(), !cancels);
        Run run = decided.isRepeat(hash, command.requestId())
                ? null
                : cancels ? scheduled.remove(hash) : prepared.remove(hash);
        if (run == null) {
            DeferralOutcome earlier = decided.outcomeOf(hash);
            return earlier == DeferralOutcome.UNKNOWN ? due.outcomeOf(hash) : earlier;
        }
        DeferralOutcome outcome = switch (command.decision()) {
            case CANCEL -> DeferralOutcome.CANCELLED;
            case COMMIT -> DeferralOutcome.COMMITTED;
            case ROLL_BACK -> DeferralOutcome.ROLLED_BACK;
        };
        if (outcome == DeferralOutcome.COMMITTED) {
            outbox.accept(run);
        }
        context.ledger().release(run);
        decided.put(hash, outcome, command.requestId(), context.nowMs());
        return outcome;
    }

    public long nextDueMs() {
        return Math.min(scheduled.nextDueMs(), Math.min(decided.nextDueMs(), due.nextDueMs()));
    }

    /**
     * Forgets old outcomes and releases due messages, within the budget.
     *
     * @param outbox receives each due message, and must acquire it
     */
    public void tick(WorkBudget budget, Consumer<Run> outbox) {
        long nowMs = context.nowMs();
        decided.expire(nowMs, budget);
        due.expire(nowMs, budget);
        for (Run run : scheduled.pollDue(nowMs, budget)) {
            outbox.accept(run);
            context.ledger().release(run);
            // An earlier message with this id may have been cancelled.
            decided.remove(DeferredRuns.hashIn(run));
            due.put(DeferredRuns.hashIn(run), DeferralOutcome.TOO_LATE, 0, nowMs);
        }
    }

    /** Drops the scheduled messages, and returns their number. */
    public long purge(PendingReleases releases) {
        long count = scheduled.count();
        scheduled.releaseLater(releases);
        return count;
    }

    /** Drops all messages, and returns their number. This object must not be used afterwards. */
    public long releaseAll(PendingReleases releases) {
        RunDeque runs = new RunDeque();
        prepared.all().forEach(each -> runs.add(each.run()));
        releases.releaseLater(runs);
        return prepared.count() + purge(releases);
    }

    /** Moves the messages to another queue of the group. One whose id is in use there stays here. */
    public void moveTo(QueueDeferrals other) {
        ScheduledMessages staying = new ScheduledMessages();
        scheduled.forEachInOrder(run -> {
            if (!other.scheduled.add(run, run.readyMs(), context.nowMs())) {
                staying.add(run, run.readyMs(), context.nowMs());
            }
        });
        scheduled = staying;
        for (Prepared each : List.copyOf(prepared.all())) {
            if (other.prepared.add(each)) {
                prepared.remove(DeferredRuns.hashIn(each.run()));
            }
        }
    }

    /** Visits every run, except those in chunks that {@code wanted} rejects. */
    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        scheduled.forEachRun(wanted, visitor);
        prepared.all().forEach(each -> visitor.accept(each.run()));
    }

    /** Replaces runs by others with the same message, after that has moved in the log. */
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        scheduled.rewrite(wanted, rewriter);
        prepared.rewrite(wantedRun, rewriter);
    }

    public void verify() {
        scheduled.verify();
        long[] sum = {0};
        forEachRun(chunk -> true, run -> sum[0] += run.bytes());
        Check.same(sum[0], bytes(), "bytes of deferred messages");
    }

    public void write(StateWriter out) {
        decided.write(out);
        due.write(out);
        scheduled.write(out);
        prepared.write(out);
    }

    /** Reads the state, and acquires its messages. */
    public static QueueDeferrals read(StateReader in, GroupContext context) {
        QueueDeferrals read = new QueueDeferrals(context);
        read.decided.read(in);
        read.due.read(in);
        read.scheduled = ScheduledMessages.read(in);
        read.prepared = PreparedMessages.read(in);
        read.forEachRun(chunk -> true, context.ledger()::acquire);
        return read;
    }
}
