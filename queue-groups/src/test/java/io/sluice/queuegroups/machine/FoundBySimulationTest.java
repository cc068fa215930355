package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.ack;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.options;
import static io.sluice.queuegroups.machine.Harness.plain;
import static io.sluice.queuegroups.machine.Harness.publish;
import static io.sluice.queuegroups.machine.Harness.requeue;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.Messages.Spec;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What random seeds of the simulation found, each as the shortest history that shows it. */
class FoundBySimulationTest {
    private final Harness h = new Harness();

    private static Spec keyed(long id, String key) {
        return new Spec(id, key, 0, 0, 8);
    }

    @Test
    void keepsAKeysOwnerWithinItsPrefetchWhenItIsServedItself() {
        h.queue(10, QueueOptions.DEFAULT.with(QueueOption.ORDER_BY_KEY, true));
        int producer = h.openProducer(100);
        h.apply(h.subscribe(1, 10, 2));
        h.apply(publish(100, producer, 1, false, 10, List.of(keyed(1, "a"))));
        List<Spec> more = List.of(keyed(2, "a"), keyed(3, "b"), keyed(4, "b"));
        assertThat(h.ids(h.apply(publish(100, producer, 2, false, 10, more)))).containsExactly(2L);
        assertThat(h.stats(10).unacked()).isEqualTo(2);
    }

    @Test
    void expiresEverythingThoughAQueueHoldsMoreRunsThanATickMayLookAt() {
        Harness small = new Harness(new MachineLimits(10, 1000, 10, 1000, 100_000, 10, 1 << 20, 3, 10_000, 1_000));
        small.queue(10, QueueOptions.DEFAULT);
        int producer = small.openProducer(100);
        for (int i = 0; i < 6; i++) {
            Spec mortal = new Spec(i, "", i % 2 == 0 ? 100 : 0, 0, 8);
            small.apply(publish(100, producer, i + 1, false, 10, List.of(mortal)));
        }
        // Decoded at both ends, so that there are two parts.
        small.apply(small.subscribe(1, 10, 1));
        small.apply(small.settle(1, subscribedEpoch(small), 1, requeue(1, 1, 50)));
        small.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, 1));
        for (int i = 6; i < 12; i++) {
            Spec mortal = new Spec(i, "", i % 2 == 0 ? 100 : 0, 0, 8);
            small.apply(publish(100, producer, i + 1, false, 10, List.of(mortal)));
        }
        small.nowMs += 100;
        int ticks = 0;
        while (small.machine.nextDueMs() <= small.nowMs && ticks < 50) {
            small.tick(0);
            ticks++;
        }
        assertThat(ticks).isLessThan(50);
        assertThat(small.stats(10).ready()).isEqualTo(6);
    }

    private static int subscribedEpoch(Harness harness) {
        int[] epoch = new int[1];
        harness.machine.consumers().forEachConsumer(Harness.GROUP, 10, (state, origin) -> epoch[0] = state.epoch());
        return epoch[0];
    }

    @Test
    void dropsDownToABoundThatWasLowered() {
        h.queue(10, options(20, OverflowPolicy.DROP_OLDEST, 20));
        int producer = h.openProducer(100);
        h.apply(publish(100, producer, 1, false, 10, plain(1, 20)));
        h.queue(10, options(5, OverflowPolicy.DROP_OLDEST, 20));
        h.apply(publish(100, producer, 21, false, 10, plain(21, 1)));
        assertThat(h.ids(h.apply(h.subscribe(1, 10, 100)))).containsExactly(17L, 18L, 19L, 20L, 21L);
    }

    @Test
    void rejectsWhereALoweredBoundIsFilledByWhatIsCheckedOut() {
        h.queue(10, options(20, OverflowPolicy.DROP_OLDEST, 20));
        int producer = h.openProducer(100);
        int epoch = only(h.apply(h.subscribe(1, 10, 10)), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
        h.apply(publish(100, producer, 1, false, 10, plain(1, 15)));
        h.queue(10, options(8, OverflowPolicy.DROP_OLDEST, 20));
        List<Harness.Sent> sent = h.apply(publish(100, producer, 16, false, 10, plain(16, 1)));
        assertThat(only(sent, ShardEvent.Rejected.class)).hasSize(1);
        assertThat(h.stats(10).ready()).isEqualTo(5);
        h.apply(h.settle(1, epoch, 1, ack(1, 10)));
        assertThat(h.machine.groups().quarantinedIndex(GROUP)).isZero();
    }

    /** Released formats cannot be repaired, so {@link UnsavedShares} allows the simulation this one difference. */
    @ParameterizedTest
    @CsvSource({"1, 2", "2, 2", "3, 1", FormatVersion.NEWEST + ", 1"})
    void onlyBeforeFormat3ARelocationSplitsALeaseOfATopicDifferentlyAfterARestore(int version, int leaseCount) {
        h.apply(new RaiseVersionCommand(version).forShard());
        h.queue(10, QueueOptions.DEFAULT.with(Map.of("form", "topic")));
        int producer = h.openProducer(100);
        h.apply(h.subscribe(1, 10, 3, new SubscriptionSpec("whole", "#", true)));
        h.apply(h.subscribe(2, 10, 1, new SubscriptionSpec("part", "#", false)));
        h.apply(publish(100, producer, 1, false, 10, plain(1, 3)));
        List<MessageRange> moves = List.of(new MessageRange(h.index, 0, 3));
        // The boundary after the first message outlives the lease that caused it.
        h.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, 2));
        ShardMachine restored = h.restored();

        h.apply(new RelocateCommand(10, moves, Messages.read(h.log, moves)).forGroup(TENANT, GROUP));
        restored.apply(h.index, h.log.get(h.index), Effects.DROP);

        assertThat(unsettledRuns(h.machine)).isEqualTo(leaseCount);
        assertThat(unsettledRuns(restored)).isEqualTo(1);
        assertThat(restored.stateHash() == h.machine.stateHash()).isEqualTo(leaseCount == 1);
    }

    private static long unsettledRuns(ShardMachine machine) {
        return machine.ledgers().usage(TENANT).unsettledRuns();
    }

    @ParameterizedTest
    @CsvSource({"1, work, topic", "2, work, stream", "2, topic, work"})
    void ignoresAChangeOfTypeInAFormatThatCannotConvertQueues(int version, String before, String after) {
        h.apply(new RaiseVersionCommand(version).forShard());
        h.queue(10, QueueOptions.DEFAULT.with(Map.of("form", before)));
        h.apply(h.subscribe(1, 10, 1));
        h.queue(10, QueueOptions.DEFAULT.with(Map.of("form", after)));
        h.restart();

        assertThat(h.ids(h.apply(publish(100, h.openProducer(100), 1, false, 10, plain(1, 1)))))
                .containsExactly(1L);
    }

    @Test
    void usesNoEpochUpForACommandThatIsCutShort() {
        h.queue(10, QueueOptions.DEFAULT);
        ShardCommand whole = h.subscribe(1, 10, 5);
        ByteBuffer head = whole.head().duplicate().limit(7);
        List<Harness.Sent> sent =
                h.apply(new ShardCommand(whole.type(), 1, 0, TENANT, GROUP, ORIGIN, 1, head, whole.tail()));
        assertThat(only(sent, ShardEvent.Failed.class)).hasSize(1);
        assertThat(h.machine.malformedCount()).isEqualTo(1);
        Harness other = new Harness();
        other.queue(10, QueueOptions.DEFAULT);
        other.apply();
        assertThat(h.machine.stateHash()).isEqualTo(other.machine.stateHash());
    }
}
