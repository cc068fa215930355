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
 * Reads streams by offset, for a protocol whose clients keep their own places. It needs no subscription, and applies
 * the tenant's rates, turns and memory. Offsets begin at 1. Futures fail only if the session ends. Calls that wait
 * for the same stream share one request to its shard, so a protocol needs no polling of its own.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface StreamReader {
    /** As the time of a {@link Search}: only the first offset, the end offset and the size are wanted. */
    long NO_TIME = StreamRead.NO_TIME;

    /** As the time of a {@link Search}: the first message with the stream's greatest timestamp is wanted. */
    long GREATEST_TIME = StreamRead.GREATEST_TIME;

    /**
     * Waits until the streams have {@code minBytes}, and gives some of their messages to a sink. Streams take turns
     * from one call to the next. Only one call may be open. Needs the permission {@code consume}.
     *
     * @param maxBytes approximate; the first message may exceed it, and that of its stream
     * @param sinks a sink may be filled ahead and returned by the next call, if that has the same limits. So it must
     *     depend on nothing else of this call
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

    /** Tells where a poll would begin, but reads and counts no message. Needs the permission {@code consume}. */
    Future<Place> look(From stream);

    /**
     * Tells the listener whenever a poll is held back by a rate, by a lack of memory, or by a shard without a leader.
     *
     * @param listener gets about how many ms that will last at least; it replaces the former one
     */
    void whenHeld(LongConsumer listener);

    /**
     * Finds offsets, as of a moment after the call. The caller checks the permission, since its protocol may show
     * offsets to publishers too.
     */
    Future<List<Place>> find(List<Search> searches);

    /**
     * @param stream a partition, or a stream without partitions
     * @param queueId the id that it must have
     * @param uncommitted whether it reads open and aborted records too
     * @param compressed whether the sink wants to compress its messages; see {@link Sink#allowCompression}
     * @param maxCount the most messages that a poll reads of it
     */
    record From(
            QueueAddress stream,
            long queueId,
            long offset,
            int maxBytes,
            boolean uncommitted,
            boolean compressed,
            int maxCount) {
        /** For any number of messages. */
        public From(
                QueueAddress stream, long queueId, long offset, int maxBytes, boolean uncommitted, boolean compressed) {
            this(stream, queueId, offset, maxBytes, uncommitted, compressed, Integer.MAX_VALUE);
        }

        /** Without compression. */
        public From(QueueAddress stream, long queueId, long offset, int maxBytes, boolean uncommitted) {
            this(stream, queueId, offset, maxBytes, uncommitted, false);
        }

        /** For committed messages. */
        public From(QueueAddress stream, long queueId, long offset, int maxBytes) {
            this(stream, queueId, offset, maxBytes, false);
        }
    }

    /** Asks for the first message whose own timestamp, or else its time of publishing, is at least {@code timeMs}. */
    record Search(QueueAddress stream, long timeMs, boolean uncommitted) {
        /** Among committed messages. */
        public Search(QueueAddress stream, long timeMs) {
            this(stream, timeMs, false);
        }
    }

    /**
     * @param places in the order of the request
     * @param throttleMs how long a rate still holds back an empty poll
     * @param filled has the messages, and is the caller's now; null without any
     */
    record Polled(
            List<Place> places, int throttleMs, @Nullable Sink filled) {}

    /**
     * @param offset of the first message from the wanted offset or time on; the end if there is none
     * @param timeMs of the message that a search found, else {@link #NO_TIME}
     * @param storedBytes of all messages of the stream, after a search without a time, else 0
     * @param stableOffset the first one of an unfinished transaction, else the end
     */
    record Place(
            Status status,
            long firstOffset,
            long endOffset,
            long offset,
            long timeMs,
            long storedBytes,
            long stableOffset) {
        public static Place of(Status refusal) {
            return new Place(refusal, 0, 0, 0, NO_TIME, 0, 0);
        }

        /** How far a reader gets. */
        public long end(boolean uncommitted) {
            return uncommitted ? endOffset : stableOffset;
        }
    }

    enum Status {
        OK,
        /** Certain, whichever replica said so. */
        OUT_OF_RANGE,
        NOT_FOUND,
        FORBIDDEN,
        /** Its shard has no leader, or it moves: ask again. */
        UNAVAILABLE
    }

    /**
     * Turns the messages of one read into what the client is sent. It gets one stream after the other, each by rising
     * offsets.
     *
     * <p><em>Confined to:</em> one thread at a time. A large read calls {@link #take} and {@link #end} on a worker.
     */
    interface Sink {
        /** About so many bytes follow. */
        void expect(int bytes);

        /**
         * Promises that {@link #take} and {@link #end} run only on workers. It follows {@link #expect} if the streams
         * that want compression have enough bytes for a change of threads.
         */
        default void allowCompression() {}

        /**
         * Returns how many of the messages it took. After fewer than all, it gets no more of that stream.
         *
         * @param messages with consecutive offsets, from position 0 to the limit
         */
        int take(From stream, long offset, long publishedMs, ByteBuffer messages);

        /**
         * On the event loop, after it has stopped at a compressed message, which it then gets again. Reserves what the
         * messages grow to. After false, {@code retry} runs when there is memory.
         *
         * @param firstBytes it must have these; 0 unless it has taken nothing yet
         * @param laterBytes it takes as many of these as are free
         */
        default boolean reserve(long firstBytes, long laterBytes, Runnable retry) {
            return true;
        }

        /** No more follow. */
        void end();

        /** No poll will return it. */
        void drop();
    }
}
