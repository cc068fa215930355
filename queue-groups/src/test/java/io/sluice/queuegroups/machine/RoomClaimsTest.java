package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.api.ForwardProspect.State.FULL;
import static io.sluice.queuegroups.api.ForwardProspect.State.ROOM;
import static io.sluice.queuegroups.api.ForwardProspect.State.UNAVAILABLE;
import static io.sluice.queuegroups.api.ForwardProspect.State.UNKNOWN;
import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ForwardProspect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.Messages.Spec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions of one group send their results to a full queue of another shard, beside a direct publisher. */
class RoomClaimsTest {
    private static final long SOURCE = 2;
    private static final long QUEUE = 20;
    private static final long DEAD = 21;
    private static final OutboxId OUTBOX = new OutboxId(TENANT, SOURCE, GROUP, QUEUE);

    private final TwoShards shards = new TwoShards((shard, sent) -> {});
    private int committerEpoch;
    private int publisherEpoch;
    private long commitCount;
    private long publishCount;
    private long lastSender = 10;

    private void begin(Map<String, Object> options) {
        begin(FormatFeature.OUTBOX_TURNS.since(), options);
    }

    private void begin(int version, Map<String, Object> options) {
        shards.raise(version);
        shards.group(GROUP, 0);
        shards.group(SOURCE, 1);
        shards.queue(GROUP, QUEUE, QueueOptions.DEFAULT.with(options));
        publisherEpoch = target().openProducer(1);
        var open = new OpenProducerCommand("committer", "key");
        committerEpoch = only(shards.apply(open.from(TENANT, SOURCE, ORIGIN, 2)), ShardEvent.ProducerOpened.class)
                .get(0)
                .epoch();
    }

    private Harness target() {
        return shards.of(GROUP);
    }

    private void commit(Spec... results) {
        for (Spec result : results) {
            ByteBuffer bytes = Messages.encode(List.of(result));
            var section = new PublishCommand.Section(QUEUE, 1, bytes.remaining(), result.flags());
            var parts = new TransactionParts(List.of(GROUP), List.of());
            shards.apply(
                    new PublishCommand(committerEpoch, ++commitCount, true, List.of(section), List.of(), bytes, parts)
                            .from(TENANT, SOURCE, ORIGIN, 2));
        }
    }

    private boolean publishes(Spec message) {
        return publishes(message, false);
    }

    private boolean publishes(Spec message, boolean atomic) {
        var sent = shards.apply(Harness.publish(1, publisherEpoch, ++publishCount, atomic, QUEUE, List.of(message)));
        return only(sent, ShardEvent.Rejected.class).isEmpty();
    }

    /** One round, as the leader runs it for a claim. */
    private void forward(int maxCount) {
        long waitingCount = shards.of(SOURCE).machine.outboxes().head(OUTBOX, 1).waitingCount();
        ForwardCommand forward = shards.read(OUTBOX, maxCount);
        shards.apply(shards.send(target(), OUTBOX, prospect().isClaimed() ? forward.outOf(waitingCount) : forward)
                .forGroup(TENANT, SOURCE));
    }

    private ForwardProspect prospect() {
        long position = shards.of(SOURCE).machine.outboxes().head(OUTBOX, 1).firstPosition();
        var query = new ForwardProspect.Query(GROUP, QUEUE, SOURCE, position);
        return target().machine.outboxes().prospect(query, 1, target().nowMs);
    }

