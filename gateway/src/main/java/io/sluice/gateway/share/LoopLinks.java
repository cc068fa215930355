package io.sluice.gateway.share;

import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.spi.LinkStatus;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Starts and stops the links of one event loop. A <em>link</em> copies another tenant's stream into a target queue, and
 * runs on the node that leads the target's shard. Once a second, and after a change of a tenant, this class starts the
 * links whose shard this node leads, and stops the others. All links into one tenant's queues share one event loop.
 *
 * <p>After a change of the leader, two nodes may briefly run the same link. Each batch is stored only if the link's
 * stored offset has the expected value, so only one of them stores each message. <em>Confined to:</em> one event loop.
 */
public final class LoopLinks {
    private static final int UPDATE_EVERY_MS = 1_000;

    /**
     * The combined size of one read of each of a tenant's links. It leaves memory for the tenant's clients while a rate
     * limit keeps the messages buffered.
     */
    private static final int TENANT_PAGE_BYTES = 4 << 20;

    /** The size limit of one read of a link. A larger message is read alone. */
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private final LinkHost host;
    private final LinkStatusRegistry statuses;
    private final LongPredicate isOwnTenant;
    private final CatchUpThrottle catchUpThrottle;

    /** By tenant id and link id. */
    private final Map<Long, Map<Long, LinkRunner>> runners = new HashMap<>();

    private Set<Integer> ledShards = Set.of();
    private boolean stopped;

    /** @param isOwnTenant tests whether the links of a tenant belong to this event loop */
    public LoopLinks(LinkHost host, LinkStatusRegistry statuses, LongPredicate isOwnTenant) {
        this.host = host;
        this.statuses = statuses;
        this.isOwnTenant = isOwnTenant;
        this.catchUpThrottle =
                new CatchUpThrottle(() -> host.router().contention().level());
        host.loop().timers().after(UPDATE_EVERY_MS, this::updateAll);
    }

    private void updateAll() {
        if (stopped) {
            return;
        }
        host.loop().timers().after(UPDATE_EVERY_MS, this::updateAll);
        Set<Long> tenants = new LinkedHashSet<>(runners.keySet());
        host.directory().tenantsWithLinks().stream().filter(isOwnTenant::test).forEach(tenants::add);
        if (!tenants.isEmpty()) {
            ledShards = statuses.ledShards();
        }
        // Each tenant gets a task of its own, spread over the second, so that clients are served in between.
        int turn = 0;
        for (long tenantId : tenants) {
            host.loop()
                    .timers()
                    .after(1 + (long) UPDATE_EVERY_MS * turn++ / tenants.size(), () -> report(update(tenantId)));
        }
    }

    private void report(Map<LinkView, LinkStatus> stalled) {
        stalled.forEach((link, status) -> host.reportStall(link, status.reason()));
    }

    /** Starts, restarts or stops the tenant's links at once, because its definitions have changed. */
    public void changed(long tenantId) {
        if (isOwnTenant.test(tenantId)) {
            ledShards = statuses.ledShards();
            update(tenantId);
        }
    }

    /** Starts, restarts or stops the tenant's links, and records their status. Returns the stalled ones. */
    private Map<LinkView, LinkStatus> update(long tenantId) {
        TenantView reader =
                stopped || host.loop().isDraining() ? null : host.directory().tenant(tenantId);
        List<LinkView> links = reader == null ? List.of() : host.directory().links(tenantId);
        Map<Long, LinkRunner> ended = new HashMap<>(runners.getOrDefault(tenantId, Map.of()));
        Map<Long, LinkRunner> running = new HashMap<>();
        Map<LinkView, LinkStatus> stalled = new LinkedHashMap<>();
        runners.put(tenantId, running);
        for (LinkView link : links) {
            if (reader != null && ledShards.contains(link.shard())) {
                LinkRunner known = ended.remove(link.id());
                LinkRunner runner =
                        known == null ? new LinkRunner(host, catchUpThrottle, link, () -> pageBytes(tenantId)) : known;
                running.put(link.id(), runner);
                LinkStatus status = runner.update(reader.name(), link);
                statuses.put(link.id(), status);
                if (status.stalledMs() > 0) {
                    stalled.put(link, status);
                }
            }
        }
        ended.forEach((linkId, runner) -> {
            runner.close();
            statuses.remove(linkId);
        });
        if (running.isEmpty()) {
            runners.remove(tenantId);
        }
        return stalled;
    }

    private int pageBytes(long tenantId) {
        int count = runners.getOrDefault(tenantId, Map.of()).size();
        return Math.min(MAX_PAGE_BYTES, TENANT_PAGE_BYTES / Math.max(1, count));
    }

    /** Stops all links permanently. */
    public void stop() {
        stopped = true;
        List.copyOf(runners.keySet()).forEach(this::update);
    }
}
