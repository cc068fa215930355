package io.sluice.gatewaykafka.link;

import io.sluice.gatewaykafka.wire.AnswerWriter;

/** The body of an answer. It is written or dropped once, on the client's event loop. */
@FunctionalInterface
public interface KafkaAnswer {
    /** Nothing is sent, as for a Produce with {@code acks=0}. */
    KafkaAnswer NONE = out -> {};

    /** Called as soon as all earlier requests of the connection are answered. */
    void write(AnswerWriter out);

    /** The client's output is charged for it now. */
    default void written() {}

    /** The connection has ended before that. */
    default void dropped() {}
}