    private List<Long> take(long queueId, int count, SubscriptionSpec subscription) {
        long sender = ++lastSender;
        var sent = shards.apply(target().subscribe(sender, queueId, count, subscription));
        List<Long> ids = target().ids(sent);
        if (!ids.isEmpty()) {
            int epoch = only(sent, ShardEvent.Subscribed.class).get(0).epoch();
            shards.apply(target().settle(sender, epoch, 1, Harness.ack(1, ids.size())));
        }
        shards.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, sender));
        shards.tick();
        return ids;
    }

    private List<Long> take(int count) {
        return take(QUEUE, count, SubscriptionSpec.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allWaitingMessagesEnterBeforeALaterPublish(boolean atomic) {
        begin(Map.of("maxMessages", 2L));
        assertThat(publishes(new Spec(1)) && publishes(new Spec(2))).isTrue();
        commit(new Spec(3));
        forward(10);
        commit(new Spec(4));
        assertThat(prospect().state()).isEqualTo(FULL);

        target().restart();
        shards.move(GROUP, () -> {});
        assertThat(take(2)).containsExactly(1L, 2L);
        assertThat(prospect().state()).isEqualTo(ROOM);
        assertThat(publishes(new Spec(9), atomic)).isFalse();
        forward(1);
        assertThat(publishes(new Spec(9), atomic)).isFalse();
        forward(1);
        assertThat(take(2)).containsExactly(3L, 4L);
        assertThat(publishes(new Spec(5), atomic)).isTrue();
    }

    @Test
    void aPublishTakesTheRoomInFormatSix() {
        begin(6, Map.of("maxMessages", 1L));
        publishes(new Spec(1));
        commit(new Spec(2));
        forward(10);
        take(1);
        assertThat(publishes(new Spec(3))).isTrue();
    }

    @Test
    void anOutboxThatNeverBecomesEmptyDoesNotKeepAQueueWithRoom() {
        begin(Map.of("maxMessages", 3L));
        Harness.plain(1, 3).forEach(this::publishes);
        commit(new Spec(4), new Spec(5));
        forward(1);
        take(3);
        forward(1);
        commit(new Spec(6));
        forward(1);
        assertThat(publishes(new Spec(7))).isTrue();
    }

    @Test
    void smallPublishesDoNotStarveALargeMessage() {
        Spec large = new Spec(3).withBody(600);
        begin(Map.of("maxBytes", 1_000L));
        publishes(new Spec(1));
        publishes(new Spec(2).withBody(600));
        commit(large);
        forward(1);
        take(1);
        target().nowMs += 60_000;
        assertThat(prospect().state()).isEqualTo(FULL);
        assertThat(publishes(new Spec(9))).isFalse();
        take(1);
        forward(1);
        assertThat(take(1)).containsExactly(3L);
    }

    @Test
    void aMessageThatCanNeverFitKeepsNoRoomUntilTheLimitIsRaised() {
        begin(Map.of("maxBytes", 500L));
        commit(new Spec(1).withBody(600));
        forward(1);
        assertThat(prospect().state()).isEqualTo(FULL);
        assertThat(publishes(new Spec(2))).isTrue();
        shards.queue(GROUP, QUEUE, QueueOptions.DEFAULT);
        assertThat(prospect().state()).isEqualTo(UNKNOWN);
    }

    @Test
    void roomThatTheOutboxDoesNotUseIsGivenUp() {
        begin(Map.of("maxMessages", 1L));
        publishes(new Spec(1));
        commit(new Spec(2));
        forward(1);
        take(1);
        target().nowMs += 4_999;
        assertThat(publishes(new Spec(3))).isFalse();
        target().nowMs += 1;
        assertThat(publishes(new Spec(3))).isTrue();
    }

    @Test
    void aClaimWithoutRoomEndsIfItsOutboxIsNotHeardOf() {
        begin(Map.of("maxBytes", 1_000L));
        publishes(new Spec(1).withBody(600));
        commit(new Spec(2).withBody(600));
        forward(1);
        target().nowMs += 86_400_000;
        assertThat(publishes(new Spec(3))).isFalse();
        target().nowMs += 100_000;
        forward(1);
        assertThat(publishes(new Spec(3))).isFalse();
        target().nowMs += 149_999;
        assertThat(publishes(new Spec(3))).isFalse();
        target().nowMs += 1;
        assertThat(publishes(new Spec(3))).isTrue();
    }

    @Test
    void aWorkerCanStillAckAndPublishToItsOwnQueue() {
        begin(Map.of("maxBytes", 1_000L));
        publishes(new Spec(1).withBody(600));
        commit(new Spec(2).withBody(600));
        forward(1);
        int epoch = only(shards.apply(target().subscribe(5, QUEUE, 1)), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
        ByteBuffer next = Messages.encode(List.of(new Spec(3)));
        var section = new PublishCommand.Section(QUEUE, 1, next.remaining(), 0);
        var ack = new TransactionParts.Pushed(GROUP, 5, epoch, Harness.ack(1, 1));
        var parts = new TransactionParts(List.of(GROUP), List.of(ack));
        var sent = shards.apply(
                new PublishCommand(publisherEpoch, ++publishCount, true, List.of(section), List.of(), next, parts)
                        .from(TENANT, GROUP, ORIGIN, 1));
        assertThat(only(sent, ShardEvent.Confirmed.class)).hasSize(1);
        assertThat(prospect().state()).isEqualTo(ROOM);
    }

    @Test
    void aSubscriptionThatHasRecoveredIsNotHeldUpByOneThatIsStillFull() {
        begin(Map.of("form", "topic", "maxMessages", 3L, "subscriptions", Map.of("a", "a.#", "b", "*.b")));
        Harness.plain(1, 3).forEach(message -> publishes(message.withKey("a.b")));
        commit(new Spec(4).withKey("a.b"));
        forward(1);
        take(QUEUE, 3, new SubscriptionSpec("a", "a.#", true));
        assertThat(Harness.plain(5, 3).stream().map(message -> publishes(message.withKey("a.x"))))
                .containsExactly(true, true, false);
    }

    @Test
    void redrivesIntoFullQueuesSleepUntilThereIsRoom() {
        begin(Map.of());
        Harness.plain(1, 4).forEach(this::publishes);
        shards.queue(GROUP, 30, QueueOptions.DEFAULT.with(Map.of("maxMessages", 2L)));
        shards.queue(GROUP, 31, QueueOptions.DEFAULT.with(Map.of("maxMessages", 1L)));
        shards.apply(new RedriveCommand(QUEUE, 30, 100, 0).forGroup(TENANT, GROUP));
        passSeconds(3);
        shards.apply(new RedriveCommand(30, 31, 100, 0).forGroup(TENANT, GROUP));
        passSeconds(5);
        target().restart();
        long restingIndex = target().index;
        passSeconds(30);
        assertThat(target().index).isEqualTo(restingIndex);

        assertThat(take(31, 1, SubscriptionSpec.NONE)).containsExactly(1L);
        passSeconds(3);
        assertThat(take(31, 1, SubscriptionSpec.NONE)).containsExactly(2L);
        assertThat(take(30, 2, SubscriptionSpec.NONE)).containsExactly(3L, 4L);
    }

    private void passSeconds(int count) {
        for (int second = 0; second < count; second++) {
            target().nowMs += 1_000;
            shards.tick();
        }
    }

    @Test
    void aDuplicateIsStillConfirmed() {
        begin(Map.of("maxMessages", 1L, "dedupeHeader", Messages.HEADER));
        publishes(new Spec(1).withHeader("a"));
        commit(new Spec(2));
        forward(1);
        assertThat(publishes(new Spec(1).withHeader("a"))).isTrue();
    }

    @Test
    void aTopicKeepsOnlyTheRoomOfTheFullSubscription() {
        begin(Map.of("form", "topic", "maxMessages", 1L, "subscriptions", Map.of("a", "a.#", "b", "b.#")));
        publishes(new Spec(1).withKey("a.1"));
        commit(new Spec(2).withKey("a.1"));
        forward(1);
        assertThat(publishes(new Spec(3).withKey("b.1"))).isTrue();
        take(QUEUE, 1, new SubscriptionSpec("b", "b.#", true));
        assertThat(prospect().state()).isEqualTo(FULL);
        take(QUEUE, 1, new SubscriptionSpec("a", "a.#", true));
        assertThat(publishes(new Spec(9).withKey("a.1"))).isFalse();
        forward(1);
        assertThat(take(QUEUE, 1, new SubscriptionSpec("a", "a.#", true))).containsExactly(2L);
    }

    @Test
    void anExpiredMessageInTheMiddleOfATopicIsRoom() {
        begin(Map.of("form", "topic", "maxMessages", 2L, "subscriptions", Map.of("a", "#")));
        publishes(new Spec(1));
        publishes(new Spec(2, "", 1_000, 0, 8));
        commit(new Spec(3));
        forward(1);
        assertThat(prospect().state()).isEqualTo(FULL);
        target().nowMs += 1_000;
        assertThat(prospect().state()).isEqualTo(ROOM);
        forward(1);
        assertThat(shards.outboxes()).isEmpty();
    }

    @Test
    void aStateQueueKeepsAFreeKeyAndStillAcceptsUpdates() {
        begin(Map.of("form", "state", "maxMessages", 2L));
        publishes(new Spec(1).withKey("a"));
        publishes(new Spec(2).withKey("b"));
        commit(new Spec(3).withKey("c"));
        forward(1);
        assertThat(publishes(new Spec(4).withKey("a").withBody(100))).isTrue();
        assertThat(prospect().state()).isEqualTo(FULL);
        assertThat(publishes(Spec.deletion(5, "b"))).isTrue();
        assertThat(publishes(new Spec(6).withKey("d"))).isFalse();
        forward(1);
        assertThat(shards.outboxes()).isEmpty();
    }

    @Test
    void roomInTheDeadLetterQueueIsKeptToo() {
        begin(Map.of());
        shards.queue(GROUP, DEAD, QueueOptions.DEFAULT.with(Map.of("maxMessages", 1L)));
        QueueOptions options = QueueOptions.DEFAULT.with(
                Map.of("maxMessages", 1L, "overflow", "dead-letter", "deadLetterQueue", "q" + DEAD));
        shards.apply(new DefineQueueCommand(99, QUEUE, DEAD, "q" + QUEUE, options).forGroup(TENANT, GROUP));
        Harness.plain(1, 2).forEach(this::publishes);
        commit(new Spec(3));
        forward(1);
        assertThat(prospect().state()).isEqualTo(FULL);
        assertThat(take(DEAD, 1, SubscriptionSpec.NONE)).containsExactly(1L);
        assertThat(publishes(new Spec(9))).isFalse();
        assertThat(prospect().state()).isEqualTo(ROOM);
        forward(1);
        assertThat(take(1)).containsExactly(3L);
    }

    @Test
    void aRefusalIsNoChangeButAnyOtherCommandIs() {
        begin(Map.of());
        commit(new Spec(1));
        shards.keep(GROUP, QUEUE);
        ForwardProspect before = prospect();
        forward(1);
        assertThat(prospect()).isEqualTo(before);
        shards.undelete(GROUP, QUEUE, QueueOptions.DEFAULT);
        assertThat(prospect().changeCount()).isGreaterThan(before.changeCount());
    }

    @Test
    void aHeldGroupIsUnavailable() {
        begin(Map.of());
        commit(new Spec(1));
        shards.apply(new HoldGroupCommand(99, HoldGroupCommand.Step.HOLD).forGroup(TENANT, GROUP));
        assertThat(prospect().state()).isEqualTo(UNAVAILABLE);
    }
}
