package io.sluice.tenantmanager.service.reconcile;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.NeededFloors;
import io.sluice.queuegroups.api.NeededFloors.Partition;
import io.sluice.queuegroups.api.PlacedFloors;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.command.SetFloorsCommand;
import io.sluice.queuegroups.api.command.SetFloorsCommand.Item;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Brings the offsets of consumer groups, which a home group stores, to the partitions of its streams with
 * {@code keepUnacked} (ADR 0300). Each partition gets the lowest offset that any consumer group needs there, its
 * {@link GroupFloor}.
 *
 * <p>Any node may run any of the methods at any time, since {@link SetFloorsCommand}s may arrive in any order. Safe for
 * any thread.
 */
public final class GroupFloors {
    private final DataShards shards;
    private final long tenantId;

    /** The home group and its siblings, by partition. Empty if there is nothing to do. */
    private final List<GroupRecord> groups;

    private final List<QueueRecord> streams;

    /** The floors that were read, and the time of the first page. */
    private record Needed(long readMs, Map<Partition, GroupFloor> floors) {}

    private GroupFloors(DataShards shards, long tenantId, List<GroupRecord> groups, Collection<QueueRecord> queues) {
        this.shards = shards;
        this.tenantId = tenantId;
        this.streams = queues.stream()
                .filter(queue -> queue.ready() && keepsUnacked(queue))
                .toList();
        this.groups = streams.isEmpty() ? List.of() : groups;
    }

    /** Covers the streams with {@code keepUnacked} in the home group of the given group. */
    static GroupFloors of(ControlState state, DataShards shards, long groupId) {
        return of(state, shards, groupId, home -> home.queues().values());
    }

    /** Covers only the streams with these names. */
    public static GroupFloors of(ControlState state, DataShards shards, long groupId, Set<String> names) {
        return of(
                state,
                shards,
                groupId,
                home -> names.stream()
                        .flatMap(name -> Stream.ofNullable(home.queues().get(name)))
                        .toList());
    }

    private static GroupFloors of(
            ControlState state,
            DataShards shards,
            long groupId,
            Function<GroupRecord, Collection<QueueRecord>> choice) {
        TenantRecord tenant = state.has(FormatFeature.GROUP_FLOORS) ? state.ownerOf(groupId) : null;
        List<GroupRecord> groups = tenant == null
                ? List.of()
                : tenant.groups().values().stream()
                        .filter(group -> group.id() == groupId)
                        .flatMap(group -> tenant.withSiblings(Partitions.home(group.name())).stream())
                        .toList();
        return new GroupFloors(
                shards,
                tenant == null ? 0 : tenant.id(),
                groups,
                groups.isEmpty() ? List.of() : choice.apply(groups.get(0)));
    }

    static boolean keepsUnacked(QueueRecord queue) {
        return queue.form() == GroupForm.STREAM && queue.options().get(QueueOption.KEEP_UNACKED);
    }

    /** Sets all floors to what the consumer groups need now. It logs nothing for a floor that is right. */
    Future<Void> update() {
        return groups.isEmpty()
                ? Future.succeededFuture()
                : read("").compose(needed -> inEachGroup(group -> update(group, needed)));
    }

    /** Sets the floors of one group's partitions if any of them is about to get the option. */
    Future<Void> prepare(long groupId) {
        return inEachGroup(group -> group.id() != groupId
                ? Future.succeededFuture()
                : placed(group)
                        .compose(rows -> rows.stream().allMatch(PlacedFloors.Row::keepsUnacked)
                                ? Future.succeededFuture()
                                : read("").compose(needed -> update(group, needed))));
    }

    /**
     * Lowers the floors to what one consumer group needs. It also logs those that are low enough, so that an
     * {@link #update} with older offsets cannot raise them.
     */
    public Future<Void> lowerFor(String consumerGroup) {
        if (groups.isEmpty()) {
            return Future.succeededFuture();
        }
        return read(consumerGroup)
                .compose(needed -> inEachGroup(group -> {
                    List<Item> items = new ArrayList<>();
                    partitionsIn(group).forEach((id, partition) -> {
                        GroupFloor floor = needed.floors.get(partition);
                        if (floor != null) {
                            items.add(new Item(id, floor));
                        }
                    });
                    return send(group, items, needed.readMs, /* complete= */ false);
                }));
    }

