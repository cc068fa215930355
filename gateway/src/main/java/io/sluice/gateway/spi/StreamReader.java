package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.StreamRead;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads streams by offset, like a Kafka fetch, for a protocol whose clients track their own offsets. It needs no
 * subscription, and applies the tenant's rate limits, fair queuing and memory limits. The caller supplies a
 * {@link Sink}, which converts the messages into the client's format. Offsets begin at 1. Futures fail only if the
 * session ends. Calls that wait for the same stream share one request to its shard, so a protocol needs no polling of
 * its own. A paused stream has no messages for a poll, which waits for the end of the pause.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface StreamReader {
    /** The value of {@link Search#timeMs} that requests only the stream's first offset, end offset and size. */
    long NO_TIME = StreamRead.NO_TIME;

    /** The value of {@link Search#timeMs} that finds the first message with the stream's greatest timestamp. */
    long GREATEST_TIME = StreamRead.GREATEST_TIME;

    /**
     * Waits until the streams have {@code minBytes}, and passes some of their messages to a sink. Successive calls
     * serve the streams in rotation. Only one call may be open. Requires the permission {@code consume}.
     *
     * @param maxBytes an approximate limit; the first message may exceed it, and also the limit of its stream
     * @param sinks creates the sinks. A sink may be filled ahead of time and returned by the next call, if that call
     *     has the same limits. So a sink must depend on nothing else of this call
     */
    Future<Polled> poll(List<From> streams, int minBytes, int maxBytes, int waitMs, Supplier<Sink> sinks);

    /**
     * Like {@link #poll}, but waits for any message of one stream. Any number of these calls may be open, and none
     * reads ahead.
     */
    Future<Polled> pollConcurrently(From stream, int waitMs, Supplier<Sink> sinks);

    /**
     * Waits for a stream that does not exist yet. Completes within about a second of its creation, or after {@code
     * waitMs}. Any number of these calls may be open.
     */
    Future<Void> awaitCreation(QueueAddress stream, int waitMs);

    /**
     * Returns the offsets at which a poll would begin, without reading or counting a message. It ignores a
     * pause. Requires the permission {@code consume}.
     */
    Future<OffsetInfo> peekOffsets(From stream);

    /**
     * Sets the listener that is called whenever a poll is delayed by a rate limit, a shortage of memory, or a shard
     * without a leader. It replaces the previous listener.
     *
     * @param listener receives an estimate of the minimum delay, in ms
     */
    void whenHeld(LongConsumer listener);

    /**
     * Finds offsets by timestamp, like Kafka's ListOffsets. The results reflect the streams at some moment after the
     * call began. The caller checks the permission, since its protocol may show offsets to publishers too.
     */
    Future<List<OffsetInfo>> searchOffsets(List<Search> searches);

    /**
     * A stream to read, and the offset at which to begin.
     *
     * @param stream a partition, or a stream without partitions
     * @param queueId the id that the stream must have
     * @param uncommitted whether to read the records of open and aborted transactions too
     * @param compressed whether the sink will compress these messages; see {@link Sink#allowCompression}
     * @param maxCount the maximum number of messages that one poll reads from this stream
     * @param despitePause whether to read a paused stream too, which must not deliver its messages to a consumer
     */
    record From(
            QueueAddress stream,
            long queueId,
            long offset,
            int maxBytes,
            boolean uncommitted,
            boolean compressed,
            int maxCount,
            boolean despitePause) {
        /** Reads any number of messages. */
        public From(
                QueueAddress stream, long queueId, long offset, int maxBytes, boolean uncommitted, boolean compressed) {
            this(stream, queueId, offset, maxBytes, uncommitted, compressed, Integer.MAX_VALUE, false);
        }

        /** Reads any number of messages, without compression. */
        public From(QueueAddress stream, long queueId, long offset, int maxBytes, boolean uncommitted) {
            this(stream, queueId, offset, maxBytes, uncommitted, false);
        }

        /** Reads any number of committed messages, without compression. */
        public From(QueueAddress stream, long queueId, long offset, int maxBytes) {
            this(stream, queueId, offset, maxBytes, false);
        }

        public From at(long otherOffset) {
            return new From(stream, queueId, otherOffset, maxBytes, uncommitted, compressed, maxCount, despitePause);
        }

        public From withMaxCount(int count) {
            return new From(stream, queueId, offset, maxBytes, uncommitted, compressed, count, despitePause);
        }

        public From ignoringPause() {
            return new From(stream, queueId, offset, maxBytes, uncommitted, compressed, maxCount, true);
        }
    }

    /**
     * A search for the first message whose timestamp is at least {@code timeMs}. For a message without a timestamp of
     * its own, its time of publishing counts.
     */
    record Search(QueueAddress stream, long timeMs, boolean uncommitted) {
        /** Searches only the committed messages. */
        public Search(QueueAddress stream, long timeMs) {
            this(stream, timeMs, false);
        }
    }

    /**
     * The result of a poll.
     *
     * @param places the offsets of each stream, in the order of the request
     * @param throttleMs for an empty poll, how much longer a rate limit will delay reads
     * @param filled the sink with the messages, which the caller now owns; null if there are no messages
     */
    record Polled(
            List<OffsetInfo> places,
            int throttleMs,
            @Nullable Sink filled) {}

    /**
     * The status and offsets of one stream, as the result of a poll or search.
     *
     * @param offset the offset of the first message at or after the requested offset or time; the end offset if there
     *     is none
     * @param timeMs the timestamp of the message that a search found; otherwise {@link #NO_TIME}
     * @param storedBytes the size of all messages of the stream after a search without a time; otherwise 0
     * @param stableOffset the first offset of an unfinished transaction; the end offset if there is none
     */
    record OffsetInfo(
            Status status,
            long firstOffset,
            long endOffset,
            long offset,
            long timeMs,
            long storedBytes,
            long stableOffset) {
        public static OffsetInfo of(Status refusal) {
            return new OffsetInfo(
                    refusal,
                    /* firstOffset= */ 0,
                    /* endOffset= */ 0,
                    /* offset= */ 0,
                    NO_TIME,
                    /* storedBytes= */ 0,
                    /* stableOffset= */ 0);
        }

        /** Returns the offset at which a reader stops. */
        public long end(boolean uncommitted) {
            return uncommitted ? endOffset : stableOffset;
        }
    }

    enum Status {
        OK,
        /** The offset is outside the stream. This is certain, whichever replica reported it. */
        OUT_OF_RANGE,
        NOT_FOUND,
        FORBIDDEN,
        /** The stream's shard has no leader, or its queue group is moving. The caller should retry. */
        UNAVAILABLE
    }

    /**
     * Converts the messages of one read into the client's format. It receives one stream after the other, each in
     * ascending order of offsets.
     *
     * <p><em>Confined to:</em> one thread at a time. A large read calls {@link #take} and {@link #end} on a worker.
     */
    interface Sink {
        /** Announces the approximate size of the messages that follow. */
        void expect(int bytes);

        /**
         * Guarantees that {@link #take} and {@link #end} run only on workers. It is called after {@link #expect} if the
         * streams that request compression have enough bytes to justify a change of threads.
         */
        default void allowCompression() {}

        /**
         * Converts messages, and returns how many of them the sink accepted. If that is fewer than all, the sink
         * receives no more messages of this stream.
         *
         * @param messages messages with consecutive offsets, from position 0 to the limit
         */
        int take(From stream, long offset, long publishedMs, ByteBuffer messages);

        /**
         * Reserves the memory for decompressing messages. It is called on the event loop after the sink has stopped at
         * a compressed message, which the sink then receives again. If it returns false, {@code retry} runs when memory
         * is available.
         *
         * @param firstBytes the bytes that must be reserved; 0 if the sink has already accepted a message
         * @param laterBytes further bytes, of which the sink reserves as many as are free
         */
        default boolean reserve(long firstBytes, long laterBytes, Runnable retry) {
            return true;
        }

        /** Called after the last message. */
        void end();

        /** Called when no poll will return this sink, so that it can release its memory. */
        void drop();
    }
}
