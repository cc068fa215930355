package io.sluice.queuegroups.bus;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.queuegroups.api.Sharing;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A damaged length must not be allocated: a node ends when it runs out of memory. */
class WireCursorTest {
    private static final int HUGE = 0x7F00_0000;

    @ParameterizedTest
    @ValueSource(ints = {HUGE, Integer.MAX_VALUE, -1, 2})
    void refusesALengthBeyondTheMessage(int length) {
        Buffer message = Buffer.buffer().appendInt(length).appendByte((byte) 'a');

        assertRefused(() -> new WireCursor(message, 0).text());
        assertRefused(() -> new WireCursor(message, 0).bytes());
        assertRefused(() -> new WireCursor(message, 0).messages());
    }

    @Test
    void refusesMoreCommandsOrEventsThanTheMessageHasRoomFor() {
        assertRefusesAHugeCount(new CommandWire(), new CommandBatch(1, List.of()));
        assertRefusesAHugeCount(new EventWire(), new EventBatch(1, 0, 1, 1, new Sharing(false, 0), List.of()));
    }

    @Test
    void refusesAnEventWithANegativeLength() {
        Buffer message = Buffer.buffer();
        new EventWire().write(message, new EventBatch(1, 0, 1, 1, new Sharing(false, 0), List.of()));
        message.setInt(message.length() - Integer.BYTES, 1).appendInt(-4).appendBytes(new byte[64]);

        assertRefused(() -> new EventWire().read(message, 0));
    }

    private static <T> void assertRefusesAHugeCount(LocalCodec.WireForm<T> wire, T empty) {
        Buffer message = Buffer.buffer();
        wire.write(message, empty);
        message.setInt(message.length() - Integer.BYTES, HUGE);

        assertRefused(() -> wire.read(message, 0));
    }

    private static void assertRefused(Runnable read) {
        assertThatThrownBy(read::run)
                .isInstanceOf(IndexOutOfBoundsException.class)
                .hasMessageContaining("bus message");
    }
}
