package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.QueueSurvey.Arriving;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the confirmed messages that are on their way to the queues of one queue group. Such a message waits in an
 * <em>outbox</em>, possibly in another shard, until its target queue accepts it. A forecast must count it, although the
 * queue does not have it yet. Immutable.
 *
 * <p>Read the outboxes before the queues. A message that arrives in between then counts twice, and none is missed.
 * Until the cluster has format version 5, no messages are found.
 *
 * @param byQueue the waiting messages by the id of their target queue
 */
public record OutboxedMessages(Map<Long, Arriving> byQueue) {
    private static final OutboxedMessages NONE = new OutboxedMessages(Map.of());

    /**
     * The timeout for a shard without groups of the tenant, where only an erased group can have left outboxes. Such a
     * shard must not block the tenant's changes.
     */
    private static final long OTHER_SHARD_WAIT_MS = 500;

    static Future<OutboxedMessages> at(GroupRecord group, ControlState state, DataShards shards) {
        return at(state.ownerOf(group.id()), group, state, shards);
    }

    static Future<OutboxedMessages> at(
            @Nullable TenantRecord tenant, GroupRecord group, ControlState state, DataShards shards) {
        if (tenant == null || !state.has(FormatFeature.KEPT_RESULTS)) {
            return Future.succeededFuture(NONE);
        }
        GroupRecord home = tenant.groups().getOrDefault(Partitions.home(group.name()), group);
        List<Long> targets = Stream.of(group.id(), home.id()).distinct().toList();
        return loads(tenant, targets, state, shards).map(loads -> of(tenant, home, group, loads));
    }

    /**
     * Reads the outboxes of all shards; see {@link OutboxLoads.Query}. Fails if a shard with a group of the tenant does
     * not respond.
     */
    static Future<List<OutboxLoads.Load>> loads(
            TenantRecord tenant, List<Long> toGroupIds, ControlState state, DataShards shards) {
        OutboxLoads.Query query = new OutboxLoads.Query(tenant.id(), toGroupIds);
        Map<Integer, GroupRecord> used = new TreeMap<>();
        tenant.groups().values().forEach(group -> used.putIfAbsent(group.shard(), group));
        Set<Integer> all = new TreeSet<>(used.keySet());
        IntStream.range(0, state.cluster().replicas().size()).forEach(all::add);
        List<Future<OutboxLoads>> answers = new ArrayList<>();
        for (int shard : all) {
            GroupRecord group = used.get(shard);
            Future<OutboxLoads> answer = shards.ask(shard, ShardQuestion.OUTBOXES, query);
            answers.add(
                    group == null
                            ? answer.timeout(OTHER_SHARD_WAIT_MS, TimeUnit.MILLISECONDS)
                                    .otherwise(OutboxLoads.EMPTY)
                            : PartitionCalls.attributeFailure(group, Surveys.withTimeout(answer)));
        }
        return Future.all(answers)
                .map(done -> answers.stream()
                        .flatMap(answer -> answer.result().loads().stream())
                        .toList());
    }

    private static OutboxedMessages of(
            TenantRecord tenant, GroupRecord home, GroupRecord group, List<OutboxLoads.Load> loads) {
        Map<Long, Arriving> byQueue = new TreeMap<>();
        Map<Long, String> names = new TreeMap<>();
        home.queues().values().forEach(queue -> names.put(queue.id(), queue.name()));
        for (OutboxLoads.Load load : loads) {
            // Redriven messages count for the partition that they have yet to leave.
            int partition = OutboxId.isForRedrive(load.toQueueId()) ? 0 : OutboxId.partitionOf(load.toQueueId());
            long queueId = OutboxId.queueIdOf(load.toQueueId());
            if (partition > 0) {
                GroupRecord sibling = tenant.groups().get(Partitions.group(home.name(), partition));
                QueueRecord queue = sibling == null || sibling.id() != group.id()
                        ? null
                        : sibling.queues().get(names.getOrDefault(queueId, ""));
                queueId = queue == null ? 0 : queue.id();
            } else if (load.toGroupId() != group.id() || OutboxId.isForExchange(load.toQueueId())) {
                queueId = 0;
            }
            if (queueId != 0) {
                long results = load.own() ? 0 : load.messages();
                byQueue.merge(queueId, new Arriving(queueId, load.messages(), load.bytes(), results), Arriving::plus);
            }
        }
        return new OutboxedMessages(byQueue);
    }

    public Arriving at(long queueId) {
        return byQueue.getOrDefault(queueId, Arriving.none(queueId));
    }

    List<Arriving> all() {
        return List.copyOf(byQueue.values());
    }
}
