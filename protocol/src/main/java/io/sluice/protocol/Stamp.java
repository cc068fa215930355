package io.sluice.protocol;

/**
 * Names a batch for a stream, so that the stream stores it once and in order, over whichever connection it comes.
 * Unlike the sequences of a producer, a stamp is not used up by a refusal.
 *
 * @param epoch a higher one begins at sequence 0, and fences the lower ones
 * @param sequence of the first message; sequences wrap from 2^31 - 1 to 0
 * @param leads whether no earlier batch can still be on its way. Only then may a stream that does not know the producer
 *     begin at another sequence than 0
 * @param transactional whether the batch belongs to the open transaction of its producer
 */
public record Stamp(long producerId, int epoch, int sequence, boolean leads, boolean transactional) {
    /** A stream recognizes so many of a producer's last batches. */
    public static final int REMEMBERED_BATCHES = 5;

    /** One outside of a transaction. */
    public Stamp(long producerId, int epoch, int sequence, boolean leads) {
        this(producerId, epoch, sequence, leads, /* transactional= */ false);
    }

    /** The sequence that follows a batch. */
    public static int next(int sequence, int count) {
        return (sequence + count) & Integer.MAX_VALUE;
    }

    /** Whether it comes after that batch of the same producer and epoch. */
    public boolean follows(Stamp other) {
        int distance = (sequence - other.sequence) & Integer.MAX_VALUE;
        return producerId == other.producerId && epoch == other.epoch && distance > 0 && distance < 1 << 30;
    }
}
