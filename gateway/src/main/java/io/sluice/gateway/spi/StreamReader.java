package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.StreamRead;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads streams by offset, for a protocol whose clients keep their own places. It needs no subscription, and applies
 * the tenant's rates, turns and memory. Offsets begin at 1. Futures fail only if the session ends.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public interface StreamReader {
    /** As the time of a {@link Search}: only the first offset, the end offset and the size are wanted. */
    long NO_TIME = StreamRead.NO_TIME;

    /**
     * Waits until the streams have {@code minBytes}, and gives some of their messages to the sink. Streams take turns
     * from one call to the next. Only one call may be open. Needs the permission {@code consume}.
     *
     * @param maxBytes approximate; the first message may exceed it, and that of its stream
     */
    Future<Polled> poll(List<From> streams, int minBytes, int maxBytes, int waitMs, Sink sink);

    /**
     * Finds offsets, as of a moment after the call. The caller checks the permission, since its protocol may show
     * offsets to publishers too.
     */
    Future<List<Place>> find(List<Search> searches);

    /** @param stream a partition, or a stream without partitions @param queueId the id that it must have */
    record From(QueueAddress stream, long queueId, long offset, int maxBytes) {}

    /** Asks for the first message whose own timestamp, or else its time of publishing, is at least {@code timeMs}. */
    record Search(QueueAddress stream, long timeMs) {}

    /** @param places in the order of the request @param throttleMs how long a rate still holds back an empty poll */
    record Polled(List<Place> places, int throttleMs) {}

    /**
     * @param offset of the first message from the wanted offset or time on; the end if there is none
     * @param timeMs of the message that a search found, else {@link #NO_TIME}
     * @param storedBytes of all messages of the stream, after a search without a time, else 0
     */
    record Place(Status status, long firstOffset, long endOffset, long offset, long timeMs, long storedBytes) {
        public static Place of(Status refusal) {
            return new Place(refusal, 0, 0, 0, NO_TIME, 0);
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

    /** Gets one stream after the other, each by rising offsets, perhaps in several turns of the event loop. */
    interface Sink {
        /** About so many bytes follow. */
        void expect(int bytes);

        /**
         * Asked, perhaps more than once, before the first message of a poll, which is at position 0. After false,
         * {@code retry} runs when the sink has memory for it.
         */
        default boolean hasRoomFor(ByteBuffer messages, Runnable retry) {
            return true;
        }

        /**
         * Returns how many of the messages it took. After fewer than all, it gets no more of that stream.
         *
         * @param stream its position in the request
         * @param messages with consecutive offsets, from position 0 to the limit
         */
        int take(int stream, long offset, long publishedMs, ByteBuffer messages);
    }
}
