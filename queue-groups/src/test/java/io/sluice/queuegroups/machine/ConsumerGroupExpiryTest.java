package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.NeededFloors;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A consumer group expires a second after its last member or commit, however often it is read. */
class ConsumerGroupExpiryTest {
    private final RoutedGroup group = new RoutedGroup().raised();
    private long sender = 1_000;

    /** Holds it for 300 ms. */
    private void visit(Map<String, String> changes) {
        visit("g", changes, 300);
    }

    private void visit(String id, Map<String, String> changes, long holdMs) {
        long claim = ++sender;
        apply(
                new ClaimCommand(
                        ConsumerGroupEntries.clientId(id),
                        ConsumerGroupEntries.KEY_NAME,
                        ClaimMode.RESUME,
                        1_000,
                        0,
                        0,
                        ByteBuffer.allocate(0)),
                claim);
        apply(new ChangeSessionStateCommand(claim, 1, false, false, -1, changes), ++sender);
        group.pass(holdMs);
        apply(new ChangeSessionStateCommand(claim, 2, false, true, -1, Map.of()), ++sender);
    }

    private void apply(Payload payload, long from) {
        group.shards.apply(payload.from(TENANT, GROUP, Harness.ORIGIN, from));
    }

    private static Map<String, String> head(int memberCount) {
        return Map.of(ConsumerGroupEntries.HEAD, new ConsumerGroupEntries.Head(1, memberCount, "consumer").value());
    }

    private void assertEndsAfter(long ms) {
        group.home().restart();
        LocalsPage.Query query = new LocalsPage.Query(GROUP, true, "", 0, 1);
        group.pass(ms - 1);
        assertThat(group.home().machine.groups().temporaryState(query).total()).isOne();
        group.pass(1);
        assertThat(group.home().machine.groups().temporaryState(query).total()).isZero();
    }

    @Test
    void aCommitProlongsItAndAReadDoesNot() {
        visit(head(0));
        ConsumerGroupEntries.CommittedOffset offset =
                new ConsumerGroupEntries.CommittedOffset("t", 0, 1, 5, -1, 0, 1, "");
        visit(Map.of(offset.name(), offset.value()));
        visit(Map.of());
        assertEndsAfter(400);
    }

    private NeededFloors floorsAfter(String after) {
        var query = new NeededFloors.Query(GROUP, "", after, List.of(new NeededFloors.Topic(1, 2_000)));
        return group.home().machine.groups().neededFloors(query, 0);
    }

    @Test
    void floorsAreReadInPagesAndEndWithTheirGroups() {
        visit("a", StoredConsumerGroup.subscribing("t", 1), 0);
        visit("b", StoredConsumerGroup.subscribing("t", 1), 0);
        var offset = new ConsumerGroupEntries.CommittedOffset("t", 0, 1, 5, -1, 0, 1, "");
        var ofDeletedTopic = new ConsumerGroupEntries.CommittedOffset("t", 1, 2, 5, -1, 0, 1, "");
        visit("c", Map.of(offset.name(), offset.value(), ofDeletedTopic.name(), ofDeletedTopic.value()), 0);

        NeededFloors first = floorsAfter("");
        assertThat(first.rows()).hasSize(2_000).allMatch(row -> row.floor().equals(new GroupFloor(1, "a")));
        assertThat(floorsAfter(first.next()).rows())
                .containsExactly(new NeededFloors.Row(new NeededFloors.Partition(1, 0), new GroupFloor(6, "c")));
        group.pass(1_000);
        assertThat(floorsAfter("").rows()).isEmpty();
    }

    @Test
    void anOffsetOfAMemberHoldsTheOtherPartitionsOfItsTopic() {
        var offset = new ConsumerGroupEntries.CommittedOffset("t", 0, 1, 5, -1, 0, 1, "");
        String unassigned = new ConsumerGroupEntries.Head(0, 0, "").value();
        visit("a", Map.of(ConsumerGroupEntries.HEAD, unassigned, offset.name(), offset.value()), 0);
        assertThat(floorsAfter("").rows()).hasSize(1);

        visit("a", head(0), 0);
        assertThat(floorsAfter("").rows())
                .hasSize(2_000)
                .contains(new NeededFloors.Row(new NeededFloors.Partition(1, 0), new GroupFloor(6, "a")))
                .contains(new NeededFloors.Row(new NeededFloors.Partition(1, 1), new GroupFloor(1, "a")));
    }

    @Test
    void membersKeepItUntilTheirCoordinatorGoes() {
        visit(head(1));
        assertEndsAfter(1_000);
    }
}
