package io.sluice.queuegroups.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.EvictProducersCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.move.DetachedGroup;
import io.sluice.queuegroups.machine.move.GroupCapture;
import io.sluice.queuegroups.shard.seal.EntrySealer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

/** Batches with stamps, in two groups of two shards. An outcome is a first offset or an error code. */
class StampsTest {
    private static final long QUEUE = 10;
    private static final long DAY_MS = 86_400_000;
    private static final QueueOptions STREAM = QueueOptions.DEFAULT.with(Map.of("form", "stream"));

    private final TwoShards two = new TwoShards((shard, sent) -> {});
    private final long[] sequences = {0, 1, 1};
    private int version = FormatFeature.KAFKA.since();

    StampsTest() {
        two.shards.forEach(shard -> shard.apply(new RaiseVersionCommand(FormatFeature.KAFKA.since()).forShard()));
        for (int group = 1; group <= 2; group++) {
            two.group(group, 0);
            two.queue(group, QUEUE, STREAM);
            two.apply(new OpenProducerCommand("p", "key").from(Harness.TENANT, group, Harness.ORIGIN, group));
        }
    }

    static PublishCommand batch(int epoch, long firstSequence, Stamp stamp, int count) {
        return batch(epoch, firstSequence, stamp, Harness.plain(1, count));
    }

    static PublishCommand batch(int epoch, long firstSequence, Stamp stamp, List<Messages.Spec> specs) {
        ByteBuffer messages = Messages.encode(specs);
        return new PublishCommand(
                epoch,
                firstSequence,
                true,
                List.of(new PublishCommand.Section(QUEUE, specs.size(), messages.remaining(), 0)),
                List.of(),
                messages,
                null,
                stamp);
    }

    private ShardCommand command(int group, Stamp stamp, int count) {
        return command(group, stamp, Harness.plain(1, count));
    }

    private ShardCommand command(int group, Stamp stamp, List<Messages.Spec> specs) {
        long first = sequences[group];
        sequences[group] += specs.size();
        return batch(1, first, stamp, specs).from(Harness.TENANT, group, Harness.ORIGIN, group);
    }

    /** Three messages of producer 7, of which one may be changed. */
    private ShardCommand three(int sequence, int index, UnaryOperator<Messages.Spec> change) {
        List<Messages.Spec> specs = new ArrayList<>(Harness.plain(1, 3));
        specs.replaceAll(spec -> spec.withKey("a").withHeader("a"));
        specs.set(index, change.apply(specs.get(index)));
        return command(1, new Stamp(7, 0, sequence, true), specs);
    }

    private void keepDigests() {
        raiseTo(FormatFeature.BATCH_DIGESTS);
    }

    private void raiseTo(FormatFeature feature) {
        version = feature.since();
        two.shards.forEach(shard -> shard.apply(new RaiseVersionCommand(version).forShard()));
    }

    private Object outcome(ShardCommand command) {
        List<ShardEvent> events = Harness.only(two.apply(command), ShardEvent.class);
        assertThat(events).hasSize(1);
        return events.get(0) instanceof ShardEvent.Confirmed confirmed
                ? confirmed.firstOffset()
                : ((ShardEvent.Rejected) events.get(0)).code();
    }

    private Object append(long id, int epoch, int sequence, int count) {
        return outcome(command(1, new Stamp(id, epoch, sequence, true), count));
    }

    private long chargedBytes() {
        return two.of(1).machine.ledgers().usage(Harness.TENANT).producerBytes();
    }

    @Test
    void aRetransmittedCommandGetsItsOffsetAgain() {
        append(7, 0, 0, 3);
        ShardCommand second = command(1, new Stamp(7, 0, 3, false), 2);
        assertThat(List.of(outcome(second), outcome(second), append(7, 0, 5, 1)))
                .containsExactly(4L, 4L, 6L);
    }

    @Test
    void otherMessagesWithAKnownStampAreRefusedAlsoAfterARestartAndAMove() {
        keepDigests();
        ShardCommand stored = three(0, 0, same -> same);
        assertThat(List.of(outcome(stored), outcome(stored), append(7, 0, 3, 1)))
                .containsExactly(1L, 1L, 4L);
        for (Runnable change : List.<Runnable>of(() -> {}, () -> two.of(1).restart(), () -> two.move(1, () -> {}))) {
            change.run();
            ShardCommand other = three(0, 0, first -> first.withKey("b"));
            assertThat(List.of(
                            outcome(other),
                            outcome(other),
                            outcome(three(0, 1, middle -> middle.withBody(9))),
                            outcome(three(0, 2, last -> last.withHeader("b")))))
                    .containsOnly(ErrorCode.CONFLICT);
            assertThat(outcome(three(0, 0, same -> same))).isEqualTo(1L);
        }
        assertThat(two.of(1).stats(QUEUE).ready()).isEqualTo(4);
    }

