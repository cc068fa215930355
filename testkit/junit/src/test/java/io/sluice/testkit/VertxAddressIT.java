package io.sluice.testkit;

import static io.sluice.testkit.VertxRig.await;
import static io.sluice.testkit.VertxRig.failure;
import static io.sluice.testkit.VertxRig.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.AddressOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.DurableAddress;
import io.sluice.client.PublisherOptions;
import io.sluice.client.VertxConsumer;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(SluiceExtension.class)
final class VertxAddressIT {
    private VertxRig rig;
    private EventBus bus;

    @BeforeEach
    void connect(Tenant tenant) throws Exception {
        rig = new VertxRig(tenant);
        bus = rig.vertx.eventBus();
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    @Test
    void bodyKeyAndHeadersTravelFromAddressToAddress() throws Exception {
        await(rig.client.addressToQueue("first", "g/in"));
        DeliveryOptions options =
                new DeliveryOptions().addHeader("region", "eu").addHeader(DurableAddress.KEY, "k");
        assertThat(await(bus.<JsonObject>request("first", JsonObject.of("id", 1), options))
                        .body()
                        .getLong("sequence"))
                .isOne();
        BlockingQueue<io.vertx.core.eventbus.Message<Object>> got = new LinkedBlockingQueue<>();
        bus.consumer("second", got::add);
        DurableAddress second = await(rig.client.queueToAddress("g/in", "second"));
        var message = next(got);
        assertThat(message.body()).isEqualTo(JsonObject.of("id", 1));
        assertThat(List.of("region", DurableAddress.KEY, DurableAddress.DELIVERY_COUNT))
                .map(message.headers()::get)
                .containsExactly("eu", "k", "1");
        message.reply(null);
        await(second.close());
        assertThat(rig.rest("g/in", 0)).isEmpty();
    }

    @Test
    void aRefusalReachesTheSenderOrTheExceptionHandler() throws Exception {
        await(rig.client.addressToQueue("lost", "g/missing"));
        assertThat(((ReplyException) failure(bus.request("lost", "text"))).failureCode())
                .isEqualTo(ErrorCode.NOT_FOUND.wire());
        assertThat(failure(bus.request("lost", java.time.Duration.ZERO)))
                .hasMessageContaining("BAD_FRAME: a body of java.time.Duration");
        bus.send("lost", "text");
        assertThat(next(rig.reported)).hasMessageContaining("NOT_FOUND: 1 message(s) to the address lost");
    }

    @Test
    void whatAVerticleSendsWhileItStopsIsStoredInOrder() throws Exception {
        AddressOptions narrow = AddressOptions.DEFAULT.withPublisher(PublisherOptions.DEFAULT.withWindow(200, 1 << 20));
        String id = await(rig.vertx.deployVerticle(new VerticleBase() {
            @Override
            public Future<?> start() {
                return rig.connect().compose(client -> client.addressToQueue("last", "g/in", narrow));
            }

            @Override
            public Future<?> stop() {
                VertxRig.numbers(0, 2_000).forEach(text -> bus.send("last", text));
                return Future.succeededFuture();
            }
        }));
        await(rig.vertx.undeploy(id));
        assertThat(rig.texts("g/in", 2_000)).isEqualTo(VertxRig.numbers(0, 2_000));
        assertThat(((ReplyException) failure(bus.request("last", "late"))).failureType())
                .isEqualTo(ReplyFailure.NO_HANDLERS);
    }

    @Test
    void aReplyThatComesWhileItsVerticleIsUndeployedAcks() throws Exception {
        rig.publish("g/in", List.of("0"));
        BlockingQueue<io.vertx.core.eventbus.Message<Object>> got = new LinkedBlockingQueue<>();
        bus.consumer("slow", got::add);
        Promise<Void> closing = Promise.promise();
        String id = await(rig.vertx.deployVerticle(context -> {
            // Undeploying ends this handler together with all else that the verticle has.
            bus.consumer("sign", any -> {}).endHandler(end -> context.runOnContext(closing::complete));
            return rig.client.queueToAddress("g/in", "slow");
        }));
        var inHand = next(got);
        Future<Void> undeployed = rig.vertx.undeploy(id);
        await(closing.future());
        inHand.reply(null);
        await(undeployed);
        assertThat(rig.rest("g/in", 0)).isEmpty();
    }

    @Test
    void messagesWaitInOrderForAHandlerThatComesLate() throws Exception {
        rig.publish("g/in", VertxRig.numbers(0, 3));
        BlockingQueue<String> attempts = attempts();
        await(rig.client.queueToAddress("g/in", "late"));
        // Five within the first moment, and two after a rest each.
        for (int i = 0; i < 7; i++) {
            assertThat(next(attempts)).isEqualTo("late");
        }
        BlockingQueue<String> got = replyAt("late");
        assertThat(List.of(next(got), next(got), next(got))).containsExactly("0", "1", "2");
        assertThat(rig.reported).isEmpty();
    }

    @Test
    void anAddressWithoutAHandlerLeavesItsMessagesToOthersWithoutAFailure() throws Exception {
        rig.publish("g/in", VertxRig.numbers(0, 3));
        BlockingQueue<String> attempts = attempts();
        await(rig.client.queueToAddress("g/in", "nobody"));
        next(attempts);
        assertThat(rig.texts("g/in", 3)).containsExactlyInAnyOrder("0", "1", "2");
        assertThat(rig.rest("g/out", 0)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"consumerMode\": \"single\"}",
                "{\"consumerMode\": \"single\", \"form\": \"topic\", \"defaultSubscription\": \"all\"}"
            })
    void anAddressWithoutAHandlerGivesUpItsPlaceAndComesBack(String options) throws Exception {
        rig.tenant.createQueue("g/one", options);
        await(rig.client.queueToAddress("g/one", "late"));
        rig.publish("g/one", VertxRig.numbers(0, 3));
        assertThat(rig.texts("g/one", 3)).containsExactlyInAnyOrder("0", "1", "2");

        BlockingQueue<String> got = replyAt("late");
        rig.publish("g/one", List.of("3"));
        assertThat(next(got)).isEqualTo("3");
        assertThat(rig.reported).isEmpty();
    }

    @Test
    void anAddressThatLostAnExclusivePlaceSaysSoAndWaitsForIt() throws Exception {
        rig.tenant.createQueue("g/one", "{\"consumerMode\": \"exclusive\"}");
        BlockingQueue<Throwable> told = new LinkedBlockingQueue<>();
        await(rig.client.queueToAddress("g/one", "late")).exceptionHandler(told::add);
        rig.publish("g/one", List.of("0"));
        VertxConsumer other = takePlace("g/one", ConsumerOptions.DEFAULT);
        BlockingQueue<String> got = replyAt("late");
        assertThat(next(told)).hasMessageContainingAll("ALREADY_EXISTS", "g/one waits for its place", "exclusive");
        // Long enough for the address to be refused again, as a rule.
        await(rig.vertx.timer(400));
        await(other.close());
        assertThat(next(got)).isEqualTo("0");
        assertThat(told).isEmpty();
        assertThat(rig.reported).isEmpty();
    }

    @Test
    void anAddressWhoseSubscriptionGotAnotherFilterEnds(LocalCluster cluster) throws Exception {
        String topic = "{\"form\": \"topic\", \"consumerMode\": \"exclusive\", \"subscriptions\": {\"%s\": \"%s\"}}";
        rig.tenant.createQueue("g/news", topic.formatted("some", "a.*"));
        ConsumerOptions some = ConsumerOptions.DEFAULT.withSubscription("some").withFilter("a.*");
        await(rig.client.queueToAddress("g/news", "late", AddressOptions.DEFAULT.withConsumer(some)));
        rig.publish("g/news", List.of(Message.of("0").withKey("a.0")));
        takePlace("g/news", some);
        // On the only event loop, so that the address does not subscribe between these steps.
        Promise<Void> changed = Promise.promise();
        rig.vertx.runOnContext(now -> {
            try {
                rig.tenant.createQueue("g/news", topic.formatted("other", "#"));
                cluster.node(0)
                        .admin(
                                "DELETE",
                                "/v1/tenants/" + rig.tenant.name() + "/groups/g/queues/news/subscriptions/some",
                                "");
                rig.tenant.createQueue("g/news", topic.formatted("some", "a.#"));
                changed.complete();
            } catch (IOException e) {
                changed.fail(e);
            }
        });
        await(changed.future());
        assertThat(next(rig.reported)).hasMessageStartingWith("ALREADY_EXISTS: subscription some has");
    }

    @Test
    void anAddressWithoutAHandlerKeepsASubscriptionThatWouldEndWithIt() throws Exception {
        rig.tenant.createQueue("g/news", "{\"form\": \"topic\"}");
        BlockingQueue<String> attempts = attempts();
        await(rig.client.queueToAddress("g/news", "late"));
        rig.publish("g/news", List.of("0"));
        // Five within the first moment, and one after a rest.
        for (int i = 0; i < 6; i++) {
            next(attempts);
        }
        assertThat(next(replyAt("late"))).isEqualTo("0");
    }

    /** Subscribes as soon as the exclusive place is free. */
    private VertxConsumer takePlace(String queue, ConsumerOptions options) throws Exception {
        VertxConsumer other = Eventually.gets(() -> await(rig.client.consumer(queue, options)));
        return other.exceptionHandler(endsWithItsSubscription -> {});
    }

    /** The addresses of what is sent on the event bus from now on. */
    private BlockingQueue<String> attempts() {
        BlockingQueue<String> attempts = new LinkedBlockingQueue<>();
        bus.addOutboundInterceptor(sending -> {
            attempts.add(sending.message().address());
            sending.next();
        });
        return attempts;
    }

    private BlockingQueue<String> replyAt(String address) {
        BlockingQueue<String> got = new LinkedBlockingQueue<>();
        bus.consumer(address, message -> {
            got.add(message.body().toString());
            message.reply(null);
        });
        return got;
    }

    @Test
    void withOrderByKeyNothingOvertakesAMessageThatFailedOrTimedOut() throws Exception {
        rig.tenant.createQueue("g/keyed", "{\"orderByKey\": true}");
        rig.publish(
                "g/keyed",
                VertxRig.numbers(0, 3).stream()
                        .map(text -> VertxSluice.message(text).withKey("k"))
                        .toList());
        BlockingQueue<String> done = new LinkedBlockingQueue<>();
        Set<String> seen = new HashSet<>();
        bus.<String>consumer("keyed", message -> {
            if (!seen.add(message.body()) || message.body().equals("2")) {
                done.add(message.body());
                message.reply(null);
            } else if (message.body().equals("0")) {
                message.fail(1, "not yet");
            }
        });
        await(rig.client.queueToAddress("g/keyed", "keyed", AddressOptions.DEFAULT.withTimeoutMs(200)));
        // On a slow machine a reply may be too late, and its message comes once more.
        List<String> order = new ArrayList<>();
        while (!order.contains("2")) {
            order.add(next(done));
        }
        assertThat(order).isSorted().contains("0", "1");
    }

    @Test
    void aFailureATimeoutAndABrokenBodyFailTheirMessages() throws Exception {
        rig.publish("g/in", List.of("fail", "silent", Message.of("{").withHeader("content-type", "application/json")));
        bus.consumer("picky", message -> {
            if (message.body().equals("fail")) {
                message.fail(1, "no");
            }
        });
        await(rig.client.queueToAddress("g/in", "picky", AddressOptions.DEFAULT.withTimeoutMs(100)));
        assertThat(rig.texts("g/out", 3)).containsExactly("fail", "silent", "{");
        assertThat(List.of(next(rig.reported), next(rig.reported))).hasOnlyElementsOfType(ReplyException.class);
        assertThat(next(rig.reported)).isInstanceOf(io.vertx.core.json.DecodeException.class);
    }

    @Test
    void theReplyOfAnAddressAnswersARequest() throws Exception {
        bus.consumer("echo", message -> message.reply("re: " + message.body()));
        await(rig.client.queueToAddress("g/in", "echo"));
        assertThat(await(rig.client.publisher("g/in").compose(asking -> asking.request("hello", 60_000)))
                        .body())
                .isEqualTo("re: hello");
    }
}
