package io.sluice.queuegroups.machine.queue;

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
 * Takes the messages that reach a home group by the plain name of a queue, and belong into another partition. They wait
 * in one of the {@link Outboxes} for each partition, which hold all the state.
 *
 * <p><em>Invariants:</em> a full outbox refuses only the messages of its partition. An outbox ends with partition 0.
 */
public final class PartitionOutboxes {
    private static final long MAX_MESSAGES = 250_000;
    private static final long MAX_BYTES = 256L << 20;

    /** Messages without a key avoid a partition for which another has waited so long. */
    private static final long STALLED_MS = 1_000;

    private final GroupContext context;
    private final Queues queues;
    private final Outboxes outboxes;
    private final boolean home;
    private @Nullable Listener listener;

    /** Hears of the messages that enter the outbox of a partition. */
    public interface Listener {
        /** @param run with its position in that outbox */
        void added(QueueDefinition queue, long toQueueId, Run run);
    }

    PartitionOutboxes(GroupContext context, Queues queues, Outboxes outboxes, boolean home) {
        this.context = context;
        this.queues = queues;
        this.outboxes = outboxes;
        this.home = home;
    }

    /** Runs a step that stores messages, and tells the listener of those that must be forwarded. */
    public void observe(Listener during, Runnable step) {
        listener = during;
        try {
            step.run();
        } finally {
            listener = null;
        }
    }

    /** Reads the messages of a command, and gives each its partition unless its sender has chosen one. */
    public MessageScanner scanner(CommandReader command, MessageArea area, int firstOrdinal) {
        ByteBuffer entry = command.entry();
        MessageScanner scanner = new MessageScanner(entry, area, firstOrdinal, context);
        // Gateways divide what a transaction has for other groups.
        return home && (command.flags() & ShardCommand.PLACED) == 0
                ? scanner.dividing((queue, newRuns) ->
                        queues.find(queue.queueId()) == null ? newRuns : divide(queue, newRuns, entry))
                : scanner;
    }

    private List<NewRun> divide(QueueDefinition queue, List<NewRun> newRuns, ByteBuffer entry) {
        Partitioner partitioner = Partitioner.of(queue.name(), queue.options());
        int turn = partitioner.inTurn(
                HashCommon.murmurHash3(newRuns.get(0).run().place()),
                each -> each > 0 && outboxes.waitedMs(idOf(queue, each)) > STALLED_MS);
        return divide(partitioner, newRuns, entry, turn);
    }

    /** @param turn the partition of messages that may go anywhere */
    static List<NewRun> divide(Partitioner partitioner, List<NewRun> newRuns, ByteBuffer entry, int turn) {
        List<NewRun> divided = new ArrayList<>(newRuns.size());
        for (NewRun whole : newRuns) {
            NewRun rest = whole;
            int at = whole.offset();
            int alikeCount = 0;
            int current = 0;
            for (int i = 0; i < whole.run().count(); i++) {
                int own = partitioner.partition(entry, at);
                int partition = own == Partitioner.ANY ? turn : own;
                if (alikeCount > 0 && partition != current) {
                    divided.add(rest.part(entry, alikeCount, true).forPartition(current));
                    rest = rest.part(entry, alikeCount, false);
                    alikeCount = 0;
                }
                current = partition;
                alikeCount++;
                at += MessageFormat.sizeBytes(entry, at);
            }
            divided.add(rest.forPartition(current));
        }
        return divided;
    }

    private static long idOf(QueueDefinition queue, int partition) {
        return OutboxId.forPartition(queue.queueId(), partition);
    }

    /** Whether any of the messages belongs into another partition. */
    public static boolean anyLeaves(Queue queue, List<NewRun> newRuns) {
        return queue.definition().partitions() > 1 && newRuns.stream().anyMatch(each -> each.partition() > 0);
    }

    public static List<NewRun> staying(Queue queue, List<NewRun> newRuns) {
        return anyLeaves(queue, newRuns)
                ? newRuns.stream().filter(each -> each.partition() == 0).toList()
                : newRuns;
    }

    /** Whether their sender must wait, because it publishes faster than the leader forwards. */
    boolean holdsBack(Queue queue, List<NewRun> newRuns) {
        return anyLeaves(queue, newRuns)
                && newRuns.stream().anyMatch(each -> outboxes.isClosing(idOf(queue.definition(), each.partition())));
    }

