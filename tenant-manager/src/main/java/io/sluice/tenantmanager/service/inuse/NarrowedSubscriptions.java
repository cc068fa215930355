package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.MatchChange;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch.Look;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Searches for the subscriptions in use whose new filter or selector is not provably wider, since they may miss
 * messages that they get now. Safe for any thread.
 */
record NarrowedSubscriptions(ShardUseSearch search) {
    private static final String CAUSE = "; its new filter or selector is not provably wider";

    /** Returns a search that examines one subscription at a time, and reports each that is in use. */
    Look between(TenantRecord before, TenantRecord after) {
        List<MatchChange> changes = search.control().state().has(FormatFeature.CHANGED_MATCHES)
                ? MatchChange.between(before, after)
                : List.of();
        return () -> {
            List<UseFinding> all = new ArrayList<>();
            Future<?> last = Future.succeededFuture();
            for (MatchChange change : changes) {
                last = last.compose(earlier -> usesOf(before, change)).map(all::addAll);
            }
            return last.map(all);
        };
    }

    private Future<List<UseFinding>> usesOf(TenantRecord tenant, MatchChange change) {
        String item = ItemNames.subscription(tenant.name(), change);
        Look uses = search.ofSubscriptions(tenant, change.parts(), change.name(), false, item);
        return change.survey(search.shards())
                .map(found -> found.stream().allMatch(change::widens))
                .otherwise(false)
                .compose(widens -> widens ? Future.succeededFuture(List.<UseFinding>of()) : uses.get())
                .map(found -> found.stream()
                        .map(use -> new UseFinding(item, use.what() + CAUSE, use.known()))
                        .toList());
    }
}
