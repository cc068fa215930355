package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.queuegroups.api.ShardEvent;
import org.junit.jupiter.api.Test;

/** The shard takes this gateway for lost, or may have. */
final class LostGatewayTest extends ClientOfLossyShard {
    @Test
    void deliveriesThatWaitedWhileTheGatewayWasGivenUpDoNotReachTheClient() {
        client.subscribe(4);
        deliverAfterSilence(harness.shards::loseGateways);
        assertThat(tags()).isEmpty();
        assertThat(client.link.last(ConsumerClosed.class).code().retryable()).isTrue();
    }

    @Test
    void deliveriesThatWaitedReachAConsumerThatStillHasThem() {
        client.subscribe(4);
        deliverAfterSilence(() -> {});
        assertThat(client.link.all(Deliver.class).stream()
                        .mapToInt(Deliver::count)
                        .sum())
                .isEqualTo(2);
        assertThat(client.link.all(ConsumerClosed.class)).isEmpty();
    }

    @Test
    void aConsumerThatWasGivenUpBeforeItsSubscribedArrivedLeavesNoOtherOneBehind() {
        int producer = client.openProducer("");
        client.send(TestClient.publish(producer, 1, "created", "a"));
        harness.shards.hold();
        client.send(new Subscribe(2, 4, 0, "orders/created"));
        harness.shards.loseGateways();
        harness.shards.announce(new ShardEvent.ContactRegained(SHARD));
        harness.time.run();
        harness.shards.release();
        harness.time.run();
        assertThat(tags()).isEmpty();
        assertThat(client.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(harness.shards.consumers()).isZero();
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isEqualTo(1);
    }

    private void deliverAfterSilence(Runnable meanwhile) {
        int producer = client.openProducer("");
        harness.shards.hold();
        client.send(TestClient.publish(producer, 1, "created", "a"));
        client.send(TestClient.publish(producer, 2, "created", "b"));
        meanwhile.run();
        harness.shards.announce(new ShardEvent.ContactRegained(SHARD));
        harness.time.run();
        harness.shards.release();
        harness.time.run();
    }

    @Test
    void aGatewayThatWasGivenUpLearnsItFromTheRollCallAndItsClientsMayComeAgain() {
        int consumer = consumerWithFour(4);
        harness.shards.loseGateways();
        harness.shards.announce(new ShardEvent.ContactRegained(SHARD));
        harness.time.run();
        ConsumerClosed closed = client.link.last(ConsumerClosed.class);
        assertThat(closed.handle()).isEqualTo(consumer);
        assertThat(closed.code().retryable()).isTrue();
    }

    @Test
    void anIdleConsumerThatWasGivenUpLearnsItWithoutAnyOccasion() {
        client.subscribe(4);
        harness.shards.loseGateways();
        pass(11_000);
        assertThat(client.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @Test
    void aProducerThatWasGivenUpIsClosedWithoutARejectOfWhatMayBeStored() {
        int handle = client.openProducer("p");
        harness.shards.drop(ShardEvent.Confirmed.class, 1);
        client.send(TestClient.publish(handle, 1, "created", "a"));
        harness.shards.loseGateways();
        client.send(TestClient.publish(handle, 2, "created", "b"));
        assertThat(client.link.all(Reject.class)).isEmpty();
        assertThat(client.link.last(ProducerClosed.class).code().retryable()).isTrue();
        client.openProducer("p");
        assertThat(client.link.last(ProducerOpened.class).lastSequence()).isEqualTo(1);
    }

    @Test
    void anAckOfAnOldEpochMakesTheClientSubscribeAgain() {
        int consumer = consumerWithFour(4);
        harness.shards.loseGateways();
        client.send(new Ack(consumer, Ranges.of(1, 1)));
        assertThat(client.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isEqualTo(4);
    }

    @Test
    void aConsumerThatIsClosedBeforeItsSubscribedArrivedIsAnsweredAllTheSame() {
        harness.shards.drop(ShardEvent.Subscribed.class, 1);
        client.send(new Subscribe(2, 4, 0, "orders/created"));
        harness.shards.closeConsumers(ErrorCode.NOT_FOUND);
        harness.time.run();
        assertThat(client.link.last(Failure.class).code()).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(client.link.last(Failure.class).requestId()).isEqualTo(2);
    }
}
