package io.sluice.queuegroups;

import io.sluice.log.api.LogClock;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.OfflineLog;
import io.sluice.queuegroups.api.DefinedLink;
import io.sluice.queuegroups.api.DefinedStream;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.SurvivingGroup;
import io.sluice.queuegroups.machine.OfflineConsumerGroups;
import io.sluice.queuegroups.machine.OfflineExpiry;
import io.sluice.queuegroups.machine.OfflineStreams;
import io.sluice.queuegroups.machine.OfflineTransactions;
import io.sluice.queuegroups.machine.ShardAlignment;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.shard.compress.CompressedEntry;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives offline tools access to the machines of all data shards while no node runs. <em>Confined to:</em> one thread.
 */
public final class OfflineShards {
    private final List<ShardStateMachine> machines = new ArrayList<>();

    public OfflineShards(int count) {
        for (int shard = 0; shard < count; shard++) {
            machines.add(new ShardStateMachine(
                    MachineLimits.DEFAULT, new LogClock("offline", () -> 0, () -> 0), System::nanoTime));
        }
    }

    public LogStateMachine machine(int shard) {
        return machines.get(shard);
    }

    /** The time of a shard's last entry; 0 if it has none. */
    public long timeMs(int shard) {
        return machines.get(shard).read(ShardMachine::timeMs);
    }

    /** The group's queues whose newest message is encrypted, as {@code group/queue}. @param log of its shard */
    public List<String> encryptedQueues(SurvivingGroup group, OfflineLog log) throws IOException {
        Map<String, Long> newest =
                machines.get(group.shard()).read(machine -> ShardAlignment.newestEntries(machine, group.groupId()));
        List<String> encrypted = new ArrayList<>();
        for (Map.Entry<String, Long> queue : newest.entrySet()) {
            if (ShardEntry.isSealed(CompressedEntry.decompress(log.entry(queue.getValue())))) {
                encrypted.add(queue.getKey());
            }
        }
        return encrypted;
    }

    /** For logs that end at different moments: ends all moves, and returns the groups that are left. */
    public List<SurvivingGroup> align() {
        return ShardAlignment.align(all());
    }

    /** After {@link #align}. See {@link OfflineConsumerGroups#clampOffsets}. */
    public List<String> clampCommittedOffsets(List<DefinedStream> streams) {
        return new OfflineConsumerGroups(all()).clampOffsets(streams);
    }

    /** After {@link #align}. See {@link OfflineStreams#lowerLinkCursors}. */
    public List<String> lowerLinkCursors(List<DefinedLink> links) {
        return new OfflineStreams(all()).lowerLinkCursors(links);
    }

    /** See {@link OfflineStreams#endsByQueueId}. */
    public Map<Long, Long> streamEnds() {
        return new OfflineStreams(all()).endsByQueueId();
    }

    /** See {@link OfflineConsumerGroups#removeMembers}. */
    public boolean dismissGroupMembers() {
        return new OfflineConsumerGroups(all()).removeMembers();
    }

    /** See {@link OfflineTransactions#finishAll}. */
    public boolean finishTransactions() {
        return new OfflineTransactions(all()).finishAll();
    }

    private List<ShardMachine> all() {
        return machines.stream().map(each -> each.read(machine -> machine)).toList();
    }

    public boolean isAnyGroupMoving() {
        return expiries().anyMatch(OfflineExpiry::isAnyGroupMoving);
    }

    /** See {@link OfflineExpiry#hold}. */
    public void holdExpiry() {
        expiries().forEach(OfflineExpiry::hold);
    }

    /** Returns the queues that have messages past their expiry time at {@code nowMs}, or that have an expiry hold. */
    public List<ExpiryPage.Row> overdue(long nowMs) {
        return expiries().flatMap(shard -> shard.overdue(nowMs)).toList();
    }

    private Stream<OfflineExpiry> expiries() {
        return machines.stream().map(each -> each.read(OfflineExpiry::new));
    }
}
