package io.sluice.tenantmanager.spi;

import io.sluice.metrics.Meters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a link, as the node that runs it reports it to the admin API and the metrics. A link continuously
 * copies one tenant's stream (its <em>source</em>) into a queue of another tenant (its <em>target</em>). Immutable.
 *
 * @param reader the name of the link's tenant
 * @param name the source, as {@code OWNER:GROUP/QUEUE}
 * @param progress null until the link has looked at all partitions of its source on this node
 * @param stalledMs for how long the link has been unable to copy; 0 while it is not stalled
 * @param reason why it is stalled, or empty
 * @param blocked the messages that its target refuses, at most one for each partition
 */
public record LinkStatus(
        String reader, String name, @Nullable Progress progress, long stalledMs, String reason, List<Blocked> blocked) {
    public static final List<Meters.Column> COLUMNS = List.of(
            new Meters.Column("sluice_link_lag", "Offsets of its source that a link has not passed"),
            new Meters.Column("sluice_link_stalled_seconds", "Time for which a link has been unable to copy"),
            new Meters.Column("sluice_link_missed", "Offsets that a link could not copy"),
            new Meters.Column(
                    "sluice_link_last_gap_timestamp_seconds", "When a link last missed an offset; 0 if never"));

    /** Returns the values of the {@link #COLUMNS}. */
    public Meters.Row row() {
        double missed = progress == null ? 0 : progress.missed;
        return new Meters.Row(
                List.of("tenant", reader, "source", name),
                List.of((double) lag(), stalledMs / 1e3, missed, missedMs() / 1e3));
    }

    /** Returns {@link Progress#lag}, or 0 if the progress is not known. */
    public long lag() {
        return progress == null ? 0 : progress.lag;
    }

    /** Returns when the link last missed an offset, or 0 if it never has or the progress is not known. */
    public long missedMs() {
        return progress == null ? 0 : progress.missedMs;
    }

    /**
     * The sums over all partitions.
     *
     * @param lag the offsets of the source that the link has not passed, up to the first open transaction
     * @param missed the offsets that the link could not copy
     * @param missedMs when that number last grew, or 0
     * @param lookedMs when the link last learned the ends of all partitions
     */
    public record Progress(long lag, long missed, long missedMs, long lookedMs) {}

    /**
     * A message that the target refuses, and that therefore stalls the copying of its partition.
     *
     * @param cursor the link's stored read offset in the partition
     * @param missed the number of offsets between the cursor and the message that the link could not copy
     */
    public record Blocked(int partition, long offset, long cursor, long missed) {}
}
