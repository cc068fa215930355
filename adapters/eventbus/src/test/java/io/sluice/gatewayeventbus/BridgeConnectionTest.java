package io.sluice.gatewayeventbus;

import static io.sluice.gatewayeventbus.RigBridgeClient.basic;
import static io.sluice.gatewayeventbus.RigBridgeClient.encode;
import static io.sluice.gatewayeventbus.RigBridgeClient.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.TenantChange;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins, bad frames, order, back-pressure and the end of a connection. */
final class BridgeConnectionTest {
    private static final String LOGIN = "'headers':{'authorization':'" + basic("acme", AdapterRig.KEY) + "'}";

    private final AdapterRig rig = new AdapterRig(true);

    @BeforeEach
    void makeQueues() {
        rig.admin.makeQueue("eventbus/work", Map.of());
        rig.admin.makeQueue("eventbus/news", Map.of("form", "topic"));
    }

    private RigBridgeClient client() {
        return RigBridgeClient.of(rig);
    }

    private void assertClosed(RigBridgeClient client) {
        rig.time.pass(1_000);
        assertThat(client.socket.isClosedByNode()).isTrue();
    }

    @Test
    void strangerMayPingAndIsToldHowToLogIn() {
        RigBridgeClient stranger = new RigBridgeClient(rig).write("{'type':'ping'}");
        assertThat(stranger.one().getString("type")).isEqualTo("pong");
        assertThat(stranger.send("work").error()).startsWith("not_logged_in").contains("authorization");
        rig.time.pass(20_000);
        assertThat(stranger.error()).contains("no login within");
        assertClosed(stranger);
    }

    @Test
    void wrongKeyEndsTheConnectionAndNoFurtherKeyIsTried() {
        String wrong = "'headers':{'authorization':'" + basic("acme", "guess") + "'}";
        RigBridgeClient client =
                new RigBridgeClient(rig).write(frame("send", "work", wrong), frame("send", "work", LOGIN));
        assertClosed(client);
        assertThat(client.error()).startsWith("unauthenticated").doesNotContain("guess");
        assertThat(client().register("work").all()).isEmpty();
    }

    @Test
    void secretReachesNoHandlerInAnyLetterCase() {
        String secret = basic("acme", AdapterRig.KEY);
        new RigBridgeClient(rig)
                .send("work", "'headers':{'AUTHORIZATION':'" + secret + "','n':7}")
                .send("work", "'headers':{'Authorization':'other','authorizatio\\u006e':'" + secret + "','n':7}");
        assertThat(client().register("work").all())
                .extracting(each -> each.getJsonObject("headers"))
                .containsExactly(JsonObject.of("n", "7"), JsonObject.of("n", "7"));
    }

    @Test
    void frameWithAnotherLoginIsRefused() {
        RigBridgeClient client = client();
        for (String other : List.of(basic("beta", "key-of-beta"), basic("acme", "key-of-acme-reader"))) {
            assertThat(client.send("work", "'headers':{'authorization':'" + other + "'}")
                            .error())
                    .startsWith("access_denied");
        }
        assertThat(client.register("work").all()).isEmpty();
    }

    @Test
    void nextSecretOfTheKeyOutlastsTheFirst() {
        RigBridgeClient client = client();
        client.register("work", "'headers':{'authorization':'" + basic("acme", AdapterRig.KEY + "#2") + "'}");
        rig.tenants.change(new TenantChange.SecretEnded(AdapterRig.ACME, AdapterRig.KEY, AdapterRig.KEY.hashCode()));
        rig.time.pass(1_000);
        assertThat(client.send("work", "'body':1").bodies()).containsExactly(1);
    }

    @Test
    void handlerWithTheHigherPriorityGetsTheMessages() {
        RigBridgeClient backup = client().register("work", "'headers':{'consumerPriority':'-1'}");
        RigBridgeClient primary = client().register("work");
        client().send("work", "'body':1").send("work", "'body':2");
        assertThat(primary.bodies()).containsExactly(1, 2);
        assertThat(backup.all()).isEmpty();
    }

