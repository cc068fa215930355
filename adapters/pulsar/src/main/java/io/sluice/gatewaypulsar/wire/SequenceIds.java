package io.sluice.gatewaypulsar.wire;

/**
 * Collects the sequence ids of one send, and finds its duplicates. The ids of a batch may have gaps, and those of a
 * client's batches by key are interleaved. So a batch with gaps is judged as a whole, by the ids of its command. Only
 * one that is no batch by key loses its first messages, as far as an earlier producer of the name has come.
 * <em>Confined to:</em> one thread.
 */
public final class SequenceIds {
    private final long sequence;
    private final long highest;
    private final long inheritedId;
    private long first;
    private int count;
    private boolean consecutive = true;

    /** Empty for no key. Messages without a key form a batch by key of their own. */
    private String firstKey = "";

    private boolean hasSeveralKeys;

    /** How many messages from the start of the send have ids up to {@link #inheritedId}. */
    private int replayedCount;

    /**
     * @param highestSequence 0 if the command has none
     * @param inheritedId the last id of the earlier producers of the name; −1 if there is none, or it is unknown
     */
    public SequenceIds(long sequence, long highestSequence, long inheritedId) {
        this.sequence = sequence;
        this.highest = Math.max(sequence, highestSequence);
        this.inheritedId = inheritedId;
    }

    /** @param id of the next message; negative if it has none of its own */
    public void add(long id, String key) {
        firstKey = count == 0 ? key : firstKey;
        hasSeveralKeys |= !firstKey.equals(key);
        first = count == 0 ? id : first;
        consecutive &= id >= 0 && id - count == first;
        replayedCount += replayedCount == count && id >= 0 && id <= inheritedId ? 1 : 0;
        count++;
    }

    /** Returns the id that is to be stored with the send. Throws {@link Declined}. */
    public long highestId() {
        long id = consecutive ? Math.max(highest, first + count - 1) : highest;
        if (sequence < 0 || id >= Long.MAX_VALUE - 1) {
            throw Declined.notAllowed("the sequence id is out of range: use 0 to " + (Long.MAX_VALUE - 2));
        }
        return id;
    }

    /** Returns how many messages from the start of the send are duplicates, if that is the highest earlier id. */
    public int duplicateCount(long lastId) {
        // Only a batch in the order of sending has both its first and its last id in its command.
        int replayed = hasSeveralKeys || (sequence == first && highest > sequence) ? replayedCount : 0;
        if (!consecutive && replayed > 0 && lastId == inheritedId) {
            return replayed;
        } else if (highestId() <= lastId) {
            return count;
        }
        return consecutive && first + count - 1 == highestId() ? (int) Math.max(0, lastId - first + 1) : replayed;
    }
}
