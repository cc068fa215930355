package io.sluice.gatewaykafka.wire;

import java.util.List;

/**
 * One line of a {@link CallLayout}. Immutable.
 *
 * @param type of the field, or of its entries
 * @param fallback the default of a number; 1 for true
 * @param children the fields of a structure
 */
record Field(
        String name,
        Type type,
        boolean array,
        Versions versions,
        Versions nullable,
        long fallback,
        boolean nullByDefault,
        List<Field> children) {
    enum Type {
        BOOL(1),
        INT8(1),
        INT16(2),
        INT32(4),
        INT64(8),
        FLOAT64(8),
        UUID(16),
        STRING(0),
        BYTES(0),
        RECORDS(0),
        STRUCTURE(0);

        /** 0 if the size varies. */
        final int bytes;

        Type(int bytes) {
            this.bytes = bytes;
        }
    }
}
