package io.sluice.gatewayrocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.CommandCodec;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.gatewayrocketmq.wire.SendRequest;
import io.sluice.gatewayrocketmq.wire.StoredForm;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins, signatures and malformed frames. */
class RocketConnectionTest {
    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client client = rig.connect(0);

    private boolean isClosed(RocketRig.Client of) {
        rig.node.time.pass(400);
        return of.socket.isClosedByNode();
    }

    @Test
    void bothHeadersGetACompactRoute() {
        for (SerializeType encoding : SerializeType.values()) {
            client.encoding = encoding;
            RemotingCommand route = client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=ns%new");
            assertThat(route.getSerializeTypeCurrentRPC()).isEqualTo(encoding);
            assertThat(new String(route.getBody(), UTF_8))
                    .contains("{\"0\":\"127.0.0.1:9876\"}", "\"writeQueueNums\":4")
                    .doesNotContain(" ");
        }
        assertThat(client.ask(215, "").getRemark()).contains("admin API");
    }

    @Test
    void theTemplateNamesTheBrokerButIsNoTopic() {
        for (String template : List.of("TBW102", "DefaultCluster")) {
            RemotingCommand route = client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=" + template);
            assertThat(new String(route.getBody(), UTF_8)).contains("127.0.0.1:9876", "\"writeQueueNums\":0");
        }
        assertThat(rig.node.tenants.tenant("acme").queuesOf("signed")).containsOnlyKeys("t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRI * HTTP/2.0", "\26\3\1\1\0\1\0\0"})
    void aGrpcClientLeavesAnEventThatNamesTheClientToUse(String firstBytes) {
        client.socket.send(Unpooled.copiedBuffer(firstBytes, UTF_8));
        rig.node.passEverywhere(100);

        assertThat(rig.events()).contains("replace the gRPC client rocketmq-client-java by the Remoting client");
    }

    @Test
    void aCreatedTopicKeepsItsOptionsIfAFileHasOnlyItsName() {
        client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=fresh");
        QueueView stream =
                rig.node.tenants.tenant("acme").group("signed").queues().get("fresh");

        assertThat(ClientDeclaration.kept("signed/fresh", stream.options(), stream.labels(), Map.of(), Set.of())
                        .options())
                .contains("form", "maxAgeMs", "maxMessages")
                .doesNotContain("keepUnacked");
        assertThat(ClientDeclaration.kept("signed/retry.g", stream.options(), stream.labels(), Map.of(), Set.of())
                        .options())
                .contains("keepUnacked");
    }

    @Test
    void aRetryTopicHasARouteButUsesNoQueue() {
        assertThat(client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=%RETRY%g")
                        .getCode())
                .isZero();
        assertThat(client.pull(0, "topic=%RETRY%g", "sysFlag=2").getCode()).isEqualTo(19);
        assertThat(Objects.requireNonNull(Objects.requireNonNull(rig.node.tenants.tenant("acme"))
                                .group("signed"))
                        .queues())
                .containsOnlyKeys("t");
    }

    @Test
    void aRefusedLoginOrRouteLeavesAnEvent() {
        client.secret = "wrong";
        assertThat(client.send("x").getCode()).isEqualTo(16);
        assertThat(isClosed(client)).isTrue();
        RocketRig.Client reader = rig.connect(0);
        reader.key = "key-of-acme-reader";
        assertThat(reader.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=missing")
                        .getCode())
                .isEqualTo(17);
        assertThat(rig.events()).contains("secret is wrong", "no stream signed/missing");
    }

    @Test
    void everyLaterRequestNeedsTheSignatureOfTheLoginsKey() {
        client.send("first");
        client.secret = "wrong";
        assertThat(client.send("forged").getCode()).isEqualTo(16);
        client.secret = FakeTenants.SIGNING_SECRET;
        client.key = "key-of-acme-other";
        assertThat(client.send("of another key").getCode()).isEqualTo(16);
        assertThat(RocketRig.texts(rig.connect(0).pull(0))).containsExactly("first");
    }

    @Test
    void aLargeFirstRequestIsReadOnlyForAKnownKey() {
        RocketRig.Client stranger = rig.connect(0);
        stranger.key = "unknown";
        stranger.socket.send(
                stranger.encode(RequestCode.SEND_MESSAGE, new byte[500_000]).readSlice(1_000));
        assertThat(stranger.await(1).getCode()).isEqualTo(16);

        ByteBuf frame = client.encode(RequestCode.SEND_MESSAGE, new byte[500_000]);
        while (frame.isReadable()) {
            client.socket.send(frame.readSlice(Math.min(frame.readableBytes(), 16_000)));
        }
        assertThat(client.await(1).getCode()).isZero();
    }

