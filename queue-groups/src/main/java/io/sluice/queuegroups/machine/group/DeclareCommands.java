package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.QueueUsage;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.PendingReleases;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the DECLARE commands of one group, and responds to each. A DECLARE addresses a queue by name. It inspects or
 * purges the queue, or creates or deletes a temporary queue. For a defined queue, a deletion only checks its
 * conditions.
 */
final class DeclareCommands {
    private static final int MAX_TEMPORARY_QUEUES = 10_000;
    /** The capacity of {@link #recentDrops}. A retransmission that arrives after more drops than this runs again. */
    private static final int MAX_RECORDED = 256;

    private static final int RECORD_HEAP_BYTES = 96;

    private final GroupContext context;
    private final Queues queues;
    private final TemporaryQueues temporaryQueues;
    private final SessionStates sessionStates;
    private final PendingReleases releases;

    /**
     * The clients' most recent purges and deletions of temporary queues, each with the number of messages in its
     * response. A retransmitted command gets that number again, so that it does not drop messages that arrived later.
     */
    private final Map<ClientKey, Long> recentDrops = new LinkedHashMap<>();

    DeclareCommands(
            GroupContext context,
            Queues queues,
            TemporaryQueues temporaryQueues,
            SessionStates sessionStates,
            PendingReleases releases) {
        this.context = context;
        this.queues = queues;
        this.temporaryQueues = temporaryQueues;
        this.sessionStates = sessionStates;
        this.releases = releases;
    }

    /**
     * Applies a DECLARE. Even an inspection changes state: it may first delete a temporary queue of that name (see
     * {@link TemporaryQueues#deleteIfDue}), restarts the idle time of one that remains, and may create the queue (see
     * {@link #shouldCreate}).
     */
    void declare(CommandReader command) {
        DeclareCommand declare = DeclareCommand.read(command.payload());
        ClientKey sessionState = new ClientKey(command.origin(), declare.sessionState());
        temporaryQueues.deleteIfDue(declare.name());
        Queue queue = queues.findByName(declare.name());
        Long recordedCount = recentDrops.get(ClientKey.of(command));
        String lock = queue == null || isInternal(command)
                ? null
                : sessionStates.access().lockReason(queue, sessionState);
        if (recordedCount != null) {
            boolean temporary = declare.action() == DeclareAction.DELETE || queue == null || isTemporary(queue);
            context.emit(
                    ClientKey.of(command),
                    new ShardEvent.Declared(
                            command.sender(),
                            /* created= */ false,
                            temporary,
                            recordedCount,
                            /* consumers= */ 0,
                            LocalQueueSpec.NONE));
        } else if (queue == null && shouldCreate(declare)) {
            create(command, declare, declare.spec().exclusive() ? sessionStates.idOf(sessionState) : 0);
        } else if (queue != null && isExpiry(command, declare)) {
            closeIfIdle(command, queue, declare.spec().idleMs());
        } else if (queue == null || isInternal(command) && !isTemporary(queue)) {
            context.fail(command, ErrorCode.NOT_FOUND, "there is no queue " + declare.name());
        } else if (lock != null) {
            context.fail(command, ErrorCode.CONFLICT, lock);
        } else {
            if (declare.action() == DeclareAction.MAKE) {
                temporaryQueues.restartIdleTime(queue.definition().queueId());
            } else {
                temporaryQueues.recordUse(queue.definition().queueId());
            }
            switch (declare.action()) {
                case INSPECT, MAKE -> respond(command, queue, false);
                case PURGE -> purge(command, queue);
                case DELETE -> delete(command, declare, queue);
            }
        }
    }

    /**
     * Whether to create a missing queue: for MAKE, and for an INSPECT with MAKE_IF_EXPIRING if the queue would get an
     * idle time.
     */
    private boolean shouldCreate(DeclareCommand declare) {
        if (declare.action() == DeclareAction.INSPECT && declare.conditions() == DeclareAction.MAKE_IF_EXPIRING) {
            return queues.policies()
                    .chargeAndCheckIdleTime(declare.name(), declare.spec().options());
        }
        return declare.action() == DeclareAction.MAKE;
    }

