package io.sluice.queuegroups.machine.exchange;

import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.TextHeap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One exchange of {@link Exchanges} with its bindings, which it indexes according to its type, and matches for a
 * {@link RouteSearch}. The indexes are derived state.
 */
final class ExchangeNode {
    private static final int HEAP_BYTES = 620;
    private static final int ARGUMENT_HEAP_BYTES = 200;

    /** 0 for a built-in exchange. */
    final long id;

    final ExchangeSpec spec;
    /** The bindings whose source is this exchange. */
    final TreeSet<Binding> outgoing = new TreeSet<>(Binding.BY_CONTENT);
    /** The bindings whose destination is this exchange. */
    final TreeSet<Binding> incoming = new TreeSet<>(Binding.BY_ID);

    /**
     * When a message last reached the exchange; see {@code LastUseClock}. Snapshots omit it for a built-in exchange.
     */
    long lastUseMs;

    /** The bindings of a direct exchange by their keys; empty for the other types. */
    private final TreeMap<String, TreeSet<Binding>> byKey = new TreeMap<>();

    /** The index of a topic exchange; empty for the other types. */
    private final PatternTrie patterns = new PatternTrie();
    /** The index of a consistent-hash exchange; empty for the other types. */
    private final HashedBindings hashed = new HashedBindings();
    /** The type by which it routes. For a delayed exchange, that is the type which applies after the delay. */
    private final ExchangeType routesAs;

    ExchangeNode(long id, ExchangeSpec spec) {
        this.id = id;
        this.spec = spec;
        this.routesAs = spec.routesAs();
    }

    /** Returns the stored binding with the same content, or null. */
    @Nullable
    Binding find(Binding like) {
        Binding found = outgoing.ceiling(like);
        return found != null && Binding.BY_CONTENT.compare(found, like) == 0 ? found : null;
    }

    boolean isDelayed() {
        return spec.type() == ExchangeType.X_DELAYED_MESSAGE;
    }

    /** Whether the exchange serves publish/subscribe, and nobody subscribes at present. */
    boolean lacksSubscribers() {
        return (routesAs == ExchangeType.FANOUT || routesAs == ExchangeType.TOPIC)
                && outgoing.isEmpty()
                && spec.alternate().isEmpty();
    }

    /** Estimates the heap of the exchange, without its bindings and their index. */
    long heapBytes() {
        return HEAP_BYTES
                + TextHeap.bytes(spec.name())
                + TextHeap.bytes(spec.alternate())
                + (long) ARGUMENT_HEAP_BYTES * spec.arguments().size()
                + TextHeap.sum(spec.arguments().values());
    }

    /** Estimates the heap of the index of a topic or consistent-hash exchange. Returns 0 for the other types. */
    long indexHeapBytes() {
        return routesAs == ExchangeType.X_CONSISTENT_HASH
                ? (long) HashedBindings.BINDING_BYTES * outgoing.size()
                : patterns.heapBytes();
    }

    void add(Binding binding) {
        outgoing.add(binding);
        if (routesAs == ExchangeType.TOPIC) {
            patterns.add(binding);
        } else if (routesAs == ExchangeType.X_CONSISTENT_HASH) {
            hashed.add(binding);
        } else if (routesAs == ExchangeType.DIRECT) {
            byKey.computeIfAbsent(binding.spec().key(), key -> new TreeSet<>(Binding.BY_ID))
                    .add(binding);
        }
    }

    void remove(Binding binding) {
        outgoing.remove(binding);
        hashed.remove(binding);
        if (routesAs == ExchangeType.TOPIC) {
            patterns.remove(binding);
        }
        byKey.computeIfPresent(
                binding.spec().key(), (key, same) -> same.remove(binding) && same.isEmpty() ? null : same);
    }

    /** Passes each binding that matches the search's message to {@link RouteSearch#follow}. */
    void match(RouteSearch search) {
        switch (routesAs) {
            case FANOUT -> search.follow(outgoing);
            case TOPIC -> search.keys().forEach(key -> patterns.match(key, search));
            case DIRECT -> search.keys().forEach(key -> search.follow(byKey.get(key)));
            case HEADERS -> matchHeaders(search);
            case X_CONSISTENT_HASH -> hashed.match(spec, search);
            case X_DELAYED_MESSAGE -> throw new IllegalStateException("a delayed exchange routes as another type");
        }
    }

    private void matchHeaders(RouteSearch search) {
        for (Binding binding : outgoing) {
            if (!search.spendVisits(1 + binding.spec().arguments().size())) {
                return;
            }
            if (binding.matches(search.readHeaders())) {
                search.follow(List.of(binding));
            }
        }
    }
}
