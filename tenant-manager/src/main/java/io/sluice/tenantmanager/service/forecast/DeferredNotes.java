package io.sluice.tenantmanager.service.forecast;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds a note on <em>deferred</em> messages to the forecast of a purge or deletion. These are scheduled for a later
 * time, or prepared and waiting for a commit. A queue's depth does not include them, so the count of dropped messages
 * would otherwise be surprising. Safe for any thread.
 */
record DeferredNotes(ControlState state, DataShards shards) {
    private static final int QUEUES_PER_QUERY = 100;

    private record Counts(long scheduled, long prepared, long schedules) {
        Counts plus(Collection<Report> reports) {
            return new Counts(
                    scheduled + sum(reports, QueueDetails.SCHEDULED),
                    prepared + sum(reports, QueueDetails.PREPARED),
                    schedules + sum(reports, QueueDetails.SCHEDULES));
        }

        private static long sum(Collection<Report> reports, String figure) {
            return reports.stream()
                    .mapToLong(each -> each.details().figures().getOrDefault(figure, 0L))
                    .sum();
        }
    }

    Stream<ConsequenceQuery> about(ControlCommand command, TenantRecord tenant) {
        if (!state.has(FormatFeature.DEFERRED_MESSAGES)) {
            return Stream.empty();
        } else if (command instanceof SoftDeleteCommand.RetireItem retire) {
            return about(retire.forGood(), tenant);
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return about(tenant.group(delete.group()), "", DeferredNotes::ofDeletion);
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return about(tenant.group(delete.group()), delete.queue(), DeferredNotes::ofDeletion);
        } else if (command instanceof ControlCommand.PurgeQueue purge
                && Partitions.numberIn(purge.group()) == Partitions.ALL) {
            return about(tenant.group(purge.group()), purge.queue(), DeferredNotes::ofPurge);
        }
        return Stream.empty();
    }

    /** @param queue empty for all queues of the group */
    private Stream<ConsequenceQuery> about(
            @Nullable GroupRecord group, String queue, Function<Counts, Stream<String>> texts) {
        if (group == null) {
            return Stream.empty();
        }
        String subject = group.name() + (queue.isEmpty() ? "" : "/" + queue);
        List<QueueId> ids = group.queues().values().stream()
                .filter(each -> queue.isEmpty() || each.name().equals(queue))
                .map(each -> new QueueId(group.id(), each.id()))
                .toList();
        return Stream.of(new ConsequenceQuery(
                group,
                ConsequenceQuery.IfUnavailable.PASS,
                () -> count(group, ids)
                        .map(counts -> texts.apply(counts)
                                .map(text -> Consequence.note(subject + ": " + text))
                                .toList())
                        // A failure here must not cancel the other queries to this shard.
                        .otherwise(List.of())));
    }

    private Future<Counts> count(GroupRecord group, List<QueueId> ids) {
        Future<Counts> all = Future.succeededFuture(new Counts(0, 0, 0));
        for (int from = 0; from < ids.size(); from += QUEUES_PER_QUERY) {
            List<QueueId> some = ids.subList(from, Math.min(ids.size(), from + QUEUES_PER_QUERY));
            all = all.compose(earlier -> Surveys.withTimeout(shards.stats(group.shard(), some))
                    .map(reports -> earlier.plus(reports.values())));
        }
        return all;
    }

    private static Stream<String> ofDeletion(Counts counts) {
        return Stream.of(
                        unlessNone("the deletion includes ", counts.scheduled, "scheduled message"),
                        unlessNone("the deletion includes ", counts.prepared, "prepared message"),
                        unlessNone("the deletion includes ", counts.schedules, "repeating schedule"))
                .flatMap(Function.identity());
    }

    private static Stream<String> ofPurge(Counts counts) {
        return Stream.of(
                        unlessNone("the purge includes ", counts.scheduled, "scheduled message"),
                        unlessNone("the purge leaves ", counts.prepared, "prepared message"),
                        unlessNone("the purge leaves ", counts.schedules, "repeating schedule"))
                .flatMap(Function.identity());
    }

    private static Stream<String> unlessNone(String lead, long count, String noun) {
        return count == 0 ? Stream.empty() : Stream.of(lead + Consequence.plural(count, noun));
    }
}
