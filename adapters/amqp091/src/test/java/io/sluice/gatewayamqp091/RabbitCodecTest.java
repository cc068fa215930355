package io.sluice.gatewayamqp091;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gatewayamqp091.codec.ContentProperties;
import io.sluice.gatewayamqp091.codec.ContentProperties.Field;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.FieldWriter;
import io.sluice.gatewayamqp091.codec.FrameLayout;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyException;
import io.sluice.gatewayamqp091.message.RabbitDecoder;
import io.sluice.gatewayamqp091.message.RabbitEncoder;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The codec against RabbitMQ's Java client, and against damaged input. */
final class RabbitCodecTest {
    private static final int HEADER_PREFIX_BYTES = 12;

    private final Random random = new Random(1);
    private final RabbitDecoder decoder = new RabbitDecoder("acme", () -> 0);

    private Object value(int depth) {
        return switch (random.nextInt(depth < 3 ? 12 : 10)) {
            case 0 -> random.nextBoolean();
            case 1 -> (byte) random.nextInt();
            case 2 -> (short) random.nextInt();
            case 3 -> random.nextInt();
            case 4 -> random.nextLong();
            case 5 -> random.nextFloat();
            case 6 -> random.nextDouble();
            case 7 -> BigDecimal.valueOf(random.nextInt(1 << 30), random.nextInt(5));
            case 8, 9 -> "é".repeat(random.nextInt(20));
            case 10 -> List.of(value(depth + 1), value(depth + 1));
            default -> table(depth + 1);
        };
    }

    private Map<String, Object> table(int depth) {
        Map<String, Object> table = new LinkedHashMap<>();
        // The Java client writes headers in the order of their hashes, which ascend with these names.
        int count = random.nextInt(6);
        for (int i = 0; i < count; i++) {
            table.put("h" + i, value(depth));
        }
        return table;
    }

    private static byte[] header(Map<String, Object> table) throws IOException {
        return new AMQP.BasicProperties.Builder()
                .contentType("text/plain")
                .headers(table)
                .priority(200)
                .expiration("60")
                .timestamp(Date.from(Instant.EPOCH))
                .userId("acme")
                .appId("app")
                .build()
                .toFrame(1, 0)
                .getPayload();
    }

    private static ContentProperties properties(byte[] header) {
        return new ContentProperties(Unpooled.wrappedBuffer(header).skipBytes(HEADER_PREFIX_BYTES));
    }

    private static byte[] written(ContentProperties properties) {
        ByteBuf out = Unpooled.buffer();
        FrameLayout.content(out, 1, properties, ByteBuffer.allocate(0), 4096);
        return ByteBufUtil.getBytes(FrameLayout.payload(out));
    }

    private static ByteBuffer stored(byte[] header) {
        return RabbitEncoder.encode(
                new RabbitMessage("x", "k", properties(header), ByteBuffer.allocate(0)), MessageBounds.WIDE);
    }

    @Test
    void aBodyThatStaysCompressedIsMarked() {
        for (ByteBuffer stored : List.of(Reservations.damaged(), Reservations.compressed(17 << 20, 'x'))) {
            assertThat(decoder.decode(stored, Reservations.ample())
                            .properties()
                            .headers()
                            .toString())
                    .contains("Sluice-Encoding=lz4");
        }
        assertThat(decoder.decode(Reservations.compressed(100, 'x'), Reservations.ample())
                        .properties()
                        .headers())
                .isEmpty();
    }

    @Test
    void readsAndWritesPropertiesAsTheJavaClientDoes() throws IOException {
        for (int i = 0; i < 300; i++) {
            Map<String, Object> table = table(0);
            byte[] header = header(table);
            ContentProperties read =
                    decoder.decode(stored(header), Reservation.NONE).properties();
            assertThat(read.headers()).hasToString(table.toString());
            assertThat(read.text(Field.APP_ID)).isEqualTo("app");
            assertThat(written(read)).isEqualTo(header);

            Map<String, Object> added = Map.of("h6", List.of(Map.of("n", 1L), true, "é"));
            table.remove("h2");
            table.putAll(added);
            assertThat(written(read.withoutHeader("h2").withHeaders(added))).isEqualTo(header(table));
        }
    }

    @Test
    void numbersMethodsAsTheJavaClientDoes() throws IOException {
        for (MethodId method : MethodId.values()) {
            if (method != MethodId.NONE) {
                byte[] frame = ByteBuffer.allocate(64).putInt(method.wire()).array();
                assertThat(method)
                        .hasToString(AMQImpl.readMethodFrom(new DataInputStream(new ByteArrayInputStream(frame)))
                                .protocolMethodName());
                assertThat(MethodId.read(new FieldReader(Unpooled.wrappedBuffer(frame))))
                        .isEqualTo(method);
            }
        }
    }

    private byte[] damaged(byte[] good, int from) {
        byte[] bad = Arrays.copyOf(good, random.nextInt(4) == 0 ? from + 1 + random.nextInt(good.length) : good.length);
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            bad[from + random.nextInt(bad.length - from)] = (byte) random.nextInt();
        }
        return bad;
    }

    @Test
    void damagedPropertiesAreRefusedOrGiveAValidMessage() throws IOException {
        MessageValidator validator = new MessageValidator(1 << 20, MessageBounds.WIDE);
        int refusedCount = 0;
        for (int i = 0; i < 20_000; i++) {
            try {
                ByteBuffer stored = stored(damaged(header(table(0)), HEADER_PREFIX_BYTES));
                assertThat(validator.checkOne(stored, 0, stored.limit())).isNull();
                assertThat(decoder.decode(stored, Reservation.NONE).exchange()).isEqualTo("x");
            } catch (ReplyException refused) {
                refusedCount++;
            }
        }
        assertThat(refusedCount).isBetween(5_000, 19_000);
    }

    @Test
    void aForgedOriginSectionStillGivesTheBodyAndNoForeignUser() throws IOException {
        for (int i = 0; i < 5_000; i++) {
            byte[] origin = Objects.requireNonNull(MessageReader.origin(stored(header(table(0))), 0))
                    .metadata();
            RabbitMessage read = decoder.decode(
                    MessageWriter.toBuffer(Message.of("body")
                            .withOrigin(new OriginSection(OriginSection.AMQP_091, damaged(origin, 0)))),
                    Reservation.NONE);
            assertThat(read.body()).isEqualTo(UTF_8.encode("body"));
            assertThat(Objects.toString(read.properties().text(Field.USER_ID), "acme"))
                    .isEqualTo("acme");
        }
    }

    @Test
    void refusesTablesThatNestTooDeeply() throws IOException {
        Map<String, Object> table = Map.of();
        for (int i = 0; i < 33; i++) {
            table = Map.of("t", table);
        }
        byte[] header = header(table);
        assertThatThrownBy(() -> properties(header)).hasMessageContaining("32 levels");
    }

    @Test
    void cutsALongTextBetweenCharacters() {
        ByteBuf out = Unpooled.buffer();
        new FieldWriter(out).shortText("é".repeat(200));
        assertThat(new FieldReader(out).shortText()).isEqualTo("é".repeat(127));
    }
}
