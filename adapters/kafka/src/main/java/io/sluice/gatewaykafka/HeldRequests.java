package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.sluice.gatewaykafka.transactions.TransactionRequests;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports the holds on the requests of one connection. The time of a hold is reported to the queue group, since it must
 * not count for transaction timeouts. If the client disconnects while a request waits, the tenant gets an event.
 *
 * <p>A <em>step</em> is a request that belongs to a transaction, other than Produce. <em>Confined to:</em> the
 * connection's event loop.
 */
final class HeldRequests {
    private static final int LOOK_MS = TransactionWatch.LOOK_MS;

    /** A client that disconnects sooner has probably not reached a timeout. */
    private static final int MIN_TIMEOUT_MS = 500;

    private final KafkaLink link;
    private final KafkaLoop loop;
    private final ResponseQueue responses;
    private @Nullable TransactionWatch transactions;
    private boolean watchesStep;
    private boolean hungUp;

    HeldRequests(KafkaLink link, KafkaLoop loop, ResponseQueue responses) {
        this.link = link;
        this.loop = loop;
        this.responses = responses;
    }

    /** Records when a request begins, and starts to watch it if it is a step. The buffer {@code body} is not moved. */
    void begins(ResponseQueue.Place request, ByteBuf body) {
        request.beganNs = loop.services.timers().nowNs();
        if (isStep(request.api) && link.gateway.isLoggedIn() && link.clusterHas(FormatFeature.TRANSACTION_EXTENSIONS)) {
            watchProducer(request.api, new RequestFields(body.duplicate(), request.api.layout, request.version));
            loop.heldTime.endQuiet(link);
            if (!watchesStep) {
                watchesStep = true;
                link.gateway.after(LOOK_MS, this::lookAtStep);
            }
        }
    }

    /** Starts to watch the step's producer. The handlers cannot do this, since another node may serve the step. */
    private void watchProducer(KafkaApi api, RequestFields in) {
        boolean adds = api == KafkaApi.ADD_PARTITIONS_TO_TXN;
        String name = in.string(adds ? "v3AndBelowTransactionalId" : "transactionalId");
        if (TransactionStep.isName(name)) {
            transactions().watch(name, adds ? TransactionRequests.readAdder(in) : TransactionRequests.readWriter(in));
        }
    }

    TransactionWatch transactions() {
        if (transactions == null) {
            transactions = new TransactionWatch(link, loop.heldTime, this::isHeld);
        }
        return transactions;
    }

    /** Whether the client waits for this node now, for longer than a request takes without back-pressure. */
    private boolean isHeld() {
        ResponseQueue.Place oldest = responses.oldest();
        // A socket is also left unread while its client does not read, which is the client's own fault.
        return !link.wire.isReading() && link.wire.writable()
                || oldest != null && isStep(oldest.api) && waitedMs(oldest) >= LOOK_MS
                || link.sender().isHeld(loop.services.timers().nowNs() - TimeUnit.MILLISECONDS.toNanos(LOOK_MS));
    }

    /** Returns whether requests of this kind are steps, for which an open transaction may wait. */
    private static boolean isStep(KafkaApi api) {
        return switch (api) {
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT, END_TXN -> true;
            default -> false;
        };
    }

    /**
     * Reports the wait of the open step as a hold. A step may wait for the rate of operations, for a consumer group, or
     * for the shard of a partition.
     */
    private void lookAtStep() {
        ResponseQueue.Place step = responses.oldest();
        watchesStep = step != null && isStep(step.api);
        if (step != null && watchesStep) {
            if (waitedMs(step) >= LOOK_MS) {
                link.heldBack(step.beganNs, loop.services.timers().nowNs());
            }
            link.gateway.after(LOOK_MS, this::lookAtStep);
        }
    }

    private long waitedMs(ResponseQueue.Place request) {
        return TimeUnit.NANOSECONDS.toMillis(loop.services.timers().nowNs() - request.beganNs);
    }

    /**
     * Returns whether the request waits by design: as long as its client has asked, or for the other members of its
     * consumer group.
     */
    private static boolean waitsByChoice(ResponseQueue.Place request) {
        return request.api == KafkaApi.FETCH
                || request.api == KafkaApi.JOIN_GROUP
                || request.api == KafkaApi.SYNC_GROUP;
    }

    boolean hasHungUp() {
        return hungUp;
    }

    /**
     * Records that the socket is closed, and reports a probable client timeout. A producer with {@code acks=0} expects
     * no response, so it cannot have timed out.
     */
    void hungUp() {
        hungUp = true;
        ResponseQueue.Place oldest = responses.oldest();
        boolean gaveUp = oldest != null
                && link.gateway.isLoggedIn()
                && !link.gateway.isSentAway()
                && !waitsByChoice(oldest)
                && !link.sender().neverRepeats()
                && waitedMs(oldest) >= MIN_TIMEOUT_MS;
        if (oldest != null && gaveUp) {
            link.reportTimeout("the client closed a connection while its request " + oldest.api.layout.name
                    + " waited, for example for a rate limit, for memory or for"
                    + " a shard. Raise request.timeout.ms and the timeouts"
                    + " above it, such as delivery.timeout.ms and max.block.ms, or have the operator raise the"
                    + " tenant's rates");
        }
    }
}
