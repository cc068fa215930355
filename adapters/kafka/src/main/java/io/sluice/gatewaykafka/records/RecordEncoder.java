package io.sluice.gatewaykafka.records;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.session.PlainBodies;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes validated messages of any protocol as batches. The calls for one partition are {@link #begin}, {@link #add}
 * for each message, and {@link #end}. <em>Confined to:</em> one thread at a time.
 */
public final class RecordEncoder {
    public static final int BATCH_HEADER_BYTES = BatchLayout.HEADER_BYTES;

    /** A marker's key has a version and a type, and its value a version and the coordinator's epoch. */
    private static final int MARKER_VALUE_BYTES = Short.BYTES + Integer.BYTES;

    private static final int COMMIT_KEY = 1;

    /** Each of the six other fields behind the record's length takes one byte. */
    private static final int MARKER_BYTES = Integer.BYTES + MARKER_VALUE_BYTES + 6;

    /** The most that {@link #skipTo} or {@link #markTo} writes. */
    public static final int GAP_BYTES = BATCH_HEADER_BYTES + 1 + MARKER_BYTES;
    /** The most for a record's length, attributes, two deltas, the lengths of key and value, and the header count. */
    private static final int FRAMING_BYTES = 5 + 1 + 10 + 5 + 5 + 5 + 3;

    private static final int NONE = -1;
    private static final ByteBuffer NO_VIEW = ByteBuffer.allocate(0);

    /** The header of a body that stays compressed, with the lengths of its fields and a longer count. */
    private static final int MARK_BYTES = PlainBodies.ENCODING_HEADER.length() + PlainBodies.LZ4_ENCODING.length() + 3;

    private final CRC32C crc = new CRC32C();
    private ByteBuf out = Unpooled.EMPTY_BUFFER;
    /** All of that buffer, since each write to a {@link ByteBuf} checks its bounds and its references. */
    private ByteBuffer view = NO_VIEW;

    private @Nullable BatchCompressor compressor;
    private int savedBytes;

    private int batchAt = NONE;
    private int count;
    private long baseOffset;
    private long lastOffset;
    private long baseMs;
    private long maxMs;
    private int attributes;

    /** An upper bound of the message's size as a record. Any record may also begin a batch. */
    public static int maxBytes(ByteBuffer messages, int position) {
        int bytes = FRAMING_BYTES + MessageFormat.sizeBytes(messages, position) - MessageFormat.FIXED_BYTES;
        return bytes
                + (isCompressed(messages, position)
                        ? MARK_BYTES + PlainBodies.decompressedBytes(messages, position)
                        : 0);
    }

    private static boolean isCompressed(ByteBuffer messages, int position) {
        return (MessageFormat.flags(messages, position) & MessageFormat.COMPRESSED_LZ4) != 0;
    }

    /** The batches are appended to that buffer. Nothing else may change it until {@link #end}. */
    public void begin(ByteBuf target) {
        begin(target, null);
    }

    /** As {@link #begin(ByteBuf)}. With a compressor, each batch is compressed when it is complete. */
    public void begin(ByteBuf target, @Nullable BatchCompressor batchCompressor) {
        out = target;
        compressor = batchCompressor;
        view = NO_VIEW;
        batchAt = NONE;
    }

    /**
     * Adds the message at that position.
     *
     * @param offset Kafka's; greater than that of the message before
     * @param publishedMs becomes the timestamp of a message of another protocol
     * @param room covers {@link PlainBodies#decompressedBytes}
     */
    public void add(ByteBuffer messages, int position, long offset, long publishedMs, Reservation room) {
        int metadata = KafkaOrigin.metadataPosition(messages, position);
        long timestampMs = metadata < 0 ? publishedMs : messages.getLong(metadata + 1);
        boolean appended = KafkaOrigin.has(messages, metadata, KafkaOrigin.APPEND_TIME);
        int wanted = appended ? BatchLayout.APPEND_TIME : 0;
        // Clients take an append time from the batch, not from the record.
        if (!reaches(offset) || wanted != attributes || (appended && timestampMs != baseMs) || isFull()) {
            openBatch(offset, timestampMs, wanted);
        }
        count++;
        lastOffset = offset;
        maxMs = Math.max(maxMs, timestampMs);
        writeRecord(messages, position, metadata, timestampMs - baseMs, room);
    }

    /** Shows the consumer that no further record lies before that offset. Only {@link #end} may follow. */
    public void skipTo(long nextOffset) {
        if (!reaches(nextOffset - 1)) {
            openBatch(nextOffset - 1, NONE, 0);
        }
        lastOffset = Math.max(lastOffset, nextOffset - 1);
    }

    /**
     * As {@link #skipTo}, but puts a commit marker of no producer at the gap's last offset. librdkafka commits its
     * position behind a marker, but not behind an empty batch.
     */
    public void markTo(long nextOffset) {
        openBatch(nextOffset - 1, NONE, BatchLayout.TRANSACTIONAL | BatchLayout.CONTROL);
        count = 1;
        RecordFields.writeNumber(MARKER_BYTES, out);
        out.writeZero(3); // the attributes and both deltas
        RecordFields.writeNumber(Integer.BYTES, out);
        out.writeInt(COMMIT_KEY);
        RecordFields.writeNumber(MARKER_VALUE_BYTES, out);
        out.writeZero(MARKER_VALUE_BYTES + 1); // and no headers
    }

    /** Completes the last batch. */
    public void end() {
        closeBatch();
        begin(Unpooled.EMPTY_BUFFER);
    }

    /** Returns by how many bytes compression has shortened all batches that this encoder has completed. */
    public int savedBytes() {
        return savedBytes;
    }

    private boolean isFull() {
        return compressor != null && out.writerIndex() - batchAt >= BatchCompressor.BATCH_BYTES;
    }

    private boolean reaches(long offset) {
        return batchAt != NONE && offset - baseOffset <= Integer.MAX_VALUE;
    }

    private void openBatch(long offset, long timestampMs, int batchAttributes) {
        closeBatch();
        batchAt = out.writerIndex();
        makeRoom(BATCH_HEADER_BYTES);
        out.writerIndex(batchAt + BATCH_HEADER_BYTES);
        count = 0;
        baseOffset = offset;
        lastOffset = offset;
        baseMs = timestampMs;
        maxMs = timestampMs;
        attributes = batchAttributes;
    }

    private void makeRoom(int bytes) {
        if (out.writerIndex() + bytes > view.limit()) {
            view = out.ensureWritable(bytes).nioBuffer(0, out.capacity());
        }
    }

    private void closeBatch() {
        if (batchAt == NONE) {
            return;
        }
        int saved = compressor == null ? 0 : compressor.compress(out, batchAt + BATCH_HEADER_BYTES);
        savedBytes += saved;
        int bytes = out.writerIndex() - batchAt;
        out.setLong(batchAt, baseOffset)
                .setInt(batchAt + BatchLayout.LENGTH_AT, bytes - BatchLayout.LEADER_EPOCH_AT)
                .setInt(batchAt + BatchLayout.LEADER_EPOCH_AT, NONE)
                .setByte(batchAt + BatchLayout.MAGIC_AT, BatchLayout.MAGIC)
                .setShort(
                        batchAt + BatchLayout.ATTRIBUTES_AT,
                        attributes | (saved > 0 ? BatchLayout.ZSTD : BatchLayout.PLAIN))
                .setInt(batchAt + BatchLayout.LAST_DELTA_AT, (int) (lastOffset - baseOffset))
                .setLong(batchAt + BatchLayout.BASE_TIMESTAMP_AT, baseMs)
                .setLong(batchAt + BatchLayout.MAX_TIMESTAMP_AT, maxMs)
                .setLong(batchAt + BatchLayout.PRODUCER_AT, NONE)
                .setShort(batchAt + BatchLayout.PRODUCER_EPOCH_AT, NONE)
                .setInt(batchAt + BatchLayout.SEQUENCE_AT, NONE)
                .setInt(batchAt + BatchLayout.COUNT_AT, count);
        crc.reset();
        crc.update(out.nioBuffer(batchAt + BatchLayout.ATTRIBUTES_AT, bytes - BatchLayout.ATTRIBUTES_AT));
        out.setInt(batchAt + BatchLayout.CRC_AT, (int) crc.getValue());
    }

    private void writeRecord(ByteBuffer messages, int position, int metadata, long deltaMs, Reservation room) {
        ByteBuffer value = messages;
        int valueAt = MessageFormat.bodyPosition(messages, position);
        int valueBytes = position + MessageFormat.sizeBytes(messages, position) - valueAt;
        ByteBuffer exact = checked(KafkaOrigin.exactHeaders(messages, position, metadata));
        if (KafkaOrigin.has(messages, metadata, KafkaOrigin.TOMBSTONE)) {
            valueBytes = NONE;
        } else if (isCompressed(messages, position)) {
            PlainBodies.Body body = PlainBodies.body(messages, position, room);
            exact = body.isCompressed() ? encoded(body.headers(messages, position)) : exact;
            value = body.bytes();
            valueAt = 0;
            valueBytes = value.limit();
        }
        int keyBytes = KafkaOrigin.keyBytes(messages, position, metadata);
        int bytes = 1
                + RecordFields.numberBytes(deltaMs)
                + RecordFields.numberBytes(lastOffset - baseOffset)
                + RecordFields.fieldBytes(keyBytes)
                + RecordFields.fieldBytes(valueBytes)
                + (exact == null ? headersBytes(messages, position) : exact.limit());
        makeRoom(RecordFields.fieldBytes(bytes));
        int to = writeNumber(bytes, out.writerIndex());
        view.put(to++, (byte) 0);
        to = writeNumber(lastOffset - baseOffset, writeNumber(deltaMs, to));
        to = writeField(messages, KafkaOrigin.keyPosition(messages, position, metadata), keyBytes, to);
        to = writeField(value, valueAt, valueBytes, to);
        out.writerIndex(exact == null ? writeHeaders(messages, position, to) : copy(exact, 0, exact.limit(), to));
    }

    private static ByteBuffer encoded(Map<String, String> headers) {
        ByteBuf list = Unpooled.buffer();
        RecordFields.writeNumber(headers.size(), list);
        headers.forEach((name, value) -> {
            for (String text : List.of(name, value)) {
                RecordFields.writeNumber(ByteBufUtil.utf8Bytes(text), list);
                ByteBufUtil.writeUtf8(list, text);
            }
        });
        return list.nioBuffer();
    }

    /** Null for malformed headers. Any client can publish those, and they would stop every consumer. */
    private static @Nullable ByteBuffer checked(@Nullable ByteBuffer headers) {
        if (headers == null) {
            return null;
        }
        try {
            RecordFields.skipHeaders(headers, RecordFields.readLength(headers, 0, "the list of headers"));
            return headers.hasRemaining() ? null : headers.rewind();
        } catch (BadBatch e) {
            return null;
        }
    }

    private static int headersBytes(ByteBuffer messages, int position) {
        int left = MessageFormat.headerCount(messages, position);
        int bytes = RecordFields.numberBytes(left);
        for (int at = left == 0 ? 0 : firstHeader(messages, position); left > 0; left--) {
            int nameBytes = messages.getChar(at);
            int valueBytes = messages.getInt(at + Short.BYTES + nameBytes);
            bytes += RecordFields.fieldBytes(nameBytes) + RecordFields.fieldBytes(valueBytes);
            at += Short.BYTES + nameBytes + Integer.BYTES + valueBytes;
        }
        return bytes;
    }

    /** Here and below, {@code to} is where it writes, and the result is where that ends. */
    private int writeHeaders(ByteBuffer messages, int position, int to) {
        int left = MessageFormat.headerCount(messages, position);
        int end = writeNumber(left, to);
        for (int at = left == 0 ? 0 : firstHeader(messages, position); left > 0; left--) {
            int value = at + Short.BYTES + messages.getChar(at);
            end = writeField(messages, at + Short.BYTES, messages.getChar(at), end);
            end = writeField(messages, value + Integer.BYTES, messages.getInt(value), end);
            at = value + Integer.BYTES + messages.getInt(value);
        }
        return end;
    }

    private static int firstHeader(ByteBuffer messages, int position) {
        return MessageFormat.headersPosition(messages, position) + Integer.BYTES + Short.BYTES;
    }

    private int writeField(ByteBuffer from, int at, int length, int to) {
        int end = writeNumber(length, to);
        return length > 0 ? copy(from, at, length, end) : end;
    }

    private int copy(ByteBuffer from, int at, int length, int to) {
        view.put(to, from, at, length);
        return to + length;
    }

    private int writeNumber(long value, int to) {
        int end = to;
        long zigzag = (value << 1) ^ (value >> 63);
        for (; (zigzag & ~0x7FL) != 0; zigzag >>>= 7) {
            view.put(end++, (byte) (zigzag | 0x80));
        }
        view.put(end, (byte) zigzag);
        return end + 1;
    }
}
