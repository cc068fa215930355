package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Serves {@code register} and {@code unregister}. Neither has an answer, so later frames wait for its effect. */
final class BridgeHandlers {
    private final BridgeConnection client;
    private final Map<String, BridgeHandler> byAddress = new HashMap<>(0);

    BridgeHandlers(BridgeConnection client) {
        this.client = client;
    }

    void register(BridgeFrame frame, String address) {
        HandlerOptions options = HandlerOptions.of(frame);
        BridgeHandler present = byAddress.get(address);
        if (present != null) {
            if (!present.options.equals(options)) {
                throw Refusal.of(
                        ErrorCode.ALREADY_EXISTS, "the address has a handler with other headers: unregister it first");
            }
            return;
        }
        BridgeHandler handler = new BridgeHandler(client, address, options);
        byAddress.put(address, handler);
        client.inOrder(() -> handler.open().onSuccess(opened -> handler.reportIgnored(frame)));
    }

    void unregister(String address) {
        BridgeHandler handler = byAddress.remove(address);
        if (handler != null) {
            client.inOrder(handler::unregister);
        } else if (client.transport == BridgeTransport.TCP) {
            throw BridgeFailure.of("unknown_address", "this connection has no handler for the address");
        }
    }

    /** The handler could not be opened, or has lost its queue. */
    void failed(BridgeHandler handler, Refusal why) {
        if (byAddress.remove(handler.address, handler)) {
            String remedy = switch (why.code) {
                case NOT_FOUND -> "create the queue, and register again";
                case FORBIDDEN -> "use an API key that may consume the queue";
                case QUOTA_EXCEEDED -> "unregister other handlers, and register again";
                default -> "register again";
            };
            client.out.error(
                    handler.address,
                    null,
                    BridgeFailure.of(why.code, why.reason + "; the address has no handler now: " + remedy));
        }
    }

    /** They get no further message, and end with their last ack. */
    void stopAll() {
        List.copyOf(byAddress.values()).forEach(BridgeHandler::stop);
    }

    /** Unacked messages return to their queues. */
    void closeAll() {
        List.copyOf(byAddress.values()).forEach(BridgeHandler::close);
        byAddress.clear();
    }
}
