package io.sluice.tenantmanager.service.forecast;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Forecasts the messages that new queue options or a new policy would drop: by another queue type, by lower length
 * limits, by a shorter time to live, or by compaction.
 *
 * <p>It also covers a newly defined queue that has the name of a <em>temporary queue</em>, which a client has created.
 * The definition either <em>takes over</em> that queue with its messages, or replaces it. Safe for any thread.
 */
record OptionConsequences(Surveys surveys) {
    private static final int MAX_SUBSCRIPTIONS = 1_000;

    /** The options that a client may have declared for its temporary queue, and relies on. */
    private static final List<QueueOption<?>> ARGUMENTS = List.of(
            QueueOption.DEAD_LETTER_EXCHANGE,
            QueueOption.DEAD_LETTER_KEY,
            QueueOption.TTL_MS,
            QueueOption.MAX_MESSAGES,
            QueueOption.MAX_BYTES,
            QueueOption.OVERFLOW,
            QueueOption.PRIORITY,
            QueueOption.CONSUMER_MODE);

    /**
     * Returns the queries for the queues whose definitions differ.
     *
     * @param undeletes whether the added queues are undeleted ones, which cannot take over a temporary queue because
     *     they have messages of their own
     */
    List<ConsequenceQuery> about(TenantRecord before, TenantRecord after, boolean undeletes) {
        List<ConsequenceQuery> queries = new ArrayList<>();
        for (GroupRecord group : before.groups().values()) {
            List<QueueSurvey.Proposed> changed = new ArrayList<>();
            Map<String, QueueOptions> added = new TreeMap<>();
            for (QueueRecord next :
                    after.groups().getOrDefault(group.name(), group).queues().values()) {
                QueueRecord queue = group.queues().get(next.name());
                if (queue == null) {
                    added.put(next.name(), next.options());
                } else if (queue.ready() && next.form() != queue.form()) {
                    queries.add(new ConsequenceQuery(
                            group, ConsequenceQuery.IfUnavailable.REFUSE, () -> ofQueueType(group, queue, next)));
                } else if (queue.ready() && differ(queue.options(), next.options())) {
                    changed.add(QueueSurvey.Proposed.of(queue.id(), next.options()));
                }
                if (queue != null && queue.ready() && compactsMore(queue.options(), next.options())) {
                    queries.add(new ConsequenceQuery(
                            group,
                            () -> surveys.one(group, queue.id()).map(found -> compacted(group, found.queues()))));
                }
            }
            if (!changed.isEmpty()) {
                queries.add(new ConsequenceQuery(
                        group, () -> surveys.some(group, changed).map(found -> excess(group, found))));
            }
            if (!added.isEmpty() && group.ready() && !group.isSibling()) {
                queries.add(new ConsequenceQuery(
                        group, ConsequenceQuery.IfUnavailable.PASS, () -> ofTemporaryQueues(group, added, undeletes)));
            }
        }
        return queries;
    }

    private static boolean compactsMore(QueueOptions before, QueueOptions after) {
        return after.get(QueueOption.COMPACT)
                && (!before.get(QueueOption.COMPACT)
                        || Stream.of(QueueOption.TOMBSTONE_MS, QueueOption.COMPACTION_LAG_MS)
                                .anyMatch(time -> after.get(time) < before.get(time)));
    }

    /**
     * Returns the worst-case losses by compaction. Counting the distinct message keys would need a read of all
     * messages, so all messages but the last count as lost.
     */
    private static List<Consequence> compacted(GroupRecord group, List<QueueSurvey.Surveyed> queues) {
        return queues.stream()
                .filter(queue -> queue.messages() > 1)
                .map(queue -> Consequence.loss(
                        address(group, queue) + ": compaction drops up to " + (queue.messages() - 1) + " of "
                                + plural(queue.messages(), "message"),
                        queue.messages() - 1))
                .toList();
    }

    /**
     * Returns whether the options differ in more than {@code paused}. Any other option might make another policy apply
     * to the queue, and so needs a query.
     */
    private static boolean differ(QueueOptions before, QueueOptions after) {
        return !before.equals(after)
                && !before.with(QueueOption.PAUSED, after.get(QueueOption.PAUSED))
                        .equals(after);
    }

    /** Returns one query for the policy's group, and one for each sibling group that contains further partitions. */
    List<ConsequenceQuery> ofPolicy(GroupRecord home, RoutingChange change) {
        ControlState state = surveys.state();
        TenantRecord tenant = state.has(FormatFeature.PARTITION_POLICIES) ? state.ownerOf(home.id()) : null;
        List<GroupRecord> groups =
                tenant == null || home.isSibling() ? List.of(home) : tenant.withSiblings(home.name());
        return groups.stream()
                .map(group -> new ConsequenceQuery(
                        group, () -> surveys.afterPolicyChange(group, change).map(found -> excess(group, found))))
                .toList();
    }

