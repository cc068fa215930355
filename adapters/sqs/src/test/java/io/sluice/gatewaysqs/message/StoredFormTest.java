package io.sluice.gatewaysqs.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.Reservations;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.Test;

final class StoredFormTest {
    private static final UUID ID = new UUID(1, 2);
    private static final UUID OTHER_ID = new UUID(3, 4);

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static SqsMessage read(Message message) {
        assertThat(MessageWriter.problem(message)).isNull();
        return StoredForm.read(MessageWriter.toBuffer(message), OTHER_ID, Reservations.ample());
    }

    private static SqsMessage message(Attribute... attributes) {
        return new SqsMessage(ID, bytes("hällo"), List.of(attributes), "SLQKEY", "Root=1", "customer-7", "once", 42);
    }

    @Test
    void comesBackAsItWasSent() {
        Attribute small = Attribute.ofText("small", "String", "s");
        Attribute number = Attribute.ofText("number", "Number.int", "7");
        Attribute large = Attribute.ofText("large", "String.json", "x".repeat(5_000));
        Attribute binary = new Attribute("binary", "Binary", new byte[] {0, 1, -1});
        SqsMessage sent = message(small, number, large, binary);
        SqsMessage back = read(StoredForm.toMessage(sent, "once", 0));
        assertThat(back).usingRecursiveComparison().isEqualTo(sent);
    }

    @Test
    void clientsOfOtherProtocolsSeeGroupBodyAndAttributes() {
        Message stored = StoredForm.toMessage(message(Attribute.ofText("size", "Number", "7")), "customer-7 once", 0);
        assertThat(stored.key()).isEqualTo("customer-7");
        assertThat(stored.body()).isEqualTo(bytes("hällo"));
        assertThat(stored.headers())
                .containsEntry("size", "7")
                .containsEntry(StoredForm.DEDUPLICATION_HEADER, "customer-7 once");
    }

    @Test
    void headersOfOtherProtocolsAreAttributes() {
        SqsMessage read =
                read(Message.of("text").withKey("k").withHeader("a", "1").withHeader("b", "\u0001"));
        assertThat(read.id()).isEqualTo(OTHER_ID);
        assertThat(read.groupId()).isEqualTo("k");
        assertThat(read.attributes()).extracting(Attribute::name).containsExactly("a", "b");
        assertThat(read.attributes()).extracting(Attribute::type).containsExactly("String", "Binary");
    }

    @Test
    void bodyThatIsNoTextComesInBase64AndSaysSo() {
        SqsMessage read = read(Message.of(new byte[] {(byte) 0xff, 0}));
        assertThat(new String(read.body(), StandardCharsets.UTF_8)).isEqualTo("/wA=");
        assertThat(read.attributes()).singleElement().satisfies(attribute -> {
            assertThat(attribute.name()).isEqualTo("Sluice-Encoding");
            assertThat(attribute.text()).isEqualTo("base64");
        });
    }

    @Test
    void compressedBodyIsReadable() {
        byte[] body = bytes("again and ".repeat(1_000));
        byte[] compressed = LZ4Factory.fastestJavaInstance().fastCompressor().compress(body);
        assertThat(read(Message.of(body).withCompressedBody(compressed, body.length))
                        .body())
                .isEqualTo(body);
    }

    @Test
    void smallMessageCannotFillTheMemory() {
        byte[] body = new byte[2 << 20];
        byte[] compressed = LZ4Factory.fastestJavaInstance().fastCompressor().compress(body);
        SqsMessage read = read(Message.of(body).withCompressedBody(compressed, body.length));
        assertThat(read.body()).hasSizeLessThan(20_000);
        assertThat(read.attributes().get(0).text()).isEqualTo("lz4,base64");
    }

    /** Any client can publish an origin section. */
    @Test
    void damagedMetadataDoNoHarm() {
        byte[] good = StoredForm.toMessage(message(new Attribute("b", "Binary", new byte[3])), "", 0)
                .origin()
                .metadata();
        Random random = new Random(7);
        for (int i = 0; i < 2_000; i++) {
            byte[] bad = Arrays.copyOf(good, random.nextInt(good.length));
            if (bad.length > 0) {
                bad[random.nextInt(bad.length)] = (byte) random.nextInt();
            }
            Message message = Message.of("text").withOrigin(new OriginSection(OriginSection.SQS, bad));
            assertThat(read(message).body()).isEqualTo(bytes("text"));
        }
    }

    @Test
    void metadataWithTheLargestLengthAreIgnored() {
        byte[] bad = StoredForm.toMessage(message(new Attribute("b", "Binary", new byte[3])), "", 0)
                .origin()
                .metadata();
        ByteBuffer.wrap(bad).putInt(bad.length - 3 - Integer.BYTES, Integer.MAX_VALUE);

        SqsMessage read = read(Message.of("text").withOrigin(new OriginSection(OriginSection.SQS, bad)));

        assertThat(read.body()).isEqualTo(bytes("text"));
        assertThat(read.attributes()).isEmpty();
    }

    @Test
    void readsAMessageAnywhereInABuffer() {
        ByteBuffer message = MessageWriter.toBuffer(Message.of("text"));
        ByteBuffer larger = ByteBuffer.allocate(100 + message.remaining()).position(100);
        larger.put(message).position(100);
        assertThat(StoredForm.read(larger, OTHER_ID, Reservations.ample()).body())
                .isEqualTo(bytes("text"));
        assertThat(MessageReader.body(larger, 100)).isEqualTo(bytes("text"));
    }
}
