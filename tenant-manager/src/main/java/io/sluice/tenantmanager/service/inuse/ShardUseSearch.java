package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.api.UsePage.Subject;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.GroupPolicies;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Queries the data shards whether a queue, subscription, exchange or binding is in use, so that {@code --safe} can
 * refuse its removal. <em>In use</em> means that it has consumers, or that clients used it within the last hour.
 *
 * <p>Most methods return a {@link SearchStep}, which starts only when it is called and ends with its first finding. It
 * never fails: if a shard does not respond, the finding is "may be in use". The parameter {@code item} is the name by
 * which {@code --allow} overrides a finding. Safe for any thread.
 */
public record ShardUseSearch(ControlService control, DataShards shards) {
    static final String NEEDS_FORMAT =
            "use is recorded from format version " + FormatFeature.LAST_USE.since() + " on: " + FormatVersion.REMEDY;

    private static final int CONSUMER_GROUPS_PER_PAGE = 100;

    /** One step of a search for use. It starts when it is called, and returns its findings. */
    interface SearchStep extends Supplier<Future<List<UseFinding>>> {}

    /**
     * The item whose use is searched for, and the texts of its findings.
     *
     * @param detail describes which part of the subject a row is; the text may be empty
     */
    private record SearchTarget(
            TenantRecord tenant, String item, String subject, Function<UsePage.Row, String> detail) {
        UseFinding of(UsePage.Row row) {
            String part = detail.apply(row);
            if (row.consumers() > 0) {
                return UseFinding.found(item, subject, part + plural(row.consumers(), "consumer"));
            }
            return row.idleMs() == UsePage.UNKNOWN
                    ? UseFinding.unknown(item, subject, part + "not all use of the last hour is recorded")
                    : UseFinding.found(
                            item,
                            subject,
                            part
                                    + (tenant.suspended()
                                            ? UseFinding.lastUsedBeforeSuspension(row.idleMs())
                                            : UseFinding.lastUsed(row.idleMs())));
        }
    }

    SearchStep ofQueue(TenantRecord tenant, List<QueuePart> parts, String item) {
        return ofParts(new SearchTarget(tenant, item, "queue " + QueuePart.addressOf(parts), row -> ""), parts);
    }

    private SearchStep ofParts(SearchTarget target, List<QueuePart> parts) {
        return firstOf(Stream.concat(
                        parts.stream().map(part -> step(target, part, Subject.QUEUES, "")),
                        parts.stream()
                                .limit(1)
                                .map(first ->
                                        ofConsumerGroups(target, target.tenant, first.group(), List.of(first.queue()))))
                .toList());
    }

    /** Returns a search for the use of a queue whose own options remove or replace its dead-letter route. */
    SearchStep ofDeadLetterRoute(TenantRecord tenant, List<QueuePart> parts, String item) {
        String subject = "the dead-letter route that queue " + QueuePart.addressOf(parts) + " loses";
        return ofParts(new SearchTarget(tenant, item, subject, row -> ""), parts);
    }

    /**
     * Returns a search for what the queue's deletion affects indirectly: the auto-delete exchanges that lose their last
     * binding, and the queues that send it dead letters.
     */
    SearchStep ofSources(TenantRecord tenant, GroupRecord group, String queue, long queueId) {
        String subject = "an auto-delete exchange that ends with queue " + group.name() + "/" + queue;
        SearchTarget target = new SearchTarget(
                tenant, ItemNames.queue(tenant.name(), group.name(), queue), subject, ShardUseSearch::ledTo);
        UsePage.Query query = UsePage.Query.of(group.id(), Subject.ROUTING, queueId, "");
        return firstOf(List.of(
                step(target, group, query),
                ofDeadLetters(target, "queue " + group.name() + "/" + queue, group, query)));
    }

