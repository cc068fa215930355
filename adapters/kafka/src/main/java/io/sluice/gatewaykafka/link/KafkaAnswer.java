package io.sluice.gatewaykafka.link;

import io.sluice.gatewaykafka.wire.KafkaWriter;

/** The body of an answer. Either of its methods is called once, on the client's event loop. */
@FunctionalInterface
public interface KafkaAnswer {
    /** Nothing is sent, as for a Produce with {@code acks=0}. */
    KafkaAnswer NONE = out -> {};

    /** Called as soon as all earlier requests of the connection are answered. */
    void write(KafkaWriter out);

    /** The connection has ended before that. */
    default void dropped() {}
}
