package io.sluice.gateway.read;

import io.sluice.gateway.flow.ReadScheduler;
import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.TenantView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Divides what one poll may read among its streams. <em>Confined to:</em> one event loop. */
final class ReadPlan {
    /** The limit for a read that a poll waits for. A read of this size has the full weight in the scheduler. */
    static final int MAX_BYTES = 1 << 20;
    /** A stream gets at least this, so a poll of very many streams serves only some of them. */
    private static final int MIN_SHARE_BYTES = 32 << 10;
    /** One read takes at most a tenth of a second's rate, so that pauses stay short. */
    private static final int STEPS_PER_SECOND = 10;

    /** The cursors, in the order in which their streams are served. */
    final Map<PolledStream, Cursor> cursors = new LinkedHashMap<>();

    private long stepCount = Integer.MAX_VALUE;
    private long stepBytes = Integer.MAX_VALUE;
    private long count;
    private long bytes;

    /** @param ready the streams that have messages, in the order in which they are to be served */
    ReadPlan(ReadScope scope, List<PolledStream> ready, long maxBytes) {
        TenantView tenant = scope.directory().tenant(scope.tenantId());
        if (tenant != null) {
            limit(step(tenant.limits().deliverMessages()), step(tenant.limits().deliverBytes()));
        }
        for (PolledStream stream : ready) {
            ClientConnection.BatchLimit step = SessionRules.step(stream.rules);
            limit(step.count(), step.bytes());
        }
        long mostBytes = Math.min(maxBytes, stepBytes);
        long share = share(ready, mostBytes);
        for (PolledStream stream : ready) {
            add(stream, share, mostBytes - bytes);
        }
    }

    private static long step(Limits.@Nullable Rate rate) {
        return rate == null ? Long.MAX_VALUE : rate.perSecond() / STEPS_PER_SECOND;
    }

    private void limit(long maxCount, long mostBytes) {
        stepCount = Math.max(1, Math.min(stepCount, maxCount));
        stepBytes = Math.max(1, Math.min(stepBytes, mostBytes));
    }

    /**
     * Returns the share of each stream that has many messages. Equal shares keep partitions at the same position in the
     * log, so entries that they share are read once.
     */
    private static long share(List<PolledStream> ready, long mostBytes) {
        long[] wanted =
                ready.stream().mapToLong(PolledStream::readyBytes).sorted().toArray();
        long left = mostBytes;
        int small = 0;
        while (small < wanted.length - 1 && wanted[small] <= left / (wanted.length - small)) {
            left -= wanted[small++];
        }
        return Math.max(MIN_SHARE_BYTES, left / Math.max(1, wanted.length - small));
    }

    private void add(PolledStream stream, long share, long leftBytes) {
        StreamPage.Unread unread = stream.part.unread();
        long room = Math.min(leftBytes, stream.readyBytes());
        if (cursors.isEmpty() || count < stepCount && unread.firstBytes() <= room) {
            long ownBytes = Math.max(unread.firstBytes(), Math.min(room, share));
            long bytesEach = Math.max(1, unread.bytes() / unread.count());
            long ownCount = Math.min(Math.min(stepCount - count, unread.count()), ownBytes / bytesEach + 1);
            if (ownCount > stream.from.maxCount()) {
                ownCount = stream.from.maxCount();
                // Twice the average, so that the count and not the size ends the read.
                ownBytes = Math.max(unread.firstBytes(), Math.min(ownBytes, 2 * ownCount * bytesEach));
            }
            cursors.put(stream, stream.cursor(ownCount, ownBytes));
            count += ownCount;
            bytes += ownBytes;
        }
    }

    /** Returns approximately the most that the shards will send. */
    long maxBytes() {
        return bytes;
    }

    /** Returns the read's weight in the {@link ReadScheduler}. */
    int weight() {
        return (int) Math.min(
                4 * ReadScheduler.FULL,
                1
                        + Math.max(
                                ReadScheduler.FULL * count / stepCount,
                                ReadScheduler.FULL * bytes / Math.min(stepBytes, MAX_BYTES)));
    }
}
