package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs <em>surveys</em>: read-only queries that ask a data shard how many messages the queues of a group have, and how
 * many a proposed change would drop. Dry runs and the checks before a change rely on them.
 *
 * <p>This class joins the pages of a {@link QueueSurvey}, and includes the messages that are still on their way to the
 * queues ({@link OutboxedMessages}). Until the cluster has format version 4, it estimates the result from the queues'
 * statistics, and overstates a loss when in doubt. Safe for any thread.
 */
public record Surveys(ControlState state, DataShards shards) {
    /** The result of a count that the shard cannot provide. */
    public static final long UNCOUNTED = -1;

    private static final int QUEUES_PER_QUERY = 100;
    private static final long PAGE_WAIT_MS = 3_000;

    /** Returns whether the shards can count a change's losses. Otherwise the results are estimates. */
    public boolean isExact() {
        return state.has(FormatFeature.KEPT_QUEUES);
    }

    /** Counts the messages that are on their way to the group's queues. */
    public Future<OutboxedMessages> inbound(GroupRecord group) {
        return OutboxedMessages.at(group, state, shards);
    }

    /** Surveys all queues of the group, including temporary and hidden ones. */
    public Future<QueueSurvey> all(GroupRecord group) {
        return isExact()
                ? pages(group, List.of(), new byte[0], /* sessionStateId= */ 0)
                : some(
                                group,
                                group.queues().values().stream()
                                        .map(queue -> QueueSurvey.Proposed.unchanged(queue.id()))
                                        .toList())
                        .compose(defined -> locals(group, "", any -> true).map(locals -> join(defined, locals)));
    }

    /**
     * Surveys a subscription, and returns one result for each partition.
     *
     * @param deletionId see {@link SubscriptionSurvey.Query}
     */
    public Future<List<SubscriptionSurvey>> subscription(List<QueuePart> parts, String name, long deletionId) {
        return PartitionCalls.each(
                parts,
                part -> withTimeout(shards.ask(
                        part.group().shard(),
                        ShardQuestion.SUBSCRIPTION_SURVEY,
                        new SubscriptionSurvey.Query(
                                part.group().id(), part.queue().id(), name, deletionId))));
    }

    /** Surveys one queue. The result has no row if the shard does not have the queue. */
    public Future<QueueSurvey> one(GroupRecord group, long queueId) {
        return some(group, List.of(QueueSurvey.Proposed.unchanged(queueId)));
    }

    /**
     * Surveys these queues with their proposed options.
     *
     * @param queues either only defined queues, or only temporary ones
     */
    public Future<QueueSurvey> some(GroupRecord group, List<QueueSurvey.Proposed> queues) {
        if (!isExact() && queues.stream().anyMatch(queue -> LocalQueueIds.isLocal(queue.queueId()))) {
            return locals(
                    group,
                    "",
                    queues.stream().map(QueueSurvey.Proposed::queueId).collect(Collectors.toSet())::contains);
        }
        GroupRecord home = homeOf(group);
        return home != null && queues.stream().anyMatch(QueueSurvey.Proposed::changes)
                ? HomePolicies.read(shards, home, policies -> byPolicy(group, queues, policies))
                        .compose(sorted -> under(group, sorted))
                : inParts(group, queues, new byte[0]);
    }

    /**
     * Returns the home group, which stores the policies, if this is a sibling group with further partitions of its
     * queues. Returns null for other groups, and while the cluster's format version gives partitions no policies.
     */
    private @Nullable GroupRecord homeOf(GroupRecord group) {
        TenantRecord tenant =
                group.isSibling() && state.has(FormatFeature.PARTITION_POLICIES) ? state.ownerOf(group.id()) : null;
        return tenant == null ? null : tenant.groups().get(Partitions.home(group.name()));
    }

    /**
     * Groups the queues by the policy that they would get. The query must name that policy, because a sibling group
     * stores only the policies that its queues have now.
     */
    private static Map<RoutingChange, List<QueueSurvey.Proposed>> byPolicy(
            GroupRecord sibling, List<QueueSurvey.Proposed> queues, HomePolicies policies) {
        Map<Long, QueueSurvey.Proposed> wanted =
                queues.stream().collect(Collectors.toMap(QueueSurvey.Proposed::queueId, each -> each));
        Map<RoutingChange, List<QueueSurvey.Proposed>> sorted = new LinkedHashMap<>();
        for (QueueRecord queue : sibling.queues().values()) {
            QueueSurvey.Proposed proposed = wanted.get(queue.id());
            if (proposed != null) {
                PolicySpec policy = policies.choose(queue, proposed.changes() ? proposed.decoded() : queue.options());
                sorted.computeIfAbsent(assigning(policy), any -> new ArrayList<>())
                        .add(proposed);
            }
        }
        return sorted;
    }

