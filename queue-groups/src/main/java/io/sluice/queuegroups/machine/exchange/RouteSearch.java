package io.sluice.queuegroups.machine.exchange;

import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageHistory;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.RabbitOrigin;
import io.sluice.protocol.Routing;
import io.sluice.queuegroups.machine.exchange.ExchangeTraffic.Outcome;
import io.sluice.queuegroups.machine.exchange.ExchangeTraffic.Pass;
import it.unimi.dsi.fastutil.longs.LongAVLTreeSet;
import it.unimi.dsi.fastutil.longs.LongSortedSet;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The search for the queues of one message: breadth first, and each exchange once. It only notes their use. */
public final class RouteSearch {
    public static final int MAX_QUEUES = 4096;

    /** Of exchanges, bindings, their arguments and the words of their patterns. */
    public static final int MAX_VISITS = 100_000;

    /** So that the largest patterns of policies and the longest name stay within {@link #MAX_VISITS}. */
    private static final int PATTERN_STEPS_PER_VISIT = 8;

    private final Exchanges exchanges;
    private final List<String> keys = new ArrayList<>(1);
    private final ByteBuffer entry;
    private final int position;
    private final Set<String> seen = new TreeSet<>();
    private final ArrayDeque<String> waiting = new ArrayDeque<>(2);
    private final LongSortedSet queueIds = new LongAVLTreeSet();
    private final List<Pass> passes = new ArrayList<>(1);
    private @Nullable Map<String, String> headers;
    private @Nullable RoutingRefusal refusal;
    private int visitCount;
    private boolean matched;
    private boolean readsTimestamp;
    private boolean withDeaths;

    /** 0 in a probe, which must change nothing. */
    private long useStamp;

    private RouteSearch(Exchanges exchanges, ByteBuffer entry, int position) {
        this.exchanges = exchanges;
        this.entry = entry;
        this.position = position;
    }

    /**
     * Routes the message at that position.
     *
     * @param byClient false for a dead letter
     * @param withDeaths whether its history counts among its headers
     */
    public static RouteSearch run(
            Exchanges exchanges,
            Routing routing,
            ByteBuffer entry,
            int position,
            boolean byClient,
            boolean withDeaths) {
        RouteSearch search = new RouteSearch(exchanges, entry, position);
        search.withDeaths = withDeaths;
        search.useStamp = exchanges.clock().now();
        return run(search, routing, byClient);
    }

    /** Finds where a client's message would go. Changes nothing. */
    public static RouteSearch probe(Exchanges exchanges, Routing routing, ByteBuffer message) {
        return run(new RouteSearch(exchanges, message, 0), routing, true);
    }

    private static RouteSearch run(RouteSearch search, Routing routing, boolean byClient) {
        String name = routing.exchange();
        ExchangeNode first = search.exchanges.find(name);
        if (first == null && !ExchangeSpec.isDefault(name)) {
            search.refusal = RoutingRefusal.noExchange(name);
        } else if (first != null && first.spec.internal() && byClient) {
            search.refusal = new RoutingRefusal(
                    ErrorCode.FORBIDDEN,
                    "cannot publish to internal exchange '" + name + "': use one that is bound to it");
        } else {
            search.start(routing);
        }
        return search;
    }

    private void start(Routing routing) {
        keys.add(MessageFormat.key(entry, position));
        keys.addAll(routing.moreKeys());
        reach(routing.exchange());
        while (!waiting.isEmpty() && visit(keys.size())) {
            pass(waiting.remove());
        }
        // Each queue may search the headers for one that its options name.
        visit(Math.min(queueIds.size(), MAX_QUEUES) * (laterHeaderCount() / MessageValidator.MAX_HEADERS));
        if (visitCount > MAX_VISITS || queueIds.size() > MAX_QUEUES) {
            refusal = new RoutingRefusal(
                    ErrorCode.QUOTA_EXCEEDED,
                    "a message to exchange '" + routing.exchange() + "' may reach " + MAX_QUEUES + " queues and take "
                            + MAX_VISITS + " steps of matching: remove bindings");
        }
        if (refusal != null) {
            queueIds.clear();
            passes.clear();
        }
    }

