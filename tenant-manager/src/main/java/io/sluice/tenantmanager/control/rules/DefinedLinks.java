package io.sluice.tenantmanager.control.rules;

import io.sluice.queuegroups.api.DefinedLink;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.state.ControlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Lists and corrects links during an offline restore or recovery. A {@link Link} copies one tenant's stream into a
 * queue of another tenant. The stream may have lost its last messages, so that the link's stored offsets lie beyond its
 * end. <em>Confined to:</em> one thread.
 */
public final class DefinedLinks {
    private final ControlState state;
    /** The queue ids of each stream's partitions, by the id of partition 0. */
    private final Map<Long, Map<Integer, Long>> streams = new HashMap<>();

    public DefinedLinks(ControlState state) {
        this.state = state;
        DefinedStreams.of(state).forEach(stream -> streams.put(stream.queueIds().get(0), stream.queueIds()));
    }

    /** Returns the links of all tenants that have ever started. */
    public List<DefinedLink> all() {
        List<DefinedLink> links = new ArrayList<>();
        state.shares().all().forEach((tenantId, shares) -> {
            String tenant =
                    Objects.requireNonNull(ShareUpkeep.record(state, tenantId)).name();
            for (Link link : shares.links()) {
                Link.Source source = link.source();
                if (source != null) {
                    String name = "the " + link.describe() + " of tenant " + tenant;
                    links.add(new DefinedLink(link.id(), name, streams.get(source.streamId())));
                }
            }
        });
        return links;
    }

    /**
     * Lowers each link's start offsets to the ends of its source stream, so that it does not skip new messages.
     *
     * @param ends the end offset of each partition, by queue id
     */
    public void lowerStarts(Map<Long, Long> ends) {
        new TreeMap<>(state.shares().all())
                .forEach((tenantId, shares) -> state.shares()
                        .put(
                                tenantId,
                                new TenantShares(
                                        shares.offers(),
                                        shares.links().stream()
                                                .map(link -> lowered(link, ends))
                                                .toList())));
    }

    private Link lowered(Link link, Map<Long, Long> ends) {
        Link.Source source = link.source();
        Map<Integer, Long> queueIds = source == null ? null : streams.get(source.streamId());
        if (source == null || queueIds == null) {
            return link;
        }
        UnaryOperator<List<Long>> lower = offsets -> IntStream.range(0, offsets.size())
                .mapToObj(i -> Math.min(offsets.get(i), ends.getOrDefault(queueIds.get(i), 1L)))
                .toList();
        return link.withSource(new Link.Source(
                source.ownerId(),
                source.streamId(),
                source.offerId(),
                lower.apply(source.starts()),
                lower.apply(source.floors()),
                source.aligned()));
    }
}
