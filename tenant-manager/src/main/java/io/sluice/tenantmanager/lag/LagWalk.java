package io.sluice.tenantmanager.lag;

import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Reads one tenant's Kafka consumer groups page by page, and returns the {@link LagSeries} with the greatest lag. It
 * stops after {@link #MAX_PAGES} pages. An instance serves one call of {@link #run}.
 */
public final class LagWalk {
    private static final int MAX_PAGES = 100;
    private static final int PAGE_ROWS = 1_000;

    private final ConsumerLags lags;
    private final TenantRecord tenant;
    private final int max;
    private final Set<Integer> silentShards;
    private final Iterator<GroupRecord> homes;
    private BiConsumer<String, ConsumerLags.Group> observer = (home, group) -> {};
    private List<LagSeries> series = List.of();
    private int pageCount;
    private int cost;

    /** @param cost the number of operations to count against the tenant's rate limit */
    public record Result(List<LagSeries> series, int cost) {}

    /**
     * @param max the number of series to keep, which are those with the greatest lag
     * @param silentShards the shards to skip; the walk adds those that do not respond
     */
    public LagWalk(ConsumerLags lags, TenantRecord tenant, int max, Set<Integer> silentShards) {
        this.lags = lags;
        this.tenant = tenant;
        this.max = max;
        this.silentShards = silentShards;
        this.homes = tenant.homeGroups().values().iterator();
    }

    /** @param each gets every consumer group that the walk reads, with the name of its queue group */
    LagWalk observedBy(BiConsumer<String, ConsumerLags.Group> each) {
        observer = each;
        return this;
    }

    /** Runs the walk. The future never fails. A topic has no series while one of its shards does not respond. */
    public Future<Result> run() {
        while (homes.hasNext() && pageCount < MAX_PAGES) {
            GroupRecord home = homes.next();
            if (!silentShards.contains(home.shard()) && hasStreams(home)) {
                return ask(home, "");
            }
        }
        return Future.succeededFuture(new Result(series, cost));
    }

    private Future<Result> ask(GroupRecord home, String after) {
        return lags.page(tenant, home, "", after, PAGE_ROWS).transform(answer -> {
            if (answer.failed()) {
                silentShards.add(home.shard());
                return run();
            }
            ConsumerLags.Page page = answer.result();
            add(home, page);
            return ++pageCount >= MAX_PAGES || page.next().isEmpty() ? run() : ask(home, page.next());
        });
    }

    private void add(GroupRecord home, ConsumerLags.Page page) {
        List<LagSeries> all = new ArrayList<>(series);
        for (ConsumerLags.Group group : page.groups()) {
            observer.accept(home.name(), group);
            group.topics().stream()
                    .filter(TopicLag::isKnown)
                    .forEach(topic -> all.add(LagSeries.of(tenant.name(), home.name(), group, topic)));
        }
        series = LagSeries.furthestBehind(all, max);
        cost += page.cost();
    }

    static boolean hasStreams(GroupRecord home) {
        return home.queues().values().stream().anyMatch(queue -> queue.form() == GroupForm.STREAM);
    }
}
