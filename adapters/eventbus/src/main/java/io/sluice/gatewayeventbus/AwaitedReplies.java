package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;

/** The client's open requests. Each ends once: with a reply, a confirm, a failure or its timeout. */
final class AwaitedReplies {
    static final int MAX_COUNT = 10_000;

    private static final int REQUEST_BYTES = 330;

    private final BridgeConnection client;
    private final ExpiringTable<Long, Asked> open;
    private String gatewayAddress = "";

    /**
     * @param patient whether its timeout is the usual one, and has yet to start since the request is not stored
     * @param heldMs how long it has waited for a rate, about
     */
    private record Asked(String address, String replyAddress, int timeoutMs, boolean patient, int heldMs) {
        int bytes() {
            return REQUEST_BYTES + TextHeap.bytes(address) + TextHeap.bytes(replyAddress);
        }
    }

    AwaitedReplies(BridgeConnection client) {
        this.client = client;
        this.open = new ExpiringTable<>(client.loop.services().timers(), client.core.heap(), this::expired);
    }

    private void expired(long number, Asked asked) {
        Hold hold = client.gateway.publisher.hold();
        if (hold != null && asked.patient && asked.heldMs < Hold.MAX_MS) {
            await(
                    number,
                    new Asked(
                            asked.address,
                            asked.replyAddress,
                            asked.timeoutMs,
                            /* patient= */ true,
                            asked.heldMs + asked.timeoutMs));
        } else {
            client.gateway.reportIfHeld("the timeout of a request ended");
            client.out.error(asked.address, asked.replyAddress, BridgeFailure.timeout(asked.timeoutMs, hold));
        }
    }

    private void await(long number, Asked asked) {
        open.put(number, asked, asked.timeoutMs, asked.bytes());
    }

    /** The message of a request is stored. The usual timeout counts from now on. */
    void stored(long number) {
        Asked asked = open.get(number);
        if (asked != null && asked.patient) {
            open.remove(number);
            await(
                    number,
                    new Asked(
                            asked.address, asked.replyAddress, asked.timeoutMs, /* patient= */ false, /* heldMs= */ 0));
        }
    }

    /**
     * Returns the number of a new request. It is random, so that the handler of one request cannot answer another.
     *
     * @param frame loses its header {@code timeout}
     * @throws Refusal if there is no room for it
     */
    long add(String address, String replyAddress, BridgeFrame frame) {
        boolean usual = !frame.headers.containsKey("timeout");
        Asked asked = new Asked(address, replyAddress, frame.takeTimeoutMs(), usual, /* heldMs= */ 0);
        String full = open.size() < MAX_COUNT
                ? client.core.heap().refusal(asked.bytes())
                : "a connection may have " + MAX_COUNT + " open requests: wait for replies before you send more";
        if (full != null) {
            throw Refusal.of(ErrorCode.QUOTA_EXCEEDED, full);
        }
        long number = client.loop.random().nextLong(1, Long.MAX_VALUE);
        await(number, asked);
        return number;
    }

    /** The header {@code reply-to} of that request. */
    String replyTo(long number) {
        if (gatewayAddress.isEmpty()) {
            // The core answers at once.
            Future<String> opened = client.gateway.requests.askOnce(Operations::openReplies);
            if (!opened.succeeded()) {
                throw opened.cause() instanceof Refusal refusal
                        ? refusal
                        : Refusal.of(ErrorCode.UNAVAILABLE, "the connection is closing");
            }
            gatewayAddress = opened.result();
        }
        return gatewayAddress + "." + number;
    }

    void replied(long number, BridgeMessage reply) {
        String failure = reply.headers().get(Interchange.FAIL);
        if (failure != null) {
            fail(number, BridgeFailure.ofReply(reply.headers(), failure));
            return;
        }
        Asked asked = open.remove(number);
        if (asked != null) {
            client.out.message(asked.replyAddress, client.parts().owed().addressFor(reply), reply, true);
        }
    }

    void fail(long number, BridgeFailure failure) {
        Asked asked = open.remove(number);
        if (asked != null) {
            client.out.error(asked.address, asked.replyAddress, failure);
        }
    }

    /** The connection ends. The official clients would never call these reply handlers. */
    void failAll(BridgeFailure failure) {
        open.keys().forEach(number -> fail(number, failure));
    }

    void clear() {
        open.clear();
    }
}
