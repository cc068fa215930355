package io.sluice.gatewayamqp.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.gatewayamqp.wire.TypeCodec;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SelectorEvaluator;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;

class ArrivedMessageTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    private final TypeCodec codec = TypeCodec.amqp();

    private byte[] sample() {
        return encode(
                new Header().setTimeToLive(5_000).setPriority((byte) 200),
                new MessageAnnotations(Map.of(Symbol.valueOf("x-opt-delivery-time"), NOW_MS + 70)),
                new Properties().setSubject("s").setGroupId("g"),
                new ApplicationProperties(Map.of("n", -300, "nested", List.of(1))),
                new AmqpValue<>("text"));
    }

    private byte[] delayedByActiveMq(String padding) {
        return encode(
                new Header().setTimeToLive(5_000),
                new Properties().setAbsoluteExpiryTime(NOW_MS + 5_000),
                new ApplicationProperties(new TreeMap<>(Map.of("A", padding, "AMQ_SCHEDULED_DELAY", 60_000, "n", 1))),
                new AmqpValue<>("text"));
    }

    private byte[] encode(Object... sections) {
        ByteBuf out = Unpooled.buffer();
        Stream.of(sections).forEach(section -> out.writeBytes(codec.encode(section)));
        return ByteBufUtil.getBytes(out);
    }

    /** Returns the delay of a message with these properties, and the names of its settings without effect. */
    private String delayOf(Map<String, Object> properties) {
        ByteBuffer encoded = ByteBuffer.wrap(encode(new ApplicationProperties(properties)));
        ArrivedMessage message = new ArrivedMessage(encoded, NOW_MS, MessageBounds.WIDE);
        return MessageFormat.delayMs(message.stored(1), 0, Message.QUEUE_DELAY) + " "
                + message.settings().ignored().stream()
                        .map(IgnoredSetting::name)
                        .toList();
    }

    @Test
    void schedulingPropertiesOfAnyNumericTypeDelayAMessage() {
        for (Object delay : List.of(700, 700L, (short) 700, 699.5, "700", UnsignedLong.valueOf(700))) {
            assertThat(delayOf(Map.of("AMQ_SCHEDULED_DELAY", delay))).isEqualTo("700 []");
        }
        for (String name : List.of("_AMQ_SCHED_DELIVERY", "AMQ_SCHEDULED_TIME", "x-opt-scheduled-enqueue-time")) {
            assertThat(delayOf(Map.of(name, NOW_MS + 700))).isEqualTo("700 []");
        }
        assertThat(delayOf(Map.of("AMQ_SCHEDULED_DELAY", 900, "_AMQ_SCHED_DELIVERY", NOW_MS + 700)))
                .isEqualTo("900 []");
    }

    @Test
    void aDelayThatIsOverLeavesTheDelayOfTheQueue() {
        assertThat(delayOf(Map.of("_AMQ_SCHED_DELIVERY", NOW_MS - 1))).isEqualTo("-1 []");
        assertThat(delayOf(Map.of("AMQ_SCHEDULED_DELAY", 0, "AMQ_SCHEDULED_REPEAT", 0)))
                .isEqualTo("-1 []");
    }

    @Test
    void wrongDelaysAndRepetitionsAreReportedAndNotRefused() {
        for (Object delay : List.of(-1, "soon", true, Double.NaN)) {
            assertThat(delayOf(Map.of("AMQ_SCHEDULED_DELAY", delay))).isEqualTo("-1 [invalid delay or time]");
        }
        assertThat(delayOf(Map.of("_AMQ_SCHED_DELIVERY", NOW_MS / 1_000))).isEqualTo("-1 [invalid delay or time]");
        assertThat(delayOf(Map.of("AMQ_SCHEDULED_DELAY", UnsignedLong.valueOf(-1))))
                .isEqualTo(MessageValidator.MAX_DURATION_MS + " [delay beyond ten years]");
        assertThat(delayOf(Map.of("AMQ_SCHEDULED_DELAY", 700, "AMQ_SCHEDULED_CRON", "0 * * * *")))
                .isEqualTo("700 [AMQ_SCHEDULED_CRON]");
    }

    @Test
    void activeMqsDelayPostponesTheExpiryAndDoesNotReachConsumers() {
        for (String padding : List.of("", "x".repeat(300))) {
            ByteBuffer stored = store(delayedByActiveMq(padding));
            assertThat(MessageFormat.ttlMs(stored, 0)).isEqualTo(65_000);
            assertThat(MessageReader.headers(stored, 0)).containsOnlyKeys("A", "n");
            ByteBuffer delivered = ByteBuffer.wrap(deliver(stored));
            codec.read(delivered);
            assertThat(codec.read(delivered)).hasFieldOrPropertyWithValue("absoluteExpiryTime", NOW_MS + 65_000);
            assertThat(codec.read(delivered)).hasFieldOrPropertyWithValue("value", Map.of("A", padding, "n", 1));
            assertThat(codec.read(delivered)).hasFieldOrPropertyWithValue("value", "text");
            assertThat(MessageFormat.delayMs(store(deliver(stored)), 0, 0)).isZero();
        }
    }

    @Test
    void activeMqsDelayIsRemovedFromAMapWithOneByteForItsSize() {
        byte[] name = codec.encode("AMQ_SCHEDULED_DELAY");
        ByteBuf encoded = Unpooled.buffer().writeMedium(0x005374).writeByte(EncodingCodes.MAP8);
        encoded.writeByte(1 + name.length + 2).writeByte(2).writeBytes(name);
        encoded.writeByte(EncodingCodes.SMALLINT).writeByte(70);
        ByteBuffer stored = store(ByteBufUtil.getBytes(encoded));
        assertThat(MessageFormat.delayMs(stored, 0, 0)).isEqualTo(70);
        assertThat(deliver(stored)).endsWith(0x74, EncodingCodes.MAP8, 1, 0);
    }

    private static ByteBuffer store(byte[] message) {
        return new ArrivedMessage(ByteBuffer.wrap(message), NOW_MS, MessageBounds.WIDE).stored(1);
    }

    private byte[] deliver(ByteBuffer stored) {
        return ByteBufUtil.getBytes(
                new LeavingMessage(stored, 0, NOW_MS, true, 0).encode(codec, NOW_MS + 1_000, Reservation.NONE));
    }

    @Test
    void aBodyThatStaysCompressedIsMarked() {
        LeavingMessage message = new LeavingMessage(Reservations.damaged(), 0, NOW_MS, true, 0);
        ByteBuffer arrived = store(ByteBufUtil.getBytes(message.encode(codec, NOW_MS, Reservations.ample())));

        assertThat(MessageReader.headers(arrived, 0)).isEqualTo(Map.of("Sluice-Encoding", "lz4", "a", "1"));
    }

    @Test
    void extractsWhatQueuesAndOtherProtocolsRead() {
        ByteBuffer stored = store(sample());
        assertThat(MessageReader.headers(stored, 0)).isEqualTo(Map.of("subject", "s", "group-id", "g", "n", "-300"));
        assertThat(MessageReader.body(stored, 0)).asString().isEqualTo("text");
        assertThat(MessageFormat.key(stored, 0)).isEqualTo("g");
        assertThat(MessageFormat.priority(stored, 0)).isEqualTo(9);
        assertThat(MessageFormat.delayMs(stored, 0, 0)).isEqualTo(70);
        assertThat(MessageFormat.ttlMs(store(deliver(stored)), 0)).isEqualTo(4_000);
    }

    @Test
    void damagedMessageIsRefusedOrCanBeStoredAndDelivered() {
        Random random = new Random(1);
        MessageValidator validator = new MessageValidator(1 << 20, MessageBounds.WIDE);
        List<byte[]> samples = List.of(sample(), delayedByActiveMq(""));
        int refusedCount = 0;
        for (int round = 0; round < 10_000; round++) {
            byte[] bytes = samples.get(round % 2).clone();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                ByteBuffer stored = store(bytes);
                assertThat(validator.check(stored, 0, stored.remaining(), 1).problem())
                        .isNull();
                byte[] delivered = deliver(stored);
                assertThat(SectionReader.isMessage(delivered, delivered.length)).isTrue();
            } catch (AmqpFault refused) {
                refusedCount++;
            }
        }
        assertThat(refusedCount).isBetween(1, 9_999);
    }

    @Test
    void forgedOriginSectionIsIgnored() {
        for (byte fill : new byte[] {0, 1, -1}) {
            byte[] forged = new byte[28];
            Arrays.fill(forged, fill);
            ByteBuffer stored = MessageWriter.toBuffer(
                    Message.of("body").withOrigin(new OriginSection(OriginSection.AMQP_1, forged)));
            assertThat(MessageReader.body(store(deliver(stored)), 0)).asString().isEqualTo("body");
        }
    }

    @Test
    void selectorsKeepTheTypesOfProperties() {
        ByteBuffer stored = store(codec.encode(
                new ApplicationProperties(Map.of("n", 5, "real", 5.0, "text", "5", "flag", true, "word", "true"))));
        SelectorEvaluator message = new SelectorEvaluator(stored, 0, NOW_MS);
        assertThat(List.of("n = 5", "n = real", "text = '5'", "flag", "flag = flag", "word = 'true'", "n IS NOT NULL"))
                .allMatch(where -> message.matches(Selector.parse(where)));
        assertThat(List.of("text = 5", "text >= 5", "n = '5'", "n = text", "n LIKE '5'", "word", "flag = word"))
                .noneMatch(where -> message.matches(Selector.parse(where)));
        assertThat(message.value(new Selector.Field("n", false))).isNull();
        assertThat(message.value(new Selector.Field("text", true))).isNull();
    }
}
