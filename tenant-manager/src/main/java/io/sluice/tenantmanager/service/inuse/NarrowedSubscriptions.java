package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.MatchChange;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch.Look;
import io.vertx.core.Future;
import java.util.List;

/**
 * Searches for the subscriptions in use whose new filter or selector is not provably wider, since they may miss
 * messages that they get now. Safe for any thread.
 */
record NarrowedSubscriptions(ShardUseSearch search) {
    private static final String CAUSE = "; its new filter or selector is not provably wider";

    /** Returns a search that reports each such subscription that is in use, or that it could not examine in time. */
    Look between(TenantRecord before, TenantRecord after) {
        List<MatchChange> changes = search.control().state().has(FormatFeature.CHANGED_MATCHES)
                ? MatchChange.between(before, after)
                : List.of();
        return () -> Searches.all(
                changes.stream().map(change -> searchFor(before, change)).toList());
    }

    private Searches.Search searchFor(TenantRecord tenant, MatchChange change) {
        String item = ItemNames.subscription(tenant.name(), change.path());
        String subject = "subscription '" + change.name() + "' of " + QueuePart.addressOf(change.parts());
        return new Searches.Search(
                () -> usesOf(tenant, change, item),
                () -> List.of(UseFinding.unknown(item, subject, Searches.NO_RESPONSE)));
    }

    private Future<List<UseFinding>> usesOf(TenantRecord tenant, MatchChange change, String item) {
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
