package io.sluice.queuegroups.machine.exchange;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.machine.context.LastUseClock;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.TenantLedger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the exchanges, bindings and policies of one queue group, and counts the exchanges and bindings in the tenant's
 * ledger. {@link RoutingRules} decides which changes are allowed, and {@link RouteSearch} routes messages through them.
 *
 * <p>An <em>auto-delete</em> exchange is removed when the last binding of which it is the source is removed.
 *
 * <p><em>Invariants:</em> the source and the destination of every binding exist.
 */
public final class Exchanges {

    private final TenantLedger ledger;
    private final ToLongFunction<String> queueIds;
    private final DelayStore delayStore;
    private final LastUseClock clock;
    private final Policies policies = new Policies();
    private final ExchangeTraffic traffic = new ExchangeTraffic();
    /** The declared exchanges by id. Built-in exchanges are not stored, and the default exchange has no node at all. */
    private final StateMap<ExchangeNode> declared = new StateMap<>();

    private final StateMap<Binding> bindings = new StateMap<>();
    private final TreeMap<String, ExchangeNode> byName = new TreeMap<>();
    /** The bindings to each queue, by the id of the queue. */
    private final TreeMap<Long, TreeSet<Binding>> byQueue = new TreeMap<>();
    /** The latest id. Exchanges and bindings share one range of ids. */
    private long lastId;

    private long bindingBytes;
    private long exchangeBytes;

    /** Stores the waiting messages of delayed exchanges. */
    public interface DelayStore {
        /** Returns the id of the queue in which the messages of the exchange wait, or 0 if it has none. */
        long queueId(String exchange);

        /** Called after an exchange of any type was removed. */
        void onExchangeRemoved(String exchange);
    }

    /**
     * Creates a group's routing without declared exchanges.
     *
     * @param queueIds returns the id of the queue with a given name or alias, or 0 if there is none
     */
    public Exchanges(TenantLedger ledger, ToLongFunction<String> queueIds, DelayStore delayStore, LastUseClock clock) {
        this.clock = clock;
        this.delayStore = delayStore;
        this.ledger = ledger;
        this.queueIds = queueIds;
    }

    public Policies policies() {
        return policies;
    }

    public ExchangeTraffic traffic() {
        return traffic;
    }

    /**
     * Counts messages that are not mandatory, and that reached no queue. Publishing to a fanout or topic exchange
     * without subscribers is ordinary, and does not count.
     */
    public void countDropped(String name, int messages) {
        ExchangeNode exchange = find(name);
        if (exchange == null || !exchange.lacksSubscribers()) {
            traffic.countDropped(name, messages);
        }
    }

    /** Returns whether a delayed exchange has this name. */
    public boolean isDelayed(String name) {
        ExchangeNode exchange = byName.get(name);
        return exchange != null && exchange.isDelayed();
    }

    long delayQueueId(String exchange) {
        return delayStore.queueId(exchange);
    }

    long queueId(String name) {
        return queueIds.applyAsLong(name);
    }

    /**
     * Returns the exchange with this name, or null if it does not exist or is the default exchange. A built-in exchange
     * enters the index only with its first binding, since most groups never use one. Until then, each call returns a
     * new node for it.
     */
    @Nullable
    ExchangeNode find(String name) {
        ExchangeNode found = byName.get(name);
        if (found != null || !name.startsWith("amq.")) {
            return found;
        }
        return ExchangeSpec.BUILT_IN.stream()
                .filter(spec -> spec.name().equals(name))
                .findAny()
                .map(spec -> new ExchangeNode(0, spec))
                .orElse(null);
    }

    /** Returns an exchange that must exist, and adds it to the index if it is a built-in one. */
    private ExchangeNode getAndIndex(String name) {
        ExchangeNode exchange = Objects.requireNonNull(find(name));
        byName.put(name, exchange);
        return exchange;
    }

