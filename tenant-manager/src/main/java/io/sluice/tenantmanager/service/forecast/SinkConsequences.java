package io.sluice.tenantmanager.service.forecast;

import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Forecasts which running connectors a new definition would stop. A sink, which copies a queue into another system,
 * stops if that queue gets partitions or another queue type. Sinks and sources also stop if that happens to the state
 * queue in which they store their positions.
 *
 * <p>A connector is an ordinary client, so it is recognized by its subscriptions. It consumes its checkpoint
 * {@code NAME.TOKEN} from a state queue of the group, and a sink reads through the subscription {@code NAME}. Safe for
 * any thread.
 */
record SinkConsequences(DataShards shards) {
    private static final Pattern CHECKPOINT = Pattern.compile("([a-z0-9-]{1,40})\\.[0-9a-f]{12,16}");
    private static final int PAGE_SIZE = 1_000;
    private static final int MAX_NAMED = 5;

    List<ConsequenceQuery> about(TenantRecord before, TenantRecord after) {
        List<ConsequenceQuery> queries = new ArrayList<>();
        for (GroupRecord group : before.homeGroups().values()) {
            List<QueueRecord> positions = group.queues().values().stream()
                    .filter(queue -> queue.ready() && queue.form() == GroupForm.STATE && queue.partitions() == 1)
                    .toList();
            List<QueueRecord> stopping = positions.isEmpty() ? List.of() : stopping(group, after);
            if (!stopping.isEmpty()) {
                queries.add(new ConsequenceQuery(
                        group,
                        ConsequenceQuery.IfUnavailable.PASS,
                        () -> Surveys.withTimeout(stopped(group, positions, stopping))));
            }
        }
        return queries;
    }

    /** Returns the new records of the unpartitioned queues that get partitions or another queue type. */
    private static List<QueueRecord> stopping(GroupRecord group, TenantRecord after) {
        return after.groups().getOrDefault(group.name(), group).queues().values().stream()
                .filter(next -> {
                    QueueRecord queue = group.queues().get(next.name());
                    return queue != null
                            && queue.ready()
                            && queue.partitions() == 1
                            && (next.partitions() > 1 || next.form() != queue.form());
                })
                .toList();
    }

    private Future<List<Consequence>> stopped(GroupRecord group, List<QueueRecord> positions, List<QueueRecord> next) {
        Set<String> running = new TreeSet<>();
        List<Consequence> found = new ArrayList<>();
        Future<?> asked = Future.succeededFuture();
        for (QueueRecord queue : positions) {
            boolean changes = next.stream().anyMatch(each -> each.name().equals(queue.name()));
            asked = asked.compose(any -> runningWith(group, queue)).map(names -> {
                if (changes && !names.isEmpty()) {
                    found.add(Consequence.risk(group.name() + "/" + queue.name()
                            + ": stops the running sinks or sources that keep their positions there (" + some(names)
                            + "); keep it a state queue"));
                }
                return running.addAll(names);
            });
        }
        for (QueueRecord queue : next) {
            asked = asked.compose(any -> running.isEmpty()
                    ? Future.succeededFuture(false)
                    : ofQueue(group, queue, running).map(found::addAll));
        }
        return asked.map(found);
    }

    private static String some(Set<String> names) {
        return String.join(", ", names.stream().limit(MAX_NAMED).toList());
    }

    private Future<Set<String>> runningWith(GroupRecord group, QueueRecord positions) {
        Set<String> names = new TreeSet<>();
        return eachInUse(group, positions, "", subscription -> {
                    Matcher id = CHECKPOINT.matcher(subscription.name());
                    if (id.matches() && subscription.filter().equals(subscription.name())) {
                        names.add(id.group(1));
                    }
                })
                .map(names);
    }

    private Future<Void> eachInUse(
            GroupRecord group, QueueRecord queue, String after, Consumer<SubscriptionStats> visitor) {
        return shards.subscriptions(group.shard(), group.id(), queue.id(), after, PAGE_SIZE)
                .compose(page -> {
                    page.stream().filter(each -> each.consumers() > 0).forEach(visitor);
                    return page.size() < PAGE_SIZE
                            ? Future.succeededFuture()
                            : eachInUse(group, queue, page.get(PAGE_SIZE - 1).name(), visitor);
                });
    }

    /**
     * Returns the sinks that the change of this queue stops. The consumer of a work queue has no name, so any sole
     * consumer may be a sink.
     */
    private Future<List<Consequence>> ofQueue(GroupRecord group, QueueRecord next, Set<String> running) {
        String subject = group.name() + "/" + next.name() + ": ";
        String why = next.partitions() > 1
                ? ", since a sink cannot read partitions; give it a queue of its own first"
                : "; stop it first, and start it with form '" + next.form() + "'";
        List<Consequence> found = new ArrayList<>();
        if (group.queues().getOrDefault(next.name(), next).form() != GroupForm.WORK) {
            return eachInUse(group, next, "", subscription -> {
                        if (running.contains(subscription.name())) {
                            found.add(Consequence.risk(
                                    subject + "stops the running sink '" + subscription.name() + "'" + why));
                        }
                    })
                    .map(found);
        }
        String names = some(running);
        return shards.stats(group.shard(), group.id(), next.id())
                .map(report -> report.details().stats().consumers() != 1
                        ? List.of()
                        : List.of(Consequence.risk(subject
                                + "stops its consumer if that is a sink (running connectors: " + names + ")" + why)));
    }
}
