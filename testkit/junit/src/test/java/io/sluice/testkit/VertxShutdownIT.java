package io.sluice.testkit;

import static io.sluice.testkit.VertxRig.await;
import static io.sluice.testkit.VertxRig.failure;
import static io.sluice.testkit.VertxRig.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientState;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxConsumer;
import io.sluice.client.VertxDelivery;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.sluice.protocol.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Closing a Vert.x whose client was connected outside verticles. */
@ExtendWith(SluiceExtension.class)
final class VertxShutdownIT {
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    private final BlockingQueue<ClientState> states = new LinkedBlockingQueue<>();
    private VertxRig rig;
    private VertxClient client;

    @BeforeEach
    void connect(Tenant tenant) throws Exception {
        rig = new VertxRig(tenant);
        client = await(VertxSluice.connectAsync(vertx, tenant.options().build()));
    }

    @AfterEach
    void close() throws Exception {
        await(vertx.close());
        rig.close();
    }

    /** Returns the outcome of the verticle's {@code stop}. */
    private Future<?> onStop(Supplier<Future<?>> step) throws Exception {
        Promise<Object> stopped = Promise.promise();
        await(vertx.deployVerticle(new VerticleBase() {
            @Override
            public Future<?> stop() {
                return vertx.timer(20)
                        .compose(later -> step.get())
                        .andThen(done -> stopped.complete(null, done.cause()));
            }
        }));
        return stopped.future();
    }

    @Test
    void verticlesPublishInStopAndThenTheClientsClose() throws Exception {
        ClientListener listener = new ClientListener() {
            @Override
            public void onStateChange(ClientState state) {
                states.add(state);
            }
        };
        SluiceClient blocking = VertxSluice.connect(
                vertx, rig.tenant.options().listener(listener).build());
        VertxPublisher<String> early = await(client.publisher("g/in"));
        await(client.addressToQueue("last", "g/in"));
        Future<?> stopped = onStop(() -> early.write("0")
                .compose(stored -> client.<String>publisher("g/in"))
                .compose(late -> late.write("1"))
                .compose(stored -> vertx.eventBus().request("last", "2"))
                .compose(stored -> vertx.executeBlocking(() ->
                        blocking.publisher("g").publish("in", Message.of("3")).get()))
                .onSuccess(stored -> early.write("4")));
        await(vertx.close());
        await(stopped);
        assertThat(rig.rest("g/in", 5)).isEqualTo(VertxRig.numbers(0, 5));
        assertThat(List.of(next(states), next(states))).containsExactly(ClientState.CONNECTED, ClientState.CLOSED);
    }

    @Test
    void aStopThatFailsStillLetsTheClientWaitForItsConfirms() throws Exception {
        VertxPublisher<String> publisher = await(client.publisher("g/in"));
        onStop(() -> {
            VertxRig.numbers(0, 100).forEach(publisher::write);
            return Future.failedFuture("a fault that the test wants");
        });
        await(vertx.close());
        assertThat(rig.rest("g/in", 100)).isEqualTo(VertxRig.numbers(0, 100));
    }

    @Test
    void aConsumerOfMainHasEndedWhenVerticlesStopAndItsMessageHasNotFailed() throws Exception {
        rig.publish("g/in", List.of("0"));
        BlockingQueue<VertxDelivery> got = new LinkedBlockingQueue<>();
        Promise<Void> ended = Promise.promise();
        await(client.consumer("g/in"))
                .setCloseWaitMs(10)
                .endHandler(ended::complete)
                .handler(got::add);
        next(got);
        Future<?> stopped = onStop(() -> require(ended.future().isComplete()));
        await(vertx.close());
        await(stopped);
        assertThat(rig.rest("g/in", 1)).containsExactly("0");
    }

    private static Future<?> require(boolean ended) {
        return ended ? Future.succeededFuture() : Future.failedFuture("a consumer has not ended");
    }

    @Test
    void aVerticlesConsumerTakesNoMessageWhileItStops() throws Exception {
        Promise<Void> ended = Promise.promise();
        await(vertx.deployVerticle(new VerticleBase() {
            @Override
            public Future<VertxConsumer> start() {
                return client.consumer("g/in")
                        .map(consumer -> consumer.endHandler(ended::complete)
                                .process(message -> Future.failedFuture("its database is closed")));
            }

            @Override
            public Future<?> stop() {
                return ended.future().isComplete()
                        ? client.publisher("g/in").compose(publisher -> publisher.write("healthy"))
                        : require(false);
            }
        }));
        await(vertx.close());
        rig.publish("g/in", List.of("next"));
        assertThat(rig.texts("g/in", 1)).containsExactly("healthy");
    }

    @Test
    void blockingConsumersHaveEndedWhenVerticlesStop() throws Exception {
        SluiceClient blocking = VertxSluice.connect(vertx, rig.tenant.options().build());
        Consumer own = blocking.consumer("g/in", ConsumerOptions.DEFAULT, message -> {});
        Consumer unwrapped = client.unwrap().consumer("g/in", ConsumerOptions.DEFAULT, message -> {});
        Future<?> stopped =
                onStop(() -> require(own.ended().isDone() && unwrapped.ended().isDone()));
        await(vertx.close());
        await(stopped);
    }

    @Test
    void noConsumerOpensWhileVerticlesStop() throws Exception {
        Future<?> opened = onStop(() -> client.consumer("g/in"));
        Future<?> blocking = onStop(() ->
                vertx.executeBlocking(() -> client.unwrap().consumer("g/in", ConsumerOptions.DEFAULT, message -> {})));
        await(vertx.close());
        assertThat(List.of(failure(opened), failure(blocking))).hasOnlyElementsOfType(SluiceException.class);
    }

    @Test
    void aStopThatWaitsForTheClientEndsWhenTheClientIsClosedAtTheLimit() throws Exception {
        VertxPublisher<String> publisher = await(client.publisher("g/in"));
        Future<?> stopped = onStop(() -> publisher.request("nobody answers", 3_600_000));
        await(vertx.close());
        assertThat(failure(stopped)).isInstanceOf(SluiceException.class);
    }

    @Test
    void verticlesFinishTheMessageInHandBeforeTheyStop() throws Exception {
        rig.publish("g/in", VertxRig.numbers(0, 2));
        BlockingQueue<io.vertx.core.eventbus.Message<Object>> got = new LinkedBlockingQueue<>();
        vertx.eventBus().consumer("slow", got::add);
        Future<?> stopped = onStop(Future::succeededFuture);
        await(client.queueToAddress("g/in", "slow"));
        var inHand = next(got);
        Future<Void> closed = vertx.close();
        assertThat(rig.texts("g/in", 1)).containsExactly("1");
        assertThat(stopped.isComplete()).isFalse();
        inHand.reply(null);
        await(closed);
        await(stopped);
        assertThat(rig.rest("g/in", 0)).isEmpty();
    }
}