    /** Whether the command is a {@link DeclareCommand#expiry}. */
    private boolean isExpiry(CommandReader command, DeclareCommand declare) {
        return isInternal(command)
                && declare.action() == DeclareAction.DELETE
                && declare.spec().idleMs() > 0
                && context.shard().has(FormatFeature.CLIENT_EXPIRY);
    }

    private void closeIfIdle(CommandReader command, Queue queue, long idleMs) {
        if (isIdle(queue, idleMs, context.nowMs())
                && findDeadLetterSource(queue.definition().queueId()) == null) {
            queues.inboxes().closeForExpiry(queue.definition().queueId());
            respond(command, queue, false);
        } else {
            context.fail(
                    command,
                    ErrorCode.ALREADY_EXISTS,
                    "queue " + queue.definition().name() + " is in use");
        }
    }

    /**
     * Returns whether a defined queue without partitions has no message, no consumer, and no use for that long. It must
     * have no subscription either, whose client could miss the first messages of a new queue.
     */
    boolean isIdle(Queue queue, long idleMs, long nowMs) {
        NamedSubscriptions named = queue.namedSubscriptions();
        QueueStats stats = queue.stats();
        return !isTemporary(queue)
                && queue.definition().partitions() <= 1
                && (named == null || named.topicSubscriptions().nextById(-1) == null)
                && stats.consumers() == 0
                && waitingCount(queue, stats) + stats.unacked() + stats.bytes() == 0
                && !hasMessagesInOutboxes(queue.definition())
                && context.lastUseClock().isUnusedFor(idleMs, queue.totals().lastUseMs(), nowMs);
    }

    /** Whether the node itself sent the command, as opposed to a client. */
    private static boolean isInternal(CommandReader command) {
        return command.origin() == Origin.INTERNAL.pack();
    }

    private static boolean isTemporary(Queue queue) {
        return LocalQueueIds.isLocal(queue.definition().queueId());
    }

    /**
     * Creates a temporary queue, or sends the refusal.
     *
     * @param ownerId the id of the session state that will own an exclusive queue; 0 if the queue is not exclusive, or
     *     if the connection has no session state
     */
    private void create(CommandReader command, DeclareCommand declare, long ownerId) {
        long queueId = LocalQueueIds.of(context.groupId(), declare.name());
        String problem = declare.spec().problem(declare.name());
        if (!declare.manages()) {
            context.fail(
                    command,
                    ErrorCode.FORBIDDEN,
                    "the API key needs the permission manage to create queue " + declare.name());
        } else if (problem != null) {
            context.fail(command, ErrorCode.BAD_FRAME, problem);
        } else if (declare.spec().exclusive() && ownerId == 0) {
            context.fail(command, ErrorCode.FORBIDDEN, SessionStateCommands.LOST_MESSAGE);
        } else if (countedForQuota(command) >= declare.room() || temporaryQueues.size() >= MAX_TEMPORARY_QUEUES) {
            context.fail(
                    command,
                    ErrorCode.QUOTA_EXCEEDED,
                    declare.room() < MAX_TEMPORARY_QUEUES || temporaryQueues.size() < MAX_TEMPORARY_QUEUES
                            ? "quota 'queues' leaves room for " + declare.room()
                                    + " local queues: delete queues, or raise the limit"
                            : "a queue group has at most " + MAX_TEMPORARY_QUEUES + " temporary queues: delete some");
        } else if (SessionStateCommands.lacksMemory(command)) {
            context.fail(command, ErrorCode.QUOTA_EXCEEDED, SessionStateCommands.NO_MEMORY);
        } else if (queues.find(queueId) != null) {
            context.fail(
                    command,
                    ErrorCode.ALREADY_EXISTS,
                    "another queue has the hash of " + declare.name() + ": choose another name");
        } else {
            QueueDefinition definition = new QueueDefinition(
                    /* controlIndex= */ 0,
                    queueId,
                    /* deadLetterQueueId= */ 0,
                    declare.name(),
                    declare.spec().options());
            queues.define(definition, none -> {}, releases);
            temporaryQueues.add(definition, declare.spec(), ownerId);
            respond(command, Objects.requireNonNull(queues.find(queueId)), true);
        }
    }

