package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.Subscribe;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A tenant over its rate of operations. */
@VertxTest
class ThrottledIT {
    private static final int REFUSALS = 3;

    private FakeServer server;
    private SluiceClient client;
    private final AtomicInteger refused = new AtomicInteger();

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new FakeServer(vertx);
        client = SluiceClient.connect(server.options().build());
        server.script = this::refuse;
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private boolean refuse(FakeServer.Peer peer, Frame frame) {
        int requestId = frame instanceof OpenProducer open
                ? open.requestId()
                : frame instanceof Subscribe subscribe ? subscribe.requestId() : 0;
        if (requestId == 0 || refused.incrementAndGet() > REFUSALS) {
            return false;
        }
        peer.send(new Failure(requestId, ErrorCode.THROTTLED, "too many operations", 20));
        return true;
    }

    @Test
    void publisherThatIsThrottledWaitsAndOpens() throws Exception {
        client.publisher("orders").publish("created", Message.of("m")).get(60, TimeUnit.SECONDS);
        assertThat(refused).hasValue(REFUSALS + 1);
        assertThat(server.stored).containsExactly("m");
    }

    @Test
    void consumerThatIsThrottledWaitsAndSubscribes() {
        Consumer consumer = client.consumer("orders/created", ConsumerOptions.DEFAULT, delivery -> {});
        assertThat(refused).hasValue(REFUSALS + 1);
        assertThat(consumer.ended()).isNotDone();
    }
}
