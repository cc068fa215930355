package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Nack;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** An event loop that has ended refuses tasks. Nothing may wait for such a task. */
@VertxTest
final class EndedLoopIT {
    @Test
    void aRequestToAnAddressFails(Vertx vertx) throws Exception {
        Vertx closed = Vertx.vertx();
        CallerContext ended = CallerContext.of(closed);
        closed.close().await(60, TimeUnit.SECONDS);
        try (FakeServer server = new FakeServer(vertx)) {
            VertxConsumer consumer = VertxSluice.connectAsync(
                            vertx, server.options().build())
                    .compose(client -> client.consumer("g/q"))
                    .await(60, TimeUnit.SECONDS);
            CompletableFuture<Throwable> reported = new CompletableFuture<>();
            new QueueToAddress(CallerContext.of(vertx), ended, consumer, "orders", AddressOptions.DEFAULT)
                    .start()
                    .exceptionHandler(reported::complete);
            server.lastPeer().deliver(1, 1, List.of(Message.of("order")));
            assertThat(reported.get(60, TimeUnit.SECONDS)).hasMessageContaining("Vert.x was closed");
            server.await(Nack.class);
            consumer.close(0).await(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void closingAnAddressCompletes(Vertx vertx) throws Exception {
        try (FakeServer server = new FakeServer(vertx)) {
            Vertx own = Vertx.vertx();
            VertxClient client =
                    VertxSluice.connectAsync(own, server.options().build()).await(60, TimeUnit.SECONDS);
            DurableAddress to = client.addressToQueue("in", "g/q").await(60, TimeUnit.SECONDS);
            DurableAddress from = client.queueToAddress("g/q", "out").await(60, TimeUnit.SECONDS);
            own.close().await(60, TimeUnit.SECONDS);
            assertThat(List.of(to.close(), from.close(), client.close())).allMatch(closed -> closed.succeeded());
        }
    }
}
