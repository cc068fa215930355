package io.sluice.gatewayrocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.protocol.QueueOption;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which settings of RocketMQ's clients are reported as having no effect. */
class ClientSettingsTest {
    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client client = rig.connect(0);

    private void heartbeat(String model, String start, boolean hasFilterClass) {
        JsonObject subscription = JsonObject.of("topic", "t", "subString", "*", "classFilterMode", hasFilterClass);
        JsonObject consumer = JsonObject.of("groupName", "g", "messageModel", model, "consumeFromWhere", start)
                .put("unitMode", false)
                .put("subscriptionDataSet", JsonArray.of(subscription));
        JsonObject body = JsonObject.of("clientID", "c", "consumerDataSet", JsonArray.of(consumer));
        assertThat(client.ask(RequestCode.HEART_BEAT, body.encode()).getCode()).isZero();
    }

    @Test
    void reportsAStartByTimeOfAnOlderTenantAndAFilterClass() {
        heartbeat("CLUSTERING", "CONSUME_FROM_TIMESTAMP", /* hasFilterClass= */ false);
        rig.node.tenants.createdFormat = 6;
        heartbeat("CLUSTERING", "CONSUME_FROM_FIRST_OFFSET", /* hasFilterClass= */ false);
        heartbeat("BROADCASTING", "CONSUME_FROM_TIMESTAMP", /* hasFilterClass= */ false);
        assertThat(rig.node.ignoredSettings()).isEmpty();

        heartbeat("CLUSTERING", "CONSUME_FROM_TIMESTAMP", /* hasFilterClass= */ true);
        assertThat(rig.node.ignoredSettings())
                .containsExactly("classFilterMode on signed/t", "consumeFromWhere=CONSUME_FROM_TIMESTAMP on signed/t");
    }

    @Test
    void reportsAStartAtTheEndOnlyIfTheNewGroupGetsOldMessages() {
        rig.node.tenants.createdFormat = 6;
        client.send("first");
        heartbeat("CLUSTERING", "CONSUME_FROM_LAST_OFFSET", /* hasFilterClass= */ false);
        queryOffset();
        rig.nowMs += 120_000;
        heartbeat("CLUSTERING", "CONSUME_FROM_FIRST_OFFSET", /* hasFilterClass= */ false);
        queryOffset();
        assertThat(rig.node.ignoredSettings()).isEmpty();

        heartbeat("CLUSTERING", "CONSUME_FROM_LAST_OFFSET", /* hasFilterClass= */ false);
        queryOffset();
        assertThat(rig.node.ignoredSettings())
                .containsExactly("CONSUME_FROM_LAST_OFFSET with old messages on signed/t");
    }

    @Test
    void reportsTheOptionsOfSubscriptionsAtACommit() {
        client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=1");
        assertThat(rig.node.ignoredSettings()).isEmpty();

        rig.node.admin.redefine(
                RocketRig.STREAM,
                Map.of(
                        "form",
                        "stream",
                        "consumerMode",
                        "single",
                        "orderByKey",
                        true,
                        "ackTimeoutMs",
                        60_000L,
                        "maxDeliveries",
                        3L,
                        "deadLetterQueue",
                        "dead",
                        "redeliveryDelayMs",
                        1_000L));
        client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=2");
        assertThat(rig.node.ignoredSettings())
                .hasSize(6)
                .allMatch(report -> report.endsWith(" with a consumer group on signed/t"));
    }

    @Test
    void aNewRetryTopicKeepsUnackedMessagesIfTheTopicDoes() {
        client.send("a");
        sendBack("early");
        rig.node.admin.redefine(RocketRig.STREAM, Map.of("form", "stream", "keepUnacked", true));
        sendBack("late");
        client.send("a copy", "topic=%RETRY%own", "properties=RETRY_TOPIC\u0001t");
        assertThat(Stream.of("early", "late", "own"))
                .extracting(group -> rig.node
                        .tenants
                        .tenant(AdapterRig.ACME)
                        .queuesOf("signed")
                        .get("retry." + group)
                        .options()
                        .get(QueueOption.KEEP_UNACKED))
                .containsExactly(false, true, true);
        assertThat(rig.node.ignoredSettings()).isEmpty();

        sendBack("early");
        assertThat(rig.node.ignoredSettings()).containsExactly("keepUnacked for retries on signed/retry.early");
    }

    private void sendBack(String group) {
        String[] fields = {"group=" + group, "originTopic=t", "offset=0"};
        assertThat(client.ask(RequestCode.CONSUMER_SEND_MSG_BACK, "", fields).getCode())
                .isZero();
    }

    private void queryOffset() {
        assertThat(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, "").getExtFields())
                .containsEntry("offset", "0");
        rig.node.passEverywhere(100);
    }

    @Test
    void reportsSystemPropertiesButNotThoseOfTheApplication() {
        client.send("plain", "properties=TAGS\1a\2WAIT\1false\2priority\1high\2", "unitMode=false");
        assertThat(rig.node.ignoredSettings()).isEmpty();

        client.send("urgent", "properties=_SYS_MSG_PRIORITY_\1" + "9\2");
        assertThat(rig.node.ignoredSettings()).containsExactly("_SYS_MSG_PRIORITY_ on signed/t");
    }

    @Test
    void reportsTheFieldsOfSendsAndPulls() {
        rig.node.admin.makeQueue("signed/four", Map.of("form", "stream", "partitions", 4L));
        client.send("has the queues that it asks for", "defaultTopicQueueNums=2", "ns=shop");
        client.send("asks for nothing", "topic=four", "defaultTopicQueueNums=0", "defaultTopic=");
        assertThat(rig.node.ignoredSettings()).containsExactly("ns on signed/t");
        client.send("has others", "topic=four", "defaultTopicQueueNums=8", "defaultTopic=TBW102");
        client.pull(0, "priority=1");

        assertThat(rig.node.ignoredSettings())
                .containsExactly(
                        "defaultTopicQueueNums other than 4 on signed/four", "ns on signed/t", "priority on signed/t");
    }
}
