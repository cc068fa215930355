package io.sluice.gatewayrocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.Position;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.gatewayrocketmq.wire.StoredForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.compression.CompressorFactory;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;

/** Sends, pulls and retries of single connections. */
class SendAndPullTest {
    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client client = rig.connect(0);

    private static String next(RemotingCommand pulled) {
        return pulled.getExtFields().get("nextBeginOffset");
    }

    @Test
    void aReusedUniqueKeyIsNoDuplicateAndIdsHaveThePosition() throws Exception {
        client.send("a", "properties=UNIQ_KEY\u0001K\u0002", "queueId=1");
        String id = client.send("a", "properties=UNIQ_KEY\u0001K\u0002", "queueId=1")
                .getExtFields()
                .get("msgId");
        List<MessageExt> both = RocketRig.messages(client.pull(0, "queueId=1"));
        assertThat(both).hasSize(2);
        assertThat(MessageDecoder.decodeMessageId(id).getOffset())
                .isEqualTo(both.get(1).getCommitLogOffset());
        assertThat(Position.of(both.get(1).getCommitLogOffset()))
                .extracting(Position::retry, Position::partition, Position::offset)
                .containsExactly(false, 1, 1L);
    }

    @Test
    void sendsOutlastALostCommandOnceAndInOrder() {
        client.send("a");
        rig.node.shards.lose(CommandType.PUBLISH, 1);
        List<Integer> ids = Stream.of("b", "c", "d")
                .map(text -> client.begin(RequestCode.SEND_MESSAGE, text))
                .toList();
        assertThat(ids.stream().map(id -> client.await(id).getExtFields().get("queueOffset")))
                .containsExactly("1", "2", "3");
        assertThat(RocketRig.texts(client.pull(0))).containsExactly("a", "b", "c", "d");
    }

    @Test
    void aSendWaitsASecondForTheRateButAOneWaySendOutlastsItsClient() {
        RocketRig limited = RocketRig.withPublishRate(new Limits.Rate(2, 2));
        RocketRig.Client sender = limited.connect(0);
        sender.oneWay = true;
        IntStream.range(0, 12).forEach(i -> sender.begin(RequestCode.SEND_MESSAGE, "m" + i));
        sender.oneWay = false;
        int refused = sender.begin(RequestCode.SEND_MESSAGE, "refused");
        limited.node.passEverywhere(900);
        assertThat(sender.response(refused)).isNull();
        limited.node.passEverywhere(200);
        assertThat(sender.response(refused))
                .extracting(RemotingCommand::getCode)
                .isEqualTo(2);
        sender.socket.close();
        limited.node.passEverywhere(10_000);
        assertThat(RocketRig.texts(limited.connect(0).pull(0))).hasSize(12).endsWith("m11");
    }

    @Test
    void aFullQuotaRaisesAnErrorInTheClient() {
        rig.node.tenants.gate(AdapterRig.ACME).storageFull = true;
        assertThat(client.send("a").getCode()).isEqualTo(14);
    }

    @Test
    void pullsOfOneConnectionWaitSideBySide() {
        int first = client.beginPull(0, "sysFlag=2");
        int second = client.beginPull(0, "sysFlag=2", "queueId=1");
        AtomicInteger reads = new AtomicInteger();
        rig.node.reads.beforeEach = read -> reads.incrementAndGet();
        rig.node.passEverywhere(3_000);
        assertThat(reads).hasValueLessThan(10);
        client.send("a", "queueId=1");
        assertThat(RocketRig.texts(client.await(second))).containsExactly("a");
        assertThat(client.response(first)).isNull();
        assertThat(client.await(first).getCode()).isEqualTo(19);
    }

    @Test
    void aThrottledPullIsHeld() {
        client.send("a");
        client.send("b");
        rig.node.tenants.gate(AdapterRig.ACME).deliverWaitNs = 5_000_000_000L;
        assertThat(RocketRig.texts(client.pull(0, "maxMsgNums=1"))).containsExactly("a");
        int held = client.beginPull(1, "sysFlag=2");
        rig.node.passEverywhere(3_000);
        assertThat(client.response(held)).isNull();
        assertThat(RocketRig.texts(client.await(held))).containsExactly("b");
    }

    @Test
    void onlyAnOffsetOutOfRangeIsMoved() {
        client.send("a");
        RemotingCommand beyond = client.pull(5);
        assertThat(List.<Object>of(beyond.getCode(), next(beyond))).containsExactly(21, "1");
        rig.node.reads.deposed = true;
        assertThat(client.pull(5).getCode()).isEqualTo(14);
    }

