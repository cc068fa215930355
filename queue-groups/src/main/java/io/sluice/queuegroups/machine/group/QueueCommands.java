package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.CopySubscriptionCommand;
import io.sluice.queuegroups.api.command.CountReadsCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.api.command.EvictAckedCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.api.command.LimitAbsentSessionsCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.api.command.PauseWorkCommand;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SetFloorsCommand;
import io.sluice.queuegroups.api.command.SetModeCommand;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import io.sluice.queuegroups.machine.queue.WorkQueue;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.routing.DeadLetterForward;
import io.sluice.queuegroups.machine.queue.work.WorkBacklog;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.PageReplacement;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Relocation;
import io.sluice.queuegroups.machine.subscription.Pulls;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.longs.LongAVLTreeSet;
import it.unimi.dsi.fastutil.longs.LongSortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that administer or maintain one queue of a group, as opposed to those that publish and consume.
 * Examples are purge, seek, redrive, forwarding and relocation.
 */
final class QueueCommands {
    private static final ClientKey NODE = new ClientKey(Origin.INTERNAL.pack(), 0);

    private final GroupContext context;
    private final Queues queues;
    private final Consumers consumers;
    private final PendingReleases releases;

    QueueCommands(GroupContext context, Queues queues, Consumers consumers, PendingReleases releases) {
        this.context = context;
        this.queues = queues;
        this.consumers = consumers;
        this.releases = releases;
    }

    void seek(CommandReader command) {
        SeekCommand seek = SeekCommand.read(command.payload());
        Queue queue = queues.find(seek.queueId());
        NamedSubscriptions named = queue == null ? null : queue.namedSubscriptions();
        if (named == null) {
            refuse(command, "there is no subscription " + seek.name());
        } else {
            named.seek(seek.name(), seek.to(), (code, why) -> context.fail(command, code, why));
            queues.scheduler().touch(seek.queueId());
        }
    }

    void truncate(CommandReader command) {
        TruncateCommand truncate = TruncateCommand.read(command.payload());
        if (queues.find(truncate.queueId()) instanceof TopicQueue stream
                && stream.definition().isStream()) {
            stream.changeStream(list -> respond(command, list.truncate(truncate.offset(), releases)));
            queues.scheduler().touch(stream);
        } else {
            refuse(command, "the stream was deleted, or has another queue type now");
        }
    }

    void setFloors(SetFloorsCommand command) {
        for (SetFloorsCommand.Item item : command.items()) {
            if (queues.find(item.queueId()) instanceof TopicQueue stream
                    && stream.definition().isStream()) {
                stream.changeStream(list -> list.extras.placeFloor(item.floor(), command.readMs(), command.complete()));
                queues.scheduler().touch(stream);
            }
        }
    }

    void limitAbsentSessions(CommandReader command) {
        LimitAbsentSessionsCommand limit = LimitAbsentSessionsCommand.read(command.payload());
        if (queues.find(limit.queueId()) instanceof TopicQueue topic) {
            topic.maintenance().limitAbsentSessions(limit.heapBytes());
            queues.scheduler().touch(topic);
        }
    }

    /** Applies one step of a stream's compaction. */
    void drop(CommandReader command) {
        DropCommand drop = DropCommand.read(command.payload());
        if (queues.find(drop.queueId()) instanceof TopicQueue stream && stream.compaction() != null) {
            stream.changeStream(list -> list.extras.applyDrop(drop));
            queues.scheduler().touch(stream);
        }
    }

    void evictAcked(CommandReader command) {
        EvictAckedCommand evict = EvictAckedCommand.read(command.payload());
        if (queues.find(evict.queueId()) instanceof TopicQueue stream && stream.ackedRange() != null) {
            stream.changeStream(list -> list.extras.evictAcked(evict.offset()));
            queues.scheduler().touch(stream);
        }
    }

    /** Erases a queue with its messages, even a soft-deleted one, unless its definition is newer than the command. */
    void delete(DeleteQueueCommand delete) {
        Queue queue = queues.remove(delete.queueId(), delete.controlIndex());
        if (queue != null) {
            close(queue, "queue " + queue.definition().name() + " was deleted");
        }
    }

    /** Closes as many queues and exchanges of a deleted group as the budget allows. */
    void closeSome(WorkBudget budget) {
        while (!queues.isEmpty() && budget.visit()) {
            close(queues.removeFirst(), "the queue group was deleted");
        }
        queues.exchanges().removeSome(budget);
    }

