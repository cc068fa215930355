package io.sluice.gatewayrocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.StreamRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

/** What many waiting pulls cost, and what ends their wait. */
class WaitingPullsTest {
    private static final int COUNT = 100;

    private final RocketRig rig = new RocketRig(new AdapterRig());
    private final RocketRig.Client client = rig.connect(0);
    private final List<StreamRead> reads = new ArrayList<>();

    private List<Integer> beginPulls(String... fields) {
        rig.node.reads.beforeEach = reads::add;
        String[] waiting =
                Stream.concat(Stream.of("sysFlag=2"), Stream.of(fields)).toArray(String[]::new);
        return IntStream.range(0, COUNT)
                .mapToObj(i -> client.beginPull(0, waiting))
                .toList();
    }

    @Test
    void theyShareOneRequestAndOneTimerAndWriteNothing() {
        client.pull(0);
        int timers = rig.node.time.timersSet();
        long index = rig.node.reads.machine().appliedIndex();
        List<Integer> pulls = beginPulls();
        rig.node.time.pass(5_000);
        assertThat(reads).hasSizeLessThan(8);
        assertThat(rig.node.time.timersSet()).isLessThan(timers + 5);
        assertThat(pulls).allMatch(id -> client.response(id) == null);
        rig.node.time.pass(10_000);
        assertThat(pulls).allMatch(id -> client.response(id).getCode() == ResponseCode.PULL_NOT_FOUND);
        assertThat(rig.node.reads.machine().appliedIndex()).isEqualTo(index);
    }

    @Test
    void aMessageWakesAllOfThemAtOnce() {
        List<Integer> pulls = beginPulls();
        client.send("a");
        assertThat(pulls)
                .allSatisfy(
                        id -> assertThat(RocketRig.texts(client.response(id))).containsExactly("a"));
    }

    @Test
    void theyWaitDuringAPauseAndItsEndWakesThem() {
        pause(true);
        client.send("a");
        List<Integer> pulls = beginPulls();
        rig.node.time.pass(5_000);
        assertThat(reads).hasSizeLessThan(8);
        assertThat(pulls).allMatch(id -> client.response(id) == null);
        RemotingCommand empty = client.pull(0);
        assertThat(empty.getCode()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(empty.getExtFields()).containsEntry("nextBeginOffset", "0");

        pause(false);
        rig.node.time.pass(20);
        assertThat(pulls)
                .allSatisfy(
                        id -> assertThat(RocketRig.texts(client.response(id))).containsExactly("a"));
    }

    @Test
    void aMessageOfAPausedTopicCanBeSentBackAndItsRetryWaits() {
        client.send("a");
        client.send("other", "topic=%RETRY%g", "properties=RETRY_TOPIC\u0001u");
        pause(true);
        String[] back = {"group=g", "originTopic=t", "offset=0", "delayLevel=1"};
        assertThat(client.ask(RequestCode.CONSUMER_SEND_MSG_BACK, "", back).getCode())
                .isZero();
        client.send("again", "topic=%RETRY%g", "properties=RETRY_TOPIC\u0001t");
        assertThat(RocketRig.texts(client.pull(0, "topic=%RETRY%g"))).containsExactly("other");

        rig.node.reads.beforeEach = reads::add;
        int pull = client.beginPull(1, "topic=%RETRY%g", "sysFlag=2");
        rig.node.time.pass(5_000);
        assertThat(client.response(pull)).isNull();
        assertThat(reads).hasSizeLessThan(12);
        pause(false);
        rig.node.time.pass(1_200);
        assertThat(RocketRig.texts(client.response(pull))).startsWith("again");
    }

    private void pause(boolean paused) {
        rig.node.admin.redefine(RocketRig.STREAM, Map.of("form", "stream", "paused", paused));
    }

    @Test
    void theyRetryASilentShardTogetherAndFindItsNextLeader() {
        List<Integer> pulls = beginPulls();
        rig.node.reads.silentShards.add(0);
        rig.node.time.pass(5_000);
        assertThat(reads).hasSizeLessThan(8);
        client.send("a");
        rig.node.reads.silentShards.clear();
        rig.node.time.pass(3_100);
        assertThat(pulls)
                .allSatisfy(
                        id -> assertThat(RocketRig.texts(client.response(id))).containsExactly("a"));
    }

    @Test
    void theDeletionOfTheTopicEndsThem() {
        List<Integer> pulls = beginPulls();
        rig.node.admin.delete(null, QueueAddress.of(RocketRig.STREAM));
        rig.node.time.pass(StreamRead.MAX_WAIT_MS + 200);
        assertThat(pulls).allMatch(id -> client.response(id).getCode() == ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void aClosedConnectionLeavesNoChargeAndNoRequest() {
        long before = rig.node.tenants.heap.heldBytes(AdapterRig.ACME);
        beginPulls();
        assertThat(rig.node.tenants.heap.heldBytes(AdapterRig.ACME)).isGreaterThan(before + 1_000 * COUNT);
        client.socket.close();
        reads.clear();
        rig.node.time.pass(3_000);
        assertThat(reads).isEmpty();
        assertThat(rig.node.reads.chargedBytes).isZero();
        assertThat(rig.node.tenants.heap.heldBytes(AdapterRig.ACME)).isEqualTo(before);
    }

    @Test
    void pullsOfAMissingRetryTopicShareOneTimerAndFindTheTopic() {
        client.pull(0);
        int timers = rig.node.time.timersSet();
        List<Integer> pulls = beginPulls("topic=%RETRY%g");
        rig.node.time.pass(3_000);
        assertThat(rig.node.time.timersSet()).isLessThan(timers + 5);
        rig.node.admin.makeQueue("signed/" + Topics.queueOf("%RETRY%g"), Map.of("form", "stream"));
        rig.node.time.pass(StreamRead.MAX_WAIT_MS + 10);
        assertThat(reads).isNotEmpty().hasSizeLessThan(4);
        assertThat(pulls).allMatch(id -> client.response(id) == null);
    }
}