    @Test
    void aRunningConsumerBeyondTheEndMovesToTheFirstOffset() {
        client.send("a");
        RemotingCommand beyond = client.pull(5, "sysFlag=2");
        assertThat(List.<Object>of(beyond.getCode(), next(beyond))).containsExactly(21, "0");
    }

    @Test
    void aPullAdvancesPastFilteredMessages() {
        IntStream.range(0, 40).forEach(i -> client.send("m" + i, "properties=TAGS\u0001" + (i == 35 ? "b" : "a")));
        client.heartbeat("c", "TAG", "b");
        assertThat(RocketRig.texts(client.pull(0))).containsExactly("m35");
        RemotingCommand rest = client.pull(36);
        assertThat(List.<Object>of(rest.getCode(), next(rest))).containsExactly(20, "40");
        // The client has changed its subscription, and its heartbeat is missing.
        assertThat(RocketRig.texts(client.pull(36, "subVersion=8"))).hasSize(4);
    }

    @Test
    void theTextOperatorsOfSqlTakeTheirTextLiterally() {
        client.send("sign", "properties=n\u00015%_!'s");
        client.send("words", "properties=n\u0001n CONTAINS 'x'");
        client.send("missing");
        Map.of(
                        "n contains '%_!''s'", List.of("sign"),
                        "n STARTSWITH '5' OR n ENDSWITH '_'", List.of("sign"),
                        "n NOT CONTAINS '%'", List.of("words"),
                        "NOT (n ENDSWITH 's')", List.of("words", "missing"),
                        "n IN ('n CONTAINS ''x''')", List.of("words"))
                .forEach((sql, texts) -> assertThat(RocketRig.texts(
                                client.pull(0, "sysFlag=4", "expressionType=SQL92", "subscription=" + sql)))
                        .as(sql)
                        .isEqualTo(texts));
    }

    @Test
    void aConnectionWithoutAHeartbeatGetsItsSqlFromTheCoordinator() {
        client.send("small", "properties=n\u00011");
        client.send("large", "properties=n\u00019");
        client.heartbeat("c", "SQL92", "n > 5");
        RocketRig.Client moved = rig.connect(2);
        assertThat(RocketRig.texts(moved.pull(0, "expressionType=SQL92"))).containsExactly("large");
        assertThat(moved.pull(0, "expressionType=SQL92", "subVersion=8").getCode())
                .isEqualTo(25);
    }

    @Test
    void aMessageOfAnotherProtocolStaysDecodable() {
        rig.node.admin.makeQueue("signed/other", Map.of("form", "stream"));
        Message wide =
                Message.of("wide").withKey("k").withHeader("odd", "a\u0002b").withHeader("TAGS", "tag");
        rig.node.publish(
                "signed/other",
                MessageWriter.toBuffer(wide.withOrigin(new OriginSection(OriginSection.ROCKETMQ, new byte[20]))));
        rig.node.publish("signed/other", MessageWriter.toBuffer(Message.of("next")));
        List<MessageExt> both = RocketRig.messages(client.pull(0, "topic=other"));
        assertThat(both.get(0).getProperties()).containsOnlyKeys("UNIQ_KEY", "TAGS", "KEYS", "MSG_REGION");
        assertThat(both.get(1).getMsgId()).hasSize(32).isNotEqualTo(both.get(0).getMsgId());
        assertThat(MessageProperties.encode(Map.of("long", "x".repeat(33_000), "a", "b")))
                .hasSize(4);
        assertThat(client.send("x", "properties=p\u0001" + "x".repeat(32_000)).getCode())
                .isEqualTo(13);
    }

    @Test
    void otherProtocolsSeeKeysTagsAndPropertiesButNothingInternal() {
        Map<String, String> properties = MessageProperties.parse(
                MessageDecoder.messageProperties2String(Map.of("KEYS", "k", "TAGS", "t", "own", "é", "UNIQ_KEY", "U")));
        ByteBuffer stored = MessageWriter.toBuffer(
                StoredForm.toMessage(new RocketMessage(1, 2, new byte[16], 3, properties, new byte[] {4})));
        assertThat(MessageFormat.key(stored, 0)).isEqualTo("k");
        assertThat(MessageReader.headers(stored, 0)).isEqualTo(Map.of("KEYS", "k", "TAGS", "t", "own", "é"));
        assertThat(HexFormat.of()
                        .formatHex(Objects.requireNonNull(MessageReader.origin(stored, 0))
                                .metadata()))
                .isEqualTo("00000001" + "0000000000000002" + "00000003" + "10" + "00".repeat(16)
                        + "554e49515f4b4559015502");
    }

