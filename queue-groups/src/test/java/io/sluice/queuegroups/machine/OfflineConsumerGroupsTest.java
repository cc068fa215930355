package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.ConsumerGroupEntries.Head;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.DefinedStream;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.machine.move.DetachedGroup;
import io.sluice.queuegroups.machine.move.GroupCapture;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The stream has two records in partition 0, and one in each of the others. */
class OfflineConsumerGroupsTest extends DividedQueueRig {
    private static final long TOPIC_ID = 77;

    OfflineConsumerGroupsTest() {
        QueueOptions options = QueueOptions.DEFAULT
                .with(QueueOption.FORM, GroupForm.STREAM)
                .with(QueueOption.PARTITIONS, (long) COUNT);
        controlIndex++;
        for (int each = 0; each < COUNT; each++) {
            shards.apply(
                    new DefineQueueCommand(controlIndex, OTHER + each, 0, "t", options).forGroup(TENANT, GROUP + each));
        }
        group.publish(next(OTHER, keyed(0, 1, 2, 3), false));
        for (int each = 1; each < COUNT; each++) {
            OutboxId id = new OutboxId(TENANT, GROUP, GROUP, OutboxId.forPartition(OTHER, each));
            shards.send(
                    shards.of(GROUP + each),
                    new OutboxId(TENANT, GROUP, GROUP + each, id.toQueueId()),
                    shards.read(id, 9).to(OutboxId.inPartition(id.toQueueId(), OTHER + each)));
        }
    }

    /** Stores a consumer group with members of both protocols, and these offsets by partition. */
    private void commit(long topicId, long... offsets) {
        Map<String, String> entries = new HashMap<>();
        entries.put(ConsumerGroupEntries.HEAD, new Head(4, 1, "consumer").value());
        entries.put(StoredConsumerGroup.memberName("a"), "member");
        entries.put("r:client", "member of RocketMQ");
        entries.put("l:t:0", "member with a lock");
        for (int partition = 0; partition < offsets.length; partition++) {
            CommittedOffset offset = new CommittedOffset("t", partition, topicId, offsets[partition], -1, 0, 1, "note");
            entries.put(offset.name(), offset.value());
        }
        String clientId = ConsumerGroupEntries.clientId("g");
        shards.apply(new ClaimCommand(
                        clientId, ConsumerGroupEntries.KEY_NAME, ClaimMode.RESUME, 9_000, 0, 0, ByteBuffer.allocate(0))
                .from(TENANT, GROUP, Harness.ORIGIN, 1_001));
        shards.apply(new ChangeSessionStateCommand(1_001, 1, false, true, -1, entries)
                .from(TENANT, GROUP, Harness.ORIGIN, 1_002));
        group.pass(100);
    }

    private OfflineConsumerGroups offline() {
        return new OfflineConsumerGroups(
                shards.shards.stream().map(shard -> shard.machine).toList());
    }

    private List<String> clamp(Map<Integer, Long> queueIds) {
        return offline().clampOffsets(List.of(new DefinedStream(GROUP, TOPIC_ID, queueIds)));
    }

    private StoredConsumerGroup stored(Harness shard) {
        shard.machine.verify();
        List<StoredConsumerGroup> found = new ArrayList<>();
        shard.machine.mutableGroups().find(GROUP).sessionStates().changeConsumerGroups((id, stored) -> {
            found.add(stored);
            return Map.of();
        });
        return found.get(0);
    }

    private List<Long> offsets() {
        return stored(group.home()).offsets().stream()
                .map(CommittedOffset::offset)
                .toList();
    }

    @Test
    void onlyOffsetsBeyondTheEndGoBackAlsoInAStreamThatCanBeUndeleted() {
        commit(TOPIC_ID, 1, 8, 1);
        shards.apply(new SoftDeleteCommand(++controlIndex, OTHER + 1).forGroup(TENANT, GROUP + 1));

        assertThat(clamp(Map.of(0, OTHER, 1, OTHER + 1, 2, OTHER + 2)))
                .singleElement()
                .asString()
                .contains("consumer group g of", "in 1 of its partitions");

        assertThat(offsets()).containsExactly(1L, 1L, 1L);
        assertThat(stored(group.home()).offsets())
                .allMatch(offset -> offset.metadata().equals("note"));
    }

    @Test
    void aPartitionThatIsMadeAgainOrNoLongerDefinedBeginsAtZero() {
        commit(TOPIC_ID, 2, 1, 1);
        clamp(Map.of(0, OTHER, 1, 999L));
        assertThat(offsets()).containsExactly(2L, 0L, 0L);
    }

    @Test
    void offsetsOfAnErasedStreamAreNotReported() {
        commit(TOPIC_ID + 1, 9);
        assertThat(clamp(Map.of(0, OTHER))).isEmpty();
    }

    @Test
    void aMovingGroupKeepsItsMembersUntilTheMoveHasEnded() {
        commit(TOPIC_ID, 9);
        shards.apply(new HoldGroupCommand(++controlIndex, HoldGroupCommand.Step.HOLD).forGroup(TENANT, GROUP));
        assertThat(offline().removeMembers()).isFalse();
        assertThat(stored(group.home()).head()).isEqualTo(new Head(4, 1, "consumer"));
        ShardAlignment.align(offline().shards());
        assertThat(offline().removeMembers()).isTrue();
        assertThat(stored(group.home()).head()).isEqualTo(new Head(4, 0, "consumer"));
    }

    @Test
    void anImportedGroupHasNoMembers() {
        commit(TOPIC_ID, 9);
        GroupCapture capture = group.home().machine.moves().capture(GROUP);
        while (capture.step()) {
            // Until it is complete.
        }
        Map<Long, Long> ids = new HashMap<>();
        LongStream.range(0, COUNT).forEach(each -> ids.put(GROUP + each, GROUP + each));
        capture.summary().queues().forEach(queue -> ids.put(queue.id(), queue.id()));
        ByteBuffer image = capture.image().slice(0, Integer.MAX_VALUE);
        ForeignImage foreign =
                new ForeignImage(capture.summary().version(), image, GROUP, ids, Long.MAX_VALUE, 0, false);

        assertThat(ISO_8859_1.decode(image.duplicate()).toString()).contains("member", "note");
        assertThat(ISO_8859_1.decode(DetachedGroup.localize(foreign).bytes()).toString())
                .contains("note")
                .doesNotContain("member");
    }

    @Test
    void membersGoAndOffsetsStay() {
        commit(TOPIC_ID, 9);
        assertThat(offline().removeMembers()).isTrue();
        assertThat(stored(group.home()).head()).isEqualTo(new Head(4, 0, "consumer"));
        assertThat(stored(group.home()).entries())
                .doesNotContainKeys(StoredConsumerGroup.memberName("a"), "r:client", "l:t:0");
        assertThat(offsets()).containsExactly(9L);
    }
}
