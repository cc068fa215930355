package io.sluice.gatewayrocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.config.HeapUse;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.command.ResetOffsetsCommand;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Limits;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;

/** The members, locks and offsets of a group. Its clients use the nodes 0 and 2, and node 1 coordinates at first. */
class ConsumerGroupTest {
    private static final String NO_NODE = "9";

    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client a = rig.connect(0);
    private final RocketRig.Client b = rig.connect(2);

    private static List<Object> members(RocketRig.Client client) {
        RemotingCommand list = client.ask(RequestCode.GET_CONSUMER_LIST_BY_GROUP, "");
        return new JsonObject(new String(list.getBody(), UTF_8))
                .getJsonArray("consumerIdList").stream().toList();
    }

    private static String lockBody(String id) {
        return JsonObject.of(
                        "consumerGroup",
                        "g",
                        "clientId",
                        id,
                        "mqSet",
                        JsonArray.of(JsonObject.of("topic", "t", "queueId", 0)))
                .encode();
    }

    private static boolean locks(RocketRig.Client client, String id) {
        return new String(client.ask(RequestCode.LOCK_BATCH_MQ, lockBody(id)).getBody(), UTF_8).contains("queueId");
    }

    private static String offset(RocketRig.Client client, String... fields) {
        RemotingCommand response = client.ask(RequestCode.QUERY_CONSUMER_OFFSET, "", fields);
        return response.getCode() == 22 ? "none" : response.getExtFields().get("offset");
    }

    private static int notifications(RocketRig.Client client) {
        assertThat(client.response(0)).isNull();
        return client.notifications;
    }

    @Test
    void aGroupThatLacksHeapLeavesAnEventThatNamesTheDeletionOfOldGroups() {
        a.send("logs in");
        rig.node.tenants.heap.fullElsewhere(Map.of(AdapterRig.ACME, Set.of(HeapUse.CLIENTS)));
        a.begin(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=1");
        rig.node.passEverywhere(1_000);
        assertThat(rig.events()).contains("a consumer group could not be stored", "sluice presence delete");
    }

    @Test
    void aStreamWithKeepUnackedIsRetainedFromTheFirstQueryOfAMemberAndAfterARewind() {
        rig.node.admin.redefine(RocketRig.STREAM, Map.of("form", "stream", "keepUnacked", true, "partitions", 2L));
        List<Promise<Void>> retentions = rig.node.admin.retentions;
        offset(a);
        assertThat(rig.node.neededFloors(RocketRig.STREAM)).as("no member").isEmpty();

        a.heartbeat("a", "TAG", "*");
        int query = a.begin(RequestCode.QUERY_CONSUMER_OFFSET, "");
        rig.node.passEverywhere(500);
        assertThat(a.response(query)).isNull();
        retentions.get(0).complete();
        assertThat(a.await(query).getCode()).isZero();

        a.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=5");
        a.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=7");
        assertThat(retentions).hasSize(1);
        assertThat(rig.node.neededFloors(RocketRig.STREAM).values())
                .containsExactly(new GroupFloor(8, "%ROCKETMQ%g"), new GroupFloor(1, "%ROCKETMQ%g"));

        assertThat(rig.events()).doesNotContain("keepUnacked");
        RemotingCommand rewound = a.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=2");
        assertThat(rewound.getCode()).as("although the partitions are silent").isZero();
        assertThat(retentions).hasSize(2);
        rig.node.passEverywhere(1_000);
        assertThat(rig.events()).contains("keepUnacked does not protect");
    }

    @Test
    void theOffsetInADeletedRetryTopicIsNotGivenToAReturningConsumer() {
        a.send("again", "topic=%RETRY%g", "reconsumeTimes=1");
        a.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "topic=%RETRY%g", "commitOffset=1");
        rig.node.admin.delete(null, QueueAddress.of("signed/retry.g"));
        assertThat(offset(a, "topic=%RETRY%g")).as("the topic may be new").isEqualTo("1");
        rig.nowMs += 60_000;
        assertThat(offset(a, "topic=%RETRY%g")).isEqualTo("0");
    }

    @Test
    void membersOfAnyNodeAreNotifiedAndEndWithTheirSockets() {
        a.heartbeat("a", "TAG", "*");
        rig.node.passEverywhere(100);
        int before = notifications(a);
        b.heartbeat("b", "TAG", "*");
        rig.node.passEverywhere(100);
        assertThat(members(a)).containsExactly("a", "b");
        b.socket.close();
        rig.node.passEverywhere(100);
        assertThat(members(a)).containsExactly("a");
        assertThat(notifications(a)).isEqualTo(before + 2);
    }

