package io.sluice.gatewaypulsar.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.session.Decompressor.Codec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one SEND, which is a batch or a single message. <em>Confined to:</em> one thread.
 *
 * @param payload compressed if there is a {@link #codec}. Without one, it is valid only as long as its frame.
 */
public record SentBatch(Fields metadata, ByteBuffer payload) {
    /**
     * Returns null if the checksum is wrong. Throws {@link Malformed}.
     *
     * @param content the frame after its command
     */
    public static @Nullable SentBatch read(ByteBuf content) {
        ByteBuffer in = content.hasArray() ? content.nioBuffer() : ByteBuffer.wrap(ByteBufUtil.getBytes(content));
        if (in.remaining() >= MessageFrame.CHECKSUM_BYTES
                && in.getShort(in.position()) == MessageFrame.CHECKSUM_MAGIC) {
            int stated = in.position(in.position() + Short.BYTES).getInt();
            CRC32C checksum = new CRC32C();
            checksum.update(in.duplicate());
            if (stated != (int) checksum.getValue()) {
                return null;
            }
        }
        Fields metadata = Fields.of(copy(in, skipMetadata(in), in.position()));
        // A compressed batch may have to wait for memory.
        boolean isCompressed = metadata.number(Metadata.COMPRESSION) != 0;
        return new SentBatch(metadata, isCompressed ? ByteBuffer.wrap(copy(in, in.position(), in.limit())) : in);
    }

    private static byte[] copy(ByteBuffer in, int from, int to) {
        return Arrays.copyOfRange(in.array(), in.arrayOffset() + from, in.arrayOffset() + to);
    }

    /** Returns the position of the metadata, which follow their size. */
    private static int skipMetadata(ByteBuffer in) {
        return skip(in, in.remaining() < Integer.BYTES ? -1 : in.getInt());
    }

    /** Returns the position of the skipped bytes. */
    private static int skip(ByteBuffer in, long bytes) {
        if (bytes < 0 || bytes > in.remaining()) {
            throw new Malformed("a message does not fit its batch");
        }
        int from = in.position();
        in.position(from + (int) bytes);
        return from;
    }

    /** @throws Declined if the batch needs a feature that Sluice lacks */
    public void requireSupported() {
        if (metadata.has(Metadata.TRANSACTION_LOW) || metadata.has(Metadata.TRANSACTION_HIGH)) {
            throw Declined.transactions();
        } else if (metadata.has(Metadata.ENCRYPTION_KEYS)) {
            throw Declined.encryption();
        } else if (metadata.number(Metadata.CHUNK_COUNT) > 1) {
            throw Declined.notAllowed(
                    "Sluice does not store chunks: turn chunking off, and raise the tenant's messageBytes");
        } else if (metadata.has(Metadata.MARKER)) {
            throw Declined.notAllowed("Sluice does not store markers: turn replicated subscriptions off");
        }
    }

    /** Returns null without compression. Throws {@link Declined}. */
    public @Nullable Codec codec() {
        return switch ((int) metadata.number(Metadata.COMPRESSION)) {
            case 0 -> null;
            case 1 -> Codec.LZ4_BLOCK;
            case 2 -> Codec.FLUSHED_ZLIB;
            case 3 -> Codec.ZSTD;
            case 4 -> Codec.SNAPPY;
            default -> throw Declined.notAllowed("the compression is unknown: use LZ4, zlib, zstd or Snappy");
        };
    }

    /** Returns the payload of a batch that has a {@link #codec}. */
    @SuppressWarnings("ByteBufferBackingArray") // Such a payload fills an array of its own.
    public byte[] compressedPayload() {
        return payload.array();
    }

    /** Returns the size that a compressed payload claims to have. */
    public long plainBytes() {
        return Integer.toUnsignedLong((int) metadata.number(Metadata.PLAIN_SIZE));
    }

    /** Returns 0 unless the messages are delayed. */
    public long deliverAtMs() {
        return metadata.number(Metadata.DELIVER_AT);
    }

    /**
     * Passes on each message, and at least one. Each is valid only during its call.
     *
     * @param plain the payload without compression
     * @throws Malformed if the messages do not fit the payload
     */
    public void forEach(ByteBuffer plain, Consumer<StoredForm> action) {
        StoredForm stored = new StoredForm(metadata, plain);
        if (!metadata.has(Metadata.BATCH_COUNT)) {
            action.accept(stored.convert(metadata, 0, plain.position(), plain.remaining()));
            return;
        }
        int count = (int) metadata.number(Metadata.BATCH_COUNT);
        if (count < 1) {
            throw new Malformed("the batch has no messages");
        }
        ByteBuffer in = plain.duplicate();
        Fields own = new Fields();
        for (int i = 0; i < count; i++) {
            int ownAt = skipMetadata(in);
            own.moveTo(in.array(), in.arrayOffset() + ownAt, in.arrayOffset() + in.position());
            int from = skip(in, own.number(Metadata.BODY_SIZE));
            action.accept(stored.convert(own, i, from, in.position() - from));
        }
        if (in.hasRemaining()) {
            throw new Malformed("the batch has more messages than it says");
        }
    }
}
