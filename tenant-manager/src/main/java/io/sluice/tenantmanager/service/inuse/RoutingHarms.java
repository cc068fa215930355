package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.Consequence;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether one change of an exchange, binding or policy would harm clients, so that {@code --safe} can refuse
 * it. It judges the change by the routing that results. Removing a binding is harmless if other bindings route its
 * messages. Changing a policy matters only where it changes the options that apply to a queue, or an alternate
 * exchange. Safe for any thread.
 */
public final class RoutingHarms {
    private final ControlService control;
    private final ShardUseSearch uses;
    private final QueueHarms queues;
    private final Subject subject;
    private final GroupRoutes routing;

    /** The change to judge, which has passed validation. */
    public record Subject(TenantRecord tenant, GroupRecord group, RoutingChange change, Assumption assumed) {}

    /**
     * The effects of the change of a policy.
     *
     * @param queues the queues whose options change in a potentially harmful direction
     */
    private record PolicyOutcome(List<QueueHarms.Changed> queues, boolean losesAlternate) {}

    RoutingHarms(QueueHarms queues, Subject subject) {
        this.control = queues.control();
        this.uses = queues.uses();
        this.queues = queues;
        this.subject = subject;
        List<RoutingChange> changes =
                new ArrayList<>(subject.assumed.in(subject.group).routing());
        changes.add(subject.change);
        this.routing = new GroupRoutes(uses, subject.group, changes);
    }

    /** Returns the search for the clients that the change would harm. */
    public Removal removal() {
        Removal routes = uses.ofRouting(subject.tenant, subject.group, subject.change);
        if (subject.change instanceof RoutingChange.Unbind unbind) {
            return new Removal(
                    routes.tenant(),
                    routes.item(),
                    requester -> routes.uses()
                            .apply(requester)
                            .compose(found -> found.isEmpty()
                                    ? Future.succeededFuture(found)
                                    : isCovered(unbind.binding()).map(covered -> covered ? List.of() : found)));
        } else if (!isOfPolicy()) {
            return routes;
        }
        return new Removal(
                routes.tenant(),
                routes.item(),
                requester -> policyOutcome()
                        .compose(
                                outcome -> ofPolicy(outcome, () -> routes.uses().apply(requester)),
                                failure -> Future.succeededFuture(List.of(
                                        uses.ofUnavailablePolicy(subject.tenant, subject.group, policyName())))));
    }

    /**
     * Returns the forecast without the losses that a shard has counted, but that another binding or an earlier change
     * of the same {@code apply} prevents.
     */
    public Future<Forecast> corrected(Forecast counted) {
        Predicate<Consequence> all = any -> true;
        Future<Predicate<Consequence>> stays = Future.succeededFuture(all);
        if (counted.consequences().stream().noneMatch(Consequence::drops)) {
            return Future.succeededFuture(counted);
        } else if (subject.change instanceof RoutingChange.Unbind unbind) {
            stays = isCovered(unbind.binding()).map(covered -> any -> !covered);
        } else if (isOfPolicy() && !subject.assumed.groups().isEmpty()) {
            stays = policyOutcome().map(this::concerns).otherwise(all);
        }
        return stays.map(test -> new Forecast(
                counted.result(),
                counted.consequences().stream()
                        .filter(each -> each.messages() == Consequence.UNCOUNTED || test.test(each))
                        .toList()));
    }

    private Predicate<Consequence> concerns(PolicyOutcome outcome) {
        String tenant = subject.tenant.name();
        Set<String> items = new HashSet<>();
        outcome.queues.forEach(each -> items.add(each.item(subject.tenant)));
        if (outcome.losesAlternate || outcome.queues.stream().anyMatch(QueueHarms.Changed::losesRoute)) {
            items.add(ItemNames.group(tenant, subject.group.name()));
        }
        return each -> items.contains(ItemNames.subjectOf(tenant, each.what()));
    }

    private boolean isOfPolicy() {
        return subject.change.feature() == FormatFeature.POLICIES
                && subject.group.ready()
                && !subject.group.isSibling()
                && control.state().has(FormatFeature.PARTITION_POLICIES);
    }

