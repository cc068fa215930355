package io.sluice.simulation;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.GroupBlueprint;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** A queue group as the control shard records it. */
final class SimGroup {
    final String tenant;
    final long tenantId;
    final long id;
    final String name;
    private final Map<String, DefineQueueCommand> queues = new LinkedHashMap<>();
    private long revision = 1;
    int shard;
    /** Where its next move takes it. */
    int otherShard;

    /** Whether it is being moved or defined. */
    boolean busy;
    /** The shard that it is leaving, until another one has adopted it; else -1. */
    int leaves = -1;
    /** The id of its last move, or 0. */
    long moveId;

    /** The partitions that clients may use; 0 for all that are defined. */
    long readyPartitions;

    SimGroup(String tenant, long id, String name, int shard) {
        this.tenant = tenant;
        this.tenantId = Cluster.TENANTS.indexOf(tenant) + 1L;
        this.id = id;
        this.name = name;
        this.shard = shard;
        this.otherShard = ShardNumbers.isMemoryShard(shard) ? ShardNumbers.home(shard) : 1 - shard;
    }

    /** Adds or changes a queue, with options as the admin API names them. */
    SimGroup queue(String queue, Map<String, Object> options) {
        long queueId = queues.containsKey(queue) ? queueId(queue) : id + 1 + queues.size();
        QueueOptions all = QueueOptions.DEFAULT
                .with(QueueOption.MAX_DELIVERIES, 1_000_000L)
                .with(options);
        queues.put(queue, new DefineQueueCommand(++revision, queueId, 0, queue, all));
        return this;
    }

    boolean usesMemory() {
        return ShardNumbers.isMemoryShard(shard) || ShardNumbers.isMemoryShard(otherShard);
    }

    long queueId(String queue) {
        return queues.get(queue).queueId();
    }

    GroupBlueprint blueprint() {
        Stream<Payload> definitions = Stream.concat(
                Stream.of(new DefineGroupCommand(1, GroupForm.WORK, tenant, name)), queues.values().stream());
        return new GroupBlueprint(
                tenantId,
                id,
                definitions.map(each -> each.forGroup(tenantId, id)).toList());
    }

    GroupView view() {
        Map<String, QueueView> views = new LinkedHashMap<>();
        queues.forEach((queue, defined) -> {
            QueueOptions shown = readyPartitions == 0
                    ? defined.options()
                    : defined.options().with(QueueOption.PARTITIONS, readyPartitions);
            views.put(queue, new QueueView(defined.queueId(), shown, Map.of()));
        });
        return new GroupView(id, name, GroupForm.WORK, shard, views);
    }
}