    /** Resets the group to the offset, and returns whether it has that offset then. */
    private boolean resets(long offset) {
        rig.node.passEverywhere(100);
        GroupView home = rig.node.tenants.tenant(AdapterRig.ACME).group("signed");
        var topic = new ResetOffsetsCommand.Topic("t", home.queues().get("t").lastingId(), 0, List.of(offset));
        var reset = new ResetOffsetsCommand("%ROCKETMQ%g", false, List.of(topic));
        rig.node.shards.sendOnce(home.shard(), reset.forGroup(AdapterRig.ACME, home.groupId()));
        return offset(b).equals(Long.toString(offset));
    }

    @Test
    void aMemberThatLosesItsConnectionPreventsAResetUntilItsHeartbeatIsOverdue() {
        a.heartbeat("a", "TAG", "*");
        a.socket.close();
        assertThat(resets(2)).isFalse();
        rig.node.passEverywhere(43_000);
        assertThat(resets(2)).isFalse();
        rig.node.passEverywhere(3_000);
        assertThat(resets(2)).isTrue();
    }

    @Test
    void aNewCoordinatorKeepsALostMemberAndThenRemovesIt() {
        a.heartbeat("a", "TAG", "*");
        a.socket.close();
        rig.node.passEverywhere(100);
        rig.coordinator = "2";
        offset(b);
        assertThat(resets(2)).isFalse();
        rig.node.passEverywhere(46_000);
        assertThat(resets(2)).isTrue();
    }

    @Test
    void aShutdownAllowsAResetAtOnceEvenAfterALostConnection() {
        a.heartbeat("a", "TAG", "*");
        a.socket.close();
        RocketRig.Client again = rig.connect(0);
        again.heartbeat("a", "TAG", "*");
        again.ask(RequestCode.UNREGISTER_CLIENT, "", "clientID=a");
        again.socket.close();
        assertThat(resets(2)).isTrue();

        RocketRig.Client other = rig.connect(0);
        other.heartbeat("other", "TAG", "*");
        other.socket.close();
        assertThat(resets(3)).isFalse();
        b.ask(RequestCode.UNREGISTER_CLIENT, "", "clientID=other");
        assertThat(resets(3)).as("without a heartbeat in between").isTrue();
    }

    @Test
    void aNewCoordinatorHasAllMembersAtOnceAndNoneGivesAPartialList() {
        a.heartbeat("a", "TAG", "*");
        b.heartbeat("b", "TAG", "*");
        rig.coordinator = NO_NODE;
        assertThat(a.ask(RequestCode.GET_CONSUMER_LIST_BY_GROUP, "").getCode()).isEqualTo(14);
        rig.coordinator = "0";
        assertThat(members(a)).containsExactly("a", "b");
    }

    @Test
    void aMemberThatMovesKeepsItsPlaceAndASilentOneEnds() {
        a.heartbeat("a", "TAG", "*");
        b.heartbeat("a", "TAG", "*");
        a.socket.close();
        rig.node.passEverywhere(100_000);
        assertThat(members(b)).containsExactly("a");
        rig.node.passEverywhere(30_000);
        assertThat(b.ask(RequestCode.GET_CONSUMER_LIST_BY_GROUP, "").getRemark())
                .contains("no members");
    }

    @Test
    void aNewGroupBeginsAtZeroWhileTheFirstMessageIsRetained() {
        rig.node.admin.makeQueue("signed/short", Map.of("form", "stream", "maxMessages", 1L));
        a.send("first", "topic=short");
        assertThat(List.of(offset(a, "topic=short"), offset(a, "topic=short", "setZeroIfNotFound=false")))
                .containsExactly("0", "none");
        a.send("second", "topic=short");
        assertThat(offset(a, "topic=short")).isEqualTo("none");
    }

