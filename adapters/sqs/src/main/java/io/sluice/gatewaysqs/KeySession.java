package io.sluice.gatewaysqs;

import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterClient;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * All that one key does on one event loop: a connection of the gateway, over which its HTTP requests are served.
 *
 * <p>Neither it nor the up to 50 sockets of an SDK count as connections of the tenant.
 * <em>Confined to:</em> the loop.
 */
final class KeySession implements AdapterClient {
    /** Long polls that may wait, above all. */
    private static final int MAX_WAITING = 20_000;

    private static final LinkTraits TRAITS =
            LinkTraits.of("sqs", Trait.INTERNAL, Trait.VISIBILITY_TIMEOUTS).withHeap(1_500, 0, 2_500);
    private static final Fault UNAVAILABLE = unavailable("its session ended");

    private static final Fault TOO_MANY = new Fault(
            Code.REQUEST_THROTTLED, "This API key has " + MAX_WAITING + " requests that still wait for a response.");

    private final LoopServices services;
    private final AdapterSession gateway;
    /** Requests and publishes without an answer. */
    private final Set<Waiter> waiting = new HashSet<>();

    private long usedNs;
    /** Why no further request is served here. */
    private @Nullable Fault over;

    /** Told why a request or a publish has failed. Each is an object of its own. */
    interface Waiter {
        void failed(Fault fault, int retryAfterMs);

        /** The node wants its clients to leave: a request that only waits ends now. */
        default void hurry() {}
    }

    KeySession(LoopServices services, String remoteHost) {
        this.services = services;
        this.gateway = new AdapterSession(services, services.peer(remoteHost), TRAITS, this);
        this.usedNs = services.timers().nowNs();
    }

    void open(Credential credential) {
        gateway.core.open(Login.of(credential, 0));
    }

    /** Whether no further request can be served here. */
    boolean isOver() {
        return over != null;
    }

    /** Why the request should go to another node, or null. */
    @Nullable
    Fault unavailability() {
        return over != null && over.code() == Code.SERVICE_UNAVAILABLE ? over : null;
    }

    /** Whether nothing happened since that time, and nothing is under way. */
    boolean isIdleSince(long ns) {
        return waiting.isEmpty() && usedNs - ns <= 0;
    }

    boolean isReceiptOf(long tenantId, long queueId, byte[] receipt) {
        return services.isReceiptOf(tenantId, queueId, receipt);
    }

    /** @param message in wire form */
    void publish(QueueAddress queue, ByteBuffer message, Runnable stored, Waiter waiter) {
        if (admits(waiter, over)) {
            gateway.publisher.publishOrRefuse(queue, message, refusal -> answered(waiter, refusal, stored));
        }
    }

    /** Counts a message that the adapter has rejected by itself. */
    void countRejected(ErrorCode code) {
        gateway.core.countRejected(code, 1);
    }

    void reportIgnored(IgnoredSetting setting, String queue) {
        gateway.core.reportIgnored(setting, queue);
    }

    /** The caller of a send has hung up. */
    void senderLeft() {
        gateway.reportIfHeld("a caller hung up");
    }

    <T> void request(Function<Operations, Future<T>> request, Consumer<T> received, Waiter waiter) {
        if (admits(waiter, waiting.size() < MAX_WAITING ? over : TOO_MANY)) {
            gateway.requests
                    .askOnce(request)
                    .onComplete(done -> answered(waiter, done.cause(), () -> received.accept(done.result())));
        }
    }

    void cancelReceive(Waiter waiter) {
        if (waiting.remove(waiter)) {
            gateway.core.run(session -> session.cancelReceive(waiter));
            closeWhenDone();
        }
    }

    private boolean admits(Waiter waiter, @Nullable Fault refusal) {
        if (refusal != null) {
            waiter.failed(refusal, 0);
            return false;
        }
        usedNs = services.timers().nowNs();
        gateway.core.received(0);
        waiting.add(waiter);
        return true;
    }

    private void answered(Waiter waiter, @Nullable Throwable cause, Runnable succeeded) {
        if (!waiting.remove(waiter)) {
            return;
        }
        if (cause instanceof Refusal refusal) {
            waiter.failed(Fault.of(refusal.code, refusal.reason), refusal.retryAfterMs);
        } else {
            succeeded.run();
        }
        closeWhenDone();
    }

    /** The time of a monotonic clock. */
    long nowMs() {
        return services.timers().nowNs() / 1_000_000;
    }

    Peer peer() {
        return gateway.peer;
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        over = Fault.of(code, reason);
        answerAll(over);
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        leave(unavailable(reason));
    }

    /** Takes no further requests, and ends when the present ones have their answers. */
    void leave() {
        leave(UNAVAILABLE);
    }

    private void leave(Fault reason) {
        if (over == null) {
            over = reason;
            List.copyOf(waiting).forEach(Waiter::hurry);
            closeWhenDone();
        }
    }

    private static Fault unavailable(String reason) {
        return new Fault(
                Code.SERVICE_UNAVAILABLE,
                "The node closed the connection: " + reason + ". Whether the request was served is not known.");
    }

    private void closeWhenDone() {
        if (over != null && !gateway.hasEnded() && waiting.isEmpty()) {
            gateway.core.leaving();
            services.turn().atEnd(this::close);
        }
    }

    private void answerAll(Fault fault) {
        List<Waiter> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(waiter -> waiter.failed(fault, 0));
    }

    @Override
    public void close() {
        if (!gateway.hasEnded()) {
            gateway.end();
            over = over == null ? UNAVAILABLE : over;
            answerAll(over);
            gateway.core.closed();
        }
    }
}
