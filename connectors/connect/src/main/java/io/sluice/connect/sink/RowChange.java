package io.sluice.connect.sink;

import io.sluice.client.Delivery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one message does to the table.
 *
 * @param values of the mapped columns, or for a deletion of the primary key
 * @param bodyBytes after decompression
 * @param misfit why the message does not fit, or null
 */
record RowChange(
        Delivery delivery,
        boolean deletes,
        List<@Nullable Object> values,
        int bodyBytes,
        @Nullable String misfit) {}
