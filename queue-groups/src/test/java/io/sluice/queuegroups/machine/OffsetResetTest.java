package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.ConsumerGroupEntries.Head;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.ResetOffsetsCommand;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A reset of the consumer group {@code g}, whose coordinator the test plays. */
class OffsetResetTest {
    private static final long CLAIM = 1_000;

    private final RoutedGroup group = new RoutedGroup().raised();
    private long serial;

    private List<Harness.Sent> apply(Payload payload) {
        return group.shards.apply(payload.from(TENANT, GROUP, Harness.ORIGIN, CLAIM));
    }

    private Map<String, String> claim() {
        var claim = new ClaimCommand(
                ConsumerGroupEntries.clientId("g"),
                ConsumerGroupEntries.KEY_NAME,
                ClaimMode.RESUME,
                TimeUnit.DAYS.toMillis(7),
                0,
                0,
                ByteBuffer.allocate(0));
        return Harness.only(apply(claim), ShardEvent.Claimed.class).getFirst().state();
    }

    private String write(Map<String, String> entries) {
        return refusal(apply(new ChangeSessionStateCommand(CLAIM, ++serial, false, false, -1, entries)));
    }

    private void release(long expiryMs) {
        apply(new ChangeSessionStateCommand(CLAIM, ++serial, false, true, expiryMs, Map.of()));
    }

    private void load(int memberCount) {
        claim();
        write(StoredConsumerGroup.newHead(new Head(4, memberCount, "consumer")));
    }

    private static Map<String, String> offset(int partition, long offset) {
        CommittedOffset committed = new CommittedOffset("t", partition, 1, offset, -1, 0, 1, "");
        return Map.of(committed.name(), committed.value());
    }

    private static ShardCommand resetting(String id, boolean create, int firstPartition, Long... offsets) {
        var topic = new ResetOffsetsCommand.Topic("t", 1, firstPartition, List.of(offsets));
        return RoutedGroup.command(new ResetOffsetsCommand(id, create, List.of(topic)));
    }

    private String reset(int firstPartition, Long... offsets) {
        return send(resetting("g", false, firstPartition, offsets));
    }

    private String send(ShardCommand command) {
        return refusal(group.shards.apply(command));
    }

    private static String refusal(List<Harness.Sent> sent) {
        return Harness.only(sent, ShardEvent.Failed.class).stream()
                .map(failed -> failed.code() + " " + failed.message())
                .collect(Collectors.joining());
    }

    private List<ConsumerGroupPage.Row> rows() {
        return group.home()
                .machine
                .groups()
                .consumerGroups(new ConsumerGroupPage.Query(GROUP, "", "", 10, true))
                .rows();
    }

    private List<Long> offsets() {
        return rows().getFirst().commits().stream()
                .map(ConsumerGroupPage.Commit::offset)
                .toList();
    }

    @Test
    void aCoordinatorLosesItsClaimAndLoadsTheNewOffsets() {
        load(0);
        write(offset(0, 9));

        List<Harness.Sent> sent = group.shards.apply(resetting("g", false, 0, 2L, 3L));

        assertThat(Harness.only(sent, ShardEvent.ConsumerClosed.class)).hasSize(1);
        assertThat(write(offset(0, 10))).startsWith("NOT_FOUND");
        group.home().restart();
        assertThat(ConsumerGroupEntries.offsets(claim()))
                .extracting(CommittedOffset::offset)
                .containsExactly(2L, 3L);
    }

    @Test
    void membersPreventItAndKeepTheirCoordinator() {
        load(1);
        group.pass(600_000);

        assertThat(reset(0, 2L)).contains("has members", "stop its consumers");
        assertThat(write(offset(0, 10))).isEmpty();
        assertThat(offsets()).containsExactly(10L);
    }

    @Test
    void membersWithoutACoordinatorCountForAMinuteAndAreThenRemoved() {
        load(1);
        write(Map.of(StoredConsumerGroup.memberName("m"), "x"));
        release(-1);

        group.pass(59_000);
        assertThat(reset(0, 2L)).contains("try again in 1 s");
        group.pass(1_000);
        assertThat(reset(0, 2L)).isEmpty();

        Map<String, String> entries = claim();
        assertThat(entries).doesNotContainKey(StoredConsumerGroup.memberName("m"));
        assertThat(ConsumerGroupEntries.head(entries)).isEqualTo(new Head(4, 0, "consumer"));
    }

