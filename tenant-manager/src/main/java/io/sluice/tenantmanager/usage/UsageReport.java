package io.sluice.tenantmanager.usage;

import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.TenantView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One page of a usage report. {@link UsageRecords} adds the {@link UsageRow}s of one hour after another, and this class
 * sums them into <em>records</em>: one for each period and tenant, or each period and queue, as the {@link UsageQuery}
 * requests. <i>Confined to:</i> one thread at a time.
 */
public final class UsageReport {
    /** Once a report has this many records, its page ends before the next period. */
    public static final int PAGE_RECORDS = 20_000;

    /** Limits the heap of a report in which a single period has more records than a page. */
    public static final int MAX_RECORDS = 100_000;

    private final UsageQuery query;
    private final Directory directory;
    private final Map<Subject, long[]> sums = new HashMap<>();
    private final Map<Long, String> names = new HashMap<>();
    private long nextHour;

    private record Subject(long hour, long tenantId, String queue) {}

    /**
     * One record of the report.
     *
     * @param hour the first hour of its period, counted from the Unix epoch
     * @param queue empty unless the report is by queue
     * @param values by {@link UsageStatistic#ordinal()}
     */
    public record Sum(long hour, String tenant, long tenantId, String queue, long[] values) {}

    UsageReport(UsageQuery query, Directory directory) {
        this.query = query;
        this.directory = directory;
    }

    /**
     * Adds the rows of one hour; hours must come in order. Returns false, and adds nothing, if the page is full.
     *
     * @param isOver whether the hour has ended, so that its stored bytes count as byte-hours
     */
    boolean add(long hour, Collection<UsageRow> rows, boolean isOver) {
        long start = query.startOf(hour);
        if (isTooLarge() || start == hour && sums.size() >= PAGE_RECORDS) {
            nextHour = hour;
            return false;
        }
        Map<Subject, UsageRow> ofHour = new HashMap<>();
        for (UsageRow row : rows) {
            String name = name(row);
            if (query.tenant().isEmpty() || query.tenant().equals(name)) {
                Subject subject = new Subject(start, row.id().tenantId(), query.byQueue() ? row.queue() : "");
                ofHour.merge(subject, row, UsageRow::plus);
            }
        }
        ofHour.forEach((subject, row) -> {
            long[] sum = sums.computeIfAbsent(subject, first -> new long[UsageStatistic.ALL.size()]);
            Arrays.setAll(sum, i -> UsageStatistic.ALL.get(i).overTime(sum[i], row.values()[i]));
            sum[UsageStatistic.STORED_BYTE_HOURS.ordinal()] += isOver ? row.get(UsageStatistic.STORED_BYTES) : 0;
        });
        return true;
    }

    /** Returns the tenant's current name, which may differ from the recorded one after an undelete. */
    private String name(UsageRow row) {
        return names.computeIfAbsent(row.id().tenantId(), id -> {
            TenantView tenant = directory.tenant(id);
            return tenant == null ? row.tenant() : tenant.name();
        });
    }

    /** Returns whether the report exceeded its limit. Its records are then incomplete, and must not be shown. */
    public boolean isTooLarge() {
        return sums.size() > MAX_RECORDS;
    }

    /** The hour with which the next page begins; 0 if this is the last one. */
    public long nextHour() {
        return nextHour;
    }

    /** Returns the records, sorted by time, tenant and queue. */
    public List<Sum> records() {
        List<Sum> records = new ArrayList<>();
        sums.forEach((of, values) ->
                records.add(new Sum(of.hour, names.getOrDefault(of.tenantId, ""), of.tenantId, of.queue, values)));
        records.sort(Comparator.comparingLong(Sum::hour)
                .thenComparing(Sum::tenant)
                .thenComparingLong(Sum::tenantId)
                .thenComparing(Sum::queue));
        return records;
    }
}
