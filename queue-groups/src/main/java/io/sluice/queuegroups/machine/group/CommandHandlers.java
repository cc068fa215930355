package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.PauseWorkCommand;
import io.sluice.queuegroups.api.command.SetFloorsCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.ExpiryHolds;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.store.PendingReleases;

/**
 * Passes each command for the queues and clients of one group to the class that applies it. {@link GroupMachine#apply}
 * calls it for all commands except those for the group's life cycle and for Kafka transactions.
 */
final class CommandHandlers {
    private final GroupContext context;
    private final Queues queues;
    private final Producers producers;
    private final Consumers consumers;
    private final SessionStates sessionStates;
    private final ForwardedPublishes forwarded;
    private final TemporaryQueues temporaryQueues;
    private final PendingReleases releases;
    private final QueueCommands queueCommands;
    private final PublishCommands publisher;
    private final DeclareCommands declarations;
    private final SubscriberCommands subscribers;
    private final PullCommands pulls;
    private final LinkCursors linkCursors;

    /** The last epoch that was assigned to a producer or consumer. It is replicated state. */
    int lastEpoch;

    /** Creates the handlers. All other parts of {@code group} must already exist. */
    CommandHandlers(
            GroupMachine group,
            QueueCommands queueCommands,
            TemporaryQueues temporaryQueues,
            PendingReleases releases) {
        this.context = group.context();
        this.queues = group.queues();
        this.producers = group.producers();
        this.consumers = group.consumers();
        this.sessionStates = group.sessionStates();
        this.forwarded = group.forwarded();
        this.temporaryQueues = temporaryQueues;
        this.releases = releases;
        this.queueCommands = queueCommands;
        this.linkCursors = group.linkCursors();
        this.publisher = new PublishCommands(group);
        this.declarations = new DeclareCommands(context, queues, temporaryQueues, sessionStates, releases);
        this.subscribers = new SubscriberCommands(context, queues, consumers, sessionStates, temporaryQueues);
        this.pulls = new PullCommands(context, queues, sessionStates, temporaryQueues);
    }

    /**
     * Applies one command without dispatching; see {@link GroupMachine#apply} for the parameters.
     *
     * @throws MalformedCommandException if the command cannot be read, or is of a type that has no handler here
     */
    void apply(CommandReader command, MessageArea area, int firstOrdinal, PulledAcks acks) {
        switch (command.type()) {
            case PUBLISH -> publisher.publish(command, area, firstOrdinal, acks);
            case SKIP_SEQUENCES -> publisher.skip(command);
            case SETTLE -> subscribers.settle(command, area, firstOrdinal);
            case ACK_OFFSETS -> subscribers.ackOffsets(command);
            case RECEIVE -> pulls.receive(command);
            case SETTLE_RECEIPTS -> pulls.settle(command, area, firstOrdinal);
            case SUBSCRIBE -> subscribers.subscribe(command, this::nextEpoch);
            case UNSUBSCRIBE -> subscribers.unsubscribe(command);
            case TIME_OUT -> subscribers.timeOut(command);
            case SET_PREFETCH -> subscribers.setPrefetch(command);
            case DETACH_CONSUMER -> subscribers.detach(command);
            case ATTACH_CONSUMER -> subscribers.attach(command, this::nextEpoch);
            case OPEN_PRODUCER -> producers.open(command, this::nextEpoch);
            case CLOSE_PRODUCER -> closeProducer(command);
            case CLAIM, CHANGE_PRESENCE, END_PRESENCE, LIMIT_ABSENT_SESSIONS, RESET_OFFSETS ->
                applyToSessions(command, area, firstOrdinal);
            case DECLARE -> declarations.declare(command);
            case DEFINE_QUEUE -> carryOver().define(command);
            case DELETE_QUEUE -> queueCommands.delete(DeleteQueueCommand.read(command.payload()));
            case PURGE_QUEUE -> queueCommands.purge(command);
            case REDRIVE -> queueCommands.redrive(command);
            case CHANGE_SUBSCRIPTION -> queueCommands.changeSubscription(command);
            case CHANGE_ROUTING -> new RoutingCommands(context, queues, command).change(releases, queueCommands::close);
            case KEEP_SUBSCRIPTION -> softDeleteSubscription(command);
            case SET_MODE -> queueCommands.setMode(command);
            case COPY_SUBSCRIPTION -> queueCommands.copySubscription(command);
            case SEEK -> queueCommands.seek(command);
            case TRUNCATE, DROP, EVICT_ACKED, SET_FLOORS -> applyToStream(command);
            case SCREEN -> subscribers.applySelectorScan(command);
            case FAN_OUT -> queues.scheduler().touchUnfinished();
            case PICK_MESSAGES -> queueCommands.pick(command);
            case RESTORE_MESSAGES -> restore().restoreMessages(command, area, firstOrdinal);
            case COUNT_READS -> queueCommands.countReads(command);
            case MOVE_LINK_CURSOR -> linkCursors.move(command);
            case DECIDE, CHECK_PREPARED, PUT_SCHEDULE, ADVANCE_SCHEDULES ->
                new DeferredCommands(context, queues).apply(command, area, firstOrdinal);
            case RESTORE_COUNTERS -> restore().restoreCounters(command);
            case RESTORE_PRODUCER -> lastEpoch = Math.max(lastEpoch, restore().restoreProducer(command));
            case EXPECT_LOCKOUT -> temporaryQueues.expectLockout(command);
            case HOLD_EXPIRY -> new ExpiryHolds(context, queues).apply(HoldExpiryCommand.read(command.payload()));
            case FORWARD -> queueCommands.forward(command, area, firstOrdinal);
            case FORWARDED -> applyForwarded(ForwardedCommand.read(command.payload()));
            case SORT_LANES, PAUSE_WORK, INDEX_PAGE, RELOCATE -> maintainBacklog(command, area, firstOrdinal);
            default -> throw new MalformedCommandException(command.type() + " is not for a group");
        }
    }