    @Test
    void aRepeatIsRecognizedWhileEncryptionIsOnAndAfterItIsSwitched() {
        keepDigests();
        ShardCommand stored = three(0, 0, same -> same);
        assertThat(List.of(sealed(stored), sealed(stored), sealed(three(0, 0, same -> same))))
                .containsOnly(1L);
        assertThat(outcome(three(0, 0, same -> same))).isEqualTo(1L);
        assertThat(List.of(outcome(three(3, 0, same -> same)), sealed(three(3, 0, same -> same))))
                .containsOnly(4L);
        assertThat(two.of(1).stats(QUEUE).ready()).isEqualTo(6);
    }

    @Test
    void otherEncryptedMessagesWithAKnownStampAreRefusedAlsoAfterARestart() {
        raiseTo(FormatFeature.KEYED_DIGESTS);
        ShardCommand stored = three(0, 0, same -> same);
        assertThat(List.of(sealed(stored), sealed(stored))).containsOnly(1L);
        for (Runnable change : List.<Runnable>of(() -> {}, () -> two.of(1).restart())) {
            change.run();
            assertThat(List.of(
                            sealed(three(0, 0, first -> first.withKey("b"))),
                            sealed(three(0, 1, middle -> middle.withBody(9)))))
                    .containsOnly(ErrorCode.CONFLICT);
            assertThat(sealed(three(0, 0, same -> same))).isEqualTo(1L);
        }
        assertThat(two.of(1).stats(QUEUE).ready()).isEqualTo(3);
    }

    @Test
    void aRepeatIsRecognizedUnderAnotherStorageKeyAndAfterASwitch() {
        raiseTo(FormatFeature.KEYED_DIGESTS);
        assertThat(List.of(
                        sealed(three(0, 0, same -> same)),
                        sealed(three(0, 0, same -> same), "after an import"),
                        outcome(three(0, 0, same -> same))))
                .containsOnly(1L);
        assertThat(List.of(outcome(three(3, 0, same -> same)), sealed(three(3, 0, same -> same))))
                .containsOnly(4L);
    }

    @Test
    void aKeyedDigestDependsOnTheKeyAndTheStampButNotOnTheWayOfItsCommand() {
        raiseTo(FormatFeature.KEYED_DIGESTS);
        ShardCommand local = three(0, 0, same -> same).forPartitionZero();
        ByteBuffer whole = ByteBuffer.allocate(local.sizeBytes() - ShardCommand.HEADER_BYTES)
                .put(local.head().duplicate())
                .put(local.tail().duplicate())
                .flip();
        ShardCommand remote = new ShardCommand(
                local.type(), local.layout(), local.flags(), Harness.TENANT, 1, 1, 1, whole, ByteBuffer.allocate(0));

        assertThat(keyedDigest(remote, "k")).isEqualTo(keyedDigest(local, "k"));
        assertThat(List.of(
                        keyedDigest(local, "k"), keyedDigest(local, "l"), keyedDigest(three(3, 0, same -> same), "k")))
                .doesNotHaveDuplicates();
    }

    private int keyedDigest(ShardCommand command, String key) {
        EntrySealer sealer = sealer(key);
        sealer.begin();
        ShardCommand logged = sealer.forEntry(command);
        assertThat(CommandCheck.problem(logged)).isNull();
        assertThat(logged.flags()).isEqualTo(command.flags() | ShardCommand.KEYED_DIGEST);
        return (int) PublishCommand.read(new PayloadReader(logged)).keyedDigest();
    }

    /** The outcome in an encrypted entry. */
    private Object sealed(ShardCommand command) {
        return sealed(command, "k");
    }

