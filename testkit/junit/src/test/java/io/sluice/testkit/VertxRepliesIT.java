package io.sluice.testkit;

import static io.sluice.testkit.VertxRig.await;
import static io.sluice.testkit.VertxRig.failure;
import static io.sluice.testkit.VertxRig.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.AddressOptions;
import io.sluice.client.DurableAddress;
import io.sluice.client.Publisher;
import io.sluice.client.ReplyMessage;
import io.sluice.client.VertxDelivery;
import io.sluice.client.VertxMessage;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the sender of a request hears from a service behind {@code queueToAddress}. */
@ExtendWith(SluiceExtension.class)
final class VertxRepliesIT {
    private static final long TIMEOUT_MS = 50_000;

    private VertxRig rig;
    private VertxPublisher<Object> asking;

    @BeforeEach
    void connect(Tenant tenant) throws Exception {
        rig = new VertxRig(tenant);
        asking = await(rig.client.publisher("g/in"));
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    private void serve(Handler<io.vertx.core.eventbus.Message<Object>> service) throws Exception {
        rig.vertx.eventBus().consumer("service", service);
        await(rig.client.queueToAddress("g/in", "service"));
    }

    private ReplyException fails(Object request, ReplyFailure type) throws Exception {
        Throwable failure = failure(asking.request(request, TIMEOUT_MS));
        assertThat(failure).isInstanceOf(ReplyException.class);
        assertThat(((ReplyException) failure).failureType()).isEqualTo(type);
        return (ReplyException) failure;
    }

    @Test
    void eachTypeOfBodyArrives() throws Exception {
        JsonObject object = JsonObject.of("a", 1);
        Buffer bytes = Buffer.buffer(new byte[] {-1});
        List<Object> sent = Arrays.asList(
                null,
                "",
                object,
                JsonArray.of(1),
                bytes,
                bytes.getBytes(),
                'c',
                true,
                (byte) 1,
                (short) 2,
                1L << 40,
                .5f);
        serve(request -> request.reply(sent.get((Integer) request.body())));
        List<Object> got = new ArrayList<>();
        while (got.size() < sent.size()) {
            got.add(await(asking.request(got.size(), TIMEOUT_MS)).body());
        }
        assertThat(got).containsExactly(null, "", object, JsonArray.of(1), bytes, bytes, "c", true, 1, 2, 1L << 40, .5);
    }

    @Test
    void headersKeyAndCorrelationIdArrive() throws Exception {
        serve(request -> request.reply(
                "done", new DeliveryOptions().addHeader("region", "eu").addHeader(DurableAddress.KEY, "k")));
        VertxMessage reply =
                await(asking.request(VertxSluice.message("order").withHeader("correlation-id", "17"), TIMEOUT_MS));
        assertThat(reply.key()).isEqualTo("k");
        assertThat(reply.headers()).containsEntry("region", "eu").containsEntry("correlation-id", "17");
    }

    @Test
    void aFailureArrivesWithItsCodeAndFailsItsMessage() throws Exception {
        serve(request -> request.fail(404, request.body().equals("silent") ? null : "€".repeat(20_000)));
        ReplyException failure = fails("wordy", ReplyFailure.RECIPIENT_FAILURE);
        assertThat(failure.failureCode()).isEqualTo(404);
        assertThat(failure).hasMessage("€".repeat(1_024));
        assertThat(fails("silent", ReplyFailure.RECIPIENT_FAILURE)).hasMessage("");
        assertThat(rig.texts("g/out", 2)).containsExactly("wordy", "silent");
    }

    @Test
    void aTimeoutArrives() throws Exception {
        rig.vertx.eventBus().consumer("service", request -> {});
        await(rig.client.queueToAddress("g/in", "service", AddressOptions.DEFAULT.withTimeoutMs(50)));
        assertThat(fails("order", ReplyFailure.TIMEOUT)).hasMessageContaining("50(ms)");
    }

    @Test
    void aMissingHandlerArrivesAndTheRequestStaysInItsQueue() throws Exception {
        await(rig.client.queueToAddress("g/in", "service"));
        assertThat(fails("order", ReplyFailure.NO_HANDLERS)).hasMessageContaining("service");
        assertThat(rig.texts("g/in", 1)).containsExactly("order");
    }

    @Test
    void anInstanceWithoutAHandlerLeavesTheAnswerToAnother() throws Exception {
        rig.tenant.createQueue("g/one", "{\"consumerMode\": \"single\"}");
        await(rig.client.queueToAddress("g/one", "nobody"));
        rig.vertx.eventBus().consumer("service", request -> request.reply("done"));
        await(rig.client.queueToAddress("g/one", "service"));
        VertxPublisher<String> one = await(rig.client.publisher("g/one"));
        assertThat(await(one.request("order", TIMEOUT_MS)).body()).isEqualTo("done");
    }

    @Test
    void anInstanceWithoutAHandlerWaitsForAnotherOfASharedQueue() throws Exception {
        Promise<Void> triedTwice = Promise.promise();
        rig.vertx.eventBus().addOutboundInterceptor(sent -> {
            if ("3".equals(sent.message().headers().get(DurableAddress.DELIVERY_COUNT))) {
                triedTwice.tryComplete();
            }
            sent.next();
        });
        await(rig.client.queueToAddress("g/in", "nobody"));
        Future<VertxMessage> reply = asking.request("order", TIMEOUT_MS);
        await(triedTwice.future());
        serve(request -> request.reply("done"));
        assertThat(await(reply).body()).isEqualTo("done");
    }

    @Test
    void aSenderThatHasNotAskedForTheOutcomeGetsOnlyTheAnswer() throws Exception {
        rig.tenant.createQueue("g/again", "{\"redeliveryDelayMs\": 1}");
        rig.vertx.eventBus().consumer("service", request -> {
            if (request.headers().get(DurableAddress.DELIVERY_COUNT).equals("1")) {
                request.fail(503, "later");
            } else {
                request.reply("done");
            }
        });
        await(rig.client.queueToAddress("g/again", "service"));
        Publisher plain = rig.client.unwrap().publisher("g");
        Message copied = Message.of("?").withHeader(Interchange.OUTCOME_TO, "reply:of-another-request");
        for (Message request : List.of(Message.of("?"), copied)) {
            assertThat(plain.request("again", request, TIMEOUT_MS).get().text()).isEqualTo("done");
        }
        Message asks = Message.of("?").withHeader(Interchange.OUTCOME_TO, "true");
        assertThat(plain.request("again", asks, TIMEOUT_MS).get().isFailure()).isTrue();
    }

    @Test
    void anEmptyReplyIsOnlyAnAckForASenderThatHasNotAsked() throws Exception {
        serve(request -> request.reply(request.body().equals("first") ? null : "done"));
        Publisher plain = rig.client.unwrap().publisher("g");
        var first = plain.request("in", VertxSluice.message("first"), TIMEOUT_MS);
        assertThat(plain.request("in", VertxSluice.message("second"), TIMEOUT_MS)
                        .get()
                        .text())
                .isEqualTo("done");
        assertThat(first).isNotDone();
    }

    @Test
    void aConsumerSendsItsExceptionOnlyToASenderThatHasAsked() throws Exception {
        await(rig.client.consumer("g/in"))
                .process(request -> request.reply(new ReplyException(ReplyFailure.RECIPIENT_FAILURE, 7, "no"))
                        .compose(sent -> request.reply("done")));
        ReplyMessage reply = rig.client
                .unwrap()
                .publisher("g")
                .request("in", Message.of("?"), TIMEOUT_MS)
                .get();
        assertThat(reply.text()).isEqualTo("done");
    }

    @Test
    void aRequestWithoutRoomForTheHeaderIsSentWithoutIt() throws Exception {
        BlockingQueue<VertxDelivery> got = new LinkedBlockingQueue<>();
        await(rig.client.consumer("g/in")).handler(request -> {
            got.add(request);
            request.ack().compose(acked -> request.reply("done"));
        });
        Map<String, String> headers = new HashMap<>();
        while (headers.size() < MessageBounds.NARROW.maxHeaders() - 1) {
            headers.put("h" + headers.size(), "");
        }
        await(asking.request(Message.of("?").withHeaders(headers), TIMEOUT_MS));
        assertThat(next(got).headers()).containsKey(Interchange.REPLY_TO).doesNotContainKey(Interchange.OUTCOME_TO);
    }

    @Test
    void echoedHeadersDoNotChangeTheMeaningOfAReply() throws Exception {
        serve(request -> request.reply("done", new DeliveryOptions().setHeaders(request.headers())));
        Map<String, String> headers = Map.of(
                "content-type",
                "application/json",
                "content-encoding",
                "identity",
                "fail",
                "no",
                "fail-code",
                "1",
                "region",
                "eu");
        VertxMessage reply = await(asking.request(Message.of("{}").withHeaders(headers), TIMEOUT_MS));
        assertThat(reply.body()).isEqualTo("done");
        assertThat(reply.headers()).containsOnlyKeys("content-type", "region");
    }

    @Test
    void aReplyOfBytesNamesItsContentType() throws Exception {
        serve(request -> request.reply(
                Buffer.buffer("[1]"), new DeliveryOptions().addHeader("Content-Type", "application/json")));
        assertThat(await(asking.request("?", TIMEOUT_MS)).body()).isEqualTo(JsonArray.of(1));
    }

    @Test
    void aReplyWithTooLargeHeadersArrivesWithoutThem() throws Exception {
        serve(request -> request.reply("done", new DeliveryOptions().addHeader("trace", "x".repeat(1 << 20))));
        VertxMessage reply = await(asking.request("?", TIMEOUT_MS));
        assertThat(reply.body()).isEqualTo("done");
        assertThat(reply.headers()).containsOnlyKeys("content-type");
    }

    @Test
    void whatCannotBeConvertedOrSentArrivesAsAnError() throws Exception {
        serve(request -> request.reply(request.body().equals("large") ? new byte[32 << 20] : Duration.ZERO));
        assertThat(fails("large", ReplyFailure.ERROR)).hasMessageContaining("TOO_LARGE");
        assertThat(next(rig.reported)).hasMessageContaining("TOO_LARGE");
        assertThat(fails("odd", ReplyFailure.ERROR)).hasMessageContaining("java.time.Duration");
        fails(Message.of("{").withHeader("content-type", "application/json"), ReplyFailure.ERROR);
        assertThat(rig.rest("g/out", 1)).as("the service has done the others").containsExactly("{");
    }

    @Test
    void aReplyBeyondTheTenantsLimitArrivesAsAnError(LocalCluster cluster) throws Exception {
        cluster.node(0).admin("PATCH", "/v1/tenants/" + rig.tenant.name(), "{\"limits\": {\"messageBytes\": 10000}}");
        serve(request -> request.reply(new byte[20_000]));
        assertThat(fails("large", ReplyFailure.ERROR)).hasMessageContaining("TOO_LARGE");
        assertThat(next(rig.reported)).hasMessageContaining("TOO_LARGE");
    }

    @Test
    void aRequestWithoutRoomForTheOutcomeHeaderIsStillAnswered(LocalCluster cluster) throws Exception {
        cluster.node(0).admin("PATCH", "/v1/tenants/" + rig.tenant.name(), "{\"limits\": {\"messageBytes\": 10000}}");
        serve(request -> request.reply("done"));
        Publisher released = rig.client.unwrap().publisher("g");
        int bytes = 10_000;
        while (released.request("in", Message.of(new byte[bytes]), 30_000)
                .handle((reply, refused) -> refused != null)
                .get()) {
            bytes -= 8;
        }
        Message request = Message.of(new byte[bytes - 2]).withHeader(Interchange.OUTCOME_TO, "true");
        assertThat(released.request("in", request, 30_000).get().isFailure()).isFalse();
    }

    @Test
    void aSenderThatCannotKnowItsReplyAddressHearsAFailure(LocalCluster cluster) throws Exception {
        serve(request -> request.fail(42, "no"));
        String body = """
                {"queue": "g/in", "body": "?", "timeoutMs": 30000, "headers": {"sluice-outcome-to": "true"}}""";
        String login = rig.tenant.name() + ":" + rig.tenant.key();
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.node(0).http() + "/messages/request"))
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("\"fail-code\":\"42\"");
    }

    @Test
    void aConsumerFailsARequestByReplyingWithAnException() throws Exception {
        await(rig.client.consumer("g/in"))
                .process(request -> request.reply(new ReplyException(ReplyFailure.RECIPIENT_FAILURE, 7, "no")));
        assertThat(fails("order", ReplyFailure.RECIPIENT_FAILURE).failureCode()).isEqualTo(7);
    }
}
