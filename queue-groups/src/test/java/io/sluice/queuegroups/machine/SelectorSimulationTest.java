package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.context.Effects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random consumers with selectors against a model: each gets only its matches, none twice, and in the end all. SCREENs
 * are partial, late, repeated or lost. A second replica starts from snapshots, and must have the same state.
 */
class SelectorSimulationTest {
    private static final long QUEUE = 10;

    /** A selector, and the same in Java about a message's number. */
    private record Wish(String filter, String where, LongPredicate wants) {}

    private static final List<Wish> WISHES = List.of(
            new Wish("", "id = '1'", id -> id % 7 == 1),
            new Wish("", "id = 2.0 AND sluice_key IS NULL", id -> id % 7 == 2 && id % 20 < 15),
            new Wish("", "id < 4", id -> id % 7 > 0 && id % 7 < 4),
            new Wish("", "id IS NULL OR id IN (3, 5)", id -> id % 7 == 0 || id % 7 == 3 || id % 7 == 5),
            new Wish("", "", id -> true),
            new Wish("k.*", "id <> 1", id -> id % 7 > 1 && id % 20 >= 15),
            new Wish("k.#", "", id -> id % 20 >= 15));

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic", "stream"})
    void consumersGetExactlyTheirMatches(String form) {
        for (long seed : Seeds.from(0, 4).toArray()) {
            new World(form, seed, UnaryOperator.identity()).run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"priority", "orderByKey", "priority orderByKey"})
    void selectorsWorkBesidePriorityAndOrder(String options) {
        for (long seed : Seeds.from(0, 4).toArray()) {
            World world = new World("work", seed, UnaryOperator.identity());
            world.arrange(options.contains("priority"), options.contains("orderByKey"));
            world.run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "stream"})
    void findsPlantedFaults(String form) {
        UnaryOperator<SelectorScanCommand> tooFar = s -> changed(s, s.endPosition() + 1, s.matches());
        UnaryOperator<SelectorScanCommand> all =
                s -> changed(s, s.endPosition() + 1, List.of(new SelectorScanCommand.Match(0, s.endPosition() + 1)));
        assertThatThrownBy(() -> IntStream.range(0, 8).forEach(seed -> new World(form, seed, tooFar).run()))
                .hasMessageContaining("left behind");
        assertThatThrownBy(() -> IntStream.range(0, 8).forEach(seed -> new World(form, seed, all).run()))
                .hasMessageContaining("not its own");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stickyKeysLeaveNothingBehind(boolean priority) {
        for (long seed : Seeds.from(0, 8).toArray()) {
            World world = new World("work", seed, UnaryOperator.identity());
            world.h.apply(new RaiseVersionCommand(4).forShard());
            world.sticky = true;
            world.arrange(priority, true);
            world.run();
        }
    }

    @Test
    void balancedKeysLeaveNothingBehind() {
        for (long seed : Seeds.from(0, 8).toArray()) {
            World world = new World("work", seed, UnaryOperator.identity());
            world.h.apply(new RaiseVersionCommand(7).forShard());
            world.sticky = true;
            world.balanced = true;
            world.arrange(seed % 2 == 0, true);
            world.run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"strict", "share"})
    void theRulesOfPrioritiesLeaveNothingBehind(String rule) {
        for (long seed : Seeds.from(0, 6).toArray()) {
            World world = new World("work", seed, UnaryOperator.identity());
            world.h.apply(new RaiseVersionCommand(4).forShard());
            world.priorityRule = rule;
            world.arrange(true, true);
            world.run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "priority", "orderByKey"})
    void consumerPrioritiesLeaveNothingBehind(String options) {
        for (long seed : Seeds.from(0, 4).toArray()) {
            World world = new World("work", seed, UnaryOperator.identity());
            world.h.apply(new RaiseVersionCommand(7).forShard());
            world.consumerPriorities = true;
            world.arrange(options.contains("priority"), options.contains("orderByKey"));
            world.run();
        }
    }

    static Collection<ByteBuffer> log(String form) {
        World world = new World(form, 0, UnaryOperator.identity());
        world.run();
        return world.h.log.values();
    }

    private static SelectorScanCommand changed(
            SelectorScanCommand s, long end, List<SelectorScanCommand.Match> matches) {
        return new SelectorScanCommand(s.queueId(), s.subscriptionId(), s.matchCursor(), s.round(), end, matches);
    }

    private static final class World {
        private final Harness h = new Harness();
        private final Clients clients = new Clients(h);
        private final String form;
        private final long seed;
        private final Random random;
        private final UnaryOperator<SelectorScanCommand> fault;
        private final Map<Taker, Wish> takers = new LinkedHashMap<>();

        /** Messages that are not acked, by subscription. */
        private final Map<String, Set<Long>> open = new TreeMap<>();

        private final List<ShardCommand> screens = new ArrayList<>();
        private final Set<Long> failed = new HashSet<>();
        private ShardMachine replica;
        private long nextId = 1;
        private boolean ranked;
        private boolean ordered;
        private boolean sticky;
        private boolean balanced;
        private boolean consumerPriorities;
        private String priorityRule = "age";
        private Taker keeper;

        World(String form, long seed, UnaryOperator<SelectorScanCommand> fault) {
            this.form = form;
            this.seed = seed;
            this.random = new Random(seed * 7_919L);
            this.fault = fault;
            h.apply(new RaiseVersionCommand(3).forShard());
            h.queue(QUEUE, QueueOptions.DEFAULT.with(Map.of("form", form, "maxDeliveries", 1_000)));
            open.put("", new TreeSet<>());
            replica = ShardMachine.restore(Harness.join(h.machine.capture()));
        }

        void arrange(boolean priority, boolean orderByKey) {
            ranked = priority;
            ordered = orderByKey;
            h.queue(
                    QUEUE,
                    QueueOptions.DEFAULT.with(Map.of(
                            "priority",
                            ranked,
                            "priorityFor",
                            "keyless",
                            "orderByKey",
                            ordered,
                            "priorityRule",
                            priorityRule,
                            "stickyKeys",
                            sticky,
                            "balanceKeys",
                            balanced,
                            "maxDeliveries",
                            1_000)));
        }

        /** Selectors divide the messages of k.x, but not those of k.whole. */
        private String key(long id) {
            return ordered && id % 7 == 3 ? "k.whole" : id % 20 < 15 ? "" : "k.x";
        }

        private boolean shareOrder(long id, long other) {
            return ordered && !key(id).isEmpty() && key(id).equals(key(other));
        }

        private List<Long> ofKey(String key, Collection<Long> ids) {
            return ids.stream().filter(id -> ordered && key(id).equals(key)).toList();
        }

        private void checkOrder() {
            assertThat(takers.keySet().stream()
                            .filter(taker -> !ofKey("k.x", taker.ids()).isEmpty())
                            .count())
                    .as("seed %d: owners of a key", seed)
                    .isLessThan(2);
            for (Taker taker : takers.keySet()) {
                List<Long> held = ofKey("k.whole", taker.ids());
                if (sticky && !held.isEmpty()) {
                    boolean mayMove = !takers.containsKey(keeper)
                            || balanced && ofKey("k.whole", keeper.ids()).isEmpty();
                    keeper = mayMove ? taker : keeper;
                    assertThat(taker).as("seed %d: keeper of a key", seed).isSameAs(keeper);
                    // A returned message comes behind those that the keeper holds.
                    held = held.stream().sorted().toList();
                }
                List<Long> due = ofKey("k.whole", open.get("")).stream()
                        .filter(id -> !sticky || !failed.contains(id) || taker.out.containsValue(id))
                        .toList();
                assertThat(held).as("seed %d: order of a key", seed).isEqualTo(due.subList(0, held.size()));
            }
        }

        /** A key waits for its oldest returned message, which may be of use to no consumer. */
        private boolean isBlocked(long id) {
            return open.get("").stream()
                    .anyMatch(before -> before < id
                            && shareOrder(id, before)
                            && takers.values().stream().noneMatch(wish -> wish.wants.test(before)));
        }

        void run() {
            for (int step = 1; step <= 200; step++) {
                act();
                check();
                if (step % 100 == 0) {
                    drain();
                }
            }
            List.copyOf(takers.keySet()).forEach(Taker::unsubscribe);
            assertThat(h.machine.selectorScans().tenants()).isEmpty();
            h.apply(new DeleteQueueCommand(h.nextControlIndex(), QUEUE).forGroup(Harness.TENANT, Harness.GROUP));
            clients.pass(1_000);
            assertThat(h.machine.ledgers().liveBytes(0, h.index)).isZero();
        }

        private void act() {
            switch (random.nextInt(16)) {
                case 0, 1 -> publish();
                case 2 ->
                    subscribe(WISHES.get(
                            random.nextInt(form.equals("work") ? 4 + Math.floorMod(seed, 2) : WISHES.size())));
                case 3 -> clients.pass(random.nextInt(100));
                case 4 -> {
                    replica = h.machine;
                    h.restart();
                }
                case 5, 6, 7 -> screens.addAll(TestSelectorScanner.answers(h, 1 + random.nextInt(12)));
                case 8, 9, 10 -> screen();
                default -> {
                    if (!takers.isEmpty()) {
                        consume(any(takers.keySet()));
                    }
                }
            }
        }

        private void screen() {
            for (int i = 0; i < 3 && !screens.isEmpty(); i++) {
                ShardCommand late =
                        any(i == 0 ? screens : screens.subList(Math.max(0, screens.size() - 3), screens.size()));
                clients.apply(fault.apply(SelectorScanCommand.read(new PayloadReader(late)))
                        .forGroup(Harness.TENANT, Harness.GROUP));
            }
        }

        private void publish() {
            List<Messages.Spec> batch = new ArrayList<>();
            for (int left = 1 + random.nextInt(8); left > 0; left--) {
                long id = nextId++;
                Messages.Spec message = new Messages.Spec(id);
                batch.add((ranked ? message.withPriority(3 + random.nextInt(3)) : message)
                        .withHeader(id % 7 == 0 ? "" : "" + id % 7)
                        .withKey(key(id)));
                open.values().forEach(ids -> ids.add(id));
            }
            clients.send(QUEUE, batch);
        }

        private String name(Wish wish) {
            return form.equals("work") ? "" : "s" + WISHES.indexOf(wish);
        }

        private void subscribe(Wish wish) {
            String name = name(wish);
            open.putIfAbsent(name, new TreeSet<>());
            SubscriptionSpec spec = new SubscriptionSpec(name, wish.filter, !name.isEmpty())
                    .withWhere(wish.where)
                    .withPriority(consumerPriorities ? random.nextInt(3) - 1 : 0);
            takers.put(clients.subscribe(QUEUE, 1 + random.nextInt(5), spec), wish);
        }

        private void consume(Taker taker) {
            int choice = random.nextInt(20);
            if (choice < 2) {
                takers.remove(taker);
                if (choice == 0) {
                    taker.crash();
                } else {
                    taker.unsubscribe();
                }
            } else if (choice == 2 && form.equals("stream")) {
                seek(takers.get(taker), random.nextLong(1, nextId + 1));
            } else if (!taker.out.isEmpty() && choice < 10) {
                long id = any(taker.ids());
                List<Long> held = taker.ids();
                taker.out
                        .values()
                        .removeIf(other -> !sticky && shareOrder(id, other) && held.indexOf(other) > held.indexOf(id));
                failed.add(id);
                taker.settle(Outcome.REQUEUE, id, 50L * random.nextInt(2));
            } else if (!taker.out.isEmpty()) {
                ack(taker, any(taker.ids()));
            }
        }

        private void seek(Wish wish, long offset) {
            takers.keySet().stream()
                    .filter(taker -> takers.get(taker).equals(wish))
                    .forEach(taker -> taker.out.clear());
            open.put(name(wish), LongStream.range(offset, nextId).boxed().collect(Collectors.toSet()));
            clients.apply(new SeekCommand(QUEUE, name(wish), StartPosition.parse("" + offset))
                    .forGroup(Harness.TENANT, Harness.GROUP));
        }

        private void ack(Taker taker, long id) {
            Wish wish = takers.get(taker);
            assertThat(open.get(name(wish)).remove(id) && wish.wants.test(id))
                    .as("seed %d: %d is not its own", seed, id)
                    .isTrue();
            taker.ack(id);
        }

        private void check() {
            checkOrder();
            Set<String> out = new HashSet<>();
            takers.forEach((taker, wish) -> assertThat(taker.ids())
                    .as("seed %d: not its own, or out twice", seed)
                    .allMatch(id -> wish.wants.test(id)
                            && open.get(name(wish)).contains(id)
                            && out.add(name(wish) + "/" + id)));
            h.log.tailMap(replica.appliedIndex(), false)
                    .forEach((index, entry) -> replica.apply(index, entry, Effects.DROP));
            assertThat(replica.stateHash()).as("seed %d: replicas", seed).isEqualTo(h.machine.stateHash());
        }

        private void drain() {
            clients.pass(100);
            do {
                takers.keySet().forEach(taker -> taker.ids().forEach(id -> ack(taker, id)));
                TestSelectorScanner.settle(clients);
                check();
            } while (takers.keySet().stream().anyMatch(taker -> !taker.out.isEmpty()));
            takers.values()
                    .forEach(wish -> assertThat(open.get(name(wish)))
                            .as("seed %d: left behind", seed)
                            .noneMatch(id -> wish.wants.test(id) && !isBlocked(id)));
            if (form.equals("work")) {
                assertThat(h.stats(QUEUE).ready()).isEqualTo(open.get("").size());
            }
        }

        private <T> T any(Collection<T> choices) {
            return List.copyOf(choices).get(random.nextInt(choices.size()));
        }
    }
}
