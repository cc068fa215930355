package io.sluice.gateway.testkit;

import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import net.jpountz.lz4.LZ4Factory;

/** For tests of codecs, which have no connection. */
public final class Reservations {
    private Reservations() {}

    /** Covers the largest body. */
    public static Reservation ample() {
        return Objects.requireNonNull(Reservation.forOutput(new FakeWire(), 64 << 20, null));
    }

    /** A message that is flagged as compressed, and whose body of three bytes is no LZ4. */
    public static ByteBuffer damaged() {
        return MessageWriter.toBuffer(
                Message.of("").withHeader("a", "1").withCompressedBody(new byte[] {-1, -1, -1}, 100));
    }

    /** A message whose body is so many times the byte, in a block of LZ4 that is 255 times smaller. */
    public static ByteBuffer compressed(int bytes, char filler) {
        byte[] plain = new byte[bytes];
        Arrays.fill(plain, (byte) filler);
        byte[] block = LZ4Factory.safeInstance().fastCompressor().compress(plain);
        return MessageWriter.toBuffer(
                new Message(block, "", Map.of(), 0, Message.QUEUE_DELAY, Message.NO_PRIORITY, bytes));
    }
}
