package io.sluice.queuegroups.api.transaction;

import io.netty.buffer.ByteBufUtil;
import io.sluice.protocol.FormatFeature;
import java.util.List;
import java.util.Map;

/**
 * One request to the home group that coordinates Kafka transactions. Repeating a step is harmless. The factory methods
 * describe the kinds, and the response is a {@link StepOutcome}. Immutable.
 *
 * @param name the transactional id
 * @param number depends on the kind; see the factory methods
 * @param consumerGroup the client id of a consumer group's session state, or empty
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

    /**
     * The maximum by which delays of clients extend a transaction's timeout. It is limited because an open transaction
     * blocks readers.
     */
    public static final int MAX_EXTENSION_MS = 900_000;

    /**
     * A transaction ends when its producer has been silent for this many timeouts, however long other clients are
     * delayed.
     */
    public static final int MAX_SILENT_TIMEOUTS = 3;

    /** How long an unused transactional id is stored, unless its group needs the capacity earlier. */
    public static final int ID_EXPIRY_MS = 7 * 86_400_000;

    /** The maximum size of the entries with the staged offsets of one transaction. */
    public static final int MAX_STAGED_BYTES = 1 << 20;

    /** The kinds of step. Their ordinals are logged. */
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

        /** Returns the format feature that the cluster needs for this kind. */
        public FormatFeature feature() {
            return compareTo(EXTEND) < 0 ? FormatFeature.KAFKA_TRANSACTIONS : FormatFeature.TRANSACTION_EXTENSIONS;
        }
    }

    /** One incarnation of a Kafka producer: its id and its epoch. */
    public record Writer(long producerId, int epoch) {
        public static final Writer NONE = new Writer(-1, -1);
    }

    /**
     * One partition of a stream.
     *
     * @param groupId the id of the home group or sibling group that has the partition
     */
    public record Partition(String queue, int index, long groupId) {}

    /**
     * Creates a step that aborts the open transaction, if any, and begins a new epoch.
     *
     * @param former the producer's previous incarnation; {@link Writer#NONE} takes over from any producer
     * @param freshId a random, non-negative number. It identifies a repeated step, and becomes the producer id if a new
     *     one is needed
     */
    public static TransactionStep init(String name, Writer former, long freshId, int timeoutMs) {
        return new TransactionStep(Kind.INIT, name, former, freshId, timeoutMs, List.of(), "", Map.of());
    }

    /**
     * Creates a step that adds partitions or a consumer group to the transaction, and opens a transaction if none is
     * open. The response is sent once the partitions accept the transaction's batches.
     */
    public static TransactionStep add(String name, Writer writer, List<Partition> partitions, String consumerGroup) {
        return new TransactionStep(
                Kind.ADD, name, writer, /* number= */ 0, /* timeoutMs= */ 0, partitions, consumerGroup, Map.of());
    }

    /**
     * Creates a step that stages offsets of a consumer group.
     *
     * @param entries the offsets that the commit will store, and the fence of the consumer group's coordinator
     */
    public static TransactionStep stage(String name, Writer writer, String consumerGroup, Map<String, String> entries) {
        return new TransactionStep(
                Kind.STAGE, name, writer, /* number= */ 0, /* timeoutMs= */ 0, List.of(), consumerGroup, entries);
    }

    /**
     * Creates a step that commits or aborts the transaction.
     *
     * @param number the transaction's number, if an earlier response on the client's connection reported it; otherwise
     *     0
     */
    public static TransactionStep end(String name, Writer writer, long number, boolean commit) {
        return new TransactionStep(
                commit ? Kind.COMMIT : Kind.ABORT, name, writer, number, /* timeoutMs= */ 0, List.of(), "", Map.of());
    }

    /**
     * Creates a step that aborts exactly the given transaction, and fences its epoch. The step fails with
     * {@code NOT_FOUND} unless that transaction is open.
     */
    public static TransactionStep forceAbort(String name, Writer writer, long number) {
        return new TransactionStep(Kind.FORCE_ABORT, name, writer, number, /* timeoutMs= */ 0, List.of(), "", Map.of());
    }

    /**
     * Creates a step that reads committed offsets. In the response, an offset that an open transaction has staged
     * appears as a second entry.
     *
     * @param names a map whose keys are the names of the requested entries; empty for all
     */
    public static TransactionStep readOffsets(String consumerGroup, Map<String, String> names) {
        return new TransactionStep(
                Kind.READ_OFFSETS,
                "",
                Writer.NONE,
                /* number= */ 0,
                /* timeoutMs= */ 0,
                List.of(),
                consumerGroup,
                names);
    }

    /**
     * Creates a step which reports that a gateway has delayed the group's clients for {@code heldMs}. It extends the
     * timeouts of all open transactions. The response's number is the count of the group's transactional ids.
     */
    public static TransactionStep extend(int heldMs) {
        return new TransactionStep(Kind.EXTEND, "", Writer.NONE, /* number= */ 0, heldMs, List.of(), "", Map.of());
    }

    /**
     * Creates a step which reports that the producer is writing, or is waiting for Sluice. The response is {@code DONE}
     * only while the transaction is open, and its number is then the timeout in ms.
     */
    public static TransactionStep keepAlive(String name, Writer writer) {
        return new TransactionStep(
                Kind.KEEP_ALIVE, name, writer, /* number= */ 0, /* timeoutMs= */ 0, List.of(), "", Map.of());
    }

    /**
     * Creates a step that checks why a partition has refused a batch as being outside a transaction. If the open
     * transaction has added that partition, and its topic has since been recreated in another group, the transaction
     * continues in that group. Only then is the response {@code DONE}, and only then may the batch be sent again.
     */
    public static TransactionStep recheck(String name, Writer writer, Partition partition) {
        return new TransactionStep(
                Kind.RECHECK, name, writer, /* number= */ 0, /* timeoutMs= */ 0, List.of(partition), "", Map.of());
    }

    public static boolean isName(String name) {
        return !name.isEmpty() && ByteBufUtil.utf8Bytes(name) <= MAX_NAME_BYTES;
    }

    /** Returns the step's approximate size in the log. */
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
