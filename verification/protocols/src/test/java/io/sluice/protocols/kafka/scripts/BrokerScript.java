package io.sluice.protocols.kafka.scripts;

import java.io.IOException;

/** Acts on one broker, and notes what clients see. Nothing in the notes may depend on timing or on generated ids. */
interface BrokerScript extends AutoCloseable {
    void beforeRestart() throws Exception;

    void afterRestart() throws Exception;

    @Override
    default void close() throws IOException {}
}
