package io.sluice.gatewayrocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a consumer group begins in a partition that has no offset. */
class GroupStartTest {
    private static final String PUSH = "CONSUME_PASSIVELY";
    private static final String PULL = "CONSUME_ACTIVELY";
    private static final String CLIENT_DECIDES = "none";

    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client producer = rig.connect(1);

    private long subscribedAgoMs;

    private RocketRig.Client join(int node, String type, String start, String... topics) {
        JsonArray subscriptions = new JsonArray();
        Stream.of(topics)
                .forEach(topic -> subscriptions.add(
                        JsonObject.of("topic", topic, "subString", "*", "subVersion", rig.nowMs - subscribedAgoMs)));
        JsonObject consumer = JsonObject.of("groupName", "g", "consumeType", type)
                .put("consumeFromWhere", "CONSUME_FROM_" + start)
                .put("subscriptionDataSet", subscriptions);
        JsonObject body = JsonObject.of("clientID", "c" + node, "consumerDataSet", JsonArray.of(consumer));
        RocketRig.Client client = rig.connect(node);
        assertThat(client.ask(RequestCode.HEART_BEAT, body.encode()).getCode()).isZero();
        return client;
    }

    private static String offset(RocketRig.Client client, String... fields) {
        RemotingCommand response = client.ask(RequestCode.QUERY_CONSUMER_OFFSET, "", fields);
        return response.getCode() == 22
                ? CLIENT_DECIDES
                : response.getExtFields().get("offset");
    }

    @Test
    void aGroupBeginsAtTheEndsThatItsFirstHeartbeatFound() {
        producer.send("old");
        RocketRig.Client first = join(0, PUSH, "LAST_OFFSET", "t");
        producer.send("new");
        producer.send("new", "queueId=1");
        first.socket.close();
        rig.coordinator = "2";

        RocketRig.Client second = join(2, PUSH, "LAST_OFFSET", "t");
        assertThat(List.of(offset(second), offset(second, "queueId=1"))).containsExactly("1", "0");
        assertThat(rig.node.ignoredSettings()).isEmpty();
    }

