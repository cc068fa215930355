package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SuspendGroupCommand;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.store.IndexPages;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Holds and suspensions come and go within the logs of the other simulations. */
class ExpirySimulationTest {
    private final long seed = Long.getLong("sluice.test.seed", 1);
    private final Random random = new Random(seed);
    private int reportCount;

    @Test
    void invariantsHoldAndARestoredReplicaAgrees() {
        RecordedLogs.record(seed, seed + 1, seed + 2).logs().forEach(this::replay);
        assertThat(reportCount).isPositive();
    }

    private void replay(List<RecordedLogs.Step> log) {
        IndexPages.Source pages =
                RecordedLogs.pagesOf(position -> log.get(position).entry());
        ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT, pages);
        ShardMachine replica = new ShardMachine(MachineLimits.DEFAULT, pages);
        for (RecordedLogs.Step step : log) {
            long index = machine.appliedIndex() + 1;
            apply(index, step.entry(), machine, replica);
            if (random.nextInt(10) == 0) {
                // Under the same index, since later entries refer to messages by theirs.
                apply(index, changes(machine), machine, replica);
                replica = ShardMachine.restore(Harness.join(machine.capture()), pages);
            }
        }
    }

    private ByteBuffer changes(ShardMachine machine) {
        ShardEntryWriter entry = new ShardEntryWriter(ByteBuffer.allocate(1 << 12));
        assertThat(entry.tryAdd(new RaiseVersionCommand(FormatVersion.NEWEST).forShard()))
                .isTrue();
        for (GroupMachine group : machine.mutableGroups().all()) {
            reportCount += group.expiry().allRows(machine.timeMs()).size();
            boolean on = random.nextInt(3) == 0;
            Payload change = random.nextBoolean() ? new HoldExpiryCommand(0, on) : new SuspendGroupCommand(on, on);
            assertThat(entry.tryAdd(change.forGroup(group.tenantId(), group.groupId())))
                    .isTrue();
        }
        return entry.finish(machine.timeMs());
    }

    private void apply(long index, ByteBuffer entry, ShardMachine machine, ShardMachine replica) {
        machine.apply(index, entry.duplicate(), Effects.DROP);
        replica.apply(index, entry.duplicate(), Effects.DROP);
        machine.mutableGroups()
                .all()
                .forEach(group -> assertThat(group.quarantineCause()).isNull());
        machine.verify();
        assertThat(replica.stateHash()).as("seed %d at %d", seed, index).isEqualTo(machine.stateHash());
    }
}