    /**
     * Closes the clients of a removed queue, and drops its messages, including those that are deferred, parked or wait
     * for its other partitions. Emits their number unless it is 0, because the queue's statistics can no longer be read
     * afterwards.
     */
    void close(Queue queue, String why) {
        long messages = queue.storedMessages()
                + queues.deferred().releaseAll(queue.definition().queueId(), releases)
                + queues.partitions().drop(queue.definition(), releases)
                + queues.outboxes().dropParked(queue.definition().queueId(), releases);
        if (messages > 0) {
            String name = queue.definition().name();
            context.emit(NODE, new Effect.QueueDeleted(context.tenantId(), name, messages));
        }
        queue.subscriptions().forEach(consumers::unregisterAll);
        queue.subscriptions().forEach(subscription -> subscription.close(why));
        queue.releaseAll(releases);
    }

    /**
     * Applies a PURGE_QUEUE, which drops the messages that are not checked out. If the queue is to start over, it also
     * drops the pulled messages and the deduplication ids. It responds only if the queue does not exist.
     */
    void purge(CommandReader command) {
        PurgeQueueCommand purge = PurgeQueueCommand.read(command.payload());
        Queue queue = queues.find(purge.queueId());
        if (queue == null) {
            refuse(command, RefusalCause.NO_QUEUE.text());
        } else {
            if ((command.flags() & ShardCommand.PARTITION_ZERO_ONLY) == 0) {
                queues.purge(queue, releases);
            } else {
                queues.purgePartition(queue, releases);
            }
            if (purge.anew()) {
                purgePulled(queue);
                queues.deduplication().clearIds(purge.queueId());
            }
        }
    }

    /** Drops the messages that are checked out to pull receives. Does nothing unless the queue is a work queue. */
    private static void purgePulled(Queue queue) {
        Subscription subscription = queue.backlog() == null
                ? null
                : queue.subscriptions().iterator().next();
        Pulls pulls = subscription == null ? null : subscription.pulls();
        if (pulls != null) {
            pulls.purge();
        }
    }

    /**
     * Starts or stops a redrive or starts a merge, and responds with the maximum number of messages to move. A maximum
     * of 0 in the command stops a redrive. But in a partition, and together with a rate, it means that this partition
     * moves none of the redrive's messages.
     */
    void redrive(CommandReader command) {
        RedriveCommand redrive = RedriveCommand.read(command.payload());
        WorkBacklog queue = touchSourceOrRefuse(command, redrive.queueId(), redrive.toQueueId());
        Queue found = queues.find(redrive.queueId());
        boolean withoutShare =
                redrive.perSecond() > 0 && found != null && found.definition().partitions() > 1;
        Queue to = queues.find(redrive.toQueueId());
        QueueMerge merge = new QueueMerge(context, queues);
        if (found != null && to != null && redrive.isUnbounded() && merge.isMergePair(found, to)) {
            respond(command, merge.begin(found, to));
        } else if (queue != null && redrive.max() == 0 && !withoutShare) {
            queue.stopRedrive();
            respond(command, 0);
        } else if (queue != null) {
            respond(command, queue.redrive(redrive));
        }
    }

    /** Discards or redrives the messages at the given positions of a work queue. */
    void pick(CommandReader command) {
        PickMessagesCommand pick = PickMessagesCommand.read(command.payload());
        WorkBacklog queue = touchSourceOrRefuse(command, pick.queueId(), pick.toQueueId());
        if (queue != null) {
            LongSortedSet positions = new LongAVLTreeSet(pick.positions());
            respond(
                    command,
                    pick.discard() ? queue.discard(positions) : queue.redriveSelected(positions, pick.toQueueId()));
        }
    }

    /**
     * Touches and returns the source queue of a redrive. Refuses and returns null unless source and target are two
     * different work queues.
     *
     * @param toQueueId 0 to send each message to the queue that it came from
     */
    private @Nullable WorkBacklog touchSourceOrRefuse(CommandReader command, long queueId, long toQueueId) {
        boolean validTarget = toQueueId == 0 || toQueueId != queueId && queues.backlog(toQueueId) != null;
        WorkBacklog queue = queues.backlog(queueId);
        if (validTarget && queue != null) {
            queues.scheduler().touch(queueId);
            return queue;
        }
        refuse(command, "messages can be sent back from one work queue to another one, and both must exist");
        return null;
    }

