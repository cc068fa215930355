package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Messages.Spec;
import io.sluice.queuegroups.machine.context.Effects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Changes filters and selectors at random, between publishes, settlements, late scan results, soft deletions,
 * relocations, restarts and moves. A model checks that each subscription gets its messages once and in order. A second
 * replica starts from snapshots, and must have the same state.
 */
class ChangedMatchesSimulationTest {
    private static final int KEY_COUNT = 12;

    /** A filter and a selector, and the same in Java for a message's number. */
    private record Match(String filter, String where, LongPredicate wants) {}

    /** Those without a selector come first. */
    private static final List<Match> MATCHES = List.of(
            new Match("#", "", id -> true),
            new Match("a.*", "", id -> id % 2 == 0),
            new Match("b.#", "", id -> id % 2 == 1),
            new Match("#", "id = '1'", id -> id % 5 == 1),
            new Match("a.*", "id < 3", id -> id % 2 == 0 && id % 5 < 3));

    /** The model of a subscription. */
    private static final class Reader {
        Match match;

        @Nullable
        Taker taker;

        /** The messages that it must still ack. */
        final Set<Long> owed = new TreeSet<>();

        final Set<Long> delivered = new HashSet<>();
        final Set<Long> acked = new HashSet<>();
        long lastUndelayed;

        /** In a state queue, the last acked update of each key. */
        final Map<String, Long> view = new TreeMap<>();

        Reader(Match match) {
            this.match = match;
        }
    }

    private final Map<String, Reader> readers = new TreeMap<>();
    private final Set<Long> delayed = new HashSet<>();
    private final Map<String, Spec> newest = new TreeMap<>();
    private final List<ShardCommand> scans = new ArrayList<>();
    private String form;
    private Random random;
    private DeclaringRig rig;
    private ShardMachine replica;
    private long moveId;

