package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.Partitioner;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import io.sluice.queuegroups.machine.queue.messages.MessageScanner;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RedriveTarget;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.HashCommon;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns partitions to the messages that reach a home group by the plain name of a queue. Those for a partition other
 * than 0 wait in one outbox for each partition, until the leader has forwarded them. {@link QueueIntake} passes such
 * messages here. This class has no replicated state; {@link Outboxes} has it all.
 *
 * <p><em>Invariants:</em> a full outbox refuses only the messages for its own partition. When partition 0 is erased,
 * the messages in its outboxes are dropped.
 */
public final class PartitionOutboxes {
    private static final long MAX_MESSAGES = 250_000;
    private static final long MAX_BYTES = 256L << 20;

    /** Messages that may go to any partition avoid one whose outbox begins with a message older than this. */
    private static final long STALLED_MS = 1_000;

    private final GroupContext context;
    private final Queues queues;
    private final Outboxes outboxes;
    private final boolean isHomeGroup;
    /** Null outside of {@link #observe}. */
    private @Nullable Listener listener;

    /** Receives the messages that enter the outbox of a partition. */
    public interface Listener {
        /**
         * Receives messages that were just appended to an outbox.
         *
         * @param run the messages, with their position in that outbox
         */
        void onAdded(QueueDefinition queue, long toQueueId, Run run);
    }

    PartitionOutboxes(GroupContext context, Queues queues, Outboxes outboxes, boolean isHomeGroup) {
        this.context = context;
        this.queues = queues;
        this.outboxes = outboxes;
        this.isHomeGroup = isHomeGroup;
    }

    /** Runs an action that stores messages, and passes the listener those that enter the outbox of a partition. */
    public void observe(Listener stepListener, Runnable step) {
        listener = stepListener;
        try {
            step.run();
        } finally {
            listener = null;
        }
    }

    /**
     * Returns a scanner for a command's messages. In a home group, it assigns each message to a partition, unless the
     * command has the flag {@link ShardCommand#PARTITION_ZERO_ONLY}. In a sibling group, it assigns none, so all
     * messages stay in that group.
     */
    public MessageScanner scanner(CommandReader command, MessageArea area, int firstOrdinal) {
        ByteBuffer entry = command.entry();
        MessageScanner scanner = new MessageScanner(entry, area, firstOrdinal, context);
        // If an atomic publish has messages for other groups, the gateway has already assigned their partitions.
        return isHomeGroup && (command.flags() & ShardCommand.PARTITION_ZERO_ONLY) == 0
                ? scanner.withPartitioning((queue, newRuns) ->
                        queues.find(queue.queueId()) == null ? newRuns : splitByPartition(queue, newRuns, entry))
                : scanner;
    }

    private List<NewRun> splitByPartition(QueueDefinition queue, List<NewRun> newRuns, ByteBuffer entry) {
        Partitioner partitioner = Partitioner.of(queue.name(), queue.options());
        int defaultPartition = partitioner.inTurn(
                HashCommon.murmurHash3(newRuns.get(0).run().location()),
                each -> each > 0 && outboxes.oldestAgeMs(idOf(queue, each)) > STALLED_MS);
        return splitByPartition(partitioner, newRuns, entry, defaultPartition);
    }

    /**
     * Splits the runs so that each belongs to one partition.
     *
     * @param defaultPartition the partition for messages that may go to any partition
     */
    static List<NewRun> splitByPartition(
            Partitioner partitioner, List<NewRun> newRuns, ByteBuffer entry, int defaultPartition) {
        List<NewRun> divided = new ArrayList<>(newRuns.size());
        for (NewRun whole : newRuns) {
            NewRun rest = whole;
            int at = whole.offset();
            int samePartitionCount = 0;
            int current = 0;
            for (int i = 0; i < whole.run().count(); i++) {
                int own = partitioner.partition(entry, at);
                int partition = own == Partitioner.ANY ? defaultPartition : own;
                if (samePartitionCount > 0 && partition != current) {
                    divided.add(rest.part(entry, samePartitionCount, true).forPartition(current));
                    rest = rest.part(entry, samePartitionCount, false);
                    samePartitionCount = 0;
                }
                current = partition;
                samePartitionCount++;
                at += MessageFormat.sizeBytes(entry, at);
            }
            divided.add(rest.forPartition(current));
        }
        return divided;
    }

