package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;

/** The client's open requests. Each ends once: with a reply, a confirm, a failure or its timeout. */
final class AwaitedReplies {
    static final int MAX_COUNT = 10_000;

    private static final int REQUEST_BYTES = 330;

    private final BridgeConnection client;
    private final ExpiringTable<Long, Asked> open;
    private String gatewayAddress = "";

    private record Asked(String address, String replyAddress, int timeoutMs) {}

    AwaitedReplies(BridgeConnection client) {
        this.client = client;
        this.open = new ExpiringTable<>(
                client.loop.services().timers(),
                client.core.heap(),
                (number, asked) ->
                        client.out.error(asked.address, asked.replyAddress, BridgeFailure.timeout(asked.timeoutMs)));
    }

    /**
     * Returns the number of a new request. It is random, so that the handler of one request cannot answer another.
     *
     * @throws Refusal if there is no room for it
     */
    long add(String address, String replyAddress, int timeoutMs) {
        int bytes = REQUEST_BYTES + TextHeap.bytes(address) + TextHeap.bytes(replyAddress);
        String full = open.size() < MAX_COUNT
                ? client.core.heap().refusal(bytes)
                : "a connection may have " + MAX_COUNT + " open requests: wait for replies before you send more";
        if (full != null) {
            throw Refusal.of(ErrorCode.QUOTA_EXCEEDED, full);
        }
        long number = client.loop.random().nextLong(1, Long.MAX_VALUE);
        open.put(number, new Asked(address, replyAddress, timeoutMs), timeoutMs, bytes);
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
        String failure = reply.headers().get(BridgeMessage.FAIL_HEADER);
        if (failure != null) {
            fail(number, BridgeFailure.ofRecipient(reply.headers().get(BridgeMessage.FAIL_CODE_HEADER), failure));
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
