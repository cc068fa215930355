package io.sluice.gatewayamqp091;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Confirm;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import com.rabbitmq.client.impl.AMQImpl.Tx;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.frame.Replied;
import io.sluice.queuegroups.api.LocalsPage;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RabbitConnectionTest extends RabbitClientFixture {
    @Test
    void aClientThatHangsUpWhileARateHoldsItsPublishLeavesAnEvent() throws IOException {
        openChannel();
        rig.holdPublishes(60_000);
        publish("jobs", 1);
        socket.close();
        rig.time.pass(4_000);
        assertThat(rig.timeouts()).singleElement().asString().contains("publish.messagesPerSecond", "raise that limit");
    }

    @Test
    void aConsumeWaitsForTheRateOfOperationsAsLongAsThatTakes() throws IOException {
        openChannel();
        rig.tenants.gate(AdapterRig.ACME).operations = 0;
        send(1, new Basic.Consume(0, "jobs", "late", false, true, false, false, Map.of()));
        rig.time.pass(60_000);
        assertThat(socket.in.readableBytes()).isZero();

        rig.tenants.gate(AdapterRig.ACME).operations = 10;
        rig.time.pass(2_000);
        next(Basic.ConsumeOk.class);
    }

    @Test
    void aCompressedDeliveryWaitsForMemoryAndIsNotOvertaken() throws IOException {
        openChannel();
        rig.publish(AdapterRig.JOBS, Reservations.compressed(3_000_000, 'x'));
        publish("jobs", 1);
        Runnable relieve = rig.crowd();
        consume("all", true);
        assertThat(socket.in.readableBytes()).isZero();

        relieve.run();
        int allBytes = socket.in.readableBytes();
        next(Basic.Deliver.class);
        assertThat(allBytes - socket.in.readableBytes()).isGreaterThan(3_000_000);
        next(Basic.Deliver.class);
        assertThat(socket.unsentBytes()).isZero();
    }

    @Test
    void aGetOfACompressedMessageWaitsForMemoryAsLongAsItTakes() throws IOException {
        openChannel();
        rig.publish(AdapterRig.JOBS, Reservations.compressed(3_000_000, 'x'));
        Runnable relieve = rig.crowd();
        send(1, new Basic.Get(0, "jobs", true));
        rig.time.pass(12_000);
        assertThat(socket.in.readableBytes()).isZero();

        relieve.run();
        next(Basic.GetOk.class);
        assertThat(socket.unsentBytes()).isZero();
    }

    @Test
    void theConsumerWithTheHigherPriorityGetsTheMessage() throws IOException {
        openChannel();
        consume("backup", true);
        Map<String, Object> priority = Map.of("x-priority", 1L << 40);
        call(new Basic.Consume(0, "jobs", "main", false, true, false, false, priority), Basic.ConsumeOk.class);
        publish("jobs", 1);
        assertThat(next(Basic.Deliver.class).getConsumerTag()).isEqualTo("main");
    }

    @Test
    void refusesAWrongKey() throws IOException {
        start("wrong");
        rig.time.pass(2_000);
        assertThat(next(Connection.Close.class).getReplyCode()).isEqualTo(403);
        assertThat(socket.isClosedByNode()).isTrue();
    }

    @Test
    void refusesAConnectionOverTheQuotaAtItsOpen() throws IOException {
        rig.tenants.gate(AdapterRig.ACME).maxConnections = 0;
        open();
        assertThat(next(Connection.Close.class).getReplyCode()).isEqualTo(530);
    }

    @Test
    void confirmsWhatIsStoredAndNacksWhatAFullQueueRefuses() throws IOException {
        openChannel();
        call(new Confirm.Select(false), Confirm.SelectOk.class);
        rig.shards.hold();
        publish("jobs", 3);
        assertThat(socket.in.readableBytes()).isZero();
        rig.release();
        assertThat(next(Basic.Ack.class)).isEqualTo(new Basic.Ack(3, true));
        publish("jobs", 1);
        assertThat(next(Basic.Nack.class).getDeliveryTag()).isEqualTo(4);
        assertThat(socket.receivedBytes()).isZero();
    }

    @Test
    void confirmsRepliesForASlowReaderUntilItsTenantHasNoMemory() throws IOException {
        FakeLink caller = new FakeLink("10.0.0.2");
        String name = ReplyNames.toName(rig.awaitReplies(caller));
        caller.readable = false;
        openChannel();
        call(new Confirm.Select(false), Confirm.SelectOk.class);
        caller.memory.unsent().add(1 << 20);
        // This takes longer than a client may stall.
        for (int i = 0; i < 500; i++) {
            caller.memory.unsent().release(1_000);
            publish(name, 1);
            next(Basic.Ack.class);
        }

        caller.memory.unsent().add(32 << 20);
        publish(name, 1);
        next(Basic.Nack.class);
        assertThat(caller.all(Replied.class)).hasSize(500);
        assertThat(socket.receivedBytes()).isZero();
    }

    @Test
    void answersACommitWhenItsRepliesHaveWaitedForTheRate() throws IOException {
        FakeLink caller = new FakeLink("10.0.0.2");
        String name = ReplyNames.toName(rig.awaitReplies(caller));
        openChannel();
        call(new Tx.Select(), Tx.SelectOk.class);
        rig.tenants.gate(AdapterRig.ACME).rejecting = true;
        rig.tenants.gate(AdapterRig.ACME).publishWaitNs = 1;
        publish(name + ".1", 1);
        publish(name + ".2", 1);
        send(1, new Tx.Commit());
        assertThat(socket.in.readableBytes()).isZero();

        rig.tenants.gate(AdapterRig.ACME).publishWaitNs = 0;
        rig.time.pass(100);
        next(Tx.CommitOk.class);
        assertThat(caller.all(Replied.class)).extracting(Replied::number).containsExactly(1L, 2L);

        caller.readable = false;
        caller.memory.unsent().add(32 << 20);
        publish(name, 1);
        send(1, new Tx.Commit());
        assertThat(next(Channel.Close.class).getReplyText()).contains("committed, but a direct reply was refused");
    }

    @Test
    void returnsAnUnroutedMessageBeforeItsConfirm() throws IOException {
        openChannel();
        call(new Confirm.Select(false), Confirm.SelectOk.class);
        publish("nowhere", 1);
        assertThat(next(Basic.Return.class).getReplyCode()).isEqualTo(312);
        next(Basic.Ack.class);
    }

    @Test
    void holdsAndChargesDeliveriesBeyondTheChannelsPrefetch() throws IOException {
        holdADelivery();
        send(1, new Basic.Ack(1, false));
        assertThat(next(Basic.Deliver.class).getConsumerTag()).isEqualTo("second");
        send(1, new Basic.Ack(2, false));
        assertThat(socket.unsentBytes()).isZero();
        assertThat(rig.jobs().left()).isEqualTo(2);
    }

    @Test
    void aNewConsumerTakesItsWholePrefetchWithoutAFurtherCommand() throws IOException {
        openChannel();
        call(new Queue.Declare(0, "work", false, true, false, false, false, Map.of()), Queue.DeclareOk.class);
        publish("work", 130);
        call(new Basic.Qos(0, 120, false), Basic.QosOk.class);
        // A change of the prefetch would now wait for the rate of operations.
        rig.tenants.gate(AdapterRig.ACME).operationWaitNs = 60_000_000_000L;
        call(new Basic.Consume(0, "work", "first", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        assertThat(rig.stats("amqp/work").ready()).isEqualTo(10);
    }

    @Test
    void aShortQueueDropsNothingOfABurstOfLargeMessages() throws IOException {
        openChannel();
        Map<String, Object> arguments = Map.of("x-max-length", 10);
        call(new Queue.Declare(0, "work", false, true, false, false, false, arguments), Queue.DeclareOk.class);
        // The second consumer of a connection starts with a small prefetch in bytes.
        consume("first", false);
        call(new Basic.Consume(0, "work", "second", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        rig.shards.hold();
        publish("work", 150);
        rig.release();
        rig.time.pass(1_000);
        assertThat(rig.stats("amqp/work").unacked()).isEqualTo(150);
    }

    @Test
    void aFullChannelLeavesMessagesInTheirQueue() throws IOException {
        openChannel();
        publish("jobs", 3);
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consume("first", false);
        next(Basic.Deliver.class);
        consume("second", false);
        assertThat(rig.jobs().ready()).isEqualTo(2);

        call(new Basic.Qos(0, 2, true), Basic.QosOk.class);
        next(Basic.Deliver.class);
        assertThat(rig.jobs().ready()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"consume,close", "consume,recover", "consume,nack", "get,close", "get,recover", "get,nack"})
    void poisonEndsAsADeadLetterHoweverItIsReturned(String taken, String returned) throws IOException {
        openChannel();
        Map<String, Object> arguments = Map.of("x-queue-type", "quorum", "x-delivery-limit", 2, "x-expires", 60_000);
        call(new Queue.Declare(0, "work", false, true, false, false, false, arguments), Queue.DeclareOk.class);
        publish("work", 1);
        for (int i = 0; i < 3; i++) {
            if (taken.equals("get")) {
                call(new Basic.Get(0, "work", false), Basic.GetOk.class);
            } else {
                call(new Basic.Consume(0, "work", "c", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
                assertThat(next(Basic.Deliver.class).getRedelivered()).isEqualTo(i > 0);
                call(new Basic.Cancel("c", false), Basic.CancelOk.class);
            }
            assertThat(lastHeaders.get("x-delivery-count")).isEqualTo(i == 0 ? null : (Object) (long) i);
            if (returned.equals("recover")) {
                call(new Basic.Recover(true), Basic.RecoverOk.class);
            } else if (returned.equals("nack")) {
                send(1, new Basic.Nack(1, false, true));
            }
            call(new Channel.Close(200, "", 0, 0), Channel.CloseOk.class);
            call(new Channel.Open(""), Channel.OpenOk.class);
        }
        call(new Basic.Get(0, "work", true), Basic.GetEmpty.class);
        call(new Basic.Get(0, "amq.dead-letters", true), Basic.GetOk.class);
    }

    @ParameterizedTest
    @CsvSource({"consume,1000", "get,1000", "transaction,1000", "consume,0"})
    void aNackThatSkipsTheQueuesBackoffIsReported(String taken, long backoffMs) throws IOException {
        rig.admin.makeQueue("amqp/work", Map.of("redeliveryDelayMs", backoffMs));
        openChannel();
        publish("work", 1);
        if (taken.equals("get")) {
            call(new Basic.Get(0, "work", false), Basic.GetOk.class);
        } else {
            call(new Basic.Consume(0, "work", "c", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
            next(Basic.Deliver.class);
        }
        if (taken.equals("transaction")) {
            call(new Tx.Select(), Tx.SelectOk.class);
        }
        send(1, new Basic.Nack(1, false, true));
        if (taken.equals("transaction")) {
            send(1, new Tx.Commit());
        }
        rig.time.pass(500);

        assertThat(rig.ignoredSettings())
                .isEqualTo(backoffMs == 0 ? List.of() : List.of("redeliveryDelayMs with a nack on amqp/work"));
    }

    @ParameterizedTest
    @CsvSource({"1", "4"})
    void aRecoverUsesUpTheAttemptsOfTheOldestMessageOnly(int partitions) throws IOException {
        rig.admin.makeQueue("amqp/" + QueueOption.DEFAULT_DEAD_LETTER_QUEUE, Map.of("partitions", partitions));
        rig.admin.makeQueue("amqp/work", Map.of("partitions", partitions, "maxDeliveries", 1, "poison", "dead-letter"));
        rig.time.run();
        openChannel();
        publish("work", 8);
        call(new Basic.Consume(0, "work", "c", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        for (int i = 0; i < 8; i++) {
            next(Basic.Deliver.class);
        }
        call(new Basic.Cancel("c", false), Basic.CancelOk.class);
        send(1, new Basic.Ack(3, false));
        call(new Basic.Recover(true), Basic.RecoverOk.class);

        call(new Basic.Consume(0, "work", "c", false, true, false, false, Map.of()), Basic.ConsumeOk.class);
        for (int i = 0; i < 6; i++) {
            assertThat(next(Basic.Deliver.class).getRedelivered()).isTrue();
        }
        assertThat(socket.in.readableBytes()).isZero();
    }

    @Test
    void aLabelMakesEveryRejectAroundACancelCount() throws IOException {
        rig.admin.makeQueue(
                "amqp/work",
                Map.of("maxDeliveries", 1, "poison", "dead-letter"),
                Map.of("sluice.countAllRejects", "true"));
        rig.time.run();
        openChannel();
        publish("work", 4);
        call(new Basic.Consume(0, "work", "c", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        for (int tag = 1; tag <= 4; tag++) {
            next(Basic.Deliver.class);
        }
        send(1, new Basic.Reject(2, true));
        call(new Basic.Cancel("c", false), Basic.CancelOk.class);
        send(1, new Basic.Reject(3, true));
        send(1, new Basic.Nack(4, true, true));

        call(new Basic.Consume(0, "work", "c", false, true, false, false, Map.of()), Basic.ConsumeOk.class);
        assertThat(socket.in.readableBytes()).isZero();
    }

    @Test
    void aNackAfterACancelUsesUpTheAttemptsOfTheFirstMessageOnly() throws IOException {
        rig.admin.makeQueue("amqp/work", Map.of("maxDeliveries", 1, "poison", "dead-letter"));
        rig.time.run();
        openChannel();
        publish("work", 4);
        call(new Basic.Consume(0, "work", "c", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        for (int tag = 1; tag <= 4; tag++) {
            next(Basic.Deliver.class);
        }
        call(new Basic.Cancel("c", false), Basic.CancelOk.class);
        send(1, new Basic.Nack(4, true, true));

        call(new Basic.Consume(0, "work", "c", false, true, false, false, Map.of()), Basic.ConsumeOk.class);
        for (int i = 0; i < 3; i++) {
            assertThat(next(Basic.Deliver.class).getRedelivered()).isTrue();
        }
        assertThat(socket.in.readableBytes()).isZero();
    }

    /** As pika does at each cancel. */
    @ParameterizedTest
    @CsvSource({"1,1,true,7", "4,1,true,7", "1,2,true,7", "4,3,true,6", "1,1,false,0"})
    void rejectsBeforeACancelUseUpTheAttemptsOfTheFirstMessageOnly(int partitions, int first, boolean atOnce, int left)
            throws IOException {
        rig.admin.makeQueue("amqp/" + QueueOption.DEFAULT_DEAD_LETTER_QUEUE, Map.of("partitions", partitions));
        rig.admin.makeQueue("amqp/work", Map.of("partitions", partitions, "maxDeliveries", 1, "poison", "dead-letter"));
        rig.time.run();
        openChannel();
        publish("work", 8);
        call(new Basic.Consume(0, "work", "c", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        for (int tag = 1; tag <= 8; tag++) {
            next(Basic.Deliver.class);
        }
        if (first == 3) {
            send(1, new Basic.Ack(2, true));
        }
        ByteBuf rejects = Unpooled.buffer();
        for (int tag = first; tag <= 8; tag++) {
            new Basic.Reject(tag, true).toFrame(1).writeTo(new DataOutputStream(new ByteBufOutputStream(rejects)));
        }
        socket.send(rejects);
        rig.time.pass(atOnce ? 0 : 60);
        call(new Basic.Cancel("c", false), Basic.CancelOk.class);
        if (first == 2) {
            // The program fails on the message that it has kept.
            send(1, new Basic.Reject(1, true));
        }

        call(new Basic.Consume(0, "work", "c", false, true, false, false, Map.of()), Basic.ConsumeOk.class);
        for (int i = 0; i < left; i++) {
            assertThat(next(Basic.Deliver.class).getRedelivered()).isTrue();
        }
        assertThat(socket.in.readableBytes()).isZero();
    }

    @Test
    void refusesArgumentsOfFormat4WhileTheVersionIs3() throws IOException {
        rig.tenants.version = 3;
        openChannel();

        send(1, new Queue.Declare(0, "work", false, false, false, true, false, Map.of("x-max-length", 0)));

        assertThat(next(Channel.Close.class).getReplyCode()).isEqualTo(406);
    }

    @Test
    void returnsTheGetsOfAClientThatMissesItsHeartbeats() throws IOException {
        heartbeatSeconds = 1;
        openChannel();
        publish("jobs", 1);
        call(new Basic.Get(0, "jobs", false), Basic.GetOk.class);

        rig.time.pass(8_000);

        assertThat(rig.jobs().ready()).isOne();
    }

    @Test
    void returnsHeldDeliveriesAtACancel() throws IOException {
        holdADelivery();
        call(new Basic.Cancel("second", false), Basic.CancelOk.class);
        assertThat(socket.unsentBytes()).isZero();
        assertThat(rig.jobs().ready()).isOne();
    }

    @Test
    void returnsAllDeliveriesBeforeItAnswersAClose() throws IOException {
        holdADelivery();
        rig.shards.hold();
        send(0, new Connection.Close(200, "", 0, 0));
        assertThat(socket.in.readableBytes()).isZero();
        rig.release();
        next(Connection.CloseOk.class);
        assertThat(socket.unsentBytes()).isZero();
        assertThat(rig.jobs().ready()).isEqualTo(2);
    }

    @Test
    void acksForAConsumerWithoutAcks() throws IOException {
        openChannel();
        publish("jobs", 3);
        consume("first", true);
        assertThat(rig.jobs().left()).isEqualTo(3);
    }

    @Test
    void commitsPublishesAndAcksTogetherAndForgetsWhatIsRolledBack() throws IOException {
        holdADelivery();
        call(new Basic.Cancel("second", false), Basic.CancelOk.class);
        call(new Basic.Cancel("first", false), Basic.CancelOk.class);
        call(new Tx.Select(), Tx.SelectOk.class);
        publish("jobs", 1);
        call(new Tx.Rollback(), Tx.RollbackOk.class);
        publish("jobs", 1);
        send(1, new Basic.Ack(1, false));
        assertThat(List.of(rig.jobs().accepted(), rig.jobs().left())).containsExactly(2L, 0L);
        assertThat(socket.receivedBytes()).isGreaterThan(BODY_BYTES);
        call(new Tx.Commit(), Tx.CommitOk.class);
        assertThat(List.of(rig.jobs().accepted(), rig.jobs().left())).containsExactly(3L, 1L);
        assertThat(socket.receivedBytes()).isZero();
    }

    @Test
    void closesTheChannelOfATransactionThatIsTooLarge() throws IOException {
        openChannel();
        call(new Tx.Select(), Tx.SelectOk.class);
        publish("jobs", TestSettings.FRAME_BYTES / BODY_BYTES + 1);
        Channel.Close close = next(Channel.Close.class);
        assertThat(close.getReplyCode()).isEqualTo(406);
        assertThat(close.getReplyText()).contains("commit more often");
        assertThat(socket.receivedBytes()).isZero();
        assertThat(rig.jobs().accepted()).isZero();
    }

    @Test
    void confirmsOpenPublishesBeforeItSendsTheClientAway() throws IOException {
        openChannel();
        call(new Confirm.Select(false), Confirm.SelectOk.class);
        publish("jobs", 1);
        next(Basic.Ack.class);
        rig.shards.hold();
        publish("jobs", 1);
        rig.drain();
        rig.release();
        next(Basic.Ack.class);
        assertThat(next(Connection.Close.class).getReplyCode()).isEqualTo(320);
    }

    @ParameterizedTest
    @CsvSource({"drain, 0", "drain, 2", "unhealthy, 2", "client, 2"})
    void anAutoDeleteQueueWaitsOnlyForAClientThatTheNodeSentAway(String cause, int count) throws IOException {
        openChannel();
        call(new Queue.Declare(0, "auto", false, true, false, true, false, Map.of()), Queue.DeclareOk.class);
        call(new Basic.Consume(0, "auto", "", false, false, false, false, Map.of()), Basic.ConsumeOk.class);
        publish("auto", count);
        switch (cause) {
            case "drain" -> rig.drain();
            case "unhealthy" ->
                rig.loop.redirect().begin(new Dismissal(ErrorCode.UNAVAILABLE, "disk", List.of()), true);
            default -> send(0, new Connection.Close(200, "", 0, 0));
        }
        rig.time.pass(5_000);
        assertThat(rig.temporaryQueues("amqp"))
                .extracting(LocalsPage.TemporaryQueueRow::waiting)
                .isEqualTo(cause.equals("client") ? List.of() : List.of((long) count));
    }

    /**
     * Two consumers share a prefetch of 1, which the shard cannot keep yet. The first has its message, and that of the
     * second waits.
     */
    private void holdADelivery() throws IOException {
        rig.tenants.version = FormatFeature.SHARED_PREFETCH.since() - 1;
        openChannel();
        publish("jobs", 2);
        call(new Basic.Qos(0, 1, true), Basic.QosOk.class);
        consume("first", false);
        next(Basic.Deliver.class);
        consume("second", false);
        assertThat(socket.in.readableBytes()).isZero();
        assertThat(socket.unsentBytes()).isGreaterThan(BODY_BYTES);
    }
}
