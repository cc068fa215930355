package io.sluice.gateway.share;

import io.sluice.gateway.session.consumer.DeliveryRuns;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.MessageFormat;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one read by a link, which copies another tenant's stream into a queue. The owner of the stream may
 * offer only the messages whose keys match a filter. This class collects those messages, in one {@link Portion} for
 * each partition, until they are appended to the target queue.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class LinkPage implements StreamReader.Sink {
    private final @Nullable List<String> filterWords;
    private final Map<Long, Portion> byQueueId = new HashMap<>();
    private long readBytes;
    private long readCount;

    /** The messages of one partition. Those before the index {@link #first} are already stored in the target queue. */
    static final class Portion {
        private final List<ByteBuffer> ranges = new ArrayList<>();
        private final LongArrayList offsets = new LongArrayList();
        private ByteBuffer messages = ByteBuffer.allocate(0);
        private int first;

        /** The offset after the last message that was read, whether that passed the filter or not. */
        private long endOffset;

        private int readBytes;

        /** Returns the size of the messages that were read, whether they passed the filter or not. */
        int readBytes() {
            return readBytes;
        }

        int count() {
            return offsets.size() - first;
        }

        int bufferedBytes() {
            return messages.capacity() + Long.BYTES * offsets.size();
        }

        /**
         * Returns the source offset at which the link continues after it has stored the next {@code count} messages.
         */
        long offsetAfter(int count) {
            return count < count() ? offsets.getLong(first + count) : endOffset;
        }

        /** Returns how many of the next messages fit the limits; at least one. */
        int countWithin(long maxCount, long maxBytes) {
            int count = 1;
            int at = messages.position() + MessageFormat.sizeBytes(messages, messages.position());
            while (count < Math.min(maxCount, count())) {
                at += MessageFormat.sizeBytes(messages, at);
                if (at - messages.position() > maxBytes) {
                    break;
                }
                count++;
            }
            return count;
        }

        ByteBuffer next(int count) {
            int from = messages.position();
            return messages.slice(from, DeliveryRuns.skip(messages, from, count) - from);
        }

        void remove(int count) {
            messages.position(DeliveryRuns.skip(messages, messages.position(), count));
            first += count;
        }

        /**
         * Copies the messages into one buffer, without their senders. The ranges are slices of Raft log entries, and
         * would keep these in memory.
         */
        private void copyRanges() {
            messages = ByteBuffer.allocate(
                    ranges.stream().mapToInt(ByteBuffer::remaining).sum());
            ranges.forEach(messages::put);
            ranges.clear();
            messages.flip();
            SenderEraser.erase(messages);
        }
    }

    LinkPage(String filter) {
        this.filterWords = filter.equals(KeyFilter.ALL) ? null : KeyFilter.words(filter);
    }

    /** Returns the messages of the partition with this queue id, or null if nothing was read from it. */
    @Nullable
    Portion of(long queueId) {
        return byQueueId.get(queueId);
    }

    /** Returns the size of the messages that were read, including those that the filter excludes. */
    long readBytes() {
        return readBytes;
    }

    /** Returns the number of messages that were read, including those that the filter excludes. */
    long readCount() {
        return readCount;
    }

    @Override
    public void expect(int bytes) {
        // Nothing is allocated in advance, because the filter may exclude most messages.
    }

    @Override
    public int take(StreamReader.From stream, long offset, long publishedMs, ByteBuffer messages) {
        Portion portion = byQueueId.computeIfAbsent(stream.queueId(), any -> new Portion());
        int count = 0;
        int rangeStart = 0;
        for (int at = 0; at < messages.limit(); count++) {
            int next = at + MessageFormat.sizeBytes(messages, at);
            if (filterWords == null || KeyFilter.matches(filterWords, MessageFormat.key(messages, at))) {
                portion.offsets.add(offset + count);
            } else {
                addRange(portion, messages, rangeStart, at);
                rangeStart = next;
            }
            at = next;
        }
        addRange(portion, messages, rangeStart, messages.limit());
        portion.endOffset = offset + count;
        portion.readBytes += messages.limit();
        readBytes += messages.limit();
        readCount += count;
        return count;
    }

    private static void addRange(Portion portion, ByteBuffer messages, int from, int to) {
        if (from < to) {
            portion.ranges.add(messages.slice(from, to - from));
        }
    }

    @Override
    public void end() {
        byQueueId.values().forEach(Portion::copyRanges);
    }

    @Override
    public void drop() {
        byQueueId.clear();
    }
}