    @Test
    void permissionsOfTheKeyDecide() {
        RigBridgeClient reader = RigBridgeClient.of(rig, "acme", "key-of-acme-reader");
        assertThat(reader.send("work").error()).startsWith("access_denied");
        assertThat(reader.register("orders/secret").error()).startsWith("access_denied");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{'type':'send'", "{'a':hunter2}", "{} {}", "{'body':01}", "deep"})
    void malformedFrameEndsItsConnectionAfterEarlierFramesCounted(String bad) {
        String text = bad.equals("deep") ? "{'body':" + "[".repeat(100_000) : bad;
        RigBridgeClient client =
                client().write(frame("send", "work", "'body':1"), text, frame("send", "work", "'body':2"));
        assertClosed(client);
        assertThat(client.error()).startsWith("bad_frame").doesNotContain("hunter2");
        assertThat(client().register("work").bodies()).containsExactly(1);
    }

    @Test
    void frameMustBeUtf8() {
        RigBridgeClient client = client();
        ByteBuf bytes = encode("{'a':'x'}");
        client.socket.send(bytes.setByte(10, 0xFF));
        assertThat(client.error()).contains("UTF-8");
        assertClosed(client);
    }

    @Test
    void oversizedFrameIsRefusedByItsLength() {
        RigBridgeClient stranger = new RigBridgeClient(rig);
        stranger.socket.send(Unpooled.copyInt(Wire.MAX_BYTES_BEFORE_LOGIN + 1));
        assertThat(stranger.error()).contains("before the login");
        RigBridgeClient client = client();
        client.socket.send(Unpooled.copyInt(-1));
        assertThat(client.error()).contains("4294967295 bytes");
        assertClosed(client);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}|missing_type",
                "{'type':'shout','address':'work'}|unknown_type",
                "{'type':'send'}|missing_address",
                "{'type':'send','address':{}}|bad_frame",
                "{'type':'send','address':'work','headers':[]}|bad_frame",
                "{'type':'send','address':'work','headers':{'':'x'}}|bad_frame",
                "{'type':'send','address':'work','replyAddress':'r','headers':{'timeout':-1}}|bad_frame",
                "{'type':'send','address':'no such name'}|No handlers",
                "{'type':'register','address':'work','headers':{'ack':'manual'}}|bad_frame",
                "{'type':'register','address':'missing'}|not_found",
                "{'type':'unregister','address':'work'}|unknown_address"
            })
    void mistakeInAFrameCostsOnlyThatFrame(String frame, String label) {
        RigBridgeClient client = client();
        assertThat(client.write(frame).error()).startsWith(label);
        assertThat(client.register("work").send("work", "'body':1").bodies()).containsExactly(1);
    }

    @Test
    void framesKeepTheirOrderAroundLoginRegisterAndUnregister() {
        rig.shards.hold();
        RigBridgeClient client = new RigBridgeClient(rig)
                .write(
                        frame("publish", "news", "'body':0", LOGIN),
                        frame("register", "news"),
                        frame("publish", "news", "'body':1"),
                        frame("unregister", "news"),
                        frame("send", "news", "'body':2"));
        rig.release();
        assertThat(client.all())
                .extracting(each -> each.getValue("body", each.getValue("failureType")))
                .containsExactly(1, "NO_HANDLERS");
    }

