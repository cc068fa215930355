package io.sluice.gateway.share;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The layouts that the tests with real clients do not reach. */
class SenderEraserTest {
    private static ByteBuffer erased(int protocol, byte[] metadata, Map<String, String> headers) {
        ByteBuffer message = MessageWriter.toBuffer(
                Message.of("body").withHeaders(headers).withOrigin(new OriginSection(protocol, metadata)));
        SenderEraser.erase(message);
        return message;
    }

    @Test
    void erasesTheSessionOfMqttAlsoBehindTheHistoryOfADeadLetter() {
        ByteBuffer section = ByteBuffer.allocate(21)
                .putInt(OriginSection.HISTORY_MAGIC)
                .putInt(2)
                .putShort((short) -1);
        section.put((byte) OriginSection.MQTT).put((byte) 3).putLong(-1).put((byte) 7);

        ByteBuffer message = erased(OriginSection.HISTORY, section.array(), Map.of());

        assertThat(MessageReader.origin(message, 0).metadata()).containsExactly(3, 0, 0, 0, 0, 0, 0, 0, 0, 7);
    }

    @Test
    void erasesTheIdsOfARetriedRocketMqMessageAndItsIpv6Address() {
        String metadata = "x".repeat(16) + "\20" + "secret".repeat(2) + "host" + "PGROUP\1secret\2WAIT\1true\2"
                + "ORIGIN_MESSAGE_ID\1secret";
        Map<String, String> headers = Map.of("__transactionId__", "secret", "region", "eu");

        ByteBuffer message = erased(OriginSection.ROCKETMQ, metadata.getBytes(ISO_8859_1), headers);

        assertThat(MessageReader.headers(message, 0)).containsEntry("region", "eu");
        assertThat(ISO_8859_1.decode(message).toString())
                .contains("\2WAIT\1true\2", "body")
                .doesNotContain("secret", "host");
    }

    @Test
    void aMalformedSectionChangesNothingElse() {
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            byte[] metadata = new byte[random.nextInt(60)];
            for (int at = 0; at < metadata.length; at++) {
                metadata[at] = (byte) (random.nextBoolean() ? 0 : random.nextInt(random.nextBoolean() ? 8 : 256));
            }

            ByteBuffer message = erased(1 + round % OriginSection.PULSAR, metadata, Map.of("region", "eu"));

            assertThat(MessageReader.headers(message, 0)).isEqualTo(Map.of("region", "eu"));
            assertThat(MessageReader.body(message, 0)).asString(ISO_8859_1).isEqualTo("body");
        }
    }
}
