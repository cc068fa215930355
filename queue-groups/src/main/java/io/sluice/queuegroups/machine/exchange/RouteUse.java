package io.sluice.queuegroups.machine.exchange;

import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.UsePage;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/**
 * Tells whether an exchange or a binding is in use. Consumers count although no message came lately: they wait for the
 * next one, which would be confirmed and dropped. Changes nothing.
 *
 * @param consumers of the queue with that id
 */
public record RouteUse(Exchanges exchanges, LongUnaryOperator consumers) {
    /** The shard waits meanwhile. */
    private static final int MOST_BINDINGS = 1_000;

    /** One row, or none if the change removes nothing. */
    public List<UsePage.Row> removedBy(RoutingChange change, long nowMs) {
        if (change instanceof RoutingChange.Unbind unbind) {
            Binding binding = exchanges.find(unbind.binding());
            return binding == null ? List.of() : List.of(row(List.of(binding), binding.useStamp, nowMs));
        }
        ExchangeNode exchange =
                change instanceof RoutingChange.DeleteExchange delete ? exchanges.find(delete.name()) : null;
        return exchange == null || exchange.id == 0
                ? List.of()
                : List.of(row(exchange.outgoing, exchange.useStamp, nowMs));
    }

    private UsePage.Row row(Collection<Binding> first, long stamp, long nowMs) {
        long idleMs = exchanges.clock().idleMs(stamp, nowMs);
        ArrayDeque<Collection<Binding>> waiting = new ArrayDeque<>(List.of(first));
        Set<String> seenExchanges = new TreeSet<>();
        Set<Long> seenQueues = new TreeSet<>();
        long count = 0;
        int left = MOST_BINDINGS;
        while (!waiting.isEmpty()) {
            for (Binding binding : waiting.remove()) {
                if (left-- == 0) {
                    return new UsePage.Row("", 0, count, Math.min(idleMs, UsePage.UNKNOWN));
                }
                ExchangeNode next = binding.spec().toExchange()
                        ? exchanges.find(binding.spec().destination())
                        : null;
                if (next == null && seenQueues.add(binding.queueId())) {
                    count += consumers.applyAsLong(binding.queueId());
                } else if (next != null && seenExchanges.add(next.spec.name())) {
                    waiting.add(next.outgoing);
                }
            }
        }
        return new UsePage.Row("", 0, count, idleMs);
    }
}