    /**
     * Returns the number of temporary queues that count towards the tenant's quota. Without the flag
     * {@link ShardCommand#OTHER_SHARD_COUNTS}, as in format version 3, only this group's queues count.
     */
    private int countedForQuota(CommandReader command) {
        return (command.flags() & ShardCommand.OTHER_SHARD_COUNTS) == 0
                ? temporaryQueues.size()
                : context.ledger().counts().plus(command.countsInOtherShards()).localQueues();
    }

    /** Purges a work queue, and responds with the number of dropped messages. Refuses for other queue types. */
    private void purge(CommandReader command, Queue queue) {
        if (queue.backlog() == null) {
            context.fail(
                    command,
                    ErrorCode.FORBIDDEN,
                    "queue " + queue.definition().name() + " is not a work queue: purge it through the admin API");
            return;
        }
        long outboxCount = context.shard().has(FormatFeature.KEPT_RESULTS)
                ? QueueUsage.waitingFor(queues, queue.definition())
                        + queues.outboxes().deadLetterCount(queue.definition())
                : 0;
        record(command, respond(command, queue, false, outboxCount));
        queues.purge(queue, releases);
    }

    /**
     * Checks the conditions of a deletion, and deletes a temporary queue with its messages. A queue that has only
     * unacked messages counts as empty.
     *
     * <p>A defined queue is not deleted here, because that takes a command from the control shard. If it is to be
     * deleted only while empty, its inbox is closed until that command arrives or a timeout passes (from
     * {@link FormatFeature#DELETION_HOLDS} on).
     */
    private void delete(CommandReader command, DeclareCommand declare, Queue queue) {
        long queueId = queue.definition().queueId();
        QueueStats stats = queue.stats();
        boolean ifEmpty = (declare.conditions() & DeclareAction.IF_EMPTY) != 0;
        boolean closesInbox = ifEmpty && context.shard().has(FormatFeature.DELETION_HOLDS);
        if (!declare.manages() && temporaryQueues.ownerOf(queueId) == 0) {
            context.fail(
                    command,
                    ErrorCode.FORBIDDEN,
                    "the API key needs the permission manage to delete queue " + declare.name());
        } else if ((declare.conditions() & DeclareAction.IF_UNUSED) != 0 && stats.consumers() > 0) {
            context.fail(command, ErrorCode.ALREADY_EXISTS, "queue " + declare.name() + " is in use");
        } else if (ifEmpty && waitingCount(queue, stats) > 0
                || closesInbox && hasMessagesInOutboxes(queue.definition())) {
            context.fail(command, ErrorCode.ALREADY_EXISTS, "queue " + declare.name() + " is not empty");
        } else if (isTemporary(queue)) {
            record(command, respond(command, queue, false));
            temporaryQueues.delete(queueId);
        } else if (closesInbox) {
            closeForDeletion(command, queue);
        } else {
            respond(command, queue, false);
        }
    }

    /**
     * Closes a defined queue for its deletion, and responds. The control shard refuses to delete the dead-letter queue
     * of another queue. From format version 6 on, the same refusal is sent here, since closing the queue would keep
     * the dead letters out for nothing.
     */
    private void closeForDeletion(CommandReader command, Queue queue) {
        QueueDefinition deleted = queue.definition();
        QueueDefinition source = context.shard().has(FormatFeature.COMPLETE_DELETION_HOLDS)
                ? findDeadLetterSource(deleted.queueId())
                : null;
        if (source == null) {
            queues.inboxes().closeForDeletion(deleted.queueId());
            respond(command, queue, false);
        } else {
            context.fail(
                    command,
                    ErrorCode.ALREADY_EXISTS,
                    "queue '" + source.name() + "' uses '" + deleted.name()
                            + "' as its dead-letter queue: change or delete that one first");
        }
    }

