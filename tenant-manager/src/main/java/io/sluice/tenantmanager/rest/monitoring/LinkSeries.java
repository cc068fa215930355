package io.sluice.tenantmanager.rest.monitoring;

import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.shares.Shares;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.LinkList;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The Prometheus series on links in one tenant's {@link TenantMetrics}. A tenant can <em>offer</em> a stream to another
 * tenant, the reader, whose <em>link</em> then copies the stream into one of the reader's queues.
 *
 * <p>The series cover the tenant's own links, and the other tenants' links that read its offers. The latter have the
 * label {@code reader}, and reveal no more than the list of offers and the events do.
 *
 * @param linkIds the link ids, by the labels of their series
 * @param statuses the statuses, by link id
 */
record LinkSeries(Map<List<String>, Long> linkIds, Map<Long, LinkStatus> statuses) {
    static Future<LinkSeries> collect(Shares shares, LinkList running, TenantRecord tenant) {
        Map<List<String>, Long> linkIds = new LinkedHashMap<>();
        for (Link link : shares.of(tenant.id()).links()) {
            linkIds.put(List.of("source", link.name()), link.id());
        }
        // The offer of a soft-deleted stream can have the labels of a later offer, which then replaces it.
        for (Offer offer : shares.of(tenant.id()).offers()) {
            String source = tenant.name() + ":" + offer.stream().address();
            shares.linkOf(offer)
                    .ifPresent(link -> linkIds.put(List.of("source", source, "reader", offer.reader()), link.id()));
        }
        return running.find(List.copyOf(linkIds.values())).map(statuses -> new LinkSeries(linkIds, statuses));
    }

    void addTo(PrometheusText text) {
        linkIds.forEach((tags, linkId) -> {
            String[] labels = tags.toArray(String[]::new);
            LinkStatus status = statuses.get(linkId);
            text.add("link_up", status == null ? 0 : 1, labels);
            List<Double> values = status == null ? List.of() : status.row().values();
            for (int i = 0; i < values.size(); i++) {
                text.add(LinkStatus.COLUMNS.get(i).name().substring("sluice_".length()), values.get(i), labels);
            }
        });
    }
}
