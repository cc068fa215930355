package io.sluice.gatewaypulsar.wire;

import static io.sluice.gatewaypulsar.wire.Metadata.PLAIN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Converts the messages of one batch to Sluice's, one at a time. {@link MessageFrame} converts them back.
 *
 * <p>The ordering key, or else the partition key, is the message key. Properties are headers. The origin section has
 * the rest, as the protobuf metadata of a message without a batch. It omits a partition key that is the message key. A
 * null value with such a key has Kafka's origin of a tombstone, which compaction knows, and then these metadata. This
 * layout is part of the format. <em>Confined to:</em> one thread.
 */
public final class StoredForm {
    private static final int MAX_HEADER_NAME_BYTES = 255;
    private static final Message EMPTY = Message.of(new byte[0]);

    private final Fields batch;
    private final ByteBuffer payload;
    private final FieldWriter origin = new FieldWriter();
    private final CRC32C checksum = new CRC32C();

    /** The current message in wire form, up to its body. The body stays in the payload. */
    private final ByteBuf head = Unpooled.buffer(128);

    private long ownSequence;
    private String key = "";
    private int bodyAt;
    private int bodyBytes;

    StoredForm(Fields batch, ByteBuffer payload) {
        this.batch = batch;
        this.payload = payload;
    }

    /**
     * Makes another message of the batch the current one.
     *
     * @param own the message's own metadata; the same object as the batch's if it was sent by itself
     * @throws Declined if Sluice cannot store the message
     */
    StoredForm convert(Fields own, int index, int newBodyAt, int newBodyBytes) {
        bodyAt = newBodyAt;
        bodyBytes = newBodyBytes;
        Message message = withoutBody(own, index);
        String problem = MessageWriter.problem(message, MessageBounds.WIDE);
        if (problem != null) {
            throw Declined.notAllowed("the message cannot be stored (" + problem + "): give it fewer properties");
        }
        checksum.reset();
        checksum.update(payload.array(), payload.arrayOffset() + bodyAt, bodyBytes);
        MessageWriter.write(message, (int) checksum.getValue(), head.clear());
        head.setInt(0, sizeBytes() - Integer.BYTES);
        return this;
    }

    /** Returns the sequence id of the current message, or −1 if it has none of its own. */
    public long ownSequence() {
        return ownSequence;
    }

    /** Returns the message key of the current message; empty for none. */
    public String key() {
        return key;
    }

    /** Returns the size of the current message in wire form. */
    public int sizeBytes() {
        return head.readableBytes() + bodyBytes;
    }

    /** Appends the current message in wire form, and returns the buffer. */
    public ByteBuffer writeTo(ByteBuffer out) {
        return out.put(head.array(), head.arrayOffset(), head.readableBytes())
                .put(payload.array(), payload.arrayOffset() + bodyAt, bodyBytes);
    }

    @SuppressWarnings("ReferenceEquality") // See the parameter "own" of convert.
    private Message withoutBody(Fields own, int index) {
        Metadata.Layout layout = own == batch ? PLAIN : Metadata.BATCHED;
        ownSequence = own.number(layout.sequence(), -1);
        origin.clear();
        batch.copyBytes(Metadata.PRODUCER_NAME, origin, Metadata.PRODUCER_NAME);
        origin.number(Metadata.SEQUENCE, own.number(layout.sequence(), batch.number(Metadata.SEQUENCE) + index));
        batch.copyNumber(Metadata.PUBLISH_TIME, origin, Metadata.PUBLISH_TIME);
        key = keyOf(own, layout);
        boolean isOwnKey = !key.isEmpty() && !own.has(layout.orderingKey());
        if (!isOwnKey || !key.equals(own.text(layout.key()))) {
            own.copyBytes(layout.key(), origin, PLAIN.key());
        }
        copyRest(batch, own, layout, origin);
        Map<String, String> headers = own.has(layout.properties()) ? splitProperties(own, layout) : Map.of();
        return EMPTY.withKey(key)
                .withHeaders(headers)
                .withOrigin(
                        isOwnKey && bodyBytes == 0 && own.flag(layout.nullValue(), false)
                                ? tombstone(batch.number(Metadata.PUBLISH_TIME))
                                : new OriginSection(OriginSection.PULSAR, origin.toBytes()));
    }

    /** Returns the properties that can be headers, and adds the others to the origin section. */
    private Map<String, String> splitProperties(Fields own, Metadata.Layout layout) {
        Map<String, String> headers = new LinkedHashMap<>();
        // As in Pulsar's clients, the last value of a repeated name counts.
        own.forEachPair(layout.properties(), headers::put);
        for (var properties = headers.entrySet().iterator(); properties.hasNext(); ) {
            Map.Entry<String, String> property = properties.next();
            if (!isHeader(property.getKey(), property.getValue())) {
                origin.pair(PLAIN.properties(), property.getKey(), property.getValue());
                properties.remove();
            }
        }
        return headers;
    }

    private OriginSection tombstone(long publishedMs) {
        ByteBuffer metadata = ByteBuffer.allocate(KafkaOrigin.FIXED_BYTES + origin.sizeBytes());
        metadata.put((byte) KafkaOrigin.TOMBSTONE)
                .putLong(Math.max(0, publishedMs))
                .put(origin.toBytes());
        return new OriginSection(OriginSection.KAFKA, metadata.array());
    }

    /** Copies the optional fields that need no conversion. */
    static void copyRest(Fields batch, Fields own, Metadata.Layout layout, FieldWriter out) {
        own.copyBytes(layout.orderingKey(), out, PLAIN.orderingKey());
        own.copyNumber(layout.eventTime(), out, PLAIN.eventTime());
        own.copyNumber(layout.nullValue(), out, PLAIN.nullValue());
        own.copyNumber(layout.nullKey(), out, PLAIN.nullKey());
        if (own.flag(layout.keyIsBase64(), false)) {
            out.flag(PLAIN.keyIsBase64(), true);
        }
        // The Go client sends an empty version for plain bytes, and its consumers would look that up.
        if (batch.bytes(Metadata.SCHEMA_VERSION).length > 0) {
            batch.copyBytes(Metadata.SCHEMA_VERSION, out, Metadata.SCHEMA_VERSION);
        }
        batch.copyBytes(Metadata.SCHEMA_ID, out, Metadata.SCHEMA_ID);
        batch.copyBytes(Metadata.REPLICATED_FROM, out, Metadata.REPLICATED_FROM);
        batch.copyNumber(Metadata.DELIVER_AT, out, Metadata.DELIVER_AT);
    }

    /** A key that is no text, or is too long, becomes a hash. Equal keys then still keep their order. */
    private static String keyOf(Fields own, Metadata.Layout layout) {
        byte[] bytes = own.bytes(own.has(layout.orderingKey()) ? layout.orderingKey() : layout.key());
        String text = new String(bytes, UTF_8);
        if (bytes.length <= MessageValidator.MAX_KEY_BYTES && Arrays.equals(bytes, text.getBytes(UTF_8))) {
            return text;
        }
        return HexFormat.of().formatHex(MappedNames.sha256(HexFormat.of().formatHex(bytes)));
    }

    private static boolean isHeader(String name, String value) {
        return !name.isEmpty()
                && ByteBufUtil.utf8Bytes(name) <= MAX_HEADER_NAME_BYTES
                && ByteBufUtil.utf8Bytes(value) <= MessageValidator.MAX_HEADERS_BYTES;
    }
}
