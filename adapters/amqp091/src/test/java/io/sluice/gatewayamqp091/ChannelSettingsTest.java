package io.sluice.gatewayamqp091;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Exchange;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import com.rabbitmq.client.impl.AMQImpl.Tx;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.FakeQueueAdmin;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.metrics.Event;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RabbitArguments;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer timeouts, and the reports of arguments that have no effect. */
final class ChannelSettingsTest extends RabbitClientFixture {
    private static final String TIMEOUT = "x-consumer-timeout";

    @BeforeEach
    void connect() throws IOException {
        openChannel();
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 45_000})
    void theQueueArgumentTimesOutAGetAndItsLateAckLeavesTheChannelOpen(int timeoutMs) throws IOException {
        declare("timed", Map.of(TIMEOUT, timeoutMs));
        publish("timed", 1);
        call(new Basic.Get(0, "timed", false), Basic.GetOk.class);
        rig.passEverywhere(timeoutMs - 200);
        assertThat(rig.stats("amqp/timed").unacked()).isOne();
        rig.passEverywhere(400);
        assertThat(rig.stats("amqp/timed").unacked()).isZero();

        rig.passEverywhere(20_000);
        call(new Basic.Get(0, "timed", false), Basic.GetOk.class);
        send(1, new Basic.Ack(1, false));
        assertThat(rig.stats("amqp/timed").unacked()).isOne();
        call(new Basic.Get(0, "timed", false), Basic.GetEmpty.class);
        assertThat(rig.ignoredSettings()).isEmpty();
    }

    @Test
    void aGetStaysUnackedUntilItsQueueGetsATimeout() throws IOException {
        publish("jobs", 1);
        call(new Basic.Get(0, "jobs", false), Basic.GetOk.class);
        rig.passEverywhere(70_000);
        assertThat(rig.jobs().unacked()).isOne();

        rig.admin.redefine("amqp/jobs", Map.of("ackTimeoutMs", 60_000L));
        rig.passEverywhere(11_000);
        assertThat(rig.jobs().unacked()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 60_000})
    void theConsumerArgumentReplacesTheTimeoutOfTheQueue(int queueTimeoutMs) throws IOException {
        declare("timed", queueTimeoutMs == 0 ? Map.of() : Map.of(TIMEOUT, queueTimeoutMs));
        publish("timed", 1);
        consumeWith("timed", Map.of(TIMEOUT, 5_000));
        next(Basic.Deliver.class);
        call(new Basic.Cancel("timed", false), Basic.CancelOk.class);
        rig.passEverywhere(4_500);
        assertThat(rig.stats("amqp/timed").unacked()).isOne();
        rig.passEverywhere(1_000);
        assertThat(rig.stats("amqp/timed").unacked()).isZero();
    }

    @Test
    void anOpenTransactionDelaysNoTimeout() throws IOException {
        declare("timed", Map.of(TIMEOUT, 2_000));
        publish("timed", 1);
        consumeWith("timed", Map.of());
        next(Basic.Deliver.class);
        call(new Tx.Select(), Tx.SelectOk.class);
        publish("jobs", 1);
        rig.passEverywhere(3_000);
        assertThat(rig.stats("amqp/timed").ready()).isOne();
    }

    @Test
    void getsAndConsumersTimeOutInAQueueWithPartitions() throws IOException {
        rig.admin.makeQueue("amqp/split", Map.of("partitions", 2L, "ackTimeoutMs", 20_000L));
        publish("split", 1);
        call(new Basic.Get(0, "split", false), Basic.GetOk.class);
        consumeWith("split", Map.of(TIMEOUT, 2_000));
        rig.passEverywhere(19_000);
        assertThat(socket.in.readableBytes()).isZero();
        rig.passEverywhere(2_500);
        next(Basic.Deliver.class);

        rig.passEverywhere(4_000);
        call(new Basic.Get(0, "split", true), Basic.GetOk.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aConsumerWhoseTimeoutExpiresDuringItsCommitGetsFurtherMessages(long partitions) throws IOException {
        rig.admin.makeQueue("amqp/timed", Map.of("partitions", partitions));
        consumeWith("timed", Map.of(TIMEOUT, 2_000));
        // A transaction can ack only a message of partition 0 together with a publish to another queue.
        rig.publish("amqp/timed", MessageWriter.toBuffer(Message.of("first")));
        next(Basic.Deliver.class);
        call(new Tx.Select(), Tx.SelectOk.class);
        publish("jobs", 1);
        call(new Tx.Commit(), Tx.CommitOk.class);
        send(1, new Basic.Ack(1, false));
        publish("jobs", 1);
        rig.passEverywhere(1_700);
        rig.shards.hold();
        send(1, new Tx.Commit());
        rig.passEverywhere(400);
        assertThat(rig.meters.events().find("acme", event -> event.kind() == Event.Kind.CONSUMER_HUNG, 1))
                .hasSize(1);
        rig.release();
        next(Tx.CommitOk.class);

        RabbitClientFixture publisher = new RabbitClientFixture(rig) {};
        publisher.openChannel();
        publisher.publish("timed", 1);
        rig.passEverywhere(500);
        assertThat(next(Basic.Deliver.class).getRedelivered()).isFalse();
    }

    @Test
    void theConsumerArgumentStillAppliesWhenTheQueueGetsPartitions() throws IOException {
        consumeWith("jobs", Map.of(TIMEOUT, 5_000));
        rig.admin.redefine("amqp/jobs", Map.of("partitions", 2L));
        rig.passEverywhere(2_000);
        publish("jobs", 1);
        next(Basic.Deliver.class);
        rig.passEverywhere(4_500);
        call(new Basic.Get(0, "jobs", true), Basic.GetEmpty.class);
        rig.passEverywhere(1_500);
        call(new Basic.Get(0, "jobs", true), Basic.GetOk.class);
    }

    @Test
    void aStreamAndAnExclusiveQueueAcceptTheQueueArgument() throws IOException {
        declare("log", Map.of("x-queue-type", "stream", TIMEOUT, 5_000));
        call(
                new Queue.Declare(0, "own", false, false, true, false, false, Map.of(TIMEOUT, 2_000)),
                Queue.DeclareOk.class);
        publish("own", 1);
        call(new Basic.Get(0, "own", false), Basic.GetOk.class);
        rig.passEverywhere(3_500);
        call(new Basic.Get(0, "own", false), Basic.GetOk.class);
        assertThat(rig.ignoredSettings()).isEmpty();
    }

    @Test
    void theLowerOfThePolicyKeyAndTheQueueArgumentApplies() {
        PolicySpec policy = PolicySpec.of("p", "", "queues", 0, Map.of("consumer-timeout", 5_000));
        assertThat(Stream.of(1_000, 9_000))
                .extracting(ms -> policy.over(
                                RabbitArguments.of(Map.of(TIMEOUT, ms)).options())
                        .get(QueueOption.ACK_TIMEOUT_MS))
                .containsExactly(1_000L, 5_000L);
    }

    @Test
    void reportsAMandatoryDirectReplyButNoOtherMandatoryMessage() throws IOException {
        publish("jobs", 1);
        assertThat(rig.ignoredSettings()).isEmpty();
        publish(ReplyNames.toName(rig.awaitReplies(new FakeLink("10.0.0.2"))), 1);
        assertThat(rig.ignoredSettings()).containsExactly("mandatory for a direct reply on ");
    }

    @Test
    void aRedeclarationWithAnotherTimeoutSucceedsAndIsReported() throws IOException {
        declare("old", Map.of());
        declare("old", Map.of(TIMEOUT, 5_000));
        declare("new", Map.of(TIMEOUT, 5_000));
        declare("new", Map.of(TIMEOUT, 5_000));
        declare("new", Map.of());
        assertThat(rig.ignoredSettings()).containsExactly(TIMEOUT + " on amqp/old");
    }

    @Test
    void aKeyThatMayNotSetATimeoutGetsItsQueueWithoutOne() throws IOException {
        rig.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.FORBIDDEN));
        declare("timed", Map.of(TIMEOUT, 1_000));
        publish("timed", 1);
        call(new Basic.Get(0, "timed", false), Basic.GetOk.class);
        rig.passEverywhere(5_000);
        assertThat(rig.stats("amqp/timed").unacked()).isOne();
        assertThat(rig.ignoredSettings()).containsExactly(TIMEOUT + " on amqp/timed");
    }

    @Test
    void bothArgumentsAreOnlyReportedUntilTheClusterIsUpgraded() throws IOException {
        AdapterRig old = new AdapterRig(false, FormatFeature.TIMED_PULLS.since() - 1);
        RabbitClientFixture client = new RabbitClientFixture(old) {};
        client.openChannel();
        Map<String, Object> timeout = Map.of(TIMEOUT, 1_000);
        client.call(new Queue.Declare(0, "timed", false, true, false, false, false, timeout), Queue.DeclareOk.class);
        client.publish("timed", 1);
        client.call(new Basic.Consume(0, "timed", "c", false, false, false, false, timeout), Basic.ConsumeOk.class);
        client.next(Basic.Deliver.class);
        old.passEverywhere(5_000);
        assertThat(client.socket.in.readableBytes()).isZero();
        assertThat(old.stats("amqp/timed").unacked()).isOne();
        assertThat(old.ignoredSettings()).containsOnly(TIMEOUT + " before format version 7 on amqp/timed");
    }

    @Test
    void theRecordOfADeclarationHasTheTimeoutOnlyWhenNoNodeComparesIt() {
        String note = RabbitArguments.of(Map.of(TIMEOUT, 5)).note(true, false);
        int since = FormatFeature.TIMED_PULLS.since();
        assertThat(RabbitArguments.noteInVersion(note, since)).contains(TIMEOUT);
        assertThat(RabbitArguments.noteInVersion(note, since - 1))
                .isEqualTo(RabbitArguments.of(Map.of()).note(true, false));
    }

    @Test
    void reportsQueueArgumentsByTheTypeOfTheirQueue() throws IOException {
        declare("a", Map.of("x-delivery-limit", 3, "x-queue-mode", "lazy", "x-max-lenght", 1, "x-max-priority", 5));
        declare("b", Map.of("x-queue-type", "quorum", "x-delivery-limit", 3, "x-max-priority", 5, TIMEOUT, "soon"));
        declare("c", Map.of("x-queue-type", "stream", "x-max-age", "1D", "x-single-active-consumer", true));
        declare("jobs", Map.of("x-max-length", 3, "x-message-ttl", 1_000, "x-expires", 60_000));
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        TIMEOUT + " with an invalid type or value on amqp/b",
                        "x-delivery-limit on amqp/a",
                        "x-expires on amqp/jobs",
                        "x-max-lenght on amqp/a",
                        "x-max-priority on amqp/b",
                        "x-message-ttl on amqp/jobs",
                        "x-single-active-consumer on amqp/c");
    }

    @Test
    void reportsArgumentsOfExchangesAndBindings() throws IOException {
        Map<String, Object> arguments = Map.of("alternate-exchange", "other", "x-delayed-type", "direct", "x-odd", 1);
        call(
                new Exchange.Declare(0, "e", "headers", false, true, false, false, false, arguments),
                Exchange.DeclareOk.class);
        Map<String, Object> unmatched = Map.of("x-match", "all", "colour", "red", "x-region", "eu");
        call(new Queue.Bind(0, "jobs", "e", "", false, unmatched), Queue.BindOk.class);
        Map<String, Object> matched = Map.of("x-match", "all-with-x", "x-zone", "a");
        call(new Queue.Bind(0, "jobs", "e", "", false, matched), Queue.BindOk.class);
        assertThat(rig.ignoredSettings())
                .containsExactly("x-delayed-type on amqp/e", "x-odd on amqp/e", "x-region on amqp/jobs");
    }

    @Test
    void reportsArgumentsAndFlagsOfConsumers() throws IOException {
        declare("log", Map.of("x-queue-type", "stream"));
        consumeWith("log", Map.of("x-stream-offset", "first", "x-stream-filter", "eu", "x-odd", 1, "x-priority", 1));
        consumeWith("jobs", Map.of("x-stream-offset", "first", "x-priority", 1));
        call(new Basic.Consume(0, "jobs", "", true, false, false, false, Map.of()), Basic.ConsumeOk.class);
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "no-local on amqp/jobs",
                        "x-odd on amqp/log",
                        "x-priority with a stream on amqp/log",
                        "x-stream-filter on amqp/log",
                        "x-stream-offset without a stream on amqp/jobs");
    }

    @Test
    void reportsDelaysAndPrioritiesThatHaveNoEffect() throws IOException {
        declareExchange("later", "x-delayed-message", Map.of("x-delayed-type", "direct"));
        declareExchange("plain", "direct", Map.of());
        declareExchange("front", "fanout", Map.of());
        call(new Exchange.Bind(0, "later", "front", "", false, Map.of()), Exchange.BindOk.class);
        declare("ranked", Map.of("x-max-priority", 9));
        publishWith("later", "jobs", 60_000.5, 9);
        publishWith("front", "jobs", "60000", 0);
        publishWith("", "jobs", -100, 4);
        publishWith("", "ranked", 0, 9);
        assertThat(rig.ignoredSettings()).isEmpty();

        publishWith("later", "jobs", "60s", 0);
        publishWith("plain", "jobs", 60_000, 0);
        publishWith("", "jobs", 60_000, 9);
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "priority in a queue without priorities on amqp/jobs",
                        "x-delay that is no number on amqp/later",
                        "x-delay without a delayed exchange on amqp/jobs",
                        "x-delay without a delayed exchange on amqp/plain");
    }

    @Test
    void reportsTheExpirationAndThePriorityOfAMessageForAStream() throws IOException {
        declare("log", Map.of("x-queue-type", "stream"));
        AMQP.BasicProperties.Builder properties = new AMQP.BasicProperties.Builder().expiration("60000");
        send(1, new Basic.Publish(0, "", "jobs", false, false));
        send(properties.build().toFrame(1, 0));
        send(1, new Basic.Publish(0, "", "log", false, false));
        send(properties.priority(9).build().toFrame(1, 0));
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "expiration in a stream or state queue on amqp/log",
                        "priority in a stream or state queue on amqp/log");
    }

    private void publishWith(String exchange, String key, Object delay, int priority) throws IOException {
        send(1, new Basic.Publish(0, exchange, key, false, false));
        send(new AMQP.BasicProperties.Builder()
                .headers(Map.of("x-delay", delay))
                .priority(priority)
                .build()
                .toFrame(1, 0));
    }

    private void declareExchange(String name, String type, Map<String, Object> arguments) throws IOException {
        call(
                new Exchange.Declare(0, name, type, false, true, false, false, false, arguments),
                Exchange.DeclareOk.class);
    }
}