    private String policyName() {
        return subject.change instanceof RoutingChange.PutPolicy put
                ? put.policy().name()
                : ((RoutingChange.DeletePolicy) subject.change).name();
    }

    /** @param inShard searches the routes that the change removes from the policies that the shard has */
    private Future<List<UseFinding>> ofPolicy(PolicyOutcome outcome, ShardUseSearch.SearchStep inShard) {
        List<ShardUseSearch.SearchStep> routes = new ArrayList<>(outcome.losesAlternate ? List.of(inShard) : List.of());
        outcome.queues.stream()
                .filter(QueueHarms.Changed::losesRoute)
                .forEach(each -> routes.add(uses.ofPolicyRoute(subject.tenant, policyName(), each.parts())));
        String item = ItemNames.of("policy", subject.tenant.name(), subject.group.name(), policyName());
        outcome.queues.stream()
                .filter(QueueHarms.Changed::losesRoute)
                .forEach(each -> routes.add(queues.ofRouteOfFallback(subject.tenant, each, item)));
        List<Searches.Search> searches = outcome.queues.stream()
                .flatMap(queue -> queues.searches(subject.tenant, List.of(queue)).stream()
                        .map(search -> underPolicy(search, queue.parts().get(0).queue())))
                .toList();
        return Searches.join(List.of(ShardUseSearch.firstOf(routes).get(), Searches.all(searches)))
                .map(found -> found.stream().distinct().toList());
    }

    /**
     * Makes the search report its findings under the policy's name instead of the queue's, if the queue is temporary or
     * the search times out. The next run may find other queues in these cases, so {@code --allow} could not name them.
     */
    private Searches.Search underPolicy(Searches.Search search, QueueRecord queue) {
        String item = ItemNames.of("policy", subject.tenant.name(), subject.group.name(), policyName());
        String what = "policy " + subject.group.name() + "/" + policyName() + " may harm queues that were not checked: "
                + Searches.NO_RESPONSE;
        UseFinding unchecked = new UseFinding(item, what, /* known= */ false, UseFinding.Kind.SETTING, "");
        return new Searches.Search(
                LocalQueueIds.isLocal(queue.id())
                        ? () -> search.step()
                                .get()
                                .map(found -> found.stream()
                                        .map(each -> each.withItem(item))
                                        .toList())
                        : search.step(),
                () -> search.otherwise().get().stream()
                        .map(each -> each.isWarning() ? each : unchecked)
                        .toList());
    }

    private Future<PolicyOutcome> policyOutcome() {
        return HomePolicies.read(uses.shards(), subject.group, policies -> policies)
                .compose(present -> control.runOnWorker(() -> {
                    HomePolicies before = subject.assumed.in(subject.group).applyTo(present);
                    HomePolicies after = before.after(subject.change);
                    return allQueues()
                            .compose(all -> losesAlternate(before, after)
                                    .compose(loses -> control.runOnWorker(() -> Future.succeededFuture(
                                            new PolicyOutcome(changed(all, before, after), loses)))));
                }));
    }

    /** Returns the partitions of each queue. Only the shard has the temporary queues. */
    private Future<List<List<QueuePart>>> allQueues() {
        GroupRecord group = subject.group;
        return new Surveys(control.state(), uses.shards())
                .all(group)
                .map(survey -> Stream.concat(
                                group.queues().values().stream()
                                        .filter(QueueRecord::ready)
                                        .map(queue -> subject.tenant.parts(group.name(), queue.name())),
                                ShardUseSearch.temporaryQueues(group, survey).stream()
                                        .map(List::of))
                        .toList());
    }

    private List<QueueHarms.Changed> changed(List<List<QueuePart>> all, HomePolicies before, HomePolicies after) {
        List<QueueHarms.Changed> changed = new ArrayList<>();
        for (List<QueuePart> parts : all) {
            QueueRecord queue = parts.get(0).queue();
            QueueOptions own = subject.assumed.in(subject.group).queues().getOrDefault(queue.name(), queue.options());
            PolicySpec old = before.choose(queue, own);
            PolicySpec next = after.choose(queue, own);
            QueueOptions options = next == null ? own : next.over(own);
            List<QueueHarms.Other> others = new ArrayList<>(unsupportedKeys(old, next));
            if (LocalQueueIds.isLocal(queue.id())) {
                others.addAll(expiry(old, next, options));
            }
            changed.add(QueueHarms.Changed.of(parts, old == null ? own : old.over(own), options, others, routing));
        }
        changed.removeIf(QueueHarms.Changed::isEmpty);
        return changed;
    }

