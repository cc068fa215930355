package io.sluice.gatewaykafka.records;

import io.sluice.protocol.Interchange;
import io.sluice.protocol.MessageValidator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Finds the headers of a record that become headers of its message, so that selectors and other protocols see them.
 *
 * <p>It considers only the last {@link MessageValidator#MAX_HEADERS} headers, and only the last of those with the same
 * name. The result is within the limits that every client supports, so no gateway has to reduce it. <em>Confined
 * to:</em> one thread.
 */
final class SharedHeaders {
    private static final int MAX = MessageValidator.MAX_HEADERS;
    private static final int LENGTHS_BYTES = Short.BYTES + Integer.BYTES;
    /** This header is not shared, since it would hide the message from consumers of AMQP 1.0. */
    private static final byte[] RESERVED = "sluice-subscription".getBytes(StandardCharsets.UTF_8);

    private final int[] nameAt = new int[MAX];
    private final int[] nameBytes = new int[MAX];
    private final int[] valueAt = new int[MAX];
    private final int[] valueBytes = new int[MAX];
    /** A bit for each index of the arrays. */
    private long chosen;

    private int chosenBytes;

    /** Reads a record's headers. Returns whether all of them are shared, so that they need no second copy. */
    boolean read(ByteBuffer in) throws BadBatch {
        int allCount = RecordFields.readLength(in, 0, "the list of headers");
        int count = Math.min(allCount, MAX);
        RecordFields.skipHeaders(in, allCount - count);
        for (int i = 0; i < count; i++) {
            nameBytes[i] = RecordFields.readLength(in, 0, "a header's name");
            nameAt[i] = RecordFields.skip(in, nameBytes[i]);
            valueBytes[i] = RecordFields.readLength(in, -1, "a header's value");
            valueAt[i] = RecordFields.skip(in, valueBytes[i]);
        }
        chosen = 0;
        chosenBytes = Short.BYTES;
        // Short values come first, since one long value would push out many of them.
        choose(in, count, 0, Interchange.MAX_VALUE_BYTES);
        choose(in, count, Interchange.MAX_VALUE_BYTES + 1, MessageValidator.MAX_HEADERS_BYTES);
        return Long.bitCount(chosen) == allCount;
    }

    private void choose(ByteBuffer in, int count, int minBytes, int maxBytes) {
        for (int i = 0; i < count; i++) {
            int bytes = LENGTHS_BYTES + nameBytes[i] + valueBytes[i];
            if (valueBytes[i] >= minBytes
                    && valueBytes[i] <= maxBytes
                    && bytes <= MessageValidator.MAX_HEADERS_BYTES - chosenBytes
                    && hasSharedName(in, i, count)
                    && RecordFields.isText(in, valueAt[i], valueBytes[i])) {
                chosen |= 1L << i;
                chosenBytes += bytes;
            }
        }
    }

    private boolean hasSharedName(ByteBuffer in, int index, int count) {
        int bytes = nameBytes[index];
        if (bytes == 0 || bytes > Interchange.MAX_VALUE_BYTES) {
            return false;
        }
        byte[] array = in.array();
        int from = in.arrayOffset() + nameAt[index];
        for (int later = index + 1; later < count; later++) {
            int other = in.arrayOffset() + nameAt[later];
            if (nameBytes[later] == bytes && Arrays.equals(array, from, from + bytes, array, other, other + bytes)) {
                return false;
            }
        }
        return !Arrays.equals(array, from, from + bytes, RESERVED, 0, RESERVED.length)
                && RecordFields.isText(in, nameAt[index], bytes);
    }

    /** Returns the number of bytes that {@link #write} writes, or 0 if no header is shared. */
    int sizeBytes() {
        return chosen == 0 ? 0 : Integer.BYTES + chosenBytes;
    }

    void write(ByteBuffer in, ByteBuffer out) {
        if (chosen != 0) {
            out.putInt(chosenBytes).putShort((short) Long.bitCount(chosen));
        }
        for (long left = chosen; left != 0; left &= left - 1) {
            int i = Long.numberOfTrailingZeros(left);
            RecordFields.copy(in, nameAt[i], nameBytes[i], out.putShort((short) nameBytes[i]));
            RecordFields.copy(in, valueAt[i], valueBytes[i], out.putInt(valueBytes[i]));
        }
    }
}
