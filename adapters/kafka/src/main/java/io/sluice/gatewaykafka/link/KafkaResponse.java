package io.sluice.gatewaykafka.link;

import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gatewaykafka.wire.ResponseWriter;

/** The body of a response. It is written or dropped once, on the client's event loop. */
@FunctionalInterface
public interface KafkaResponse {
    /** Nothing is sent, as for a Produce with {@code acks=0}. */
    KafkaResponse NONE = out -> {};

    /** Writes the body. It is called as soon as the responses to all earlier requests of the connection are written. */
    void write(ResponseWriter out);

    /** After {@link #write}: passes on what it has left out of the buffer. Returns the size of that. */
    default int insertInto(FrameOutput output) {
        return 0;
    }

    /** The client's output is charged for it now. */
    default void written() {}

    /** The connection has ended before that, or the response could not be written. */
    default void dropped() {}
}
