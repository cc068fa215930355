package io.sluice.connect.sink;

import io.sluice.client.Delivery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one message does to the table.
 *
 * @param values of the mapped columns, or for a deletion of the primary key
 * @param reason why the message is set aside or stops the sink; otherwise empty
 */
record RowChange(Delivery delivery, Effect effect, List<@Nullable Object> values, int bodyBytes, String reason) {
    enum Effect {
        WRITE,
        DELETE,
        TRUNCATE,
        SET_ASIDE,
        STOP
    }

    static RowChange without(Delivery delivery, Effect effect, String reason) {
        return new RowChange(delivery, effect, List.of(), /* bodyBytes= */ 0, reason);
    }
}
