package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Imposes a back-off on a client that retries without one. If the latest responses to one kind of request are all the
 * same refusal, and the client repeats the request at once, that request waits. Earlier requests of other kinds do not
 * wait (ADR 0245).
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class RetryThrottle {
    /** The time from a refusal to the start of its retry. */
    private static final int PAUSE_MS = 150;

    /** The number of equal refusals in a row that counts as a retry loop. */
    private static final int LOOP_COUNT = 8;

    /** A client that waits so long has a back-off of its own. The usual one is 100 ms, with a jitter of a fifth. */
    private static final int OWN_BACKOFF_MS = 75;

    /** A client's loop has few kinds, such as FindCoordinator, Metadata and Fetch. */
    private static final int MAX_KINDS = 4;

    private final Timers timers;

    /** The oldest first. */
    private final List<Refused> refusals = new ArrayList<>(0);

    private record Refused(int apiKey, int hash, int count, long answeredNs) {}

    RetryThrottle(Timers timers) {
        this.timers = timers;
    }

    /** @param refusal the body of the response if that is a refusal, or else null */
    void answered(int apiKey, @Nullable ByteBuf refusal) {
        Refused former = find(apiKey);
        if (former != null) {
            refusals.remove(former);
        }
        // Clients pipeline these two requests, so the next one is not a retry. They back off before a real retry.
        if (refusal == null || apiKey == KafkaApi.PRODUCE.key || apiKey == KafkaApi.OFFSET_COMMIT.key) {
            return;
        }
        // A consumer reorders its partitions after each error.
        int hash = apiKey == KafkaApi.FETCH.key ? 0 : ByteBufUtil.hashCode(refusal);
        if (refusals.size() == MAX_KINDS) {
            refusals.remove(0);
        }
        int count = former != null && former.hash == hash ? Math.min(LOOP_COUNT, former.count + 1) : 1;
        refusals.add(new Refused(apiKey, hash, count, timers.nowNs()));
    }

    /** How long a request of that kind must wait from now on; 0 if it may begin. */
    long pauseMs(int apiKey) {
        Refused last = find(apiKey);
        if (last == null || last.count < LOOP_COUNT) {
            return 0;
        }
        long sinceMs = TimeUnit.NANOSECONDS.toMillis(timers.nowNs() - last.answeredNs);
        return sinceMs < OWN_BACKOFF_MS ? PAUSE_MS - sinceMs : 0;
    }

    private @Nullable Refused find(int apiKey) {
        for (Refused each : refusals) {
            if (each.apiKey == apiKey) {
                return each;
            }
        }
        return null;
    }
}
