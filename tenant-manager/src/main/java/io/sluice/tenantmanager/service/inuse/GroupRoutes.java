package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The exchanges and bindings that one queue group would have after some planned changes. The checks of {@code --safe}
 * use it to find out where messages could still be routed.
 *
 * <p>An instance serves one request, and reads each list from the group's data shard at most once. Its futures fail if
 * that shard does not respond. Safe for any thread.
 */
final class GroupRoutes {
    /** The maximum number of exchanges, and of bindings, that are read. */
    static final int MAX_ITEMS = 20_000;

    /** The maximum number of results of {@link #alternateRoutesTo}. Further exchanges are not examined. */
    private static final int MAX_ALTERNATE_SOURCES = 100;

    private static final int PAGE_SIZE = 500;

    private final ShardUseSearch uses;
    private final GroupRecord group;
    private final List<RoutingChange> changes;
    private final Map<String, Future<Set<String>>> leadingByKey = new TreeMap<>();
    private @Nullable Future<HomePolicies> policies;
    private @Nullable Future<List<RoutingChange>> declared;
    private @Nullable Future<List<RoutingChange>> all;
    private @Nullable Future<Graph> graph;
    private @Nullable Future<Set<String>> leading;

    /**
     * The routes of the group, from their ends to their sources.
     *
     * @param intoQueue the exchanges that are bound to each queue
     * @param intoExchange the exchanges that lead to each exchange, by a binding or as their alternate exchange
     * @param removals for each alternate exchange, changes that would remove the exchanges' links to it
     */
    private record Graph(
            Map<String, List<String>> intoQueue,
            Map<String, List<String>> intoExchange,
            Map<String, List<RoutingChange>> removals) {

        /** Returns these exchanges, and all exchanges that lead to them. */
        Set<String> upstreamOf(Collection<String> exchanges) {
            Set<String> names = new TreeSet<>();
            ArrayDeque<String> open = new ArrayDeque<>(exchanges);
            while (!open.isEmpty()) {
                String name = open.remove();
                if (names.add(name)) {
                    open.addAll(intoExchange.getOrDefault(name, List.of()));
                }
            }
            return names;
        }

        Set<String> leadingToQueues() {
            List<String> bound = new ArrayList<>(List.of(ExchangeSpec.DEFAULT_NAME));
            intoQueue.values().forEach(bound::addAll);
            return upstreamOf(bound);
        }
    }

    GroupRoutes(ShardUseSearch uses, GroupRecord group, List<RoutingChange> changes) {
        this.uses = uses;
        this.group = group;
        this.changes = changes;
    }

    /** Returns the exchanges that the shard has now. */
    Future<List<ExchangeSpec>> presentExchanges() {
        return declared().map(GroupRoutes::exchanges);
    }

    /** Returns whether the remaining bindings route all messages of a removed binding. */
    Future<Boolean> covers(BindingSpec removed) {
        return all().compose(found -> uses.control()
                .runOnWorker(() -> Future.succeededFuture(
                        new BindingCover(exchanges(found), bindings(found)).covers(stored(removed)))));
    }

    /** Returns whether bindings or alternate exchanges lead from the exchange to a queue, for any routing key. */
    synchronized Future<Boolean> leadsToQueue(String exchange) {
        if (leading == null) {
            leading = onWorker(Graph::leadingToQueues);
        }
        return leading.map(names -> names.contains(exchange));
    }

    /** Returns whether such a route exists for this routing key. */
    synchronized Future<Boolean> leadsToQueue(String exchange, String key) {
        return leadingByKey.computeIfAbsent(key, this::leadingFor).map(names -> names.contains(exchange));
    }

    private Future<Set<String>> leadingFor(String key) {
        return all().compose(found -> policies()
                .compose(present -> uses.control().runOnWorker(() -> {
                    BindingCover cover = new BindingCover(exchanges(found), List.of());
                    List<RoutingChange> matching = found.stream()
                            .filter(each ->
                                    !(each instanceof RoutingChange.Bind bind) || cover.mayMatch(bind.binding(), key))
                            .toList();
                    return Future.succeededFuture(graphOf(matching, present).leadingToQueues());
                })));
    }