    /**
     * Returns a search for a queue or exchange in use whose dead letters or unroutable messages can reach the queue.
     * Such a <em>fallback queue</em> looks unused as long as nothing fails. The findings have the kind {@code SETTING},
     * so they refuse a change only if the request also checks settings.
     */
    SearchStep ofFallback(TenantRecord tenant, List<QueuePart> parts, GroupRoutes routes, String item) {
        GroupRecord group = parts.get(0).group();
        QueueRecord queue = parts.get(0).queue();
        String subject = "queue " + QueuePart.addressOf(parts);
        SearchTarget target =
                new SearchTarget(tenant, item, subject, row -> "it may take the unroutable messages of an exchange, ");
        SearchStep deadLetters = queue.name().equals(QueueOption.DEFAULT_DEAD_LETTER_QUEUE)
                ? ofGroups(tenant, List.of(group), subject, item)
                : ofDeadLetters(target, subject, group, UsePage.Query.of(group.id(), Subject.ROUTING, queue.id(), ""));
        SearchStep unroutable = () -> routes.alternateRoutesTo(queue.name())
                .compose(changes -> firstOf(changes.stream()
                                .map(change -> step(target, group, UsePage.Query.of(group.id(), change)))
                                .toList())
                        .get())
                .otherwise(unavailable(target, group));
        return () -> firstOf(List.of(deadLetters, unroutable))
                .get()
                .map(found -> found.stream()
                        .map(each -> each.withKind(UseFinding.Kind.SETTING))
                        .toList());
    }

    private SearchStep ofDeadLetters(SearchTarget route, String subject, GroupRecord group, UsePage.Query query) {
        SearchTarget target = new SearchTarget(
                route.tenant,
                route.item,
                subject,
                row -> row.name().isEmpty() ? "" : "it may take the dead letters of queue " + row.name() + ", ");
        return step(target, group, query.about(Subject.DEAD_LETTERS));
    }

    private static String ledTo(UsePage.Row row) {
        return row.name().isEmpty() ? "" : "it leads to queue " + row.name() + ", ";
    }

    /**
     * Searches the use of subscriptions.
     *
     * @param others whether to search all subscriptions except the named one
     */
    SearchStep ofSubscriptions(TenantRecord tenant, List<QueuePart> parts, String name, boolean others, String item) {
        String queue = QueuePart.addressOf(parts);
        SearchTarget target = others
                ? new SearchTarget(
                        tenant,
                        item,
                        "a subscription that queue " + queue + " loses",
                        row -> row.name().isEmpty() ? "" : "'" + row.name() + "', ")
                : new SearchTarget(tenant, item, "subscription '" + name + "' of " + queue, row -> "");
        Subject subject = others ? Subject.OTHER_SUBSCRIPTIONS : Subject.SUBSCRIPTION;
        return firstOf(
                parts.stream().map(part -> step(target, part, subject, name)).toList());
    }

    /**
     * Returns a search for the use of any queue in these queue groups.
     *
     * @param groups the groups, including the sibling groups that contain their further partitions
     */
    SearchStep ofGroups(TenantRecord tenant, Collection<GroupRecord> groups, String subject, String item) {
        return firstOf(groups.stream()
                .flatMap(group -> {
                    SearchTarget target = new SearchTarget(
                            tenant, item, subject, row -> "queue " + group.name() + "/" + row.name() + ", ");
                    return Stream.of(
                            step(target, group, UsePage.Query.of(group.id(), Subject.QUEUES, 0, "")),
                            ofConsumerGroups(
                                    target, tenant, group, group.queues().values()));
                })
                .toList());
    }

    /** Returns the temporary queues that a survey of the group has found. Only the shard has their definitions. */
    static List<QueuePart> temporaryQueues(GroupRecord group, QueueSurvey survey) {
        return survey.queues().stream()
                .filter(row -> LocalQueueIds.isLocal(row.queueId()))
                .map(row -> new QueuePart(
                        group,
                        new QueueRecord(
                                row.queueId(),
                                row.name(),
                                row.ownOptions(),
                                new TreeMap<>(),
                                /* revision= */ 0,
                                /* ready= */ true)))
                .toList();
    }

    public Removal ofTemporary(TenantRecord tenant, GroupRecord group, String name, boolean deletes) {
        String item = ItemNames.queue(tenant.name(), group.name(), name);
        SearchTarget target = new SearchTarget(tenant, item, "queue " + group.name() + "/" + name, row -> "");
        long queueId = LocalQueueIds.of(group.id(), name);
        SearchStep own = step(target, group, UsePage.Query.of(group.id(), Subject.QUEUES, queueId, ""));
        return removal(target, deletes ? firstOf(List.of(own, ofSources(tenant, group, name, queueId))) : own);
    }

