package io.sluice.gateway.share;

import io.sluice.metrics.Meters;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.sluice.tenantmanager.spi.NodeLinks;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The status of the links that run on this node, for the admin API and the metrics. Safe for any thread. */
public final class LinkBoard implements NodeLinks {
    private final Map<Long, LinkStatus> statuses = new ConcurrentHashMap<>();
    private final Supplier<Set<Integer>> ledShards;

    /** @param ledShards returns the numbers of the shards that this node leads */
    public LinkBoard(Supplier<Set<Integer>> ledShards, Meters meters) {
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

    /** Returns the links with the longest stalls, those with the latest gaps, and those with the most lag. */
    private List<Meters.Row> rows(int max) {
        List<LinkStatus> all = List.copyOf(statuses.values());
        Map<List<String>, Meters.Row> rows = new LinkedHashMap<>();
        Stream.<ToLongFunction<LinkStatus>>of(LinkStatus::stalledMs, LinkStatus::missedMs, LinkStatus::lag)
                .flatMap(figure -> all.stream()
                        .sorted(Comparator.comparingLong(figure).reversed())
                        .limit(max))
                .map(LinkStatus::row)
                .forEach(row -> rows.put(row.tags(), row));
        return List.copyOf(rows.values());
    }
}
