package io.sluice.tenantmanager.rest.shares;

import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.control.rules.LinkRules;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.shares.SharedQueue;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.LinkViews;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Map;

/**
 * Converts offers and links to JSON for {@link ShareHandlers}. An <em>offer</em> lets another tenant, the reader, read
 * a stream; the reader's <em>link</em> copies that stream into one of its queues. The owner of an offer sees the
 * progress of the link, but nothing of the reader's queues or limits.
 *
 * @param statuses the statuses of the links, by link id
 */
record ShareViews(ControlState state, Map<Long, LinkStatus> statuses) {
    JsonObject offer(long ownerId, Offer offer) {
        JsonObject view = JsonObject.of("stream", offer.stream().address(), "to", offer.reader())
                .put("filter", offer.filter())
                .put("history", offer.history())
                .put("created", Views.time(offer.createdMs()));
        markIfDeleted(view, ownerId, offer.stream());
        Link link = state.shares().linkOf(offer).orElse(null);
        return link == null
                ? view.put("state", "offered")
                : withStatus(view, new LinkViews(state).of(offer.readerId(), link));
    }

    private void markIfDeleted(JsonObject view, long tenantId, SharedQueue queue) {
        if (queue.firstIn(state.tenant(tenantId)) == null) {
            view.put("queueDeleted", true);
        }
    }

    JsonObject received(LinkRules.OpenOffer open) {
        return JsonObject.of("source", open.name(), "filter", open.offer().filter())
                .put("history", open.offer().history())
                .put("partitions", open.first().queue().partitions())
                .put("accepted", state.shares().linkOf(open.offer()).isPresent());
    }

    JsonObject link(long readerId, Link link) {
        LinkView now = new LinkViews(state).of(readerId, link);
        JsonObject view = JsonObject.of(
                        "source", link.name(), "into", link.target().address())
                .put("created", Views.time(link.createdMs()));
        markIfDeleted(view, readerId, link.target());
        LinkStatus status = statuses.get(link.id());
        if (now.course() == null) {
            view.put("reason", now.reason());
        } else if (status != null && status.stalledMs() > 0) {
            view.put("reason", status.reason())
                    .put(
                            "blocked",
                            Views.array(
                                    status.blocked(),
                                    each -> JsonObject.of("partition", each.partition(), "offset", each.offset())));
        }
        return withStatus(view, now);
    }

    private JsonObject withStatus(JsonObject view, LinkView link) {
        LinkStatus status = statuses.get(link.id());
        LinkStatus.Progress progress = status == null ? null : status.progress();
        boolean stalled = status != null && status.stalledMs() > 0;
        if (link.course() == null) {
            view.put("state", link.state().name().toLowerCase(Locale.ROOT));
        } else {
            view.put("state", stalled ? "stalled" : progress == null ? "starting" : "running");
        }
        if (progress != null) {
            view.put("missed", progress.missed()).put("lastLook", Views.time(progress.lookedMs()));
        }
        if (progress != null && link.course() != null) {
            view.put("lag", progress.lag());
        }
        return status != null && stalled ? view.put("stalledMs", status.stalledMs()) : view;
    }
}
