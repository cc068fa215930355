package io.sluice.connect.sink;

import io.sluice.client.Delivery;
import io.sluice.client.SluiceException;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.StreamExtent;
import java.util.concurrent.TimeUnit;

/**
 * Notices that a stream lacks messages which a sink has not read, or has lost some which it has read. <em>Confined
 * to:</em> the connector's thread.
 */
final class StreamWatch {
    private static final long PROBE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_HOLD_NS = TimeUnit.HOURS.toNanos(1);

    private final Tenure tenure;
    private final String queue;
    private final StreamMark start;
    private final Policy policy;
    private long lastOffset;
    private long probeAtNs = System.nanoTime();

    /** The stream has or had a further readable message, which has not come. */
    private boolean owed;

    private long owedSinceNs;

    /** The message at the start mark has not come again. A person's mark may name an aborted offset. */
    private boolean unverified;

    /** What a kind of sink does about it. */
    interface Policy {
        /** Throws a {@link ConnectorProblem}, unless the sink goes on. */
        void missing(String cause);

        /** The remedy for a stream that went back in time or was made again. */
        String afterRestore();
    }

    StreamWatch(Tenure tenure, String queue, StreamMark start, Policy policy) {
        this.tenure = tenure;
        this.queue = queue;
        this.start = start;
        this.policy = policy;
        this.lastOffset = start.offset();
        this.unverified = start.offset() > 0 && start.checksum() >= 0;
    }

    /** The last message is read again, to see whether it is still the same. */
    StartPosition seek() {
        requireLast();
        return lastOffset == 0 ? StartPosition.EARLIEST : StartPosition.offset(lastOffset);
    }

    boolean isNew(Delivery delivery) {
        long offset = delivery.offset();
        if (offset == start.offset() && offset == lastOffset) {
            if (!start.names(delivery)) {
                throw replaced();
            }
            unverified = false;
            return false;
        } else if (offset <= lastOffset) {
            throw new SluiceException(
                    ErrorCode.UNAVAILABLE, "the subscription has restarted; seeking to the sink's position");
        } else if (offset > lastOffset + 1) {
            checkGapBefore(offset);
        }
        lastOffset = offset;
        owed = false;
        unverified = false;
        return true;
    }

    /** An aborted transaction leaves a gap that is no loss. */
    private void checkGapBefore(long offset) {
        StreamExtent extent = extent();
        if (!extent.isIntactFrom(lastOffset + 1)) {
            policy.missing(queue + " no longer has the messages " + (lastOffset + 1) + " to " + (offset - 1));
        } else if (unverified && extent.isIntactFrom(lastOffset)) {
            throw replaced();
        }
    }

    private ConnectorProblem replaced() {
        return new ConnectorProblem(
                queue + " has another message at offset " + lastOffset + " than before: " + policy.afterRestore());
    }

    private StreamExtent extent() {
        return QueueProbes.extent(tenure.client(), queue);
    }

    /** Called while nothing arrives, since a purge leaves no message that would show the gap. */
    boolean isAtTheEnd() {
        if (owed && tenure.client().isHeldBack() && System.nanoTime() - owedSinceNs < MAX_HOLD_NS) {
            probeAtNs = System.nanoTime() + PATIENCE_NS;
        } else if (System.nanoTime() - probeAtNs >= 0) {
            requireLast();
            if (owed) {
                policy.missing(queue + " does not deliver message " + (lastOffset + 1)
                        + ". Unless it is paused, or was throttled for an hour, it no longer has that message");
            }
            owed = !owed && hasGivenOut(lastOffset + 1) && !extent().endsAt(lastOffset);
            owedSinceNs = System.nanoTime();
            probeAtNs = System.nanoTime() + (owed ? PATIENCE_NS : PROBE_NS);
        }
        return !owed;
    }

    private void requireLast() {
        if (lastOffset > 0 && !hasGivenOut(lastOffset)) {
            QueueProbes.requireUndivided(tenure.client(), queue);
            throw new ConnectorProblem(queue + " ends before offset " + lastOffset + ", which the sink has read: "
                    + policy.afterRestore());
        }
    }

    private boolean hasGivenOut(long offset) {
        return QueueProbes.canSeek(tenure.client(), queue, offset + 1);
    }
}
