package io.sluice.gateway.spi.session;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.sluice.protocol.MessageValidator;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses a client's input into a {@link ScratchBytes} buffer with a size limit. No codec allocates a separate
 * history window of a size that the input chooses, so the output's limit also limits the memory that the input can use.
 * The caller reserves that memory first. The checksums of gzip and LZ4 are not verified.
 *
 * <p><em>Confined to:</em> one thread.
 */
public final class Decompressor {
    /** The formats of compressed input. */
    public enum Codec {
        ZLIB,
        /** A stream of zlib that may be flushed instead of finished. The caller must check the size. */
        FLUSHED_ZLIB,
        GZIP,
        LZ4,
        /** One block without a frame. It is malformed if it exceeds the output's limit. */
        LZ4_BLOCK,
        SNAPPY,
        ZSTD
    }

    /** The compression ratio that the first attempt assumes for zstd. */
    private static final int LIKELY_RATIO = 16;

    private static final int STEP_BYTES = 64 << 10;

    private static final int GZIP_MAGIC = 0x088B1F;
    private static final int GZIP_HEADER_CRC = 2;
    private static final int GZIP_EXTRA = 4;
    private static final int GZIP_NAME = 8;
    private static final int GZIP_COMMENT = 16;

    private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();
    private static final int LZ4_MAGIC = 0x184D2204;
    /** The bits of the version, of independent blocks and of a dictionary. */
    private static final int LZ4_FORM_BITS = 0xE1;

    private static final int LZ4_INDEPENDENT = 0x60;
    private static final int LZ4_BLOCK_CHECKSUM = 16;
    private static final int LZ4_CONTENT_SIZE = 8;
    private static final int LZ4_CONTENT_CHECKSUM = 4;

    private static final int ZSTD_SKIPPABLE_MAGIC = 0x184D2A50;
    private static final int ZSTD_MAGIC = 0xFD2FB528;

    /**
     * Reused, because creating a context takes longer than decompressing a small batch. It has a fixed size below 200
     * kB, outside the heap.
     */
    private @Nullable ZstdDecompressCtx zstdContext;

    /**
     * Appends the decompressed input to the output.
     *
     * @param in has an array, and is used up
     * @throws DataFormatException with a clause that says what is wrong with the input
     * @throws LinkageError if the library of zstd cannot be loaded
     */
    public <E extends Exception> void inflate(Codec codec, ByteBuffer in, ScratchBytes<E> out)
            throws E, DataFormatException {
        in.order(ByteOrder.LITTLE_ENDIAN);
        try {
            switch (codec) {
                case ZLIB, FLUSHED_ZLIB, GZIP -> deflated(codec, in, out);
                case LZ4_BLOCK -> lz4Block(in, in.remaining(), out.roomBytes(), out);
                case SNAPPY -> SnappyBlocks.inflate(in, out);
                case LZ4 -> lz4(in, out);
                case ZSTD -> zstd(in, out);
            }
        } catch (BufferUnderflowException e) {
            throw new DataFormatException("the input ends too early");
        } catch (LZ4Exception | ZstdException e) {
            throw new DataFormatException(Objects.requireNonNullElse(e.getMessage(), "the input is damaged"));
        }
    }

    /** Decompresses zlib or gzip. It avoids {@code GZIPInputStream}, which recurses for each empty member. */
    private static <E extends Exception> void deflated(Codec codec, ByteBuffer in, ScratchBytes<E> out)
            throws E, DataFormatException {
        boolean gzip = codec == Codec.GZIP;
        Inflater inflater = new Inflater(gzip);
        try {
            while (in.hasRemaining()) {
                if (gzip) {
                    skipGzipHeader(in);
                }
                inflater.reset();
                inflater.setInput(in);
                while (!inflater.finished()) {
                    ByteBuffer room = out.reserve(STEP_BYTES);
                    int bytes = inflater.inflate(room.array(), room.arrayOffset() + room.position(), STEP_BYTES);
                    if (bytes == 0 && !inflater.finished()) {
                        if (codec == Codec.FLUSHED_ZLIB) {
                            return;
                        }
                        throw new BufferUnderflowException();
                    }
                    out.advance(bytes);
                }
                skip(in, gzip ? Long.BYTES : 0);
            }
        } finally {
            inflater.end();
        }
    }

    private static void skipGzipHeader(ByteBuffer in) throws DataFormatException {
        int head = in.getInt();
        if ((head & 0xFFFFFF) != GZIP_MAGIC) {
            throw new DataFormatException("no header of gzip");
        }
        int flags = head >>> 24;
        skip(in, 6);
        skip(in, (flags & GZIP_EXTRA) == 0 ? 0 : in.getChar());
        int texts = Integer.bitCount(flags & (GZIP_NAME | GZIP_COMMENT));
        while (texts > 0) {
            texts -= in.get() == 0 ? 1 : 0;
        }
        skip(in, (flags & GZIP_HEADER_CRC) == 0 ? 0 : Short.BYTES);
    }

