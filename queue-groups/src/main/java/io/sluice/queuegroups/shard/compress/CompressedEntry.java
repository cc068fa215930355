package io.sluice.queuegroups.shard.compress;

import io.sluice.queuegroups.machine.entry.ShardEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Defines the layout of a compressed entry, from format version 6 on. It is big-endian: {@code u8 version, u8 kind, u32
 * plain bytes}, and then blocks. A block is {@code u32 plain bytes, u32 stored bytes}, and then the stored bytes. These
 * are the plain bytes if both lengths are equal, and otherwise one zstd frame.
 *
 * <p>The plain bytes of all blocks together are an ordinary or a sealed {@link ShardEntry}.
 */
public final class CompressedEntry {
    /**
     * A larger entry stays plain. This limits the time for which compression blocks the leader's event loop, and the
     * memory that a reader allocates.
     */
    public static final int MAX_PLAIN_BYTES = 2 << 20;

    static final int BLOCK_HEADER_BYTES = 8;

    private static final int HEADER_BYTES = 6;
    private static final int PLAIN_BYTES_AT = 2;

    private CompressedEntry() {}

    /** A part of an entry, with the number of its plain bytes and the bytes that are stored for it. */
    record Block(int plainBytes, ByteBuffer stored) {}

    public static boolean isCompressed(ByteBuffer entry) {
        return entry.remaining() >= HEADER_BYTES
                && entry.get(entry.position() + 1) == ShardEntry.KIND_COMPRESSED
                && entry.get(entry.position()) == ShardEntry.VERSION;
    }

    /** Returns the size of any entry after decompression. A stated size that is not valid is reduced to the limit. */
    public static int plainBytes(ByteBuffer entry) {
        return isCompressed(entry)
                ? (int) Math.min(
                        MAX_PLAIN_BYTES, Integer.toUnsignedLong(entry.getInt(entry.position() + PLAIN_BYTES_AT)))
                : entry.remaining();
    }

    /**
     * Returns the plain form of any entry, which is the entry itself unless it is compressed.
     *
     * @throws IOException if the entry is damaged. All its lengths are checked before memory is allocated
     */
    public static ByteBuffer decompress(ByteBuffer entry) throws IOException {
        if (!isCompressed(entry)) {
            return entry;
        }
        byte[] plain = new byte[checkedPlainBytes(entry.slice())];
        ByteBuffer in = entry.slice().position(HEADER_BYTES);
        int at = 0;
        while (in.hasRemaining()) {
            int plainBytes = in.getInt();
            int storedBytes = in.getInt();
            if (storedBytes == plainBytes) {
                in.get(plain, at, plainBytes);
            } else {
                byte[] block = new byte[storedBytes];
                in.get(block);
                BlockCodec.decompress(block, plain, at, plainBytes);
            }
            at += plainBytes;
        }
        return ByteBuffer.wrap(plain).asReadOnlyBuffer();
    }

    /** Returns how many bytes of an entry are stored as they are. Call it only after {@link #decompress} has passed. */
    public static int uncompressedBytes(ByteBuffer entry) {
        if (!isCompressed(entry)) {
            return entry.remaining();
        }
        int bytes = 0;
        int at = entry.position() + HEADER_BYTES;
        while (at < entry.limit()) {
            int storedBytes = entry.getInt(at + Integer.BYTES);
            bytes += storedBytes == entry.getInt(at) ? storedBytes : 0;
            at += BLOCK_HEADER_BYTES + storedBytes;
        }
        return bytes;
    }

    private static int checkedPlainBytes(ByteBuffer entry) throws IOException {
        int stated = entry.getInt(PLAIN_BYTES_AT);
        if (stated < ShardEntry.HEADER_BYTES || stated > MAX_PLAIN_BYTES) {
            throw new IOException("a compressed entry states " + stated + " plain bytes, but must have "
                    + ShardEntry.HEADER_BYTES + " to " + MAX_PLAIN_BYTES);
        }
        long sum = 0;
        int at = HEADER_BYTES;
        while (at < entry.limit()) {
            int leftBytes = entry.limit() - at - BLOCK_HEADER_BYTES;
            int storedBytes = leftBytes < 0 ? 0 : entry.getInt(at + Integer.BYTES);
            if (storedBytes <= 0 || storedBytes > leftBytes || storedBytes > entry.getInt(at)) {
                throw new IOException("the block at byte " + at + " of a compressed entry has invalid lengths");
            }
            sum += entry.getInt(at);
            at += BLOCK_HEADER_BYTES + storedBytes;
        }
        if (sum != stated) {
            throw new IOException("a compressed entry states " + stated + " plain bytes, but its blocks have " + sum);
        }
        return stated;
    }

    /** Returns the entry that consists of these blocks, in a buffer of exactly its size. */
    static ByteBuffer of(List<Block> blocks) {
        int plainBytes = 0;
        int sizeBytes = HEADER_BYTES;
        for (Block block : blocks) {
            plainBytes += block.plainBytes;
            sizeBytes += BLOCK_HEADER_BYTES + block.stored.remaining();
        }
        ByteBuffer entry = ByteBuffer.allocate(sizeBytes)
                .put((byte) ShardEntry.VERSION)
                .put((byte) ShardEntry.KIND_COMPRESSED)
                .putInt(plainBytes);
        for (Block block : blocks) {
            entry.putInt(block.plainBytes).putInt(block.stored.remaining()).put(block.stored.duplicate());
        }
        return entry.flip();
    }
}
