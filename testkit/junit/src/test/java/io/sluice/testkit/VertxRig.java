package io.sluice.testkit;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxConsumer;
import io.sluice.client.VertxDelivery;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** A Vert.x, a tenant with the queues {@code g/in} and {@code g/out}, and a client outside any verticle. */
final class VertxRig implements AutoCloseable {
    final Vertx vertx;
    final BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();
    final Tenant tenant;
    final VertxClient client;

    /** A single failure makes a message of {@code g/in} a dead letter in {@code g/out}. */
    VertxRig(Tenant tenant) throws Exception {
        this(tenant, Vertx.builder());
    }

    VertxRig(Tenant tenant, VertxBuilder builder) throws Exception {
        vertx = builder.with(new VertxOptions().setEventLoopPoolSize(1)).build();
        this.tenant = tenant;
        vertx.exceptionHandler(reported::add);
        tenant.createQueue("g/out");
        tenant.createQueue("g/in", "{\"maxDeliveries\": 1, \"deadLetterQueue\": \"out\"}");
        client = await(connect());
    }

    Future<VertxClient> connect() {
        return VertxSluice.connectAsync(vertx, tenant.options().build());
    }

    static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    static Throwable failure(Future<?> future) throws Exception {
        return Objects.requireNonNull(
                await(future.transform(result -> Future.succeededFuture(result.cause()))), "a failure");
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(60, TimeUnit.SECONDS), "nothing came");
    }

    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    void publish(String queue, List<?> bodies) throws Exception {
        VertxPublisher<Object> publisher = await(client.publisher(queue));
        await(Future.all(bodies.stream().map(publisher::write).toList()));
        await(publisher.close());
    }

    /** Receives and acks so many messages. */
    List<VertxDelivery> take(String queue, int count) throws Exception {
        BlockingQueue<VertxDelivery> got = new LinkedBlockingQueue<>();
        VertxConsumer consumer = await(client.consumer(queue, ConsumerOptions.DEFAULT.withAutoAck(true)));
        consumer.pause().handler(got::add).fetch(count);
        List<VertxDelivery> all = new ArrayList<>();
        while (all.size() < count) {
            all.add(next(got));
        }
        await(consumer.close());
        return all;
    }

    List<String> texts(String queue, int count) throws Exception {
        return take(queue, count).stream().map(VertxDelivery::bodyAsString).toList();
    }

    /** What the queue still has, read up to a message that is published now. */
    List<String> rest(String queue, int expectedCount) throws Exception {
        publish(queue, List.of("end"));
        List<String> texts = new ArrayList<>(texts(queue, expectedCount + 1));
        texts.remove("end");
        return texts;
    }

    @Override
    public void close() throws TimeoutException {
        vertx.close().await(60, TimeUnit.SECONDS);
    }
}
