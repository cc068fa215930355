package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.SurvivingGroup;
import io.sluice.queuegroups.api.SurvivingGroup.Defined;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.MembershipReset;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.placement.ShardTask.Kind;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefinitionAlignmentTest {
    private static final long GROUP = 2;
    private static final long QUEUE = 3;
    private static final long REVISION = 5;

    private final ControlState state = new ControlState();

    DefinitionAlignmentTest() {
        GroupRecord group = new GroupRecord(GROUP, "orders", GroupForm.WORK, 0, true, new TreeMap<>())
                .withQueue(new QueueRecord(QUEUE, "new", QueueOptions.DEFAULT, new TreeMap<>(), REVISION, true));
        Plan plan = state.plans().firstEntry().getValue();
        state.put(new TenantRecord(
                        1,
                        1,
                        "acme",
                        "",
                        plan.name(),
                        plan.limits(),
                        1,
                        false,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        0,
                        0,
                        null,
                        null)
                .withGroup(group, 0));
        state.cluster(ClusterMap.EMPTY.formed(List.of("n1", "n2", "n3"), 2, 3));
        MembershipReset.apply(
                state, List.of("n1"), 3, List.of(), new ControlCommand.Note("restore cluster", "cluster", ""), 0);
    }

    private List<String> align(long groupId, long queueId, long revision) {
        return DefinitionAlignment.align(
                state,
                List.of(new SurvivingGroup(
                        1, 1, groupId, "acme/other", Map.of(queueId, new Defined("found", revision, 7)))));
    }

    private GroupRecord group() {
        return state.tenant("acme").groups().get("orders");
    }

    @Test
    void aGroupIsUsedWhereItWasFound() {
        assertThat(align(GROUP, QUEUE, REVISION)).isEmpty();
        assertThat(group().shard()).isOne();
        assertThat(state.tasks()).isEmpty();
        assertThat(state.cluster().number("n1")).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(longs = {REVISION - 1, REVISION + 1_000})
    void anOlderOrNewerDefinitionInTheShardIsOverruled(long revision) {
        align(GROUP, QUEUE, revision);

        ShardTask task = state.tasks().lastEntry().getValue();
        assertThat(task.queueId()).isEqualTo(QUEUE);
        assertThat(task.controlIndex()).isGreaterThan(revision);
    }

    @Test
    void aMissingQueueGetsANewIdAndAnUnknownOneIsDeleted() {
        assertThat(align(GROUP, 9, REVISION))
                .containsExactly(
                        "queue acme/orders/new is in no surviving log: it starts empty",
                        "queue acme/orders/found has no definition: it is deleted with its 7 messages");

        long id = group().queues().get("new").id();
        assertThat(id).isNotEqualTo(QUEUE);
        assertThat(state.tasks().values())
                .extracting(ShardTask::kind, ShardTask::queueId)
                .contains(tuple(Kind.DELETE_QUEUE, 9L), tuple(Kind.DEFINE_QUEUE, id));
    }

    @Test
    void theSameHoldsForGroups() {
        assertThat(align(9, QUEUE, REVISION)).hasSize(2);

        assertThat(group().id()).isNotEqualTo(GROUP);
        assertThat(state.tasks().values())
                .extracting(ShardTask::kind, ShardTask::groupId)
                .contains(tuple(Kind.DELETE_GROUP, 9L), tuple(Kind.DEFINE_QUEUE, group().id()));
    }
}
