package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.Decompressor.Codec;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/**
 * Decompresses the message bodies that an adapter's clients publish. A small body can expand to a huge one, so it first
 * takes a {@link Reservation} of the tenant's memory. If the decompressed size is unknown, it guesses, and tries again
 * with a larger reservation when the result does not fit. <em>Confined to:</em> one event loop.
 */
public final class BodyDecompressor {

    /**
     * The compression ratio that the first attempt assumes, and the factor by which each further attempt reserves more.
     */
    private static final int LIKELY_RATIO = 16;

    private static final int MIN_ROOM_BYTES = 16 << 10;

    private final Decompressor inflation = new Decompressor();
    private final ScratchBytes<Refusal> scratch = new ScratchBytes<>(BodyDecompressor::tooLarge);

    /**
     * Completes with the decompressed body. The reservation has ended by then, so the caller must count the body
     * towards the tenant's memory at once. While the call waits for memory, no further request of the client is read.
     * It fails with a {@link Refusal} whose code is {@code TOO_LARGE} or {@code BAD_FRAME}.
     */
    public Future<byte[]> plain(SocketAdapterClient link, Codec codec, byte[] body, int maxBytes) {
        return plain(link, codec, body, Math.max(MIN_ROOM_BYTES, (long) LIKELY_RATIO * body.length), maxBytes);
    }

    /**
     * As {@link #plain}, for a protocol that states the size of the result.
     *
     * @param keptBytes the size of the rest of the request that the caller keeps during a wait
     */
    public Future<byte[]> plainOfSize(
            SocketAdapterClient link, Codec codec, byte[] body, int plainBytes, int keptBytes) {
        return reserve(link, plainBytes, body.length + keptBytes).map(room -> {
            byte[] plain = inflate(link, codec, body, room, plainBytes);
            if (plain == null || plain.length != plainBytes) {
                throw Refusal.of(
                        ErrorCode.BAD_FRAME, "the body does not have its stated size: check the client's library");
            }
            return plain;
        });
    }

    private static Refusal tooLarge(int maxBytes) {
        return Refusal.of(ErrorCode.TOO_LARGE, "the body grows beyond " + maxBytes + " bytes");
    }

    private Future<byte[]> plain(SocketAdapterClient link, Codec codec, byte[] body, long likelyBytes, int maxBytes) {
        int roomBytes = (int) Math.min(likelyBytes, maxBytes);
        return reserve(link, roomBytes, body.length).compose(room -> {
            byte[] plain = inflate(link, codec, body, room, roomBytes);
            if (plain != null) {
                return Future.succeededFuture(plain);
            } else if (roomBytes >= maxBytes) {
                throw tooLarge(maxBytes);
            }
            return plain(link, codec, body, likelyBytes * LIKELY_RATIO, maxBytes);
        });
    }

    /**
     * Reserves memory, and pauses the client's input while it waits.
     *
     * @param bufferedBytes the size of the request, which counts towards the tenant's memory during the wait
     */
    private static Future<Reservation> reserve(SocketAdapterClient link, int bytes, int bufferedBytes) {
        Future<Reservation> room = Reservation.awaitInput(link.wire, bytes);
        if (!room.isComplete()) {
            link.input.pause(true);
            link.wire.inflow().charge(bufferedBytes);
            room.onComplete(ended -> {
                link.wire.inflow().charge(-bufferedBytes);
                link.input.pause(false);
            });
        }
        return room;
    }

    /** Returns the decompressed body, or null if it is larger than {@code maxBytes}. */
    private byte @Nullable [] inflate(
            SocketAdapterClient link, Codec codec, byte[] body, Reservation room, int maxBytes) {
        scratch.begin(maxBytes);
        try {
            room.spend(maxBytes);
            inflation.inflate(codec, ByteBuffer.wrap(body), scratch);
            return scratch.copy().array();
        } catch (Refusal outgrown) {
            return null;
        } catch (DataFormatException e) {
            throw Refusal.of(
                    ErrorCode.BAD_FRAME,
                    "the body cannot be decompressed (" + e.getMessage() + "): check the client's library");
        } catch (LinkageError e) {
            throw Refusal.of(ErrorCode.BAD_FRAME, "this node cannot load the library of zstd: use another compression");
        } finally {
            link.worked(scratch.reservedBytes());
            scratch.end();
            room.close();
        }
    }
}
