package io.sluice.gatewaypulsar.wire;

import static io.sluice.gatewaypulsar.wire.Metadata.PLAIN;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Converts Sluice's messages to the MESSAGE frames of one consumer, one at a time and in the same buffers.
 *
 * <p>The frame's <em>content</em> follows its command: {@code u16 magic, u32 checksum, u32 size, metadata, body}. The
 * checksum is a CRC32C of all that follows it. <em>Confined to:</em> one thread.
 */
public final class MessageFrame {
    static final int CHECKSUM_MAGIC = 0x0E01;
    static final int CHECKSUM_BYTES = Short.BYTES + Integer.BYTES;

    /** The name of the producer for messages of other protocols. */
    private static final String OTHER_PRODUCER = "sluice";

    private final long consumerId;
    private final int partition;
    private final Fields origin = new Fields();
    private final FieldWriter messageId = new FieldWriter();
    private final FieldWriter fields = new FieldWriter();
    private final FieldWriter command = new FieldWriter();
    private final FieldWriter metadata = new FieldWriter();
    private final CRC32C checksum = new CRC32C();

    private ByteBuffer body = ByteBuffer.allocate(0);

    /** @param partition −1 in a topic without partitions */
    public MessageFrame(long consumerId, int partition) {
        this.consumerId = consumerId;
        this.partition = partition;
    }

    /** @param epoch negative if the client has named none */
    public void setCommand(MessageId id, int failureCount, long epoch) {
        fields.clear().number(1, consumerId).message(2, id.write(partition, messageId.clear()));
        if (failureCount > 0) {
            fields.number(3, failureCount);
        }
        if (epoch >= 0) {
            fields.number(5, epoch);
        }
    }

    /**
     * Reads a validated message of any protocol, whose buffer must stay valid until {@link #write}. Any client can
     * publish an origin section, so only its known fields are passed on. A message with a malformed one counts as a
     * message of another protocol.
     *
     * @param room covers {@link PlainBodies#decompressedBytes}
     */
    public void setContent(ByteBuffer messages, int at, long offset, long publishedMs, Reservation room) {
        PlainBodies.Body plain = PlainBodies.body(messages, at, room);
        body = plain.bytes();
        Map<String, String> properties = plain.headers(messages, at);
        readOrigin(messages, at, properties);
        metadata.clear()
                .text(
                        Metadata.PRODUCER_NAME,
                        origin.has(Metadata.PRODUCER_NAME) ? origin.text(Metadata.PRODUCER_NAME) : OTHER_PRODUCER)
                .number(Metadata.SEQUENCE, origin.number(Metadata.SEQUENCE, offset - 1))
                .number(Metadata.PUBLISH_TIME, origin.number(Metadata.PUBLISH_TIME, publishedMs))
                .number(Metadata.PLAIN_SIZE, body.remaining());
        properties.forEach((name, value) -> metadata.pair(PLAIN.properties(), name, value));
        String key = MessageFormat.key(messages, at);
        if (origin.has(PLAIN.key())) {
            origin.copyBytes(PLAIN.key(), metadata, PLAIN.key());
        } else if (!key.isEmpty() && !origin.has(PLAIN.orderingKey())) {
            metadata.text(PLAIN.key(), key);
        }
        StoredForm.copyRest(origin, origin, PLAIN, metadata);
        if (!body.hasRemaining() && KafkaOrigin.isTombstone(messages, at)) {
            metadata.flag(PLAIN.nullValue(), true);
        }
    }

    /** Also adds the properties that are no headers. */
    private void readOrigin(ByteBuffer messages, int at, Map<String, String> properties) {
        OriginSection section = MessageReader.origin(messages, at);
        byte[] bytes = section == null ? new byte[0] : section.metadata();
        int from = bytes.length;
        if (section != null && section.protocol() == OriginSection.PULSAR) {
            from = 0;
        } else if (KafkaOrigin.isTombstone(messages, at) && bytes[0] == KafkaOrigin.TOMBSTONE) {
            from = KafkaOrigin.FIXED_BYTES;
        }
        try {
            origin.moveTo(bytes, from, bytes.length).forEachPair(PLAIN.properties(), properties::putIfAbsent);
        } catch (Malformed foreign) {
            origin.moveTo(bytes, 0, 0);
        }
    }

    /** Turns a content with an empty body into a batch of one. */
    public void wrapEmptyBodyInBatch() {
        Fields outer = Fields.of(metadata.toBytes());
        Metadata.Layout layout = Metadata.BATCHED;
        FieldWriter own = new FieldWriter().number(Metadata.BODY_SIZE, 0);
        outer.forEachPair(PLAIN.properties(), (name, value) -> own.pair(layout.properties(), name, value));
        outer.copyBytes(PLAIN.key(), own, layout.key());
        outer.copyNumber(PLAIN.keyIsBase64(), own, layout.keyIsBase64());
        outer.copyBytes(PLAIN.orderingKey(), own, layout.orderingKey());
        outer.copyNumber(PLAIN.eventTime(), own, layout.eventTime());
        outer.copyNumber(PLAIN.sequence(), own, layout.sequence());
        outer.copyNumber(PLAIN.nullValue(), own, layout.nullValue());
        outer.copyNumber(PLAIN.nullKey(), own, layout.nullKey());
        ByteBuf batch = Unpooled.buffer(Integer.BYTES + own.sizeBytes());
        own.writeWithSize(batch);
        body = batch.nioBuffer();
        metadata.number(Metadata.BATCH_COUNT, 1).number(Metadata.PLAIN_SIZE, body.remaining());
    }

    public int bodyBytes() {
        return body.remaining();
    }

    public int contentBytes() {
        return CHECKSUM_BYTES + Integer.BYTES + metadata.sizeBytes() + body.remaining();
    }

    /** Appends the frame, and uses its content up. */
    public void write(ByteBuf out) {
        new Reply(CommandType.MESSAGE, fields).write(out, command.clear(), contentBytes());
        int checkedAt = out.writeShort(CHECKSUM_MAGIC).writeInt(0).writerIndex();
        metadata.writeWithSize(out);
        out.writeBytes(body);
        checksum.reset();
        checksum.update(out.nioBuffer(checkedAt, out.writerIndex() - checkedAt));
        out.setInt(checkedAt - Integer.BYTES, (int) checksum.getValue());
    }
}
