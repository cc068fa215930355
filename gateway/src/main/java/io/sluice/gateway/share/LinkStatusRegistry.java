package io.sluice.gateway.share;

import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.sluice.tenantmanager.spi.NodeLinks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the latest status of each link that runs on this node, for the admin API and the metrics. A <em>link</em>
 * copies another tenant's stream into a queue. The {@link LoopLinks} of each event loop update it. Safe for any thread.
 */
public final class LinkStatusRegistry implements NodeLinks {
    private final Map<Long, LinkStatus> statuses = new ConcurrentHashMap<>();
    private final Supplier<Set<Integer>> ledShards;

    /** @param ledShards returns the numbers of the shards that this node leads */
    public LinkStatusRegistry(Supplier<Set<Integer>> ledShards, Meters meters) {
        this.ledShards = ledShards;
        meters.table(LinkStatus.COLUMNS, this::rows);
    }

    Set<Integer> ledShards() {
        return ledShards.get();
    }

    void put(long linkId, LinkStatus status) {
        statuses.put(linkId, status);
    }

    void remove(long linkId) {
        statuses.remove(linkId);
    }

    @Override
    public @Nullable LinkStatus status(long linkId) {
        return statuses.get(linkId);
    }

    @Override
    public List<LinkStatus> stalled() {
        return statuses.values().stream().filter(link -> link.stalledMs() > 0).toList();
    }

    /**
     * Returns the metric rows of up to {@code max} links from each of three rankings: the longest stalls, the latest
     * gaps, and the most lag.
     */
    private List<Meters.Row> rows(int max) {
        List<LinkStatus> all = List.copyOf(statuses.values());
        Map<List<String>, Meters.Row> rows = new LinkedHashMap<>();
        Stream.<ToLongFunction<LinkStatus>>of(LinkStatus::stalledMs, LinkStatus::missedMs, LinkStatus::lag)
                .flatMap(figure -> ranked(all, figure).limit(max))
                .map(LinkStatus::row)
                .forEach(row -> rows.put(row.tags(), row));
        return List.copyOf(rows.values());
    }

    /**
     * Orders the links whose value is above 0 in rotation by tenant, the greatest first, and then the others. The
     * number of metric series is limited. Without the rotation, one tenant's stalled links could use all series, and no
     * alert would fire for other tenants.
     */
    private static Stream<LinkStatus> ranked(List<LinkStatus> all, ToLongFunction<LinkStatus> figure) {
        record Ranked(LinkStatus link, int round) {}
        List<Ranked> ranked = new ArrayList<>();
        Map<String, Integer> rounds = new HashMap<>();
        for (LinkStatus link :
                all.stream().sorted(Comparator.comparingLong(figure).reversed()).toList()) {
            int round = figure.applyAsLong(link) > 0 ? rounds.merge(link.reader(), 1, Integer::sum) : Integer.MAX_VALUE;
            ranked.add(new Ranked(link, round));
        }
        return ranked.stream().sorted(Comparator.comparingInt(Ranked::round)).map(Ranked::link);
    }
}
