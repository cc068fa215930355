package io.sluice.format0;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class Format0MessagesTest {
    private static final Message FULL = Message.of("")
            .withKey("k")
            .withHeader("h", "v")
            .withTtlMs(5)
            .withDelayMs(6)
            .withPriority(7)
            .withCompressedBody(new byte[] {1, 2}, 9);

    /** As the release with format 0 writes {@link #FULL}. */
    private static final String FULL_HEX =
            "0000002d3f03f89f5200016b0000000a000100016800000001760000000000000005000000000000000607000000090102";

    /** As it writes a message with the body "hi". */
    private static final String PLAIN_HEX = "0000000700f59dd9c26869";

    @Test
    void translatesEveryFieldBothWays() {
        ByteBuffer full = MessageWriter.toBuffer(FULL);
        ByteBuffer plain = MessageWriter.toBuffer(Message.of("hi"));
        ByteBuffer current = ByteBuffer.allocate(3 + full.remaining() + plain.remaining())
                .position(3)
                .put(full)
                .put(plain)
                .position(3);
        ByteBuffer old = bytes("ff" + FULL_HEX + PLAIN_HEX).position(1);

        assertThat(Format0Messages.toCurrent(old)).isEqualTo(current);
        assertThat(Format0Messages.toFormat0(current)).isEqualTo(old);
    }

    @Test
    void leavesOutTheSectionsOfAMessage() {
        Message fromSqs = FULL.withOrigin(new OriginSection(OriginSection.SQS, new byte[] {8, 8, 8}));

        assertThat(Format0Messages.toFormat0(MessageWriter.toBuffer(fromSqs))).isEqualTo(bytes(FULL_HEX));
    }

    @Test
    void refusesAMessageThatIsCutOff() {
        for (int cut = 2; cut < PLAIN_HEX.length(); cut += 2) {
            ByteBuffer part = bytes(FULL_HEX + PLAIN_HEX.substring(0, cut));

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Format0Messages.toCurrent(part))
                    .withMessageContaining("does not fit");
        }
    }

    @Test
    void refusesAFlagThatMeansASectionToday() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Format0Messages.toCurrent(bytes("000000054000000000")))
                .withMessageContaining("unknown flags 0x40");
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }
}
