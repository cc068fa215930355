package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.machine.context.ChangeTracker;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.ExpiryHolds;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.ExpiryPause;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.Pulls;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.transaction.GroupTransactions;
import io.sluice.queuegroups.machine.transaction.MarkerOutboxes;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one queue group. This class owns the group's parts (queues, producers, consumers, session
 * states and Kafka transactions), applies commands and ticks to them, and tracks the group's life cycle.
 * {@code GroupCommands} calls it, after checking that the group's state allows the command.
 *
 * <p>A group that is not in normal service is in one of these states:
 * <ul>
 *   <li><em>Held</em> for a move to another shard: neither commands nor time change the group.
 *   <li><em>Soft-deleted</em>: clients cannot reach the group, but a later definition can undelete it.
 *   <li><em>Deleted</em>: ticks close its queues and release their messages in steps. The outboxes that remain are
 *       still forwarded. A group that has moved to another shard counts as deleted too; see {@link #clearAfterMove}.
 *   <li><em>Quarantined</em> after an unexpected error: its contents no longer change, and its messages stay pinned. It
 *       can still be renamed, or removed by {@link Groups#discard}.
 * </ul>
 *
 * <p><em>Invariants:</em> {@link #dueMs} is never later than the next change that the passing of time causes.
 */
public final class GroupMachine {
    private final GroupContext context;
    private final Queues queues;
    private final Producers producers;
    private final ForwardedPublishes forwarded;
    private final Consumers consumers;
    private final LinkCursors linkCursors;
    private final PendingReleases releases;
    private final QueueCommands queueCommands;
    private final TemporaryQueues temporaryQueues;
    private final SessionStates sessionStates;
    private final CommandHandlers handlers;
    private final ChangeTracker.TrackedItem changeSource;
    private @Nullable GroupTransactions transactions;
    /** The queue type in the group's definition. */
    private GroupForm form;
    /**
     * The control index of the group's last definition or soft deletion. An older definition or deletion of the group
     * is ignored. Each queue has its own control index.
     */
    private long controlIndex;

    /** The name in the form {@code tenant/group}. */
    private String name;

    private boolean deleted;
    private boolean held;
    private boolean movedAway;
    private long dueMs = Run.NEVER;
    /** The index of the log entry at which the group was quarantined, or 0. */
    private long quarantinedIndex;

    private @Nullable Throwable quarantineCause;

    /**
     * Creates an empty group.
     *
     * @param unnamed the group's context without its partition number, which is derived from the name
     */
    public GroupMachine(GroupContext unnamed, GroupForm form, long controlIndex, String name) {
        this.context = unnamed.withPartitionOf(name);
        this.form = form;
        this.controlIndex = controlIndex;
        this.name = name;
        this.queues = new Queues(context, !context.isSibling());
        this.producers = new Producers(context, this::isStopped, this::markChanged);
        this.forwarded = new ForwardedPublishes(context, queues, producers);
        this.consumers = new Consumers(context, queues);
        this.linkCursors = new LinkCursors(context, queues);
        this.releases = new PendingReleases(context.ledger());
        this.queueCommands = new QueueCommands(context, queues, consumers, releases);
        this.temporaryQueues = new TemporaryQueues(context, queues, queueCommands::close);
        this.sessionStates = new SessionStates(context, queues, consumers, temporaryQueues);
        this.handlers = new CommandHandlers(this, queueCommands, temporaryQueues, releases);
        queues.deadLetters()
                .setDefaultQueueFinder(
                        new DefaultDeadLetters(context, queues, temporaryQueues, releases)::getOrCreateQueueId);
        this.changeSource = new ChangeTracker.TrackedItem(context, 0);
    }

    /** Reports the group as changed to the shard's {@link ChangeTracker}. */
    void markChanged() {
        changeSource.markChanged();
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

    /** Whether the group is deleted and fully cleaned up. That includes forwarding all messages in its outboxes. */
    boolean isRemovable() {
        return deleted && !isReleasing() && queues.outboxes().isEmpty();
    }

    /** Whether ticks still have messages to release, or parts of a deleted group to remove. */
    boolean isReleasing() {
        return !releases.isEmpty()
                || deleted && !(queues.isEmpty() && queues.exchanges().isEmpty() && sessionStates.size() == 0);
    }

    /** Returns the machine time of the group's next tick; {@link Run#NEVER} for none, or while it is stopped. */
    long dueMs() {
        return isStopped() ? Run.NEVER : dueMs;
    }

    /** Returns the change count in the ledger of the group's tenant. */
    public long tenantChangeCount() {
        return context.ledger().changeCount();
    }

    /** Whether the group must not change, because it is quarantined or held for a move. */
    public boolean isStopped() {
        return held || quarantinedIndex != 0;
    }

    /** Whether topics have more messages to deliver than the last command could dispatch. No tick is due for them. */
    boolean needsFanOut() {
        return !isStopped() && !deleted && queues.scheduler().anyUnfinished();
    }

    /** Whether the group's tenant is suspended, or deleted and not yet purged. */
    public boolean isSuspended() {
        return context.idleClock().isSuspended();
    }

    public boolean held() {
        return held;
    }

    /** Whether the group counts as deleted only in this shard, because it has moved to another one. */
    public boolean movedAway() {
        return movedAway;
    }

    public void setMovedAway(boolean moved) {
        movedAway = moved;
    }

    /**
     * Sets whether the group is held for a move, and reports all its queues as changed. This flag and
     * {@link #movedAway()} are derived from the shard's moves, so they are not stored with the group.
     */
    public void setHeld(boolean nowHeld) {
        held = nowHeld;
        queues.markAllChanged();
    }

    public Queues queues() {
        return queues;
    }

    public ExpiryHolds expiry() {
        return new ExpiryHolds(context, queues);
    }

    public GroupFootprint footprint() {
        return new GroupFootprint(this, temporaryQueues, releases);
    }

    public Consumers consumers() {
        return consumers;
    }

    public LinkCursors linkCursors() {
        return linkCursors;
    }

    /**
     * Returns the state of Kafka transactions, or null if the group has never needed any, or is deleted or has moved.
     */
    public @Nullable GroupTransactions transactions() {
        return transactions;
    }

    GroupTransactions getOrCreateTransactions() {
        if (transactions == null) {
            transactions = new GroupTransactions(
                    context, queues.uncommitted(), new StagedOffsets(sessionStates, context.shard()));
        }
        return transactions;
    }

    private void applyKafkaTransactionCommand(CommandReader command) {
        if (transactions != null || !GroupTransactions.respondIfThrottleReport(context, command)) {
            getOrCreateTransactions().apply(command);
        }
    }

    /**
     * Returns the outboxes of the markers that open and end Kafka transactions in sibling groups. Returns null if no
     * marker waits, or if the group is held, quarantined or soft-deleted.
     */
    public @Nullable MarkerOutboxes markers() {
        return transactions == null || transactions.markers().count() == 0 || isStopped() || isSoftDeleted()
                ? null
                : transactions.markers();
    }

    public SessionStates sessionStates() {
        return sessionStates;
    }

    TemporaryQueues temporaryQueues() {
        return temporaryQueues;
    }

    PendingReleases releases() {
        return releases;
    }

    public int producerCount() {
        return producers.size();
    }

    Producers producers() {
        return producers;
    }

    ForwardedPublishes forwarded() {
        return forwarded;
    }

    public GroupForwarding forwarding() {
        return new GroupForwarding(this, queueCommands);
    }

    CommandHandlers handlers() {
        return handlers;
    }

    GroupContext context() {
        return context;
    }

    /**
     * Applies a DEFINE_GROUP, unless it is older than the last one. A definition that is newer than the group's soft
     * deletion undeletes the group, unless the group is held or quarantined.
     */
    public void redefine(long newControlIndex, GroupForm newForm, String newName) {
        if (isSoftDeleted() && newControlIndex > controlIndex && !isStopped()) {
            handlers.carryOver().undeleteGroup();
            enterService();
        }
        if (newControlIndex >= controlIndex) {
            controlIndex = newControlIndex;
            form = newForm;
            name = newName;
        }
    }

    /**
     * Applies one command, and dispatches the messages that have become deliverable.
     *
     * @param area the messages that the command carries
     * @param firstOrdinal the ordinal of the first of those messages in the log entry
     * @param acks the acks that a PUBLISH carries; {@link PulledAcks#NONE} for other commands
     */
    public void apply(CommandReader command, MessageArea area, int firstOrdinal, PulledAcks acks) {
        upgradeRoles();
        switch (command.type()) {
            case KEEP_DELETED -> softDelete(SoftDeleteCommand.read(command.payload()));
            case DELETE_GROUP -> delete(command);
            case SUSPEND_GROUP -> suspend(command);
            case EVICT_PRODUCERS -> new GroupEvictions(this).apply(EvictProducersCommand.read(command.payload()));
            case TRANSACT, MARK, MARKED -> applyKafkaTransactionCommand(command);
            default -> handlers.apply(command, area, firstOrdinal, acks);
        }
        dispatchAndSchedule();
    }

    /** Assigns roles to the queues of an earlier format, once after the format version was raised. */
    private void upgradeRoles() {
        if (!deleted && queues.beginRoleUpgrade()) {
            new RoleAssignment(context, queues, temporaryQueues).upgrade(releases);
        }
    }

    /** Whether the group is soft-deleted. Clients cannot reach such a group, and nothing in it expires. */
    public boolean isSoftDeleted() {
        return queues.softDeleted().isWholeGroup() && !deleted;
    }

    /**
     * Soft-deletes one queue, or the whole group if the queue id is 0. The latter closes all clients, and discards
     * their wills. An outdated command has no effect.
     */
    private void softDelete(SoftDeleteCommand softDelete) {
        if (softDelete.queueId() != 0) {
            handlers.carryOver().softDeleteQueue(softDelete.queueId(), softDelete.controlIndex());
            if (queues.softDeleted().has(softDelete.queueId())) {
                forwarded.confirmAll(softDelete.queueId());
            }
        } else if (softDelete.controlIndex() >= controlIndex) {
            controlIndex = softDelete.controlIndex();
            context.idleClock().stop();
            handlers.carryOver().softDeleteGroup("the queue group was deleted");
            sessionStates.disconnectAll("the queue group was deleted");
            producers.closeLost(client -> true);
        }
    }

    /** Erases all soft-deleted queues and subscriptions. Only for a group's copy in an export or an import. */
    public void eraseSoftDeleted() {
        queues.softDeleted().ids().forEach(id -> queueCommands.delete(new DeleteQueueCommand(Long.MAX_VALUE, id)));
        queues.all().forEach(queue -> queues.softDeleted().eraseSubscriptions(queue, releases));
    }

    /**
     * Dispatches deliverable messages, and brings the group's due time forward if needed. Call it after every change.
     */
    public void dispatchAndSchedule() {
        long nextMs = Math.min(dispatch(), clientsDueMs());
        // The due time is never set into the past. Otherwise overdue work would put this group ahead of the groups that
        // have waited since its last tick.
        dueMs = Math.min(dueMs, Math.max(context.nowMs(), nextMs));
        dueMs = isReleasing() ? Math.min(dueMs, context.nowMs()) : dueMs;
    }

    /**
     * Dispatches until no shared prefetch has regained capacity, and deletes the auto-delete queues that are no longer
     * needed. Returns the earliest due time of the dispatched queues.
     */
    private long dispatch() {
        long nextMs = Run.NEVER;
        queues.scheduler().wakeRedrives();
        do {
            consumers.wakeShared();
            nextMs = Math.min(nextMs, queues.scheduler().dispatch());
            temporaryQueues.updateInUse();
        } while (consumers.shared.anyReopened());
        return nextMs;
    }

    private long transactionsDueMs() {
        if (transactions == null) {
            return Run.NEVER;
        }
        return queues.uncommitted().isDue() ? context.nowMs() : transactions.nextDueMs();
    }

    /**
     * Returns the next machine time at which a producer, consumer, Kafka transaction, session state or temporary queue
     * needs a tick.
     */
    private long clientsDueMs() {
        return Math.min(
                Math.min(Math.min(producers.nextDueMs(), consumers.nextDueMs()), transactionsDueMs()),
                context.idleClock().dueMs(Math.min(sessionStates.nextDueMs(), temporaryQueues.nextDueMs())));
    }

    /**
     * Applies a DELETE_GROUP, unless it is outdated. It removes all producers and Kafka transactions, and as many
     * queues with their messages as one tick's budget allows. Ticks remove the other queues and the session states.
     */
    private void delete(CommandReader command) {
        if (DeleteGroupCommand.read(command.payload()).controlIndex() >= controlIndex) {
            deleted = true;
            queueCommands.closeSome(new WorkBudget(context.limits().tickWorkCount()));
            producers.clear();
            linkCursors.clear();
            transactions = null;
        }
    }

    /**
     * Applies a SUSPEND_GROUP, which begins or ends the suspension of the group's tenant for this group. A suspension
     * stops the idle clock and, if the command says so, the expiry of messages. From {@code FormatFeature.OUTAGE_GRACE}
     * on, no lease or grace period ends during it. This method closes no client.
     */
    private void suspend(CommandReader command) {
        SuspendGroupCommand suspend = SuspendGroupCommand.read(command.payload());
        boolean resumesLeases = context.idleClock().suspendsLeases() && !suspend.suspended();
        context.idleClock().setSuspended(suspend.suspended());
        expiry().setAllPaused(ExpiryPause.Reason.SUSPENDED, suspend.stopsExpiry());
        startIdleClock();
        if (resumesLeases) {
            queues.all().forEach(this::resumeLeases);
        }
    }

    private void resumeLeases(Queue queue) {
        for (Subscription subscription : List.copyOf(queue.subscriptions())) {
            Pulls pulls = subscription.pulls();
            if (pulls != null && pulls.resumeLeases()) {
                queues.scheduler().touch(queue, subscription);
            }
        }
    }

    /** Starts the idle clock after a hold, an adoption or an undeletion, and applies the settings that it missed. */
    public void enterService() {
        startIdleClock();
        ExpirySettings.applyTo(this);
    }

    /** Lets a stopped idle clock run on from where it stopped, unless the group is soft-deleted or suspended. */
    private void startIdleClock() {
        if (!isSoftDeleted() && context.idleClock().start()) {
            dueMs = Math.min(dueMs, nextDueMs());
        }
    }

    /** Holds the group for a move, and stops its idle clock. */
    public void hold() {
        setHeld(true);
        context.idleClock().stop();
    }

    /** Closes the producers of the clients whose gateway was lost. */
    public void loseProducers(Predicate<ClientKey> lost) {
        producers.closeLost(lost);
    }

    /**
     * Detaches or removes the consumers of one subscription whose gateway was lost; see
     * {@link Consumers#detachOrRemove}. A temporary queue then waits for them to reconnect; see
     * {@link TemporaryQueues#consumersLost}.
     */
    public void loseConsumers(Queue queue, Subscription subscription, Predicate<ClientKey> lost, long graceMs) {
        if (subscription.subscribers().stream().anyMatch(each -> lost.test(each.client()))) {
            temporaryQueues.consumersLost(queue.definition().queueId(), graceMs);
        }
        consumers.detachOrRemove(queue, subscription, lost, graceMs);
    }

    /**
     * Resumes service in this shard after a move was called off. Commands were dropped during the hold, so producers
     * and consumers get an error that makes them retry.
     */
    public void resume() {
        setHeld(false);
        enterService();
        producers.requestRetry();
        consumers.requestRetry();
        dispatchAndSchedule();
    }

    /**
     * Removes all contents of the group without emitting events, because the group continues in another shard or its
     * adoption has failed. Unlike a deletion, it drops all outboxes. Ticks release the messages.
     */
    public void clearAfterMove() {
        held = false;
        movedAway = true;
        deleted = true;
        for (Queue queue : queues.removeAll()) {
            queue.releaseAll(releases);
            queues.deferred().releaseAll(queue.definition().queueId(), releases);
        }
        sessionStates.clearAfterMove();
        forwarded.clearAfterMove();
        queues.outboxes().releaseAll(releases);
        consumers.clear();
        producers.clear();
        linkCursors.clear();
        transactions = null;
        dispatchAndSchedule();
    }

    /** Does the work that is due, as far as the budget allows. */
    public void tick(WorkBudget budget) {
        upgradeRoles();
        releases.step(budget);
        if (deleted) {
            queueCommands.closeSome(budget);
            sessionStates.closeSome(budget);
        } else if (!isSoftDeleted()) {
            consumers.tick(budget);
            producers.tick(budget);
            sessionStates.tick(budget);
            temporaryQueues.tick(budget);
            if (transactions != null) {
                transactions.tick(budget);
                queues.uncommitted()
                        .tick(budget, deferred -> queues.define(deferred, consumers::unregisterAll, releases));
            }
            queues.policies().sweep(budget, releases);
            queues.scheduler().tick(budget);
            dispatch();
        }
        dueMs = nextDueMs();
        if (budget.exhausted() || isReleasing()) {
            dueMs = Math.min(dueMs, context.nowMs());
        }
    }

    /**
     * Computes the due time from the group's parts. The result is never in the past, because a replica that was
     * restored from a snapshot may have recorded different past times.
     */
    private long nextDueMs() {
        return isSoftDeleted()
                ? Run.NEVER
                : Math.max(context.nowMs(), Math.min(queues.scheduler().nextDueMs(), clientsDueMs()));
    }

    public long quarantinedIndex() {
        return quarantinedIndex;
    }

    /** Returns null if the group is not quarantined, or if it was restored from a snapshot in that state. */
    @Nullable
    public Throwable quarantineCause() {
        return quarantineCause;
    }

    /** Stops the group after an unexpected error. It reports all consumers as closed, but does not remove them. */
    public void quarantine(Throwable cause) {
        quarantinedIndex = context.shard().index();
        quarantineCause = cause;
        queues.markAllChanged();
        consumers.announceClosed(ErrorCode.UNAVAILABLE, quarantineNotice());
    }

    public String quarantineNotice() {
        return "queue group " + name + " is quarantined after an internal error; an operator must look at it";
    }

    void verify() {
        queues.verify();
        producers.verify();
        forwarded.verify();
        consumers.verify();
        sessionStates.verify();
        if (transactions != null) {
            transactions.verify();
        }
        long due = nextDueMs();
        Check.that(dueMs <= due, "a group is due at " + due + " but says " + dueMs);
        Check.that(!isReleasing() || dueMs <= context.nowMs(), "messages wait for their release without end");
    }

    GroupForm form() {
        return form;
    }

    long controlIndex() {
        return controlIndex;
    }

    /** Returns the due time as a snapshot stores it. Unlike {@link #dueMs()}, it ignores a hold or a quarantine. */
    long storedDueMs() {
        return dueMs;
    }

    /** Sets the fields that {@link GroupCodec} has read. */
    void restore(boolean storedDeleted, long storedDueMs, long storedQuarantinedIndex) {
        deleted = storedDeleted;
        dueMs = storedDueMs;
        quarantinedIndex = storedQuarantinedIndex;
    }
}
