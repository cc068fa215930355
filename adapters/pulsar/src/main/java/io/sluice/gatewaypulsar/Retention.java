package io.sluice.gatewaypulsar;

import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pulsar's policy for how long and how many acked messages stay in each partition. −1 means no limit, and 0 for both
 * means no retention. Immutable.
 */
record Retention(long minutes, long megabytes) {
    private static final String MINUTES = "retentionTimeInMinutes";
    private static final String MEGABYTES = "retentionSizeInMB";
    private static final long MINUTE_MS = TimeUnit.MINUTES.toMillis(1);

    /** The highest value of an option. A stream needs some limit. */
    private static final long ENDLESS = 1_000_000_000_000_000L;

    /** Readers hold no messages back, so even without retention they have this time to read them. */
    private static final long SHORTEST_MS = TimeUnit.MINUTES.toMillis(10);

    /** Stands for a retention by size in a compacted stream. */
    private static final long LAG_FOR_SIZE_MS = TimeUnit.DAYS.toMillis(7);

    /** Throws {@link Declined}. */
    static Retention read(@Nullable Object json) {
        JsonObject object = json instanceof JsonObject given ? given : JsonObject.of();
        long minutes = AdminRequest.number(MINUTES, object.getValue(MINUTES), -1);
        long megabytes = AdminRequest.number(MEGABYTES, object.getValue(MEGABYTES), -1);
        if ((minutes == 0) != (megabytes == 0)) {
            throw Declined.notAllowed("only one limit of the retention is 0: set both to 0, or use -1 for no limit");
        }
        return new Retention(Math.min(minutes, Integer.MAX_VALUE), megabytes);
    }

    /** Returns null unless the text is a result of {@link #toString}. */
    static @Nullable Retention parse(@Nullable String text) {
        String[] parts = text != null && text.matches("-?\\d{1,10}/-?\\d{1,18}") ? text.split("/", 2) : null;
        return parts == null ? null : new Retention(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    /** Returns the policy that comes closest to the limits of a stream without compaction. */
    static Retention of(QueueOptions stream) {
        long ageMs = stream.get(QueueOption.MAX_AGE_MS);
        long bytes = stream.get(QueueOption.MAX_BYTES);
        return new Retention(
                ageMs == 0 || ageMs / MINUTE_MS >= Integer.MAX_VALUE ? -1 : Math.ceilDiv(ageMs, MINUTE_MS),
                bytes == 0 ? -1 : Math.ceilDiv(bytes, 1 << 20));
    }

    boolean isNone() {
        return minutes == 0;
    }

    /**
     * Returns the limits of a stream without compaction.
     *
     * @param minBytes the size of the largest message, since a stream refuses one that exceeds its retention
     */
    Map<String, Object> limits(long minBytes) {
        long ageMs = isNone() ? SHORTEST_MS : minutes > 0 ? minutes * MINUTE_MS : megabytes > 0 ? 0 : ENDLESS;
        long bytes = megabytes > 0 ? Math.max(minBytes, Math.min(megabytes, ENDLESS >> 20) << 20) : 0;
        Map<String, Object> options = new HashMap<>();
        options.put(QueueOption.MAX_MESSAGES.label(), 0L);
        options.put(QueueOption.MAX_AGE_MS.label(), ageMs);
        options.put(QueueOption.MAX_BYTES.label(), bytes);
        return options;
    }

    /** Returns for how long a compacted stream keeps the values that a later one has replaced. */
    long compactionLagMs() {
        return minutes >= 0 ? minutes * MINUTE_MS : megabytes > 0 ? LAG_FOR_SIZE_MS : ENDLESS;
    }

    JsonObject toJson() {
        return JsonObject.of(MINUTES, minutes, MEGABYTES, megabytes);
    }

    @Override
    public String toString() {
        return minutes + "/" + megabytes;
    }
}
