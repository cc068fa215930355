package io.sluice.gatewayamqp091;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to the deliveries of a channel whose global prefetch is full. */
final class BlockedConsumersTest extends RabbitClientFixture {
    private static final String TIMEOUT = "x-consumer-timeout";

    @BeforeEach
    void connect() throws IOException {
        openChannel();
    }

    @ParameterizedTest
    @CsvSource({"1, shared, 0", "1, shared, 30000", "1, single, 30000", "2, shared, 0", "2, single, 30000"})
    void aChannelThatALateMessageFillsTakesNothingFromItsOtherQueues(long partitions, String mode, long timeoutMs)
            throws IOException {
        declare("timed", Map.of(TIMEOUT, 2_000));
        rig.admin.makeQueue(
                "amqp/other", Map.of("partitions", partitions, "consumerMode", mode, "ackTimeoutMs", timeoutMs));
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consumeWith("timed", Map.of());
        consumeWith("other", Map.of("x-priority", 1));
        publish("timed", 1);
        next(Basic.Deliver.class);
        rig.passEverywhere(3_000);

        RabbitClientFixture healthy = new RabbitClientFixture(rig) {};
        healthy.openChannel();
        healthy.call(new Basic.Consume(0, "other", "c", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        publish("other", 3);
        rig.passEverywhere(2_500);
        for (int i = 0; i < 3; i++) {
            healthy.send(1, new Basic.Ack(healthy.next(Basic.Deliver.class).getDeliveryTag(), false));
            rig.passEverywhere(100);
        }
        assertThat(socket.in.readableBytes()).isZero();

        call(new Basic.Cancel("timed", false), Basic.CancelOk.class);
        send(1, new Basic.Ack(1, false));
        rig.passEverywhere(500);
        publish("other", 1);
        rig.passEverywhere(500);
        assertThat(next(Basic.Deliver.class).getConsumerTag()).isEqualTo("other");
        assertThat(healthy.socket.in.readableBytes()).isZero();
    }

    @Test
    void aChannelThatStillWorksServesItsOtherQueuesInTurn() throws IOException {
        declare("timed", Map.of(TIMEOUT, 2_000));
        declare("busy", Map.of());
        call(new Basic.Qos(0, 2, true), Basic.QosOk.class);
        for (String queue : List.of("timed", "busy", "jobs")) {
            consumeWith(queue, Map.of());
        }
        publish("timed", 1);
        next(Basic.Deliver.class);
        publish("busy", 10);
        rig.passEverywhere(3_000);
        publish("jobs", 1);
        List<String> served = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Basic.Deliver delivery = next(Basic.Deliver.class);
            served.add(delivery.getConsumerTag());
            rig.passEverywhere(3_000);
            send(1, new Basic.Ack(delivery.getDeliveryTag(), false));
        }
        assertThat(served).contains("jobs");
    }

    @Test
    void aChannelThatAMessageOfAReplacedConsumerFillsTakesNothing() throws IOException {
        declare("timed", Map.of(TIMEOUT, 2_000));
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        Basic.Consume exclusive = new Basic.Consume(0, "timed", "c", false, false, true, false, Map.of());
        call(exclusive, Basic.ConsumeOk.class);
        consumeWith("jobs", Map.of());
        publish("timed", 1);
        next(Basic.Deliver.class);
        rig.passEverywhere(3_000);
        RabbitClientFixture successor = new RabbitClientFixture(rig) {};
        successor.openChannel();
        successor.call(exclusive, Basic.ConsumeOk.class);
        publish("jobs", 1);
        rig.passEverywhere(2_500);
        assertThat(rig.jobs().ready()).isOne();
        send(1, new Basic.Ack(1, false));
        rig.passEverywhere(500);
        assertThat(next(Basic.Deliver.class).getConsumerTag()).isEqualTo("jobs");
    }

    @Test
    void aMessageThatTheChannelCouldNotTakeDoesNotFail() throws IOException {
        rig.admin.makeQueue("amqp/" + QueueOption.DEFAULT_DEAD_LETTER_QUEUE, Map.of("partitions", 2L));
        rig.admin.makeQueue(
                "amqp/split",
                Map.of("partitions", 2L, "ackTimeoutMs", 2_000L, "maxDeliveries", 1L, "poison", "dead-letter"));
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consumeWith("jobs", Map.of());
        consumeWith("split", Map.of());
        publish("jobs", 1);
        next(Basic.Deliver.class);
        publish("split", 1);
        rig.passEverywhere(70_000);
        call(new Basic.Get(0, QueueOption.DEFAULT_DEAD_LETTER_QUEUE, true), Basic.GetEmpty.class);
        send(1, new Basic.Ack(1, false));
        rig.passEverywhere(500);
        send(1, new Basic.Ack(next(Basic.Deliver.class).getDeliveryTag(), false));
    }

    @Test
    void aLateMessageOfADeletedQueueStillBlocksItsChannel() throws IOException {
        call(
                new Queue.Declare(0, "timed", false, false, true, false, false, Map.of(TIMEOUT, 2_000)),
                Queue.DeclareOk.class);
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consumeWith("timed", Map.of());
        consumeWith("jobs", Map.of());
        publish("timed", 1);
        next(Basic.Deliver.class);
        rig.passEverywhere(3_000);
        call(new Queue.Delete(0, "timed", false, false, false), Queue.DeleteOk.class);
        publish("jobs", 1);
        assertThat(rig.jobs().unacked()).isOne();
        rig.passEverywhere(2_500);
        assertThat(rig.jobs().ready()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5_000})
    void aMessageThatWasRequeuedWhileItWaitedForTheChannelRunsOnlyOnce(int ackAfterMs) throws IOException {
        rig.admin.makeQueue("amqp/timed", Map.of("partitions", 2L, "ackTimeoutMs", 2_500L));
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consumeWith("jobs", Map.of());
        consumeWith("timed", Map.of());
        publish("jobs", 1);
        next(Basic.Deliver.class);
        publish("timed", 1);
        rig.passEverywhere(1_000);
        assertThat(unackedInPartitions("timed")).isOne();
        for (int i = 0; i < 7_000 && unackedInPartitions("timed") > 0; i++) {
            rig.passEverywhere(10);
        }
        rig.passEverywhere(ackAfterMs);
        call(new Basic.Get(0, "timed", true), Basic.GetOk.class);

        send(1, new Basic.Ack(1, false));
        rig.passEverywhere(500);
        assertThat(socket.in.readableBytes()).isZero();
        publish("timed", 1);
        rig.passEverywhere(500);
        assertThat(next(Basic.Deliver.class).getRedelivered()).isFalse();
    }

    @Test
    void aJobOfADeletedQueueBlocksNoOtherConsumerOfItsChannel() throws IOException {
        call(new Queue.Declare(0, "own", false, false, true, false, false, Map.of()), Queue.DeclareOk.class);
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consumeWith("own", Map.of());
        consumeWith("jobs", Map.of());
        publish("own", 1);
        next(Basic.Deliver.class);
        call(new Queue.Delete(0, "own", false, false, false), Queue.DeleteOk.class);
        publish("jobs", 1);
        rig.passEverywhere(5_000);
        assertThat(rig.jobs().unacked()).isOne();
    }

    @Test
    void noConsumerIsBlockedUntilTheClusterIsUpgraded() throws IOException {
        AdapterRig old = new AdapterRig(false, FormatFeature.TIMED_OUT_CONSUMERS.since() - 1);
        RabbitClientFixture client = new RabbitClientFixture(old) {};
        client.openChannel();
        client.call(new Queue.Declare(0, "gone", false, true, false, false, false, Map.of()), Queue.DeclareOk.class);
        client.call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        client.call(new Basic.Consume(0, "gone", "a", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        client.consume("b", false);
        client.publish("gone", 1);
        client.next(Basic.Deliver.class);
        client.call(new Queue.Delete(0, "gone", false, false, false), Queue.DeleteOk.class);
        // The rig sends no event for this deletion, so the gateway's probe finds that the shard has lost the consumer.
        old.passEverywhere(30_000);
        client.publish("jobs", 1);
        old.passEverywhere(5_000);

        client.send(1, new Basic.Ack(1, false));
        old.passEverywhere(500);
        assertThat(client.next(Basic.Deliver.class).getRedelivered()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aBlockedConsumerTakesNothingFromAddedPartitions(long partitions) throws IOException {
        declare("timed", Map.of(TIMEOUT, 2_000));
        rig.admin.makeQueue("amqp/other", Map.of("partitions", partitions));
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consumeWith("timed", Map.of());
        consumeWith("other", Map.of());
        publish("timed", 1);
        next(Basic.Deliver.class);
        publish("other", 1);
        rig.passEverywhere(5_000);

        rig.admin.redefine("amqp/other", Map.of("partitions", 3L));
        rig.passEverywhere(2_000);
        RabbitClientFixture publisher = new RabbitClientFixture(rig) {};
        publisher.openChannel();
        publisher.publish("other", 8);
        rig.passEverywhere(2_000);
        for (int i = 0; i < 9; i++) {
            call(new Basic.Get(0, "other", true), Basic.GetOk.class);
        }
    }

    /** A partition does not count the other partitions' messages towards a global prefetch, so it delivers more. */
    private long unackedInPartitions(String queue) {
        return rig.stats("amqp/" + queue).unacked()
                + rig.stats("amqp~1/" + queue).unacked();
    }
}