    void declare(ExchangeSpec spec) {
        put(new ExchangeNode(++lastId, spec)).lastUseMs = clock.initial();
    }

    /**
     * Adds a binding without any check.
     *
     * @param queueId the id of the destination queue; 0 if the destination is an exchange
     */
    void bind(BindingSpec spec, long queueId) {
        put(new Binding(++lastId, spec, queueId)).lastUseMs = clock.initial();
    }

    LastUseClock clock() {
        return clock;
    }

    /** Records that a message has reached the exchange. Does nothing unless the time is later than the recorded one. */
    void markUsed(ExchangeNode exchange, long lastUseMs) {
        if (exchange.lastUseMs < lastUseMs) {
            declared.beforeChange(exchange.id);
            exchange.lastUseMs = lastUseMs;
        }
    }

    void markUsed(Binding binding, long lastUseMs) {
        if (binding.lastUseMs < lastUseMs) {
            bindings.beforeChange(binding.id());
            binding.lastUseMs = lastUseMs;
        }
    }

    /** Returns the stored binding with the spec's content, or null. */
    @Nullable
    Binding find(BindingSpec spec) {
        ExchangeNode source = find(spec.source());
        long queueId = spec.toExchange() ? 0 : queueId(spec.destination());
        return source == null || queueId == 0 && !spec.toExchange() ? null : source.find(new Binding(0, spec, queueId));
    }

    private ExchangeNode put(ExchangeNode exchange) {
        declared.put(exchange.id, exchange);
        byName.put(exchange.spec.name(), exchange);
        ledger.addRouting(1, 0);
        exchangeBytes += exchange.heapBytes();
        return exchange;
    }

    private Binding put(Binding binding) {
        bindings.put(binding.id(), binding);
        ExchangeNode source = getAndIndex(binding.spec().source());
        bindingBytes -= source.indexHeapBytes();
        source.add(binding);
        bindingsToDestinationOf(binding).add(binding);
        bindingBytes += binding.heapBytes() + source.indexHeapBytes();
        ledger.addRouting(0, 1);
        return binding;
    }

    /** Returns the set of all bindings that have the same destination as this one. Creates the set if necessary. */
    private Set<Binding> bindingsToDestinationOf(Binding binding) {
        return binding.spec().toExchange()
                ? getAndIndex(binding.spec().destination()).incoming
                : byQueue.computeIfAbsent(binding.queueId(), id -> new TreeSet<>(Binding.BY_ID));
    }

    /** Returns a copy of the bindings to a queue, so that the caller may change the bindings while it iterates. */
    private List<Binding> copyOfBindingsTo(long queueId) {
        return List.copyOf(byQueue.getOrDefault(queueId, new TreeSet<>(Binding.BY_ID)));
    }

    /** Returns the bindings to a queue, without copying them. */
    Collection<Binding> bindingsTo(long queueId) {
        Set<Binding> bound = byQueue.get(queueId);
        return bound == null ? List.of() : bound;
    }

    /** Returns the built-in exchanges, followed by the declared ones. */
    Iterable<ExchangeNode> all() {
        return () -> Stream.concat(
                        ExchangeSpec.BUILT_IN.stream().flatMap(spec -> Stream.ofNullable(find(spec.name()))),
                        byName.values().stream().filter(each -> each.id != 0))
                .iterator();
    }

    /** Returns whether one of the {@code max} oldest bindings to the queue satisfies the predicate. */
    public boolean anyBindingOf(long queueId, int max, Predicate<BindingSpec> wanted) {
        TreeSet<Binding> all = byQueue.get(queueId);
        return all != null && all.stream().limit(max).map(Binding::spec).anyMatch(wanted);
    }