    private synchronized Future<HomePolicies> policies() {
        if (policies == null) {
            policies = HomePolicies.read(uses.shards(), group, present -> present);
        }
        return policies;
    }

    /**
     * Finds the exchanges whose alternate exchange leads to the queue. For each, it returns a hypothetical change that
     * would remove that route. A shard can report the use of whatever a change would remove, so the caller sends these
     * changes as queries to find out whether the exchanges are in use.
     */
    Future<List<RoutingChange>> alternateRoutesTo(String queue) {
        return onWorker(routes -> routes.upstreamOf(routes.intoQueue.getOrDefault(queue, List.of())).stream()
                .flatMap(name -> routes.removals.getOrDefault(name, List.of()).stream())
                .distinct()
                .limit(MAX_ALTERNATE_SOURCES)
                .toList());
    }

    private <T> Future<T> onWorker(Function<Graph, T> search) {
        return graph().compose(
                        routes -> uses.control().runOnWorker(() -> Future.succeededFuture(search.apply(routes))));
    }

    private synchronized Future<Graph> graph() {
        if (graph == null) {
            graph = all().compose(found -> policies()
                    .compose(present ->
                            uses.control().runOnWorker(() -> Future.succeededFuture(graphOf(found, present)))));
        }
        return graph;
    }

    private Graph graphOf(List<RoutingChange> found, HomePolicies present) {
        HomePolicies policies = new Assumption.InGroup(Map.of(), changes).applyTo(present);
        Graph routes = new Graph(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        for (BindingSpec binding : bindings(found)) {
            add(binding.toExchange() ? routes.intoExchange : routes.intoQueue, binding.destination(), binding.source());
        }
        Stream.concat(ExchangeSpec.BUILT_IN.stream(), exchanges(found).stream()).forEach(each -> {
            String alternate = each.alternate().isEmpty() ? policies.alternateOf(each.name()) : each.alternate();
            if (alternate.isEmpty()) {
                return;
            }
            add(routes.intoExchange, alternate, each.name());
            if (ExchangeSpec.BUILT_IN.contains(each)) {
                // A built-in exchange cannot be deleted, and only a policy gives it an alternate exchange.
                policies.all().stream()
                        .filter(policy -> policy.alternate().equals(alternate))
                        .forEach(policy ->
                                add(routes.removals, alternate, new RoutingChange.DeletePolicy(policy.name())));
            } else {
                add(routes.removals, alternate, new RoutingChange.DeleteExchange(each.name(), false));
            }
        });
        return routes;
    }

    private static <T> void add(Map<String, List<T>> lists, String name, T item) {
        lists.computeIfAbsent(name, any -> new ArrayList<>()).add(item);
    }

    private synchronized Future<List<RoutingChange>> declared() {
        if (declared == null) {
            declared = list(/* ofBindings= */ false, /* afterId= */ 0, new ArrayList<>());
        }
        return declared;
    }

    private synchronized Future<List<RoutingChange>> all() {
        if (all == null) {
            all = declared()
                    .compose(exchanges -> list(/* ofBindings= */ true, /* afterId= */ 0, new ArrayList<>())
                            .map(bindings -> Stream.of(exchanges, bindings, changes)
                                    .flatMap(List::stream)
                                    .toList()));
        }
        return all;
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

    /** Returns the binding with the stored name of its queue, since a binding may name the queue by its alias. */
    private static BindingSpec stored(BindingSpec binding) {
        return binding.toExchange() ? binding : binding.withDestination(MappedNames.queue(binding.destination()));
    }

    private Future<List<RoutingChange>> list(boolean ofBindings, long afterId, List<RoutingChange> found) {
        var wanted = new RoutingPage.Wanted(group.id(), ofBindings, afterId, PAGE_SIZE);
        return Surveys.withTimeout(uses.shards().ask(group.shard(), ShardQuestion.ROUTING, wanted))
                .compose(page -> {
                    page.items().forEach(item -> found.add(item.decoded()));
                    return page.items().size() < PAGE_SIZE || found.size() >= MAX_ITEMS
                            ? Future.succeededFuture(found)
                            : list(ofBindings, page.items().get(PAGE_SIZE - 1).id(), found);
                });
    }
}
