package io.sluice.queuegroups.shard;

import io.sluice.config.ExpirySettings;
import io.sluice.config.ShardNumbers;
import io.sluice.log.api.LogClock;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.machine.context.ClientExpiry;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import java.io.IOException;
import java.util.List;

/** A shard's open log on this node, and the machine that applies its entries. Safe for any thread. */
record ShardReplica(int shard, ReplicatedLog log, ShardStateMachine machine, LogClock clock) {
    /**
     * The heap size for which a tenant may have one unsettled run. Such a run takes up to 500 B, and all tenants
     * together may have twice as many as one tenant, so they use at most an eighth of the heap.
     */
    private static final long HEAP_BYTES_PER_UNSETTLED_RUN = 8_192;

    private static final long MIN_UNSETTLED_RUNS = 24_576;

    /** Opens and recovers the log; blocks. */
    static ShardReplica open(int shard, QueueGroupsEnvironment env) throws IOException {
        LogClock clock =
                new LogClock(name(shard), env.clocks().clusterMs(), env.clocks().steadyNs());
        ShardStateMachine machine =
                new ShardStateMachine(limits(env), clock, env.clocks().steadyNs());
        LogMembers founders =
                new LogMembers(env.placement().initialMembers(shard, env.node().id()), List.of());
        return new ShardReplica(shard, env.logs().open(name(shard), founders, machine), machine, clock);
    }

    StoredMessageReader messages(NodeParts node) {
        LoggedMessages logged = new LoggedMessages(
                machine.plainEntries().of(log.reader()), node.env().tenants()::storageKey);
        return new StoredMessageReader(logged, node.threads().bodies());
    }

    static String name(int shard) {
        return (ShardNumbers.isMemoryShard(shard) ? "memory-" : "shard-") + ShardNumbers.home(shard);
    }

    static MachineLimits limits(QueueGroupsEnvironment env) {
        long heapBytes = Runtime.getRuntime().maxMemory() / env.placement().shardCount();
        MachineLimits rest = MachineLimits.DEFAULT;
        long fitting = Math.max(MIN_UNSETTLED_RUNS, heapBytes / HEAP_BYTES_PER_UNSETTLED_RUN);
        int unsettledRuns = (int) Math.min(rest.maxUnsettledRunsPerTenant(), fitting);
        ExpirySettings expiry = env.groups().expiry();
        return new MachineLimits(
                env.groups().maxProducersPerGroup(),
                env.groups().producerExpiryMs(),
                rest.maxConsumersPerQueue(),
                unsettledRuns / 4 * 3,
                unsettledRuns,
                rest.maxRejectedRangesPerProducer(),
                env.groups().maxProducerBytesPerTenant(),
                rest.tickWorkCount(),
                env.groups().maxSubscriptionsPerTenant(),
                rest.maxDedupeIdsPerTenant(),
                new ClientExpiry(
                        expiry.transactionalIdMs(),
                        expiry.consumerGroupMs(),
                        expiry.sessionMs(),
                        expiry.subscriptionMs()));
    }
}
