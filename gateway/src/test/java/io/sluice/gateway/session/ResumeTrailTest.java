package io.sluice.gateway.session;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static io.sluice.protocol.SubscriptionSpec.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient.Got;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client loses further connections before it has resumed its consumer. Each digit of a path is an event loop. */
final class ResumeTrailTest {
    private static final int PAST_GRACE_MS = 6_000;

    private final Map<Integer, LoopContext> loops = new HashMap<>();
    private AdapterRig rig = new AdapterRig();
    private byte[] token = new byte[0];
    private long consumerId;
    private List<Got> held;
    private PartitionClient rival;

    private PartitionClient connect(int loop) {
        LoopContext on = loop == 0
                ? rig.loop
                : loops.computeIfAbsent(loop, index -> new LoopContext(rig.loop.node(), index, rig.time, rig.time));
        PartitionClient client = new PartitionClient(rig, on, token, Features.SETTLED);
        token = client.link.last(Connected.class).resumeToken();
        return client;
    }

    /** Leaves a consumer with two unacked messages in its grace period, on loop 0. */
    private void subscribeAndLoseConnection(long partitions) {
        rig.admin.makeQueue(QUEUE, Map.of("partitions", partitions, "orderByKey", true));
        rig.time.run();
        PartitionClient first = connect(0).subscribe(10, NONE);
        publish("k:1", "k:2");
        held = first.read();
        assertThat(held).hasSize(2);
        consumerId = first.link.last(Subscribed.class).consumerId();
        rival = new PartitionClient(rig, new byte[0]).subscribe(10, NONE);
        rig.passEverywhere(20);
        lose(first);
    }

    private void publish(String... bodies) {
        new PartitionClient(rig, new byte[0]).publish(0, bodies);
    }

    private PartitionClient resume(int loop) {
        return connect(loop).send(new ResumeConsumer(1, consumerId, 2, 10, 0, QUEUE));
    }

    private void lose(PartitionClient client) {
        client.connection.closed();
        rig.time.run();
    }

    private void assertContinues(PartitionClient back) {
        assertThat(back.link.all(Failure.class)).isEmpty();
        back.subscribed();
        rig.passEverywhere(3 * PAST_GRACE_MS);
        publish("k:3");
        List<Got> later = back.read();
        assertThat(later).extracting(Got::body).containsExactly("k:3");
        held.forEach(back::ack);
        later.forEach(back::ack);
        lose(back);
        rig.passEverywhere(PAST_GRACE_MS);
        assertThat(rival.read()).isEmpty();
    }

    private void resumeWithoutLeader(String path) {
        rig.shards.drop(CommandType.ATTACH_CONSUMER, Integer.MAX_VALUE);
        path.chars().forEach(loop -> lose(resume(loop - '0')));
        rig.shards.drop(CommandType.ATTACH_CONSUMER, 0);
    }

    @ParameterizedTest
    @CsvSource({"1,2,1", "1,2,4", "1,1,1", "1,0,1", "0,1,1", "123,4,1", "123,4,4", "1212121,2,1"})
    void aConsumerOutlastsConnectionsWhoseShardHadNoLeader(String path, int last, long partitions) {
        subscribeAndLoseConnection(partitions);
        resumeWithoutLeader(path);
        assertContinues(resume(last));
    }

    @ParameterizedTest
    @CsvSource({"2,true", "2,false", "1,true", "0,true"})
    void aConsumerOutlastsATakeoverWhoseResponseCameTooLate(int last, boolean nodeNoticesLoss) {
        subscribeAndLoseConnection(1);
        rig.shards.drop(ShardEvent.Resumed.class, 1);
        PartitionClient second = resume(1);
        assertThat(second.link.all(Subscribed.class)).isEmpty();
        if (nodeNoticesLoss) {
            lose(second);
        } else {
            // Another secret leaves that connection open, as on another node.
            token = token.clone();
            token[0]++;
        }
        assertContinues(resume(last));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "12", "10", "1234", "121"})
    void aConsumerCanResumeAgainAndAgain(String path) {
        subscribeAndLoseConnection(1);
        path.chars().forEach(loop -> {
            PartitionClient next = resume(loop - '0');
            consumerId = next.link.last(Subscribed.class).consumerId();
            lose(next);
        });
        assertContinues(resume(0));
    }

    @Test
    void messagesOfAnUnansweredTakeoverAreRequeuedAfterTheGracePeriod() {
        subscribeAndLoseConnection(1);
        rig.shards.drop(ShardEvent.Resumed.class, 1);
        lose(resume(1));
        assertThat(rival.read()).isEmpty();

        rig.passEverywhere(PAST_GRACE_MS);

        assertThat(rival.read()).extracting(Got::body).containsExactly("k:1", "k:2");
        assertThat(resume(2).link.all(Failure.class)).extracting(Failure::code).containsExactly(ErrorCode.NOT_FOUND);
    }

    @Test
    void aClientThatMissedTheTokenOfAnUnansweredTakeoverIsRefused() {
        subscribeAndLoseConnection(1);
        byte[] first = token;
        rig.shards.drop(ShardEvent.Resumed.class, 1);
        lose(resume(1));
        token = first;

        assertThat(resume(1).link.all(Failure.class)).extracting(Failure::code).containsExactly(ErrorCode.NOT_FOUND);
    }

    @Test
    void aConsumerOfSeveralPartitionsIsFoundAtTheFirstAttempt() {
        subscribeAndLoseConnection(4);
        resumeWithoutLeader("123");
        int before = rig.shards.count(CommandType.ATTACH_CONSUMER);

        assertContinues(resume(4));

        assertThat(rig.shards.count(CommandType.ATTACH_CONSUMER) - before).isEqualTo(4);
    }

    @Test
    void aTokenNamesAtMostFourOrigins() {
        subscribeAndLoseConnection(1);
        resumeWithoutLeader("1234");
        assertThat(token).hasSize(48);
        int before = rig.shards.count(CommandType.ATTACH_CONSUMER);

        assertThat(resume(5).link.all(Failure.class)).extracting(Failure::code).containsExactly(ErrorCode.NOT_FOUND);

        assertThat(rig.shards.count(CommandType.ATTACH_CONSUMER) - before).isBetween(1, 7);
    }

    @Test
    void nodesOfEarlierFormatsCanReadEachToken() {
        rig = new AdapterRig(false, FormatFeature.RESUME_TRAILS.since() - 1);
        subscribeAndLoseConnection(1);
        assertContinues(resume(1));
        assertThat(token).hasSize(24);
    }
}
