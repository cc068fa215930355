package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** Sends the client's replies in order. Like publishes they wait for the tenant's rates, and are charged meanwhile. */
final class ThrottledReplies {
    private static final int MIN_RETRY_MS = 20;
    private static final int REPLY_BYTES = 300;

    private final BridgeConnection client;
    private final ArrayDeque<Unsent> waiting = new ArrayDeque<>(1);
    /** How long the first reply has waited for a rate, and how long for other reasons. */
    private long heldMs;

    private long waitedMs;

    private record Unsent(String address, ByteBuffer message, AdapterPublisher.Outcome outcome) {
        int bytes() {
            return REPLY_BYTES + message.remaining();
        }
    }

    ThrottledReplies(BridgeConnection client) {
        this.client = client;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    void send(String address, ByteBuffer message, AdapterPublisher.Outcome outcome) {
        Unsent reply = new Unsent(address, message, outcome);
        waiting.add(reply);
        client.wire.inflow().charge(reply.bytes());
        if (waiting.size() == 1) {
            sendWaiting();
        }
    }

    private void sendWaiting() {
        while (!waiting.isEmpty()) {
            Unsent next = waiting.element();
            Future<Void> sent = client.gateway.requests.reply(next.address, next.message);
            if (sent.cause() instanceof Refusal refusal && refusal.code == ErrorCode.THROTTLED && mayWait(refusal)) {
                long pauseMs = Math.min(BridgeFrame.USUAL_TIMEOUT_MS, Math.max(MIN_RETRY_MS, refusal.retryAfterMs));
                heldMs += refusal.ofRate ? pauseMs : 0;
                waitedMs += refusal.ofRate ? 0 : pauseMs;
                client.gateway.after(pauseMs, this::sendWaiting);
                return;
            }
            heldMs = 0;
            waitedMs = 0;
            client.wire.inflow().charge(-waiting.remove().bytes());
            AdapterPublisher.Outcome outcome = next.outcome;
            sent.onComplete(done -> outcome.answered((Refusal) done.cause()));
        }
    }

    private boolean mayWait(Refusal refusal) {
        TenantView tenant = client.core.tenant();
        return (refusal.ofRate ? heldMs < Hold.MAX_MS : waitedMs < BridgeFrame.USUAL_TIMEOUT_MS)
                && tenant != null
                && !tenant.limits().rejectOverRate();
    }
}
