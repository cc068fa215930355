package io.sluice.gatewaykafka;

import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.link.ConnectionHold;
import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Samples which connections of consumer group members are held on one event loop (ADR 0245). It also records an event
 * when a connection stalls for long. <em>Confined to:</em> the loop.
 */
final class HoldWatcher {
    private static final int SAMPLE_MS = 250;
    private static final int REPORT_AFTER_MS = 10_000;

    private final Timers timers;
    private final Map<KafkaLink, Watched> watched = new LinkedHashMap<>();

    /**
     * The latest sample of one connection. It does not refer to the connection, since a coordinator may keep it for
     * long.
     */
    private static final class Watched implements ConnectionHold {
        volatile boolean held;
        int responseCount;
        int stalledMs;

        @Override
        public boolean isHeld() {
            return held;
        }
    }

    HoldWatcher(Timers timers) {
        this.timers = timers;
    }

    ConnectionHold watch(KafkaLink link) {
        if (watched.isEmpty()) {
            timers.after(SAMPLE_MS, this::sampleAll);
        }
        return watched.computeIfAbsent(link, absent -> new Watched());
    }

    private void sampleAll() {
        watched.forEach(HoldWatcher::sample);
        watched.keySet().removeIf(link -> link.gateway.hasEnded());
        if (!watched.isEmpty()) {
            timers.after(SAMPLE_MS, this::sampleAll);
        }
    }

    /**
     * Updates the sample. The wait of a Fetch is not a hold, and neither is a wait for the client to read its
     * responses.
     */
    private static void sample(KafkaLink link, Watched state) {
        KafkaApi awaited = link.responses.awaited();
        boolean unread = !link.wire.isReading();
        state.held = !link.gateway.hasEnded()
                && link.wire.writable()
                && (unread || link.sender().isToldToWait() || awaited != null && awaited != KafkaApi.FETCH);
        boolean stalled = state.held
                && (unread || awaited != null)
                && (unread || state.responseCount == link.responses.answerCount())
                && awaited != KafkaApi.FETCH
                && awaited != KafkaApi.JOIN_GROUP
                && awaited != KafkaApi.SYNC_GROUP;
        state.responseCount = link.responses.answerCount();
        state.stalledMs = stalled ? state.stalledMs + SAMPLE_MS : 0;
        if (state.stalledMs > REPORT_AFTER_MS) {
            state.stalledMs = 0;
            link.report("a consumer's requests wait over 10 s for a rate limit, memory or a shard, so its own"
                    + " timeouts may expire: commit less often, or raise operations.perSecond or session.timeout.ms");
        }
    }
}
