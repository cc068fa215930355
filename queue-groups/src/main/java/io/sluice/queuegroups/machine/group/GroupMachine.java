package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.KeepDeletedCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.machine.context.Changes;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.ExpiryHolds;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.QueueSums;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.ExpiryPause;
import io.sluice.queuegroups.machine.store.KeptLoad;
import io.sluice.queuegroups.machine.store.Ledger;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One virtual queue group: applies the commands that concern it.
 *
 * <p><em>Invariants:</em> {@link #dueMs} is never later than the next change that time causes. After an unexpected
 * error the group is quarantined: it no longer changes, and what it holds stays pinned. While it is held for a move it
 * does not change either, whatever commands or time bring.
 */
public final class GroupMachine {
    private static final int HEAP_BYTES = 6_200;
    private static final int DELETED = 1;
    private static final int HAS_KEPT = 2;
    private static final int HAS_STAMPS = 4;

    private final GroupContext context;
    private final Queues queues;
    private final Producers producers;
    private final Consumers consumers;
    private final SubscriberCommands subscribers;
    private final PullCommands pulls;
    private final PublishCommands publisher;
    private final PendingReleases releases;
    private final QueueCommands queueCommands;
    private final LocalQueues locals;
    private final Presences presences;
    private final DeclareCommands declarations;
    private final Changes.Place place;
    private GroupForm form;
    private long controlIndex;
    private String name;
    private int lastEpoch;
    private boolean deleted;
    private boolean held;
    private boolean left;
    private long dueMs = Run.NEVER;
    private long quarantinedIndex;
    private @Nullable Throwable quarantineCause;

    public GroupMachine(GroupContext unnamed, GroupForm form, long controlIndex, String name) {
        this.context = unnamed.named(name);
        this.form = form;
        this.controlIndex = controlIndex;
        this.name = name;
        this.queues = new Queues(context, !context.sibling());
        this.producers = new Producers(context, this::isStill);
        this.consumers = new Consumers(context, queues);
        this.releases = new PendingReleases(context.ledger());
        this.queueCommands = new QueueCommands(context, queues, consumers, releases);
        this.locals = new LocalQueues(context, queues, queueCommands::close);
        this.presences = new Presences(context, queues, consumers, locals);
        this.publisher = new PublishCommands(context, queues, producers, presences);
        this.declarations = new DeclareCommands(context, queues, locals, presences, releases);
        this.subscribers = new SubscriberCommands(context, queues, consumers, presences);
        this.pulls = new PullCommands(context, queues, presences, locals);
        queues.findDefaultDeadLettersBy(new DefaultDeadLetters(context, queues, locals, releases)::queueId);
        this.place = new Changes.Place(context, 0);
    }

    /** Something in it may be other than before. */
    void changed() {
        place.changed();
    }

    public long groupId() {
        return context.groupId();
    }

    public long tenantId() {
        return context.tenantId();
    }

    public String name() {
        return name;
    }

    public boolean deleted() {
        return deleted;
    }

    /** Whether nothing is left of a deleted group. Its outboxes are forwarded first. */
    boolean gone() {
        return deleted && !isReleasing() && queues.outboxes().isEmpty();
    }

    /** Whether ticks have messages to release, or the queues of a deleted group to close. */
    private boolean isReleasing() {
        return !releases.isEmpty()
                || deleted && !(queues.isEmpty() && queues.exchanges().isEmpty() && presences.size() == 0);
    }

    long dueMs() {
        return isStill() ? Run.NEVER : dueMs;
    }

    /** Whether nothing may change here: it is quarantined or held. */
    public boolean isStill() {
        return held || quarantinedIndex != 0;
    }

    /** Whether its topics have more to give out, though nothing is due. */
    boolean hasWaiting() {
        return !isStill() && !deleted && queues.anyWaiting();
    }

    public boolean held() {
        return held;
    }

    /** Whether it is deleted only here: it went to another shard. */
    public boolean left() {
        return left;
    }

    public void left(boolean goneElsewhere) {
        left = goneElsewhere;
    }

    /** This, and {@link #left()}, follow from the shard's moves, so they are not part of the group's own state. */
    public void held(boolean nowHeld) {
        held = nowHeld;
        queues.listAsChanged();
    }

    public Queues queues() {
        return queues;
    }

    public ExpiryHolds expiry() {
        return new ExpiryHolds(context, queues);
    }

    public Consumers consumers() {
        return consumers;
    }

    public Presences presences() {
        return presences;
    }

    public LocalsPage locals(LocalsPage.Query query) {
        return query.ofPresences() ? presences.page(query) : locals.page(query);
    }

    /** About the memory that it takes beside its queues. */
    public StateHeap heap() {
        long ownBytes = HEAP_BYTES
                + queues.exchanges().heapBytes()
                + queues.policies().heapBytes()
                + locals.heapBytes()
                + queues.deduplication().heapBytes();
        return new StateHeap(
                ownBytes, presences.heapBytes(), queues.outboxes().heapBytes(), 0, consumers.shared.heapBytes());
    }

    public int producerCount() {
        return producers.size();
    }

    Producers producers() {
        return producers;
    }

    PullCommands pulls() {
        return pulls;
    }

    PublishCommands publisher() {
        return publisher;
    }

    GroupContext context() {
        return context;
    }

    /** A definition that is later than the deletion brings a kept group back. */
    public void redefine(long newControlIndex, GroupForm newForm, String newName) {
        if (isKept() && newControlIndex > controlIndex && !isStill()) {
            keeper().undeleteGroup();
            startIdleClock();
        }
        if (newControlIndex >= controlIndex) {
            controlIndex = newControlIndex;
            form = newForm;
            name = newName;
        }
    }

    /** @param area messages of the command @param firstOrdinal of the first in the entry @param acks with a publish */
    public void apply(CommandReader command, MessageArea area, int firstOrdinal, PulledAcks acks) {
        switch (command.type()) {
            case PUBLISH -> publisher.publish(command, area, firstOrdinal, acks);
            case SKIP_SEQUENCES -> publisher.skip(command);
            case SETTLE -> subscribers.settle(command);
            case RECEIVE -> pulls.receive(command);
            case SETTLE_RECEIPTS -> pulls.settle(command);
            case SUBSCRIBE -> subscribers.subscribe(command, this::nextEpoch);
            case UNSUBSCRIBE -> subscribers.unsubscribe(command);
            case SET_PREFETCH -> subscribers.setPrefetch(command);
            case DETACH_CONSUMER -> subscribers.detach(command);
            case ATTACH_CONSUMER -> subscribers.attach(command, this::nextEpoch);
            case OPEN_PRODUCER -> producers.open(command, this::nextEpoch);
            case CLOSE_PRODUCER ->
                producers.close(
                        ClientKey.of(command),
                        CloseProducerCommand.read(command.payload()).forget());
            case CLAIM -> presenceCommands().claim(command, area, firstOrdinal);
            case CHANGE_PRESENCE -> presenceCommands().change(command);
            case END_PRESENCE -> presenceCommands().end(command);
            case DECLARE -> declarations.declare(command);
            case DEFINE_QUEUE -> keeper().define(command);
            case KEEP_DELETED -> keep(KeepDeletedCommand.read(command.payload()));
            case DELETE_QUEUE -> queueCommands.delete(DeleteQueueCommand.read(command.payload()));
            case PURGE_QUEUE -> queueCommands.purge(command);
            case REDRIVE -> queueCommands.redrive(command);
            case CHANGE_SUBSCRIPTION -> queueCommands.changeSubscription(command);
            case CHANGE_ROUTING -> new RoutingCommands(context, queues, command).change(releases, queueCommands::close);
            case SEEK -> queueCommands.seek(command);
            case TRUNCATE -> queueCommands.truncate(command);
            case DROP -> queueCommands.drop(command);
            case SCREEN -> subscribers.screen(command);
            case FAN_OUT -> queues.touchWaiting();
            case PICK_MESSAGES -> queueCommands.pick(command);
            case RESTORE_MESSAGES -> restore().messages(command, area, firstOrdinal);
            case COUNT_READS -> queueCommands.countReads(command);
            case RESTORE_COUNTERS -> restore().counters(command);
            case RESTORE_PRODUCER -> lastEpoch = Math.max(lastEpoch, restore().producer(command));
            case SUSPEND_GROUP -> suspend(command);
            case EXPECT_LOCKOUT -> locals.expectLockout(command);
            case HOLD_EXPIRY -> expiry().apply(HoldExpiryCommand.read(command.payload()));
            case DELETE_GROUP -> delete(command);
            case FORWARD -> queueCommands.forward(command, area, firstOrdinal);
            case FORWARDED -> queues.outboxes().forwarded(ForwardedCommand.read(command.payload()), releases);
            case SORT_LANES -> queueCommands.sortLanes(command);
            case RELOCATE -> queueCommands.relocate(command, firstOrdinal, presences);
            default -> throw new MalformedCommandException(command.type() + " is not for a group");
        }
        settleDue();
    }

    private PresenceCommands presenceCommands() {
        return new PresenceCommands(context, presences, locals);
    }

    private QueueKeeper keeper() {
        return new QueueKeeper(context, queues, consumers, locals, releases);
    }

    /** Whether it is deleted and may return. Clients cannot reach it, and time changes nothing in it. */
    public boolean isKept() {
        return queues.kept().isWholeGroup() && !deleted;
    }

    /** Whether that outbox of this group is to be forwarded now. */
    public boolean forwards(OutboxId id) {
        return !isStill() && (deleted || !queueCommands.isPaused(id.toGroupId(), id.toQueueId()));
    }

    private void keep(KeepDeletedCommand keep) {
        if (keep.queueId() != 0) {
            keeper().keepQueue(keep.queueId(), keep.controlIndex());
        } else if (keep.controlIndex() >= controlIndex) {
            controlIndex = keep.controlIndex();
            context.idle().stop();
            keeper().keepGroup("the queue group was deleted");
            presences.dismissAll("the queue group was deleted");
            producers.lose(client -> true);
        }
    }

    /** For a copy of the group in an export. */
    public void eraseKeptQueues() {
        queues.kept().ids().forEach(id -> queueCommands.delete(new DeleteQueueCommand(Long.MAX_VALUE, id)));
    }

    /** After every change. */
    void recountKept() {
        if (queues.kept().isWholeGroup()) {
            TenantCounts counts = queues.exchanges().counts().plus(new TenantCounts(0, locals.size(), 0, 0));
            queues.kept().recountGroup(deleted ? KeptLoad.NONE : new KeptLoad(0, heap().totalBytes(), 0, 0, counts));
        }
        if (!isReleasing()) {
            queues.kept().released();
        }
    }

    private RestoreCommands restore() {
        return new RestoreCommands(context, queues, producers);
    }

    /** Epochs of producers and consumers are never used twice in a group. */
    private int nextEpoch() {
        return ++lastEpoch;
    }

    /** After every change. */
    public void settleDue() {
        long nextMs = Math.min(dispatch(), clientsDueMs());
        // Overdue work must not put it before the groups that have waited since its last tick.
        dueMs = Math.min(dueMs, Math.max(context.nowMs(), nextMs));
        dueMs = isReleasing() ? Math.min(dueMs, context.nowMs()) : dueMs;
    }

    private long dispatch() {
        long nextMs = Run.NEVER;
        do {
            consumers.wakeShared();
            nextMs = Math.min(nextMs, queues.dispatch());
            locals.followConsumers();
        } while (consumers.shared.anyReopened());
        return nextMs;
    }

    private long clientsDueMs() {
        return Math.min(
                Math.min(producers.nextDueMs(), consumers.nextDueMs()),
                context.idle().dueMs(Math.min(presences.nextDueMs(), locals.nextDueMs())));
    }

    private void delete(CommandReader command) {
        if (DeleteGroupCommand.read(command.payload()).controlIndex() >= controlIndex) {
            deleted = true;
            queueCommands.closeSome(new WorkBudget(context.limits().tickWorkCount()));
            producers.forgetAll();
        }
    }

    private void suspend(CommandReader command) {
        SuspendGroupCommand suspend = SuspendGroupCommand.read(command.payload());
        context.idle().suspend(suspend.suspended());
        expiry().setAll(ExpiryPause.Reason.SUSPENDED, suspend.stopsExpiry());
        startIdleClock();
    }

    /** Clients can reach the group again. */
    public void startIdleClock() {
        if (!isKept() && context.idle().start()) {
            dueMs = Math.min(dueMs, nextDueMs());
        }
    }

    /** A hold begins. */
    public void hold() {
        held(true);
        context.idle().stop();
    }

    /** The gateway of these clients is gone. */
    public void loseProducers(Predicate<ClientKey> lost) {
        producers.lose(lost);
    }

    /** The same for the consumers of one subscription. */
    public void loseConsumers(Queue queue, Subscription subscription, Predicate<ClientKey> lost, long graceMs) {
        if (subscription.subscribers().stream().anyMatch(each -> lost.test(each.client()))) {
            locals.consumersLost(queue.definition().queueId(), graceMs);
        }
        consumers.lose(queue, subscription, lost, graceMs);
    }

    /** Continues here after a hold. Commands were dropped meanwhile, so clients are told to send them again. */
    public void resume() {
        held(false);
        startIdleClock();
        producers.askAgain();
        consumers.askAgain();
        settleDue();
    }

    /** Removes everything without events: the group continues in another shard. */
    public void leave() {
        held = false;
        left = true;
        deleted = true;
        queues.removeAll().forEach(queue -> queue.leave(releases));
        presences.leave();
        queues.outboxes().leave(releases);
        consumers.forgetAll();
        producers.forgetAll();
        settleDue();
    }

    /** Every run that is alive. */
    public void rewriteAll(RunDeque.Rewriter rewriter) {
        queues.outboxes().rewriteAll(rewriter);
        presences.rewriteWills(run -> true, rewriter);
        for (Queue queue : queues.all()) {
            queue.rewrite(chunk -> true, run -> true, rewriter);
            queues.noteDue(queue);
        }
    }

    /** Lets what is due happen, as far as the budget goes. */
    public void tick(WorkBudget budget) {
        releases.step(budget);
        if (deleted) {
            queueCommands.closeSome(budget);
            presences.closeSome(budget);
        } else if (!isKept()) {
            consumers.tick(budget);
            producers.tick(budget);
            presences.tick(budget);
            locals.tick(budget);
            queues.policies().sweep(budget, releases);
            queues.tick(budget);
            dispatch();
        }
        dueMs = nextDueMs();
        if (budget.exhausted() || isReleasing()) {
            dueMs = Math.min(dueMs, context.nowMs());
        }
    }

    /** Never in the past, where a restored replica may have noted other times. */
    private long nextDueMs() {
        return isKept() ? Run.NEVER : Math.max(context.nowMs(), Math.min(queues.nextDueMs(), clientsDueMs()));
    }

    public long quarantinedIndex() {
        return quarantinedIndex;
    }

    @Nullable
    public Throwable quarantineCause() {
        return quarantineCause;
    }

    public void quarantine(Throwable cause) {
        quarantinedIndex = context.shard().index();
        quarantineCause = cause;
        queues.listAsChanged();
        consumers.announceClosed(ErrorCode.UNAVAILABLE, quarantineNotice());
    }

    public String quarantineNotice() {
        return "queue group " + name + " is quarantined after an internal error; an operator must look at it";
    }

    /** Tells the ledger, which has forgotten it, what counts against the tenant's bounds. */
    void count() {
        producers.count();
        countQueues(context.ledger());
    }

    void countQueues(Ledger ledger) {
        QueueSums sums = new QueueSums(queues.all());
        ledger.loosen(sums.looseRuns());
        ledger.addKeptKeys(sums.keptKeyCount());
        ledger.subscribe(sums.topicSubscriptions());
        ledger.rememberIds(queues.deduplication().ids());
        ledger.addLanes(sums.laneCount());
        ledger.addLocalQueues(locals.size());
        queues.exchanges().countIn(ledger);
        queues.kept().loads().forEach(load -> load.exempt(ledger, 1));
    }

    /** Visits every run that pins an entry, with its queue's id, except those of unwanted chunks. */
    public void forEachRun(Predicate<Chunk> wanted, RunVisitor visitor) {
        presences.forEachWill(run -> visitor.visit(OutboxId.WILLS, run));
        queues.outboxes().forEachRun(wanted, (run, queueId) -> visitor.visit(queueId, run));
        for (Queue queue : queues.all()) {
            long queueId = queue.definition().queueId();
            queue.forEachRun(wanted, run -> visitor.visit(queueId, run));
        }
    }

    void forEachPendingRelease(Consumer<Run> visitor) {
        releases.forEach(visitor);
    }

    /** Told of one run at a time. */
    @FunctionalInterface
    public interface RunVisitor {
        void visit(long queueId, Run run);
    }

    void verify() {
        queues.verify();
        producers.verify();
        consumers.verify();
        presences.verify();
        long due = nextDueMs();
        Check.that(dueMs <= due, "a group is due at " + due + " but says " + dueMs);
        Check.that(!isReleasing() || dueMs <= context.nowMs(), "messages wait for their release without end");
    }

    void write(StateWriter out) {
        context.idle().write(out, false);
        writeLiving(out);
        releases.write(out);
    }

    /** What another shard needs to go on: all but what is being released. {@link #read} reads it too. */
    public void writeImage(StateWriter out) {
        context.idle().write(out, !held);
        writeLiving(out);
        new PendingReleases(context.ledger()).write(out);
    }

    private void writeLiving(StateWriter out) {
        out.u8(form.wire());
        out.varint(controlIndex);
        out.string(name);
        out.i32(lastEpoch);
        out.u8((deleted ? DELETED : 0)
                | (queues.kept().isEmpty() ? 0 : HAS_KEPT)
                | (producers.stamps.isEmpty() ? 0 : HAS_STAMPS));
        if (!queues.kept().isEmpty()) {
            queues.kept().write(out);
        }
        out.i64(dueMs);
        out.varint(quarantinedIndex);
        queues.write(out);
        producers.write(out);
        consumers.write(out);
        if (out.has(FormatFeature.LOCAL_QUEUES)) {
            presences.write(out);
            locals.write(out);
            declarations.write(out);
        }
    }

    public static GroupMachine read(StateReader in, GroupContext context) {
        context.idle().read(in);
        GroupForm form = GroupForm.ofWire(in.u8());
        GroupMachine group = new GroupMachine(context, form, in.controlIndex(in.varint()), in.string());
        group.lastEpoch = in.i32();
        int flags = in.u8();
        group.deleted = (flags & DELETED) != 0;
        if ((flags & HAS_KEPT) != 0) {
            group.queues.kept().read(in);
        }
        group.dueMs = in.i64();
        group.quarantinedIndex = in.varint();
        group.queues.read(in);
        group.producers.read(in, (flags & HAS_STAMPS) != 0);
        group.consumers.read(in);
        if (in.has(FormatFeature.LOCAL_QUEUES)) {
            group.presences.read(in);
            group.locals.read(in);
            group.declarations.read(in);
        }
        group.releases.read(in);
        group.recountKept();
        return group;
    }
}
