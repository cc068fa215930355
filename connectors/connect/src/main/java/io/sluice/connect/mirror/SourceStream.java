package io.sluice.connect.mirror;

import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.StartPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A stream at the source. It finds out whether the stream still continues a position. */
record SourceStream(SluiceClient client, SiteApi api, String name) {
    private static final int MAX_NAMED_PARTITIONS = 5;

    /**
     * Why a position cannot continue.
     *
     * @param cause covers all partitions that the remedy changes
     * @param remedy the position from which the copy continues if a person accepts that
     */
    record Break(String cause, StreamPosition remedy) {}

    /** Marks a refusal as the source's. */
    static <T> T call(Supplier<T> request) {
        try {
            return request.get();
        } catch (SluiceException e) {
            throw new SluiceException(e.code(), "at the source: " + e.reason());
        }
    }

    StreamInfo describe() {
        StreamInfo info = api.describe(name);
        if (info == null) {
            throw new ConnectorProblem(
                    "the source has no such stream: create it, or remove it from the setting streams");
        }
        return info;
    }

    /** As {@link #describe()}, for a stream that must have all partitions of the position. */
    StreamInfo describe(StreamPosition position) {
        StreamInfo info = describe();
        if (info.partitions().size() < position.count()) {
            throw new ConnectorProblem("the source was restored or recreated with fewer partitions: give it "
                    + position.count() + " again, or delete the target's stream to copy it from the beginning");
        }
        return info;
    }

    PartitionProbe probe(int partition) {
        return new PartitionProbe(client, api.address(name, partition));
    }

    /** Returns null if every partition continues where the position ends. */
    @Nullable
    Break findBreak(StreamPosition position, StreamInfo info) {
        StreamPosition remedy = position;
        List<String> restored = new ArrayList<>();
        List<String> passed = new ArrayList<>();
        long lostCount = 0;
        for (int partition = 0; partition < position.count(); partition++) {
            PartitionPosition at = position.of(partition);
            StreamInfo.Range range = info.range(partition);
            PartitionProbe probe = probe(partition);
            if (range.next() < at.next() || call(() -> hasOtherHistory(probe, at, range))) {
                remedy = remedy.with(partition, at.restartAt(call(() -> firstNewer(probe, at, range))));
                restored.add("partition " + partition + " no longer has the messages that were copied up to offset "
                        + (at.next() - 1));
            } else if (at.isPassedBy(range)) {
                remedy = remedy.with(partition, at.fromOldest(range));
                passed.add("partition " + partition + " lost the offsets " + at.next() + " to " + (range.first() - 1));
                lostCount += range.first() - at.next();
            }
        }
        List<String> causes = new ArrayList<>();
        if (!restored.isEmpty()) {
            causes.add("the source was restored or recreated: " + list(restored, ""));
        }
        if (!passed.isEmpty()) {
            causes.add("retention or a purge at the source has passed the mirror: "
                    + list(passed, " and " + lostCount + " offsets"));
        }
        return causes.isEmpty() ? null : new Break(String.join(". Also, ", causes), remedy);
    }

    private static String list(List<String> partitions, String furtherTotal) {
        String named = String.join(", ", partitions.subList(0, Math.min(MAX_NAMED_PARTITIONS, partitions.size())));
        return partitions.size() == 1
                ? named
                : named + (partitions.size() > MAX_NAMED_PARTITIONS ? ", and more" : "") + " (" + partitions.size()
                        + " partitions" + furtherTotal + " in all)";
    }

    /** Checks the invariants of the position. */
    private static boolean hasOtherHistory(PartitionProbe probe, PartitionPosition at, StreamInfo.Range range) {
        long last = range.first() >= at.next() ? 0 : probe.lastReadable(range);
        if (last == 0) {
            return false;
        } else if (last < at.offset()) {
            // Compaction never removes the last message.
            return true;
        }
        if (last > at.offset()
                && at.next() > at.offset() + 1
                && probe.first(StartPosition.offset(at.offset() + 1)).offset() < at.next()) {
            return true;
        } else if (at.offset() < range.first()) {
            return false;
        }
        Delivery found = probe.first(StartPosition.offset(at.offset()));
        if (found.offset() == at.offset()) {
            return !at.names(found);
        }
        // Compaction has removed the last copied message. All that was published after a restore is newer than it.
        return found.timestampMs() > at.timeMs()
                && probe.first(StartPosition.time(at.timeMs() + 1)).offset() < at.offset();
    }

    /** Returns the offset at which the messages begin that are newer than the last copied one. */
    private static long firstNewer(PartitionProbe probe, PartitionPosition at, StreamInfo.Range range) {
        long last = probe.lastReadable(range);
        if (last == 0) {
            return range.first();
        }
        return probe.first(StartPosition.offset(last)).timestampMs() <= at.timeMs()
                ? last + 1
                : probe.first(StartPosition.time(at.timeMs() + 1)).offset();
    }

    /** Returns whether only aborted records lie from the position to the stable end. */
    boolean hasOnlyAborted(int partition, StreamPosition position, StreamInfo.Range range) {
        PartitionPosition at = position.of(partition);
        return call(() -> probe(partition).lastReadable(range)) < at.next()
                && !at.isPassedBy(describe(position).range(partition));
    }
}
