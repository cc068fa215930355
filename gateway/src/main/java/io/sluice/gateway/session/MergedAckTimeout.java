package io.sluice.gateway.session;

import io.sluice.gateway.spi.Timers;
import java.util.function.LongConsumer;

/**
 * Times the oldest message of a {@link MergedConsumer}. Its partitions cannot: each has an oldest message of its own,
 * which the client may not have begun with. They only say when that is overdue, which is never later.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedAckTimeout {
    private final Timers clock;
    private final OwnTimers timers;
    private final MergedTags tags;
    private final LongConsumer fail;
    private long oldestTag;
    private long sinceNs;
    private long timedTag;

    /** @param fail takes the message with that tag from the client */
    MergedAckTimeout(Timers clock, OwnTimers timers, MergedTags tags, LongConsumer fail) {
        this.clock = clock;
        this.timers = timers;
        this.tags = tags;
        this.fail = fail;
    }

    /** The client got or settled messages. */
    void changed() {
        MergedTags.Stretch oldest = tags.oldest();
        long tag = oldest == null ? 0 : oldest.first();
        if (tag != oldestTag) {
            oldestTag = tag;
            sinceNs = clock.nowNs();
        }
    }

    void overdue(long timeoutMs) {
        long tag = oldestTag;
        if (tag != 0 && tag != timedTag) {
            timedTag = tag;
            timers.after(Math.max(1, timeoutMs - (clock.nowNs() - sinceNs) / 1_000_000), () -> {
                if (tag == oldestTag) {
                    fail.accept(tag);
                } else if (tag == timedTag) {
                    timedTag = 0;
                }
            });
        }
    }
}