    static LongStream seeds() {
        return Seeds.from(0, 24);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachSubscriptionGetsItsMessagesOnceAndInOrder(long seed) {
        form = List.of("topic", "topic", "stream", "state").get(Math.floorMod(seed, 4));
        random = new Random(seed * 7_919L);
        rig = new DeclaringRig(form);
        for (String name : List.of("s0", "s1", "s2", "s3")) {
            readers.put(name, new Reader(MATCHES.get(1)));
            rig.declare(name, "a.*", "");
        }
        replica = rig.h.restored();
        for (int step = 0; step < 250; step++) {
            act("s" + random.nextInt(4));
            check();
        }
        readers.forEach(this::drain);
        if (form.equals("topic")) {
            assertThat(rig.h.machine.ledgers().usage(TENANT).storageBytes()).isZero();
        }
        rig.deleteQueueAndCheckLedger();
    }

    private void act(String name) {
        Reader reader = readers.get(name);
        switch (random.nextInt(20)) {
            case 0, 1, 2 -> publish();
            case 3, 4, 5 -> change(name, reader);
            case 6 -> rig.clients.pass(random.nextInt(1_000));
            case 7, 8 -> scan();
            case 9 -> disturb(name, reader);
            default -> consume(name, reader);
        }
    }

    private static String key(long id) {
        return (id % 2 == 0 ? "a." : "b.") + id % KEY_COUNT;
    }

    private void publish() {
        long delayMs = form.equals("topic") && random.nextInt(4) == 0 ? 1 + random.nextInt(2_000) : 0;
        List<Spec> batch = new ArrayList<>();
        for (int left = 1 + random.nextInt(5); left > 0; left--) {
            long id = rig.nextId();
            Spec spec = form.equals("state") && random.nextInt(3) == 0
                    ? Spec.deletion(id, key(id))
                    : new Spec(id, key(id), 0, delayMs, 8).withHeader("" + id % 5);
            batch.add(spec);
            newest.put(spec.key(), spec);
            if (delayMs > 0) {
                delayed.add(id);
            }
            readers.values().stream().filter(each -> each.match.wants.test(id)).forEach(each -> each.owed.add(id));
        }
        rig.clients.send(DeclaringRig.QUEUE, batch);
    }

    private void change(String name, Reader reader) {
        reader.match = MATCHES.get(random.nextInt(form.equals("state") ? 3 : MATCHES.size()));
        if (form.equals("stream")) {
            reader.owed.removeIf(id -> !reader.delivered.contains(id) && !reader.match.wants.test(id));
        }
        rig.declare(name, reader.match.filter, reader.match.where);
    }

    /** Scan results are partial, late, repeated or lost. */
    private void scan() {
        scans.addAll(TestSelectorScanner.answers(rig.h, 1 + random.nextInt(12)));
        for (int i = 0; i < 3 && !scans.isEmpty(); i++) {
            ShardCommand late = scans.get(Math.max(0, scans.size() - 1 - random.nextInt(6)));
            rig.clients.apply(SelectorScanCommand.read(new PayloadReader(late)).forGroup(TENANT, GROUP));
        }
    }

    private void disturb(String name, Reader reader) {
        int choice = random.nextInt(4);
        if (choice == 0) {
            replica = rig.h.machine;
            rig.h.restart();
        } else if (choice == 1) {
            rig.clients.move(++moveId, FormatVersion.NEWEST);
            scans.clear();
            replica = rig.h.restored();
        } else if (choice == 2) {
            rig.relocate();
        } else if (!form.equals("state")) {
            reader.taker = null;
            rig.undelete(rig.softDelete(name), name);
        }
    }

    private void consume(String name, Reader reader) {
        Taker taker = reader.taker;
        if (taker == null) {
            reader.taker = rig.join(name, 1 + random.nextInt(4));
        } else if (random.nextInt(10) == 0) {
            reader.taker = null;
            taker.unsubscribe();
        } else if (!taker.out.isEmpty() && random.nextInt(5) == 0) {
            taker.settle(Outcome.REQUEUE, taker.ids().get(0), 100L * random.nextInt(3));
        } else {
            taker.ids().forEach(id -> ack(reader, taker, id));
        }
    }

    private void ack(Reader reader, Taker taker, long id) {
        if (form.equals("state")) {
            assertThat(id).as("order of a key").isGreaterThanOrEqualTo(reader.view.getOrDefault(key(id), 0L));
            reader.view.put(key(id), id);
        } else {
            assertThat(reader.acked.add(id)).as("message %d comes once", id).isTrue();
        }
        reader.owed.remove(id);
        taker.ack(id);
        checkDeliveries(reader);
    }

    private void check() {
        rig.clients.fanOut();
        readers.values().forEach(this::checkDeliveries);
        rig.h
                .log
                .tailMap(replica.appliedIndex(), false)
                .forEach((index, entry) -> replica.apply(index, entry, Effects.DROP));
        assertThat(replica.stateHash()).as("hash of the replica").isEqualTo(rig.h.machine.stateHash());
        assertThat(rig.h.machine.groups().quarantineCause(GROUP)).isNull();
    }

    private void checkDeliveries(Reader reader) {
        for (long id : reader.taker == null || form.equals("state") ? List.<Long>of() : reader.taker.ids()) {
            if (!reader.delivered.add(id)) {
                continue;
            }
            assertThat(form.equals("stream") ? reader.match.wants.test(id) : reader.owed.contains(id))
                    .as("message %d is for it", id)
                    .isTrue();
            reader.owed.add(id);
            if (!delayed.contains(id)) {
                assertThat(id).as("order of first deliveries").isGreaterThan(reader.lastUndelayed);
                reader.lastUndelayed = id;
            }
        }
    }

    private void drain(String name, Reader reader) {
        Taker taker = reader.taker = reader.taker == null ? rig.join(name, 100) : reader.taker;
        do {
            taker.ids().forEach(id -> ack(reader, taker, id));
            rig.clients.pass(5_000);
            TestSelectorScanner.settle(rig.clients);
            check();
        } while (!taker.out.isEmpty());
        if (form.equals("state")) {
            newest.values().stream()
                    .filter(spec -> spec.bodyBytes() > 0 && reader.match.wants.test(spec.id()))
                    .forEach(spec -> assertThat(reader.view).containsEntry(spec.key(), spec.id()));
        } else {
            assertThat(reader.owed).as(name).isEmpty();
            assertThat(rig.stats(name).missed()).isZero();
        }
        assertThat(rig.stats(name).lag()).isZero();
    }
}