    Removal ofRouting(TenantRecord tenant, GroupRecord group, RoutingChange change) {
        SearchTarget target;
        if (change instanceof RoutingChange.Unbind unbind) {
            BindingSpec binding = unbind.binding();
            String subject = "binding " + group.name() + "/" + binding.source() + " -> " + binding.destination() + " '"
                    + binding.key() + "'";
            target = new SearchTarget(
                    tenant, ItemNames.binding(tenant.name(), group.name(), binding), subject, ShardUseSearch::ledTo);
        } else if (change instanceof RoutingChange.DeleteExchange delete) {
            String item = ItemNames.of("exchange", tenant.name(), group.name(), delete.name());
            target = new SearchTarget(
                    tenant, item, "exchange " + group.name() + "/" + delete.name(), ShardUseSearch::ledTo);
        } else if (change instanceof RoutingChange.PutPolicy put) {
            target = ofPolicy(tenant, group, put.policy().name());
        } else if (change instanceof RoutingChange.DeletePolicy delete) {
            target = ofPolicy(tenant, group, delete.name());
        } else {
            return Removal.nothing(tenant.name());
        }
        UsePage.Query query = UsePage.Query.of(group.id(), change);
        SearchStep step =
                firstOf(List.of(step(target, group, query), ofDeadLetters(target, target.subject, group, query)));
        // Most policies take no route away, so their consequences keep the items of their queues.
        return change.feature() == FormatFeature.POLICIES
                ? new Removal(tenant.name(), "", requester -> unlessNoPolicyRoutes(target, group, step))
                : removal(target, step);
    }

    /**
     * Runs the search for the change of a policy. Until the cluster enables {@link FormatFeature#LAST_USE}, the search
     * can only report "may be in use", so it is skipped if no policy sets an alternate exchange or a dead-letter route.
     */
    private Future<List<UseFinding>> unlessNoPolicyRoutes(SearchTarget target, GroupRecord group, SearchStep step) {
        if (control.state().has(FormatFeature.LAST_USE) || !control.state().has(FormatFeature.POLICIES)) {
            return step.get();
        } else if (!group.ready()) {
            return Future.succeededFuture(List.of());
        }
        return GroupPolicies.all(shards, group)
                .compose(all ->
                        all.stream().anyMatch(ShardUseSearch::routes) ? step.get() : Future.succeededFuture(List.of()))
                .otherwise(unavailable(target, group));
    }

    private static boolean routes(PolicySpec policy) {
        return Stream.of(
                        PolicyKey.ALTERNATE_EXCHANGE, PolicyKey.DEAD_LETTER_EXCHANGE, PolicyKey.DEAD_LETTER_ROUTING_KEY)
                .anyMatch(key -> policy.definition().containsKey(key.label()));
    }

    /** Searches the use of a queue whose dead letters no longer go the same way because a policy changes. */
    SearchStep ofPolicyRoute(TenantRecord tenant, String policy, List<QueuePart> parts) {
        SearchTarget target = ofPolicy(tenant, parts.get(0).group(), policy);
        String detail = "queue " + parts.get(0).queue().name() + ", ";
        return ofParts(new SearchTarget(tenant, target.item, target.subject, row -> detail), parts);
    }

    UseFinding ofUnavailablePolicy(TenantRecord tenant, GroupRecord group, String policy) {
        return unavailable(ofPolicy(tenant, group, policy), group).get(0);
    }

    private static SearchTarget ofPolicy(TenantRecord tenant, GroupRecord group, String name) {
        return new SearchTarget(
                tenant,
                ItemNames.of("policy", tenant.name(), group.name(), name),
                "an alternate or dead-letter exchange that policy " + group.name() + "/" + name + " changes",
                row -> row.name().isEmpty() ? "" : "queue " + row.name() + ", ");
    }

    private static Removal removal(SearchTarget target, SearchStep step) {
        return new Removal(target.tenant.name(), target.item, requester -> step.get());
    }

    private SearchStep step(SearchTarget target, QueuePart part, Subject subject, String name) {
        GroupRecord group = part.group();
        return step(
                target,
                group,
                UsePage.Query.of(group.id(), subject, part.queue().id(), name));
    }

    /** Returns the search for one query. A group that is not ready counts as unused, since clients cannot reach it. */
    private SearchStep step(SearchTarget target, GroupRecord group, UsePage.Query query) {
        if (!control.state().has(FormatFeature.LAST_USE)) {
            return () -> Future.succeededFuture(List.of(UseFinding.unknown(target.item, target.subject, NEEDS_FORMAT)));
        }
        return () -> group.ready()
                ? pages(target, group, query).otherwise(unavailable(target, group))
                : Future.succeededFuture(List.of());
    }

    private static List<UseFinding> unavailable(SearchTarget target, GroupRecord group) {
        return List.of(UseFinding.unknown(target.item, target.subject, "group '" + group.name() + "' did not respond"));
    }

