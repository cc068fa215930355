package io.sluice.queuegroups.api.transaction;

import io.netty.buffer.ByteBufUtil;
import io.sluice.protocol.FormatFeature;
import java.util.List;
import java.util.Map;

/**
 * One request to the transactions of a home group. A repeated one does no harm. Immutable.
 *
 * @param name the transactional id
 * @param number see the factory methods
 * @param consumerGroup the client id of its presence, or empty
 */
public record TransactionStep(
        Kind kind,
        String name,
        Writer writer,
        long number,
        int timeoutMs,
        List<Partition> partitions,
        String consumerGroup,
        Map<String, String> entries) {
    public static final int MAX_NAME_BYTES = 1_000;
    public static final int MAX_TIMEOUT_MS = 900_000;

    /** Waits extend a transaction's timeout by at most this time, since it holds readers back. */
    public static final int MAX_EXTENSION_MS = 900_000;

    /** However long other clients wait, a transaction ends when its producer has been silent for so many timeouts. */
    public static final int MAX_SILENT_TIMEOUTS = 3;

    /** How long an unused transactional id is kept, unless its group lacks room. */
    public static final int ID_EXPIRY_MS = 7 * 86_400_000;

    /** Of the entries of one transaction's offsets. */
    public static final int MAX_STAGED_BYTES = 1 << 20;

    /** Their ordinals are logged. */
    public enum Kind {
        INIT,
        ADD,
        STAGE,
        COMMIT,
        ABORT,
        FORCE_ABORT,
        READ_OFFSETS,
        EXTEND,
        KEEP_ALIVE,
        RECHECK;

        /** The feature that the cluster needs for it. */
        public FormatFeature feature() {
            return compareTo(EXTEND) < 0 ? FormatFeature.KAFKA_TRANSACTIONS : FormatFeature.TRANSACTION_EXTENSIONS;
        }
    }

    /** One incarnation of a producer. */
    public record Writer(long producerId, int epoch) {
        public static final Writer NONE = new Writer(-1, -1);
    }

    /** @param groupId of the home group or sibling group that has the partition */
    public record Partition(String queue, int index, long groupId) {}

    /**
     * Aborts the open transaction, and begins a new epoch.
     *
     * @param former {@link Writer#NONE} takes over from any producer
     * @param freshId a random number from 0 on. It reveals a repeat, and becomes the producer id if one is needed
     */
    public static TransactionStep init(String name, Writer former, long freshId, int timeoutMs) {
        return new TransactionStep(Kind.INIT, name, former, freshId, timeoutMs, List.of(), "", Map.of());
    }

    /** Opens a transaction if none is open. It is answered when the partitions take its batches. */
    public static TransactionStep add(String name, Writer writer, List<Partition> partitions, String consumerGroup) {
        return new TransactionStep(Kind.ADD, name, writer, 0, 0, partitions, consumerGroup, Map.of());
    }

    /** @param entries the offsets that the commit will store, and the fence of the consumer group's coordinator */
    public static TransactionStep stage(String name, Writer writer, String consumerGroup, Map<String, String> entries) {
        return new TransactionStep(Kind.STAGE, name, writer, 0, 0, List.of(), consumerGroup, entries);
    }

    /** @param number of the transaction, as an earlier answer has told the client's connection; else 0 */
    public static TransactionStep end(String name, Writer writer, long number, boolean commit) {
        return new TransactionStep(commit ? Kind.COMMIT : Kind.ABORT, name, writer, number, 0, List.of(), "", Map.of());
    }

    /** Aborts exactly that transaction, and fences its epoch. It fails with {@code NOT_FOUND} unless that is open. */
    public static TransactionStep forceAbort(String name, Writer writer, long number) {
        return new TransactionStep(Kind.FORCE_ABORT, name, writer, number, 0, List.of(), "", Map.of());
    }

    /**
     * Asks for committed offsets. In the answer, one that an open transaction has staged is a second entry.
     *
     * @param names the keys are the names of the wanted entries; empty for all
     */
    public static TransactionStep readOffsets(String consumerGroup, Map<String, String> names) {
        return new TransactionStep(Kind.READ_OFFSETS, "", Writer.NONE, 0, 0, List.of(), consumerGroup, names);
    }

    /**
     * Reports that a gateway has held clients of the group back for that time. It extends the timeouts of all open
     * transactions. The answer's number is that of the group's transactional ids.
     */
    public static TransactionStep extend(int heldMs) {
        return new TransactionStep(Kind.EXTEND, "", Writer.NONE, 0, heldMs, List.of(), "", Map.of());
    }

    /**
     * Reports that the producer writes, or waits for Sluice. The answer is {@code DONE} only while its transaction is
     * open, and its number is then the timeout in ms.
     */
    public static TransactionStep keepAlive(String name, Writer writer) {
        return new TransactionStep(Kind.KEEP_ALIVE, name, writer, 0, 0, List.of(), "", Map.of());
    }

    /**
     * Asks why a partition has refused a batch as outside of a transaction. If the open transaction has added that
     * partition, and its topic was recreated in another group since, the transaction goes on there. Only then is
     * the answer {@code DONE}, and only then may the batch be sent again.
     */
    public static TransactionStep recheck(String name, Writer writer, Partition partition) {
        return new TransactionStep(Kind.RECHECK, name, writer, 0, 0, List.of(partition), "", Map.of());
    }

    public static boolean isName(String name) {
        return !name.isEmpty() && ByteBufUtil.utf8Bytes(name) <= MAX_NAME_BYTES;
    }

    /** About its size in the log. */
    public int sizeBytes() {
        int bytes = name.length() + consumerGroup.length();
        for (Partition partition : partitions) {
            bytes += partition.queue.length() + 12;
        }
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            bytes += entry.getKey().length() + ByteBufUtil.utf8Bytes(entry.getValue()) + 4;
        }
        return bytes;
    }
}
