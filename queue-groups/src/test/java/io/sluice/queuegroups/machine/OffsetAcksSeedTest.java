package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Problem;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Range;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.machine.Clients.Taker;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Mixes acks by offset and by alias with acks by tag, retries, reconnects and seeks, in a subscription of each mode.
 * No acked message is delivered, every other one is, and the statistics agree with a model. A second machine restarts
 * now and then, and must stay the same.
 */
class OffsetAcksSeedTest {
    private static final int STEPS = 200;

    @Test
    void deliversExactlyTheMessagesThatNobodyHasAcked() {
        long first = Long.getLong("sluice.test.seed", 1);
        for (long seed = first; seed < first + Long.getLong("sluice.test.seeds", 4); seed++) {
            try {
                new Run(seed).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }
    }

    /** What the model knows of one subscription. */
    private static final class Reader {
        final SubscriptionMode mode;
        final List<Taker> takers = new ArrayList<>();
        final BitSet acked = new BitSet();
        final Set<Long> ackedEarly = new HashSet<>();

        Reader(SubscriptionMode mode) {
            this.mode = mode;
        }

        String name() {
            return "s" + mode.ordinal();
        }
    }

    private static final class Run extends OffsetAcksRig {
        final Random random;
        final List<Reader> readers = Stream.of(SubscriptionMode.SHARED, SubscriptionMode.SINGLE, SubscriptionMode.KEYED)
                .map(Reader::new)
                .toList();
        final List<Long> aliases = new ArrayList<>();
        final Map<Long, Long> offsetByAlias = new HashMap<>();
        ShardMachine replica = new ShardMachine(h.limits);
        long replicaIndex;

        Run(long seed) {
            random = new Random(seed);
        }

        void play() {
            h.listener = this::checkDelivery;
            readers.forEach(reader -> Stream.of(1, 2).forEach(each -> connect(reader)));
            for (int i = 0; i < STEPS; i++) {
                step(readers.get(random.nextInt(readers.size())));
                TestSelectorScanner.settle(clients);
                readers.forEach(this::checkStats);
                h.log.tailMap(replicaIndex, false)
                        .forEach((index, entry) -> replica.apply(index, entry.duplicate(), (group, to, effect) -> {}));
                replicaIndex = h.index;
                assertThat(replica.stateHash()).isEqualTo(h.machine.stateHash());
            }
            for (Reader reader : readers) {
                reader.takers.forEach(Taker::unsubscribe);
                clients.pass(60_000);
                assertThat(drain(join(reader.name(), reader.mode, 50)))
                        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, published)
                                .filter(offset -> !reader.acked.get((int) offset))
                                .boxed()
                                .toList());
            }
        }

        void connect(Reader reader) {
            reader.takers.add(join(reader.name(), reader.mode, random.nextInt(8)));
        }

        void checkDelivery(Effect effect) {
            for (Reader reader : readers) {
                if (effect instanceof Effect.Deliver deliver
                        && reader.takers.stream().anyMatch(taker -> taker.sender == deliver.sender())) {
                    assertThat(h.ids(deliver)).noneMatch(offset -> reader.acked.get(offset.intValue()));
                }
            }
        }

        void checkStats(Reader reader) {
            SubscriptionStats stats = stats(reader.name());
            assertThat(stats.lag() + stats.unacked()).isEqualTo(published - reader.acked.cardinality());
            assertThat(stats.offset()).isEqualTo(reader.acked.nextClearBit(1));
            assertThat(stats.missed()).isZero();
        }

        void step(Reader reader) {
            Taker taker = reader.takers.get(random.nextInt(2));
            switch (random.nextInt(20)) {
                case 0, 1 -> publish(1 + random.nextInt(12));
                case 2, 3 ->
                    publishKeys(random.ints(6, 0, 3).mapToObj(i -> "k" + i).toArray(String[]::new));
                case 4, 5, 6 -> settle(reader, taker);
                case 7, 8, 9, 10 -> ackSome(reader, taker);
                case 11 -> ackThrough(reader, taker, 1 + random.nextLong(published / 2 + 2));
                case 12 -> aliases.add(MessageAlias.of(h.nowMs, aliases.size() + 1L));
                case 13 ->
                    aliases.stream()
                            .filter(alias -> !offsetByAlias.containsKey(alias))
                            .findFirst()
                            .ifPresent(this::fallDue);
                case 14, 15 -> ackAnyAlias(reader, taker);
                case 16 -> {
                    reader.takers.remove(taker);
                    taker.unsubscribe();
                    connect(reader);
                }
                case 17 -> clients.pass(random.nextInt(random.nextBoolean() ? 2_000 : 40_000));
                case 18 -> seek(reader);
                default -> replica = ShardMachine.restore(Harness.join(replica.capture()));
            }
        }

        /** It also settles tags whose messages were acked by offset. */
        void settle(Reader reader, Taker taker) {
            for (long offset : taker.ids()) {
                if (random.nextInt(3) == 0) {
                    reader.acked.set((int) offset);
                    taker.ack(offset);
                } else if (random.nextInt(3) == 0) {
                    taker.settle(Outcome.REQUEUE, offset, random.nextInt(2) * 1_000L);
                }
            }
        }

        void ackSome(Reader reader, Taker taker) {
            long from = reader.acked.nextClearBit(1);
            long[] offsets = random.longs(1 + random.nextInt(5), Math.max(1, from - 2), from + 25)
                    .toArray();
            LongStream.of(offsets).filter(each -> each <= published).forEach(each -> reader.acked.set((int) each));
            assertThat(ack(taker, offsets))
                    .isEqualTo(expected(LongStream.of(offsets).max().orElseThrow()));
        }

        List<Problem> expected(long highest) {
            return highest > published ? List.of(Problem.BEYOND_END) : List.of();
        }

        void ackThrough(Reader reader, Taker taker, long offset) {
            reader.acked.set(1, offset > published ? 1 : (int) offset + 1);
            assertThat(problemsOf(acking(taker, true, List.of(new Range(1, offset + 1)), List.of())))
                    .isEqualTo(expected(offset));
        }

        void fallDue(long alias) {
            offsetByAlias.put(alias, published + 1);
            readers.stream()
                    .filter(reader -> reader.ackedEarly.contains(alias))
                    .forEach(reader -> reader.acked.set((int) published + 1));
            arrive(alias);
        }

        void ackAnyAlias(Reader reader, Taker taker) {
            if (aliases.isEmpty()) {
                return;
            }
            long alias = aliases.get(random.nextInt(aliases.size()));
            List<Problem> problems = ackAlias(taker, alias);
            assertThat(problems).isSubsetOf(Problem.FORGOTTEN_ALIAS);
            Long offset = offsetByAlias.get(alias);
            if (offset == null) {
                reader.ackedEarly.add(alias);
            } else if (problems.isEmpty()) {
                reader.acked.set(offset.intValue());
            }
        }

        void seek(Reader reader) {
            int offset = 1 + random.nextInt((int) published + 1);
            reader.takers.forEach(taker -> taker.out.clear());
            reader.acked.clear();
            reader.acked.set(1, offset);
            clients.apply(new SeekCommand(QUEUE, reader.name(), StartPosition.offset(offset)).forGroup(TENANT, GROUP));
        }
    }
}