    private void pass(int ms) {
        rig.node.passEverywhere(ms);
        rig.nowMs += ms;
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 20_000})
    void aConsumerWhoseHeartbeatIsLateGetsWhatWasSentSinceItSubscribed(int stepMs) {
        producer.send("old");
        pass(stepMs);
        producer.send("new");
        producer.send("new", "queueId=1");
        pass(stepMs);
        subscribedAgoMs = stepMs * 3L / 2;

        RocketRig.Client late = join(0, PUSH, "LAST_OFFSET", "t");
        assertThat(List.of(offset(late), offset(late, "queueId=1"))).containsExactly("1", "0");
        assertThat(rig.events()).contains("has skipped 1 message");
    }

    @Test
    void aGroupSkipsNothingInAddedPartitionsLaterTopicsAndRetries() {
        producer.send("again", "topic=%RETRY%g");
        RocketRig.Client first = join(0, PUSH, "LAST_OFFSET", "t", "later", "%RETRY%g");
        rig.node.admin.makeQueue(RocketRig.STREAM, Map.of("form", "stream", "partitions", 3L));
        producer.send("new", "queueId=2");
        producer.send("new", "topic=later");
        rig.nowMs += 120_000;

        assertThat(List.of(offset(first, "topic=later"), offset(first, "topic=%RETRY%g")))
                .containsOnly("0");
        assertThat(offset(join(2, PUSH, "LAST_OFFSET", "t"), "queueId=2")).isEqualTo("0");
        assertThat(offset(join(1, PULL, "LAST_OFFSET", "t"), "queueId=2")).isEqualTo("0");
    }

    @Test
    void aLaterConnectionSkipsNothingInATopicThatWasMissingAtTheGroupsStart() {
        join(0, PUSH, "LAST_OFFSET", "later").socket.close();
        // A group that has not started in any topic expires sooner.
        for (int second = 0; second < 700; second++) {
            rig.node.passEverywhere(1_000);
        }
        RocketRig.Client lateProducer = rig.connect(1);
        lateProducer.send("new", "topic=later");
        lateProducer.send("new", "topic=later", "queueId=1");
        rig.coordinator = "2";

        RocketRig.Client second = join(2, PUSH, "LAST_OFFSET", "later");
        assertThat(offset(second, "topic=later")).isEqualTo("0");
        second.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "topic=later", "commitOffset=1");
        RocketRig.Client third = join(1, PUSH, "LAST_OFFSET", "later");
        assertThat(List.of(offset(third, "topic=later"), offset(third, "topic=later", "queueId=1")))
                .containsExactly("1", "0");
        assertThat(rig.events()).doesNotContain("skipped");
    }

    @Test
    void aGroupAwaitsALimitedNumberOfTopics() {
        join(
                0,
                PUSH,
                "LAST_OFFSET",
                IntStream.range(0, 1_000).mapToObj(i -> "w" + i).toArray(String[]::new));
        producer.send("new", "topic=w0");
        producer.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "topic=w0", "commitOffset=1");
        join(1, PUSH, "LAST_OFFSET", "instead");
        assertThat(rig.events()).doesNotContain("missing topics");

        join(2, PUSH, "LAST_OFFSET", "further");
        assertThat(rig.events()).contains("more than 1000 missing topics");
    }

    @Test
    void aGroupWithAnOffsetInOnePartitionSkipsNothingInTheOthers() {
        producer.send("old");
        producer.send("old", "queueId=1");
        rig.nowMs += 120_000;
        producer.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=1");

        assertThat(offset(join(0, PULL, "LAST_OFFSET", "t"), "queueId=1")).isEqualTo("0");
        assertThat(offset(join(2, PUSH, "LAST_OFFSET", "t"), "queueId=1")).isEqualTo("0");
    }

    @Test
    void theTenantIsToldOnceWhatANewGroupHasSkipped() {
        producer.send("old", "topic=other");
        producer.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "topic=other", "commitOffset=0");
        rig.node.admin.makeQueue(FakeTenants.SIGNING_GROUP + "/empty", Map.of("form", "stream"));
        List.of(0, 0, 1).forEach(partition -> producer.send("old", "queueId=" + partition));
        join(0, PUSH, "LAST_OFFSET", "t", "other", "empty");
        producer.send("new");
        join(2, PUSH, "LAST_OFFSET", "t");

        assertThat(rig.events())
                .containsOnlyOnce("skipped")
                .contains("group g has skipped 3 messages in " + RocketRig.STREAM)
                .contains("consumer-group reset", "CONSUME_FROM_FIRST_OFFSET");
    }

    @Test
    void theTenantIsAlsoToldIfTheClientLooksForTheEnd() {
        producer.send("old");

        assertThat(offset(join(0, PUSH, "LAST_OFFSET"))).isEqualTo(CLIENT_DECIDES);
        rig.node.passEverywhere(50);
        assertThat(rig.events()).contains("group g has skipped 1 message in queue 0 of " + RocketRig.STREAM);
    }

    @Test
    void aStartByTimeIsLeftToTheClientExceptForRetries() {
        producer.send("old");
        producer.send("again", "topic=%RETRY%g");
        RocketRig.Client client = join(0, PUSH, "TIMESTAMP", "t", "%RETRY%g");

        assertThat(List.of(offset(client), offset(client, "topic=%RETRY%g"))).containsExactly(CLIENT_DECIDES, "0");
    }

    @Test
    void aPullConsumerBeginsAtZeroAndIsToldIfThatMessageIsOld() {
        producer.send("first");
        RocketRig.Client client = join(0, PULL, "LAST_OFFSET", "t");
        assertThat(offset(client)).isEqualTo("0");
        assertThat(rig.node.ignoredSettings()).isEmpty();
        rig.nowMs += 120_000;

        assertThat(List.of(offset(client), offset(client, "queueId=1"))).containsOnly("0");
        rig.node.passEverywhere(50);
        assertThat(rig.node.ignoredSettings()).hasSize(1);
    }

    @Test
    void theTenantIsAlsoToldIfAPullConsumerAsksBeforeItsHeartbeat() {
        producer.send("old");
        rig.nowMs += 120_000;

        assertThat(offset(rig.connect(0))).isEqualTo("0");
        rig.node.passEverywhere(50);
        assertThat(rig.node.ignoredSettings()).hasSize(1);
    }

    @Test
    void theGroupsOfAnOlderTenantStillBeginAtZero() {
        rig.node.tenants.createdFormat = 6;
        producer.send("old");
        rig.nowMs += 120_000;

        assertThat(offset(join(0, PUSH, "LAST_OFFSET", "t"))).isEqualTo("0");
        assertThat(offset(join(1, PUSH, "TIMESTAMP", "t"))).isEqualTo("0");
        assertThat(offset(join(2, PULL, "LAST_OFFSET", "t"))).isEqualTo("0");
    }
}
