package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.KeepDeletedCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.context.ShardScope;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.move.DetachedGroup;
import io.sluice.queuegroups.machine.move.GroupCapture;
import io.sluice.queuegroups.machine.state.StateReader;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Partition N of the queue has the id {@code QUEUE + N}, in the group {@code GROUP + N}. */
class PartitionOutboxesTest {
    private static final long QUEUE = 10;
    private static final long OTHER = 20;
    private static final int COUNT = 3;

    private final RoutedGroup group = new RoutedGroup().raised();
    private final TwoShards shards = group.shards;
    private long controlIndex = 100;

    PartitionOutboxesTest() {
        shards.group(GROUP + 1, 1, "g1~1");
        shards.group(GROUP + 2, 1, "g1~2");
        define(Map.of());
    }

    private void define(Map<String, ?> settings) {
        QueueOptions options =
                QueueOptions.DEFAULT.with(QueueOption.PARTITIONS, (long) COUNT).with(settings);
        controlIndex++;
        for (int each = 0; each < COUNT; each++) {
            shards.apply(new DefineQueueCommand(controlIndex, QUEUE + each, 0, "q10", options)
                    .forGroup(TENANT, GROUP + each));
        }
    }

    /** Message N belongs into partition N % 3. */
    private static List<Messages.Spec> keyed(long... ids) {
        return LongStream.of(ids)
                .mapToObj(id -> new Messages.Spec(id).withKey(keyOf(id % COUNT)))
                .toList();
    }

    private static String keyOf(long partition) {
        return IntStream.range(0, 99)
                .mapToObj(i -> "k" + i)
                .filter(key -> Partitions.ofKey(key, COUNT) == partition)
                .findFirst()
                .orElseThrow();
    }

    private PublishCommand next(long queueId, List<Messages.Spec> messages, boolean atomic) {
        PublishCommand routed = group.next(Routing.to(""), messages, false);
        PublishCommand.Section section = routed.sections().get(0);
        return new PublishCommand(
                routed.epoch(),
                routed.firstSequence(),
                atomic,
                List.of(new PublishCommand.Section(queueId, section.count(), section.bytes(), section.flags())),
                routed.messages());
    }

    private List<String> publish(long... ids) {
        return group.publish(next(QUEUE, keyed(ids), false));
    }

    /** Returns what the leader logs then. */
    private ShardCommand send(int partition, int most) {
        OutboxId id = new OutboxId(TENANT, GROUP, GROUP, OutboxId.forPartition(QUEUE, partition));
        ForwardCommand forward = shards.read(id, most).to(OutboxId.fromHome(QUEUE + partition));
        return shards.send(
                        shards.of(GROUP + partition),
                        new OutboxId(TENANT, GROUP, GROUP + partition, id.toQueueId()),
                        forward)
                .forGroup(TENANT, GROUP);
    }

    /** Each round begins twice, as after a change of leader. */
    private void forward() {
        for (OutboxId id : shards.outboxes()) {
            int partition = OutboxId.partitionIn(id.toQueueId());
            if (partition == 0) {
                group.forward(id, 100);
            } else {
                send(partition, 1);
                shards.apply(send(partition, 100));
            }
        }
    }

    /** The messages of each partition. */
    private String stored() {
        return IntStream.range(0, COUNT)
                .mapToObj(each -> {
                    Harness shard = shards.of(GROUP + each);
                    return shard
                            .machine
                            .groupState()
                            .find(GROUP + each)
                            .queues()
                            .find(QUEUE + each)
                            .peek(Peek.Part.READY, 0, 100)
                            .stream()
                            .map(message -> Messages.id(
                                    EntryMessages.of(shard.log.get(message.index()))
                                            .slice(message.ordinal(), 1)
                                            .slice(),
                                    0))
                            .toList();
                })
                .toList()
                .toString();
    }

