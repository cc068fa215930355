package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardQuestion;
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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges one change of a binding or policy by its outcome. Removing a binding is harmless if other bindings route its
 * messages. Changing a policy matters only where it changes the effective options of a queue, or an alternate exchange.
 * Safe for any thread.
 */
public final class RoutingHarms {
    private static final int PAGE_SIZE = 500;

    /** Further bindings are not read, and so cannot replace a removed one. */
    private static final int MAX_ITEMS = 20_000;

    private final ControlService control;
    private final ShardUseSearch uses;
    private final QueueHarms queues;
    private final Subject subject;

    /** The change that is judged. It is valid. */
    public record Subject(TenantRecord tenant, GroupRecord group, RoutingChange change, Assumption assumed) {}

    /** @param queues those with a change in a harmful direction */
    private record PolicyOutcome(List<QueueHarms.Changed> queues, boolean losesAlternate) {}

    RoutingHarms(QueueHarms queues, Subject subject) {
        this.control = queues.control();
        this.uses = queues.uses();
        this.queues = queues;
        this.subject = subject;
    }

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
                                failure -> Future.succeededFuture(
                                        List.of(uses.ofSilentPolicy(subject.tenant, subject.group, policyName())))));
    }

    /** Removes the losses that a shard has counted, but that another binding or an assumed change prevents. */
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
                && !subject.group.holdsPartitions()
                && control.state().has(FormatFeature.PARTITION_POLICIES);
    }

    private String policyName() {
        return subject.change instanceof RoutingChange.PutPolicy put
                ? put.policy().name()
                : ((RoutingChange.DeletePolicy) subject.change).name();
    }

    /** @param inShard searches the routes that the change removes from the policies that the shard has */
    private Future<List<UseFinding>> ofPolicy(PolicyOutcome outcome, ShardUseSearch.Look inShard) {
        List<ShardUseSearch.Look> routes = new ArrayList<>(outcome.losesAlternate ? List.of(inShard) : List.of());
        outcome.queues.stream()
                .filter(QueueHarms.Changed::losesRoute)
                .forEach(each -> routes.add(uses.ofPolicyRoute(subject.tenant, policyName(), each.parts())));
        return Searches.join(List.of(
                ShardUseSearch.firstOf(routes).get(), Searches.all(queues.searches(subject.tenant, outcome.queues))));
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
                                survey.queues().stream()
                                        .filter(row -> LocalQueueIds.isLocal(row.queueId()))
                                        .map(row -> new QueueRecord(
                                                row.queueId(), row.name(), row.ownOptions(), new TreeMap<>(), 0, true))
                                        .map(queue -> List.of(new QueuePart(group, queue))))
                        .toList());
    }

    private List<QueueHarms.Changed> changed(List<List<QueuePart>> all, HomePolicies before, HomePolicies after) {
        List<QueueHarms.Changed> changed = new ArrayList<>();
        for (List<QueuePart> parts : all) {
            QueueRecord queue = parts.get(0).queue();
            QueueOptions own = subject.assumed.in(subject.group).queues().getOrDefault(queue.name(), queue.options());
            PolicySpec old = before.choose(queue, own);
            PolicySpec next = after.choose(queue, own);
            changed.add(new QueueHarms.Changed(
                    parts,
                    OptionChange.between(old == null ? own : old.over(own), next == null ? own : next.over(own)),
                    LocalQueueIds.isLocal(queue.id()) ? expiry(old, next) : List.of()));
        }
        changed.removeIf(QueueHarms.Changed::isEmpty);
        return changed;
    }

    private static List<QueueHarms.Other> expiry(@Nullable PolicySpec before, @Nullable PolicySpec after) {
        HarmRule rule = HarmTable.of(Scope.POLICY_KEY, PolicyKey.EXPIRES.label());
        long oldMs = before == null ? 0 : before.idleMs();
        long newMs = after == null ? 0 : after.idleMs();
        return rule.direction().covers(oldMs, newMs)
                ? List.of(new QueueHarms.Other(rule, rule.name() + " from " + oldMs + " to " + newMs, false))
                : List.of();
    }

    private Future<Boolean> losesAlternate(HomePolicies before, HomePolicies after) {
        if (before.all().stream().allMatch(policy -> policy.alternate().isEmpty())) {
            return Future.succeededFuture(false);
        }
        return list(false, 0, new ArrayList<>())
                .compose(declared -> control.runOnWorker(() -> Future.succeededFuture(declared.size() >= MAX_ITEMS
                        || Stream.concat(ExchangeSpec.BUILT_IN.stream(), exchanges(declared).stream())
                                .filter(exchange -> exchange.alternate().isEmpty())
                                .map(ExchangeSpec::name)
                                .anyMatch(name -> HarmRule.Direction.REPLACED.covers(
                                        before.alternateOf(name), after.alternateOf(name))))));
    }

    private Future<Boolean> isCovered(BindingSpec removed) {
        return list(false, 0, new ArrayList<>())
                .compose(exchanges -> list(true, 0, new ArrayList<>()).map(bindings -> {
                    List<RoutingChange> all = new ArrayList<>(exchanges);
                    all.addAll(bindings);
                    all.addAll(subject.assumed.in(subject.group).routing());
                    all.add(subject.change);
                    return all;
                }))
                .compose(all -> control.runOnWorker(() -> Future.succeededFuture(
                        new BindingCover(exchanges(all), bindings(all)).covers(stored(removed)))))
                .otherwise(false);
    }

    private static List<ExchangeSpec> exchanges(List<RoutingChange> changes) {
        return changes.stream()
                .flatMap(each -> each instanceof RoutingChange.DeclareExchange declare
                        ? Stream.of(declare.exchange())
                        : Stream.<ExchangeSpec>empty())
                .toList();
    }

    /** Returns the bindings that these changes leave. The map is sorted, since tenants could make hashes collide. */
    private static Collection<BindingSpec> bindings(List<RoutingChange> changes) {
        Map<ByteBuffer, BindingSpec> remaining = new TreeMap<>();
        Function<BindingSpec, ByteBuffer> key =
                binding -> ByteBuffer.wrap(new RoutingChange.Bind(stored(binding)).toBytes());
        for (RoutingChange change : changes) {
            if (change instanceof RoutingChange.Bind bind) {
                remaining.put(key.apply(bind.binding()), stored(bind.binding()));
            } else if (change instanceof RoutingChange.Unbind unbind) {
                remaining.remove(key.apply(unbind.binding()));
            }
        }
        return remaining.values();
    }

    /** A binding may name its queue by the alias. */
    private static BindingSpec stored(BindingSpec binding) {
        return binding.toExchange() ? binding : binding.withDestination(MappedNames.queue(binding.destination()));
    }

    private Future<List<RoutingChange>> list(boolean ofBindings, long afterId, List<RoutingChange> found) {
        var wanted = new RoutingPage.Wanted(subject.group.id(), ofBindings, afterId, PAGE_SIZE);
        return Surveys.withTimeout(uses.shards().ask(subject.group.shard(), ShardQuestion.ROUTING, wanted))
                .compose(page -> {
                    page.items().forEach(item -> found.add(item.decoded()));
                    return page.items().size() < PAGE_SIZE || found.size() >= MAX_ITEMS
                            ? Future.succeededFuture(found)
                            : list(ofBindings, page.items().get(PAGE_SIZE - 1).id(), found);
                });
    }
}