    /**
     * Returns the changes that would recreate the bindings to a queue, for an undeletion or a merge. They begin with
     * the declarations of the sources that are auto-delete exchanges, which may be removed with these bindings. They do
     * not include the bindings from other exchanges to those sources.
     */
    public List<RoutingChange> changesThatBind(long queueId) {
        Map<String, RoutingChange> sources = new TreeMap<>();
        List<RoutingChange> changes = new ArrayList<>();
        for (Binding binding : copyOfBindingsTo(queueId)) {
            ExchangeSpec source = getAndIndex(binding.spec().source()).spec;
            if (source.autoDelete()) {
                sources.put(source.name(), new RoutingChange.DeclareExchange(source));
            }
            changes.add(new RoutingChange.Bind(binding.spec()));
        }
        changes.addAll(0, sources.values());
        return changes;
    }

    /** Binds a second queue as the first one is bound, without checking any limit. The original bindings stay. */
    public void copyBindings(long fromQueueId, long toQueueId) {
        for (Binding binding : copyOfBindingsTo(fromQueueId)) {
            put(new Binding(++lastId, binding.spec(), toQueueId)).lastUseMs = binding.lastUseMs;
        }
    }

    /** Estimates the heap of the bindings to a queue, from the average size of all bindings. */
    public long heapBytesOf(long queueId) {
        Set<Binding> bound = byQueue.get(queueId);
        return bound == null ? 0 : bindingBytes / bindings.size() * bound.size();
    }

    public TenantCounts counts() {
        return new TenantCounts(/* subscriptions= */ 0, /* localQueues= */ 0, declared.size(), bindings.size());
    }

    /** Removes the bindings to a queue, and then each auto-delete exchange that has lost its last binding. */
    public void unbindQueue(long queueId) {
        Set<Binding> bound = byQueue.get(queueId);
        if (bound != null) {
            remove(bound, List.of());
        }
    }

    /**
     * Removes the given bindings, and the given declared exchanges with all bindings from and to them. Then removes
     * each auto-delete exchange that has lost its last binding, which can cascade.
     */
    void remove(Collection<Binding> unbound, List<ExchangeNode> deleted) {
        ArrayDeque<ExchangeNode> toRemove = new ArrayDeque<>(deleted);
        unbind(unbound, toRemove);
        while (!toRemove.isEmpty()) {
            ExchangeNode exchange = toRemove.remove();
            if (declared.remove(exchange.id) != null) {
                unbind(exchange.outgoing, toRemove);
                unbind(exchange.incoming, toRemove);
                byName.remove(exchange.spec.name());
                traffic.removeExchange(exchange.spec.name());
                ledger.addRouting(-1, 0);
                exchangeBytes -= exchange.heapBytes();
                delayStore.onExchangeRemoved(exchange.spec.name());
            }
        }
    }

    private void unbind(Collection<Binding> unbound, ArrayDeque<ExchangeNode> toRemove) {
        for (Binding binding : List.copyOf(unbound)) {
            ExchangeNode source = getAndIndex(binding.spec().source());
            bindingBytes -= binding.heapBytes() + source.indexHeapBytes();
            source.remove(binding);
            bindingBytes += source.indexHeapBytes();
            Set<Binding> others = bindingsToDestinationOf(binding);
            others.remove(binding);
            if (others.isEmpty()) {
                byQueue.remove(binding.queueId());
            }
            bindings.remove(binding.id());
            ledger.addRouting(0, -1);
            if (source.spec.autoDelete() && source.outgoing.isEmpty()) {
                toRemove.add(source);
            }
        }
    }

    /** Removes as many bindings and exchanges as the budget allows, for a group that was deleted or has moved away. */
    public void removeSome(WorkBudget budget) {
        while (!isEmpty() && budget.take(1)) {
            Binding binding = bindings.after(null);
            if (binding != null) {
                remove(List.of(binding), List.of());
            } else {
                remove(List.of(), List.of(Objects.requireNonNull(declared.after(null))));
            }
        }
    }

    /** Returns whether the group has no declared exchange and no binding. It may still have policies. */
    public boolean isEmpty() {
        return declared.isEmpty() && bindings.isEmpty();
    }

