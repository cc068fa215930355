package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.ShardNumbers;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.SnapshotFile;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.PlacementCommand.PlaceTenant;
import io.sluice.tenantmanager.control.command.PlacementCommand.SetShardRole;
import io.sluice.tenantmanager.control.placement.PlacementTask;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Roles and placements in a cluster of four nodes and three shards; acme starts in shard 0, beta in shard 1. */
class PlacementRulesTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
    private static final QueueSpec STREAM = new QueueSpec("history", Map.of("form", "stream"), Map.of());

    private ControlState state = new ControlState();
    private long index;

    @BeforeEach
    void form() {
        NODES.forEach(node -> apply(new NodeCommand.EnterNode(node, 3, NODES, 3, 3, List.of(), false)));
        apply(Commands.tenant("acme", Commands.group("a"), Commands.group("b")));
        apply(Commands.tenant("beta", Commands.group("a")));
        settle();
    }

    private ControlResult apply(ControlCommand command) {
        ControlResult result = new ControlMachine(state)
                .apply(++index, Commands.entry(1_000 + index, command))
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
            confirm();
        }
    }

    private void confirm() {
        apply(new ControlCommand.ConfirmTasks(List.copyOf(state.tasks().keySet())));
    }

    private static PlaceTenant dedicated(String tenant, String... nodes) {
        return new PlaceTenant(tenant, true, List.of(nodes));
    }

    private static PlaceTenant general(String tenant) {
        return new PlaceTenant(tenant, false, List.of());
    }

    private List<Integer> shards(String tenant) {
        return state.tenant(tenant).groups().values().stream()
                .map(GroupRecord::shard)
                .toList();
    }

    private void refuses(ControlCommand command, String why) {
        assertThat(apply(command))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.message()).contains(why));
    }

    @Test
    void groupsMoveOneByOneToANewShardAlsoAfterASnapshot(@TempDir Path folder) throws IOException {
        apply(dedicated("acme", "n4", "n1", "n2"));
        assertThat(state.cluster().replicas().get(3)).containsExactly("n4", "n1", "n2");
        assertThat(state.tasks()).as("before the shard has a leader").isEmpty();
        apply(new NodeCommand.SettleLog("shard-3", state.cluster().change()));
        confirm();
        assertThat(shards("acme")).containsExactly(3, 0);

        new SnapshotFile().capture(state).write(folder);
        state = new ControlState();
        new SnapshotFile().restore(state, folder);
        settle();

        assertThat(shards("acme")).containsExactly(3, 3);
        assertThat(state.placements().tasks()).isEmpty();
    }

    @Test
    void theWayBackMayBeginDuringAMoveAndLeavesASpareShard() {
        apply(dedicated("acme", "n3", "n4", "n1"));
        apply(general("acme"));
        settle();
        assertThat(shards("acme")).containsExactly(0, 0);
        assertThat(state.placements().of(2).role()).isEqualTo(ShardRole.SPARE);

        apply(dedicated("beta"));
        settle();
        assertThat(shards("beta")).containsExactly(2);
    }

    @Test
    void namedNodesKeepTheirShard() {
        apply(dedicated("acme", "n1", "n2", "n3"));
        apply(new NodeCommand.AddNode("n5", "127.0.0.1", 1));
        settle();
        assertThat(state.cluster().replicas().get(0)).containsExactly("n1", "n2", "n3");
        assertThat(state.cluster().shardCountOf("n5")).isPositive();
        refuses(new NodeCommand.RemoveNode("n1"), "tenant 'acme' names node n1");
        apply(dedicated("acme"));
        assertThat(apply(new NodeCommand.RemoveNode("n1"))).isInstanceOf(Done.class);
    }

    @Test
    void aPlacementStallsAfterRepeatedFailuresUntilItIsSetAgain() {
        apply(dedicated("acme", "n3", "n4", "n1"));
        for (int i = 0; i < PlacementTask.MAX_FAILURES; i++) {
            apply(new ControlCommand.CallOffMove(state.tasks().firstKey(), "acme", "a", "disk is full"));
            confirm();
        }
        assertThat(state.tasks()).isEmpty();
        assertThat(state.placements().tasks().get("acme").describe()).contains("stalled (disk is full)");
        apply(dedicated("acme"));
        settle();
        assertThat(shards("acme")).containsExactly(2, 2);
    }

    @Test
    void groupsWithStreamsGoToAKeepShard() {
        apply(new SetShardRole(2, ShardRole.KEEP));
        apply(Commands.tenant("acme", Commands.group("a", STREAM), Commands.group("c"), Commands.group("d", STREAM)));
        settle();
        assertThat(shards("acme")).containsExactly(2, 0, 0, 2);
    }

    @Test
    void wrongRequestsAreRefusedWithTheirCause() {
        refuses(dedicated("nobody"), "no tenant 'nobody'");
        refuses(dedicated("acme", "n1", "n2", "n9"), "no node 'n9'");
        refuses(dedicated("acme", "n1", "n2", "n2"), "none twice");
        refuses(new PlaceTenant("acme", false, NODES), "only a dedicated shard");
        refuses(new SetShardRole(3, ShardRole.KEEP), "shards are 0 to 2");
        apply(dedicated("acme"));
        apply(new SetShardRole(2, ShardRole.SPARE));
        refuses(new SetShardRole(0, ShardRole.GENERAL), "dedicated to acme");
        refuses(new SetShardRole(1, ShardRole.KEEP), "last general shard");
        refuses(new ControlCommand.MoveGroup("beta", "a", 0, 3), "dedicated to acme");
        refuses(new ControlCommand.MoveGroup("acme", "a", 1, 3), "has the dedicated shard 0");
    }

    static LongStream seeds() {
        long first = Long.getLong("sluice.test.seed", 1);
        return LongStream.range(first, first + Long.getLong("sluice.test.seeds", 5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDedicatedShardHoldsExactlyItsTenantAfterAnyCommands(long seed) {
        Random random = new Random(seed);
        for (int step = 1; step <= 2_000; step++) {
            String tenant = List.of("a", "b", "c", "d").get(random.nextInt(4));
            List<String> nodes = new ArrayList<>(NODES);
            Collections.shuffle(nodes, random);
            apply(
                    switch (random.nextInt(16)) {
                        case 0 -> dedicated(tenant);
                        case 1 -> new PlaceTenant(tenant, true, nodes.subList(0, 3));
                        case 2, 3 -> general(tenant);
                        case 4 -> new SetShardRole(random.nextInt(6), ShardRole.values()[random.nextInt(4)]);
                        case 5 -> Commands.tenant(tenant, Commands.group("x", STREAM));
                        case 6 ->
                            Commands.tenant(
                                    tenant,
                                    new GroupSpec("y", null, List.of(), GroupStorage.values()[random.nextInt(2)]));
                        default -> Commands.random(random, state);
                    });
            if (step % 25 == 0) {
                settle();
                assertEveryGroupIsPlaced();
            }
        }
    }

    private void assertEveryGroupIsPlaced() {
        assertThat(state.placements().tasks()).isEmpty();
        for (String tenant : state.tenants().keySet()) {
            String owner = state.placements().dedicatedTo(tenant) < 0 ? "" : tenant;
            for (int shard : shards(tenant)) {
                assertThat(state.placements().of(ShardNumbers.home(shard)).tenant())
                        .isEqualTo(owner);
            }
        }
    }
}
