package io.sluice.queuegroups.shard.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.shard.stats.StuckItem.Incidents;
import io.sluice.queuegroups.shard.stats.StuckItem.Key;
import io.sluice.queuegroups.shard.stats.StuckItem.Signs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Sixty tenants compete for fifty series. */
final class ShortlistTest {
    private static final QueueStats STATS = new QueueStats(1, 0, 1, 0, 0, 0, 1, 120_000, 0, 0, QueueCounters.NONE);
    private static final Signs BEHIND = new Signs(true, false, 0, false, Incidents.NONE);
    private static final Signs UNATTENDED = new Signs(true, true, 0, false, Incidents.NONE);

    private final Map<Long, Long> leftOut = new HashMap<>();
    private final Set<Key> shown =
            LongStream.range(10, 60).mapToObj(id -> new Key(id, "")).collect(Collectors.toSet());
    private final Shortlist list = new Shortlist(50, shown, leftOut);

    private void add(long tenantId, long queueId, Signs signs) {
        var place = new QueueTraffic.Place(0, () -> "t", "g/q", false, "");
        list.add(new StuckItem(new Key(queueId, ""), tenantId, place, STATS, null, signs, DeferredBacklog.NONE));
    }

    private List<Long> best() {
        return list.best().stream().map(item -> item.key().queueId()).toList();
    }

    @Test
    void urgentQueuesComeBeforeTheLaggingOnesOfAllTenants() {
        LongStream.range(0, 60).forEach(id -> add(id, id, BEHIND));
        add(20, 100, UNATTENDED);
        add(20, 101, new Signs(false, false, 0, false, new Incidents(1, 0, 0)));

        assertThat(best()).hasSize(50).startsWith(100L, 101L);
        assertThat(leftOut).isEmpty();
    }

    @Test
    void urgentQueuesKeepTheirSeriesAndEachOtherTenantIsCounted() {
        LongStream.range(100, 400).forEach(id -> add(59, id, UNATTENDED));
        LongStream.range(0, 60).forEach(id -> add(id, id, UNATTENDED));

        assertThat(best()).hasSize(50).allMatch(id -> shown.contains(new Key(id, "")));
        assertThat(leftOut).hasSize(11).containsEntry(0L, 1L).containsEntry(59L, 300L);
    }

    @Test
    void oneTenantsUnattendedQueuesLeaveSeriesForPausedFullAndDroppingQueuesOfOthers() {
        LongStream.range(10, 60).forEach(id -> add(1, id, UNATTENDED));
        add(2, 100, new Signs(false, false, 0, true, Incidents.NONE));
        add(3, 101, new Signs(false, false, 0, false, new Incidents(0, 1, 0)));
        add(4, 102, new Signs(false, false, 0, false, new Incidents(0, 0, 1)));

        assertThat(best()).hasSize(50).contains(100L, 101L, 102L);
        assertThat(leftOut).containsExactly(Map.entry(1L, 3L));
    }

    @Test
    void aTenantsDroppingQueuesGiveWayToItsUnattendedOneAndAreCounted() {
        LongStream.range(10, 60).forEach(id -> add(1, id, new Signs(false, false, 0, false, new Incidents(0, 1, 0))));
        add(1, 100, UNATTENDED);

        assertThat(best()).hasSize(50).startsWith(100L);
        assertThat(leftOut).containsExactly(Map.entry(1L, 1L));
    }
}
