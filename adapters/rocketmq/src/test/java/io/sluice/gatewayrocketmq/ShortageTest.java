package io.sluice.gatewayrocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.config.HeapUse;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.testsupport.ReachableHeap;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.compression.CompressorFactory;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that no client repeats, while the tenant lacks rate or memory, or the node is slow. */
class ShortageTest {
    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client client = rig.connect(0);

    @ParameterizedTest
    @ValueSource(strings = {"properties=DELAY\u00010", "properties=DELAY\u000118"})
    void oneWaySendsWaitForTheRateForMinutesAfterTheirClientHasLeft(String delay) {
        RocketRig limited = RocketRig.withPublishRate(new Limits.Rate(2, 2));
        RocketRig.Client sender = limited.connect(0);
        sender.oneWay = true;
        IntStream.range(0, 400).forEach(i -> sender.begin(RequestCode.SEND_MESSAGE, "m", delay));
        sender.socket.close();
        limited.node.passEverywhere(250_000);

        assertThat(limited.node.stats(RocketRig.STREAM).accepted()
                        + limited.node.deferred(RocketRig.STREAM).scheduled())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"properties=DELAY\u00010", "properties=DELAY\u000118", "properties=TRAN_MSG\u0001true"})
    void aBacklogOfAsynchronousSendsIsRefusedBeforeItsTimeout(String kind) {
        RocketRig limited = RocketRig.withPublishRate(new Limits.Rate(50, 1));
        RocketRig.Client sender = limited.connect(0);
        long startMs = limited.node.time.nowNs() / 1_000_000;
        // The client makes five sends in 25 ms, which is four times the rate.
        for (long bornMs = startMs + 25; bornMs <= startMs + 4_000; bornMs += 25) {
            while (!sender.socket.isReadByNode() || limited.node.time.nowNs() / 1_000_000 < bornMs) {
                limited.node.passEverywhere(5);
            }
            ByteBuf five = Unpooled.buffer();
            for (int i = 0; i < 5; i++) {
                five.writeBytes(
                        sender.encode(RequestCode.SEND_MESSAGE, new byte[50_000], kind, "bornTimestamp=" + bornMs));
            }
            sender.socket.send(five);
        }
        assertThat(limited.node.time.nowNs() / 1_000_000 - startMs).isLessThan(5_500);
        limited.node.passEverywhere(1_100);

        assertThat(IntStream.rangeClosed(1, 800).mapToObj(sender::response))
                .doesNotContainNull()
                .extracting(response -> response.getCode())
                .containsOnly(0, 2);
        limited.node.passEverywhere(2_500);
        assertThat(sender.send("after its clock was set back", "bornTimestamp=1")
                        .getCode())
                .isZero();
    }

    @Test
    void heldPullsDoNotKeepATenantWithoutMemoryFromSending() {
        rig.node.admin.makeQueue("signed/other", Map.of("form", "stream"));
        client.send("opens the producer", "topic=other");
        IntStream.range(0, 20).forEach(i -> client.beginPull(0, "sysFlag=2", "queueId=1"));
        rig.node.tenants.heap.fullElsewhere(Map.of(AdapterRig.ACME, Set.of(HeapUse.CLIENTS)));
        rig.node.shards.hold();
        client.oneWay = true;
        IntStream.range(0, 40).forEach(i -> client.begin(RequestCode.SEND_MESSAGE, "m" + i));
        client.oneWay = false;
        assertThat(client.socket.isReadByNode()).isFalse();
        rig.node.release();

        assertThat(client.send("last").getExtFields()).containsEntry("queueOffset", "40");
        assertThat(client.pull(0).getCode()).isEqualTo(2);
    }

    @Test
    void aCompressedSendWaitsForMemoryAndIsNotOvertaken() throws Exception {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 8 << 20);
        client.send("first");
        Runnable uncrowd = rig.node.crowd();
        byte[] packed = CompressorFactory.getCompressor(CompressionType.ZLIB).compress(new byte[900_000], 5);
        client.oneWay = true;
        client.socket.send(client.encode(RequestCode.SEND_MESSAGE, packed, "sysFlag=1"));
        client.oneWay = false;
        int next = client.begin(RequestCode.SEND_MESSAGE, "next");
        rig.node.passEverywhere(2_000);
        assertThat(client.response(next)).isNull();
        uncrowd.run();

        assertThat(client.await(next).getExtFields()).containsEntry("queueOffset", "2");
    }

    @Test
    void theLargestMessageCanBeRetriedAndDeadLettered() {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 5_000);
        String noise = new Random(1)
                .ints(5_000, '!', '~')
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        int size = noise.length();
        while (client.send(noise.substring(0, size)).getCode() != 0) {
            size -= 10;
        }
        assertThat(List.of(sendBack(1), sendBack(-1))).containsOnly(0);
    }

    @Test
    void aMessageOverALoweredQuotaIsCompressedForItsRetry() throws Exception {
        client.send("x".repeat(20_000));
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 5_000);

        assertThat(List.of(sendBack(1), sendBack(-1))).containsOnly(0);
        assertThat(RocketRig.texts(client.pull(0, "topic=%DLQ%g"))).containsExactly("x".repeat(20_000));
        byte[] packed = CompressorFactory.getCompressor(CompressionType.ZLIB).compress(new byte[20_000], 5);
        RocketRig.Client ordered = rig.connect(0);
        ordered.socket.send(ordered.encode(
                RequestCode.SEND_MESSAGE, packed, "topic=%RETRY%g", "sysFlag=1", "properties=RETRY_TOPIC\u0001t"));
        assertThat(ordered.await(1).getCode()).isZero();
    }

    @Test
    void aMessageThatLooksRetriedMustFitAnOrdinaryTopic() {
        rig.node.tenants.limitMessageBytes(AdapterRig.ACME, 5_000);

        assertThat(client.send("x".repeat(20_000), "properties=RETRY_TOPIC\u0001t")
                        .getRemark())
                .contains("messageBytes");
    }

    private int sendBack(int delayLevel) {
        return client.ask(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        "",
                        "group=g",
                        "originTopic=t",
                        "offset=0",
                        "delayLevel=" + delayLevel)
                .getCode();
    }

    @Test
    void aPullAndASearchWaitForATopicWhoseRouteCameEarly() {
        Promise<Verdict> created = Promise.promise();
        rig.node.admin.queueFaults.add(created.future());
        assertThat(client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=new")
                        .getCode())
                .isZero();
        int pull = client.beginPull(0, "topic=new");
        int search = client.begin(RequestCode.GET_MAX_OFFSET, "", "topic=new");
        rig.node.admin.makeQueue("signed/new", Map.of("form", "stream"));
        created.complete(Verdict.ADMITTED);

        assertThat(List.of(client.await(pull).getCode(), client.await(search).getCode()))
                .containsExactly(19, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.PULL_MESSAGE, RequestCode.GET_MAX_OFFSET})
    void theHeaderOfARequestIsChargedWhileItWaitsForItsTopic(int code) {
        rig.node.admin.queueFaults.add(Promise.<Verdict>promise().future());
        client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=new");
        long before = rig.node.tenants.heap.heldBytes(AdapterRig.ACME);
        client.begin(code, "", "topic=new", "padding=" + "x".repeat(200_000));

        assertThat(rig.node.tenants.heap.heldBytes(AdapterRig.ACME) - before).isGreaterThan(200_000);
    }

    @Test
    void eachPropertyOfASendIsChargedWhileItWaitsForItsTopic() {
        client.send("logs in with a small header");
        rig.node.admin.queueFaults.add(Promise.<Verdict>promise().future());
        String properties =
                IntStream.range(0, 3_000).mapToObj(i -> i + "\u0001v").collect(Collectors.joining("\u0002"));
        client.begin(RequestCode.SEND_MESSAGE, "m", "topic=new", "properties=" + properties);

        assertThat(client.socket.receivedBytes()).isGreaterThan(300_000);
        assertThat(client.send("m", "topic=new", "producerGroup=" + "p".repeat(200_000))
                        .getRemark())
                .contains("producer group");
    }

    @ParameterizedTest
    @CsvSource({
        RequestCode.PULL_MESSAGE + ", sysFlag=2",
        RequestCode.PULL_MESSAGE + ", sysFlag=6",
        RequestCode.SEND_MESSAGE + ", sysFlag=0",
        RequestCode.SEND_MESSAGE + ", properties=DELAY\u000118"
    })
    void anOpenPullOrSendDoesNotKeepItsHeader(int code, String field) {
        client.send("opens the producer");
        if (code == RequestCode.SEND_MESSAGE) {
            rig.node.shards.hold();
        }
        String padding = "padding=" + "x".repeat(200_000);
        long before = ReachableHeap.bytes(rig, client);
        int last = 0;
        for (int i = 0; i < 100; i++) {
            last = client.begin(code, "m", field, padding, "queueOffset=1", "suspendTimeoutMillis=15000");
        }

        assertThat(ReachableHeap.bytes(rig, client) - before).isLessThan(5_000_000);
        assertThat(client.response(last)).isNull();
        assertThat(client.socket.isReadByNode()).isTrue();
    }

    @Test
    void sendsThatWaitedForTheirShardAreNotRefusedForARate() {
        client.send("opens the producer");
        client.send("opens the producer of delayed messages", "properties=DELAY\u000118");
        String born = "bornTimestamp=" + Math.max(1, rig.node.time.nowNs() / 1_000_000);
        rig.node.shards.hold();
        ByteBuf backlog = Unpooled.buffer();
        for (int i = 0; i < 100; i++) {
            backlog.writeBytes(client.encode(
                    RequestCode.SEND_MESSAGE,
                    new byte[50_000],
                    born,
                    "properties=DELAY\u0001" + (i % 10 == 9 ? 18 : 0)));
        }
        client.socket.send(backlog);
        rig.node.passEverywhere(1_500);
        rig.node.release();

        assertThat(IntStream.rangeClosed(3, 102).map(id -> client.await(id).getCode()))
                .containsOnly(0);
    }
}