    private Future<List<UseFinding>> pages(SearchTarget target, GroupRecord group, UsePage.Query query) {
        return Surveys.withTimeout(shards.ask(group.shard(), ShardQuestion.USE, query))
                .compose(page -> {
                    List<UseFinding> found = page.rows().stream()
                            .filter(row -> row.idleMs() != UsePage.UNUSED_HERE)
                            .map(target::of)
                            .sorted((one, other) -> Boolean.compare(other.known(), one.known()))
                            .limit(1)
                            .toList();
                    if (!found.isEmpty()) {
                        return Future.succeededFuture(found);
                    }
                    List<SearchStep> further = new ArrayList<>();
                    for (UsePage.Row row : page.rows()) {
                        SearchTarget behind = new SearchTarget(
                                target.tenant, target.item, target.subject, any -> target.detail.apply(row));
                        further.add(ofParts(behind, target.tenant.parts(group.name(), row.name())));
                    }
                    if (page.nextId() != 0) {
                        further.add(() -> pages(target, group, query.after(page.nextId())));
                    }
                    return firstOf(further).get();
                });
    }

    /**
     * Returns a search for Kafka consumer groups that have committed offsets in these streams. A paused Kafka consumer
     * fetches nothing, so only its group's offsets show that it uses a stream.
     */
    private SearchStep ofConsumerGroups(
            SearchTarget target, TenantRecord tenant, GroupRecord group, Collection<QueueRecord> queues) {
        List<Long> topicIds = queues.stream()
                .filter(queue -> queue.form() == GroupForm.STREAM)
                .map(queue -> queue.lastingId(tenant.id()))
                .toList();
        return () -> topicIds.isEmpty() || group.isSibling() || !group.ready()
                ? Future.succeededFuture(List.of())
                : consumerGroups(target, group, topicIds, "").otherwise(unavailable(target, group));
    }

    private Future<List<UseFinding>> consumerGroups(
            SearchTarget target, GroupRecord home, List<Long> topicIds, String after) {
        var query =
                new ConsumerGroupPage.Query(home.id(), "", after, CONSUMER_GROUPS_PER_PAGE, /* withOffsets= */ true);
        return Surveys.withTimeout(shards.ask(home.shard(), ShardQuestion.CONSUMER_GROUPS, query))
                .compose(page -> {
                    List<UseFinding> found = page.rows().stream()
                            .flatMap(row -> evidence(row, topicIds))
                            .limit(1)
                            .map(evidence -> UseFinding.found(target.item, target.subject, evidence))
                            .toList();
                    return found.isEmpty() && !page.next().isEmpty()
                            ? consumerGroups(target, home, topicIds, page.next())
                            : Future.succeededFuture(found);
                });
    }

    private Stream<String> evidence(ConsumerGroupPage.Row row, List<Long> topicIds) {
        long nowMs = control.nowMs();
        String group = "consumer group '" + row.id() + "', ";
        return row.commits().stream()
                .filter(commit -> row.memberCount() > 0 || nowMs - commit.committedMs() < UsePage.WINDOW_MS)
                .filter(commit -> topicIds.contains(commit.topicId()))
                .max(Comparator.comparingLong(ConsumerGroupPage.Commit::committedMs))
                .map(commit -> group + evidence(row.memberCount(), Math.max(0, nowMs - commit.committedMs())))
                .stream();
    }

    /**
     * Describes a consumer group's use. The members' subscriptions are not stored, so an old commit may be the only
     * evidence.
     */
    private static String evidence(int members, long commitAgeMs) {
        if (members == 0) {
            return UseFinding.lastUsed(commitAgeMs);
        }
        return plural(members, "member")
                + (commitAgeMs < UsePage.WINDOW_MS
                        ? ""
                        : ", but no commit there within the hour: if they read it no more, allow the item");
    }

    /**
     * Returns a search that runs these steps until one has findings. It runs one at a time, because a shard applies no
     * entries while it serves a query.
     */
    static SearchStep firstOf(List<SearchStep> steps) {
        return () -> Future.future(done -> next(steps.iterator(), done));
    }

    private static void next(Iterator<SearchStep> left, Promise<List<UseFinding>> done) {
        while (left.hasNext()) {
            Future<List<UseFinding>> found = left.next().get();
            if (!found.succeeded() || !found.result().isEmpty()) {
                found.onFailure(done::fail).onSuccess(uses -> {
                    if (uses.isEmpty()) {
                        next(left, done);
                    } else {
                        done.complete(uses);
                    }
                });
                return;
            }
        }
        done.complete(List.of());
    }
}
