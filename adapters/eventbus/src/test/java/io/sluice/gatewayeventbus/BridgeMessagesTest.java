package io.sluice.gatewayeventbus;

import static io.sluice.gatewayeventbus.RigBridgeClient.frame;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeGate;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Replied;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends, publishes, requests, acks and bodies. */
final class BridgeMessagesTest {
    private static final String ACK = "'headers':{'ack':'reply'}";
    private static final String JOBS = AdapterRig.JOBS;

    private final AdapterRig rig = new AdapterRig();

    @BeforeEach
    void makeQueues() {
        rig.admin.makeQueue("eventbus/work", Map.of());
        rig.admin.makeQueue("eventbus/news", Map.of("form", "topic"));
    }

    private RigBridgeClient client() {
        return RigBridgeClient.of(rig);
    }

    private long stored() {
        return rig.jobs().ready() + rig.jobs().delayed() + rig.jobs().unacked();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "'text'",
                "''",
                "'\\ud83d\\u0000\\'é😀'",
                "123456789012345678901234567890",
                "1.10",
                "-1e400",
                "true",
                "{ 'b': [1, {}], 'a': null, 'a': 2 }",
                "[]"
            })
    void jsonBodyArrivesAsItWasWritten(String body) {
        RigBridgeClient client = client().register("work");
        client.write("{'body':" + body + ",'type':'send','address':'work'}").send("work", "'body' : " + body);
        String expected = "{'type':'message','address':'work','headers':{},'body':" + body + ",'send':true}";
        assertThat(client.texts()).hasSize(2).containsOnly(expected.replace('\'', '"'));
    }

    @Test
    void largeAndDeepBodiesArriveAsTheyWereWritten() {
        RigBridgeClient client = client().register("work");
        String deep = "[".repeat(JsonText.MAX_DEPTH) + "]".repeat(JsonText.MAX_DEPTH);
        for (String body : List.of(deep, "9".repeat(70_000), "\"" + "é".repeat(70_000) + "\"")) {
            client.send("work", "'unknown':'" + "x".repeat(40_000) + "'", "'body':" + body, "'headers':null");
            assertThat(client.texts()).singleElement().asString().contains("\"body\":" + body + ",");
        }
    }

    @Test
    void otherBodiesArriveAsTextOrBase64() {
        RigBridgeClient client = client().register("work");
        for (Message message : List.of(
                Message.of("{\"a\":1}"),
                Message.of("{\"a\":1}").withHeader("content-type", "application/ld+json; charset=utf-8"),
                Message.of("1,\"address\":\"forged\"").withHeader("content-type", "application/json"),
                Message.of(new byte[] {-1, 0}),
                Message.of("").withCompressedBody(new byte[] {0x20, 'h', 'i'}, 2))) {
            rig.publish("eventbus/work", MessageWriter.toBuffer(message));
        }
        List<JsonObject> got = client.all();
        assertThat(got)
                .extracting(each -> each.getValue("body"))
                .containsExactly("{\"a\":1}", JsonObject.of("a", 1), "1,\"address\":\"forged\"", "/wA=", "hi");
        assertThat(got.get(3).getJsonObject("headers")).isEqualTo(JsonObject.of("body-encoding", "base64"));
    }

    @Test
    void requestOfAnotherProtocolGetsJsonWithItsCorrelationId() {
        FakeLink asker = new FakeLink("10.0.0.9");
        Message request =
                Message.of("?").withHeader("reply-to", rig.awaitReplies(asker)).withHeader("correlation-id", "c7");
        RigBridgeClient handler = client().register("work");
        rig.publish("eventbus/work", MessageWriter.toBuffer(request));
        handler.reply(handler.one(), "'body':{'a':1}");
        ByteBuffer reply = asker.last(Replied.class).messages();
        assertThat(MessageReader.body(reply, reply.position())).asString(UTF_8).isEqualTo("{\"a\":1}");
        assertThat(MessageReader.headers(reply, reply.position()))
                .isEqualTo(Map.of("correlation-id", "c7", "content-type", "application/json"));
    }

    @Test
    void failureWithoutACodeGetsOneForAnotherProtocol() {
        FakeLink asker = new FakeLink("10.0.0.9");
        RigBridgeClient handler = client().register("work");
        rig.publish(
                "eventbus/work",
                MessageWriter.toBuffer(Message.of("?").withHeader("reply-to", rig.awaitReplies(asker))));
        handler.reply(handler.one(), "'headers':{'fail':'why'}");
        ByteBuffer reply = asker.last(Replied.class).messages();
        assertThat(MessageReader.headers(reply, reply.position()))
                .containsEntry("fail", "why")
                .containsEntry("fail-code", "-1");
    }

    @Test
    void eachHandlerOfATopicGetsAPublishAndOneGetsASend() {
        RigBridgeClient first = client().register("news").register("news");
        RigBridgeClient second = client().register("news");
        client().write(frame("publish", "news", "'body':1", "'headers':{'eventbus_send':'true'}"));
        assertThat(List.of(first.one(), second.one())).allMatch(each -> !each.getBoolean("send"));
        client().send("news", "'body':2");
        assertThat(Stream.concat(first.all().stream(), second.all().stream()))
                .singleElement()
                .matches(each ->
                        each.getBoolean("send") && each.getJsonObject("headers").isEmpty());
    }

    @Test
    void namedSubscriptionKeepsMessagesWhileItsHandlerIsAway() {
        String durable = "'headers':{'ack':'reply','subscription':'billing'}";
        client().register("news", durable).socket.close();
        client().write(frame("publish", "news", "'body':1"), frame("send", "news", "'body':2"));
        assertThat(client().register("news", durable).bodies()).containsExactly(1, 2);
    }

    @Test
    void handlersJoinTheDefaultSubscriptionOfATopic() {
        rig.admin.makeQueue(
                "eventbus/was-work",
                Map.of("form", "topic", "subscriptions", Map.of("old", "#"), "defaultSubscription", "old"));
        assertThat(client().send("was-work", "'body':1").register("was-work").bodies())
                .containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"work,1", "work,3", "topic,3", "stream,1", "stream,3", "state,1"})
    void everyFormDeliversMessagesOfAKeyInOrder(String form, long partitions) {
        rig.admin.makeQueue("g/q", Map.of("form", form, "partitions", partitions, "orderByKey", form.equals("work")));
        RigBridgeClient client = client().register("g/q");
        for (int i = 0; i < 3; i++) {
            JsonObject got =
                    client.send("g/q", "'body':" + i, "'headers':{'key':'k'}").one();
            assertThat(got.getInteger("body")).isEqualTo(i);
            assertThat(got.getJsonObject("headers")).isEqualTo(JsonObject.of("key", "k"));
        }
    }

    @Test
    void sendWithoutAReceiverFailsAndPublishDoesNot() {
        RigBridgeClient client = client().write(frame("publish", "news"));
        for (String address : List.of("news", "missing", "nowhere/q")) {
            JsonObject plain = client.send(address).one();
            assertThat(plain.getString("failureType")).isEqualTo("NO_HANDLERS");
            assertThat(plain.getString("sourceAddress")).isEqualTo(address);
            assertThat(plain.containsKey("address")).isFalse();
            assertThat(client.send(address, "'replyAddress':'r'").one()).isEqualTo(plain.put("address", "r"));
        }
        rig.time.pass(31_000);
        assertThat(client.all()).isEmpty();
    }

    @Test
    void confirmComesWhenTheMessageIsStoredAndAFullQueueRefuses() {
        RigBridgeClient client = client().send(JOBS).send(JOBS);
        rig.shards.hold();
        String[] confirmed = {"'replyAddress':'r'", "'headers':{'confirm':'reply'}"};
        assertThat(client.send(JOBS, confirmed).all()).isEmpty();
        rig.release();
        assertThat(client.one().getMap()).containsEntry("type", "message").containsEntry("address", "r");
        assertThat(client.send(JOBS, confirmed).error()).contains("maxMessages");
        assertThat(client.send(JOBS).error()).contains("maxMessages");
        assertThat(client.register(JOBS).all()).hasSize(3).noneMatch(each -> each.containsKey("replyAddress"));
    }

    @Test
    void repliesCanAskForReplies() {
        RigBridgeClient handler = client().register("work");
        RigBridgeClient asker = client().send("work", "'body':1", "'replyAddress':'a'");
        handler.reply(handler.one(), "'body':2", "'replyAddress':'b'");
        JsonObject reply = asker.one();
        assertThat(reply.getMap()).containsEntry("address", "a").containsEntry("body", 2);
        asker.reply(reply, "'body':3");
        assertThat(handler.one().getMap()).containsEntry("address", "b").containsEntry("body", 3);
    }

    @Test
    void requestTimesOutOnceAndItsLateReplyIsDropped() {
        RigBridgeClient handler = client().register("work");
        RigBridgeClient asker = client().send("work", "'replyAddress':'usual'")
                .send("work", "'replyAddress':'short'", "'headers':{'timeout':50}");
        rig.time.pass(50);
        assertThat(asker.one().getMap()).containsEntry("address", "short").containsEntry("failureType", "TIMEOUT");
        rig.time.pass(29_900);
        assertThat(asker.all()).isEmpty();
        rig.time.pass(100);
        assertThat(asker.one().getString("address")).isEqualTo("usual");
        handler.all().forEach(handler::reply);
        assertThat(asker.all()).isEmpty();
    }

    @Test
    void replyAddressWorksOnceAndOnlyOnItsConnection() {
        RigBridgeClient handler = client().register(JOBS, ACK);
        RigBridgeClient asker = client().send(JOBS, "'replyAddress':'r'");
        JsonObject request = handler.one();
        assertThat(request.getJsonObject("headers")).isEmpty();
        assertThat(client().reply(request, "'body':'forged'").error()).contains("another connection");
        assertThat(stored()).isEqualTo(1);
        assertThat(handler.reply(request, "'body':1").reply(request, "'body':2").error())
                .contains("was used");
        assertThat(asker.bodies()).containsExactly(1);
        assertThat(stored()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'failureCode':7,'message':'broken'", "'headers':{'fail':'broken','fail-code':7}"})
    void failureReachesTheAskerAndKeepsTheMessage(String failure) {
        RigBridgeClient handler = client().register(JOBS, ACK);
        RigBridgeClient asker = client().send(JOBS, "'replyAddress':'r'");
        handler.reply(handler.one(), failure);
        assertThat(asker.one().getMap())
                .containsEntry("failureType", "RECIPIENT_FAILURE")
                .containsEntry("failureCode", 7)
                .containsEntry("message", "broken");
        assertThat(handler.one().getJsonObject("headers").getString("delivery-count"))
                .isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TIMEOUT", "NO_HANDLERS", "ERROR", "unknown"})
    void failureKeepsItsType(String type) {
        RigBridgeClient handler = client().register(JOBS, ACK);
        RigBridgeClient asker = client().send(JOBS, "'replyAddress':'r'");
        handler.reply(handler.one(), "'headers':{'fail':'why','fail-code':-1,'fail-type':'" + type + "'}");
        assertThat(asker.one().getMap())
                .containsEntry("failureType", type.equals("unknown") ? "RECIPIENT_FAILURE" : type)
                .containsEntry("message", "why");
    }

    @Test
    void failedMessageIsNotOvertakenWithinItsKey() {
        rig.admin.makeQueue("g/q", Map.of("orderByKey", true));
        String key = "'headers':{'key':'k'}";
        RigBridgeClient handler = client().send("g/q", key, "'body':1")
                .send("g/q", key, "'body':2")
                .register("g/q", ACK);
        JsonObject again = handler.reply(handler.one(), "'failureCode':1").one();
        assertThat(again.getInteger("body")).isEqualTo(1);
        assertThat(handler.reply(again).bodies()).containsExactly(2);
    }

    @Test
    void silenceFailsAMessageAndALateReplyAcksNothing() {
        RigBridgeClient handler = client().register(JOBS, ACK).send(JOBS);
        JsonObject job = handler.one();
        rig.time.pass(29_000);
        assertThat(handler.all()).isEmpty();
        rig.time.pass(60_000);
        assertThat(handler.all()).as("the handler has timed out").isEmpty();
        List<JsonObject> frames = handler.reply(job).all();
        assertThat(frames).hasSize(2).anyMatch(frame -> frame.encode().contains("has expired"));
        assertThat(frames).anyMatch(frame -> frame.encode().contains("\"delivery-count\":\"2\""));
        assertThat(stored()).isEqualTo(1);
    }

    @Test
    void aHandlerThatForgetsAReplyIsTriedAgainAfterFiveTimeouts() {
        RigBridgeClient handler = client().register(JOBS, ACK).send(JOBS);
        handler.one();
        rig.time.pass(179_000);
        assertThat(handler.all()).isEmpty();
        rig.time.pass(2_000);
        assertThat(handler.reply(handler.one()).all()).isEmpty();
        assertThat(stored()).isZero();
    }

    @Test
    void repliesThatAHandlerOnceForgotDoNotStopItAgainAfterItsRecovery() {
        RigBridgeClient handler = client().register(JOBS, ACK).send(JOBS).send(JOBS);
        JsonObject late = handler.send(JOBS).all().get(0);
        rig.time.pass(182_000);
        handler.all();
        handler.reply(late).all().stream()
                .filter(frame -> frame.containsKey("replyAddress"))
                .forEach(handler::reply);
        rig.time.pass(40_000);
        assertThat(stored()).isZero();
        assertThat(handler.send(JOBS).all()).hasSize(1);
    }

    @Test
    void unackedMessagesReturnAfterADisconnectAndAnAckBeforeItCounts() {
        RigBridgeClient handler =
                client().register(JOBS, ACK).send(JOBS, "'body':1").send(JOBS, "'body':2");
        handler.socket.sendAndClose(
                RigBridgeClient.encode(frame("send", handler.all().get(0).getString("replyAddress"))));
        JsonObject again = client().register(JOBS, ACK).one();
        assertThat(again.getInteger("body")).isEqualTo(2);
        assertThat(again.getJsonObject("headers").getString("delivery-count")).isEqualTo("2");
    }

    @Test
    void replyJustAfterUnregisterAcksAndTheRestReturns() {
        RigBridgeClient handler =
                client().register(JOBS, ACK).send(JOBS, "'body':1").send(JOBS, "'body':2");
        JsonObject first = handler.all().get(0);
        handler.write(frame("unregister", JOBS)).reply(first).send(JOBS, "'body':3");
        rig.time.pass(2_100);
        assertThat(handler.all()).isEmpty();
        assertThat(client().register(JOBS).bodies()).containsExactlyInAnyOrder(2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void timeInWhichTheNodeDoesNotReadCountsForNoDeadlineOfAnAck(boolean unregisters) {
        RigBridgeClient handler = client().register(JOBS, "'headers':{'ack':'reply','timeout':3000}");
        JsonObject job = handler.send(JOBS, "'body':1").one();
        if (unregisters) {
            handler.write(frame("unregister", JOBS));
        }
        rig.time.pass(1_000);
        rig.shards.hold();
        handler.write(frame("register", "work"), frame("unregister", "work"));
        rig.time.pass(1_900);
        rig.release();
        rig.time.pass(500);
        assertThat(handler.reply(job).all()).isEmpty();
        handler.socket.close();
        assertThat(client().register(JOBS).all()).isEmpty();
    }

    @Test
    void aJobDoesNotTimeOutWhileItsHandlerWorksOnEarlierOnes() {
        RigBridgeClient handler = client().register(JOBS, "'headers':{'ack':'reply','timeout':3000}");
        client().send(JOBS, "'body':1").send(JOBS, "'body':2").send(JOBS, "'body':3");
        for (JsonObject job : handler.all()) {
            rig.time.pass(2_900);
            assertThat(handler.reply(job).all()).isEmpty();
        }
        assertThat(stored()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2_500, 3_000, 5_000})
    void oneLateJobFailsNoJobBehindIt(long ackTimeoutMs) {
        rig.admin.makeQueue(JOBS, Map.of("ackTimeoutMs", ackTimeoutMs));
        RigBridgeClient handler = client().register(JOBS, "'headers':{'ack':'reply','timeout':3000}");
        client().send(JOBS, "'body':1").send(JOBS, "'body':2");
        List<JsonObject> jobs = handler.all();
        rig.passEverywhere(12_000);
        assertThat(handler.all()).isEmpty();
        JsonObject retry = handler.reply(jobs.get(1)).one();
        assertThat(retry.getInteger("body")).isEqualTo(1);
        assertThat(handler.reply(jobs.get(0)).error()).contains("has expired");
        assertThat(handler.reply(retry).all()).isEmpty();
        assertThat(stored()).isZero();
    }

    @Test
    void graceGoesOnWhenTheNodeReadsAgain() {
        RigBridgeClient handler = client().register(JOBS, ACK).send(JOBS, "'body':1");
        handler.write(frame("unregister", JOBS));
        rig.shards.hold();
        handler.write(frame("register", "work"), frame("unregister", "work"));
        rig.time.pass(3_000);
        rig.release();
        RigBridgeClient next = client().register(JOBS);
        rig.time.pass(1_900);
        assertThat(next.all()).isEmpty();
        rig.time.pass(200);
        assertThat(next.bodies()).containsExactly(1);
    }

    @Test
    void prefetchBoundsUnackedMessagesAndAnAckCanBeConfirmed() {
        RigBridgeClient handler = client().send(JOBS, "'body':1").send(JOBS, "'body':2");
        handler.register(JOBS, "'headers':{'ack':'reply','prefetch':1}");
        rig.shards.hold();
        assertThat(handler.reply(handler.one(), "'replyAddress':'acked'").all()).isEmpty();
        rig.release();
        assertThat(handler.all())
                .extracting(each -> each.getString("address"))
                .containsExactlyInAnyOrder("acked", JOBS);
    }

    @Test
    void handlerOfADeletedQueueIsToldAndCanRegisterAgain() {
        RigBridgeClient handler = client().register("work", ACK).send("work");
        JsonObject job = handler.one();
        rig.admin.delete(null, QueueAddress.of("eventbus/work"));
        rig.time.pass(25_000);
        assertThat(handler.error()).startsWith("not_found").contains("register again");
        assertThat(handler.reply(job).error()).startsWith("No handlers");
        rig.admin.makeQueue("eventbus/work", Map.of());
        assertThat(handler.register("work").send("work", "'body':1").bodies()).containsExactly(1);
    }

    @Test
    void registerAndRepliesWaitForRates() {
        FakeGate gate = rig.tenants.gate(AdapterRig.ACME);
        client().send("work", "'replyAddress':'unheard'");
        gate.operations = 0;
        RigBridgeClient handler = client().register("work");
        assertThat(handler.all()).isEmpty();
        gate.operations = 100;
        rig.time.pass(2_000);
        handler.one();
        RigBridgeClient asker = client().send("work", "'replyAddress':'r'");
        gate.publishWaitNs = 1;
        gate.rejecting = true;
        handler.reply(handler.one(), "'body':1");
        assertThat(asker.all()).isEmpty();
        gate.publishWaitNs = 0;
        rig.time.pass(200);
        assertThat(asker.bodies()).containsExactly(1);
    }

    @Test
    void handlerThatGetsOnlyOneOfItsTwoConsumersKeepsNone() {
        RigBridgeClient client = client().register("work").register(JOBS).register("eventbus/work");
        assertThat(client.register("news").error()).contains("gateway.maxConsumersPerConnection");
        assertThat(client.write(frame("publish", "news")).all()).isEmpty();
        assertThat(client.write(frame("unregister", JOBS))
                        .register("news")
                        .send("news", "'body':1")
                        .bodies())
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "stream"})
    void acksNeedASubscriptionThatOutlastsTheConnection(String form) {
        rig.admin.makeQueue("g/q", Map.of("form", form));
        RigBridgeClient client = client();
        assertThat(client.register("g/q", ACK).error()).contains("needs the header subscription");
        client.register("g/q", "'headers':{'ack':'reply','subscription':'s'}");
        assertThat(client.send("g/q", "'body':1").bodies()).containsExactly(1);
    }

    @Test
    void subscriptionForSendsIsReserved() {
        RigBridgeClient client = client().register("news", "'headers':{'subscription':'eventbus-send'}");
        assertThat(client.error()).contains("choose another name");
    }

    @Test
    void confirmOfAnAckDoesNotWaitForLaterAcks() {
        RigBridgeClient handler = client().register(JOBS, ACK).send(JOBS).send(JOBS);
        List<JsonObject> jobs = handler.all();
        rig.shards.hold();
        handler.reply(jobs.get(0), "'replyAddress':'first'");
        rig.shards.drop(CommandType.SETTLE, 1);
        handler.reply(jobs.get(1), "'replyAddress':'second'");
        rig.release();
        assertThat(handler.one().getString("address")).isEqualTo("first");
        rig.time.pass(10_000);
        assertThat(handler.one().getString("address")).isEqualTo("second");
    }

    @Test
    void refusedReplyAcksNothingAndCanBeRepeated() {
        RigBridgeClient handler = client().register(JOBS, ACK);
        RigBridgeClient asker = client().send(JOBS, "'replyAddress':'r'");
        JsonObject request = handler.one();
        assertThat(handler.reply(request, "'headers':{'':'x'}").error()).startsWith("bad_frame");
        assertThat(stored()).isEqualTo(1);
        handler.reply(request, "'body':1");
        assertThat(asker.bodies()).containsExactly(1);
        assertThat(stored()).isZero();
    }

    @Test
    void topicThatAppearsWhileARegisterWaitsIsTreatedAsOne() {
        FakeGate gate = rig.tenants.gate(AdapterRig.ACME);
        gate.operations = 0;
        List<RigBridgeClient> handlers = List.of(client().register("late"), client().register("late"));
        rig.admin.makeQueue("eventbus/late", Map.of("form", "topic"));
        gate.operations = 100;
        rig.time.pass(2_000);
        client().write(frame("publish", "late", "'body':1"), frame("send", "late", "'body':2"));
        assertThat(handlers.stream().flatMap(each -> each.all().stream()))
                .extracting(each -> each.getValue("body") + " " + each.getValue("send"))
                .containsExactlyInAnyOrder("1 false", "1 false", "2 true");
    }

    @Test
    void queueThatTheDirectoryLacksMayBeATopic() {
        TenantView tenant = rig.tenants.tenant(AdapterRig.ACME);
        assertThat(List.of("work", "news", "late"))
                .filteredOn(name -> BridgeAddress.mayBeTopic(BridgeAddress.queueOf(name), tenant))
                .containsExactly("news", "late");
    }

    @Test
    void frameWaitsUntilItsKeyCanBeChecked() {
        FakeGate gate = rig.tenants.gate(AdapterRig.ACME);
        RigBridgeClient client = client().register("work").send("work");
        client.one();
        gate.operations = 0;
        client.send("work", keyed("key-of-acme-reader"), "'body':1")
                .send("work", keyed(AdapterRig.KEY + "#2"), "'body':2");
        assertThat(client.all()).isEmpty();
        gate.operations = 100;
        rig.time.pass(2_000);
        assertThat(client.all())
                .extracting(each -> each.getString("message", "body " + each.getValue("body"))
                        .split(":", 2)[0])
                .containsExactly("access_denied", "body 2");

        gate.operations = 0;
        client.send("work", keyed("key-of-acme-reader"));
        rig.time.pass(590_000);
        assertThat(client.all()).isEmpty();
        rig.time.pass(12_000);
        assertThat(client.error()).startsWith("throttled");
        assertThat(client.socket.receivedBytes()).isZero();
    }

    private static String keyed(String key) {
        return "'headers':{'authorization':'" + RigBridgeClient.basic("acme", key) + "'}";
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeMessageOfAWebSocketWaitsForARateWhileMemoryIsShort(boolean sockJs) {
        String path = sockJs ? "/eventbus/1/a/websocket" : "/eventbus/websocket";
        AdapterRig.Socket page =
                rig.connectWebSocket(new EventBusProtocol(rig.tenants), path + "?tenant=acme&key=" + AdapterRig.KEY);
        FakeGate gate = rig.tenants.gate(AdapterRig.ACME);
        gate.operations = 0;
        Runnable giveBack = rig.crowd();
        for (String frame : List.of(frame("register", "work"), frame("send", JOBS, "'body':" + "9".repeat(700_000)))) {
            String text = frame.replace('\'', '"');
            page.sendText(sockJs ? JsonArray.of(text).encode() : text);
        }
        assertThat(stored()).isZero();
        giveBack.run();
        gate.operations = 100;
        rig.time.pass(2_000);
        assertThat(page.isClosedByNode()).isFalse();
        assertThat(stored()).isEqualTo(1);
    }

    @Test
    void theUsualTimeoutOfARequestBeginsWhenARateHasLetItPass() {
        rig.holdPublishes(75_000);
        RigBridgeClient client = client().send(JOBS, "'replyAddress':'r'");
        rig.time.pass(100_000);
        assertThat(client.all()).isEmpty();
        assertThat(stored()).isOne();

        rig.time.pass(8_000);
        assertThat(client.error()).startsWith("Timed out");
        assertThat(rig.timeouts()).isEmpty();
    }

    @Test
    void theClientsOwnTimeoutNamesTheRateThatUsedItUp() {
        rig.holdPublishes(75_000);
        RigBridgeClient client = client().send(JOBS, "'replyAddress':'r'", "'headers':{'timeout':'2000'}");
        rig.time.pass(2_100);
        assertThat(client.error()).contains("Timed out", "publish.messagesPerSecond");
        assertThat(rig.timeouts()).singleElement().asString().contains("the timeout of a request");
    }

    @Test
    void theLastSendOfAClientThatHasLeftOutlastsARate() {
        rig.holdPublishes(200_000);
        client().send(JOBS).socket.close();
        rig.time.pass(205_000);
        assertThat(stored()).isOne();
    }
}