    private void applyToStream(CommandReader command) {
        switch (command.type()) {
            case TRUNCATE -> queueCommands.truncate(command);
            case DROP -> queueCommands.drop(command);
            case EVICT_ACKED -> queueCommands.evictAcked(command);
            default -> queueCommands.setFloors(SetFloorsCommand.read(command.payload()));
        }
    }

    private void maintainBacklog(CommandReader command, MessageArea area, int firstOrdinal) {
        switch (command.type()) {
            case SORT_LANES -> queueCommands.sortLanes(command);
            case PAUSE_WORK -> queueCommands.pauseWork(PauseWorkCommand.read(command.payload()));
            case INDEX_PAGE -> queueCommands.applyIndexPage(command, area, firstOrdinal);
            default -> queueCommands.relocate(command, firstOrdinal, sessionStates);
        }
    }

    private void applyToSessions(CommandReader command, MessageArea area, int firstOrdinal) {
        switch (command.type()) {
            case CLAIM -> sessionStateCommands().claim(command, area, firstOrdinal);
            case CHANGE_PRESENCE -> sessionStateCommands().change(command);
            case END_PRESENCE -> sessionStateCommands().end(command);
            case RESET_OFFSETS -> new OffsetResets(context, sessionStates).apply(command);
            default -> queueCommands.limitAbsentSessions(command);
        }
    }

    private void softDeleteSubscription(CommandReader command) {
        carryOver().applySoftDelete(SoftDeleteSubscriptionCommand.read(command.payload()));
    }

    private void closeProducer(CommandReader command) {
        producers.close(
                ClientKey.of(command),
                CloseProducerCommand.read(command.payload()).forget());
    }

    /**
     * Applies a FORWARDED, which removes from an outbox the oldest messages, once their target has processed them. If
     * the target was deleted, the outbox's messages are dropped. The command has a verdict (see
     * {@link ForwardedPublishes}) only if the target refused any message.
     */
    private void applyForwarded(ForwardedCommand command) {
        queues.deadLetters().touchPausedSource(command.queueId());
        if (command.verdict() == null) {
            queues.outboxes().applyForwarded(command, releases);
        } else {
            forwarded.onVerdict(command, command.verdict());
        }
    }

    DeclareCommands declarations() {
        return declarations;
    }

    PullCommands pulls() {
        return pulls;
    }

    PublishCommands publisher() {
        return publisher;
    }

    private SessionStateCommands sessionStateCommands() {
        return new SessionStateCommands(context, sessionStates, temporaryQueues);
    }

    QueueCarryOver carryOver() {
        return new QueueCarryOver(context, queues, consumers, temporaryQueues, releases);
    }

    private RestoreCommands restore() {
        return new RestoreCommands(context, queues, producers);
    }

    /** Returns a new epoch for a producer or consumer. A group never uses an epoch twice. */
    private int nextEpoch() {
        return ++lastEpoch;
    }
}
