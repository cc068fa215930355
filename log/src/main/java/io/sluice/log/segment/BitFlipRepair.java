package io.sluice.log.segment;

import java.nio.ByteBuffer;
import java.util.function.Predicate;

/** Repairs a single flipped bit in a short, checksummed range of bytes, by trying each bit. */
final class BitFlipRepair {
    private BitFlipRepair() {}

    /** Flips the bit that makes the bytes valid. If there is no such bit, leaves them unchanged and returns false. */
    static boolean restore(ByteBuffer bytes, Predicate<ByteBuffer> isValid) {
        for (int bit = 0; bit < bytes.limit() * Byte.SIZE; bit++) {
            flip(bytes, bit);
            if (isValid.test(bytes)) {
                return true;
            }
            flip(bytes, bit);
        }
        return false;
    }

    private static void flip(ByteBuffer bytes, int bit) {
        int at = bit / Byte.SIZE;
        bytes.put(at, (byte) (bytes.get(at) ^ 1 << bit % Byte.SIZE));
    }
}