    /** Adds the numbers of exchanges and bindings to a tenant's ledger, where they count against its limits. */
    public void countIn(TenantLedger tenant) {
        tenant.addRouting(declared.size(), bindings.size());
    }

    /** Estimates the heap of the exchanges, bindings and policies. */
    public long heapBytes() {
        return policies.heapBytes() + bindingBytes + exchangeBytes;
    }

    /**
     * Returns up to {@code max} items after an id, by ascending id, as the changes that would create them.
     *
     * @param ofBindings true to list the bindings, false to list the declared exchanges
     */
    public SortedMap<Long, RoutingChange> list(boolean ofBindings, long afterId, int max) {
        SortedMap<Long, RoutingChange> page = new TreeMap<>();
        if (ofBindings) {
            Stream.iterate(bindings.after(afterId), Objects::nonNull, each -> bindings.after(each.id()))
                    .limit(max)
                    .forEach(each -> page.put(each.id(), new RoutingChange.Bind(each.spec())));
        } else {
            Stream.iterate(declared.after(afterId), Objects::nonNull, each -> declared.after(each.id))
                    .limit(max)
                    .forEach(each -> page.put(each.id, new RoutingChange.DeclareExchange(each.spec)));
        }
        return page;
    }

    /** As {@link #list}, for the bindings to one queue. */
    public SortedMap<Long, RoutingChange> listTo(long queueId, long afterId, int max) {
        SortedMap<Long, RoutingChange> page = new TreeMap<>();
        TreeSet<Binding> bound = byQueue.get(queueId);
        if (bound != null) {
            Binding first = bound.higher(new Binding(afterId, bound.first().spec(), queueId));
            Stream.iterate(first, Objects::nonNull, bound::higher)
                    .limit(max)
                    .forEach(each -> page.put(each.id(), new RoutingChange.Bind(each.spec())));
        }
        return page;
    }

    public void verify(LongPredicate queueExists) {
        policies.verify();
        byQueue.keySet().forEach(id -> Check.that(queueExists.test(id), "a binding has no queue"));
        long toQueues = byQueue.values().stream().mapToLong(Set::size).sum();
        long toExchanges =
                byName.values().stream().mapToLong(each -> each.incoming.size()).sum();
        Check.same(bindings.size(), toQueues + toExchanges, "bindings by destination");
        Check.same(
                bindings.size(),
                byName.values().stream().mapToLong(each -> each.outgoing.size()).sum(),
                "bindings by source");
    }

    public void write(StateWriter out) {
        out.varint(lastId);
        declared.write(out, (exchange, to) -> {
            to.varint(exchange.id);
            to.bytes(new RoutingChange.DeclareExchange(exchange.spec).toBytes());
            LastUseClock.write(to, exchange.lastUseMs);
        });
        bindings.write(out, (binding, to) -> {
            to.varint(binding.id());
            to.bytes(new RoutingChange.Bind(binding.spec()).toBytes());
            to.varint(binding.queueId());
            LastUseClock.write(to, binding.lastUseMs);
        });
        if (out.has(FormatFeature.POLICIES)) {
            policies.write(out);
        }
    }

    public void read(StateReader in) {
        lastId = in.varint();
        for (int left = in.count(); left > 0; left--) {
            put(new ExchangeNode(in.varint(), ((RoutingChange.DeclareExchange) readChange(in)).exchange())).lastUseMs =
                    LastUseClock.read(in);
        }
        for (int left = in.count(); left > 0; left--) {
            put(new Binding(in.varint(), ((RoutingChange.Bind) readChange(in)).binding(), in.queueId(in.varint())))
                            .lastUseMs =
                    LastUseClock.read(in);
        }
        if (in.has(FormatFeature.POLICIES)) {
            policies.read(in);
        }
    }

    private static RoutingChange readChange(StateReader in) {
        return RoutingChange.ofBytes(in.bytes(in.count()));
    }
}
