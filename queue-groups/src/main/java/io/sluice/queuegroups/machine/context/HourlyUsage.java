package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.ForgetUsageCommand;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts the published, delivered and acked messages of each queue by the hour, for usage records. A <em>row</em> has
 * the counts of one queue in one hour. The rows are read in {@linkplain #page pages}, and remain until the control
 * shard has recorded them (ADR 0112). Nothing is counted before format version 3.
 *
 * <p><em>Invariants:</em> the counts belong to the shard, so they stay when a queue is deleted or its group moves. The
 * temporary queues of a group share one row, since clients can create any number of them.
 */
public final class HourlyUsage {
    /** The maximum number of hours, groups and queues that one call of {@link #page} visits. */
    public static final int PAGE_VISITS = 1_000;

    private final StateMap<HourCounts> hours = new StateMap<>();
    private LongFunction<String> groupNames = Long::toString;
    /**
     * A cache of the rows, by id, that were looked up since the last snapshot capture began. Each running capture has
     * therefore encoded them, and they may change without another lookup. Not replicated state.
     */
    private final Long2ObjectLinkedOpenHashMap<CachedRow> cachedRows = new Long2ObjectLinkedOpenHashMap<>();

    /** A cached row: the counts of one queue in one hour. */
    private record CachedRow(HourCounts hour, long groupId, QueueCounts queue) {}

    /** The counts of all groups in one hour. */
    private static final class HourCounts {
        final long hour;
        final StateMap<GroupCounts> groups = new StateMap<>();
        /** The sum of all messages counted. It reveals whether the hour has changed since the control shard read it. */
        long eventCount;

        HourCounts(long hour) {
            this.hour = hour;
        }
    }

    /** The counts of one group's queues in one hour. */
    private record GroupCounts(long groupId, long tenantId, String name, StateMap<QueueCounts> queues) {}

    /** The counts of one queue in one hour. */
    private static final class QueueCounts {
        final long queueId;
        final String name;
        long published;
        long publishedBytes;
        long delivered;
        long deliveredBytes;
        long acked;

        QueueCounts(long queueId, String name) {
            this.queueId = queueId;
            this.name = name;
        }

        UsagePage.Row row(long hour, GroupCounts group) {
            var counts = new UsagePage.Counts(published, publishedBytes, delivered, deliveredBytes, acked);
            return new UsagePage.Row(
                    hour, group.tenantId, queueId, group.name + "/" + name, counts, /* storedBytes= */ 0);
        }

        void write(StateWriter out) {
            out.varint(queueId);
            out.string(name);
            out.varint(published);
            out.varint(publishedBytes);
            out.varint(delivered);
            out.varint(deliveredBytes);
            out.varint(acked);
        }

        static QueueCounts read(StateReader in) {
            QueueCounts queue = new QueueCounts(in.varint(), in.string());
            queue.published = in.varint();
            queue.publishedBytes = in.varint();
            queue.delivered = in.varint();
            queue.deliveredBytes = in.varint();
            queue.acked = in.varint();
            return queue;
        }
    }

    /**
     * Sets the function that names a group when its first row of an hour is created.
     *
     * @param names returns {@code tenant/group} for the id of a group
     */
    public void nameGroupsBy(LongFunction<String> names) {
        groupNames = names;
    }

    /** Returns the id of the row in which a queue is counted. */
    public static long idOf(long groupId, QueueDefinition queue) {
        return LocalQueueIds.isLocal(queue.queueId()) ? UsagePage.temporaryQueuesRowId(groupId) : queue.queueId();
    }

    /** Returns the name of the row in which a queue is counted. */
    public static String nameOf(QueueDefinition queue) {
        return LocalQueueIds.isLocal(queue.queueId()) ? "(local)" : queue.name();
    }

    public void countPublished(GroupContext group, QueueDefinition queue, int count, long bytes) {
        QueueCounts counts = countEventsAndGetRow(group, queue, count);
        if (counts != null) {
            counts.published += count;
            counts.publishedBytes += bytes;
        }
    }

    public void countDelivered(GroupContext group, QueueDefinition queue, Run run) {
        countDelivered(group, queue, run.count(), run.bytes());
    }

    public void countDelivered(GroupContext group, QueueDefinition queue, long count, long bytes) {
        QueueCounts counts = countEventsAndGetRow(group, queue, count);
        if (counts != null) {
            counts.delivered += count;
            counts.deliveredBytes += bytes;
        }
    }

    public void countAcked(GroupContext group, QueueDefinition queue, long count) {
        QueueCounts counts = countEventsAndGetRow(group, queue, count);
        if (counts != null) {
            counts.acked += count;
        }
    }

    /**
     * Adds to the event count of the present hour, and returns the queue's row for that hour, which is created if
     * necessary. Returns null and changes nothing if the count is 0, or before {@link FormatFeature#USAGE_RECORDS}.
     */
    private @Nullable QueueCounts countEventsAndGetRow(
            GroupContext context, QueueDefinition definition, long eventCount) {
        if (eventCount == 0 || !context.shard().has(FormatFeature.USAGE_RECORDS)) {
            return null;
        }
        long now = context.nowMs() / UsagePage.HOUR_MS;
        long id = idOf(context.groupId(), definition);
        CachedRow row = cachedRows.get(id);
        if (row == null || row.hour.hour != now || row.groupId != context.groupId()) {
            row = getOrCreateRow(now, context, definition);
            cachedRows.put(id, row);
        }
        row.hour.eventCount += eventCount;
        return row.queue;
    }

    private CachedRow getOrCreateRow(long now, GroupContext context, QueueDefinition definition) {
        HourCounts hour = hours.find(now);
        if (hour == null) {
            hour = new HourCounts(now);
            hours.put(now, hour);
        }
        long groupId = context.groupId();
        GroupCounts group = hour.groups.find(groupId);
        if (group == null) {
            group = new GroupCounts(groupId, context.tenantId(), groupNames.apply(groupId), new StateMap<>());
            hour.groups.put(groupId, group);
        }
        long queueId = idOf(groupId, definition);
        QueueCounts queue = group.queues.find(queueId);
        if (queue == null) {
            queue = new QueueCounts(queueId, nameOf(definition));
            group.queues.put(queueId, queue);
        }
        return new CachedRow(hour, groupId, queue);
    }

    /**
     * Removes an hour that the control shard has recorded, unless its counts have changed since. An hour that is not
     * over always stays, since its counts would begin again at 0.
     */
    public void removeRecordedHour(ForgetUsageCommand command, long nowMs) {
        HourCounts hour = hours.find(command.hour());
        if (hour != null && hour.eventCount == command.eventCount() && hour.hour < nowMs / UsagePage.HOUR_MS) {
            hours.remove(hour.hour);
            cachedRows.clear();
        }
    }

    /**
     * Returns the next rows after the query's hour, group and queue, in that order, for the tenants that the query
     * includes and the hours before its end. A page ends after {@link #PAGE_VISITS} visits, so it may be empty although
     * more rows follow.
     *
     * @param source copied to {@link UsagePage#source}
     */
    public UsagePage page(long source, UsagePage.Query query) {
        List<UsagePage.Row> rows = new ArrayList<>();
        UsagePage.Query at = query;
        for (int visits = 0; visits < PAGE_VISITS; visits++) {
            HourCounts hour = hours.after(at.hour() - 1);
            if (hour == null || hour.hour >= query.endHour()) {
                return new UsagePage(source, rows, false, at);
            }
            at = hour.hour == at.hour() ? visit(hour, at, rows) : at.after(hour.hour, 0, 0);
        }
        return new UsagePage(source, rows, true, at);
    }

    /**
     * Adds the next row of the present group, or else moves on to the next group or hour. Returns where to continue.
     */
    private static UsagePage.Query visit(HourCounts hour, UsagePage.Query at, List<UsagePage.Row> rows) {
        GroupCounts group = hour.groups.find(at.groupId());
        QueueCounts queue =
                group != null && at.includesTenant(group.tenantId) ? group.queues.after(at.queueId()) : null;
        if (group != null && queue != null) {
            rows.add(queue.row(hour.hour, group));
            return at.after(hour.hour, group.groupId, queue.queueId);
        }
        GroupCounts next = hour.groups.after(at.groupId());
        return next == null ? at.after(hour.hour + 1, 0, 0) : at.after(hour.hour, next.groupId, 0);
    }

    /** Writes the counts, and clears the cache of rows, so that the capture sees each row before it next changes. */
    public void write(StateWriter out) {
        cachedRows.clear();
        if (out.has(FormatFeature.USAGE_RECORDS)) {
            hours.write(out, (hour, to) -> {
                to.varint(hour.hour);
                to.varint(hour.eventCount);
                hour.groups.write(to, HourlyUsage::writeGroup);
            });
        }
    }

    private static void writeGroup(GroupCounts group, StateWriter out) {
        out.varint(group.groupId);
        out.varint(group.tenantId);
        out.string(group.name);
        group.queues.write(out, QueueCounts::write);
    }

    public void read(StateReader in) {
        for (int left = in.has(FormatFeature.USAGE_RECORDS) ? in.count() : 0; left > 0; left--) {
            HourCounts hour = new HourCounts(in.varint());
            hour.eventCount = in.varint();
            for (int groups = in.count(); groups > 0; groups--) {
                GroupCounts group = readGroup(in);
                hour.groups.put(group.groupId, group);
            }
            hours.put(hour.hour, hour);
        }
    }

    private static GroupCounts readGroup(StateReader in) {
        GroupCounts group = new GroupCounts(in.varint(), in.varint(), in.string(), new StateMap<>());
        for (int left = in.count(); left > 0; left--) {
            QueueCounts queue = QueueCounts.read(in);
            group.queues.put(queue.queueId, queue);
        }
        return group;
    }
}
