package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.state.Snapshot;
import io.sluice.queuegroups.machine.store.IndexPages;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The one known way in which the replicas of a {@link Simulation} diverge. Before
 * {@link FormatFeature#SHARED_RELOCATION}, a relocation splits the unsettled runs of a topic where its shares end.
 * Snapshots do not have these boundaries, so a restored replica may split the runs elsewhere. That cannot be repaired,
 * because the logs of those formats must replay as they did.
 *
 * <p>A replica may therefore differ from the leader only after such a relocation, and only if it had the leader's state
 * but other shares before. It must still have each message at the leader's location. It then continues from the
 * leader's snapshot, so that every later difference counts.
 */
final class UnsavedShares {
    private final Map<ByteBuffer, Relocated> byEntry = new IdentityHashMap<>();

    private record Relocated(List<Long> topicIds, View before, View after, Snapshot snapshotAfter) {}

    /** @param runs the runs of the relocated topics, including their shares */
    private record View(long stateHash, List<Run> runs) {
        static View of(ShardMachine machine, List<Long> topicIds) {
            List<Run> runs = new ArrayList<>();
            GroupMachine group = machine.mutableGroups().find(Simulation.GROUP);
            for (long topicId : topicIds) {
                Queue topic = group.queues().find(topicId);
                if (topic != null) {
                    topic.forEachRun(chunk -> true, runs::add);
                }
            }
            return new View(machine.stateHash(), runs);
        }

        List<Long> boundaries() {
            return runs.stream().map(Run::position).toList();
        }

        long[] locations() {
            return runs.stream()
                    .flatMapToLong(run -> LongStream.range(run.location(), run.location() + run.count()))
                    .distinct()
                    .sorted()
                    .toArray();
        }
    }

    /**
     * Lets the leader apply an entry.
     *
     * @param topicIds the topics whose messages the entry relocates
     */
    void onLeader(ShardMachine leader, ByteBuffer entry, List<Long> topicIds, Runnable apply) {
        if (topicIds.isEmpty() || FormatFeature.SHARED_RELOCATION.isIn(leader.machineVersion())) {
            apply.run();
            return;
        }
        View before = View.of(leader, topicIds);
        apply.run();
        byEntry.put(entry, new Relocated(topicIds, before, View.of(leader, topicIds), leader.capture()));
    }

    /** Lets a replica apply an entry. Returns that replica, or its replacement if it diverged as known. */
    ShardMachine onReplica(ShardMachine replica, ByteBuffer entry, IndexPages.Source source, Runnable apply) {
        Relocated leader = byEntry.get(entry);
        if (leader == null) {
            apply.run();
            return replica;
        }
        View before = View.of(replica, leader.topicIds);
        assertThat(before.stateHash).as("state before a relocation").isEqualTo(leader.before.stateHash);
        apply.run();
        View after = View.of(replica, leader.topicIds);
        if (after.stateHash == leader.after.stateHash) {
            return replica;
        }
        assertThat(before.boundaries())
                .as("shares of a replica that diverged in a relocation")
                .isNotEqualTo(leader.before.boundaries());
        assertThat(after.locations()).as("locations after a relocation").isEqualTo(leader.after.locations());
        replica.verify();
        return ShardMachine.restore(Harness.join(leader.snapshotAfter), source);
    }
}