    /** Returns a queue that has the given one as its dead-letter queue and is not soft-deleted, or null. */
    private @Nullable QueueDefinition findDeadLetterSource(long queueId) {
        for (Queue other : queues.readOnly()) {
            QueueDefinition source = other.definition();
            if (source.deadLetterQueueId() == queueId && queues.find(source.queueId()) != null) {
                return source;
            }
        }
        return null;
    }

    /** Returns whether messages are deferred for the queue, or wait in outboxes. A refill counts from format 6 on. */
    private boolean hasMessagesInOutboxes(QueueDefinition queue) {
        return context.shard().has(FormatFeature.COMPLETE_DELETION_HOLDS)
                        && queues.outboxes().waitingCount(queue.queueId()) > 0
                || queues.outboxes().hasParked(queue.queueId())
                || queues.deferred().count(queue.queueId()) > 0
                || queues.partitions().waitingCount(queue) > 0;
    }

    /**
     * Records a client's purge or deletion, in order to detect a retransmission. The node's own commands are not
     * recorded: the node sends each only once, and every leader restarts their numbering.
     */
    private void record(CommandReader command, long messages) {
        if (!isInternal(command)) {
            recentDrops.put(ClientKey.of(command), messages);
        }
        if (recentDrops.size() > MAX_RECORDED) {
            recentDrops.remove(recentDrops.keySet().iterator().next());
        }
    }

    /**
     * Returns the number of ready, delayed and hidden messages, all of which a purge drops. A message is
     * <em>hidden</em> during its visibility timeout; those of a state queue are left out. The count enters the
     * replicated state, so its definition is part of the format.
     */
    private static long waitingCount(Queue queue, QueueStats stats) {
        long hidden = queue.definition().isState()
                ? 0
                : queue.subscriptions().stream()
                        .mapToLong(each -> each.redeliveries().hiddenMessages())
                        .sum();
        return stats.ready() + stats.delayed() + hidden;
    }

    /** Sends the description of the queue to the client, and returns the number of waiting messages. */
    private long respond(CommandReader command, Queue queue, boolean created) {
        return respond(command, queue, created, 0);
    }

    /**
     * Sends the description of the queue to the client, and returns the number of waiting messages.
     *
     * @param outboxCount the number of messages in outboxes that also count as waiting
     */
    private long respond(CommandReader command, Queue queue, boolean created, long outboxCount) {
        QueueStats stats = queue.stats();
        long messages = waitingCount(queue, stats) + outboxCount;
        LocalQueueSpec spec = temporaryQueues.specOf(queue.definition().queueId());
        if (spec == null) {
            spec = new LocalQueueSpec(
                    /* exclusive= */ false,
                    /* autoDelete= */ false,
                    /* idleMs= */ 0,
                    QueueOptions.DEFAULT.with(
                            QueueOption.FORM, queue.definition().form()),
                    "");
        }
        context.emit(
                ClientKey.of(command),
                new ShardEvent.Declared(
                        command.sender(), created, isTemporary(queue), messages, stats.consumers(), spec));
        return messages;
    }

    long heapBytes() {
        return (long) RECORD_HEAP_BYTES * recentDrops.size();
    }

    void write(StateWriter out) {
        out.varint(recentDrops.size());
        recentDrops.forEach((client, messages) -> {
            client.write(out);
            out.varint(messages);
        });
    }

    /** Reads the recorded drops. An import from another cluster discards them. */
    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            recentDrops.put(ClientKey.read(in), in.varint());
        }
        if (in.isImport()) {
            recentDrops.clear();
        }
    }
}