    @Test
    void aMalformedOrOversizedFrameCostsOnlyItsConnection() {
        client.send("before");
        for (String hex : List.of(
                "7fffff00000000027b7d",
                "ffffffff00000000",
                "0000000600ffffff",
                "00000006000000027b7b",
                "00000006070000027b7d",
                "1603010200010001")) {
            for (boolean loggedIn : List.of(false, true)) {
                RocketRig.Client broken = rig.connect(0);
                if (loggedIn) {
                    broken.pull(0);
                }
                broken.socket.send(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
                assertThat(isClosed(broken)).as(hex).isTrue();
            }
        }
        assertThat(client.send("after").getCode()).isZero();
    }

    @Test
    void theDecoderOnlyDeclinesDamagedFrames() {
        for (int seed = 0; seed < 5_000; seed++) {
            Random random = new Random(seed);
            client.encoding = SerializeType.values()[seed % 2];
            ByteBuf frame = client.encode(RequestCode.SEND_BATCH_MESSAGE, new byte[22], "i=a\u0001b\u0002");
            for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
                frame.setByte(random.nextInt(frame.readableBytes()), random.nextInt());
            }
            Throwable thrown = catchThrowable(() -> {
                Command command = CommandCodec.read(frame);
                new SendRequest(command).messages(command.body(), new byte[4]).forEach(StoredForm::toMessage);
            });
            assertThat(thrown == null || thrown instanceof Declined)
                    .as("seed %d: %s", seed, thrown)
                    .isTrue();
        }
    }

    /** Signed requests reach their handlers, so these get the odd values. */
    @Test
    void oddFieldsAndBodiesMeetNoBug() {
        List<String> values =
                List.of("-1", "0", "1", "9223372036854775807", "-9223372036854775808", "x", "%RETRY%g", "a\u0002");
        List<String> names = List.of(
                "topic",
                "queueId",
                "queueOffset",
                "maxMsgNums",
                "sysFlag",
                "commitOffset",
                "timestamp",
                "offset",
                "group",
                "originTopic",
                "recallHandle",
                "batch",
                "clientID",
                "expressionType");
        List<String> bodies =
                List.of("", "[]", "{}", "{\"mqSet\":[1]}", "{\"consumerDataSet\":[{}],\"clientID\":\"c\"}");
        List<Integer> codes = List.of(10, 11, 15, 29, 30, 32, 34, 35, 36, 37, 38, 41, 42, 46, 105, 320, 370);
        client.send("first");
        for (int seed = 0; seed < 600; seed++) {
            Random random = new Random(seed);
            String[] fields = names.stream()
                    .filter(name -> !name.equals("topic") || random.nextBoolean())
                    .map(name -> name + "=" + (random.nextInt(3) > 0 ? "0" : values.get(random.nextInt(values.size()))))
                    .toArray(String[]::new);
            RemotingCommand response =
                    client.ask(codes.get(seed % codes.size()), bodies.get(random.nextInt(bodies.size())), fields);
            assertThat(String.valueOf(response.getRemark())).as("seed %d", seed).doesNotContain("see its log");
        }
    }

    private void sendOneWayInAnOutage() {
        client.send("a");
        rig.node.shards.lose(CommandType.PUBLISH, Integer.MAX_VALUE);
        client.oneWay = true;
        client.begin(RequestCode.SEND_MESSAGE, "b");
        client.begin(RequestCode.SEND_MESSAGE, "c");
        client.oneWay = false;
    }

    @Test
    void aFailedQueryClosesTheConnectionOnlyAfterItsSends() {
        sendOneWayInAnOutage();
        client.begin(RequestCode.QUERY_CONSUMER_OFFSET, "", "topic=secret");
        rig.node.passEverywhere(4_000);
        rig.node.shards.lose(CommandType.PUBLISH, 0);
        rig.node.passEverywhere(2_000);
        assertThat(isClosed(client)).isTrue();
        assertThat(RocketRig.texts(rig.connect(0).pull(0))).containsExactly("a", "b", "c");
        assertThat(rig.events()).doesNotContain("may be lost");
    }

    @Test
    void sendsThatADrainDropsLeaveAnEvent() {
        sendOneWayInAnOutage();
        rig.node.drain();
        rig.node.passEverywhere(4_000);
        assertThat(isClosed(client)).isTrue();
        assertThat(rig.events()).contains("may be lost");
    }

    @Test
    void eachProducerGroupIsCheckedAndAFailedCheckIsRepeated() {
        List<String> checked = new ArrayList<>();
        rig.node.shards.responder = query -> {
            checked.add(((DeferredPage.Query) query).owner());
            return checked.size() == 1
                    ? Future.failedFuture("no leader")
                    : Future.future(page -> rig.node.time.after(
                            20, () -> page.complete(new DeferredPage(List.of(), DeferredPage.Cursor.START))));
        };
        client.ask(
                RequestCode.HEART_BEAT,
                "{'clientID':'c','producerDataSet':[{'groupName':'x'},{'groupName':'y'},{'groupName':'z'}]}"
                        .replace('\'', '"'));
        rig.node.passEverywhere(10_000);
        assertThat(checked).hasSize(4).contains("x", "y", "z").endsWith(checked.get(0));
    }
}
