package io.sluice.queuegroups.api;

import io.sluice.protocol.RoutingChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** Exchanges, bindings or policies of a group, the oldest first. Immutable. */
public record RoutingPage(List<Item> items) {
    /** @param change the bytes of the {@link RoutingChange} that would make it */
    public record Item(long id, ByteBuffer change) {
        public RoutingChange decoded() {
            byte[] bytes = new byte[change.remaining()];
            change.duplicate().get(bytes);
            return RoutingChange.ofBytes(bytes);
        }
    }

    /** Asks for a page. @param ofBindings else of the declared exchanges */
    public record Wanted(long groupId, boolean ofBindings, long afterId, int most) {}

    /** Asks for a page of the bindings to one queue. */
    public record OfQueue(long groupId, long queueId, long afterId, int most) {}

    public static RoutingPage of(Map<Long, RoutingChange> byId) {
        return new RoutingPage(byId.entrySet().stream()
                .map(each ->
                        new Item(each.getKey(), ByteBuffer.wrap(each.getValue().toBytes())))
                .toList());
    }
}
