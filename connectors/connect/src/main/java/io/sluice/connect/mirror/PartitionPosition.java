package io.sluice.connect.mirror;

import io.sluice.client.Delivery;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * How far one partition is copied.
 *
 * <p><em>Invariants:</em> the source has no readable message after {@code offset} and before {@code next}, and none up
 * to {@code offset} that is newer than {@code timeMs}. A source that breaks either rule has another history.
 *
 * @param next the offset at the source from which the copy continues
 * @param offset of the last message that was copied; 0 if there is none
 * @param timeMs when the source stored that message
 * @param checksum of its key and body, or {@link #UNKNOWN}
 * @param writtenCount the messages that the mirror has published to the target's partition
 * @param beginBy The copy may begin, or resume after an accepted loss, at any offset up to this one, since retention
 *     goes on meanwhile. It is the source's end at that decision, and 0 once a message is copied. It is not stored,
 *     so a later attempt needs consent for whatever retention has removed since.
 */
record PartitionPosition(long next, long offset, long timeMs, long checksum, long writtenCount, long beginBy) {
    static final long UNKNOWN = -1;

    static PartitionPosition start(long next) {
        return new PartitionPosition(
                next, /* offset= */ 0, /* timeMs= */ 0, UNKNOWN, /* writtenCount= */ 0, /* beginBy= */ 0);
    }

    static PartitionPosition parse(String text) {
        long[] words = Stream.of(text.split(" ")).mapToLong(Long::parseLong).toArray();
        return new PartitionPosition(words[0], words[1], words[2], words[3], words[4], /* beginBy= */ 0);
    }

    static long checksum(Delivery delivery) {
        CRC32C crc = new CRC32C();
        crc.update(delivery.key().getBytes(StandardCharsets.UTF_8));
        crc.update(delivery.bodyView());
        return crc.getValue();
    }

    /** @param addedCount the messages that were published up to and including this one */
    PartitionPosition after(Delivery last, int addedCount) {
        return new PartitionPosition(
                last.offset() + 1,
                last.offset(),
                last.timestampMs(),
                checksum(last),
                writtenCount + addedCount,
                /* beginBy= */ 0);
    }

    /** Passes over offsets that have no message. */
    PartitionPosition skipTo(long later) {
        return new PartitionPosition(later, offset, timeMs, checksum, writtenCount, beginBy);
    }

    /** Continues with the oldest message that the source has when the mirror reads it. */
    PartitionPosition fromOldest(StreamInfo.Range range) {
        return new PartitionPosition(
                range.first(), offset, timeMs, checksum, writtenCount, range.first() < range.next() ? range.next() : 0);
    }

    /** Returns the first offset that the copy still needs. */
    long neededFrom(StreamInfo.Range range) {
        return Math.max(next, Math.min(beginBy, range.first()));
    }

    /** Whether retention or a purge has removed offsets that the copy needs. */
    boolean isPassedBy(StreamInfo.Range range) {
        return range.first() > neededFrom(range);
    }

    /** Continues in another history of the source, whose earlier messages are not newer than the last copied one. */
    PartitionPosition restartAt(long other) {
        return new PartitionPosition(other, other - 1, timeMs, UNKNOWN, writtenCount, /* beginBy= */ 0);
    }

    /** Whether the message, which the source has at {@code offset}, is the one that was copied. */
    boolean names(Delivery delivery) {
        return checksum == UNKNOWN
                ? delivery.timestampMs() <= timeMs
                : delivery.timestampMs() == timeMs && checksum(delivery) == checksum;
    }

    @Override
    public String toString() {
        return next + " " + offset + " " + timeMs + " " + checksum + " " + writtenCount;
    }
}
