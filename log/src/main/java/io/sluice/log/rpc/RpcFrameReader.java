package io.sluice.log.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.log.rpc.RpcRefusals.Reason;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes that arrive on a Raft connection into {@link RpcFrame}s, and copies each frame once. It checks the
 * length and the cluster id in the frame's header before it allocates the frame, so a peer that lacks the cluster id
 * cannot use up memory. <em>Confined to:</em> the socket's event loop.
 */
final class RpcFrameReader {
    private final long clusterId;
    private final int maxFrameBytes;
    private final Consumer<RpcFrame> frames;
    private final ByteBuf header = allocate(RpcFrame.HEADER_BYTES);
    private @Nullable ByteBuf rest;

    RpcFrameReader(long clusterId, int maxFrameBytes, Consumer<RpcFrame> frames) {
        this.clusterId = clusterId;
        this.maxFrameBytes = maxFrameBytes;
        this.frames = frames;
    }

    /**
     * Consumes the bytes, and passes on each frame that they complete. Keeps no reference to the buffer. After an
     * exception, it must not be called again.
     */
    void read(ByteBuf in) {
        while (in.isReadable()) {
            ByteBuf part = rest == null ? header : rest;
            part.writeBytes(in, Math.min(in.readableBytes(), part.writableBytes()));
            if (part.isWritable()) {
                return;
            } else if (rest == null) {
                rest = allocate(checkedRestBytes());
            } else {
                rest = null;
                header.clear();
                frames.accept(RpcFrame.decode(clusterId, part.array()));
            }
        }
    }

    /** Returns whether the current frame's header is complete and has the id of another cluster. */
    boolean hasMetAnotherCluster() {
        return !header.isWritable() && header.getLong(Integer.BYTES) != clusterId;
    }

    private int checkedRestBytes() {
        int length = header.getInt(0);
        if (hasMetAnotherCluster()) {
            throw new RefusedPeerException(
                    Reason.FRAME, "the peer belongs to another cluster; check cluster.name and cluster.nodes");
        }
        if (length < RpcFrame.FIXED_BYTES || length > maxFrameBytes) {
            throw new RefusedPeerException(
                    Reason.FRAME,
                    "frame of " + length + " bytes; allowed are " + RpcFrame.FIXED_BYTES + " to " + maxFrameBytes);
        }
        return length - Long.BYTES;
    }

    private static ByteBuf allocate(int bytes) {
        return Unpooled.wrappedBuffer(new byte[bytes]).clear();
    }
}
