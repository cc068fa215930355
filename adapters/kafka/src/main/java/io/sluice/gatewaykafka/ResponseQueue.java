package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.link.RequestCosts;
import io.sluice.gatewaykafka.wire.CallLayout;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.vertx.core.AsyncResult;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open requests of one connection. It decides when the next request may begin, and writes the responses in
 * the order of the requests.
 *
 * <p><em>Invariants:</em> several requests are open only if each is a Produce. <em>Confined to:</em> the event loop.
 */
final class ResponseQueue {
    static final int MAX_OPEN = 256;

    final RetryThrottle retries;

    private final FrameOutput output;
    private final Listener listener;
    private final ArrayDeque<Place> open = new ArrayDeque<>(2);
    private boolean writing;
    private boolean closed;
    private int responseCount;

    interface Listener {
        /** Called when the request has left the queue, and its response is written if it has one. */
        void answered(Place place, int responseBytes);

        /** Called when no response can be written for the oldest request. {@link ResponseQueue#close} must follow. */
        void failed(KafkaApi api, Throwable cause);
    }

    /** One open request. */
    static final class Place {
        final KafkaApi api;
        final int version;
        private final int correlationId;
        long heapBytes;
        int entryCount;
        long beganNs;
        private @Nullable AsyncResult<KafkaResponse> outcome;

        private Place(KafkaApi api, int version, int correlationId) {
            this.api = api;
            // Only ApiVersions is answered in an unknown version, and then in version 0.
            this.version = api.has(version) ? version : 0;
            this.correlationId = correlationId;
        }

        /**
         * Returns whether the request or its response carries records, which are throttled on their way to and from the
         * shard.
         */
        boolean hasRecords() {
            return api == KafkaApi.PRODUCE || api == KafkaApi.FETCH;
        }
    }

    ResponseQueue(FrameOutput output, Timers timers, Listener listener) {
        this.retries = new RetryThrottle(timers);
        this.output = output;
        this.listener = listener;
    }

    boolean admits(int apiKey) {
        return open.isEmpty()
                || apiKey == KafkaApi.PRODUCE.key && awaited() == KafkaApi.PRODUCE && open.size() < MAX_OPEN;
    }

    /** Returns the kind of the open requests, or null if none is open. */
    @Nullable
    KafkaApi awaited() {
        return open.isEmpty() ? null : open.getFirst().api;
    }

    @Nullable
    Place oldest() {
        return open.peekFirst();
    }

    /** Returns the number of responses that were written. It may overflow. */
    int answerCount() {
        return responseCount;
    }

    Place add(KafkaApi api, int version, int correlationId) {
        Place place = new Place(api, version, correlationId);
        open.add(place);
        return place;
    }

    void complete(Place place, AsyncResult<KafkaResponse> outcome) {
        place.outcome = outcome;
        if (closed) {
            drop(place);
        } else if (!writing) {
            writing = true;
            writeDue();
            writing = false;
        }
    }

    private void writeDue() {
        while (!open.isEmpty()) {
            AsyncResult<KafkaResponse> outcome = open.getFirst().outcome;
            if (outcome == null) {
                return;
            }
            Place place = open.removeFirst();
            if (outcome.failed()) {
                listener.failed(place.api, outcome.cause());
            } else if (KafkaResponse.NONE.equals(outcome.result())) {
                listener.answered(place, 0);
            } else {
                write(place, outcome.result());
            }
        }
    }

    private void write(Place place, KafkaResponse response) {
        int bytes;
        try {
            bytes = write(place.api.layout, place.version, place.correlationId, response);
        } catch (RuntimeException e) {
            response.dropped();
            listener.failed(place.api, e);
            return;
        }
        response.written();
        listener.answered(place, bytes);
    }

    /**
     * Writes a response and returns its size. If it throws, nothing is sent. Other classes may call it only for a
     * request that is not in the queue, and only while the queue is empty.
     */
    int write(CallLayout layout, int version, int correlationId, KafkaResponse response) {
        boolean delivery = layout.key == KafkaApi.FETCH.key;
        ByteBuf buffer = output.begin();
        int start = buffer.writerIndex();
        try {
            buffer.writeInt(0).writeInt(correlationId);
            // A client reads this header before it knows the broker's versions, so it never has tags.
            if (layout.key != KafkaApi.API_VERSIONS.key && layout.isFlexible(version)) {
                buffer.writeByte(0);
            }
            int bodyAt = buffer.writerIndex();
            ResponseWriter out = new ResponseWriter(
                    buffer, layout, version, delivery ? Integer.MAX_VALUE : RequestCosts.MAX_RESPONSE_BYTES);
            response.write(out);
            out.finish();
            retries.answered(layout.key, out.isRefusal() ? buffer.slice(bodyAt, buffer.writerIndex() - bodyAt) : null);
        } catch (RuntimeException e) {
            buffer.writerIndex(start).capacity(start);
            throw e;
        }
        int bytes = buffer.writerIndex() - start + response.insertInto(output);
        buffer.setInt(start, bytes - Integer.BYTES);
        output.end(delivery);
        responseCount++;
        return bytes;
    }

    /** Drops all open requests. No further response is written. */
    void close() {
        closed = true;
        while (!open.isEmpty()) {
            drop(open.removeFirst());
        }
    }

    private static void drop(Place place) {
        if (place.outcome != null && place.outcome.succeeded()) {
            place.outcome.result().dropped();
        }
    }
}