    /**
     * Applies a FORWARD, which carries messages from an outbox to their target queue or exchange in this group. The
     * response is the number of leading messages that the target has processed, or a verdict (see
     * {@link ForwardedPublishes}).
     *
     * <p>It is {@link ForwardedCommand#TARGET_DELETED} if the queue is missing, and the source then drops the messages.
     * It is 0 while the target is soft-deleted, so that they wait. Before {@link FormatFeature#KEPT_RESULTS}, a
     * soft-deleted target counts as missing for other groups.
     */
    void forward(CommandReader command, MessageArea area, int firstOrdinal) {
        ForwardCommand forward = ForwardCommand.read(command.payload());
        if (area.count() != forward.count()) {
            throw new MalformedCommandException("messages of a FORWARD do not add up");
        }
        // Only this group's own wills and messages for exchanges are split by partition here. Other groups address one
        // partition, and a refill stays in its own partition.
        boolean splitsByPartition = forward.fromGroupId() == context.groupId()
                && !OutboxId.isForFirstPartition(forward.queueId())
                && ((forward.queueId() & OutboxId.WILLS) != 0 || OutboxId.isForExchange(forward.queueId()));
        MessageScanner scanner = splitsByPartition
                ? queues.partitions().scanner(command, area, firstOrdinal)
                : new MessageScanner(command.entry(), area, firstOrdinal, context);
        long response = forward(command, forward, scanner);
        if (response == 0) {
            queues.scheduler().noteRefusedForward();
        }
        // A closed queue opens, and the routing budget of an entry is renewed, without any command.
        if (response == 0 && !queues.inboxes().anyClosed() && !new RoutingBudget(context, false).hasZeroLimit()) {
            context.ledger().countFutileForward();
        }
        respond(command, response);
    }

    private long forward(CommandReader command, ForwardCommand forward, MessageScanner scanner) {
        // Clients can name a queue only after its shard has defined it, so a missing queue must have been deleted.
        long queueId = OutboxId.queueIdOf(forward.queueId());
        Queue queue = queues.find(queueId);
        if (isPaused(forward.fromGroupId(), forward.queueId())) {
            return 0;
        } else if (OutboxId.isForExchange(forward.queueId())) {
            return new DeadLetterForward(context, queues, scanner, command).apply(forward);
        } else if (queue == null || queues.softDeleted().isWholeGroup()) {
            boolean mayBeUndeleted =
                    context.shard().has(FormatFeature.KEPT_RESULTS) && queues.findEvenIfDeleted(queueId) != null;
            return mayBeUndeleted ? 0 : ForwardedCommand.TARGET_DELETED;
        } else if (OutboxId.isForRedrive(forward.queueId())) {
            return queues.redriveOutboxes().applyForward(queue, forward, scanner, command.entry());
        } else if (forward.fromGroupId() == context.groupId() && (forward.queueId() & OutboxId.WILLS) == 0) {
            return queues.inboxes().refill(queue, forward, scanner, command.entry(), command.isLossless());
        }
        return queues.inboxes().applyForward(queue, forward, scanner, command.entry());
    }

    /**
     * Whether an outbox is paused. An outbox within this group is paused while its target queue or the group is
     * soft-deleted. An outbox between two groups is never paused.
     *
     * @param otherGroupId the group at the other end of the outbox
     */
    boolean isPaused(long otherGroupId, long toQueueId) {
        return otherGroupId == context.groupId() && queues.softDeleted().isFrozen(OutboxId.queueIdOf(toQueueId));
    }

    /**
     * Sends a number as the response. All commands of this class use {@link Effect.Redriven} for that, not only
     * REDRIVE.
     */
    private void respond(CommandReader command, long messages) {
        context.emit(ClientKey.of(command), new Effect.Redriven(command.sender(), messages));
    }

    void changeSubscription(CommandReader command) {
        ChangeSubscriptionCommand wanted = ChangeSubscriptionCommand.read(command.payload());
        Queue queue = queues.find(wanted.queueId());
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        if (topic == null || !change(topic, wanted)) {
            refuse(command, "there is no subscription " + wanted.name());
        } else {
            queues.scheduler().touch(wanted.queueId());
        }
    }

    void setMode(CommandReader command) {
        SetModeCommand wanted = SetModeCommand.read(command.payload());
        Queue queue = queues.find(wanted.queueId());
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        if (topic == null) {
            refuse(command, "there is no subscription " + wanted.name());
        } else {
            topic.topicSubscriptions()
                    .modes()
                    .change(wanted.name(), wanted.mode(), (code, why) -> context.fail(command, code, why));
            queues.scheduler().touch(wanted.queueId());
        }
    }

