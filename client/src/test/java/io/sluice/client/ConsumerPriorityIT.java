package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.frame.Features;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import org.junit.jupiter.api.Test;

/** A consumer's priority with a server that is too old for it. */
@VertxTest
class ConsumerPriorityIT {
    @Test
    void anOlderServerDoesNotIgnoreAPriority(Vertx vertx) throws Exception {
        try (FakeServer server = new FakeServer(vertx)) {
            server.features = Features.inVersion(6);
            try (SluiceClient client = SluiceClient.connect(server.options().build())) {
                ConsumerOptions ranked = ConsumerOptions.DEFAULT.withPriority(1);
                assertThatThrownBy(() -> client.consumer("g/q", ranked, Delivery::ack))
                        .isInstanceOf(SluiceException.class)
                        .hasMessageContaining("does not know the options");
            }
        }
    }
}