    private static long idOf(QueueDefinition queue, int partition) {
        return OutboxId.forPartition(queue.queueId(), partition);
    }

    /** Returns whether any of the messages belongs to a partition other than 0. */
    public static boolean anyForOtherPartition(Queue queue, List<NewRun> newRuns) {
        return queue.definition().partitions() > 1 && newRuns.stream().anyMatch(each -> each.partition() > 0);
    }

    /** Returns the messages that stay in this group. */
    public static List<NewRun> forThisPartition(Queue queue, List<NewRun> newRuns) {
        return anyForOtherPartition(queue, newRuns)
                ? newRuns.stream().filter(each -> each.partition() == 0).toList()
                : newRuns;
    }

    /** Returns whether the sender of these messages must wait, because it publishes faster than the leader forwards. */
    boolean mustThrottle(Queue queue, List<NewRun> newRuns) {
        return anyForOtherPartition(queue, newRuns)
                && newRuns.stream().anyMatch(each -> outboxes.isClosed(idOf(queue.definition(), each.partition())));
    }

    /** Returns whether the outboxes have capacity for all messages that belong to other partitions. */
    public boolean canTake(Queue queue, List<NewRun> newRuns) {
        if (!anyForOtherPartition(queue, newRuns)) {
            return true;
        }
        QueueDefinition definition = queue.definition();
        Map<Integer, MessageLoad> loads = new TreeMap<>();
        for (NewRun each : newRuns) {
            MessageLoad load = loads.merge(
                    each.partition(),
                    new MessageLoad(each.run().count(), each.run().bytes()),
                    MessageLoad::plus);
            long id = idOf(definition, each.partition());
            if (each.partition() > 0
                    && (load.messages() > freeCount(definition, id) || load.bytes() > freeBytes(definition, id))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Stores the messages for partition 0, and appends the others to their outboxes, up to the first one that does not
     * fit. Returns how many it took. A forwarded message is counted by the partition that finally stores it.
     */
    int offer(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        int taken = 0;
        for (NewRun each : newRuns) {
            int count = each.partition() == 0
                    ? queues.intake().offerDespiteClaims(queue, List.of(each), entry)
                    : add(queue.definition(), each, entry);
            taken += count;
            if (count < each.run().count()) {
                break;
            }
        }
        return taken;
    }

    /** Appends the messages to their partition's outbox, up to the first that does not fit. Returns their number. */
    private int add(QueueDefinition queue, NewRun leaving, ByteBuffer entry) {
        long id = idOf(queue, leaving.partition());
        int count = leaving.fitting(entry, freeCount(queue, id), freeBytes(queue, id));
        if (count > 0) {
            Run run = leaving.part(entry, count, true).run();
            outboxes.add(context.groupId(), id, run);
            if (listener != null) {
                listener.onAdded(
                        queue, id, run.atPosition(outboxes.firstPosition(id) + outboxes.waitingCount(id) - count));
            }
        }
        return count;
    }

    /**
     * Returns how many more messages the outbox accepts, out of {@link #MAX_MESSAGES}. For a queue that refuses
     * messages when full, its {@code maxMessages} applies to the outbox too. That is not so for a state queue, whose
     * limit counts message keys.
     */
    private long freeCount(QueueDefinition queue, long id) {
        boolean limited = refusesWhenFull(queue) && !queue.isState() && queue.maxMessages() > 0;
        return Math.min(MAX_MESSAGES, limited ? queue.maxMessages() : MAX_MESSAGES) - outboxes.waitingCount(id);
    }

    /**
     * As {@link #freeCount}, for bytes and also in a state queue. So a message that is too large for a partition which
     * refuses messages stays out of its outbox.
     */
    private long freeBytes(QueueDefinition queue, long id) {
        boolean limited = refusesWhenFull(queue) && queue.maxBytes() > 0;
        return Math.min(MAX_BYTES, limited ? queue.maxBytes() : MAX_BYTES) - outboxes.waitingBytes(id);
    }

    /** Returns whether a partition of the queue can be full, and then refuse a message. */
    public static boolean canFill(QueueDefinition queue) {
        return refusesWhenFull(queue) && (queue.maxMessages() > 0 || queue.maxBytes() > 0);
    }

    private static boolean refusesWhenFull(QueueDefinition queue) {
        return !queue.isStream() && queue.overflow() != OverflowPolicy.DROP_OLDEST;
    }

    /** Returns the error text for a message that is refused for that partition. */
    public static String fullMessage(Queue queue, int partition) {
        return "partition " + partition + " of queue " + queue.definition().name()
                + " is full or unavailable, and no more may wait for it: consume it, or raise its bound";
    }

    /**
     * Returns the target for a redrive of these messages in format version 4. Messages that are new to a work queue
     * with partitions pass through the outbox of its wills, since only a message's bytes determine its partition.
     *
     * <p>Returns null if the messages go directly to the queue. That is so in a sibling group, for messages that return
     * to their own queue, and for a queue that has one partition or is no work queue. It is also so for a queue that
     * deduplicates, because that would drop some of them.
     */
    @Nullable
    RedriveTarget redriveTarget(Queue queue, Run run) {
        QueueDefinition definition = queue.definition();
        boolean returns = run.origin() != null && run.origin().queueId() == definition.queueId();
        if (!isHomeGroup
                || definition.partitions() == 1
                || returns
                || definition.dedupes()
                || !(queue instanceof WorkQueue work)) {
            return null;
        }
        return new RedriveTarget() {
            @Override
            public int fitting(Run next) {
                long free = freeCount(definition, definition.queueId() | OutboxId.WILLS);
                return (int) Math.max(0, Math.min(work.fitting(next), free));
            }

            @Override
            public void acceptRedriven(Run next) {
                outboxes.park(definition.queueId(), next.withoutOrigin());
                context.ledger().release(next);
            }

            @Override
            public Subscription subscription() {
                return work.subscription();
            }

            @Override
            public String subscriptionName() {
                return "";
            }
        };
    }

    /** Returns how many messages wait for the partitions of a queue, including redriven ones. */
    public long waitingCount(QueueDefinition queue) {
        return ids(queue).map(outboxes::waitingCount).sum();
    }

    /** Drops the messages that wait for the partitions of a queue, and returns their number. */
    public long drop(QueueDefinition queue, PendingReleases releases) {
        return ids(queue).map(id -> outboxes.drop(id, releases)).sum();
    }

    /**
     * Returns whether the queue's parked messages may belong to any partition, so a purge of partition 0 leaves them.
     */
    boolean parksForAll(QueueDefinition queue) {
        return isHomeGroup && queue.partitions() > 1 && context.shard().has(FormatFeature.DEFERRED_MESSAGES);
    }

    /** Drops the parked and deferred messages that wait in outboxes for this partition, and returns their number. */
    long dropOwn(QueueDefinition queue, PendingReleases releases) {
        return firstPartitionIds(queue).map(id -> outboxes.drop(id, releases)).sum()
                + (parksForAll(queue) ? 0 : outboxes.dropParked(queue.queueId(), releases));
    }

    private LongStream ids(QueueDefinition queue) {
        return LongStream.concat(
                IntStream.range(1, isHomeGroup ? queue.partitions() : 1).mapToLong(each -> idOf(queue, each)),
                LongStream.concat(RedriveOutboxes.ids(queue), firstPartitionIds(queue)));
    }

    private static LongStream firstPartitionIds(QueueDefinition queue) {
        return LocalQueueIds.isLocal(queue.queueId())
                ? LongStream.empty()
                : LongStream.of(OutboxId.forFirstPartition(queue.queueId()));
    }

    /**
     * Empties the outboxes for the partitions that a new definition no longer has, which a recovery can cause. Their
     * messages move to outboxes whose FORWARD assigns partitions again. Does nothing unless the number of partitions
     * fell.
     */
    void onRedefined(QueueDefinition before, QueueDefinition after) {
        for (int partition = after.partitions(); partition < before.partitions(); partition++) {
            outboxes.moveAll(idOf(before, partition), before.queueId() | OutboxId.WILLS);
            outboxes.moveAll(
                    OutboxId.forRedrive(before.queueId(), partition),
                    OutboxId.forRedrive(before.queueId(), context.partition()));
        }
    }
}
