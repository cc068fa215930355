package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.CompactedStream.QUEUE;
import static io.sluice.queuegroups.machine.CompactedStream.TOMBSTONE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.queuegroups.machine.CompactedStream.Update;
import io.sluice.queuegroups.machine.queue.topic.Compaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CompactionTest {
    private static final long LAG_MS = Compaction.MIN_LAG_MS;

    private final CompactedStream s = new CompactedStream();

    @Test
    void agreesWithTheModel() {
        Seeds.run(1, 6, CompactionSimulation::run);
    }

    @Test
    void comparesWholeKeysAndLeavesTheFirstOffset() {
        String start = "x".repeat(5_000);
        s.send("", start + "a", start + "b", "", start + "a");
        s.compactAfter(LAG_MS - 1);
        assertThat(s.stats()).containsEntry("uncompacted", 5L);
        s.compactAfter(1);
        assertThat(s.offsets()).containsExactly(3L, 4L, 5L);
        assertThat(s.stats())
                .isEqualTo(Map.of("firstOffset", 1L, "nextOffset", 6L, "gaps", 2L, "uncompacted", 0L, "waiting", 0L));
    }

    @Test
    void aMessageWithinTheLagReplacesNothing() {
        s.define(Map.of("compactionLagMs", 50_000));
        s.send("a", "a");
        s.compactAfter(30_000);
        s.send("a");
        s.compactAfter(30_000);
        assertThat(s.offsets()).containsExactly(2L, 3L);
    }

    @Test
    void aTombstoneStaysForItsTimeAfterItsValuesAndWhileItIsTheLast() {
        s.send("a", "b", "-a", "-b");
        s.compactAfter(10 * TOMBSTONE_MS);
        s.h.restart();
        s.compactAfter(TOMBSTONE_MS - 1);
        assertThat(s.offsets()).containsExactly(3L, 4L);
        s.compactAfter(1);
        assertThat(s.offsets()).containsExactly(4L);
        assertThat(s.state().hasWork()).isFalse();
        s.send("c");
        s.compactAfter(LAG_MS);
        assertThat(s.offsets()).containsExactly(5L);
    }

    @Test
    void aHoldOfExpiryKeepsTombstones() {
        s.send("a", "-a", "b");
        s.apply(new HoldExpiryCommand(QUEUE, true));
        s.compactAfter(LAG_MS);
        s.compactAfter(TOMBSTONE_MS);
        assertThat(s.offsets()).containsExactly(2L, 3L);
    }

    @Test
    void aConsumerKeepsWhatItHoldsAndPassesOverGaps() {
        Clients.Taker taker = s.clients.subscribe(QUEUE, 1);
        s.send("a", "a", "a");
        s.compactAfter(LAG_MS);
        taker.fail(1);
        assertThat(taker.ids()).containsExactly(1L);
        taker.ack(1);
        assertThat(taker.ids()).containsExactly(3L);
    }

    @Test
    void keepUnackedHoldsCompactionAtTheSlowestDurableSubscription() {
        s.h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        s.define(Map.of("keepUnacked", true));
        Clients.Taker taker = s.clients.subscribe(QUEUE, 1, new SubscriptionSpec("slow", "", true));
        s.send("a", "a", "a", "-a", "a");
        s.compactAfter(LAG_MS);
        assertThat(s.offsets()).hasSize(5);

        taker.ack(1);
        taker.ack(2);
        s.h.restart();
        s.compactAfter(10 * TOMBSTONE_MS);
        assertThat(s.offsets()).containsExactly(2L, 3L, 4L, 5L);
        LongStream.rangeClosed(3, 5).forEach(taker::ack);
        s.compactAfter(LAG_MS);
        assertThat(s.offsets()).containsExactly(5L);
    }

    @Test
    void aDropOfAnEarlierDefinitionChangesNothing() {
        s.define(Map.of("defaultSubscription", "a"));
        s.send("a", "a");
        s.clients.pass(LAG_MS);
        DropCommand late = s.nextDrop();
        for (String form : List.of("stream", "topic", "work")) {
            s.define(Map.of("form", form, "compact", false, "defaultSubscription", "a"));
            s.apply(late);
        }
        s.define(Map.of("defaultSubscription", "a"));
        s.apply(late);
        s.h.restart();
        assertThat(s.offsets()).containsExactly(1L, 2L);
    }

    @Test
    void aWorkQueueTakesOverWhatIsLeft() {
        s.define(Map.of("defaultSubscription", "a"));
        s.send("a", "b", "a", "a");
        s.compactAfter(LAG_MS);
        s.define(Map.of("form", "work", "compact", false, "defaultSubscription", "a"));
        assertThat(s.clients.subscribe(QUEUE, 9).ids()).containsExactly(2L, 4L);
    }

    @Test
    void retentionHoldsBesideIt() {
        s.define(Map.of("maxAgeMs", 2 * LAG_MS, "defaultSubscription", "a"));
        s.send("a", "b", "a", "a");
        s.compactAfter(LAG_MS);
        s.send("c");
        s.compactAfter(LAG_MS);
        assertThat(s.offsets()).containsExactly(5L);
        assertThat(s.stats()).containsEntry("firstOffset", 5L);
    }

    @Test
    void aReleasedEntryIsNotTakenForReplacedMessages() {
        s.send("a", "a");
        long index = s.h.index;
        ByteBuffer entry = s.h.log.remove(index);
        s.compactAfter(LAG_MS);
        s.h.log.put(index, entry);
        assertThat(s.stats()).containsEntry("uncompacted", 2L);
        s.compactAfter(0);
        assertThat(s.offsets()).containsExactly(2L);
    }

    @Test
    void whatStaysIsChargedItsTrueSize() {
        Update large = new Update("a", false, 900);
        s.send(List.of(Update.of("a"), Update.of("a"), large));
        s.compactAfter(LAG_MS);
        assertThat(s.h.machine.ledgers().usage(Harness.TENANT).storageBytes()).isEqualTo(large.sizeBytes());
    }

    @Test
    void withoutHeapItDividesNoRunAndKeepsTheTombstone() {
        s.mayGrow = false;
        s.send("a", "b", "c", "-b", "d");
        s.compactAfter(LAG_MS);
        s.compactAfter(2 * TOMBSTONE_MS);
        assertThat(s.offsets()).hasSize(5);
        assertThat(s.stats()).containsEntry("compactionDeferred", 1L);
        s.mayGrow = true;
        s.compactAfter(TOMBSTONE_MS);
        assertThat(s.offsets()).containsExactly(1L, 3L, 4L, 5L);
    }

    @Test
    void aChangelogWithMoreKeysThanTheTableStaysBoundedAtABoundedCost() {
        int keyCount = 4_000;
        long messageBytes = Update.of("1000").sizeBytes();
        s.tableBytes = 25L * keyCount / 4;
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            s.send(random.ints(500, 1_000, 1_000 + keyCount)
                    .mapToObj(key -> Update.of("" + key))
                    .toList());
            s.compactAfter(LAG_MS / 2);
            assertThat(s.h.machine.ledgers().liveBytes(0, s.h.index)).isLessThan(2L * keyCount * messageBytes);
            assertThat(s.queue().heap().backlogBytes()).isLessThan(8L * keyCount);
        }
        assertThat(s.readBytes).isLessThan(7 * messageBytes * s.published.size());
    }

    @Test
    void aDropWithTooManySpansIsDivided() {
        s.send(IntStream.range(0, 6_000).mapToObj(i -> Update.of("k" + i / 2)).toList());
        s.compactAfter(LAG_MS);
        assertThat(s.offsets())
                .isEqualTo(LongStream.rangeClosed(1, 3_000).mapToObj(i -> 2 * i).toList());
    }

    @Test
    void truncationOnlyRaisesTheFirstOffsetAndFreesStorage() {
        s.send("a", "b", "c");
        assertThat(LongStream.of(5, 3, 2, TruncateCommand.END).map(s::truncate))
                .containsExactly(TruncateCommand.BEYOND_END, 3L, 3L, 4L);
        s.clients.pass(0);
        assertThat(s.h.machine.ledgers().usage(Harness.TENANT).storageBytes()).isZero();
    }
}