    void copySubscription(CommandReader command) {
        CopySubscriptionCommand copy = CopySubscriptionCommand.read(command.payload());
        Queue queue = queues.find(copy.queueId());
        NamedSubscriptions topic = queue == null ? null : queue.namedSubscriptions();
        if (topic == null) {
            refuse(command, "there is no such topic");
        } else {
            topic.topicSubscriptions()
                    .copyFromPartitionZero(copy.durable(), (code, why) -> context.fail(command, code, why));
            topic.topicSubscriptions().modes().inherit(copy.durable().name(), copy.mode(), consumers::unregisterAll);
            queues.scheduler().touch(copy.queueId());
        }
    }

    /** Applies the change, and returns false if the subscription does not exist. */
    private boolean change(NamedSubscriptions topic, ChangeSubscriptionCommand wanted) {
        return switch (wanted.change()) {
            case PURGE -> topic.purge(wanted.name());
            case PAUSE -> topic.pause(wanted.name(), true);
            case RESUME -> topic.pause(wanted.name(), false);
            case DELETE -> topic.delete(wanted.name(), consumers::unregisterAll);
        };
    }

    private void refuse(CommandReader command, String why) {
        context.fail(command, ErrorCode.NOT_FOUND, why);
    }

    /** Applies a RELOCATE: points the runs of its queues, outboxes and wills to the copies that the command carries. */
    void relocate(CommandReader command, int firstOrdinal, SessionStates sessionStates) {
        RelocateCommand relocate = RelocateCommand.read(command.payload());

        if (relocate.moves().stream()
                .anyMatch(move -> move.index() >= context.shard().index())) {
            throw new MalformedCommandException("a message moves from a later entry");
        }
        Relocation relocation = new Relocation(context.shard().index(), firstOrdinal, relocate, context.ledger());
        if (relocate.queueId() == OutboxId.WILLS || relocate.otherQueueIds().contains(OutboxId.WILLS)) {
            sessionStates.rewriteWills(relocation::mayAffect, relocation);
        }
        if (relocate.laneId() == RelocateCommand.WHOLE_QUEUE) {
            relocate(relocate.queueId(), relocation);
        } else if (queues.findEvenIfDeleted(relocate.queueId()) instanceof WorkQueue queue) {
            queue.relocateLane(relocate.laneId(), relocation);
            queues.scheduler().reschedule(queue);
        }
        relocate.otherQueueIds().forEach(queueId -> relocate(queueId, relocation));
    }

    /**
     * Applies a relocation to one queue, and to the outbox for that queue.
     *
     * @param queueId the id of a queue in this group, or of the target of an outbox
     */
    private void relocate(long queueId, Relocation relocation) {
        queues.outboxes().relocate(queueId, relocation);
        Queue queue = queues.findEvenIfDeleted(queueId);
        if (queue != null) {
            queue.rewrite(relocation::mayAffect, relocation::mayAffect, relocation);
            queues.deferred().rewrite(queueId, relocation::mayAffect, relocation::mayAffect, relocation);
            queues.scheduler().reschedule(queue);
        }
    }

    void applyIndexPage(CommandReader command, MessageArea area, int firstOrdinal) {
        IndexPageCommand page = IndexPageCommand.read(command.payload());
        if (area.count() == 0) {
            throw new MalformedCommandException("an INDEX_PAGE does not hold one message");
        }
        Queue queue = queues.find(page.queueId());
        if (queue != null) {
            queue.replaceByPage(
                    page.listId(),
                    new PageReplacement(
                            page,
                            context.shard().index(),
                            firstOrdinal,
                            context.ledger().pages()));
            queues.scheduler().reschedule(queue);
        }
    }

    void pauseWork(PauseWorkCommand command) {
        WorkBacklog backlog = queues.backlog(command.queueId());
        if (backlog != null) {
            backlog.backgroundWork().setPaused(command.paused());
            queues.scheduler().touch(command.queueId());
        }
    }

    void sortLanes(CommandReader command) {
        SortLanesCommand response = SortLanesCommand.read(command.payload());
        Queue queue = queues.find(response.queueId());
        WorkBacklog backlog = queue == null ? null : queue.backlog();
        if (queue != null && backlog != null) {
            backlog.sort(response);
            queues.scheduler().touch(queue);
        }
    }

    /**
     * Applies a COUNT_READS, which counts reads by offset as deliveries in the usage records, and as a use of the
     * queue.
     */
    void countReads(CommandReader command) {
        CountReadsCommand reads = CountReadsCommand.read(command.payload());
        Queue queue = queues.findEvenIfDeleted(reads.queueId());
        if (queue != null) {
            context.shard().usage().countDelivered(context, queue.definition(), reads.count(), reads.bytes());
            queue.totals().markUsed();
        }
    }
}
