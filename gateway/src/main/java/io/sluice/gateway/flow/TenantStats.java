package io.sluice.gateway.flow;

import io.sluice.metrics.Meters.Counter;
import io.sluice.metrics.Meters.TenantMeters;
import io.sluice.protocol.ErrorCode;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A tenant's metrics that only the gateway can count. The shards and the admission count the rest. Safe for any thread.
 */
public final class TenantStats {
    public final Counter publishedBytes;
    private final TenantMeters meters;
    /**
     * The counters by the ordinal of the error code. They are created on demand, because most tenants never get most
     * codes.
     */
    private final AtomicReferenceArray<Counter> rejected = new AtomicReferenceArray<>(ErrorCode.values().length);

    public TenantStats(TenantMeters meters) {
        this.meters = meters;
        this.publishedBytes = meters.counter("published.bytes", "Bytes of messages that clients sent");
    }

    /** Returns the counter of the messages that the gateway or a shard has rejected with this code. */
    public Counter rejected(ErrorCode code) {
        Counter made = rejected.get(code.ordinal());
        if (made == null) {
            made = meters.counter(
                    "rejected", "Messages rejected", "reason", code.name().toLowerCase(Locale.ROOT));
            rejected.set(code.ordinal(), made);
        }
        return made;
    }
}
