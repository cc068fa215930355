package io.sluice.gatewaypulsar.wire;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** An ACK, as a view of its frame. Immutable. */
public record AckRequest(Fields fields) {
    /** How many messages one ACK may name. */
    public static final int MAX_COUNT = 100_000;

    private static final int BATCH_SIZE = 6;

    public boolean isCumulative() {
        return fields.number(2) == 1;
    }

    /** Returns whether the client could not parse the messages, so that its application has not got them. */
    public boolean isUnreadable() {
        return fields.has(4);
    }

    public boolean isTransactional() {
        return fields.number(6) != 0 || fields.number(7) != 0;
    }

    /**
     * Returns the id of each message that it names, as a consumer gets it. Of a cumulative ack, it returns the last
     * one. Throws {@link Declined}.
     */
    public List<MessageId> ids() {
        List<MessageId> ids = new ArrayList<>(1);
        fields.forEachMessage(3, id -> {
            if (id.has(MessageId.ACK_SET) || id.has(MessageId.BATCH_INDEX) || id.has(BATCH_SIZE)) {
                addFromBatch(id, ids);
            } else {
                add(id, 0, ids);
            }
        });
        return ids;
    }

    /**
     * Deliveries have no batches, so this is a producer's id. Its ack set has a bit for each message of the batch that
     * stays unacked, and omits the zeros at its end.
     */
    private void addFromBatch(Fields id, List<MessageId> ids) {
        BitSet open = openMessages(id);
        int index = id.has(MessageId.BATCH_INDEX) ? (int) id.number(MessageId.BATCH_INDEX) : -1;
        int size = (int) id.number(BATCH_SIZE);
        if (open.isEmpty() && index >= 0) {
            add(id, index, ids);
        } else if (isCumulative()) {
            add(id, (open.isEmpty() ? Math.max(1, size) : open.nextSetBit(0)) - 1, ids);
        } else {
            // Without a size, the batch certainly has its open messages, and one that is acked.
            int end = size > 0 ? size : Math.max(open.length(), open.nextClearBit(0) + 1);
            for (int each = open.nextClearBit(0); each < end; each = open.nextClearBit(each + 1)) {
                add(id, each, ids);
            }
        }
    }

    private static BitSet openMessages(Fields id) {
        List<Long> words = new ArrayList<>();
        id.forEachNumber(MessageId.ACK_SET, word -> {
            if (words.size() > MAX_COUNT / Long.SIZE) {
                throw tooMany();
            }
            words.add(word);
        });
        return BitSet.valueOf(words.stream().mapToLong(Long::longValue).toArray());
    }

    private static void add(Fields id, int index, List<MessageId> ids) {
        if (ids.size() == MAX_COUNT) {
            throw tooMany();
        }
        long entry = id.number(2);
        ids.add(new MessageId(id.number(1), entry == MessageId.NO_ENTRY ? entry : entry + index, 0));
    }

    private static Declined tooMany() {
        return Declined.notAllowed("an ack names more than " + MAX_COUNT + " messages: ack fewer at once");
    }
}
