package io.sluice.queuegroups.shard.compress;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compresses blocks of bytes with zstd. It is the only class of a shard that calls the native library.
 *
 * <p><em>Invariants:</em> every block that it returns has been decompressed and compared with the original, since a bad
 * block in the log would stop every replica.
 *
 * <p><em>Confined to:</em> one thread, except for {@link #decompress}.
 */
public final class BlockCodec {
    /** A smaller block saves too little for its CPU time. */
    public static final int MIN_BLOCK_BYTES = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(BlockCodec.class);
    private static final int LEVEL = 1;

    /** A block must save at least one part in this many. */
    private static final int MIN_SAVED_PART = 8;

    /** Enough for an entry of the default size. A larger buffer is not kept. */
    private static final int MAX_SCRATCH_BYTES = 640 << 10;

    private byte[] scratch = new byte[0];
    private boolean hasLoggedFailure;

    /** Returns one zstd frame with these bytes, or null if they should be stored plain. */
    public byte @Nullable [] compress(byte[] source, int offset, int length) {
        if (length < MIN_BLOCK_BYTES) {
            return null;
        }
        try {
            int maxBytes = (int) Zstd.compressBound(length);
            byte[] work = scratch(maxBytes);
            long bytes = Zstd.compressByteArray(work, 0, maxBytes, source, offset, length, LEVEL);
            if (bytes > length - length / MIN_SAVED_PART) {
                return null;
            }
            byte[] block = Arrays.copyOf(work, (int) bytes);
            decompress(block, work, 0, length);
            if (!Arrays.equals(work, 0, length, source, offset, offset + length)) {
                throw new IOException("the decompressed block differs from the original");
            }
            return block;
        } catch (IOException | ZstdException | LinkageError e) {
            if (!hasLoggedFailure) {
                hasLoggedFailure = true;
                LOG.error("zstd failed, so a block is stored plain; check this node's memory and java.io.tmpdir", e);
            }
            return null;
        }
    }

    /**
     * Decompresses a block, and never writes outside the given range of the target. Safe for any thread.
     *
     * @throws IOException unless the block is valid and has exactly {@code length} plain bytes
     */
    public static void decompress(byte[] block, byte[] target, int offset, int length) throws IOException {
        long bytes;
        try {
            bytes = Zstd.decompressByteArray(target, offset, length, block, 0, block.length);
        } catch (ZstdException e) {
            throw new IOException("a compressed block is damaged (" + e.getMessage() + ")", e);
        } catch (LinkageError e) {
            throw new IOException(
                    "zstd's native library cannot be loaded: allow writing and execution in java.io.tmpdir", e);
        }
        if (bytes != length) {
            throw new IOException("a compressed block has " + bytes + " plain bytes, but states " + length);
        }
    }

    private byte[] scratch(int bytes) {
        if (bytes > MAX_SCRATCH_BYTES) {
            return new byte[bytes];
        }
        if (bytes > scratch.length) {
            scratch = new byte[Math.min(MAX_SCRATCH_BYTES, 2 * bytes)];
        }
        return scratch;
    }
}
