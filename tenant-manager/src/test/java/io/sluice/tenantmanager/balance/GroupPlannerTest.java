package io.sluice.tenantmanager.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.usage.GroupLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups begin in one shard, and three more are added. */
@Timeout(120)
class GroupPlannerTest {
    private static final GroupLoad BUSY = new GroupLoad(100_000, 0);
    private static final GroupLoad FULL = new GroupLoad(0, 1L << 30);

    private final PlannedCluster cluster = new PlannedCluster(3, 1, 3);
    private final Map<Long, GroupLoad> loads = new TreeMap<>();
    private final long[] roomBytes = {1L << 40, 1L << 40, 1L << 40, 1L << 40};

    private void put(String tenant, String group, int partitions, GroupLoad load) {
        cluster.apply(Commands.tenant(
                tenant,
                Commands.group(group, new ControlCommand.QueueSpec("q", Map.of("partitions", partitions), Map.of()))));
        cluster.state.tenant(tenant).withSiblings(group).forEach(each -> loads.put(each.id(), load));
    }

    private void grow() {
        IntStream.range(0, 3).forEach(shard -> cluster.addShard());
        cluster.state
                .tenants()
                .forEach((name, tenant) -> tenant.groups().values().stream()
                        .filter(group -> group.shard() != 0)
                        .forEach(group -> cluster.apply(new ControlCommand.MoveGroup(name, group.name(), 0, 4))));
        cluster.settle();
    }

    private List<GroupPlanner.Move> plan(boolean split) {
        return new GroupPlanner(cluster.state, group -> loads.get(group.id()), shard -> roomBytes[shard]).plan(split);
    }

    private List<GroupPlanner.Move> begin(boolean split) {
        List<GroupPlanner.Move> moves = plan(split);
        cluster.apply(new PlacementCommand.Rebalance(
                null, moves.stream().map(GroupPlanner.Move::target).toList()));
        return moves;
    }

    private List<GroupPlanner.Move> rebalance(boolean split) {
        List<GroupPlanner.Move> moves = begin(split);
        cluster.settle();
        assertThat(plan(split)).as("a second run").isEmpty();
        return moves;
    }

    private List<Integer> shardsOf(String prefix) {
        return cluster.state.tenants().values().stream()
                .filter(tenant -> tenant.name().startsWith(prefix))
                .flatMap(tenant -> tenant.groups().values().stream())
                .map(GroupRecord::shard)
                .sorted()
                .toList();
    }

    @Test
    void busyAndFullGroupsSpreadAndSmallOnesStay() {
        for (int i = 0; i < 4; i++) {
            put("busy" + i, "g", 1, BUSY);
            put("full" + i, "g", 1, FULL);
            put("small" + i, "g", 1, new GroupLoad(5, 500));
        }
        grow();
        assertThat(rebalance(false))
                .hasSize(6)
                .extracting(GroupPlanner.Move::reason)
                .containsOnly(GroupPlanner.Reason.BUSY, GroupPlanner.Reason.FULL);
        assertThat(shardsOf("busy")).containsExactly(0, 1, 2, 3);
        assertThat(shardsOf("full")).containsExactly(0, 1, 2, 3);
    }

    @Test
    void partitionsSpreadOntoAddedShardsAndStaySpreadBesideAFlood() {
        put("wide", "g", 8, BUSY);
        put("idle", "g", 4, GroupLoad.NONE);
        put("flood", "g", 1, new GroupLoad(10_000_000, 0));
        grow();
        rebalance(false);
        assertThat(shardsOf("wide")).containsExactly(0, 0, 1, 1, 2, 2, 3, 3);
        assertThat(shardsOf("idle")).containsExactly(0, 1, 2, 3);
    }

    @Test
    void theGroupsOfATenantAreSeparatedOnlyOnRequest() {
        put("acme", "one", 1, BUSY);
        put("acme", "two", 1, BUSY);
        grow();
        assertThat(rebalance(false)).isEmpty();
        assertThat(rebalance(true)).hasSize(1);
        assertThat(plan(false)).isEmpty();
    }

    @Test
    void shardsWithOtherRolesOrWithoutRoomTakeNothing() {
        put("own", "g", 4, BUSY);
        put("wide", "g", 4, FULL);
        grow();
        cluster.apply(new PlacementCommand.PlaceTenant("own", true, List.of()));
        cluster.apply(new PlacementCommand.SetShardRole(2, ShardRole.KEEP));
        cluster.settle();
        roomBytes[3] = FULL.storedBytes();
        begin(true);
        cluster.settle();
        assertThat(shardsOf("own")).containsOnly(1);
        assertThat(shardsOf("wide")).containsExactly(0, 0, 0, 3);
    }

    @Test
    void twoTenantsMoveAtATimeAndTheRestCanBeStopped(@TempDir Path folder) throws IOException {
        IntStream.range(0, 8).forEach(i -> put("t" + i, "g", 1, BUSY));
        grow();
        assertThat(begin(false)).hasSize(6);
        assertThat(cluster.state.tasks()).hasSize(2);
        cluster.restart(folder);
        cluster.apply(new PlacementCommand.Rebalance(null, List.of()));
        cluster.settle();
        assertThat(rebalance(false)).hasSize(4);
    }

    @Test
    void figuresThatWaverMoveNothingAgain() {
        IntStream.range(0, 12).forEach(i -> put("t" + i, "g", 1 + i % 3, BUSY));
        grow();
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            loads.replaceAll((id, load) -> new GroupLoad(random.nextInt(1_000_000), random.nextInt(1 << 30)));
            if (!rebalance(false).isEmpty()) {
                loads.replaceAll((id, load) -> new GroupLoad(
                        load.traffic() * (100 + random.nextInt(6)) / 100,
                        load.storedBytes() * (100 + random.nextInt(6)) / 100));
                assertThat(plan(false)).as("seed %d", seed).isEmpty();
            }
        }
    }
}
