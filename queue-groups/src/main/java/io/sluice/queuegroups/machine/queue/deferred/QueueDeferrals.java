package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Repetition;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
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
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled and prepared messages and the repeating schedules of one queue, and the rules by which they are
 * decided. Scheduled messages and repeating schedules share one set of ids.
 *
 * <p><em>Invariants:</em> each waiting message has one reference in the tenant's ledger. It leaves exactly once: it is
 * dropped, or passed to the caller's outbox. Each occurrence of a repeating schedule is a further reference.
 */
public final class QueueDeferrals {
    private static final int HEAP_BYTES = 1_800;
    private static final ClientKey LEADER = new ClientKey(Origin.INTERNAL.pack(), 0);

    private final GroupContext context;
    private final RecentOutcomes decided = new RecentOutcomes();
    /** Apart from {@link #decided}, so that a burst of due messages does not displace a recent cancellation. */
    private final RecentOutcomes due = new RecentOutcomes();

    /** By {@link DeferredRuns#publishOf}: {@code CANCELLED} if the publish replaced a message, else {@code COMMITTED}. */
    private final RecentOutcomes replacements = new RecentOutcomes();

    private final RepeatingSchedules schedules = new RepeatingSchedules();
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

    public RepeatingSchedules schedules() {
        return schedules;
    }

    public long count() {
        return scheduled.count() + prepared.count() + schedules.count();
    }

    public long bytes() {
        return scheduled.bytes() + prepared.bytes() + schedules.bytes();
    }

    public long heapBytes() {
        return HEAP_BYTES
                + scheduled.heapBytes()
                + prepared.heapBytes()
                + decided.heapBytes()
                + due.heapBytes()
                + replacements.heapBytes()
                + schedules.heapBytes();
    }

    /** Returns whether no message waits, and no outcome is remembered. */
    public boolean isEmpty() {
        return count() == 0 && decided.isEmpty() && due.isEmpty() && replacements.isEmpty();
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
                : schedules.find(DeferredRuns.hashIn(run)) == null && scheduled.add(run, dueMs, nowMs);
        if (added) {
            context.ledger().acquire(run);
            due.remove(DeferredRuns.hashIn(run));
        }
        return added;
    }

    /**
     * Stores a scheduled message or a repeating schedule, and returns whether it has replaced one. Its id must not be
     * in use for the other of the two kinds.
     */
    public boolean put(Run run, Deferral deferral, @Nullable Repetition repetition) {
        long hash = DeferredRuns.hashIn(run);
        Run old = repetition == null ? scheduled.remove(hash) : schedules.put(run, repetition, context.nowMs());
        if (repetition == null) {
            scheduled.add(run, deferral.dueMs(context.nowMs()), context.nowMs());
        }
        context.ledger().acquire(run);
        due.remove(hash);
        if (old != null) {
            context.ledger().release(old);
        }
        return old != null;
    }

    /** Remembers the result of {@link #put} for a retransmission of that publish. */
    public void rememberPut(long publishHash, boolean replaced) {
        DeferralOutcome outcome = replaced ? DeferralOutcome.CANCELLED : DeferralOutcome.COMMITTED;
        replacements.put(publishHash, outcome, 0, context.nowMs());
    }

    /** Returns whether that publish has replaced a message, or null if that is not remembered. */
    public @Nullable Boolean hasReplaced(long publishHash) {
        DeferralOutcome outcome = replacements.outcomeOf(publishHash);
        return outcome == DeferralOutcome.UNKNOWN ? null : outcome == DeferralOutcome.CANCELLED;
    }

    /** Applies a decision to what waits under its id, or else looks up the outcome of the last such message. */
    public DeferralOutcome decide(DecideCommand command, ReleaseOutbox outbox) {
        Decision decision = command.decision();
        long hash = DeferredRuns.hashOf(command.id(), decision.isForPrepared());
        if (decided.isRepeat(hash, command.requestId())) {
            return decided.outcomeOf(hash);
        }
        RepeatingSchedule schedule = schedules.find(hash);
        boolean applies = schedule == null ? decideOnce(decision, hash, outbox) : decideRepeating(decision, schedule);
        if (!applies) {
            return earlierOutcome(decision, hash);
        }
        DeferralOutcome outcome = decision.outcome();
        decided.put(hash, outcome, command.requestId(), context.nowMs());
        return outcome;
    }

    private boolean decideOnce(Decision decision, long hash, ReleaseOutbox outbox) {
        Run run = switch (decision) {
            case CANCEL, MAKE_DUE -> scheduled.remove(hash);
            case COMMIT, ROLL_BACK -> prepared.remove(hash);
            case PAUSE, RESUME -> null;
        };
        if (run == null) {
            return false;
        }
        if (decision == Decision.COMMIT || decision == Decision.MAKE_DUE) {
            outbox.add(run, context.nowMs());
        }
        context.ledger().release(run);
        return true;
    }

