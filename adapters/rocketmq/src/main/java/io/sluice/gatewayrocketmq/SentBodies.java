package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.session.Inflation;
import io.sluice.gateway.spi.session.Inflation.Codec;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.spi.session.ScratchBytes;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;

/** Decompresses the bodies that producers send. <em>Confined to:</em> one event loop. */
final class SentBodies {
    private static final int COMPRESSED = 1;
    private static final int CODEC_SHIFT = 8;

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
        Reservation room = Reservation.forInput(link.wire, maxBytes, () -> {});
        if (room == null) {
            throw Declined.of(ErrorCode.THROTTLED, "the node has no memory to decompress the message: send it again");
        }
        scratch.begin(maxBytes);
        try {
            room.spend(maxBytes);
            inflation.inflate(codec, ByteBuffer.wrap(body), scratch);
            return scratch.copy().array();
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
