package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.forecast.Consequence;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.MatchChange;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch.SearchStep;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the subscriptions in use that a new definition may <em>narrow</em>, so that {@code --safe} can refuse it. A
 * subscription counts as narrowed unless its new filter (on the message key) and selector (on headers) provably match
 * every message that they match now. It also warns of subscriptions that the definition no longer declares. Safe for
 * any thread.
 */
record NarrowedSubscriptions(ShardUseSearch search) {
    private static final String CAUSE = "; its new filter or selector is not provably wider";

    /** Returns a search that reports each such subscription that is in use, or that it could not examine in time. */
    SearchStep between(TenantRecord before, TenantRecord after) {
        List<Searches.Search> searches = new ArrayList<>();
        if (search.control().state().has(FormatFeature.CHANGED_MATCHES)) {
            MatchChange.between(before, after).forEach(change -> searches.add(searchFor(before, change)));
            for (GroupRecord group : after.homeGroups().values()) {
                group.queues().values().forEach(queue -> searches.addAll(undeclared(before, group, queue)));
            }
        }
        return () -> Searches.all(searches);
    }

    /**
     * Returns the searches for subscriptions that are no longer declared. Such a subscription is not deleted. If its
     * name was misspelt in the new definition, a second subscription is created, which nobody reads.
     */
    private List<Searches.Search> undeclared(TenantRecord tenant, GroupRecord group, QueueRecord next) {
        QueueRecord queue =
                tenant.groups().getOrDefault(group.name(), group).queues().get(next.name());
        if (queue == null || next.form() == GroupForm.WORK) {
            return List.of();
        }
        return queue.declaredSubscriptions().keySet().stream()
                .filter(name -> !next.declaredSubscriptions().containsKey(name))
                .map(name -> new Searches.Search(
                        () -> warnOf(tenant, tenant.parts(group.name(), next.name()), name), List::of))
                .toList();
    }

    private Future<List<UseFinding>> warnOf(TenantRecord tenant, List<QueuePart> parts, String name) {
        String remark = "; it is no longer declared, but stays and gets messages: check its name, or delete it";
        return ShardUseSearch.firstOf(List.of(
                        search.ofSubscriptions(tenant, parts, name, /* others= */ false, ""),
                        () -> arrivals(parts, name, "")))
                .get()
                .map(found -> found.stream()
                        .map(use -> UseFinding.warning(use.what() + remark))
                        .toList());
    }

    private static String subject(List<QueuePart> parts, String name) {
        return "subscription '" + name + "' of " + QueuePart.addressOf(parts);
    }

    /**
     * Searches for recent messages of a subscription that has no consumer now. Its findings have the kind
     * {@code SETTING}, so they refuse the change only if the request also checks settings.
     */
    private Future<List<UseFinding>> arrivals(List<QueuePart> parts, String name, String item) {
        String subject = subject(parts, name);
        return PartitionCalls.each(
                        parts,
                        part -> search.shards()
                                .ask(
                                        part.group().shard(),
                                        ShardQuestion.MATCH_SURVEY,
                                        new MatchSurvey.Query(
                                                part.group().id(), part.queue().id(), name)))
                .compose(found -> {
                    long unread = found.stream().mapToLong(MatchSurvey::unread).sum();
                    if (unread > 0) {
                        return Future.succeededFuture("it has " + Consequence.plural(unread, "unread message"));
                    }
                    return found.stream().allMatch(part -> part.named().isEmpty())
                            ? Future.succeededFuture("")
                            : QueueLoad.read(search.shards(), parts).map(NarrowedSubscriptions::droppedArrivals);
                })
                .map(evidence ->
                        evidence.isEmpty() ? List.<UseFinding>of() : List.of(UseFinding.found(item, subject, evidence)))
                .otherwise(List.of(UseFinding.unknown(item, subject, Searches.NO_RESPONSE)))
                .map(found -> found.stream()
                        .map(each -> each.withKind(UseFinding.Kind.SETTING))
                        .toList());
    }

    /**
     * Returns the evidence that a subscription without unread messages still gets messages, or an empty string. It has
     * no consumer, so a recent message can be missing from its backlog only if the queue has dropped it.
     */
    private static String droppedArrivals(QueueLoad load) {
        long dropped = load.sum(each -> {
            QueueCounters counters = each.stats().counters();
            return counters.expired() + counters.overflowed() + counters.purged() + counters.deadLettered();
        });
        return dropped > 0 && load.total(QueuePast.Point::in) > 0
                ? "its queue got messages within the last hour, and has dropped unread ones"
                : "";
    }

    private Searches.Search searchFor(TenantRecord tenant, MatchChange change) {
        String item = ItemNames.subscription(tenant.name(), change.path());
        String subject = subject(change.parts(), change.name());
        return new Searches.Search(
                () -> usesOf(tenant, change, item),
                () -> List.of(UseFinding.unknown(item, subject, Searches.NO_RESPONSE)));
    }

    private Future<List<UseFinding>> usesOf(TenantRecord tenant, MatchChange change, String item) {
        SearchStep uses = ShardUseSearch.firstOf(List.of(
                search.ofSubscriptions(tenant, change.parts(), change.name(), /* others= */ false, item),
                () -> arrivals(change.parts(), change.name(), item)));
        return change.survey(search.shards())
                .map(found -> found.stream().allMatch(change::widens))
                .otherwise(false)
                .compose(widens -> widens ? Future.succeededFuture(List.<UseFinding>of()) : uses.get())
                .map(found -> found.stream()
                        .map(use -> new UseFinding(item, use.what() + CAUSE, use.known(), use.kind(), ""))
                        .toList());
    }
}