    private static RoutingChange assigning(@Nullable PolicySpec policy) {
        return policy == null ? new RoutingChange.DeletePolicy("") : new RoutingChange.PutPolicy(policy);
    }

    /**
     * Surveys one partition of a soft-deleted queue as if it were undeleted with the name and options in {@code part}.
     */
    public Future<QueueSurvey> afterUndelete(QueuePart part, String formerName) {
        GroupRecord group = part.group();
        QueueRecord queue = part.queue();
        boolean renamed = !queue.name().equals(formerName);
        List<QueueSurvey.Proposed> proposed = List.of(
                renamed
                        ? QueueSurvey.Proposed.renamed(queue.id(), queue.options(), queue.name())
                        : QueueSurvey.Proposed.of(queue.id(), queue.options()));
        QueueSurvey.Subject subject =
                renamed && queue.role().hasOrigin() ? QueueSurvey.Subject.MERGE_SOURCES : QueueSurvey.Subject.QUEUES;
        GroupRecord home = homeOf(group);
        Future<byte[]> policy = home == null
                ? Future.succeededFuture(new byte[0])
                : HomePolicies.read(
                        shards,
                        home,
                        policies -> assigning(policies.choose(queue, queue.options()))
                                .toBytes());
        return policy.compose(
                change -> pages(group, proposed, change, /* sessionStateId= */ 0, subject, inbound(group)));
    }

    /**
     * Surveys all queues of a soft-deleted group.
     *
     * @param restored the group's tenant after the undeletion
     */
    public Future<QueueSurvey> afterUndelete(GroupRecord group, TenantRecord restored) {
        return pages(
                group,
                List.of(),
                new byte[0],
                /* sessionStateId= */ 0,
                QueueSurvey.Subject.QUEUES,
                OutboxedMessages.at(restored, group, state, shards));
    }

    private Future<QueueSurvey> under(GroupRecord sibling, Map<RoutingChange, List<QueueSurvey.Proposed>> byPolicy) {
        Future<QueueSurvey> all = Future.succeededFuture(QueueSurvey.EMPTY);
        for (Map.Entry<RoutingChange, List<QueueSurvey.Proposed>> each : byPolicy.entrySet()) {
            all = all.compose(earlier ->
                    inParts(sibling, each.getValue(), each.getKey().toBytes()).map(more -> join(earlier, more)));
        }
        return all;
    }

    private Future<QueueSurvey> inParts(GroupRecord group, List<QueueSurvey.Proposed> queues, byte[] change) {
        List<QueueSurvey.Proposed> byId = queues.stream()
                .sorted(Comparator.comparingLong(QueueSurvey.Proposed::queueId))
                .toList();
        Future<QueueSurvey> all = Future.succeededFuture(QueueSurvey.EMPTY);
        for (int from = 0; from < byId.size(); from += QUEUES_PER_QUERY) {
            List<QueueSurvey.Proposed> part = byId.subList(from, Math.min(byId.size(), from + QUEUES_PER_QUERY));
            all = all.compose(
                    earlier -> (isExact() ? pages(group, part, change, /* sessionStateId= */ 0) : estimate(group, part))
                            .map(more -> join(earlier, more)));
        }
        return all;
    }

    public Future<QueueSurvey> afterPolicyChange(GroupRecord group, RoutingChange policyChange) {
        GroupRecord home = homeOf(group);
        if (home == null) {
            return pages(group, List.of(), policyChange.toBytes(), /* sessionStateId= */ 0);
        }
        List<QueueSurvey.Proposed> queues = group.queues().values().stream()
                .map(queue -> QueueSurvey.Proposed.unchanged(queue.id()))
                .toList();
        return HomePolicies.read(shards, home, policies -> byPolicy(group, queues, policies.after(policyChange)))
                .compose(sorted -> under(group, sorted));
    }

    public Future<Boolean> isConsumerGroup(GroupRecord group, long sessionStateId) {
        if (!state.has(FormatFeature.KAFKA) || sessionStateId < 1) {
            return Future.succeededFuture(false);
        }
        return withTimeout(shards.ask(
                        group.shard(),
                        ShardQuestion.LOCALS,
                        new LocalsPage.Query(
                                group.id(), /* ofPresences= */ true, "", sessionStateId - 1, /* most= */ 1)))
                .map(page -> page.presences().stream()
                        .anyMatch(
                                row -> row.id() == sessionStateId && StoredConsumerGroup.isCoordinator(row.keyName())));
    }

