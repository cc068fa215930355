package io.sluice.gatewaykafka.records;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.ByteBuf;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;

/**
 * Compresses the records of fetched batches with zstd, in place. A batch never grows, so it needs no reservation.
 *
 * <p>Safe for any thread, but too slow for an event loop. Each calling thread keeps two arrays of 128 KiB, and a
 * context of about 1 MB outside the heap. A larger batch takes twice its size on the heap during the call.
 */
public final class BatchCompressor {
    /** A batch is closed once its records have this size. Larger batches compress hardly better. */
    static final int BATCH_BYTES = 64 << 10;

    static final int MIN_BYTES = 512;

    /** Limits the memory and the time of one call. */
    static final int MAX_BYTES = 2 << 20;

    private static final int KEPT_BYTES = 2 * BATCH_BYTES;
    private static final int LEVEL = 1;

    /** A batch that shrinks by less than this part of its size is not worth the consumer's time. */
    private static final int MIN_SAVED_PART = 8;

    private final ThreadLocal<Workspace> workspaces = ThreadLocal.withInitial(Workspace::new);

    /**
     * Replaces the bytes between that position and the writer index by one zstd frame, if that is worthwhile.
     *
     * @return the number of bytes saved; 0 if the buffer is unchanged
     */
    int compress(ByteBuf batches, int recordsAt) {
        int bytes = batches.writerIndex() - recordsAt;
        if (bytes < MIN_BYTES || bytes > MAX_BYTES) {
            return 0;
        }
        try {
            return workspaces.get().compress(batches, recordsAt, bytes);
        } catch (LinkageError noLibrary) {
            // The node has logged this at its start, and every consumer can read plain batches.
            return 0;
        }
    }

    private static final class Workspace {
        private final ZstdCompressCtx context = new ZstdCompressCtx().setLevel(LEVEL);
        private final byte[] keptPlain = new byte[KEPT_BYTES];
        private final byte[] keptFrame = frameFor(KEPT_BYTES);

        Workspace() {
            // Adapters are not notified when a worker ends. The cleaner's thread ends with its task.
            Cleaner.create().register(this, context::close);
        }

        private static byte[] frameFor(int plainBytes) {
            return new byte[(int) Zstd.compressBound(plainBytes)];
        }

        int compress(ByteBuf batches, int at, int bytes) {
            byte[] plain = bytes <= KEPT_BYTES ? keptPlain : new byte[bytes];
            byte[] frame = bytes <= KEPT_BYTES ? keptFrame : frameFor(bytes);
            batches.getBytes(at, plain, 0, bytes);
            int frameBytes = context.compressByteArray(frame, 0, frame.length, plain, 0, bytes);
            Reference.reachabilityFence(this);
            if (bytes - frameBytes < bytes / MIN_SAVED_PART) {
                return 0;
            }
            batches.writerIndex(at).writeBytes(frame, 0, frameBytes);
            return bytes - frameBytes;
        }
    }
}
