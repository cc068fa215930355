package io.sluice.gateway.share;

import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.spi.LinkStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one <em>link</em>, which copies another tenant's stream into a target queue, while this node leads the target's
 * shard. {@link LoopLinks} calls {@link #update} about once a second. The runner opens a {@link LinkSession} whenever
 * the link is active and has none, and derives the link's status. <em>Confined to:</em> one event loop.
 */
final class LinkRunner {
    private final LinkHost host;
    private final CatchUpThrottle catchUpThrottle;
    private final IntSupplier pageBytes;
    private LinkView link;

    /** One clock for each partition, or a single one if the link is not active. They outlive a session that fails. */
    private List<StallClock> clocks;

    private @Nullable LinkSession session;
    private LinkStatus.@Nullable Progress progress;

    LinkRunner(LinkHost host, CatchUpThrottle catchUpThrottle, LinkView link, IntSupplier pageBytes) {
        this.catchUpThrottle = catchUpThrottle;
        this.host = host;
        this.link = link;
        this.pageBytes = pageBytes;
        this.clocks = newClocks();
    }

    private List<StallClock> newClocks() {
        LinkView.Course course = link.course();
        return Stream.generate(() -> new StallClock(host.nowMs()))
                .limit(course == null ? 1 : course.partitions().size())
                .toList();
    }

    /**
     * Replaces the session if the link's definition has changed or the session has ended, and returns the link's
     * status.
     *
     * @param reader the name of the tenant that owns the target queue
     */
    LinkStatus update(String reader, LinkView now) {
        if (!now.equals(link)) {
            close();
            link = now;
            clocks = newClocks();
        }
        LinkView.Course course = link.course();
        String problem = course == null ? link.reason() : session == null ? null : session.endReason();
        if (problem != null) {
            clocks.forEach(clock -> clock.failed(problem));
            close();
        }
        if (session == null && course != null) {
            LinkSession opened = new LinkSession(host, catchUpThrottle, link, course, pageBytes, clocks);
            session = opened;
            opened.open(reader);
        }
        return status(reader);
    }

    private LinkStatus status(String reader) {
        List<LinkStatus.Blocked> blocked = new ArrayList<>(0);
        if (session != null) {
            LinkStatus.Progress sum = new LinkStatus.Progress(0, 0, 0, Long.MAX_VALUE);
            for (LinkPartition partition : session.partitions) {
                Optional.ofNullable(partition.blocked()).ifPresent(blocked::add);
                sum = plus(sum, partition.progress());
            }
            progress = sum == null ? progress : sum;
        }
        long nowMs = host.nowMs();
        StallClock longest = Collections.max(clocks, Comparator.comparingLong(clock -> clock.stalledMs(nowMs)));
        long stalledMs = longest.stalledMs(nowMs);
        return new LinkStatus(
                reader, link.name(), progress, stalledMs, stalledMs > 0 ? longest.reason() : "", List.copyOf(blocked));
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

    void close() {
        if (session != null) {
            session.end("the link has changed");
            session = null;
        }
    }
}
