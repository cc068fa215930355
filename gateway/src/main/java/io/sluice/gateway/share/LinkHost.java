package io.sluice.gateway.share;

import io.sluice.gateway.spi.LinkAttachments;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's services that the links of one event loop need. It also reports gaps and stalls to the event logs of both
 * tenants of a link: the <em>owner</em>, which offers a stream, and the <em>reader</em>, into whose queue the link
 * copies it. <em>Confined to:</em> that event loop.
 *
 * @param wallMs supplies the wall-clock time, for the timestamps in a link's status
 */
public record LinkHost(
        LoopServices loop,
        Directory directory,
        ShardRouter router,
        Events events,
        LongSupplier wallMs,
        List<LinkAttachments> attachments) {
    private static final Logger LOG = LoggerFactory.getLogger(LinkHost.class);

    long nowMs() {
        return Math.floorDiv(loop.timers().nowNs(), 1_000_000);
    }

    /** Completes when the attachments of all protocols are copied. */
    Future<?> attach(LinkView link, ByteBuffer messages) {
        return Future.all(
                attachments.stream().map(each -> each.copyFor(link, messages)).toList());
    }

    /** Reports that the link has skipped this many offsets of its source, which it could not copy. */
    void reportGap(LinkView link, long count) {
        String cause = " could not copy some messages: they were removed before it reached them, or its offer did not"
                + " cover them. A longer retention of the stream gives a link more time.";
        report(Event.Kind.LINK_GAP, link, cause, cause, count);
    }

    /**
     * Reports that the link makes no progress. Only the reader gets the reason, because it may name the reader's queues
     * and limits.
     */
    void reportStall(LinkView link, String reason) {
        report(Event.Kind.LINK_STALLED, link, " is stalled: " + reason + ".", " is stalled.", 1);
    }

    private void report(Event.Kind kind, LinkView link, String forReader, String forOwner, long count) {
        TenantView reader = directory.tenant(link.readerId());
        TenantView owner = directory.tenant(link.ownerId());
        if (reader == null) {
            return;
        }
        String text = "The link from " + link.name() + forReader;
        if (events.happened(kind, reader.name(), link.name(), text, count)) {
            LOG.info("tenant {}: {}", reader.name(), text);
        }
        if (owner != null) {
            String subject = link.name() + " to " + link.offeredTo();
            events.happened(kind, owner.name(), subject, "The link from " + subject + forOwner, count);
        }
    }
}
