package io.sluice.tenantmanager.service.check;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.MatchChange;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks a definition that declares a subscription which already exists with another filter or selector. The control
 * shard cannot detect that, since consumers also create subscriptions, directly in the data shard. So
 * {@code ChangeRequests} runs this check first, which queries the data shards.
 *
 * <p>Until the cluster enables {@link FormatFeature#CHANGED_MATCHES}, a subscription's filter and selector cannot
 * change. Such a definition is then refused, because the subscription would miss the messages that the declaration asks
 * for. Once that feature is enabled, {@link MatchChangeCheck} decides.
 *
 * <p>Safe for any thread.
 */
public final class DeclaredFilterCheck {
    private final ControlService control;
    private final DataShards shards;

    public DeclaredFilterCheck(ControlService control, DataShards shards) {
        this.control = control;
        this.shards = shards;
    }

    /** Completes with the first refusal, if there is one. A shard that does not respond also causes a refusal. */
    public Future<Optional<Refused>> check(ControlCommand command, Requester requester) {
        boolean declares = NamedQueues.of(command)
                .anyMatch(spec -> spec.options().containsKey(QueueOption.SUBSCRIPTIONS.label())
                        || spec.options().containsKey(QueueOption.SELECTORS.label()));
        TenantRecord after = declares && control.preview(command) instanceof Done done ? done.tenant() : null;
        TenantRecord before = after == null ? null : control.state().tenant(after.name());
        if (after == null || before == null) {
            return Future.succeededFuture(Optional.empty());
        } else if (control.state().has(FormatFeature.CHANGED_MATCHES)) {
            return new MatchChangeCheck(shards, requester).check(MatchChange.between(before, after));
        }
        List<Declared> added = new ArrayList<>();
        for (GroupRecord group : before.groups().values()) {
            Map<String, QueueRecord> changed =
                    after.groups().getOrDefault(group.name(), group).queues();
            for (QueueRecord queue : group.queues().values()) {
                changed.getOrDefault(queue.name(), queue)
                        .declaredSubscriptions()
                        .forEach((name, filter) -> {
                            if (!queue.declaredSubscriptions().containsKey(name)) {
                                added.add(new Declared(
                                        group,
                                        changed.getOrDefault(queue.name(), queue),
                                        name,
                                        filter.isEmpty() ? KeyFilter.ALL : filter));
                            }
                        });
            }
        }
        Promise<Optional<Refused>> outcome = Promise.promise();
        checkNext(added.iterator(), requester, outcome);
        return outcome.future();
    }

    /** Checks the remaining declarations one at a time, because a shard applies no entries while it serves a query. */
    private void checkNext(Iterator<Declared> left, Requester requester, Promise<Optional<Refused>> outcome) {
        if (!left.hasNext()) {
            outcome.complete(Optional.empty());
            return;
        }
        Declared next = left.next();
        shards.subscriptions(
                        next.group.shard(), next.group.id(), next.queue.id(), Names.justBefore(next.name), /* max= */ 1)
                .map(found ->
                        found.stream().filter(next::differsFrom).findFirst().map(next::refusal))
                .otherwise(failure -> Optional.of(requester.shardUnavailable(next.group, failure)))
                .onSuccess(refused -> {
                    if (refused.isPresent()) {
                        outcome.complete(refused);
                    } else {
                        checkNext(left, requester, outcome);
                    }
                });
    }

    private record Declared(GroupRecord group, QueueRecord queue, String name, String filter) {
        boolean differsFrom(SubscriptionStats found) {
            return found.name().equals(name)
                    && !(found.filter().equals(filter)
                            && Selector.parse(found.where()).equals(queue.selector(name)));
        }

        Refused refusal(SubscriptionStats found) {
            return new Refused(
                    Reason.CONFLICT,
                    "subscriptions",
                    "subscription '" + name + "' of queue " + group.name() + "/" + queue.name()
                            + " exists with the filter '" + found.filter()
                            + (found.where().isEmpty() && queue.selector(name).isAll()
                                    ? ""
                                    : "' and the selector '" + found.where())
                            + "', which cannot change: delete it first, or choose another name");
        }
    }
}