    /** Whether the outboxes have room for all that leave. */
    public boolean canTake(Queue queue, List<NewRun> newRuns) {
        if (!anyLeaves(queue, newRuns)) {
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

    /** As {@link QueueIntake#offer}. The partition that stores a message counts it. */
    int offer(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        int taken = 0;
        for (NewRun each : newRuns) {
            int count = each.partition() == 0
                    ? queues.intake().offer(queue, List.of(each), entry)
                    : add(queue.definition(), each, entry);
            taken += count;
            if (count < each.run().count()) {
                break;
            }
        }
        return taken;
    }

    private int add(QueueDefinition queue, NewRun leaving, ByteBuffer entry) {
        long id = idOf(queue, leaving.partition());
        int count = leaving.fitting(entry, freeCount(queue, id), freeBytes(queue, id));
        if (count > 0) {
            Run run = leaving.part(entry, count, true).run();
            outboxes.add(context.groupId(), id, run);
            if (listener != null) {
                listener.added(queue, id, run.at(outboxes.firstPosition(id) + outboxes.waitingCount(id) - count));
            }
        }
        return count;
    }

    /** An outbox holds no more than a partition that refuses when it is full. A state queue bounds only its keys. */
    private long freeCount(QueueDefinition queue, long id) {
        boolean bounded = refuses(queue) && !queue.isState() && queue.maxMessages() > 0;
        return Math.min(MAX_MESSAGES, bounded ? queue.maxMessages() : MAX_MESSAGES) - outboxes.waitingCount(id);
    }

    /** This also keeps out a message that its partition could never take. */
    private long freeBytes(QueueDefinition queue, long id) {
        boolean bounded = refuses(queue) && queue.maxBytes() > 0;
        return Math.min(MAX_BYTES, bounded ? queue.maxBytes() : MAX_BYTES) - outboxes.waitingBytes(id);
    }

    /** Whether a partition of that queue can lack room for a message. */
    public static boolean canFill(QueueDefinition queue) {
        return refuses(queue) && (queue.maxMessages() > 0 || queue.maxBytes() > 0);
    }

    private static boolean refuses(QueueDefinition queue) {
        return !queue.isStream() && queue.overflow() != OverflowPolicy.DROP_OLDEST;
    }

    /** Why a message for that partition is refused, for people. */
    public static String full(Queue queue, int partition) {
        return "partition " + partition + " of queue " + queue.definition().name()
                + " is full or unavailable, and no more may wait for it: consume it, or raise its bound";
    }

    /**
     * Where a redrive of format version 4 puts these messages; null for the partition in which they are. Messages that
     * are new to a queue with partitions arrive like wills, since only their bytes tell their partition. A queue that
     * looks for repeats would drop some of them.
     */
    @Nullable
    RedriveTarget redriveTarget(Queue queue, Run run) {
        QueueDefinition definition = queue.definition();
        boolean returns = run.origin() != null && run.origin().queueId() == definition.queueId();
        if (!home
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
            public void takeBack(Run next) {
                outboxes.park(definition.queueId(), next.revived());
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

    /** Of the messages that wait for the partitions of a queue, redriven ones included. */
    public long waitingCount(QueueDefinition queue) {
        return ids(queue).map(outboxes::waitingCount).sum();
    }

    /** Gives those messages up, and returns their number. */
    public long drop(QueueDefinition queue, PendingReleases releases) {
        return ids(queue).map(id -> outboxes.drop(id, releases)).sum();
    }

    private LongStream ids(QueueDefinition queue) {
        return LongStream.concat(
                IntStream.range(1, home ? queue.partitions() : 1).mapToLong(each -> idOf(queue, each)),
                RedriveOutboxes.ids(queue));
    }

    /** After a recovery, a definition may have fewer partitions. What waits for the others is divided again. */
    void redefined(QueueDefinition before, QueueDefinition after) {
        for (int partition = after.partitions(); partition < before.partitions(); partition++) {
            outboxes.moveAll(idOf(before, partition), before.queueId() | OutboxId.WILLS);
            outboxes.moveAll(
                    OutboxId.forRedrive(before.queueId(), partition),
                    OutboxId.forRedrive(before.queueId(), context.partition()));
        }
    }
}
