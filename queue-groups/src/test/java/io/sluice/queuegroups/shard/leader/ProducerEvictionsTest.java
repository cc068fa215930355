package io.sluice.queuegroups.shard.leader;

import static io.sluice.queuegroups.shard.leader.GuardedShard.GROUP;
import static io.sluice.queuegroups.shard.leader.GuardedShard.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand.Kind;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.group.GroupEvictions;
import io.sluice.queuegroups.shard.stats.EvictableState;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ProducerEvictionsTest {
    private static final long NEIGHBOUR = TENANT + 1;
    private static final long OTHER_GROUP = GROUP + 1;
    private static final long ORIGIN = new Origin(1, 1, 0).pack();

    private final GuardedShard shard = new GuardedShard(FormatFeature.EVICTED_PRODUCERS.since());
    private final HeapAccount account = shard.account;
    private final EvictableState node = new EvictableState();
    private final ProducerEvictions evictions = new ProducerEvictions(account, node);
    private long sender = 1_000;

    ProducerEvictionsTest() {
        shard.log(new DefineGroupCommand(1, GroupForm.WORK, "next", "g").forGroup(NEIGHBOUR, OTHER_GROUP));
    }

    private void endProducers(long groupId, int count) {
        long tenantId = groupId == GROUP ? TENANT : NEIGHBOUR;
        for (int i = 0; i < count; i++) {
            shard.nowMs++;
            shard.log(new OpenProducerCommand("p" + ++sender, "key").from(tenantId, groupId, ORIGIN, sender));
            int epoch = ((ShardEvent.ProducerOpened) shard.effects.get(0)).epoch();
            shard.log(new SkipSequencesCommand(epoch, 1, 1, ErrorCode.THROTTLED, "")
                    .from(tenantId, groupId, ORIGIN, sender));
            shard.log(new CloseProducerCommand(false).from(tenantId, groupId, ORIGIN, sender));
        }
        shard.count();
    }

    /** Runs rounds until one proposes nothing, and returns the number of commands. */
    private int evictAfter(long ms) {
        shard.nowMs += ms;
        int count = 0;
        for (List<ShardCommand> due = due(); !due.isEmpty(); due = due()) {
            due.forEach(shard::log);
            shard.count();
            count += due.size();
            assertThat(count).isLessThan(100);
        }
        return count;
    }

    private List<ShardCommand> due() {
        return evictions.due(shard.machine, shard.nowMs, shard.nowMs);
    }

    private GroupEvictions group(long groupId) {
        return Objects.requireNonNull(shard.machine.groups().evictions(groupId));
    }

    private int idleCount(long groupId) {
        return Objects.requireNonNull(group(groupId).idle(Kind.NAMED_PRODUCERS)).idleCount();
    }

    private void crowd() {
        account.charge(99, HeapUse.BACKLOG, account.uncrowdedBytes());
    }

    @Test
    void evictsTheLongestIdleOfAnyTenantUntilNoLimitIsLowered() {
        endProducers(OTHER_GROUP, 2_500);
        assertThat(evictAfter(ProducerEvictions.MIN_IDLE_MS)).isZero();
        endProducers(GROUP, 2_000);
        assertThat(account.shareBytes()).isLessThan(account.uncrowdedBytes());
        evictAfter(ProducerEvictions.MIN_IDLE_MS);
        assertThat(account.shareBytes()).isEqualTo(account.uncrowdedBytes());
        assertThat(idleCount(GROUP)).isEqualTo(2_000);
        assertThat(idleCount(OTHER_GROUP)).isBetween(1, 1_500);
        assertThat(account.heldBytes(HeapAccount.EVICTED))
                .isEqualTo(group(OTHER_GROUP).recordBytes());
    }

    @Test
    void logsNothingForRecentProducersOrAHeldGroupButEvictsFromASoftDeletedOne() {
        endProducers(GROUP, 100);
        endProducers(OTHER_GROUP, 100);
        account.excessElsewhere(1 << 20);
        assertThat(evictAfter(ProducerEvictions.MIN_IDLE_MS / 2)).isZero();
        shard.log(new HoldGroupCommand(1, HoldGroupCommand.Step.HOLD).forGroup(TENANT, GROUP));
        shard.log(new SoftDeleteCommand(100, 0).forGroup(NEIGHBOUR, OTHER_GROUP));
        evictAfter(ProducerEvictions.MIN_IDLE_MS);
        assertThat(List.of(idleCount(GROUP), idleCount(OTHER_GROUP))).containsExactly(100, 0);
    }

    @Test
    void waitsForAShardWhoseProducersAreIdleForLonger() {
        endProducers(GROUP, 100);
        account.excessElsewhere(1 << 20);
        node.report("other", new EvictableState.Summary(0, 1, 0));
        assertThat(evictAfter(ProducerEvictions.MIN_IDLE_MS)).isZero();
        node.remove("other");
        assertThat(evictAfter(0)).isPositive();
    }

    @Test
    void keepsAFewProducersUnlessTheirTenantIsOverItsShare() {
        endProducers(GROUP, 5);
        endProducers(OTHER_GROUP, 5);
        account.charge(TENANT, HeapUse.BACKLOG, account.uncrowdedBytes());
        evictAfter(ProducerEvictions.MIN_IDLE_MS);
        assertThat(List.of(idleCount(GROUP), idleCount(OTHER_GROUP))).containsExactly(0, 5);
    }

    @Test
    void forgetsOnlyRecordsBeyondTheirPartOfTheAccountAndThoseOfTheLargestGroupFirst() {
        crowd();
        endProducers(OTHER_GROUP, 2_100);
        evictAfter(ProducerEvictions.MIN_IDLE_MS);
        long neighbourBytes = group(OTHER_GROUP).recordBytes();
        endProducers(GROUP, 12_000);
        evictAfter(ProducerEvictions.MIN_IDLE_MS);
        assertThat(group(OTHER_GROUP).recordBytes()).isEqualTo(neighbourBytes);
        assertThat(account.heldBytes(HeapAccount.EVICTED))
                .isBetween(account.capacityBytes() / 20, account.capacityBytes() / 16);
    }

    @Test
    void logsNothingForTheTransactionalIdsOfASuspendedGroup() {
        TransactionStep init = TransactionStep.init("id", TransactionStep.Writer.NONE, 1, 60_000);
        shard.log(new TransactCommand(init).from(TENANT, GROUP, ORIGIN, 1));
        shard.nowMs += 2L * TransactionStep.MAX_TIMEOUT_MS;
        shard.log(new SuspendGroupCommand(true, false).forGroup(TENANT, GROUP));
        account.charge(TENANT, HeapUse.BACKLOG, 2 * account.uncrowdedBytes());
        assertThat(evictAfter(1)).isZero();
        shard.log(new SuspendGroupCommand(false, false).forGroup(TENANT, GROUP));
        assertThat(evictAfter(1)).isEqualTo(1);
    }

    @Test
    void pausesEverLongerWhileRoundsEvictNothing() {
        endProducers(GROUP, 100);
        account.excessElsewhere(1 << 20);
        int roundCount = 0;
        for (int second = 0; second < 1_000; second++) {
            shard.nowMs += 1_000;
            roundCount += due().isEmpty() ? 0 : 1;
        }
        assertThat(roundCount).isBetween(2, 10);
        assertThat(evictAfter(3_600_000)).isPositive();
    }

    @Test
    void anEvictionForAnotherGroupOfTheTenantIsChargedAtOnce() {
        long thirdGroup = OTHER_GROUP + 1;
        shard.log(new DefineGroupCommand(2, GroupForm.WORK, "next", "h").forGroup(NEIGHBOUR, thirdGroup));
        shard.log(new MachineLimits(9, 86_400_000, 9, 9, 9, 9, 1, 9, 9, 9).forShard());
        endProducers(OTHER_GROUP, 1);
        endProducers(thirdGroup, 1);
        assertThat(account.heldBytes(HeapAccount.EVICTED))
                .isPositive()
                .isEqualTo(group(OTHER_GROUP).recordBytes());
    }
}