    private static String[] sends(int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> frame("send", "work", "'body':" + i, "'headers':{'p':'" + "x".repeat(bytes) + "'}"))
                .toArray(String[]::new);
    }

    private void limit(int perSecond) {
        rig.tenants.limitPublish(AdapterRig.ACME, new Limits.Rate(perSecond, perSecond));
        rig.tenants.change(new TenantChange.Updated(AdapterRig.ACME));
    }

    @Test
    void pingsAndAcksPassPublishesThatWaitForARate() {
        rig.publish(AdapterRig.JOBS, MessageWriter.toBuffer(Message.of("job")));
        limit(10);
        RigBridgeClient client = client().register(AdapterRig.JOBS, "'headers':{'ack':'reply'}");
        JsonObject job = client.one();
        client.write(sends(100, 5_000)).reply(job).write("{'type':'ping'}");
        assertThat(client.one().getString("type")).isEqualTo("pong");
        assertThat(rig.jobs().unacked() + rig.jobs().ready() + rig.jobs().delayed())
                .isZero();
    }

    @Test
    void readingStopsAtABoundAndNothingIsLostAfterAHangUp() {
        limit(5);
        RigBridgeClient client = client();
        int sent = 0;
        for (; client.socket.isReadByNode(); sent++) {
            assertThat(client.socket.receivedBytes()).isLessThan(BridgeConnection.READ_AHEAD_BYTES + 20_000);
            client.send("work", "'body':[" + sent + ",'" + "x".repeat(3_000) + "']");
        }
        client.socket.close();
        rig.time.pass(120_000);
        assertThat(client.socket.receivedBytes()).isZero();
        assertThat(client().register("work").bodies())
                .extracting(body -> ((JsonArray) body).getInteger(0))
                .containsExactlyElementsOf(IntStream.range(0, sent).boxed().toList());
    }

    @Test
    void framesJustBeforeAHangUpCountAndNothingIsDeliveredToTheClosedSocket() {
        new RigBridgeClient(rig)
                .socket.sendAndClose(encode(
                        frame("send", "work", "'body':1", LOGIN),
                        frame("register", "work"),
                        frame("send", "work", "'body':2")));
        rig.time.pass(500);
        assertThat(client().register("work").bodies()).containsExactly(1, 2);
    }

    @Test
    void slowReaderLosesOnlyWhatWasWritten() {
        RigBridgeClient slow = client().register("work");
        slow.socket.stopReading();
        RigBridgeClient sender = client();
        Arrays.stream(sends(200, 10_000)).forEach(sender::write);
        slow.socket.close();
        assertThat(slow.socket.unsentBytes()).isZero();
        assertThat(client().register("work").all()).hasSizeBetween(170, 199);
    }

    @ParameterizedTest
    @ValueSource(strings = {"revoked", "suspended", "shuts down"})
    void endOfTheSessionFailsOpenRequestsWithItsCause(String cause) {
        RigBridgeClient client = client().send("work", "'replyAddress':'r'");
        rig.shards.hold();
        client.send("work");
        switch (cause) {
            case "revoked" -> rig.tenants.change(new TenantChange.KeyRevoked(AdapterRig.ACME, AdapterRig.KEY));
            case "suspended" -> rig.tenants.change(new TenantChange.Suspended(AdapterRig.ACME));
            default -> rig.drain();
        }
        rig.time.pass(3_000);
        assertClosed(client);
        List<JsonObject> told = client.all();
        assertThat(told)
                .extracting(each -> each.getString("address"))
                .containsOnlyOnce("r")
                .last()
                .isNull();
        assertThat(told.get(told.size() - 1).getString("message")).contains(cause.replace("shuts down", "stops"));
    }

    @Test
    void onlyAClientThatPingsRegularlyIsGivenUpForSilence() {
        RigBridgeClient quiet = client();
        RigBridgeClient pinging = client().write("{'type':'ping'}");
        rig.time.pass(BridgeConnection.PING_SILENCE_MS + 5_000);
        assertThat(quiet.socket.isClosedByNode()).isFalse();
        assertClosed(pinging);
    }

    @Test
    void openRequestsAreBounded() {
        RigBridgeClient client = client();
        rig.shards.hold();
        String request = frame("send", "work", "'replyAddress':'r'");
        client.write(Collections.nCopies(5_000, request).toArray(String[]::new));
        rig.release();
        client.write(
                Collections.nCopies(AwaitedReplies.MAX_COUNT - 4_999, request).toArray(String[]::new));
        assertThat(client.error()).contains("10000 open requests");
    }
}