    private EntrySealer sealer(String key) {
        return new EntrySealer(
                () -> true, tenant -> new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"), () -> version);
    }

    private Object sealed(ShardCommand command, String key) {
        EntrySealer sealer = sealer(key);
        ByteBuffer entry = ByteBuffer.allocate(10_000);
        ShardEntryWriter writer = new ShardEntryWriter(entry);
        sealer.begin();
        assertThat(sealer.admits(command) && writer.tryAdd(sealer.forEntry(command)))
                .isTrue();
        int bytes = writer.finish(two.of(1).nowMs).remaining();
        ShardEvent event = Harness.only(
                        two.of(1).applyEntry(sealer.seal(entry.clear().position(bytes))), ShardEvent.class)
                .get(0);
        return event instanceof ShardEvent.Confirmed confirmed
                ? confirmed.firstOffset()
                : ((ShardEvent.Rejected) event).code();
    }

    @Test
    void aBatchOfFormat4MatchesByItsStampAlone() {
        outcome(three(0, 0, same -> same));
        assertThat(outcome(three(0, 0, first -> first.withKey("b")))).isEqualTo(1L);
        keepDigests();
        outcome(three(3, 0, same -> same));
        two.of(1).restart();
        assertThat(outcome(three(0, 0, first -> first.withKey("b")))).isEqualTo(1L);
        assertThat(outcome(three(3, 0, first -> first.withKey("b")))).isEqualTo(ErrorCode.CONFLICT);
    }

    @Test
    void anImportKeepsTheDigests() {
        StampsTest other = new StampsTest();
        keepDigests();
        other.keepDigests();
        outcome(three(0, 0, same -> same));
        other.outcome(other.three(0, 0, first -> first.withHeader("b")));
        assertThat(imported(99)).hasSameSizeAs(other.imported(99)).isNotEqualTo(other.imported(99));
    }

    @Test
    void aForgottenProducerGoesOnOnlyWithItsOldestBatch() {
        long before = chargedBytes();
        append(7, 0, 0, 3);
        two.of(1).tick(DAY_MS - 1);
        assertThat(chargedBytes()).isGreaterThan(before);
        two.of(1).tick(1);
        assertThat(chargedBytes()).isEqualTo(before);
        assertThat(outcome(command(1, new Stamp(7, 0, 4, false), 1))).isEqualTo(ErrorCode.CONFLICT);
        assertThat(append(7, 0, 3, 1)).isEqualTo(4L);
    }

    @Test
    void aTenantAtItsBoundForgetsTheOldestOfAnyGroupButNoRecentOne() {
        two.of(1).apply(new MachineLimits(9, DAY_MS, 9, 9, 9, 9, 2_000, 9, 9, 9).forShard());
        for (int id = 0; id < 10; id++) {
            assertThat(outcome(command(2, new Stamp(id, 0, 0, true), 1))).isEqualTo(id + 1L);
        }
        assertThat(append(20, 0, 0, 1)).isEqualTo(ErrorCode.THROTTLED);
        long full = chargedBytes();
        two.of(1).tick(60_000);
        assertThat(append(20, 0, 0, 1)).isEqualTo(1L);
        assertThat(chargedBytes()).isEqualTo(full);
        assertThat(outcome(command(2, new Stamp(1, 0, 0, true), 1))).isEqualTo(2L);
        two.of(1).tick(600_000);
        append(21, 0, 0, 1);
        assertThat(chargedBytes()).isLessThan(full);
    }

    @Test
    void theRetryOfAnEvictedProducerIsRefusedAndItsNextBatchIsStored() {
        raiseTo(FormatFeature.EVICTED_PRODUCERS);
        assertThat(List.of(append(7, 1, 0, 3), append(7, 1, 3, 2), append(8, 0, 0, 1)))
                .containsExactly(1L, 4L, 6L);
        two.apply(new EvictProducersCommand(EvictProducersCommand.Kind.BATCH_HISTORIES, Long.MAX_VALUE, 9)
                .forGroup(Harness.TENANT, 1));
        two.of(1).restart();
        two.move(1, () -> {});
        assertThat(List.of(append(7, 1, 0, 3), append(7, 1, 3, 2), append(7, 0, 5, 1), append(8, 0, 0, 1)))
                .containsOnly(ErrorCode.FORBIDDEN);
        assertThat(List.of(append(7, 1, 5, 1), append(8, 1, 0, 1), append(9, 0, 0, 1)))
                .containsExactly(7L, 8L, 9L);
    }

    @Test
    void aBatchMayExceedTheRetentionButAMessageMayNot() {
        two.queue(1, QUEUE, STREAM.with(Map.of("maxMessages", 4L)));
        assertThat(List.of(append(7, 0, 0, 10), append(7, 0, 10, 1))).containsExactly(1L, 11L);
        two.queue(1, QUEUE, STREAM.with(Map.of("maxBytes", 1L)));
        assertThat(append(7, 0, 11, 1)).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    }

    @Test
    void onlyAStreamThatTakesEachMessageAtOnceNumbersABatch() {
        append(7, 0, 0, 1);
        two.queue(1, QUEUE, STREAM.with(Map.of("dedupeHeader", "id")));
        assertThat(append(7, 0, 1, 1)).isEqualTo(ErrorCode.FORBIDDEN);
        two.queue(1, QUEUE, QueueOptions.DEFAULT.with(Map.of("form", "state")));
        assertThat(append(7, 0, 1, 1)).isEqualTo(ErrorCode.FORBIDDEN);
        two.queue(1, QUEUE, STREAM);
        assertThat(append(7, 0, 1, 1)).isEqualTo(ErrorCode.THROTTLED);
    }

    @Test
    void anImportRenumbersTheStreamsOfStamps() {
        append(7, 0, 0, 3);
        StampsTest other = new StampsTest();
        other.append(8, 0, 0, 3);
        assertThat(imported(QUEUE)).isNotEqualTo(other.imported(QUEUE));
        byte[] key = ByteBuffer.allocate(9).put((byte) 99).putLong(7).array();
        assertThat(imported(99)).containsSequence(key);
    }

    private byte[] imported(long queueId) {
        GroupCapture capture = two.of(1).machine.moves().capture(1);
        while (capture.step()) {
            // Until it is complete.
        }
        ByteBuffer image = DetachedGroup.localize(new ForeignImage(
                        two.of(1).machine.machineVersion(),
                        capture.image().slice(0, Integer.MAX_VALUE),
                        1,
                        Map.of(1L, 1L, QUEUE, queueId),
                        Long.MAX_VALUE,
                        0,
                        false))
                .bytes();
        return ByteBuffer.allocate(image.remaining()).put(image).array();
    }

    @Test
    void randomBatchesFollowAModelThroughRestartsAndMoves() {
        Seeds.run(1, 5, seed -> new StampsTest().simulate(new Random(seed)));
    }

    private record Stored(int epoch, int sequence, int count, long offset) {}

    private void simulate(Random random) {
        Map<Integer, List<Stored>> model = new HashMap<>();
        long end = 1;
        for (int step = 0; step < 150; step++) {
            if (step == 50) {
                keepDigests();
            }
            int id = random.nextInt(3);
            List<Stored> known = model.computeIfAbsent(id, any -> new ArrayList<>());
            Stored next = choose(random, known, end);
            Object expected = expected(known, next);
            assertThat(append(id, next.epoch, next.sequence, next.count)).isEqualTo(expected);
            if (expected.equals(end)) {
                known.add(0, next);
                end += next.count;
            }
            if (random.nextInt(20) == 0) {
                two.move(1, () -> {});
            } else if (random.nextInt(10) == 0) {
                two.of(1).restart();
            }
        }
        assertThat(two.of(1).stats(QUEUE).ready()).isEqualTo(end - 1);
    }

    private static Stored choose(Random random, List<Stored> known, long end) {
        int count = 1 + random.nextInt(4);
        if (known.isEmpty()) {
            return new Stored(0, Integer.MAX_VALUE - random.nextInt(5), count, end);
        }
        Stored last = known.get(0);
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> known.get(random.nextInt(Math.min(8, known.size())));
            case 3 -> new Stored(last.epoch + 1, random.nextInt(2), count, end);
            case 4 -> new Stored(last.epoch, after(last, 1), count, end);
            default -> new Stored(last.epoch, after(last, 0), count, end);
        };
    }

    private static int after(Stored batch, long gap) {
        return (int) ((gap + batch.sequence + batch.count) % (1L << 31));
    }

    private static Object expected(List<Stored> known, Stored next) {
        if (known.isEmpty()) {
            return next.offset;
        }
        Stored last = known.get(0);
        if (next.epoch < last.epoch) {
            return ErrorCode.ALREADY_EXISTS;
        }
        boolean due = next.sequence == (next.epoch == last.epoch ? after(last, 0) : 0);
        return due || known.stream().limit(5).anyMatch(next::equals) ? next.offset : ErrorCode.CONFLICT;
    }
}
