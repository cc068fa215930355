package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.session.Inflation;
import io.sluice.gateway.spi.session.Inflation.Codec;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.ScratchBytes;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/** Decompresses the bodies that producers send. <em>Confined to:</em> one event loop. */
final class SentBodies {
    private static final int COMPRESSED = 1;
    private static final int CODEC_SHIFT = 8;

    /** By how much a body is first assumed to grow, and by how much each further attempt has more room. */
    private static final int LIKELY_RATIO = 16;

    private static final int MIN_ROOM_BYTES = 16 << 10;

    private final Inflation inflation = new Inflation();
    private final ScratchBytes<Declined> scratch = new ScratchBytes<>(Sends::tooLarge);

    /**
     * Completes with the body without compression, which the caller must charge at once. While it waits for memory, no
     * further request is read. It throws {@link Declined}, or fails with that.
     */
    Future<byte[]> plain(RocketLink link, byte[] body, int systemFlag, int maxBytes) {
        if ((systemFlag & COMPRESSED) == 0) {
            return Future.succeededFuture(body);
        }
        Codec codec = switch ((systemFlag >> CODEC_SHIFT) & 7) {
            case 0, 3 -> Codec.ZLIB;
            case 1 -> Codec.LZ4;
            case 2 -> Codec.ZSTD;
            default -> throw Declined.illegal("the compression is unknown: use zlib, LZ4 or zstd");
        };
        return plain(link, codec, body, Math.max(MIN_ROOM_BYTES, (long) LIKELY_RATIO * body.length), maxBytes);
    }

    private Future<byte[]> plain(RocketLink link, Codec codec, byte[] body, long likelyBytes, int maxBytes) {
        int roomBytes = (int) Math.min(likelyBytes, maxBytes);
        return reserve(link, roomBytes, body.length).compose(room -> {
            byte[] plain = inflate(link, codec, body, room, roomBytes);
            if (plain != null) {
                return Future.succeededFuture(plain);
            } else if (roomBytes >= maxBytes) {
                throw Sends.tooLarge(maxBytes);
            }
            return plain(link, codec, body, likelyBytes * LIKELY_RATIO, maxBytes);
        });
    }

    /** @param heldBytes are charged during a wait */
    private static Future<Reservation> reserve(RocketLink link, int bytes, int heldBytes) {
        Future<Reservation> room = Reservation.awaitInput(link.wire, bytes);
        if (!room.isComplete()) {
            link.input.pause(true);
            link.wire.inflow().hold(heldBytes);
            room.onComplete(ended -> {
                link.wire.inflow().hold(-heldBytes);
                link.input.pause(false);
            });
        }
        return room;
    }

    /** Returns null if the body grows beyond that size. */
    private byte @Nullable [] inflate(RocketLink link, Codec codec, byte[] body, Reservation room, int maxBytes) {
        scratch.begin(maxBytes);
        try {
            room.spend(maxBytes);
            inflation.inflate(codec, ByteBuffer.wrap(body), scratch);
            return scratch.copy().array();
        } catch (Declined outgrown) {
            return null;
        } catch (DataFormatException e) {
            throw Declined.illegal(
                    "the body cannot be decompressed (" + e.getMessage() + "): check the client's library");
        } catch (LinkageError e) {
            throw Declined.illegal("this node cannot load the library of zstd: use another compression");
        } finally {
            link.worked(scratch.reservedBytes());
            scratch.end();
            room.close();
        }
    }
}
