package io.sluice.gateway.share;

import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.spi.LinkStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one link while this node leads the shard of its target. It opens a {@link LinkSession} whenever the link is
 * active and has none, and derives the link's status. <em>Confined to:</em> one event loop.
 */
final class LinkRunner {
    private final LinkHost host;
    private final IntSupplier pageBytes;

    /** For the time without a session. */
    private final StallClock stall;

    private @Nullable LinkSession session;
    private LinkStatus.@Nullable Progress progress;

    LinkRunner(LinkHost host, IntSupplier pageBytes) {
        this.host = host;
        this.pageBytes = pageBytes;
        this.stall = new StallClock(host.nowMs());
    }

    /** Follows the link's definition, and returns its status. */
    LinkStatus update(String reader, LinkView link) {
        LinkSession open = session;
        if (open != null && (open.endReason() != null || !open.link.equals(link))) {
            close();
            open = null;
        }
        LinkView.Course course = link.course();
        if (open == null && course != null) {
            open = new LinkSession(host, link, course, pageBytes);
            session = open;
            open.open(reader);
        }
        String problem = open == null ? link.reason() : open.endReason();
        if (open == null || problem != null) {
            stall.failed(Objects.requireNonNull(problem));
            return status(reader, link, stall, List.of());
        }
        stall.progressed(host.nowMs());
        return status(reader, link, open.partitions);
    }

    private LinkStatus status(String reader, LinkView link, List<LinkPartition> partitions) {
        StallClock longest = stall;
        List<LinkStatus.Blocked> blocked = new ArrayList<>(0);
        LinkStatus.Progress sum = new LinkStatus.Progress(0, 0, 0, Long.MAX_VALUE);
        for (LinkPartition partition : partitions) {
            if (partition.stall.stalledMs(host.nowMs()) > longest.stalledMs(host.nowMs())) {
                longest = partition.stall;
            }
            Optional.ofNullable(partition.blocked()).ifPresent(blocked::add);
            sum = plus(sum, partition.progress());
        }
        progress = sum == null ? progress : sum;
        return status(reader, link, longest, blocked);
    }

    private static LinkStatus.@Nullable Progress plus(
            LinkStatus.@Nullable Progress sum, LinkStatus.@Nullable Progress more) {
        return sum == null || more == null
                ? null
                : new LinkStatus.Progress(
                        sum.lag() + more.lag(),
                        sum.missed() + more.missed(),
                        Math.max(sum.missedMs(), more.missedMs()),
                        Math.min(sum.lookedMs(), more.lookedMs()));
    }

    private LinkStatus status(String reader, LinkView link, StallClock clock, List<LinkStatus.Blocked> blocked) {
        long stalledMs = clock.stalledMs(host.nowMs());
        return new LinkStatus(
                reader, link.name(), progress, stalledMs, stalledMs > 0 ? clock.reason() : "", List.copyOf(blocked));
    }

    void close() {
        if (session != null) {
            session.end("the link has changed");
            session = null;
        }
    }
}
