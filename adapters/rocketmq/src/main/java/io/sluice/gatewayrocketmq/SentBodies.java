package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.session.Inflation;
import io.sluice.gateway.spi.session.Inflation.Codec;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.ScratchBytes;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.protocol.ErrorCode;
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

    /** Returns the body without compression, or throws {@link Declined}. The caller must charge it in this turn. */
    byte[] plain(RocketLink link, byte[] body, int systemFlag) {
        if ((systemFlag & COMPRESSED) == 0) {
            return body;
        }
        Codec codec = switch ((systemFlag >> CODEC_SHIFT) & 7) {
            case 0, 3 -> Codec.ZLIB;
            case 1 -> Codec.LZ4;
            case 2 -> Codec.ZSTD;
            default -> throw Declined.illegal("the compression is unknown: use zlib, LZ4 or zstd");
        };
        int maxBytes = link.core.maxMessageBytes();
        long roomBytes = Math.max(MIN_ROOM_BYTES, (long) LIKELY_RATIO * body.length);
        while (true) {
            byte[] plain = inflate(link, codec, body, (int) Math.min(roomBytes, maxBytes));
            if (plain != null) {
                return plain;
            } else if (roomBytes >= maxBytes) {
                throw Sends.tooLarge(maxBytes);
            }
            roomBytes *= LIKELY_RATIO;
        }
    }

    /** Returns null if the body grows beyond that size. */
    private byte @Nullable [] inflate(RocketLink link, Codec codec, byte[] body, int maxBytes) {
        Reservation room = Reservation.forInput(link.wire, maxBytes, null);
        if (room == null) {
            throw Declined.of(ErrorCode.THROTTLED, "the node has no memory to decompress the message: send it again");
        }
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