    private Future<Void> inEachGroup(Function<GroupRecord, Future<Void>> work) {
        return Future.join(groups.stream().map(work).toList()).mapEmpty();
    }

    private Future<Void> update(GroupRecord group, Needed needed) {
        Map<Long, Partition> partitions = partitionsIn(group);
        return placed(group).compose(rows -> {
            List<Item> changed = new ArrayList<>();
            for (PlacedFloors.Row row : rows) {
                GroupFloor floor = needed.floors.getOrDefault(partitions.get(row.queueId()), GroupFloor.NONE);
                if (!floor.equals(row.floor())) {
                    changed.add(new Item(row.queueId(), floor));
                }
            }
            return send(group, changed, needed.readMs, /* complete= */ true);
        });
    }

    /** Returns the partitions that a group has of the streams, by their queue ids. */
    private Map<Long, Partition> partitionsIn(GroupRecord group) {
        int number = Math.max(0, Partitions.numberIn(group.name()));
        Map<Long, Partition> partitions = new HashMap<>();
        for (QueueRecord stream : streams) {
            QueueRecord part = group.queues().get(stream.name());
            if (part != null && part.ready()) {
                partitions.put(part.id(), new Partition(stream.lastingId(tenantId), number));
            }
        }
        return partitions;
    }

    private Future<Needed> read(String onlyId) {
        List<NeededFloors.Topic> topics = streams.stream()
                .map(stream -> new NeededFloors.Topic(stream.lastingId(tenantId), stream.partitions()))
                .toList();
        Map<Partition, GroupFloor> floors = new HashMap<>();
        return readFrom(new NeededFloors.Query(groups.get(0).id(), onlyId, "", topics), floors)
                .map(readMs -> new Needed(readMs, floors));
    }

    /** Adds this page and the later ones to the floors. Completes with the time at which this page was read. */
    private Future<Long> readFrom(NeededFloors.Query query, Map<Partition, GroupFloor> floors) {
        GroupRecord home = groups.get(0);
        return PartitionCalls.withTimeout(home, shards.ask(home.shard(), ShardQuestion.NEEDED_FLOORS, query))
                .compose(page -> {
                    page.rows().forEach(row -> floors.merge(row.partition(), row.floor(), GroupFloor::min));
                    var next = new NeededFloors.Query(query.groupId(), "", page.next(), query.topics());
                    return page.next().isEmpty()
                            ? Future.succeededFuture(page.readMs())
                            : readFrom(next, floors).map(page.readMs());
                });
    }

    private Future<List<PlacedFloors.Row>> placed(GroupRecord group) {
        return PartitionCalls.each(
                        batches(List.copyOf(partitionsIn(group).keySet())),
                        ids -> group,
                        ids -> shards.ask(
                                group.shard(), ShardQuestion.PLACED_FLOORS, new PlacedFloors.Query(group.id(), ids)))
                .map(pages ->
                        pages.stream().flatMap(page -> page.rows().stream()).toList());
    }

    /** A refusal means that the group was deleted, which needs no floors. */
    private Future<Void> send(GroupRecord group, List<Item> items, long readMs, boolean complete) {
        return PartitionCalls.each(
                        batches(items),
                        some -> group,
                        some -> shards.tell(
                                group.shard(),
                                new SetFloorsCommand(readMs, complete, some).forGroup(tenantId, group.id())))
                .mapEmpty();
    }

    private static <T> List<List<T>> batches(List<T> all) {
        List<List<T>> batches = new ArrayList<>();
        for (int from = 0; from < all.size(); from += SetFloorsCommand.MAX_ITEMS) {
            batches.add(List.copyOf(all.subList(from, Math.min(all.size(), from + SetFloorsCommand.MAX_ITEMS))));
        }
        return batches;
    }
}