    /** Decompresses one LZ4 frame of independent blocks, as Kafka does. */
    private static <E extends Exception> void lz4(ByteBuffer in, ScratchBytes<E> out) throws E, DataFormatException {
        int magic = in.getInt();
        int flags = in.get();
        if (magic != LZ4_MAGIC || (flags & LZ4_FORM_BITS) != LZ4_INDEPENDENT) {
            throw new DataFormatException("no LZ4 frame with independent blocks");
        }
        int maxBlockBytes = 1 << (8 + 2 * ((in.get() >> 4) & 7));
        skip(in, (flags & LZ4_CONTENT_SIZE) == 0 ? 1 : 1 + Long.BYTES);
        for (int head = in.getInt(); head != 0; head = in.getInt()) {
            int bytes = head & Integer.MAX_VALUE;
            if (head < 0) {
                int from = in.arrayOffset() + skip(in, bytes);
                out.checkRoom(bytes);
                out.reserve(bytes).put(in.array(), from, bytes);
            } else {
                lz4Block(in, bytes, maxBlockBytes, out);
            }
            skip(in, (flags & LZ4_BLOCK_CHECKSUM) == 0 ? 0 : Integer.BYTES);
        }
        skip(in, (flags & LZ4_CONTENT_CHECKSUM) == 0 ? 0 : Integer.BYTES);
    }

    private static <E extends Exception> void lz4Block(ByteBuffer in, int bytes, int maxBytes, ScratchBytes<E> out)
            throws E {
        int from = in.arrayOffset() + skip(in, bytes);
        int max = (int) Math.min(maxBytes, (long) bytes * MessageValidator.MAX_COMPRESSION_RATIO);
        ByteBuffer room = out.reserve(max);
        out.advance(LZ4.safeDecompressor()
                .decompress(in.array(), from, bytes, room.array(), room.arrayOffset() + room.position(), max));
    }

    private <E extends Exception> void zstd(ByteBuffer in, ScratchBytes<E> out) throws E, DataFormatException {
        checkZstdFrames(in.duplicate().order(ByteOrder.LITTLE_ENDIAN));
        // The frames of Java clients do not state their decompressed size, so it is guessed. A streaming decoder would
        // need no guess, but would allocate whatever window size the frame requests.
        long guessBytes = Math.max(STEP_BYTES, (long) LIKELY_RATIO * in.remaining());
        while (!zstdFits(in, out, (int) Math.min(guessBytes, out.roomBytes()))) {
            out.checkRoom(guessBytes + 1);
            guessBytes *= 4;
        }
    }

    /** Rejects frames of obsolete zstd formats, so that client input never reaches the library's decoders for them. */
    private static void checkZstdFrames(ByteBuffer in) throws DataFormatException {
        while (in.hasRemaining()) {
            if (in.remaining() < Integer.BYTES || !isZstdFrame(in.getInt(in.position()))) {
                throw new DataFormatException("no frame of zstd");
            }
            skip(in, Zstd.findFrameCompressedSize(in.array(), in.arrayOffset() + in.position(), in.remaining()));
        }
    }

    private static boolean isZstdFrame(int magic) {
        return magic == ZSTD_MAGIC || (magic & ~0xF) == ZSTD_SKIPPABLE_MAGIC;
    }

    private <E extends Exception> boolean zstdFits(ByteBuffer in, ScratchBytes<E> out, int bytes) throws E {
        try {
            out.advance(zstdContext()
                    .decompressByteArray(
                            out.reserve(bytes).array(),
                            0,
                            bytes,
                            in.array(),
                            in.arrayOffset() + in.position(),
                            in.remaining()));
            return true;
        } catch (ZstdException e) {
            if (e.getErrorCode() != Zstd.errDstSizeTooSmall()) {
                throw e;
            }
            return false;
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private ZstdDecompressCtx zstdContext() {
        if (zstdContext == null) {
            zstdContext = new ZstdDecompressCtx();
            // A protocol is not notified when its event loop ends. The cleaner's thread ends with its task.
            Cleaner.create().register(this, zstdContext::close);
        }
        return zstdContext;
    }

    /** Returns the position of the skipped bytes. */
    private static int skip(ByteBuffer in, long bytes) {
        if (bytes < 0 || bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        int from = in.position();
        in.position(from + (int) bytes);
        return from;
    }
}