    /** Counts the messages that would be dropped with a client's stored session, or returns {@link #UNCOUNTED}. */
    public Future<Long> messagesOfSessionState(GroupRecord group, long sessionStateId) {
        return isExact()
                ? pages(group, List.of(), new byte[0], sessionStateId).map(QueueSurvey::messages)
                : Future.succeededFuture(UNCOUNTED);
    }

    /** Counts the messages of a subject that depends on no change. Returns 0 until the cluster has format version 5. */
    public Future<Long> count(GroupRecord group, QueueSurvey.Subject subject) {
        return count(group, subject, List.of(), new byte[0], /* sessionStateId= */ 0);
    }

    /**
     * Returns an upper limit for the partition's messages that have their own TTL, or {@link #UNCOUNTED} until the
     * cluster has format version 6.
     */
    public Future<Long> withOwnTtl(QueuePart part) {
        return state.has(FormatFeature.OWN_TTL_SURVEY)
                ? count(
                        part.group(),
                        QueueSurvey.Subject.OWN_TTL,
                        List.of(part.queue().id()),
                        new byte[0],
                        /* sessionStateId= */ 0)
                : Future.succeededFuture(UNCOUNTED);
    }

    /**
     * Counts the runs of messages that a change of the queue type would load from disk into the heap. Returns 0 until
     * the cluster has format version 6, since earlier versions have all runs in the heap.
     */
    public Future<Long> interleavedRuns(GroupRecord group, long queueId) {
        return state.has(FormatFeature.INDEX_PAGES)
                ? count(group, QueueSurvey.Subject.INTERLEAVED, List.of(queueId), new byte[0], /* sessionStateId= */ 0)
                : Future.succeededFuture(0L);
    }

    /**
     * Counts the delayed messages and dead letters that may lose their route through these deletions or this change.
     */
    public Future<Long> atRisk(GroupRecord group, List<Long> deletedQueueIds, byte[] change, long endedSessionStateId) {
        return count(group, QueueSurvey.Subject.AT_RISK, deletedQueueIds, change, endedSessionStateId);
    }

    private Future<Long> count(
            GroupRecord group, QueueSurvey.Subject subject, List<Long> queueIds, byte[] change, long sessionStateId) {
        if (!state.has(FormatFeature.KEPT_RESULTS)) {
            return Future.succeededFuture(0L);
        }
        List<QueueSurvey.Proposed> queues =
                queueIds.stream().map(QueueSurvey.Proposed::unchanged).toList();
        var query = new QueueSurvey.Query(
                group.id(), /* afterId= */ 0, queues, ByteBuffer.wrap(change), sessionStateId, List.of(), subject);
        return withTimeout(shards.ask(group.shard(), ShardQuestion.SURVEY, query))
                .map(QueueSurvey::messages);
    }

    private Future<QueueSurvey> pages(
            GroupRecord group, List<QueueSurvey.Proposed> queues, byte[] change, long sessionStateId) {
        return pages(group, queues, change, sessionStateId, QueueSurvey.Subject.QUEUES, inbound(group));
    }

    private Future<QueueSurvey> pages(
            GroupRecord group,
            List<QueueSurvey.Proposed> queues,
            byte[] change,
            long sessionStateId,
            QueueSurvey.Subject subject,
            Future<OutboxedMessages> arrivals) {
        return arrivals.map(OutboxedMessages::all)
                .compose(arriving -> Future.future(done -> nextPage(
                        afterId -> shards.ask(
                                group.shard(),
                                ShardQuestion.SURVEY,
                                new QueueSurvey.Query(
                                        group.id(),
                                        afterId,
                                        queues,
                                        ByteBuffer.wrap(change),
                                        sessionStateId,
                                        arriving,
                                        subject)),
                        QueueSurvey.EMPTY,
                        done)));
    }

    private static void nextPage(
            LongFunction<Future<QueueSurvey>> ask, QueueSurvey earlier, Promise<QueueSurvey> done) {
        withTimeout(ask.apply(earlier.nextId())).onFailure(done::fail).onSuccess(page -> {
            if (page.nextId() == 0) {
                done.complete(join(earlier, page));
            } else {
                nextPage(ask, join(earlier, page), done);
            }
        });
    }

