package io.sluice.app.offline;

import io.sluice.app.cluster.Membership;
import io.sluice.archive.ArchiveReader;
import io.sluice.archive.Item;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogSeed;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.ShardSeed;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RestoreCountersCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand;
import io.sluice.queuegroups.api.command.RestoreProducerCommand;
import io.sluice.tenantmanager.ControlSeed;
import io.sluice.tenantmanager.api.ClusterMap;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes an archive of tenants as the logs of a new node or cluster, while no node runs. <em>Confined to:</em> one
 * thread, used once.
 */
final class ArchiveImport implements Closeable {
    private final Target target;
    private final List<LogSeed> logs = new ArrayList<>();
    private final List<ShardSeed> shards = new ArrayList<>();
    private final Map<String, ControlSeed.Ids> tenants = new HashMap<>();
    private Item.@Nullable Content content;
    private long messageCount;

    /** The cluster that is made. @param folders the data folder of each node, by its id */
    record Target(SortedMap<String, Path> folders, int shardCount, int replicaCount, int segmentBytes) {
        List<String> nodes() {
            return List.copyOf(folders.keySet());
        }
    }

    ArchiveImport(Target target) {
        this.target = target;
    }

    /**
     * @param progress told the number of messages so far
     * @return what was imported, for people
     */
    String run(ArchiveReader archive, long nowMs, LongConsumer progress) throws IOException {
        long timeMs = Math.max(nowMs, archive.timeMs());
        LogMembers controlMembers = new Membership("", target.nodes()).controlMembers();
        ControlSeed control = new ControlSeed(log(ClusterMap.CONTROL, controlMembers), timeMs, target.shardCount());
        ClusterMap map = ClusterMap.EMPTY.formed(target.nodes(), target.shardCount(), target.replicaCount());
        for (List<String> holders : map.replicas()) {
            shards.add(new ShardSeed(log(ClusterMap.log(shards.size()), new LogMembers(holders, List.of())), timeMs));
        }
        for (Item item = archive.next(); item != null; item = archive.next()) {
            add(item, control);
            progress.accept(messageCount);
        }
        for (ShardSeed shard : shards) {
            shard.finish();
        }
        String summary = counted(tenants.size(), "tenant") + " with " + counted(messageCount, "message");
        control.finish(target.nodes(), target.replicaCount(), summary);
        return summary;
    }

    private static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private LogSeed log(String name, LogMembers members) throws IOException {
        List<Path> folders = target.folders().entrySet().stream()
                .filter(node -> members.voters().contains(node.getKey())
                        || members.learners().contains(node.getKey()))
                .map(node -> node.getValue().resolve(name))
                .toList();
        LogSeed log = LogNodes.seed(folders, members, target.segmentBytes());
        logs.add(log);
        return log;
    }

    private void add(Item item, ControlSeed control) throws IOException {
        if (item instanceof Item.Messages messages) {
            restore(messages);
        } else if (item instanceof Item.Content next) {
            content = next;
            long queueId = queueId(next);
            send(
                    next.tenant(),
                    next.group(),
                    new RestoreCountersCommand(
                            queueId, next.expired(), next.overflowed(), next.discarded(), next.deadLettered()));
        } else if (item instanceof Item.Producer producer) {
            restore(producer);
        } else if (item instanceof Item.Tenant tenant) {
            define(tenant, control.add(tenant));
        } else if (item instanceof Item.Audit audit) {
            control.add(audit);
        } else {
            control.add((Item.Plan) item);
        }
    }

    private void define(Item.Tenant tenant, ControlSeed.Ids ids) throws IOException {
        tenants.put(tenant.name(), ids);
        long index = ids.controlIndex();
        for (Item.Group group : tenant.groups()) {
            GroupForm form = GroupForm.ofLabel(group.form());
            send(tenant.name(), group.name(), new DefineGroupCommand(index, form, tenant.name(), group.name()));
            Map<String, Long> queueIds = group(tenant.name(), group.name()).queues();
            for (Item.Queue queue : group.queues()) {
                QueueOptions options = QueueOptions.DEFAULT.with(queue.options());
                long id = known(queueIds, "queue", queue.name());
                long deadLetterId = queueIds.getOrDefault(options.get(QueueOption.DEAD_LETTER_QUEUE), 0L);
                send(
                        tenant.name(),
                        group.name(),
                        new DefineQueueCommand(index, id, deadLetterId, queue.name(), options));
            }
        }
    }

    private void restore(Item.Producer producer) throws IOException {
        List<RestoreProducerCommand.Rejected> rejected = producer.rejected().stream()
                .map(range -> new RestoreProducerCommand.Rejected(
                        range.first(), range.last(), ErrorCode.ofWire(range.code())))
                .toList();
        send(
                producer.tenant(),
                producer.group(),
                new RestoreProducerCommand(
                        producer.name(),
                        producer.key(),
                        producer.epoch(),
                        producer.lastSequence(),
                        producer.outcomeFloor(),
                        rejected));
    }

    private void restore(Item.Messages messages) throws IOException {
        Item.Content of = content;
        if (of == null) {
            throw new IOException("the archive has messages before it names their queue");
        }
        Item.DeadLetter dead = messages.deadLetter();
        RestoreMessagesCommand.Source source = dead == null
                ? null
                : new RestoreMessagesCommand.Source(
                        DeadLetterReason.ofWire(dead.reason()),
                        group(of.tenant(), of.group()).queues().getOrDefault(dead.queue(), 0L),
                        dead.deliveries(),
                        dead.failures(),
                        dead.atMs());
        send(
                of.tenant(),
                of.group(),
                new RestoreMessagesCommand(
                        queueId(of),
                        RestoreMessagesCommand.State.valueOf(messages.state().name()),
                        messages.publishedMs(),
                        messages.expiryMs(),
                        messages.notBeforeMs(),
                        messages.deliveries(),
                        messages.failures(),
                        source,
                        messages.count(),
                        messages.bytes()));
        messageCount += messages.count();
    }

    private void send(String tenant, String group, Payload command) throws IOException {
        ControlSeed.GroupIds ids = group(tenant, group);
        shards.get(ids.shard())
                .add(command.forGroup(known(tenants, "tenant", tenant).tenantId(), ids.groupId()));
    }

    private long queueId(Item.Content of) throws IOException {
        return known(group(of.tenant(), of.group()).queues(), "queue", of.queue());
    }

    private ControlSeed.GroupIds group(String tenant, String group) throws IOException {
        return known(known(tenants, "tenant", tenant).groups(), "queue group", group);
    }

    private static <T> T known(Map<String, T> defined, String kind, String name) throws IOException {
        T found = defined.get(name);
        if (found == null) {
            throw new IOException("the archive uses " + kind + " '" + name + "' before it defines it");
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        for (LogSeed log : logs) {
            log.close();
        }
    }
}