    @Test
    void aCompressedBodyCannotGrowBeyondTheTenantsSize() throws Exception {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 100_000);
        byte[] packed = CompressorFactory.getCompressor(CompressionType.ZLIB).compress(new byte[5_000_000], 5);
        client.socket.send(client.encode(RequestCode.SEND_MESSAGE, packed, "sysFlag=1"));
        assertThat(client.await(1).getRemark()).contains("exceeds 100000 bytes");
    }

    @Test
    void aDirectRetryBeyondItsMaximumIsADeadLetter() {
        client.send("again", "topic=%RETRY%g", "reconsumeTimes=2", "maxReconsumeTimes=2");
        client.send("dead", "topic=%RETRY%g", "reconsumeTimes=3", "maxReconsumeTimes=2", "properties=DELAY\u00015");
        assertThat(RocketRig.texts(client.pull(0, "topic=%RETRY%g"))).containsExactly("again");
        assertThat(RocketRig.texts(client.pull(0, "topic=dlq.g"))).containsExactly("dead");
    }

    @Test
    void anEmptyBodyIsDeliveredCompressed() {
        rig.node.admin.makeQueue("signed/other", Map.of("form", "stream"));
        rig.node.publish("signed/other", MessageWriter.toBuffer(Message.of("")));
        RemotingCommand pulled = client.pull(0, "topic=other");
        assertThat(RocketRig.messages(pulled).get(0).getBody()).isEmpty();
        assertThat(MessageDecoder.decode(ByteBuffer.wrap(pulled.getBody()), true, false)
                        .getBody())
                .hasSize(8);
    }

    @Test
    void aCompressedBodyNeedsOnlyAboutItsOwnMemory() throws Exception {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 8 << 20);
        client.send("first");
        Runnable uncrowd = rig.node.crowd();
        int id = 1;
        for (CompressionType type : CompressionType.values()) {
            byte[] packed = CompressorFactory.getCompressor(type).compress(new byte[20_000], 5);
            client.socket.send(
                    client.encode(RequestCode.SEND_MESSAGE, packed, "sysFlag=" + (1 | type.getCompressionFlag())));
            assertThat(client.await(++id).getCode()).as("%s", type).isZero();
        }
        uncrowd.run();
        assertThat(RocketRig.messages(client.pull(1)).stream().map(each -> each.getBody().length))
                .containsExactly(20_000, 20_000, 20_000);
    }

    @Test
    void theFilterOfAHeldPullIsCharged() {
        client.pull(0);
        HeapAccount heap = rig.node.tenants.heap;
        long before = heap.heldBytes(AdapterRig.ACME);
        String tags = "subscription="
                + IntStream.range(0, 2_000).mapToObj(i -> "t" + i).collect(Collectors.joining("||"));
        int held = client.beginPull(0, "sysFlag=6", tags);
        assertThat(heap.heldBytes(AdapterRig.ACME)).isGreaterThan(before + 150_000);
        assertThat(client.await(held).getCode()).isEqualTo(19);
        assertThat(heap.heldBytes(AdapterRig.ACME)).isLessThan(before + 50_000);
        heap.fullElsewhere(Map.of(AdapterRig.ACME, Set.of(HeapUse.CLIENTS)));
        assertThat(client.pull(0, "sysFlag=4", tags).getCode()).isEqualTo(2);
        assertThat(client.pull(0, "sysFlag=4", "subscription=a").getCode()).isEqualTo(19);
    }

    @Test
    void aSendDoesNotOvertakeOneThatWaitsForItsTopic() {
        Promise<Verdict> created = Promise.promise();
        rig.node.admin.queueFaults.add(created.future());
        client.begin(RequestCode.SEND_MESSAGE, "a", "topic=new");
        rig.node.admin.makeQueue("signed/new", Map.of("form", "stream"));
        int second = client.begin(RequestCode.SEND_MESSAGE, "b", "topic=new");
        created.complete(Verdict.ADMITTED);
        client.await(second);
        assertThat(RocketRig.texts(client.pull(0, "topic=new"))).containsExactly("a", "b");
    }

    @Test
    void aOneWaySendOutlastsItsClientInAnOutage() {
        rig.node.shards.lose(CommandType.OPEN_PRODUCER, Integer.MAX_VALUE);
        client.oneWay = true;
        client.begin(RequestCode.SEND_MESSAGE, "b");
        client.socket.close();
        rig.node.passEverywhere(5_000);
        rig.node.shards.lose(CommandType.OPEN_PRODUCER, 0);
        rig.node.passEverywhere(2_000);
        assertThat(RocketRig.texts(rig.connect(0).pull(0))).containsExactly("b");
    }

    @Test
    void aRequestForAReplyIsRefusedBeforeAnyHandlerGetsIt() {
        assertThat(client.send("ping", "properties=REPLY_TO_CLIENT\u0001c").getRemark())
                .contains("request and reply");
        assertThat(client.pull(0).getCode()).isEqualTo(19);
    }
}