    @Test
    void keysReachTheirPartitionsOnceThroughRestartRelocationAndMove() {
        PublishCommand repeated = next(QUEUE, keyed(0, 1, 2, 4), false);
        group.publish(repeated);
        assertThat(group.publish(repeated)).containsOnly("OK");
        group.bind("amq.fanout", QUEUE, "");
        group.publish("amq.fanout", keyed(5, 6, 7));
        group.publish(group.next(Routing.to("amq.fanout"), keyed(8, 9), true));
        group.home().restart();
        shards.relocate(group.home());
        shards.move(GROUP, () -> {});
        forward();
        assertThat(stored()).isEqualTo("[[0, 6, 9], [1, 4, 7], [2, 5, 8]]");
        assertThat(shards.outboxes()).isEmpty();
        assertThat(shards.shards.stream()
                        .flatMap(shard ->
                                shard.machine.groups().usagePage(1, UsagePage.Query.counts(0, 0, 9)).rows().stream())
                        .mapToLong(row -> row.counts().published())
                        .sum())
                .isEqualTo(9);
    }

    @Test
    void placedMessagesStay() {
        shards.apply(RoutedGroup.command(next(QUEUE, keyed(1, 2), false)).placed());
        assertThat(stored()).isEqualTo("[[1, 2], [], []]");
    }

    @Test
    void fullPartitionRefusesOnlyItsKeysAndLosesNothing() {
        define(Map.of("maxMessages", 2L));
        publish(1, 4);
        forward();
        assertThat(publish(7, 10, 13, 2, 3)).containsExactly("OK", "OK", "QUOTA_EXCEEDED", "OK", "OK");
        forward();
        assertThat(group.publish(next(QUEUE, keyed(5, 6, 16), true))).containsOnly("QUOTA_EXCEEDED");
        assertThat(group.publish(next(QUEUE, keyed(5, 6), true))).containsOnly("OK");
        assertThat(publish(9, 8)).containsExactly("QUOTA_EXCEEDED", "OK");
        define(Map.of());
        forward();
        assertThat(stored()).isEqualTo("[[3, 6], [1, 4, 7, 10], [2, 5, 8]]");
    }

    @Test
    void publishersWaitOnlyWhileAnOutboxIsBehindAtFullSpeed() {
        group.publish(next(QUEUE, Collections.nCopies(20_000, keyed(1).get(0)), false));
        shards.apply(send(1, 1));
        assertThat(publish(4)).containsExactly("OK");
        shards.apply(send(1, 512));
        assertThat(publish(2)).containsExactly("OK");
        PublishCommand later = next(QUEUE, keyed(7), false);
        assertThat(group.publish(later)).containsExactly("UNAVAILABLE");
        group.pass(1_000);
        assertThat(group.publish(later)).containsExactly("OK");
    }

    @Test
    void messagesWithoutKeyAvoidAStalledPartition() {
        publish(1);
        group.pass(2_000);
        LongStream.range(100, 130).forEach(id -> group.publish(next(QUEUE, Harness.plain(id, 1), false)));
        forward();
        assertThat(stored()).contains("], [1], [").doesNotContain("[]");
    }

    @Test
    void repeatsWithoutKeyMeetInOnePartition() {
        define(Map.of("dedupeHeader", Messages.HEADER, "dedupeScope", "key"));
        group.publish(next(
                QUEUE,
                LongStream.range(0, 9)
                        .mapToObj(id -> new Messages.Spec(id).withHeader(keyOf(id % COUNT)))
                        .toList(),
                false));
        forward();
        assertThat(stored()).isEqualTo("[[0], [1], [2]]");
    }

    @Test
    void redrivesAndDeadLettersOfAnExchangeAreDivided() {
        group.queue(OTHER, Map.of("x-dead-letter-exchange", "amq.fanout"));
        group.bind("amq.fanout", QUEUE, "");
        group.publish(next(OTHER, keyed(0, 1, 2), false));
        group.drain(OTHER, SettleCommand.Outcome.DISCARD);
        forward();
        group.publish(next(OTHER, keyed(3, 4, 5), false));
        shards.apply(new RedriveCommand(OTHER, QUEUE, 9, 0).forGroup(TENANT, GROUP));
        group.pass(100);
        forward();
        forward();
        assertThat(stored()).isEqualTo("[[0, 3], [1, 4], [2, 5]]");
    }

