package io.sluice.queuegroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.sluice.log.api.LogSeed;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RestoreCountersCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand.State;
import io.sluice.queuegroups.api.command.RestoreProducerCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Restores into a log, and looks at a second machine that applies that log. */
class ShardSeedTest {
    private static final long TENANT = 1;
    private static final long GROUP = 2;
    private static final long QUEUE = 3;
    private static final long NOW_MS = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final ShardMachine replica = new ShardMachine(MachineLimits.DEFAULT);
    private ShardSeed seed;

    @BeforeEach
    void defineAQueueForOneMessage() throws IOException {
        seed = new ShardSeed(new Replica(), NOW_MS);
        add(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders"));
        add(new DefineQueueCommand(1, QUEUE, 0, "new", QueueOptions.DEFAULT.with(QueueOption.MAX_MESSAGES, 1L)));
    }

    @Test
    void deliversInOrderWithTheTimesAndCountsOfTheArchiveAlsoBeyondTheBound() throws IOException {
        add(message(State.RETURNED, 10, NEVER, 0, 2));
        add(message(State.READY, 20, NEVER, 0, 0));
        seed.finish();

        assertThat(deliveries(NOW_MS, subscribe()))
                .extracting(Effect.Deliver::timestampMs, Effect.Deliver::deliveryCount)
                .containsExactly(tuple(10L, 3), tuple(20L, 1));
    }

    @Test
    void keepsDelaysPausesAndExpiriesToTheMillisecond() throws IOException {
        add(message(State.RETURNED, 10, NEVER, NOW_MS + 70_001, 1));
        add(message(State.DELAYED, 20, NEVER, NOW_MS + 90_001, 0));
        add(message(State.DELAYED, 30, NOW_MS + 5, NOW_MS + 90_001, 0));
        add(new RestoreCountersCommand(QUEUE, 1, 2, 3, 4));
        seed.finish();
        ShardCommand tick = new TickCommand().forShard();

        assertThat(deliveries(NOW_MS, subscribe())).isEmpty();
        assertThat(deliveries(NOW_MS + 70_000, tick)).isEmpty();
        assertThat(stats().counters()).isEqualTo(new QueueCounters(2, 2, 0, 3, 0, 4, 0));
        assertThat(deliveries(NOW_MS + 70_001, tick)).hasSize(1);
        assertThat(deliveries(NOW_MS + 90_000, tick)).isEmpty();
        assertThat(deliveries(NOW_MS + 90_001, tick)).hasSize(1);
    }

    @Test
    void givesAProducerWithoutAKeyToTheFirstKeyThatOpensIt() throws IOException {
        add(new RestoreProducerCommand("billing", "", 7, 42, 0, List.of()));
        seed.finish();

        assertThat(apply(NOW_MS, new OpenProducerCommand("billing", "app").from(TENANT, GROUP, 1, 5)))
                .containsExactly(new ShardEvent.ProducerOpened(5, 8, 42));
        assertThat(apply(NOW_MS, new OpenProducerCommand("billing", "other").from(TENANT, GROUP, 1, 6)))
                .containsExactly(new ShardEvent.ProducerOwned(6, "app"));
    }

    @Test
    void refusesReturnedMessagesAfterReadyOnes() throws IOException {
        add(message(State.READY, 10, NEVER, 0, 0));
        add(message(State.RETURNED, 20, NEVER, 0, 1));

        assertThatThrownBy(seed::finish).hasMessageContaining("must come before the queue has ready ones");
    }

    @Test
    void refusesMessagesThatDoNotAddUp() throws IOException {
        ByteBuffer one = MessageWriter.toBuffer(Message.of("body"));
        add(new RestoreMessagesCommand(QUEUE, State.READY, 1, NEVER, 0, 0, 0, null, 2, one));

        assertThatThrownBy(seed::finish).hasMessageContaining("do not add up");
    }

    private static Payload message(State state, long publishedMs, long expiryMs, long notBeforeMs, int deliveries) {
        ByteBuffer one = MessageWriter.toBuffer(Message.of("body"));
        return new RestoreMessagesCommand(
                QUEUE, state, publishedMs, expiryMs, notBeforeMs, deliveries, deliveries, null, 1, one);
    }

    private static ShardCommand subscribe() {
        return new SubscribeCommand(QUEUE, 10, 1 << 20).from(TENANT, GROUP, 1, 1);
    }

    private void add(Payload command) throws IOException {
        seed.add(command.forGroup(TENANT, GROUP));
    }

    private QueueStats stats() {
        return Objects.requireNonNull(replica.queues().stats(GROUP, QUEUE));
    }

    private List<Effect.Deliver> deliveries(long timeMs, ShardCommand command) {
        return apply(timeMs, command).stream()
                .filter(Effect.Deliver.class::isInstance)
                .map(Effect.Deliver.class::cast)
                .toList();
    }

    private List<Effect> apply(long timeMs, ShardCommand command) {
        ShardEntryWriter entry = new ShardEntryWriter(ByteBuffer.allocate(1_000));
        entry.tryAdd(command);
        List<Effect> effects = new ArrayList<>();
        replica.apply(replica.appliedIndex() + 1, entry.finish(timeMs), (group, origin, effect) -> effects.add(effect));
        replica.verify();
        return effects;
    }

    private final class Replica implements LogSeed {
        @Override
        public long nextIndex() {
            return replica.appliedIndex() + 1;
        }

        @Override
        public void append(ByteBuffer entry) {
            replica.apply(nextIndex(), entry, (group, origin, effect) -> {});
        }

        @Override
        public void finish() {}

        @Override
        public void close() {}
    }
}