    @Test
    void aQueryThatCannotBeAnsweredClosesTheConnectionAndKeepsTheMember() {
        a.heartbeat("a", "TAG", "*");
        rig.coordinator = NO_NODE;
        int query = a.begin(RequestCode.QUERY_CONSUMER_OFFSET, "");
        rig.node.passEverywhere(4_500);
        assertThat(a.response(query)).isNull();
        assertThat(a.socket.isClosedByNode()).isTrue();
        a.socket.close();
        rig.coordinator = "1";
        assertThat(members(b)).containsExactly("a");
        int forbidden = b.begin(RequestCode.QUERY_CONSUMER_OFFSET, "", "topic=secret");
        assertThat(b.response(forbidden)).isNull();
        assertThat(b.socket.isClosedByNode()).isTrue();
    }

    @Test
    void aLockLastsAMinuteAfterAFailover() {
        assertThat(List.of(locks(a, "a"), locks(b, "b"))).containsExactly(true, false);
        rig.node.passEverywhere(20_000);
        rig.coordinator = "2";
        assertThat(locks(b, "b")).isFalse();
        rig.node.passEverywhere(59_000);
        assertThat(locks(b, "b")).isFalse();
        rig.node.passEverywhere(2_000);
        assertThat(locks(b, "b")).isTrue();
    }

    @Test
    void theCommitInsideAPullPrecedesTheUnlock() {
        assertThat(locks(a, "a")).isTrue();
        a.beginPull(0, "sysFlag=3", "commitOffset=5");
        a.ask(RequestCode.UNLOCK_BATCH_MQ, lockBody("a"));
        assertThat(locks(b, "b")).isTrue();
        assertThat(offset(b)).isEqualTo("5");
    }

    @Test
    void theLastCommitOfAClientThatLeavesOutlastsAFailover() {
        rig.coordinator = NO_NODE;
        a.oneWay = true;
        a.socket.sendAndClose(a.encode(RequestCode.UPDATE_CONSUMER_OFFSET, new byte[0], "commitOffset=9"));
        rig.node.passEverywhere(3_000);
        rig.coordinator = "2";
        rig.node.passEverywhere(2_000);
        assertThat(offset(b)).isEqualTo("9");
    }

    @Test
    void aClientThatHasLeftLongAgoNeitherCommitsNorLocks() {
        RocketRig limited = RocketRig.withPublishRate(new Limits.Rate(2, 2));
        RocketRig.Client gone = limited.connect(0);
        gone.heartbeat("gone", "TAG", "*");
        gone.oneWay = true;
        ByteBuf last = Unpooled.buffer();
        for (int i = 0; i < 120; i++) {
            last.writeBytes(gone.encode(RequestCode.SEND_MESSAGE, new byte[50_000]));
        }
        last.writeBytes(gone.encode(RequestCode.UPDATE_CONSUMER_OFFSET, new byte[0], "commitOffset=1"));
        last.writeBytes(gone.encode(RequestCode.LOCK_BATCH_MQ, lockBody("gone").getBytes(UTF_8)));
        gone.socket.sendAndClose(last);
        limited.node.passEverywhere(35_000);
        RocketRig.Client successor = limited.connect(2);
        successor.heartbeat("successor", "TAG", "*");
        assertThat(members(successor)).containsExactly("successor");
        successor.ask(RequestCode.UPDATE_CONSUMER_OFFSET, "", "commitOffset=50");
        limited.node.passEverywhere(40_000);

        assertThat(limited.node.stats(RocketRig.STREAM).accepted()).isEqualTo(120);
        assertThat(offset(successor)).isEqualTo("50");
        assertThat(locks(successor, "successor")).isTrue();
    }

    @Test
    void aGroupWithoutRoomKeepsItsMembersAndEndsItsLeases() {
        a.heartbeat("a".repeat(255), "SQL92", "n = '" + "x".repeat(1_000) + "'");
        assertThat(locks(a, "gone")).isTrue();
        rig.node.passEverywhere(1_000);
        int before = notifications(a);
        int claims = rig.node.shards.count(CommandType.CLAIM);
        rig.node.shards.flagOverLimit(CommandType.CHANGE_PRESENCE);
        String join = JsonObject.of("clientID", "b", "consumerDataSet", JsonArray.of(JsonObject.of("groupName", "g")))
                .encode();
        assertThat(b.ask(RequestCode.HEART_BEAT, join).getRemark()).contains("has reached a size or heap limit");
        rig.node.passEverywhere(20_000);

        assertThat(members(a)).hasSize(1);
        assertThat(notifications(a)).isEqualTo(before);
        assertThat(rig.node.shards.count(CommandType.CLAIM)).isEqualTo(claims);
    }
}
