package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.Golden;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Messages.Spec;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.LiveRun;
import io.sluice.queuegroups.machine.store.SoftDeletedUsage;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleted subscriptions in their grace period. */
class SoftDeletedSubscriptionsTest {
    private static final long QUEUE = 10;

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);
    private long published;

    private void define(String form, Map<String, Object> options) {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        h.queueAsLeader(QUEUE, QueueOptions.DEFAULT.with(Map.of("form", form)).with(options), 0);
    }

    private Taker join(String name, String filter, int prefetch) {
        Taker taker = clients.subscribe(QUEUE, prefetch, new SubscriptionSpec(name, filter, true));
        TestSelectorScanner.settle(clients);
        return taker;
    }

    private List<Harness.Sent> publish(int count) {
        published += count;
        return clients.send(QUEUE, Harness.plain(published - count + 1, count));
    }

    private List<Harness.Sent> tell(long controlIndex, Step step, long deletionId, String name) {
        return tell(controlIndex, step, deletionId, name, survey(name, 0).nextId());
    }

    private SubscriptionSurvey survey(String name, long deletionId) {
        return h.machine
                .mutableGroups()
                .find(GROUP)
                .queues()
                .findEvenIfDeleted(QUEUE)
                .namedSubscriptions()
                .softDeleted()
                .survey(new SubscriptionSurvey.Query(GROUP, QUEUE, name, deletionId), h.nowMs);
    }

    private List<Harness.Sent> tell(long controlIndex, Step step, long deletionId, String name, long belowId) {
        ShardCommand command = new SoftDeleteSubscriptionCommand(
                        controlIndex, QUEUE, step, deletionId, new DurablePage.Durable(name, "", "", 0, false), belowId)
                .forGroup(TENANT, GROUP);
        assertThat(CommandCheck.problem(command)).isNull();
        List<Harness.Sent> sent = clients.apply(command);
        assertThat(h.machine.groups().quarantineCause(GROUP)).isNull();
        return sent;
    }

    private long delete(String name) {
        long id = h.nextControlIndex();
        tell(id, Step.DELETE, id, name);
        return id;
    }

    private void undelete(long id, String name) {
        tell(h.nextControlIndex(), Step.UNDELETE, id, name);
    }

    private List<SubscriptionStats> active() {
        return h.machine.queues().subscriptions(GROUP, QUEUE, "", 100);
    }

    private long storedBytes() {
        return h.machine.ledgers().usage(TENANT).storageBytes();
    }

    private void assertAllReleased() {
        clients.pass(1_000);
        assertThat(h.machine.ledgers().liveBytes(0, Long.MAX_VALUE)).isZero();
        assertThat(h.machine.ledgers().softDeletedUsage(TENANT)).isEqualTo(SoftDeletedUsage.NONE);
    }

    private void restart() {
        long hash = h.machine.stateHash();
        SoftDeletedUsage kept = h.machine.ledgers().softDeletedUsage(TENANT);
        h.restart();
        assertThat(h.machine.stateHash()).isEqualTo(hash);
        assertThat(h.machine.ledgers().softDeletedUsage(TENANT).heapBytes()).isEqualTo(kept.heapBytes());
    }

    private void relocate() {
        TestConsolidator.of(h).run(2);
        long lastIndex = h.index;
        for (LiveRun run : Harness.found(h.machine.groups().liveRuns(0, lastIndex, Long.MAX_VALUE))) {
            List<MessageRange> ranges = List.of(new MessageRange(run.index(), run.firstOrdinal(), run.count()));
            clients.apply(new RelocateCommand(QUEUE, ranges, Messages.read(h.log, ranges))
                    .forGroup(TENANT, GROUP)
                    .losslessIn(h.machine.machineVersion()));
        }
        h.log.headMap(lastIndex, true).clear();
    }

    @Test
    void aDeletedOneRelievesItsTopicAndReturnsBesideItsSuccessor() {
        define("topic", Map.of("maxMessages", 3, "overflow", "reject"));
        join("a", "", 2);
        publish(5);
        publish(1);
        long id = h.nextControlIndex();
        assertThat(Harness.only(tell(id, Step.DELETE, id, "a"), ShardEvent.ConsumerClosed.class))
                .hasSize(1);
        assertThat(storedBytes()).isZero();
        assertThat(h.stats(QUEUE).ready() + h.stats(QUEUE).unacked()).isZero();
        assertThat(h.machine.ledgers().usage(TENANT).subscriptions()).isZero();
        assertThat(h.machine.ledgers().softDeletedUsage(TENANT).storageBytes()).isPositive();
        assertThat(h.machine.ledgers().softDeletedUsage(TENANT).heapBytes()).isPositive();

        Taker successor = join("a", "", 10);
        assertThat(Harness.only(publish(2), ShardEvent.Rejected.class)).isEmpty();
        tell(id, Step.DELETE, id, "a");
        relocate();
        restart();
        undelete(id, "old");

        Taker back = join("old", "", 10);
        assertThat(back.ids()).containsExactly(1L, 2L, 3L, 6L);
        assertThat(back.deliveryCounts).containsEntry(1L, 2).containsEntry(3L, 1);
        assertThat(successor.ids()).containsExactly(7L, 8L);
        back.ackAll();
        successor.ackAll();
        assertAllReleased();
    }

    @Test
    void itGetsWhatItsFilterStillHasAndKeepsItsSettings() {
        define("topic", Map.of());
        SubscriptionSpec spec =
                new SubscriptionSpec("a", "", true).withWhere("absent IS NULL").withExpireAfterMs(5_000);
        clients.subscribe(QUEUE, 1, spec).unsubscribe();
        clients.subscribe(QUEUE, 1, spec.withName("slow").withExpireAfterMs(60_000))
                .unsubscribe();
        publish(2);
        clients.apply(new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.PAUSE, "a")
                .forGroup(TENANT, GROUP));
        long id = delete("a");
        publish(2);
        clients.pass(10_000);
        undelete(id, "a");
        clients.fanOut();

        SubscriptionStats back = active().get(0);
        assertThat(List.of(back.name(), back.where(), back.paused(), back.lag()))
                .containsExactly("a", "absent IS NULL", true, 4L);
        clients.pass(5_001);
        assertThat(active()).extracting(SubscriptionStats::name).containsExactly("slow");
    }

    @Test
    void itKeepsItsBytesInASnapshot() {
        define("topic", Map.of());
        join("a", "", 1);
        publish(2);
        clients.send(QUEUE, List.of(new Spec(3, "", 0, 60_000, 8)));
        delete("a");
        StateWriter out = new StateWriter();
        out.version(5);
        h.machine
                .mutableGroups()
                .find(GROUP)
                .queues()
                .find(QUEUE)
                .namedSubscriptions()
                .softDeleted()
                .write(out);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        out.finish().forEach(bytes::writeBytes);
        Golden.assertPinned("state.hex", 5, "KeptSubscriptions", bytes.toByteArray());
    }

    @Test
    void aStreamGoesOnWithItsRetention() {
        define("stream", Map.of("maxMessages", 3));
        join("a", "", 1);
        publish(3);
        long id = delete("a");
        publish(3);
        undelete(id, "a");

        assertThat(join("a", "", 10).ids()).containsExactly(1L, 4L, 5L, 6L);
        assertThat(active().get(0).missed()).isEqualTo(2);
    }

    @Test
    void aNameThatWasTakenAtTheLastMomentLosesNothing() {
        define("topic", Map.of());
        join("a", "", 1).unsubscribe();
        publish(1);
        long id = delete("a");
        join("a", "", 1);
        undelete(id, "a");

        assertThat(join("undeleted-" + id, "", 10).ids()).containsExactly(1L);
    }

    @Test
    void aPartitionThatKeptNothingGetsAnEmptyOneOnlyOnce() {
        define("topic", Map.of());
        tell(50, Step.UNDELETE, 40, "a");
        assertThat(active()).extracting(SubscriptionStats::durable).containsExactly(true);
        clients.apply(new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.DELETE, "a")
                .forGroup(TENANT, GROUP));
        restart();
        tell(50, Step.UNDELETE, 40, "a");
        assertThat(active()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"erase", "work", "state", "stream", "queue", "kept queue"})
    void allIsReleasedWhenItEnds(String how) {
        define("topic", Map.of());
        join("a", "", 1);
        publish(3);
        long id = delete("a");
        switch (how) {
            case "erase" -> tell(h.nextControlIndex(), Step.ERASE, id, "a");
            case "queue" -> h.apply(new DeleteQueueCommand(h.nextControlIndex(), QUEUE).forGroup(TENANT, GROUP));
            case "kept queue" -> {
                h.apply(new SoftDeleteCommand(h.nextControlIndex(), QUEUE).forGroup(TENANT, GROUP));
                h.apply(new SoftDeleteCommand(h.nextControlIndex(), 0).forGroup(TENANT, GROUP));
                tell(h.nextControlIndex(), Step.ERASE, id, "a");
                clients.pass(0);
                assertThat(h.machine.ledgers().liveBytes(0, Long.MAX_VALUE)).isZero();
                h.apply(new DeleteGroupCommand(h.nextControlIndex()).forGroup(TENANT, GROUP));
            }
            default -> define(how, Map.of());
        }
        assertThat(storedBytes()).isZero();
        assertAllReleased();
    }

    @Test
    void deepBacklogsOfOneFilterReturnInAnyOrder() {
        define("topic", Map.of());
        List.of("a", "b").forEach(name -> join(name, "", 1).unsubscribe());
        int sent = 0;
        long first = 0;
        for (; sent < 1_500; sent += 500) {
            clients.send(
                    QUEUE,
                    LongStream.range(sent, sent + 500)
                            .mapToObj(id -> new Spec(id, "", 900_000 + id, 0, 8))
                            .toList());
            first = sent == 500 ? delete("a") : first;
        }
        long second = delete("b");
        undelete(first, "a");
        assertThat(active()).extracting(SubscriptionStats::lag).containsExactly(1_000L);
        undelete(second, "b");
        restart();
        assertThat(active()).extracting(SubscriptionStats::lag).containsExactly(1_500L, 1_500L);
    }

    @Test
    void aLateDeletionSparesANewerSubscriptionOfItsName() {
        define("topic", Map.of());
        join("a", "", 1).unsubscribe();
        long belowId = survey("a", 0).nextId();
        clients.apply(new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.DELETE, "a")
                .forGroup(TENANT, GROUP));
        Taker newer = join("a", "", 1);
        tell(50, Step.DELETE, 50, "a", belowId);
        publish(1);

        assertThat(newer.ids()).containsExactly(1L);
    }

    @Test
    void aSurveyCountsOnlyTheRunsThatAreSharedOrDelayed() {
        define("topic", Map.of());
        List.of("a", "b").forEach(name -> join(name, "", 1).unsubscribe());
        clients.send(
                QUEUE,
                LongStream.range(0, 600)
                        .mapToObj(id -> new Spec(id, "", 900_000 + id, 0, 8))
                        .toList());
        clients.send(QUEUE, List.of(new Spec(600, "", 0, 60_000, 8)));
        assertThat(survey("a", 0).runs()).isEqualTo(608);
        long first = delete("a");
        assertThat(survey("a", first).runs()).isEqualTo(1_809);

        assertThat(survey("b", 0).runs()).isEqualTo(8);
        delete("b");
        assertThat(survey("a", first).runs()).isEqualTo(9);
    }

    static LongStream seeds() {
        return Seeds.from(1, 16);
    }

    /** What one subscription must get, and what it must not get again. */
    private static final class Expected {
        final String filter;
        final long firstId;
        final Set<Long> owed = new TreeSet<>();
        final Set<Long> acked = new TreeSet<>();

        /** The delayed messages that it had when it was deleted. Only these may come twice. */
        final Set<Long> repeatable = new TreeSet<>();

        @Nullable
        Taker taker;

        Expected(String filter, long firstId) {
            this.filter = filter;
            this.firstId = firstId;
        }

        boolean wants(long id) {
            return id >= firstId && (filter.equals("#") || id % 2 == 0);
        }

        void ack(long id) {
            assertThat(wants(id)).as("message %d is for it", id).isTrue();
            assertThat(acked.add(id) || repeatable.contains(id))
                    .as("message %d comes once", id)
                    .isTrue();
            owed.remove(id);
            Objects.requireNonNull(taker).ack(id);
        }
    }

    private final TreeMap<Long, Long> dueMsOfDelayed = new TreeMap<>();
    private final TreeMap<String, Expected> byName = new TreeMap<>();
    private final TreeMap<Long, Expected> byDeletion = new TreeMap<>();

    @ParameterizedTest
    @MethodSource("seeds")
    void eachGetsOnceWhatWasPublishedWhileItLived(long seed) {
        Random random = new Random(seed);
        boolean stream = seed % 4 == 0;
        define(stream ? "stream" : "topic", Map.of("maxDeliveries", 1_000));
        for (int step = 0; step < 120; step++) {
            String name = "s" + random.nextInt(3);
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> publishSome(random, stream);
                case 3, 4, 5 -> consumeSome(random, name);
                case 6 -> Optional.ofNullable(byName.remove(name)).ifPresent(each -> deleteAndKeep(name, each));
                case 7 -> endDeletion(random, name);
                default -> disturb(random);
            }
        }
        List.copyOf(byDeletion.keySet()).forEach(id -> bringBack(id, "back" + id));
        byName.forEach((name, each) -> {
            Taker taker = each.taker = each.taker == null ? join(name, "", 1_000) : each.taker;
            do {
                List.copyOf(taker.ids()).forEach(each::ack);
                clients.pass(5_000);
                TestSelectorScanner.settle(clients);
            } while (!taker.ids().isEmpty());
            assertThat(each.owed).as(name).isEmpty();
        });
        assertThat(active()).allMatch(each -> each.lag() == 0 && each.unacked() == 0);
        if (!stream) {
            assertAllReleased();
        }
    }

    private void publishSome(Random random, boolean stream) {
        List<Spec> batch = new ArrayList<>();
        long delayMs = !stream && random.nextInt(4) == 0 ? 1 + random.nextInt(2_000) : 0;
        h.nowMs++;
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            long id = ++published;
            if (delayMs > 0) {
                dueMsOfDelayed.put(id, h.nowMs + delayMs);
            }
            batch.add(new Spec(id, id % 2 == 0 ? "even" : "odd", 0, delayMs, 8 + random.nextInt(9)));
            byName.values().stream().filter(each -> each.wants(id)).forEach(each -> each.owed.add(id));
            byDeletion.values().stream()
                    .filter(each -> stream && each.wants(id))
                    .forEach(each -> each.owed.add(id));
        }
        clients.send(QUEUE, batch);
        h.nowMs++;
    }

    private void consumeSome(Random random, String name) {
        Expected each =
                byName.computeIfAbsent(name, any -> new Expected(random.nextInt(4) == 0 ? "even" : "#", published + 1));
        Taker taker = each.taker = each.taker == null ? join(name, each.filter, 1 + random.nextInt(4)) : each.taker;
        for (int left = random.nextInt(6); left > 0 && !taker.ids().isEmpty(); left--) {
            long id = taker.ids().get(random.nextInt(taker.ids().size()));
            if (random.nextInt(4) == 0) {
                taker.settle(SettleCommand.Outcome.REQUEUE, id, random.nextInt(1_000));
            } else {
                each.ack(id);
            }
        }
    }

    /** Any delayed message that is not due yet may come twice, also one published during an earlier deletion. */
    private void deleteAndKeep(String name, Expected each) {
        dueMsOfDelayed.forEach((id, dueMs) -> {
            if (dueMs > h.nowMs) {
                each.repeatable.add(id);
            }
        });
        byDeletion.put(delete(name), each);
    }

    private void endDeletion(Random random, String name) {
        if (byDeletion.isEmpty() || byName.containsKey(name)) {
            return;
        }
        long id = List.copyOf(byDeletion.keySet()).get(random.nextInt(byDeletion.size()));
        if (random.nextInt(5) == 0) {
            byDeletion.remove(id);
            tell(h.nextControlIndex(), Step.ERASE, id, name);
        } else {
            bringBack(id, name);
        }
    }

    private void bringBack(long id, String name) {
        Expected each = Objects.requireNonNull(byDeletion.remove(id));
        each.taker = null;
        each.owed.stream().filter(dueMsOfDelayed::containsKey).forEach(each.repeatable::add);
        byName.put(name, each);
        undelete(id, name);
    }

    private void disturb(Random random) {
        switch (random.nextInt(8)) {
            case 0, 1 -> restart();
            case 2 -> relocate();
            case 3 -> clients.move(h.nextControlIndex(), FormatVersion.NEWEST);
            default -> clients.pass(random.nextInt(1_000));
        }
    }

    @Test
    void theSurveyCountsWhatLimitsAndTheTimeToLiveTakeOnItsReturn() {
        define("topic", Map.of("subscriptions", Map.of("s", "#")));
        publish(5);
        define("topic", Map.of());
        long id = delete("s");
        assertThat(survey("s", id).messages()).isZero();

        define("topic", Map.of("ttlMs", 1_000));
        clients.pass(2_000);
        assertThat(survey("s", id).messages()).isEqualTo(5);

        define("topic", Map.of("maxMessages", 2, "overflow", "drop-oldest"));
        assertThat(survey("s", id).messages()).isEqualTo(3);
        undelete(id, "s");
        publish(1);
        assertThat(active().get(0).lag()).isEqualTo(2);
    }

    @Test
    void theForecastCountsTheUnackedMessagesThatAStreamsTtlWouldSkip() {
        define("stream", Map.of("keepUnacked", true, "ttlMs", 10_000));
        Taker busy = join("a", "", 2);
        publish(3);
        busy.unsubscribe();
        long id = delete("a");
        assertThat(survey("a", id).messages()).isZero();

        clients.pass(11_000);
        publish(1);
        assertThat(survey("a", id).messages()).isEqualTo(3);
        undelete(id, "a");
        clients.pass(1_000);
        assertThat(active().getFirst().missed()).isEqualTo(3);
    }
}
