package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.PauseWorkCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.machine.queue.work.BackgroundWork;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that would load a consolidated backlog into the heap stands still while the leader has paused it. */
class PausedWorkTest {
    private static final long QUEUE = 10;
    private static final long OTHER = 11;
    private static final int COUNT = 3_000;

    private final Harness h = new Harness();

    @BeforeEach
    void publish() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        h.queueAsLeader(OTHER, QueueOptions.DEFAULT, 0);
        define(Map.of());
        int epoch = h.openProducer(1);
        for (long id = 1; id <= COUNT; id++) {
            h.nowMs++;
            Messages.Spec message = new Messages.Spec(id, "k" + id % 7, 0, 0, 10);
            h.applyUnverified(Harness.publish(1, epoch, id, false, QUEUE, List.of(message)));
        }
    }

    private void define(Map<String, Object> options) {
        h.queueAsLeader(QUEUE, QueueOptions.DEFAULT.with(options), OTHER);
    }

    private void consolidate() {
        assertThat(TestConsolidator.of(h).run(512)).isPositive();
    }

    private void pause(boolean paused) {
        h.apply(new PauseWorkCommand(QUEUE, paused).forGroup(TENANT, GROUP));
    }

    private BackgroundWork.Kind growingWork() {
        return h.machine.history().backgroundWork(new QueueId(GROUP, QUEUE)).growingWork();
    }

    private void begin(BackgroundWork.Kind kind) {
        switch (kind) {
            case EXPIRY -> define(Map.of("ttlMs", 1L, "deadLetterExchange", "dead"));
            case SORTING -> define(Map.of("fairBy", "key"));
            case SHRINKING -> define(Map.of("maxMessages", 1L, "overflow", "dead-letter"));
            case REDRIVE -> h.apply(new RedriveCommand(QUEUE, OTHER, COUNT, 0).forGroup(TENANT, GROUP));
        }
    }

    private void tickWhileDue() {
        for (int i = 0; i < 100 && h.machine.nextDueMs() <= h.nowMs; i++) {
            h.tick(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void pausedWorkIsNotDueAndContinuesWhenItIsResumed(BackgroundWork.Kind kind) {
        consolidate();
        h.tick(10);
        begin(kind);
        assertThat(growingWork()).isEqualTo(kind);
        pause(true);
        long readyCount = h.stats(QUEUE).ready();

        h.restart();
        h.tick(5_000);
        h.tick(5_000);
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs + 60_000);
        assertThat(growingWork()).isEqualTo(kind);
        assertThat(h.stats(QUEUE).ready()).isEqualTo(readyCount);

        pause(false);
        tickWhileDue();
        assertThat(growingWork()).isNull();
    }

    @Test
    void aConsumerGetsAllMessagesWhileTheSortingIsPaused() {
        consolidate();
        begin(BackgroundWork.Kind.SORTING);
        pause(true);
        h.apply(h.subscribe(2, QUEUE, COUNT));
        tickWhileDue();
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(COUNT);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void turningLanesOffEndsTheSortingAndKeepsTheOrder(int rounds) {
        consolidate();
        pause(true);
        for (int round = 0; round < rounds; round++) {
            begin(BackgroundWork.Kind.SORTING);
            assertThat(growingWork()).isEqualTo(BackgroundWork.Kind.SORTING);
            define(Map.of());
            assertThat(growingWork()).isNull();
        }
        h.apply(Harness.publish(3, h.openProducer(3), 1, false, QUEUE, Harness.plain(COUNT + 1, 1)));
        TestConsolidator.of(h).run(512);
        h.restart();

        Clients clients = new Clients(h);
        Clients.Taker taker = clients.subscribe(QUEUE, COUNT + 1);
        clients.pass(0);
        assertThat(taker.ids())
                .isEqualTo(LongStream.rangeClosed(1, COUNT + 1).boxed().toList());
    }

    @Test
    void aPublishDoesNotDeadLetterAConsolidatedExcessAtOnce() {
        consolidate();
        begin(BackgroundWork.Kind.SHRINKING);
        long readyCount = h.stats(QUEUE).ready();
        h.apply(Harness.publish(3, h.openProducer(3), 1, false, QUEUE, Harness.plain(COUNT + 1, 1)));
        assertThat(h.stats(QUEUE).ready()).isEqualTo(readyCount + 1);

        tickWhileDue();
        assertThat(h.stats(QUEUE).ready()).isEqualTo(1);
        assertThat(h.stats(OTHER).ready()).isEqualTo(COUNT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConsumerExpiresAPausedBacklogOnlyAsFastAsTheOutboxDrains(boolean resumes) {
        consolidate();
        h.tick(100_000);
        pause(true);
        define(Map.of("ttlMs", 50_000L, "deadLetterExchange", "dead"));
        h.apply(Harness.publish(3, h.openProducer(3), 1, false, QUEUE, Harness.plain(COUNT + 1, 1)));
        OutboxId outbox = Harness.only(h.apply(h.subscribe(2, QUEUE, 10)), Effect.OutboxOpened.class)
                .get(0)
                .id();
        tickWhileDue();
        h.restart();
        assertThat(h.stats(QUEUE).ready()).isEqualTo(COUNT + 1 - 1_000);
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs + 1_000);

        if (resumes) {
            pause(false);
        }
        for (int round = 0; round < 3 && !resumes; round++) {
            OutboxHead head = h.machine.outboxes().head(outbox, 1);
            h.apply(new ForwardedCommand(outbox.toQueueId(), head.firstPosition() + 1_000).forGroup(TENANT, GROUP));
            tickWhileDue();
        }
        tickWhileDue();
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(1);
    }

    @Test
    void aConsumerWithASelectorDoesNotExpireAPausedBacklog() {
        consolidate();
        h.tick(100_000);
        pause(true);
        define(Map.of("ttlMs", 50_000L, "deadLetterExchange", "dead"));
        h.apply(Harness.publish(3, h.openProducer(3), 1, false, QUEUE, Harness.plain(COUNT + 1, 1)));
        Clients clients = new Clients(h);
        h.apply(h.subscribe(2, QUEUE, 10, SubscriptionSpec.NONE.withWhere("id IS NULL")));
        TestSelectorScanner.settle(clients);
        tickWhileDue();
        assertThat(h.stats(QUEUE).ready()).isGreaterThan(COUNT - 1_000);

        pause(false);
        tickWhileDue();
        TestSelectorScanner.settle(clients);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConsumerWithASelectorCausesNoTickWhileTheSortingIsPaused(boolean ordered) {
        consolidate();
        pause(true);
        define(Map.of("priority", true, "orderByKey", ordered));
        Clients clients = new Clients(h);
        h.apply(h.subscribe(2, QUEUE, 1, SubscriptionSpec.NONE.withWhere("id IS NULL")));
        TestSelectorScanner.settle(clients);
        IntStream.range(0, 20).forEach(tick -> h.tick(5));
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs + 1_000);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(ordered ? 0 : 1);

        pause(false);
        tickWhileDue();
        TestSelectorScanner.settle(clients);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(1);
    }

    @Test
    void aResumedRedriveKeepsItsRate() {
        consolidate();
        h.apply(new RedriveCommand(QUEUE, OTHER, COUNT, 10).forGroup(TENANT, GROUP));
        pause(true);
        h.tick(600_000);
        pause(false);
        h.tick(1);
        h.tick(1_000);
        assertThat(h.stats(OTHER).ready()).isBetween(10L, 12L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPublishLeavesTheExcessToTicksWhenTheDeadLetterQueueHasRoomAgain(boolean atomic) {
        consolidate();
        h.queueAsLeader(OTHER, QueueOptions.DEFAULT.with(Map.of("maxMessages", 10L)), 0);
        begin(BackgroundWork.Kind.SHRINKING);
        h.apply(Harness.publish(3, h.openProducer(3), 1, atomic, QUEUE, Harness.plain(COUNT + 1, 1)));
        assertThat(h.stats(QUEUE).ready()).isEqualTo(COUNT - 10);

        h.queueAsLeader(OTHER, QueueOptions.DEFAULT, 0);
        h.apply(Harness.publish(4, h.openProducer(4), 1, atomic, QUEUE, Harness.plain(COUNT + 2, 1)));
        assertThat(h.stats(OTHER).ready()).isEqualTo(10);
        assertThat(growingWork()).isEqualTo(BackgroundWork.Kind.SHRINKING);
        tickWhileDue();
        assertThat(h.stats(OTHER).ready()).isEqualTo(COUNT);
    }

    @Test
    void aPublishDoesNotExpireAConsolidatedExcessAtOnce() {
        consolidate();
        h.tick(10);
        pause(true);
        define(Map.of("ttlMs", 1L, "deadLetterExchange", "dead", "maxMessages", 1L));
        h.apply(Harness.publish(3, h.openProducer(3), 1, false, QUEUE, Harness.plain(COUNT + 1, 1)));
        assertThat(h.stats(QUEUE).ready()).isEqualTo(COUNT);
    }

    @Test
    void theDefaultDeadLetterQueueIsConsolidatedOnlyOnceItIsDefined() {
        String name = QueueOption.DEFAULT_DEAD_LETTER_QUEUE;
        QueueOptions options = QueueOptions.DEFAULT.with(Map.of("maxDeliveries", 1L, "poison", "dead-letter"));
        h.queueAsLeader(QUEUE, options, 0);
        Clients clients = new Clients(h);
        clients.subscribe(QUEUE, 1).fail(1);
        long temporaryId = LocalQueueIds.of(GROUP, name);
        h.apply(new RedriveCommand(QUEUE, temporaryId, COUNT, 0).forGroup(TENANT, GROUP));
        tickWhileDue();
        assertThat(h.stats(temporaryId).ready()).isGreaterThan(COUNT - 10);
        assertThat(TestConsolidator.of(h).run(512)).isZero();

        h.apply(new DefineQueueCommand(h.nextControlIndex(), 13, 0, name, QueueOptions.DEFAULT)
                .forGroup(TENANT, GROUP));
        consolidate();
    }

    @Test
    void aRedriveOfMessagesThatAreInTheHeapAlreadyDoesNotPause() {
        pause(true);
        begin(BackgroundWork.Kind.REDRIVE);
        assertThat(growingWork()).isNull();
        tickWhileDue();
        assertThat(h.stats(OTHER).ready()).isEqualTo(COUNT);
    }
}
