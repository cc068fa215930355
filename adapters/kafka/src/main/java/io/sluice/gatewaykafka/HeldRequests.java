package io.sluice.gatewaykafka;

import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.concurrent.TimeUnit;

/**
 * Reports the requests of one connection that wait: to transactions, whose timeouts must not count that time, and to
 * the tenant if the client gives up.
 * <em>Confined to:</em> the connection's event loop.
 */
final class HeldRequests {
    private static final int LOOK_MS = 250;

    /** A client that hangs up sooner has probably not met a timeout. */
    private static final int LEAST_TIMEOUT_MS = 500;

    private final KafkaLink link;
    private final KafkaLoop loop;
    private final AnswerLine line;
    private boolean watchesStep;

    HeldRequests(KafkaLink link, KafkaLoop loop, AnswerLine line) {
        this.link = link;
        this.loop = loop;
        this.line = line;
    }

    void begins(AnswerLine.Place request) {
        request.beganNs = loop.services.timers().nowNs();
        if (isStep(request.api) && !watchesStep) {
            watchesStep = true;
            link.gateway.after(LOOK_MS, this::lookAtStep);
        }
    }

    /** Whether an open transaction may wait for such a request. */
    private static boolean isStep(KafkaApi api) {
        return switch (api) {
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT, END_TXN -> true;
            default -> false;
        };
    }

    /** A step may wait for the rate of operations, for a consumer group, or for the shard of a partition. */
    private void lookAtStep() {
        AnswerLine.Place step = line.oldest();
        watchesStep = step != null && isStep(step.api);
        if (step != null && watchesStep) {
            if (waitedMs(step) >= LOOK_MS) {
                link.heldBack(step.beganNs, loop.services.timers().nowNs());
            }
            link.gateway.after(LOOK_MS, this::lookAtStep);
        }
    }

    private long waitedMs(AnswerLine.Place request) {
        return TimeUnit.NANOSECONDS.toMillis(loop.services.timers().nowNs() - request.beganNs);
    }

    /** These wait for as long as their client has asked, or for the other members of its consumer group. */
    private static boolean waitsByChoice(AnswerLine.Place request) {
        return request.api == KafkaApi.FETCH
                || request.api == KafkaApi.JOIN_GROUP
                || request.api == KafkaApi.SYNC_GROUP;
    }

    /** The socket is closed. A producer with {@code acks=0} expects no answer, so it has not given up. */
    void hungUp() {
        AnswerLine.Place oldest = line.oldest();
        boolean gaveUp = oldest != null
                && link.gateway.isLoggedIn()
                && !link.gateway.isSentAway()
                && !waitsByChoice(oldest)
                && !link.sender().neverRepeats()
                && waitedMs(oldest) >= LEAST_TIMEOUT_MS;
        if (oldest != null && gaveUp) {
            link.reportTimeout("a connection was given up while its request " + oldest.api.layout.name
                    + " waited, as for a rate, for memory or for a shard. Raise request.timeout.ms and the timeouts"
                    + " above it, such as delivery.timeout.ms and max.block.ms, or have the operator raise the"
                    + " tenant's rates");
        }
    }
}
