package io.sluice.gatewaypulsar.wire;

import io.sluice.protocol.StartPosition;

/**
 * Pulsar's name for a place in a stream. Immutable.
 *
 * @param ledger the id of the partition's queue, which is higher for a stream that is created again
 * @param entry the offset minus 1. In the id that a producer gets for a delayed message, it is the message's alias
 *     with the sign bit
 * @param batchIndex the place in a producer's batch, whose first message has the entry; 0 for none
 */
public record MessageId(long ledger, long entry, int batchIndex) {
    /** The id in the receipt of a duplicate. */
    public static final MessageId NONE = new MessageId(-1, -1, 0);

    /** The place before the first message. Before format version 7, each delayed message had it too. */
    public static final long NO_ENTRY = -1;

    public static final long MAX_ENTRY = Long.MAX_VALUE / 2;

    static final int BATCH_INDEX = 4;
    static final int ACK_SET = 5;

    /** Returns what stands for the offset of a delayed message, whose alias is 0 if it has none. */
    public static long offsetOfAlias(long alias) {
        return alias == 0 ? 0 : (alias | Long.MIN_VALUE) + 1;
    }

    /** @param offset 0 for the place before the first message */
    public static MessageId of(long ledger, long offset) {
        return new MessageId(ledger, offset - 1, 0);
    }

    /** Java's SEEK has no batch index. Its ack set has a bit for each message of the batch that is still wanted. */
    public static MessageId read(Fields id) {
        long[] bitsAndIndex = {0, -1};
        id.forEachNumber(ACK_SET, word -> {
            if (word != 0 && bitsAndIndex[1] < 0) {
                bitsAndIndex[1] = bitsAndIndex[0] + Long.numberOfTrailingZeros(word);
            }
            bitsAndIndex[0] += Long.SIZE;
        });
        int index = Math.max((int) id.number(BATCH_INDEX), (int) bitsAndIndex[1]);
        return new MessageId(id.number(1), id.number(2), Math.max(0, index));
    }

    public boolean isDelayed() {
        return entry < NO_ENTRY;
    }

    public long alias() {
        return entry & Long.MAX_VALUE;
    }

    public long offset() {
        return entry + 1;
    }

    /**
     * Returns where a subscription begins that is to include this message. Clients discard an exclusive start
     * themselves.
     *
     * @throws Declined if the id is of a later ledger, or its entry is impossibly high
     */
    public StartPosition startIn(long streamLedger) {
        if (ledger == Long.MAX_VALUE) {
            return StartPosition.LATEST;
        } else if (ledger == streamLedger && entry > MAX_ENTRY) {
            throw Declined.notAllowed("no message can have the entry " + entry
                    + ", which is too large: start at earliest, at latest or at a time");
        } else if (ledger > streamLedger) {
            throw Declined.notAllowed(
                    "the message id " + ledger + ":" + entry + " is not of this topic, whose ledger is " + streamLedger
                            + ": start at earliest, at latest or at a time");
        }
        return ledger < streamLedger || entry < 0
                ? StartPosition.EARLIEST
                : StartPosition.offset(offset() + batchIndex);
    }

    /** @param partition −1 in a topic without partitions */
    FieldWriter write(int partition) {
        return write(partition, new FieldWriter());
    }

    FieldWriter write(int partition, FieldWriter id) {
        id.number(1, ledger).number(2, entry);
        return partition < 0 ? id : id.number(3, partition);
    }
}
