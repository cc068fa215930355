package io.sluice.testkit;

import static io.sluice.testkit.VertxRig.await;
import static io.sluice.testkit.VertxRig.failure;
import static io.sluice.testkit.VertxRig.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.PublisherOptions;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceException;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxConsumer;
import io.sluice.client.VertxDelivery;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@ExtendWith(SluiceExtension.class)
final class VertxClientIT {
    private VertxRig rig;
    private Vertx vertx;

    @BeforeEach
    void connect(Tenant tenant) throws Exception {
        rig = new VertxRig(tenant);
        vertx = rig.vertx;
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    private String deploy(ThreadingModel model, Deployable verticle) throws Exception {
        return await(vertx.deployVerticle(verticle, new DeploymentOptions().setThreadingModel(model)));
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENT_LOOP", "WORKER", "VIRTUAL_THREAD"})
    void futuresAndHandlersRunInOrderOnTheVerticlesContext(ThreadingModel model) throws Exception {
        List<String> confirmed = new CopyOnWriteArrayList<>();
        BlockingQueue<String> acked = new LinkedBlockingQueue<>();
        String id = deploy(model, context -> {
            Runnable check = () -> {
                assertThat(VertxRuntime.rootOf(Vertx.currentContext())).isSameAs(context);
                assertThat(Context.isOnEventLoopThread()).isEqualTo(model == ThreadingModel.EVENT_LOOP);
            };
            return rig.connect()
                    .compose(client -> client.<String>publisher("g/in", PublisherOptions.DEFAULT.withWindow(8, 1024))
                            .compose(publisher -> Future.all(VertxRig.numbers(0, 100).stream()
                                    .map(text -> publisher.write(text).onSuccess(done -> {
                                        check.run();
                                        confirmed.add(text);
                                    }))
                                    .toList()))
                            .compose(all -> client.consumer("g/in"))
                            .onSuccess(consumer -> consumer.handler(message -> {
                                check.run();
                                if (model == ThreadingModel.VIRTUAL_THREAD) {
                                    vertx.timer(1).await();
                                }
                                message.ack().onSuccess(applied -> {
                                    check.run();
                                    acked.add(message.bodyAsString());
                                });
                            })));
        });
        for (String text : VertxRig.numbers(0, 100)) {
            assertThat(next(acked)).isEqualTo(text);
        }
        await(vertx.undeploy(id));
        assertThat(confirmed).isEqualTo(VertxRig.numbers(0, 100));
        assertThat(rig.reported).isEmpty();
    }

    @Test
    void theBlockingClientWorksWhereBlockingIsAllowed() throws Exception {
        ClientOptions options = rig.tenant.options().build();
        String id = deploy(ThreadingModel.WORKER, context -> {
            VertxSluice.connect(vertx, options)
                    .publisher("g")
                    .publish("in", Message.of("0"), (number, rejection) -> {});
            return Future.succeededFuture();
        });
        await(vertx.undeploy(id));
        deploy(ThreadingModel.EVENT_LOOP, context -> {
            assertThatThrownBy(() -> VertxSluice.connect(vertx, options)).hasMessageContaining("call connectAsync");
            return vertx.executeBlocking(() -> VertxSluice.connect(vertx, options)
                    .publisher("g")
                    .publish("in", Message.of("1"))
                    .get());
        });
        assertThat(rig.texts("g/in", 2)).containsExactly("0", "1");
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENT_LOOP", "WORKER"})
    void undeployingFinishesTheMessageInHandAndReturnsTheOthersWithoutAFailure(ThreadingModel model) throws Exception {
        rig.publish("g/in", VertxRig.numbers(0, 5));
        Promise<Void> begun = Promise.promise();
        Promise<Void> mayFinish = Promise.promise();
        String id = deploy(
                model,
                context -> rig.client
                        .<String>publisher("g/out")
                        .compose(out -> rig.client
                                .consumer("g/in")
                                .onSuccess(in -> in.setCloseWaitMs(600_000).process(message -> {
                                    begun.tryComplete();
                                    return mayFinish
                                            .future()
                                            .compose(now -> out.write("done " + message.bodyAsString()));
                                }))));
        await(begun.future());
        Future<Void> undeployed = vertx.undeploy(id);
        // They come back when the consumer has stopped. The shared client stays open.
        assertThat(rig.texts("g/in", 4)).isEqualTo(VertxRig.numbers(1, 5));
        assertThat(undeployed.isComplete()).isFalse();
        mayFinish.complete();
        await(undeployed);
        assertThat(rig.rest("g/out", 1)).containsExactly("done 0");
        assertThat(rig.rest("g/in", 0)).isEmpty();
    }

    @Test
    void undeployingEndsAConnectThatIsUnderWay() throws Exception {
        Promise<Void> accepted = Promise.promise();
        Promise<Void> closed = Promise.promise();
        int port = await(vertx.createNetServer()
                        .connectHandler(socket -> {
                            socket.closeHandler(closed::tryComplete);
                            accepted.tryComplete();
                        })
                        .listen(0, "127.0.0.1"))
                .actualPort();
        Promise<VertxClient> connected = Promise.promise();
        String id = deploy(ThreadingModel.EVENT_LOOP, context -> {
            ClientOptions silent = rig.tenant
                    .options()
                    .seeds("127.0.0.1:" + port)
                    .connectTimeoutMs(600_000)
                    .build();
            VertxSluice.connectAsync(vertx, silent).onComplete(connected);
            return Future.succeededFuture();
        });
        await(accepted.future());
        await(vertx.undeploy(id));
        await(closed.future());
        assertThat(failure(connected.future())).hasMessageContaining("closed");
    }

    @Test
    void closingVertxWaitsForConfirms() throws Exception {
        Vertx other = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        VertxPublisher<String> publisher =
                await(VertxSluice.connectAsync(other, rig.tenant.options().build())
                        .compose(client -> client.publisher("g/in", PublisherOptions.DEFAULT.withWindow(10, 1024))));
        List<Future<Void>> writes =
                VertxRig.numbers(0, 100).stream().map(publisher::write).toList();
        await(other.close());
        assertThat(writes).allMatch(Future::succeeded);
    }

    @Test
    void aStreamDeliversOnlyWhatWasFetchedAndEndsWithItsQueue(LocalCluster cluster) throws Exception {
        rig.publish("g/in", VertxRig.numbers(0, 10));
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        VertxConsumer consumer = await(rig.client.consumer("g/in"));
        consumer.pause().exceptionHandler(events::add).endHandler(end -> events.add("end"));
        consumer.handler(message -> events.add(message.bodyAsString())).fetch(2);
        assertThat(List.of(next(events), next(events))).containsExactly("0", "1");
        cluster.node(0).admin("DELETE", "/v1/tenants/" + rig.tenant.name() + "/groups/g/queues/in", "");
        assertThat(next(events)).isInstanceOf(SluiceException.class);
        assertThat(next(events)).isEqualTo("end");
    }

    @Test
    void aHandlerThatThrowsFailsOnlyItsMessage() throws Exception {
        rig.publish("g/in", List.of("no JSON", JsonObject.of("id", 1)));
        BlockingQueue<JsonObject> handled = new LinkedBlockingQueue<>();
        await(rig.client.consumer("g/in"))
                .process(message -> Future.succeededFuture(handled.add(message.bodyAsJsonObject())));
        assertThat(next(handled)).isEqualTo(JsonObject.of("id", 1));
        assertThat(next(rig.reported)).isInstanceOf(io.vertx.core.json.DecodeException.class);
        assertThat(rig.texts("g/out", 1)).containsExactly("no JSON");
    }

    @Test
    void aWaitingMessageDoesNotOvertakeAReturnedOneOfItsKey() throws Exception {
        rig.tenant.createQueue("g/keyed", "{\"orderByKey\": true}");
        rig.publish(
                "g/keyed",
                VertxRig.numbers(0, 3).stream()
                        .map(text -> Message.of(text).withKey("k"))
                        .toList());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        AtomicBoolean first = new AtomicBoolean(true);
        await(rig.client.consumer("g/keyed")).process(message -> {
            seen.add(message.bodyAsString());
            return first.getAndSet(false) ? message.nack(true, 0) : message.ack();
        });
        assertThat(List.of(next(seen), next(seen), next(seen), next(seen))).containsExactly("0", "0", "1", "2");
    }

    @Test
    void concurrentWorkKeepsTheOrderOfEachKeyAndDoesNotHoldUpOthers() throws Exception {
        rig.tenant.createQueue("g/keyed", "{\"orderByKey\": true}");
        rig.publish(
                "g/keyed",
                Stream.of("a0", "a1", "a2", "a3", "b0")
                        .map(text -> Message.of(text).withKey(text.substring(0, 1)))
                        .toList());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Promise<Void> mayFinish = Promise.promise();
        AtomicBoolean first = new AtomicBoolean(true);
        await(rig.client.consumer("g/keyed")).process(8, message -> {
            String text = message.bodyAsString();
            seen.add(text);
            boolean fails = text.equals("a1") && first.getAndSet(false);
            return text.equals("a0") ? mayFinish.future() : fails ? message.nack(true, 0) : Future.succeededFuture();
        });
        assertThat(List.of(next(seen), next(seen))).containsExactly("a0", "b0");
        mayFinish.complete();
        assertThat(List.of(next(seen), next(seen), next(seen), next(seen))).containsExactly("a1", "a1", "a2", "a3");
    }

    @Test
    void closingReturnsTheMessagesThatWaitForTheirKey() throws Exception {
        rig.tenant.createQueue("g/keyed", "{\"orderByKey\": true}");
        rig.publish(
                "g/keyed",
                Stream.of("a0", "a1", "a2", "b0")
                        .map(text -> Message.of(text).withKey(text.substring(0, 1)))
                        .toList());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Promise<Void> mayFinish = Promise.promise();
        VertxConsumer consumer = await(rig.client.consumer("g/keyed")).process(8, message -> {
            seen.add(message.bodyAsString());
            return mayFinish.future();
        });
        assertThat(List.of(next(seen), next(seen))).containsExactly("a0", "b0");
        Future<Void> closed = consumer.close(600_000);
        mayFinish.complete();
        await(closed);
        assertThat(seen).isEmpty();
        assertThat(rig.texts("g/keyed", 2)).containsExactly("a1", "a2");
    }

    @Test
    void workThatAwaitsOnVirtualThreadsIsConcurrent() throws Exception {
        rig.publish("g/in", VertxRig.numbers(0, 3));
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Promise<Void> mayFinish = Promise.promise();
        deploy(
                ThreadingModel.VIRTUAL_THREAD,
                context -> rig.client
                        .consumer("g/in")
                        .onSuccess(in -> in.process(3, message -> {
                            seen.add(message.bodyAsString());
                            return Future.succeededFuture(mayFinish.future().await());
                        })));
        assertThat(List.of(next(seen), next(seen), next(seen))).containsExactly("0", "1", "2");
        mayFinish.complete();
    }

    @Test
    void workThatHangsBeyondItsTimeForAnAckStopsNoOtherKey() throws Exception {
        rig.tenant.createQueue(
                "g/keyed",
                "{\"orderByKey\": true, \"ackTimeoutMs\": 100, \"maxDeliveries\": 1, \"deadLetterQueue\": \"out\"}");
        rig.publish("g/keyed", Collections.nCopies(8, Message.of("a").withKey("a")));
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        await(rig.client.consumer("g/keyed", ConsumerOptions.DEFAULT.withPrefetch(2, 0)))
                .process(2, message -> {
                    seen.add(message.key());
                    return Promise.promise().future();
                });
        assertThat(rig.texts("g/out", 1)).containsExactly("a");
        rig.publish("g/keyed", List.of(Message.of("b").withKey("b")));
        assertThat(List.of(next(seen), next(seen))).containsExactly("a", "b");
        BlockingQueue<String> others = new LinkedBlockingQueue<>();
        await(rig.client.consumer("g/keyed")).process(message -> Future.succeededFuture(others.add(message.key())));
        for (int i = 0; i < 7; i++) {
            assertThat(next(others))
                    .as("a job that never started has not failed")
                    .isEqualTo("a");
        }
    }

    @Test
    void workThatOutlastsManyTimeoutsLeavesNoGapInItsKey() throws Exception {
        rig.tenant.createQueue(
                "g/keyed",
                "{\"orderByKey\": true, \"ackTimeoutMs\": 100, \"maxDeliveries\": 1000, \"redeliveryDelayMs\": 1,"
                        + " \"maxRedeliveryDelayMs\": 1}");
        rig.publish(
                "g/keyed",
                VertxRig.numbers(0, 4).stream()
                        .map(text -> Message.of(text).withKey("k"))
                        .toList());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        AtomicBoolean first = new AtomicBoolean(true);
        await(rig.client.consumer("g/keyed", ConsumerOptions.DEFAULT.withPrefetch(5, 0)))
                .process(2, message -> {
                    seen.add(message.bodyAsString());
                    return first.getAndSet(false) ? vertx.timer(1_000) : Future.succeededFuture();
                });
        assertThat(List.of(next(seen), next(seen), next(seen), next(seen), next(seen)))
                .containsExactly("0", "0", "1", "2", "3");
    }

    @Test
    void aPauseHoldsBackTheMessagesThatWaitForTheirKey() throws Exception {
        rig.tenant.createQueue("g/keyed", "{\"orderByKey\": true}");
        rig.publish(
                "g/keyed",
                Stream.of("a0", "a1", "b0")
                        .map(text -> Message.of(text).withKey(text.substring(0, 1)))
                        .toList());
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        Promise<Void> mayFinish = Promise.promise();
        VertxConsumer consumer = await(rig.client.consumer("g/keyed")).process(8, message -> {
            seen.add(message.bodyAsString());
            return mayFinish.future();
        });
        assertThat(List.of(next(seen), next(seen))).containsExactly("a0", "b0");
        consumer.pause();
        mayFinish.complete();
        await(vertx.timer(100));
        assertThat(seen).isEmpty();
        consumer.resume();
        assertThat(next(seen)).isEqualTo("a1");
    }

    @Test
    void aPausedConsumerGivesItsMessagesBackWithoutAFailureAndGoesOnLater() throws Exception {
        rig.tenant.createQueue(
                "g/timed", "{\"ackTimeoutMs\": 100, \"maxDeliveries\": 1, \"deadLetterQueue\": \"out\"}");
        rig.publish("g/timed", VertxRig.numbers(0, 100));
        BlockingQueue<VertxDelivery> dead = new LinkedBlockingQueue<>();
        await(rig.client.consumer("g/out")).handler(dead::add);
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        VertxConsumer consumer = await(rig.client.consumer("g/timed", ConsumerOptions.DEFAULT.withPrefetch(1, 0)));
        consumer.pause().process(message -> Future.succeededFuture(seen.add(message.bodyAsString())));
        assertThat(dead.poll(1, TimeUnit.SECONDS)).isNull();
        rig.tenant.createQueue("g/timed", "{\"ackTimeoutMs\": 60000}");
        ReceivedMessage first =
                rig.client.unwrap().receiver("g/timed").receive(1, 20_000).get(0);
        assertThat(first.body()).asString().isEqualTo("0");
        first.receipt().release().join();
        consumer.resume();
        for (String text : VertxRig.numbers(0, 100)) {
            assertThat(next(seen)).isEqualTo(text);
        }
    }

    @Test
    void aPipeWaitsForItsDestination() throws Exception {
        rig.publish("g/in", VertxRig.numbers(0, 50));
        VertxPublisher<VertxDelivery> out = await(rig.client.publisher("g/out"));
        VertxConsumer in = await(rig.client.consumer("g/in"));
        List<Boolean> wasFull = new CopyOnWriteArrayList<>();
        Future<Void> piped = in.pipeTo(out.setWriteQueueMaxSize(4), message -> {
            wasFull.add(out.writeQueueFull());
            return message;
        });
        assertThat(rig.texts("g/out", 50)).isEqualTo(VertxRig.numbers(0, 50));
        await(in.close(600_000));
        await(piped);
        assertThat(wasFull).containsOnly(false);
        assertThat(failure(out.write(rigMessage()))).hasMessageContaining("closed");
        assertThat(rig.rest("g/in", 0)).isEmpty();
    }

    private VertxDelivery rigMessage() throws Exception {
        rig.publish("g/out", List.of("any"));
        return rig.take("g/out", 1).get(0);
    }

    @Test
    void aPipeAcksNothingThatItsDestinationRefusedEvenWithAutoAck() throws Exception {
        rig.publish("g/in", List.of("0"));
        VertxPublisher<VertxDelivery> nowhere = await(rig.client.publisher("g/missing"));
        VertxConsumer in = await(rig.client.consumer("g/in", ConsumerOptions.DEFAULT.withAutoAck(true)));
        assertThat(failure(in.pipeTo(nowhere))).hasMessageContaining("NOT_FOUND");
        assertThat(rig.texts("g/out", 1)).containsExactly("0");
    }

    @Test
    void aWriterThatIgnoresBackPressureIsRefusedAtALimit() throws Exception {
        VertxPublisher<byte[]> publisher =
                await(rig.client.publisher("g/missing", PublisherOptions.DEFAULT.withWindow(1, 1)));
        byte[] body = new byte[512 << 10];
        Promise<Void> last = Promise.promise();
        // In one turn of the only event loop, so no outcome comes in between.
        vertx.runOnContext(now -> {
            publisher.write(new byte[1]);
            IntStream.range(0, 128).forEach(i -> publisher.write(body));
            publisher.write(new byte[1]).onComplete(last);
        });
        assertThat(failure(last.future())).hasMessageContaining("THROTTLED");
    }

    @Test
    void endFailsWithWhatItsWriterCannotKnowYet() throws Exception {
        for (Object refused : List.of(new Object(), new byte[32 << 20])) {
            VertxPublisher<Object> publisher = await(rig.client.publisher("g/in"));
            Promise<Void> ended = Promise.promise();
            Promise<Void> written = Promise.promise();
            // As a pipe does whose source ends with its last item.
            vertx.runOnContext(now -> {
                publisher.write(refused).onComplete(written);
                publisher.end().onComplete(ended);
            });
            assertThat(failure(ended.future())).isSameAs(failure(written.future()));
        }
        VertxPublisher<Object> told = await(rig.client.publisher("g/in"));
        await(told.write(new Object()).recover(known -> told.end()));
    }

    @Test
    void closeWaitsUntilARequestIsStored() throws Exception {
        VertxPublisher<String> asking = await(rig.client.publisher("g/in"));
        assertThat(failure(asking.request("no time", 0))).isInstanceOf(IllegalArgumentException.class);
        Promise<Void> closed = Promise.promise();
        vertx.runOnContext(now -> {
            asking.request("last", 600_000);
            asking.close().onComplete(closed);
        });
        await(closed.future());
        assertThat(failure(asking.request("late", 600_000))).hasMessageContaining("closed");
        assertThat(rig.rest("g/in", 1)).containsExactly("last");
    }

    @Test
    void bodiesKeepTheirTypes() throws Exception {
        List<Object> bodies =
                List.of(JsonObject.of("a", "ü"), JsonArray.of(1), "text", Buffer.buffer(new byte[] {-1}), 7);
        rig.publish("g/in", bodies);
        List<VertxDelivery> got = rig.take("g/in", bodies.size());
        assertThat(got).map(VertxDelivery::body).isEqualTo(bodies);
        assertThat(got.get(0).headers()).containsEntry("content-type", "application/json");
    }

    @Test
    void aRequestGetsItsReplyOrATimeout() throws Exception {
        VertxPublisher<JsonObject> asking = await(rig.client.publisher("g/in"));
        assertThat(failure(asking.request(JsonObject.of("n", 1), 200)))
                .isInstanceOfAny(TimeoutException.class, SluiceException.class);
        await(rig.client.consumer("g/in"))
                .process(request -> request.reply(request.bodyAsJsonObject().put("seen", true)));
        assertThat(await(asking.request(JsonObject.of("n", 2), 60_000)).body())
                .isEqualTo(JsonObject.of("n", 2, "seen", true));
    }

    @Test
    void mistakesFailOneFuture() throws Exception {
        assertThat(failure(VertxSluice.connectAsync(vertx, "nonsense"))).isInstanceOf(IllegalArgumentException.class);
        assertThat(failure(VertxSluice.connectAsync(
                        vertx, rig.tenant.options().key("wrong").build())))
                .hasMessageContaining("UNAUTHENTICATED");
        assertThat(failure(rig.client.consumer("g/missing")))
                .isInstanceOf(SluiceException.class)
                .hasMessageContaining("NOT_FOUND");
        assertThat(failure(rig.client.publisher("g"))).isInstanceOf(IllegalArgumentException.class);
        VertxPublisher<Object> publisher = await(rig.client.publisher("g/in"));
        assertThat(failure(publisher.write(new Object()))).hasMessageContaining("convert it to a JsonObject");
        await(publisher.write("fine"));
        await(rig.client.close());
        await(rig.client.close());
        assertThat(failure(rig.client.consumer("g/in"))).hasMessageContaining("closed");
    }
}
