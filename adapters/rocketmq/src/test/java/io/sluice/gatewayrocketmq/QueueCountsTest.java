package io.sluice.gatewayrocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeQueueAdmin;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;

/** How {@code createTopic} and {@code defaultTopicQueueNums} choose a topic's queues. */
class QueueCountsTest {
    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client client = rig.connect(0);

    private static RemotingCommand create(RocketRig.Client by, String topic, int count, String... fields) {
        Stream<String> usual = Stream.of("topic=" + topic, "readQueueNums=" + count, "writeQueueNums=" + count);
        return by.ask(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                "",
                Stream.concat(usual, Stream.of(fields)).toArray(String[]::new));
    }

    /** Returns the numbers of the queues to write and to read. */
    private List<Integer> route(String topic) {
        byte[] body = client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, "", "topic=" + topic)
                .getBody();
        JsonObject queues = new JsonObject(new String(body, UTF_8))
                .getJsonArray("queueDatas")
                .getJsonObject(0);
        return List.of(queues.getInteger("writeQueueNums"), queues.getInteger("readQueueNums"));
    }

    @Test
    void createTopicCreatesAndResizesATopicWithoutLosingAMessage() {
        assertThat(create(client, "new", 3, "perm=6", "order=false", "attributes=", "force=false")
                        .getCode())
                .isZero();
        assertThat(route("new")).containsExactly(3, 3);
        client.send("kept", "topic=new", "queueId=2");
        assertThat(create(client, "new", 8).getCode()).isZero();
        assertThat(route("new")).containsExactly(8, 8);

        assertThat(create(client, "new", 2).getCode()).isZero();
        assertThat(route("new")).containsExactly(2, 8);
        assertThat(RocketRig.texts(client.pull(0, "topic=new", "queueId=2"))).containsExactly("kept");
        assertThat(client.send("by an old route", "topic=new", "queueId=7").getExtFields())
                .containsEntry("queueId", "1");
        assertThat(rig.node.ignoredSettings()).isEmpty();
    }

    @Test
    void partitionsThatAnOperatorAddsEndALowerNumber() {
        rig.node.admin.makeQueue(
                "signed/grown", Map.of("form", "stream", "partitions", 6L), Map.of("rocketmq.queues", "2/4"));

        assertThat(route("grown")).containsExactly(6, 6);
    }

    @Test
    void createTopicNamesWhatItLacks() {
        RocketRig.Client other = rig.connect(1);
        other.key = "key-of-acme-publisher";
        assertThat(create(other, "new", 2).getRemark()).contains("permission to manage");
        assertThat(create(client, "new", 0).getRemark()).contains("from 1 to 256");
        assertThat(create(client, "new", 257).getRemark()).contains("from 1 to 256");
        assertThat(create(client, "new", 2, "perm=4").getRemark()).contains("readable and writable");
        assertThat(create(client, "TBW102", 2).getRemark()).contains("reserved");
        rig.node.admin.checkFaults.add(FakeQueueAdmin.refused(ErrorCode.QUOTA_EXCEEDED));
        assertThat(create(client, "new", 2).getRemark()).contains("QUOTA_EXCEEDED");
        assertThat(rig.node.tenants.tenant("acme").queuesOf("signed")).containsOnlyKeys("t");

        rig.node.admin.makeQueue("signed/work", Map.of());
        assertThat(create(client, "work", 2).getRemark()).contains("not a stream");
    }

    @Test
    void theFirstSendChoosesTheQueuesOfATopicThatARouteHasCreated() {
        assertThat(route("wide")).containsExactly(4, 4);
        client.send("a", "topic=wide", "defaultTopicQueueNums=8");
        rig.connect(1).send("b", "topic=wide", "defaultTopicQueueNums=2");
        assertThat(route("wide")).containsExactly(8, 8);

        route("single");
        List<String> bodies = List.of("0", "1", "2", "3");
        bodies.stream()
                .map(body -> client.begin(
                        RequestCode.SEND_MESSAGE, body, "topic=single", "queueId=" + body, "defaultTopicQueueNums=1"))
                .toList()
                .forEach(client::await);
        assertThat(RocketRig.texts(client.pull(0, "topic=single"))).isEqualTo(bodies);
        assertThat(route("single")).containsExactly(1, 4);
        assertThat(rig.events())
                .contains("topic wide went from 4 to 8 queues", "call createTopic before the first send")
                .doesNotContain("to 2 queues", "topic single");
        assertThat(rig.node.ignoredSettings()).isEmpty();
    }

    @Test
    void aSendKeepsFourQueuesIfTheTopicIsInUseOrItsTenantIsOlder() {
        client.send("a", "topic=used", "queueId=3");
        create(client, "chosen", 4);
        List.of("used", "chosen").forEach(topic -> client.send("b", "topic=" + topic, "defaultTopicQueueNums=8"));
        route("full");
        rig.node.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.QUOTA_EXCEEDED));
        assertThat(client.send("c", "topic=full", "defaultTopicQueueNums=8").getCode())
                .isZero();
        assertThat(rig.events()).contains("topic full keeps four queues");
        rig.node.tenants.createdFormat = 6;
        client.send("d", "topic=older", "defaultTopicQueueNums=8");

        for (String topic : List.of("used", "chosen", "full", "older")) {
            assertThat(route(topic)).containsExactly(4, 4);
            assertThat(rig.node.ignoredSettings()).contains("defaultTopicQueueNums other than 4 on signed/" + topic);
        }
    }
}
