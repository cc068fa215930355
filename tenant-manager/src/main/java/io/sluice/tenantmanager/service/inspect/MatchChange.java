package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A new or changed declaration of a subscription in a tenant's definition, which may change the subscription's
 * <em>match</em>: its filter on the message key, and its selector.
 *
 * <p>The definitions alone do not show whether the match changes, since consumers create subscriptions too.
 * {@link #survey} therefore reads the present match from the data shards, and {@link #widens} compares it with the
 * declared one. Safe for any thread.
 */
public final class MatchChange {
    private final List<QueuePart> parts;
    private final QueueRecord after;
    private final String name;

    /**
     * Caches the comparisons. The partitions usually have the same filter and selector, and parsing and comparing them
     * is costly.
     */
    private final Map<Present, Relation> relations = new ConcurrentHashMap<>();

    private record Present(String filter, String where) {}

    /** How the declared filter and selector compare with the present ones. */
    private enum Relation {
        SAME,
        /** They are written differently, but provably match the same messages. */
        EQUIVALENT,
        WIDER,
        OTHER
    }

    private MatchChange(List<QueuePart> parts, QueueRecord after, String name) {
        this.parts = parts;
        this.after = after;
        this.name = name;
    }

    /**
     * Returns the new and changed declarations in existing queues, except in work queues, which have no subscriptions.
     */
    public static List<MatchChange> between(TenantRecord before, TenantRecord after) {
        List<MatchChange> changes = new ArrayList<>();
        for (GroupRecord group : after.homeGroups().values()) {
            for (QueueRecord queue : group.queues().values()) {
                List<QueuePart> parts =
                        queue.declaredSubscriptions().isEmpty() ? List.of() : before.parts(group.name(), queue.name());
                QueueRecord old = parts.isEmpty() ? null : parts.get(0).queue();
                if (old != null && old.form() != GroupForm.WORK) {
                    queue.declaredSubscriptions().keySet().stream()
                            .filter(name -> !declaration(old, name).equals(declaration(queue, name)))
                            .forEach(name -> changes.add(new MatchChange(parts, queue, name)));
                }
            }
        }
        return changes;
    }

    /** Returns the declared filter and selector, or an empty list if the subscription is not declared. */
    private static List<String> declaration(QueueRecord queue, String name) {
        String filter = queue.declaredSubscriptions().get(name);
        String where = queue.options().get(QueueOption.SELECTORS).entries().getOrDefault(name, "");
        return filter == null ? List.of() : List.of(filter, where);
    }

    /** Returns the partitions of the queue before the change. */
    public List<QueuePart> parts() {
        return parts;
    }

    /** Returns the queue after the change. */
    public QueueRecord after() {
        return after;
    }

    /** Returns the name of the subscription. */
    public String name() {
        return name;
    }

    /** Returns the names of the group, the queue and the subscription. */
    public List<String> path() {
        return List.of(homeGroup().name(), after.name(), name);
    }

    /** Returns whether the same request changes the queue type. */
    public boolean changesQueueType() {
        return parts.get(0).queue().form() != after.form();
    }

    public GroupRecord homeGroup() {
        return parts.get(0).group();
    }

    /** Returns one survey for each partition. It is {@link MatchSurvey#NOTHING} where nothing would change. */
    public Future<List<MatchSurvey>> survey(DataShards shards) {
        return PartitionCalls.each(parts, part -> {
            var query = new MatchSurvey.Query(part.group().id(), part.queue().id(), name);
            return shards.ask(part.group().shard(), ShardQuestion.MATCH_SURVEY, query)
                    .map(found -> found.named().stream().anyMatch(this::isDeclared) ? MatchSurvey.NOTHING : found);
        });
    }

    private boolean isDeclared(DurablePage.Durable present) {
        return relationTo(present) == Relation.SAME;
    }

    /** Returns whether the subscription provably gets every message that it gets now in the surveyed partition. */
    public boolean widens(MatchSurvey survey) {
        return survey.named().stream().allMatch(present -> relationTo(present) != Relation.OTHER);
    }

    /** Returns whether the subscription provably gets the same messages as now in the surveyed partition. */
    public boolean isEquivalent(MatchSurvey survey) {
        return survey.named().stream().allMatch(present -> relationTo(present) == Relation.EQUIVALENT);
    }

    private Relation relationTo(DurablePage.Durable present) {
        return relations.computeIfAbsent(new Present(present.filter(), present.where()), this::compare);
    }

    private Relation compare(Present present) {
        Selector declared = after.selector(name);
        Selector selector = Selector.parse(present.where());
        if (present.filter().equals(filter()) && selector.equals(declared)) {
            return Relation.SAME;
        }
        KeySyntax syntax = after.options().get(QueueOption.KEY_SYNTAX);
        if (!syntax.covers(filter(), present.filter()) || !declared.covers(selector)) {
            return Relation.OTHER;
        }
        return syntax.covers(present.filter(), filter()) && selector.covers(declared)
                ? Relation.EQUIVALENT
                : Relation.WIDER;
    }

    private String filter() {
        String declared = after.declaredSubscriptions().getOrDefault(name, "");
        return declared.isEmpty() ? KeyFilter.ALL : declared;
    }
}