    @Test
    void theMembersOfRocketMqAreRemovedWithTheirLocks() {
        load(1);
        write(Map.of("r:client", "{}", "l:t:0", "client"));
        release(-1);
        group.pass(60_000);

        assertThat(reset(0, 2L)).isEmpty();
        assertThat(claim()).doesNotContainKeys("r:client", "l:t:0");
    }

    @Test
    void aLostMemberPreventsItUntilAMinuteAfterItsCoordinatorHasEnded() {
        load(0);
        write(Map.of("z:client", "1"));
        assertThat(reset(0, 2L)).contains("lost its connection", "try again in 45 s");

        release(-1);
        group.pass(59_000);
        assertThat(reset(0, 2L)).contains("try again in 1 s");
        group.pass(1_000);
        assertThat(reset(0, 2L)).isEmpty();
        assertThat(claim()).doesNotContainKey("z:client");
    }

    @Test
    void aLockOutlastsTheResetOfAGroupWithoutMembers() {
        load(0);
        write(Map.of("l:t:0", "client"));

        assertThat(reset(0, 2L)).isEmpty();
        assertThat(claim()).containsKey("l:t:0");
    }

    @Test
    void aStagedOffsetPreventsEveryResetThatIncludesItsPartition() {
        load(0);
        write(offset(0, 9));
        write(StoredConsumerGroup.staging(7, offset(1, 5)));

        assertThat(reset(0, 2L, 3L)).contains("open transaction");
        assertThat(offsets()).containsExactly(9L);
        assertThat(reset(0, 2L)).isEmpty();
    }

    @Test
    void aGroupThatHadNoOffsetsGetsTheFullExpiry() {
        load(0);
        release(600_000);
        group.pass(500_000);

        reset(0, 2L);

        group.pass(TimeUnit.DAYS.toMillis(7) - 1);
        assertThat(offsets()).containsExactly(2L);
        group.pass(1);
        assertThat(rows()).isEmpty();
    }

    @Test
    void aGroupIsCreatedOnlyOnRequest() {
        String longId = "x".repeat(1_500);
        assertThat(reset(0, 2L)).startsWith("NOT_FOUND");

        send(resetting("%ROCKETMQ%g", true, 0, 2L));
        send(resetting(longId, true, 0, 2L));

        group.home().restart();
        assertThat(rows())
                .extracting(row -> row.id() + " " + row.protocolType())
                .containsExactlyInAnyOrder("%ROCKETMQ%g rocketmq", longId + " ");
    }

    @Test
    void aTenantWithoutHeapCanOnlyReplaceOffsets() {
        load(0);
        write(offset(0, 9));

        assertThat(send(resetting("g", false, 0, 2L, 3L).overLimit())).contains("QUOTA_EXCEEDED", "heap");
        assertThat(send(resetting("h", true, 0, 2L).overLimit())).contains("QUOTA_EXCEEDED", "heap");
        assertThat(send(resetting("g", false, 0, 2L).overLimit())).isEmpty();
        assertThat(offsets()).containsExactly(2L);
    }

    @Test
    void allPartitionsOfATenantFitButTheOffsetsOfAGroupHaveALimit() {
        assertThat(send(resettingManyTopics("a"))).isEmpty();
        assertThat(send(resettingManyTopics("b"))).contains("QUOTA_EXCEEDED", "delete offsets");
        assertThat(offsets()).hasSize(10_000);
    }

    private static ShardCommand resettingManyTopics(String prefix) {
        List<ResetOffsetsCommand.Topic> topics = IntStream.range(0, 40)
                .mapToObj(i -> new ResetOffsetsCommand.Topic(prefix.repeat(60) + i, 1, 0, Collections.nCopies(250, 1L)))
                .toList();
        return RoutedGroup.command(new ResetOffsetsCommand("g", true, topics));
    }
}
