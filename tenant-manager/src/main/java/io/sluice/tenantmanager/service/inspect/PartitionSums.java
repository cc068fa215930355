package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.RedriveState;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.SubscriptionStats;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Combines the statistics of a queue's partitions into those of the whole queue. A consumer of the whole queue appears
 * in each partition, so the number of consumers is the maximum and not the sum. Offsets, and the backlogs by priority
 * or fairness key, are left out, since they have no meaning outside their partition. It has no side effects.
 */
public final class PartitionSums {
    private PartitionSums() {}

    /** @param partitions at least one */
    public static Report of(List<Report> partitions) {
        return partitions.stream().reduce(PartitionSums::plus).orElseThrow();
    }

    private static Report plus(Report one, Report other) {
        return new Report(
                plus(one.details(), other.details()),
                one.in() + other.in(),
                one.out() + other.out(),
                one.stopped() || other.stopped());
    }

    private static QueueDetails plus(QueueDetails one, QueueDetails other) {
        SortedMap<String, Long> stats = new TreeMap<>(one.figures());
        other.figures()
                .forEach((name, figure) ->
                        stats.merge(name, figure, name.equals(QueueDetails.OLDEST_WAITING_MS) ? Math::max : Long::sum));
        stats.remove("firstOffset");
        stats.remove("stableOffset");
        stats.remove("nextOffset");
        return new QueueDetails(
                plus(one.stats(), other.stats()), List.of(), plus(one.redrive(), other.redrive()), stats);
    }

    private static QueueStats plus(QueueStats one, QueueStats other) {
        return new QueueStats(
                one.accepted() + other.accepted(),
                one.left() + other.left(),
                one.ready() + other.ready(),
                one.delayed() + other.delayed(),
                one.unacked() + other.unacked(),
                Math.max(one.consumers(), other.consumers()),
                one.bytes() + other.bytes(),
                Math.max(one.oldestAgeMs(), other.oldestAgeMs()),
                one.failing() + other.failing(),
                one.blockedKeys() + other.blockedKeys(),
                plus(one.counters(), other.counters()));
    }

    private static QueueCounters plus(QueueCounters one, QueueCounters other) {
        return new QueueCounters(
                one.expired() + other.expired(),
                one.overflowed() + other.overflowed(),
                one.purged() + other.purged(),
                one.discarded() + other.discarded(),
                one.unrouted() + other.unrouted(),
                one.deadLettered() + other.deadLettered(),
                one.deadLettersRefused() + other.deadLettersRefused());
    }

    /** Combines the redrive statuses of two partitions. A partition that had nothing to send does not count. */
    private static @Nullable RedriveStatus plus(@Nullable RedriveStatus one, @Nullable RedriveStatus other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        if (one.wanted() == 0 || other.wanted() == 0) {
            return other.wanted() == 0 ? one : other;
        }
        return new RedriveStatus(
                one.to(),
                one.perSecond() + other.perSecond(),
                Math.min(one.startedMs(), other.startedMs()),
                one.moved() + other.moved(),
                one.wanted() + other.wanted(),
                other.running() || one.state() == RedriveState.ENDED ? other.state() : one.state());
    }

    /** Combines a subscription's statistics from two partitions. The sum has a mode only if both have that mode. */
    public static SubscriptionStats plus(SubscriptionStats one, SubscriptionStats other) {
        return new SubscriptionStats(
                one.name(),
                one.filter(),
                one.durable(),
                one.paused() || other.paused(),
                Math.max(one.consumers(), other.consumers()),
                one.lag() + other.lag(),
                one.lagBytes() + other.lagBytes(),
                Math.max(one.oldestAgeMs(), other.oldestAgeMs()),
                one.unacked() + other.unacked(),
                one.missed() + other.missed(),
                0,
                one.where(),
                one.out() + other.out(),
                one.mode() == other.mode() ? one.mode() : SubscriptionMode.DEFAULT);
    }
}