    private boolean decideRepeating(Decision decision, RepeatingSchedule schedule) {
        switch (decision) {
            case CANCEL -> context.ledger().release(Objects.requireNonNull(schedules.remove(schedule.hash())));
            case MAKE_DUE -> schedules.makeDue(schedule, context.nowMs());
            case PAUSE, RESUME -> schedules.setPaused(schedule, decision == Decision.PAUSE, context.nowMs());
            case COMMIT, ROLL_BACK -> {}
        }
        return !decision.isForPrepared();
    }

    private DeferralOutcome earlierOutcome(Decision decision, long hash) {
        DeferralOutcome earlier = decided.outcomeOf(hash);
        if (decision == Decision.PAUSE || decision == Decision.RESUME) {
            return DeferralOutcome.UNKNOWN;
        } else if (earlier == DeferralOutcome.COMMITTED && !decision.isForPrepared()) {
            return DeferralOutcome.TOO_LATE;
        }
        return earlier == DeferralOutcome.UNKNOWN ? due.outcomeOf(hash) : earlier;
    }

    public void advance(AdvanceSchedulesCommand command, ReleaseOutbox outbox) {
        command.schedules().forEach(each -> schedules.advance(each, outbox));
    }

    public long nextDueMs() {
        long expiryMs = Math.min(replacements.nextDueMs(), Math.min(decided.nextDueMs(), due.nextDueMs()));
        return Math.min(expiryMs, Math.min(scheduled.nextDueMs(), schedules.nextDueMs()));
    }

    /** Forgets old outcomes, releases due messages and tells the leader of due schedules, within the budget. */
    public void tick(long queueId, WorkBudget budget, ReleaseOutbox outbox) {
        long nowMs = context.nowMs();
        decided.expire(nowMs, budget);
        due.expire(nowMs, budget);
        replacements.expire(nowMs, budget);
        List<Effect.SchedulesDue.Due> dueSchedules = schedules.pollDue(nowMs, budget, outbox);
        if (!dueSchedules.isEmpty()) {
            context.emit(LEADER, new Effect.SchedulesDue(context.tenantId(), queueId, nowMs, dueSchedules));
        }
        for (Run run : scheduled.pollDue(nowMs, budget)) {
            outbox.add(run, nowMs);
            context.ledger().release(run);
            // An earlier message with this id may have been cancelled.
            decided.remove(DeferredRuns.hashIn(run));
            due.put(DeferredRuns.hashIn(run), DeferralOutcome.TOO_LATE, 0, nowMs);
        }
    }

    /** Drops the scheduled messages, and returns their number. Repeating schedules stay. */
    public long purge(PendingReleases releases) {
        long count = scheduled.count();
        scheduled.releaseLater(releases);
        return count;
    }

    /** Drops all messages, and returns their number. This object must not be used afterwards. */
    public long releaseAll(PendingReleases releases) {
        RunDeque runs = new RunDeque();
        prepared.all().forEach(each -> runs.add(each.run()));
        schedules.all().forEach(each -> runs.add(each.run()));
        releases.releaseLater(runs);
        return prepared.count() + schedules.count() + purge(releases);
    }

    /**
     * Moves the messages to another queue of the group. One whose id is in use there stays here. A schedule cannot
     * stay, since it would never end. It yields to another schedule, and changes places with a scheduled message.
     */
    public void moveTo(QueueDeferrals other) {
        ScheduledMessages staying = new ScheduledMessages();
        scheduled.forEachInOrder(run -> {
            if (other.schedules.find(DeferredRuns.hashIn(run)) != null
                    || !other.scheduled.add(run, run.readyMs(), context.nowMs())) {
                staying.add(run, run.readyMs(), context.nowMs());
            }
        });
        scheduled = staying;
        for (RepeatingSchedule each : List.copyOf(schedules.all())) {
            if (other.schedules.find(each.hash()) == null) {
                Run displaced = other.scheduled.remove(each.hash());
                if (displaced != null) {
                    scheduled.add(displaced, displaced.readyMs(), context.nowMs());
                }
                other.schedules.adopt(each);
            } else {
                context.ledger().release(each.run());
            }
            schedules.remove(each.hash());
        }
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
        schedules.all().forEach(each -> visitor.accept(each.run()));
    }

    /** Replaces runs by others with the same message, after that has moved in the log. */
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        scheduled.rewrite(wanted, rewriter);
        prepared.rewrite(wantedRun, rewriter);
        schedules.rewrite(wantedRun, rewriter);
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
        if (out.has(FormatFeature.SCHEDULES)) {
            replacements.write(out);
            schedules.write(out);
        }
    }

    /** Reads the state, and acquires its messages. */
    public static QueueDeferrals read(StateReader in, GroupContext context) {
        QueueDeferrals read = new QueueDeferrals(context);
        read.decided.read(in);
        read.due.read(in);
        read.scheduled = ScheduledMessages.read(in);
        read.prepared = PreparedMessages.read(in);
        if (in.has(FormatFeature.SCHEDULES)) {
            read.replacements.read(in);
            read.schedules.read(in);
        }
        read.forEachRun(chunk -> true, context.ledger()::acquire);
        return read;
    }
}
