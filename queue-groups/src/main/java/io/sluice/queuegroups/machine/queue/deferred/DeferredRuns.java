package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;

/**
 * Stores what the machine must know of a deferred message in the fields of its run, which no queue interprets yet. The
 * id itself stays in the log. Its 64-bit hash replaces it, in {@link Run#key} and {@link Run#lane}.
 * {@link Run#priorityLane} has the partition, and above it the number of partitions for which the message's key chose
 * it.
 */
public final class DeferredRuns {
    private DeferredRuns() {}

    /** Returns the hash of an id. It is cryptographic, so that a tenant cannot crowd a hash table. */
    public static long hashOf(String id, boolean prepared) {
        return hash((prepared ? "prepared/" : "scheduled/") + id);
    }

    /** Returns the hash of an owner of prepared messages. Each API key has its own owners. */
    public static long ownerOf(String keyName, String owner) {
        return hash(keyName.length() + "/" + keyName + owner);
    }

    /** Returns the hash of a publish, under which a queue remembers whether it has replaced a message. */
    public static long publishOf(String producer, long sequence) {
        return hash(sequence + "/" + producer);
    }

    private static long hash(String text) {
        return ByteBuffer.wrap(MappedNames.sha256(text)).getLong();
    }

    /**
     * Returns the run in which one new message waits. Messages that may go to any partition are spread by their ids.
     */
    public static Run of(NewRun message, ByteBuffer entry, Deferral deferral, QueueDefinition queue) {
        long hash = hashOf(deferral.id(), deferral.isPrepared());
        int partition = deferral.partition();
        if (partition == Partitioner.ANY && queue.partitions() > 1) {
            int ofKey = Partitioner.of(queue.name(), queue.options()).finalPartition(entry, message.offset());
            partition = queue.partitions() * Partitions.MAX_COUNT
                    + (ofKey == Partitioner.ANY ? Math.floorMod(hash, queue.partitions()) : ofKey);
        }
        return with(message.run(), message.run().publishedMs(), hash, partition);
    }

    /** Returns the message as it enters an outbox now. Its {@link Run#readyMs} is the due time of an occurrence. */
    public static Run released(Run waiting, long nowMs, long dueMs) {
        return with(waiting, nowMs, /* hash= */ 0, /* partition= */ 0).withTimes(dueMs, Run.NEVER);
    }

    private static Run with(Run run, long timeMs, long hash, int partition) {
        int high = (int) (hash >>> Integer.SIZE);
        return new Run(
                /* position= */ 0,
                run.index(),
                run.ordinal(),
                /* count= */ 1,
                run.bytes(),
                Run.NEVER,
                timeMs,
                timeMs,
                high,
                /* inactiveKey= */ 0,
                (int) hash,
                partition,
                null,
                /* overheadEach= */ 0);
    }

    public static long hashIn(Run waiting) {
        return (long) waiting.key() << Integer.SIZE | Integer.toUnsignedLong(waiting.lane());
    }

    /**
     * Returns the message's partition. Returns {@link Partitioner#ANY} if its key must choose when it leaves its
     * outbox: if the queue had only one partition, or has another number of them now.
     */
    public static int partitionIn(Run waiting, int partitionCount) {
        int chosenAmong = waiting.priorityLane() / Partitions.MAX_COUNT;
        int partition = waiting.priorityLane() % Partitions.MAX_COUNT;
        return (chosenAmong == 0 || chosenAmong == partitionCount) && partition < partitionCount
                ? partition
                : Partitioner.ANY;
    }
}
