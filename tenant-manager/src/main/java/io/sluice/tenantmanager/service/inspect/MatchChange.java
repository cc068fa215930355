package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeyFilter;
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

/**
 * A new or changed declaration of a subscription. It changes the subscription's filter or selector if the subscription
 * exists with others. Only the shards can tell that, since consumers create subscriptions too. Safe for any thread.
 *
 * @param parts the partitions of the queue before the change
 * @param after the queue after the change
 * @param name the name of the subscription
 */
public record MatchChange(List<QueuePart> parts, QueueRecord after, String name) {

    /** Returns the declarations that differ, in the queues that could have named subscriptions before. */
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
        return present.filter().equals(filter())
                && Selector.parse(present.where()).equals(after.selector(name));
    }

    /** Returns whether the subscription provably gets every message that it gets now in the surveyed partition. */
    public boolean widens(MatchSurvey survey) {
        return survey.named().stream()
                .allMatch(present -> after.options().get(QueueOption.KEY_SYNTAX).covers(filter(), present.filter())
                        && after.selector(name).covers(Selector.parse(present.where())));
    }

    private String filter() {
        String declared = after.declaredSubscriptions().getOrDefault(name, "");
        return declared.isEmpty() ? KeyFilter.ALL : declared;
    }
}