    @Test
    void outboxesAreKeptPurgedAndDeletedWithTheirQueue() {
        publish(0, 1, 2);
        shards.apply(new KeepDeletedCommand(++controlIndex, QUEUE).forGroup(TENANT, GROUP));
        assertThat(shards.outboxes())
                .allMatch(id -> group.home().machine.outboxes().head(id, 1) == null);
        define(Map.of());
        shards.apply(
                new PurgeQueueCommand(0, QUEUE, false).forGroup(TENANT, GROUP).placed());
        forward();
        assertThat(stored()).isEqualTo("[[], [1], [2]]");
        publish(4);
        shards.apply(new PurgeQueueCommand(0, QUEUE, false).forGroup(TENANT, GROUP));
        assertThat(shards.outboxes()).isEmpty();
        publish(5);
        shards.apply(new DeleteQueueCommand(++controlIndex, QUEUE).forGroup(TENANT, GROUP));
        shards.tick();
        assertThat(group.home().machine.ledgers().liveBytes(0, Long.MAX_VALUE)).isZero();
    }

    @Test
    void recoveryReleasesWhatArrivedAndKeepsWhatLostItsPartition() {
        publish(1, 2);
        send(1, 9);
        ShardAlignment.align(shards.shards.stream().map(shard -> shard.machine).toList());
        assertThat(shards.outboxes()).extracting(OutboxId::toQueueId).containsExactly(OutboxId.forPartition(QUEUE, 2));
        define(Map.of("partitions", 1L));
        forward();
        assertThat(stored()).isEqualTo("[[2], [1], []]");
    }

    @Test
    void importedOutboxFollowsItsQueue() {
        publish(2);
        GroupCapture capture = group.home().machine.moves().capture(GROUP);
        while (capture.step()) {
            // Until it is complete.
        }
        int version = FormatVersion.NEWEST;
        ForeignImage image = new ForeignImage(
                version,
                capture.image().slice(0, Integer.MAX_VALUE),
                70,
                Map.of(GROUP, 70L, QUEUE, 71L),
                Long.MAX_VALUE,
                0,
                false);
        StateReader in = new StateReader(DetachedGroup.localize(image).bytes());
        in.version(version);
        ShardScope scope = new ShardScope(MachineLimits.DEFAULT);
        scope.raise(version);
        scope.enter(1, in.i64());
        assertThat(GroupMachine.read(in, new Groups(scope).context(TENANT, 70))
                        .queues()
                        .outboxes()
                        .ids())
                .containsExactly(new OutboxId(TENANT, 70, 70, OutboxId.forPartition(71, 2)));
    }

    @Test
    void policiesAndLocalQueuesKnowNoPartitions() {
        group.change(new RoutingChange.PutPolicy(PolicySpec.of("all", "^q", "all", 0, Map.of("max-length", 1))));
        publish(0, 3);
        assertThat(stored()).isEqualTo("[[0, 3], [], []]");
        assertThat(new LocalQueueSpec(false, false, 0, QueueOptions.DEFAULT.with(QueueOption.PARTITIONS, 2L), "")
                        .problem("q"))
                .contains("cannot have partitions");
    }

    @Test
    void fullStatePartitionHoldsUpNoConfirmedUpdate() {
        define(Map.of("form", "state", "maxMessages", 1L));
        String other = IntStream.range(0, 99)
                .mapToObj(i -> "n" + i)
                .filter(key -> Partitions.ofKey(key, COUNT) == 1)
                .findFirst()
                .orElseThrow();
        publish(1);
        assertThat(group.publish(next(QUEUE, List.of(new Messages.Spec(50).withKey(other)), false)))
                .containsOnly("OK");
        publish(4);
        forward();

        assertThat(stored()).isEqualTo("[[], [4, 50], []]");
        assertThat(shards.outboxes()).isEmpty();
    }

    @Test
    void aWillReachesThePartitionOfItsKey() {
        shards.apply(new ClaimCommand("device", "key", ClaimMode.RESUME, 0, QUEUE, 0, Messages.encode(keyed(2)))
                .from(TENANT, GROUP, new Origin(2, 1, 0).pack(), 6));
        group.home().apply(new GatewayLostCommand(2, 1, 0).forShard());
        group.pass(1_000);
        forward();
        forward();

        assertThat(stored()).isEqualTo("[[], [], [2]]");
    }
}
