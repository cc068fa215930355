package io.sluice.benchmark.isolation.attack;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import net.jpountz.lz4.LZ4Factory;

/**
 * The messages of one PUBLISH, made once and sent many times, so that an attacker's CPU is used for sending.
 *
 * @param count messages, all of one length
 * @param messages their wire form
 * @param keyed whether each gets a new key each time
 */
record Load(int count, ByteBuffer messages, boolean keyed) {
    private static final int LONGEST_MS = 1_000_000_000;

    /** The key's own length stands before the key. */
    private static final int KEY_OFFSET = MessageFormat.FIXED_BYTES + 2;

    private static final int KEY_BYTES = 10;

    /** So many messages of one size. */
    static Load of(int count, int bodyBytes) {
        byte[] body = new byte[bodyBytes];
        new Random(bodyBytes).nextBytes(body);
        return new Load(count, wireForm(count, index -> Message.of(body)), false);
    }

    /** One message whose body is so many times the byte. @param compressed makes it 255 times smaller */
    static Load repeated(char filler, int bodyBytes, boolean compressed) {
        byte[] body = new byte[bodyBytes];
        Arrays.fill(body, (byte) filler);
        Message message = compressed
                ? new Message(
                        LZ4Factory.safeInstance().fastCompressor().compress(body),
                        "",
                        Map.of(),
                        0,
                        Message.QUEUE_DELAY,
                        Message.NO_PRIORITY,
                        bodyBytes)
                : Message.of(body);
        return new Load(1, wireForm(1, index -> message), false);
    }

    /** The same of one byte, no two alike. */
    static Load tiny(int count) {
        return unlike(count, 1);
    }

    /** No two messages are alike, and each has a key of its own: whatever can be kept for a message is. */
    static Load unlike(int count, int bodyBytes) {
        ByteBuffer messages = wireForm(
                count,
                index -> Message.of(new byte[bodyBytes])
                        .withKey("k".repeat(KEY_BYTES))
                        .withTtlMs(LONGEST_MS + index * 1_000L)
                        .withPriority(index % 10));
        return new Load(count, messages, true);
    }

    private interface Maker {
        Message make(int index);
    }

    private static ByteBuffer wireForm(int count, Maker maker) {
        ByteBuf out = Unpooled.buffer();
        for (int i = 0; i < count; i++) {
            MessageWriter.write(maker.make(i), out);
        }
        ByteBuffer direct = ByteBuffer.allocateDirect(out.readableBytes());
        out.readBytes(direct);
        return direct.flip();
    }

    int bytes() {
        return messages.remaining();
    }

    /** What to send next. */
    ByteBuffer next() {
        if (!keyed) {
            return messages.duplicate();
        }
        ByteBuffer copy = ByteBuffer.allocate(bytes()).put(messages.duplicate()).flip();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (int message = 0; message < count; message++) {
            int key = message * (bytes() / count) + KEY_OFFSET;
            long bits = random.nextLong();
            for (int i = 0; i < KEY_BYTES; i++) {
                copy.put(key + i, (byte) ('0' + (bits >>> 6 * i & 63)));
            }
        }
        return copy;
    }
}
