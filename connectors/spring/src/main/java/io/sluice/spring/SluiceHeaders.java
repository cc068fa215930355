package io.sluice.spring;

import io.sluice.client.Delivery;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Headers of Spring's messages that stand for fields of Sluice's. They are never published as headers. The received key
 * has a name of its own, so a result that copies all headers does not take the key along unasked.
 */
public final class SluiceHeaders {
    /** Sets the key of a message that is returned or sent. Bytes are read as UTF-8; other values become their text. */
    public static final String KEY = "sluice_messageKey";

    /** The key of a received message, as a {@code String}. It is missing if the message has no key. */
    public static final String RECEIVED_KEY = "sluice_receivedMessageKey";

    /** How often a received message was delivered, as an {@code Integer} from 1 on. */
    public static final String DELIVERY_COUNT = "sluice_deliveryCount";

    static final Set<String> ALL = Set.of(KEY, RECEIVED_KEY, DELIVERY_COUNT);

    private SluiceHeaders() {}

    /** Returns the delivery's headers with those of this class, which its publisher cannot forge. */
    static Map<String, Object> of(Delivery delivery) {
        Map<String, Object> headers = new HashMap<>(delivery.headers());
        headers.keySet().removeAll(ALL);
        headers.put(DELIVERY_COUNT, delivery.deliveryCount());
        if (!delivery.key().isEmpty()) {
            headers.put(RECEIVED_KEY, delivery.key());
        }
        return headers;
    }
}