    private void pass(String name) {
        ExchangeNode exchange = exchanges.find(name);
        if (exchange != null) {
            exchanges.used(exchange, useStamp);
        }
        if (exchange != null && exchange.delays() && DelayHeader.delayMs(headers()) > 0) {
            hold(name);
            passes.add(new Pass(name, Outcome.DELAYED));
        } else if (exchange != null) {
            matched = false;
            exchange.match(this);
            passes.add(new Pass(name, matched ? Outcome.ROUTED : Outcome.UNROUTABLE));
            String alternate = matched ? "" : alternate(exchange.spec);
            if (!alternate.isEmpty()) {
                reach(alternate);
            }
        } else if (ExchangeSpec.isDefault(name)) {
            keys.forEach(key -> queueIds.add(exchanges.queueId(key)));
            queueIds.remove(0);
        }
    }

    private void hold(String exchange) {
        queueIds.add(exchanges.delayQueueId(exchange));
        queueIds.remove(0);
        if (keys.size() > 1 && !RabbitOrigin.moreKeys(entry, position).equals(keys.subList(1, keys.size()))) {
            refusal = new RoutingRefusal(
                    ErrorCode.CONFLICT, "exchange '" + exchange + "' cannot delay a message with BCC: use CC");
        }
    }

    private String alternate(ExchangeSpec exchange) {
        Policies policies = exchanges.policies();
        boolean asks = exchange.alternate().isEmpty()
                && policies.hasAlternates()
                && visit(policies.steps(exchange.name()) / PATTERN_STEPS_PER_VISIT);
        PolicySpec policy = asks ? policies.choose(exchange.name(), PolicyTarget.EXCHANGE) : null;
        return policy == null ? exchange.alternate() : policy.alternate();
    }

    /** The headers beyond those that every message may have count as work. */
    private int laterHeaderCount() {
        return Math.max(0, MessageFormat.headerCount(entry, position) - MessageValidator.MAX_HEADERS);
    }

    private void reach(String exchange) {
        if (seen.add(exchange)) {
            waiting.add(exchange);
        }
    }

    /** Counts work. Returns whether the search may go on. */
    boolean visit(int count) {
        visitCount = Math.min(MAX_VISITS + 1, visitCount + count);
        return visitCount <= MAX_VISITS;
    }

    void follow(@Nullable Collection<Binding> bindings) {
        if (bindings == null || !visit(bindings.size())) {
            return;
        }
        for (Binding binding : bindings) {
            matched = true;
            exchanges.used(binding, useStamp);
            if (binding.spec().toExchange()) {
                reach(binding.spec().destination());
            } else {
                queueIds.add(binding.queueId());
            }
        }
    }

    long timestamp() {
        readsTimestamp = true;
        return RabbitOrigin.timestamp(entry, position);
    }

    List<String> keys() {
        return keys;
    }

    Map<String, String> headers() {
        if (headers == null) {
            visit(laterHeaderCount());
            headers = MessageReader.headers(entry, position);
            MessageHistory history = withDeaths ? MessageHistory.of(entry, position) : null;
            if (history != null) {
                headers = new TreeMap<>(headers);
                headers.putAll(history.rabbitHeaders());
            }
        }
        return headers;
    }

    /** Whether another message of the entry, with the same routing, has the same result for certain. */
    public boolean holdsFor(int otherPosition) {
        if (otherPosition == position) {
            return true;
        }
        int keyBytes = keyBytes(position);
        int keyAt = MessageFormat.FIXED_BYTES + Short.BYTES;
        boolean same = headers == null && !readsTimestamp && keyBytes == keyBytes(otherPosition);
        for (int i = keyAt; same && i < keyAt + keyBytes; i++) {
            same = entry.get(position + i) == entry.get(otherPosition + i);
        }
        return same;
    }

    private int keyBytes(int at) {
        return (MessageFormat.flags(entry, at) & MessageFormat.HAS_KEY) == 0
                ? 0
                : entry.getChar(at + MessageFormat.FIXED_BYTES);
    }

    /** Empty if it has a refusal. Not to be altered. */
    public LongSortedSet queueIds() {
        return queueIds;
    }

    public @Nullable RoutingRefusal refusal() {
        return refusal;
    }

    /** The exchanges on its way, without the default one. Empty if it has a refusal. */
    List<Pass> passes() {
        return passes;
    }

    public int visitCount() {
        return visitCount;
    }
}