    /**
     * Warns if a policy stops applying to a queue only because it gets a key that the queue's type does not support.
     */
    private List<QueueHarms.Other> unsupportedKeys(@Nullable PolicySpec old, @Nullable PolicySpec next) {
        if (old == null
                || !(subject.change instanceof RoutingChange.PutPolicy put)
                || !put.policy().name().equals(old.name())
                || !put.policy().pattern().equals(old.pattern())
                || !put.policy().applyTo().equals(old.applyTo())
                || put.policy().priority() != old.priority()
                || next != null && next.name().equals(old.name())) {
            return List.of();
        }
        String keys = put.policy().definition().keySet().stream()
                .filter(key -> !old.definition().containsKey(key))
                .collect(Collectors.joining(", "));
        return List.of(new QueueHarms.Other(
                new HarmRule(
                        Scope.POLICY,
                        "definition",
                        HarmRule.Direction.ANY,
                        HarmRule.Harm.UNGUARDS,
                        HarmRule.Check.WARNING),
                "the loss of policy " + old.name(),
                use -> HarmVerdict.warning(
                        "a policy applies only if the queue's type supports all its keys; check " + keys)));
    }

    private static List<QueueHarms.Other> expiry(
            @Nullable PolicySpec before, @Nullable PolicySpec after, QueueOptions options) {
        HarmRule rule = HarmTable.of(Scope.POLICY_KEY, PolicyKey.EXPIRES.label());
        long oldMs = before == null ? 0 : before.idleMs();
        long newMs = after == null ? 0 : after.idleMs();
        // The queue may also have an expiry of its own, which a survey does not report.
        String change = "its policy's " + rule.name() + " from " + (oldMs == 0 ? "none" : oldMs + " ms") + " to "
                + newMs + " ms";
        return rule.direction().covers(oldMs, newMs)
                ? List.of(new QueueHarms.Other(rule, change, use -> judgeExpiry(newMs, options, use)))
                : List.of();
    }

    private static HarmVerdict judgeExpiry(long idleMs, QueueOptions options, OptionChange.Use use) {
        long ttlMs = options.get(QueueOption.TTL_MS);
        if (idleMs <= ttlMs && use.hasRoute() && use.load().onlyForwards(Forwarding.EXPIRED, options)) {
            return HarmVerdict.harmful("the queue has no consumers, and would be deleted before it passes its messages"
                    + " on after " + ttlMs + " ms");
        }
        UseFinding finding = use.finding();
        long messages = use.load().sum(QueueLoad.Partition::messages);
        if (finding == null && messages == 0) {
            return HarmVerdict.HARMLESS;
        }
        String evidence = finding == null ? "it has " + Consequence.plural(messages, "message") : finding.what();
        return use.ofFallbackTime(idleMs)
                .or(
                        idleMs < OptionChange.MINUTE_MS
                                ? HarmVerdict.harmful("the queue would be deleted with its messages after only "
                                        + idleMs + " ms without a consumer, and " + evidence)
                                : HarmVerdict.warning(evidence));
    }

    private Future<Boolean> losesAlternate(HomePolicies before, HomePolicies after) {
        if (before.all().stream().allMatch(policy -> policy.alternate().isEmpty())) {
            return Future.succeededFuture(false);
        }
        return routing.presentExchanges()
                .compose(declared ->
                        control.runOnWorker(() -> Future.succeededFuture(declared.size() >= GroupRoutes.MAX_ITEMS
                                || Stream.concat(ExchangeSpec.BUILT_IN.stream(), declared.stream())
                                        .filter(exchange -> exchange.alternate().isEmpty())
                                        .map(ExchangeSpec::name)
                                        .anyMatch(name -> HarmRule.Direction.REPLACED.covers(
                                                before.alternateOf(name), after.alternateOf(name))))));
    }

    private Future<Boolean> isCovered(BindingSpec removed) {
        return routing.covers(removed).otherwise(false);
    }
}