    private Future<List<Consequence>> ofQueueType(GroupRecord group, QueueRecord queue, QueueRecord next) {
        return surveys.inbound(group)
                .compose(arrivals -> ofQueueType(new QueuePart(group, queue), next, arrivals.at(queue.id())))
                .compose(known -> withPolicyOfQueueType(known, group, next));
    }

    private Future<List<Consequence>> ofQueueType(QueuePart part, QueueRecord next, QueueSurvey.Arriving arriving) {
        DataShards shards = surveys.shards();
        GroupRecord group = part.group();
        return shards.stats(group.shard(), group.id(), next.id())
                .compose(report -> shards.subscriptions(group.shard(), group.id(), next.id(), "", MAX_SUBSCRIPTIONS)
                        .map(named -> new QueueTypeConsequences(
                                        part.address(),
                                        part.queue().options(),
                                        next.options(),
                                        report.details(),
                                        named,
                                        arriving)
                                .list()))
                .timeout(PartitionCalls.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /** Adds the losses by a policy, since another policy may apply to the new queue type. */
    private Future<List<Consequence>> withPolicyOfQueueType(
            List<Consequence> known, GroupRecord group, QueueRecord next) {
        return !surveys.isExact() || known.stream().anyMatch(Consequence::drops)
                ? Future.succeededFuture(known)
                : surveys.some(group, List.of(QueueSurvey.Proposed.of(next.id(), next.options())))
                        .map(found -> Stream.concat(known.stream(), excess(group, found).stream())
                                .toList());
    }

    private Future<List<Consequence>> ofTemporaryQueues(
            GroupRecord group, Map<String, QueueOptions> added, boolean undeletes) {
        List<QueueSurvey.Proposed> namesakes = added.entrySet().stream()
                .map(each -> QueueSurvey.Proposed.of(LocalQueueIds.of(group.id(), each.getKey()), each.getValue()))
                .toList();
        return surveys.some(group, namesakes)
                .compose(found -> found.queues().isEmpty()
                        ? Future.succeededFuture(List.of())
                        : surveys.inbound(group)
                                .map(arrivals -> found.queues().stream()
                                        .flatMap(temporary -> Stream.concat(
                                                replaced(
                                                        group,
                                                        temporary,
                                                        Objects.requireNonNull(added.get(temporary.name())),
                                                        undeletes)
                                                        .stream(),
                                                orphaned(
                                                        group,
                                                        temporary,
                                                        arrivals.at(temporary.queueId())
                                                                .results())))
                                        .toList())
                                .compose(known -> new RouteConsequences(surveys)
                                        .ofQueues(group, unbound(found, added, undeletes))
                                        .map(more -> Stream.concat(known.stream(), more.stream())
                                                .toList()))
                                .compose(known -> withPoliciesOfAsideNames(
                                        known, group, found, unbound(found, added, undeletes))));
    }

    /** Adds the losses of replaced temporary queues, which in format version 5 get the policy of their new names. */
    private Future<List<Consequence>> withPoliciesOfAsideNames(
            List<Consequence> known, GroupRecord group, QueueSurvey locals, List<Long> replacedIds) {
        if (!surveys.state().has(FormatFeature.GUARDED_CHANGES)
                || surveys.state().has(FormatFeature.QUEUE_ROLES)) {
            return Future.succeededFuture(known);
        }
        List<QueueSurvey.Proposed> renamed = locals.queues().stream()
                .filter(temporary -> replacedIds.contains(temporary.queueId()))
                .map(temporary -> QueueSurvey.Proposed.renamed(
                        temporary.queueId(), temporary.ownOptions(), QueueSurvey.replacedName(temporary.name())))
                .toList();
        return surveys.some(group, renamed)
                .map(found -> Stream.concat(known.stream(), excess(group, found).stream())
                        .toList());
    }

    /** Returns the ids of the temporary queues that are not taken over, and so lose their bindings. */
    private static List<Long> unbound(QueueSurvey locals, Map<String, QueueOptions> added, boolean undeletes) {
        return locals.queues().stream()
                .filter(temporary -> undeletes
                        || !QueueSurvey.canTakeOver(
                                temporary.ownOptions(), Objects.requireNonNull(added.get(temporary.name()))))
                .map(QueueSurvey.Surveyed::queueId)
                .toList();
    }

    /**
     * Returns the loss of messages that transactions in other groups have published to the temporary queue, and that
     * still wait in those groups' outboxes. They refer to the queue by its id, and the defined queue gets another id.
     */
    private static Stream<Consequence> orphaned(GroupRecord group, QueueSurvey.Surveyed temporary, long results) {
        String what = address(group, temporary) + ": drops " + plural(results, "result")
                + " that wait in other groups for the temporary queue of that name; consume it first";
        return results == 0
                ? Stream.empty()
                : Stream.of(Consequence.loss(what, results).needingForce());
    }

    private List<Consequence> replaced(
            GroupRecord group, QueueSurvey.Surveyed temporary, QueueOptions defined, boolean undeletes) {
        String subject = address(group, temporary) + ": ";
        String description = "the temporary queue of that name, with " + plural(temporary.messages(), "message")
                + " and its bindings";
        QueueOptions own = temporary.ownOptions();
        if (undeletes
                || !surveys.state().has(FormatFeature.LOSSLESS_REDEFINITION)
                || !QueueSurvey.canTakeOver(own, defined)) {
            boolean mayMerge = surveys.state().has(FormatFeature.QUEUE_MERGES)
                    && SoftDeleteRules.refuseMerge(temporary.name(), defined, own) == null;
            String remedy = undeletes
                    ? "--as keeps both" + (mayMerge ? ", and --merge combines them" : "")
                    : "a definition takes it over only with the same queue type, keySyntax and orderBy"
                            + (surveys.state().has(FormatFeature.LOSSLESS_REDEFINITION)
                                    ? ""
                                    : ", and from format 4 on");
            if (temporary.messages() > 0 && surveys.state().has(FormatFeature.GUARDED_CHANGES)) {
                return List.of(Consequence.risk(subject + "renames the temporary queue of that name, with "
                        + plural(temporary.messages(), "message") + ", to " + QueueSurvey.replacedName(temporary.name())
                        + ", where they stay for 7 days; its bindings and consumers end; " + remedy));
            }
            return List.of(Consequence.loss(subject + "deletes " + description + "; " + remedy, temporary.messages())
                    .needingForce());
        }
        List<Consequence> found = new ArrayList<>(excess(group, temporary));
        if (compactsMore(own, defined)) {
            found.addAll(compacted(group, List.of(temporary)));
        }
        found.add(
                0,
                Consequence.note(subject + "takes over " + description
                        + "; it no longer ends by itself, and its consumers must subscribe again"));
        String lost = ARGUMENTS.stream()
                .filter(option -> isSet(own, option) && !isSet(defined, option))
                .map(option -> option.label() + "=" + own.json(option))
                .collect(Collectors.joining(", "));
        if (!lost.isEmpty()) {
            found.add(Consequence.note(
                            subject + "loses " + lost + ", which its client has declared; add that to the definition")
                    .needingForce());
        }
        return found;
    }

    private static boolean isSet(QueueOptions options, QueueOption<?> option) {
        return !options.json(option).equals(QueueOptions.DEFAULT.json(option));
    }

    private static String address(GroupRecord group, QueueSurvey.Surveyed queue) {
        String alias = queue.ownOptions().get(QueueOption.ALIAS);
        boolean firstOfSeveral = !group.isSibling() && Partitions.count(queue.ownOptions()) > 1;
        return (firstOfSeveral ? Partitions.address(group.name(), 0) : group.name()) + "/"
                + (alias.isEmpty() ? queue.name() : alias);
    }

    static List<Consequence> excess(GroupRecord group, QueueSurvey survey) {
        return survey.queues().stream()
                .flatMap(queue -> excess(group, queue).stream())
                .toList();
    }

    private static String expiry(QueueSurvey.Excess excess) {
        return excess.lifeMs() == 0 ? "the messages' own time to live" : "a time to live of " + excess.lifeMs() + " ms";
    }

    /**
     * Returns the losses by length limits, time to live and idle expiry. The first two both drop the oldest messages,
     * so the greater count includes the other.
     */
    private static List<Consequence> excess(GroupRecord group, QueueSurvey.Surveyed queue) {
        QueueSurvey.Excess excess = queue.excess();
        List<Consequence> found = new ArrayList<>();
        long count = Math.max(excess.expiring(), excess.overflowing());
        if (count > 0) {
            String cause = address(group, queue) + ": "
                    + (count == excess.expiring() ? expiry(excess) : "its new length limit");
            // The count may include messages that are still in another queue or partition.
            String part = (excess.counted() ? "" : "up to ")
                    + (count > queue.messages()
                            ? plural(count, "message")
                            : count + " of " + plural(queue.messages(), "message"));
            found.add(
                    excess.deadLettered()
                            ? Consequence.loss(
                                    cause + " sends " + part
                                            + " to the dead-letter exchange, which drops those that it cannot route",
                                    count)
                            : Consequence.loss(cause + " drops " + part, count));
        }
        if (excess.idleMs() > 0 && count < queue.messages()) {
            found.add(Consequence.loss(
                    address(group, queue) + ": has no consumer, and ends with "
                            + plural(queue.messages() - count, "message") + " after " + excess.idleMs()
                            + " ms without use",
                    queue.messages() - count));
        }
        return found;
    }
}
