package io.sluice.gatewayrocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewayrocketmq.wire.Position;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;

/** Lookups of messages by id and by key. */
class LookupsTest {
    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client client = rig.connect(0);

    private RemotingCommand query(String key, String... fields) {
        Stream<String> usual = Stream.of("key=" + key, "maxNum=32", "beginTimestamp=0");
        return client.ask(
                RequestCode.QUERY_MESSAGE,
                "",
                Stream.concat(usual, Stream.of(fields)).toArray(String[]::new));
    }

    private void sendOthers(int count) {
        List<Message> batch = IntStream.range(0, count)
                .mapToObj(number -> new Message("t", new byte[] {1}))
                .toList();
        client.socket.send(client.encode(RequestCode.SEND_MESSAGE, MessageDecoder.encodeMessages(batch), "batch=true"));
        rig.node.passEverywhere(100);
    }

    @Test
    void findsMessagesByKeyAndUniqueKeyInAllPagesAndPartitions() {
        client.send("a", "properties=KEYS\1order-1 paid\2UNIQ_KEY\1A\2");
        sendOthers(600);
        client.send("b", "queueId=1", "properties=KEYS\1order-1\2UNIQ_KEY\1B\2");
        client.send("c", "properties=KEYS\1order-12\2");

        assertThat(RocketRig.texts(query("order-1"))).containsExactlyInAnyOrder("a", "b");
        assertThat(RocketRig.texts(query("order-1", "maxNum=1"))).containsExactly("b");
        assertThat(RocketRig.texts(query("A", "_UNIQUE_KEY_QUERY=true"))).containsExactly("a");
        assertThat(query("order-2").getCode()).isEqualTo(22);
        assertThat(query("order-1", "endTimestamp=5").getCode()).isEqualTo(22);
        assertThat(query("order-1", "beginTimestamp=" + Long.MAX_VALUE).getCode())
                .isEqualTo(22);
        assertThat(rig.events()).doesNotContain("lookup");
        assertThat(query("order-1", "topic=secret").getCode()).isEqualTo(16);
    }

    @Test
    void findsAMessageByItsOffsetId() {
        client.send("a", "queueId=1");
        String id = client.send("b", "queueId=1").getExtFields().get("msgId");
        long position = Long.parseLong(id.substring(16), 16);

        assertThat(RocketRig.texts(view("offset=" + position))).containsExactly("b");
        assertThat(RocketRig.messages(query(id, "_UNIQUE_KEY_QUERY=true"))
                        .getFirst()
                        .getMsgId())
                .isEqualTo(id);
        assertThat(view("offset=" + position, "topic=").getRemark()).contains("does not support", "viewMessage");
        for (long other : List.of(position + 1, -1L, Long.MAX_VALUE)) {
            assertThat(view("offset=" + other).getRemark()).contains("no message at", "by their msgId");
        }
    }

    @Test
    void theOffsetIdOfAnotherTopicFindsNothing() {
        client.send("a");
        String id = client.send("b", "topic=other").getExtFields().get("msgId");
        String offset = "offset=" + Long.parseLong(id.substring(16), 16);

        assertThat(RocketRig.texts(view(offset, "topic=other"))).containsExactly("b");
        assertThat(view(offset).getRemark()).contains("no message at", "Check the topic");
        assertThat(client.ask(RequestCode.CONSUMER_SEND_MSG_BACK, "", "group=g", "originTopic=t", offset)
                        .getRemark())
                .contains("send a copy to the retry topic");
    }

    @Test
    void anOlderTenantKeepsItsOffsetIds() {
        rig.node.tenants.createdFormat = 6;
        client.send("a", "queueId=1");

        assertThat(client.send("b", "queueId=1").getExtFields().get("msgId")).endsWith("0010000000000001");
        assertThat(RocketRig.texts(view("offset=" + 0x10000000000001L))).containsExactly("b");
    }

    @Test
    void aLargeOffsetDisplacesTheHash() {
        Position last = new Position(true, 255, (1L << 38) - 1, Position.hashOf(16_382));
        assertThat(Position.of(last.number())).isEqualTo(last);
        assertThat(Position.of(new Position(true, 255, 1L << 38, 7).number()))
                .isEqualTo(new Position(true, 255, 1L << 38, Position.NO_HASH));
    }

    private RemotingCommand view(String... fields) {
        return client.ask(RequestCode.VIEW_MESSAGE_BY_ID, "", fields);
    }

    @Test
    void aQueryThatGivesUpLeavesAnEvent() {
        client.send("far back", "properties=KEYS\1order-1\2");
        IntStream.range(0, 51).forEach(batch -> sendOthers(1_000));

        assertThat(query("order-1").getCode()).isEqualTo(3);
        assertThat(rig.events()).contains("a lookup in topic t has reached its limit");
    }
}
