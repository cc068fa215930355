package io.sluice.queuegroups.shard.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.api.LogClock;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.StateDivergedException;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.StateHashCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.replica.ShardStateMachine.LoggedHash;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replicas compare their states, regularly and at the same entry. */
class StateHashesTest {
    private final ShardStateMachine leader = machine();
    private final ShardStateMachine follower = machine();
    private final List<Pending> proposed = new ArrayList<>();
    private long nowMs;
    private long index;
    private final StateHashes hashes = new StateHashes(leader, () -> nowMs, proposed::add);

    @Test
    void replicasThatAgreeGoOn() {
        define(7, leader, follower);
        hash();
        define(8, leader, follower);
        hash();

        assertThat(follower.loggedHash()).isEqualTo(leader.loggedHash());
        assertThat(leader.loggedHash().index()).isEqualTo(index);
    }

    @Test
    void replicaThatDiffersStopsAtTheNextComparison() {
        define(7, leader, follower);
        define(8, leader);
        hash();

        assertThatThrownBy(this::hash)
                .isInstanceOf(StateDivergedException.class)
                .hasMessageContaining("entry " + index)
                .hasMessageContaining("cannot be known");
    }

    @Test
    void replicaThatDiffersStopsThoughItsHashIsCompleteAfterTheLeadersCame() {
        for (int group = 1; group <= 1_000; group++) {
            define(group, leader, follower);
        }
        define(1_001, leader);
        hash();
        hashes.applied((int) StateHashes.EVERY_BYTES);
        hashes.proposeIfDue();
        assertThat(proposed).as("while the leader's hash is not complete").isEmpty();
        leader.finishHash();
        hash();
        follower.finishHash();

        assertThatThrownBy(() -> define(1_002, follower)).isInstanceOf(StateDivergedException.class);
    }

    @Test
    void hashOfAnotherReleaseFormIsNotCompared() {
        define(7, leader, follower);
        hash();
        LoggedHash before = leader.loggedHash();
        int otherForm = StateHashCommand.FORM + 1;
        apply(new StateHashCommand(otherForm, before.index(), before.hash() + 1).forShard(), follower);
        assertThat(follower.read(ShardMachine::hashes).divergedIndex()).isZero();
    }

    @Test
    void entryOrCommandOfNewerReleaseStopsTheReplicaAndSaysWhatToDo() {
        assertThatThrownBy(() -> follower.apply(1, altered(0)))
                .hasMessageContaining("entry 1: entry version 9")
                .hasMessageContaining("upgrade this node");
        assertThatThrownBy(() -> machine().apply(1, altered(ShardEntry.HEADER_BYTES + 4)))
                .hasMessageContaining("command type 9");
        assertThatThrownBy(() -> machine().apply(1, altered(ShardEntry.HEADER_BYTES + 5)))
                .hasMessageContaining("layout 9");
    }

    private static ByteBuffer altered(int at) {
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1024));
        assertThat(writer.tryAdd(new TickCommand().forShard())).isTrue();
        return writer.finish(1_000).put(at, (byte) 9);
    }

    @Test
    void proposesAfterSoManyBytesAndOnlyOneAtATime() {
        hashes.applied((int) StateHashes.EVERY_BYTES - 1);
        hashes.proposeIfDue();
        assertThat(proposed).isEmpty();

        hashes.applied(1);
        hashes.proposeIfDue();
        hashes.proposeIfDue();
        assertThat(proposed).hasSize(1);

        done(null);
        hashes.proposeIfDue();
        assertThat(proposed).hasSize(1);
    }

    @Test
    void proposesAfterMinutesInWhichSomethingWasLogged() {
        nowMs += StateHashes.EVERY_MS;
        hashes.proposeIfDue();
        assertThat(proposed).isEmpty();

        hashes.applied(100);
        hashes.proposeIfDue();
        assertThat(proposed).hasSize(1);
    }

    @Test
    void proposesAgainWhatCouldNotBeLogged() {
        hashes.applied((int) StateHashes.EVERY_BYTES);
        hashes.proposeIfDue();
        done(new IllegalStateException("no leader"));
        hashes.proposeIfDue();
        assertThat(proposed).hasSize(2);
    }

    private void done(Throwable failure) {
        Pending.Done done = proposed.get(proposed.size() - 1).done();
        assertThat(done).isNotNull();
        done.done(failure);
    }

    /** The leader's next STATE_HASH, applied by both. */
    private void hash() {
        LoggedHash before = leader.loggedHash();
        apply(new StateHashCommand(StateHashCommand.FORM, before.index(), before.hash()).forShard(), leader, follower);
    }

    private void define(long groupId, ShardStateMachine... at) {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "t", "g" + groupId).forGroup(1, groupId), at);
    }

    private void apply(ShardCommand command, ShardStateMachine... at) {
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1024));
        assertThat(writer.tryAdd(command)).isTrue();
        ByteBuffer entry = writer.finish(1_000);
        index++;
        for (ShardStateMachine machine : at) {
            machine.apply(index, entry.duplicate());
        }
    }

    private static ShardStateMachine machine() {
        return new ShardStateMachine(MachineLimits.DEFAULT, new LogClock("shard-0", () -> 0, () -> 0), () -> 0);
    }
}