    public static <T> Future<T> withTimeout(Future<T> answer) {
        return answer.timeout(PAGE_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private static QueueSurvey join(QueueSurvey earlier, QueueSurvey page) {
        return new QueueSurvey(
                Stream.concat(earlier.queues().stream(), page.queues().stream()).toList(),
                page.nextId(),
                page.groupHeapBytes(),
                page.messages(),
                page.quarantined());
    }

    private Future<QueueSurvey> estimate(GroupRecord group, List<QueueSurvey.Proposed> queues) {
        Map<Long, QueueSurvey.Proposed> wanted =
                queues.stream().collect(Collectors.toMap(QueueSurvey.Proposed::queueId, each -> each));
        return withTimeout(shards.stats(
                        group.shard(),
                        queues.stream()
                                .map(each -> new QueueId(group.id(), each.queueId()))
                                .toList()))
                .map(reports -> {
                    List<QueueSurvey.Surveyed> rows = new ArrayList<>();
                    for (QueueRecord queue : group.queues().values()) {
                        QueueSurvey.Proposed proposed = wanted.get(queue.id());
                        QueueReports.Report report = reports.get(queue.id());
                        if (proposed != null && report != null) {
                            rows.add(estimate(
                                    queue,
                                    proposed.changes() ? proposed.decoded() : queue.options(),
                                    report.details()));
                        }
                    }
                    return new QueueSurvey(
                            rows,
                            /* nextId= */ 0,
                            /* groupHeapBytes= */ 0,
                            /* messages= */ 0,
                            /* quarantined= */ false);
                });
    }

    private static QueueSurvey.Surveyed estimate(QueueRecord queue, QueueOptions next, QueueDetails details) {
        QueueStats stats = details.stats();
        long stored = ContentCounter.messages(details) + details.figures().getOrDefault("refilling", 0L);
        long overflowing = QueueSurvey.overflowing(next, stored, stats.bytes())
                - QueueSurvey.overflowing(queue.options(), stored, stats.bytes());
        boolean expires = QueueSurvey.shortensLife(queue.options(), next)
                && stats.oldestAgeMs() + QueueSurvey.SOON_MS >= QueueSurvey.lifeMs(next);
        return new QueueSurvey.Surveyed(
                queue.id(),
                queue.name(),
                ByteBuffer.wrap(queue.options().toBytes()),
                stored,
                Math.max(stats.ready(), stored - stats.unacked()),
                /* forwarding= */ 0,
                stats.bytes(),
                /* heapBytes= */ 0,
                new QueueSurvey.Excess(
                        Math.max(0, overflowing),
                        expires ? stored : 0,
                        QueueSurvey.lifeMs(next),
                        /* counted= */ false,
                        /* idleMs= */ 0,
                        !next.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty()));
    }

    private Future<QueueSurvey> locals(GroupRecord group, String after, LongPredicate wanted) {
        if (!state.has(FormatFeature.LOCAL_QUEUES)) {
            return Future.succeededFuture(QueueSurvey.EMPTY);
        }
        return withTimeout(shards.ask(
                        group.shard(),
                        ShardQuestion.LOCALS,
                        new LocalsPage.Query(
                                group.id(), /* ofPresences= */ false, after, /* afterId= */ 0, QUEUES_PER_QUERY)))
                .map(LocalsPage::queues)
                .compose(rows -> {
                    QueueSurvey page = new QueueSurvey(
                            rows.stream()
                                    .map(row -> estimate(group, row))
                                    .filter(row -> wanted.test(row.queueId()))
                                    .toList(),
                            /* nextId= */ 0,
                            /* groupHeapBytes= */ 0,
                            /* messages= */ 0,
                            /* quarantined= */ false);
                    return rows.size() < QUEUES_PER_QUERY
                            ? Future.succeededFuture(page)
                            : locals(group, rows.get(rows.size() - 1).name(), wanted)
                                    .map(rest -> join(page, rest));
                });
    }

    private static QueueSurvey.Surveyed estimate(GroupRecord group, LocalsPage.TemporaryQueueRow row) {
        ByteBuffer options = ByteBuffer.wrap(
                QueueOptions.DEFAULT.with(QueueOption.ALIAS, row.alias()).toBytes());
        return new QueueSurvey.Surveyed(
                LocalQueueIds.of(group.id(), row.name()),
                row.name(),
                options,
                row.waiting() + row.unacked(),
                row.waiting(),
                /* forwarding= */ 0,
                row.bytes(),
                /* heapBytes= */ 0,
                QueueSurvey.Excess.NONE);
    }
}
