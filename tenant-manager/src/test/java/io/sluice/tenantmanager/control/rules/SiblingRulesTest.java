package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The partitions of the group acme/orders, in a cluster of three shards. */
class SiblingRulesTest {
    private final ControlState state = new ControlState();
    private long index;

    @BeforeEach
    void form() {
        apply(new NodeCommand.EnterNode("n1", 4, List.of("n1"), 3, 1, List.of(), false));
    }

    private ControlResult apply(ControlCommand command) {
        ControlResult result = new ControlMachine(state)
                .apply(++index, Commands.entry(index, command))
                .result();
        state.verify();
        return result;
    }

    private void settle() {
        state.cluster()
                .unsettled()
                .forEach(log ->
                        apply(new NodeCommand.SettleLog(log, state.cluster().change())));
        while (!state.tasks().isEmpty()) {
            apply(new ControlCommand.ConfirmTasks(List.copyOf(state.tasks().keySet())));
        }
    }

    private ControlResult put(String queue, Map<String, Object> options) {
        return apply(Commands.tenant("acme", Commands.group("orders", new QueueSpec(queue, options, Map.of()))));
    }

    private List<GroupRecord> groups() {
        return state.tenant("acme").withSiblings("orders");
    }

    private static void refused(ControlResult result, String why) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.message()).contains(why));
    }

    @Test
    void siblingsFollowTheirHome() {
        put("wide", Map.of("partitions", 4));
        put("narrow", Map.of("partitions", 2));
        put("wide", Map.of("ttlMs", 5));
        assertThat(groups()).extracting(group -> group.queues().size()).containsExactly(2, 2, 1, 1);
        assertThat(groups())
                .extracting(group -> group.queues().get("wide").options().get(QueueOption.TTL_MS))
                .containsOnly(5L);

        apply(new ControlCommand.DeleteQueue("acme", "orders", "wide"));
        assertThat(groups()).extracting(group -> group.queues().size()).containsExactly(1, 1);
        apply(new ControlCommand.DeleteGroup("acme", "orders"));
        assertThat(state.tenant("acme").groups()).isEmpty();
    }

    @Test
    void siblingsSpreadAgainAfterADedicatedShard() {
        put("wide", Map.of("partitions", 4));
        settle();
        assertThat(groups()).extracting(GroupRecord::shard).containsExactly(0, 1, 2, 0);
        apply(new PlacementCommand.PlaceTenant("acme", true, List.of()));
        settle();
        assertThat(groups()).extracting(GroupRecord::shard).containsOnly(0);
        apply(new PlacementCommand.PlaceTenant("acme", false, List.of()));
        settle();
        assertThat(groups()).extracting(GroupRecord::shard).containsExactlyInAnyOrder(1, 1, 2, 2);
    }

    @Test
    void quotasCountAQueueOnceAndBoundsCountEachPartition() {
        for (int i = 0; i < 39; i++) {
            assertThat(put("q" + i, Map.of("partitions", 256))).isInstanceOf(Done.class);
            settle();
        }
        assertThat(state.tenant("acme").queueCount()).isEqualTo(39);
        refused(put("last", Map.of("partitions", 256)), "10240 queues");
    }

    private void upgrade() {
        apply(new NodeCommand.EnterNode("n1", 5, List.of("n1"), 3, 1, List.of(), false));
    }

    @Test
    void ackTimeoutAndPoisonReachEachPartitionFromFormat5On() {
        upgrade();

        put("work", Map.of("partitions", 3, "ackTimeoutMs", 5_000, "poison", "dead-letter"));

        assertThat(groups())
                .hasSize(3)
                .allSatisfy(
                        group -> assertThat(group.queues().get("work").options().toMap())
                                .containsEntry("ackTimeoutMs", 5_000L)
                                .containsEntry("poison", "dead-letter"));
    }

    @Test
    void theDefaultDeadLetterQueueHasThePartitionsOfItsSources() {
        upgrade();
        String dead = QueueOption.DEFAULT_DEAD_LETTER_QUEUE;
        put("plain", Map.of("poison", "dead-letter"));
        assertThat(groups().get(0).queues()).doesNotContainKey(dead);

        put("work", Map.of("partitions", 2, "poison", "dead-letter"));
        put("work", Map.of("partitions", 4));
        assertThat(groups()).hasSize(4).allMatch(group -> group.queues().containsKey(dead));
        refused(apply(new ControlCommand.DeleteQueue("acme", "orders", dead)), "'work' uses");

        put("work", Map.of("poison", "stay"));
        assertThat(apply(new ControlCommand.DeleteQueue("acme", "orders", dead)))
                .isInstanceOf(Done.class);
    }

    @Test
    void aTopicGrowsFromFormat5OnAndAStateQueueNever() {
        upgrade();
        put("topic", Map.of("form", "topic"));
        put("state", Map.of("form", "state"));

        assertThat(put("topic", Map.of("partitions", 4))).isInstanceOf(Done.class);
        refused(put("state", Map.of("partitions", 4)), "make another state queue");
    }

    @Test
    void whatCannotWorkIsRefusedWithItsReason() {
        put("work", Map.of("partitions", 3));
        put("topic", Map.of("partitions", 3, "form", "topic"));
        put("dead", Map.of());
        refused(put("work", Map.of("partitions", 2)), "no message changes its partition");
        refused(put("work", Map.of("partitions", 1L << 40)), "1 to 256");
        refused(put("work", Map.of("form", "state")), "to or from form 'state'");
        refused(put("work", Map.of("deadLetterQueue", "dead")), "set partitions of 'dead' to 3");
        refused(put("work", Map.of("deadLetterExchange", "x")), "queue orders/work cannot have both");
        refused(put("work", Map.of("deadLetterExchange", "x")), "use deadLetterQueue");
        refused(put("work", Map.of("ackTimeoutMs", 5_000)), "if the version is held, or set ackTimeoutMs");
        refused(put("work", Map.of("poison", "dead-letter")), "or set poison to 'stay'");
        refused(put("work", Map.of("dedupeHeader", "id")), "set dedupeScope to 'key'");
        refused(put("topic", Map.of("partitions", 4)), "would miss messages");
        refused(apply(new ControlCommand.DeleteGroup("acme", "orders~1")), "change group 'orders'");
        refused(apply(new ControlCommand.DeleteQueue("acme", "orders~1", "work")), "change group 'orders'");
    }
}
