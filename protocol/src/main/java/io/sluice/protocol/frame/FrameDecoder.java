package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.frame.FrameType.Sender;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Bytes to frames, incrementally: fed buffers cut anywhere, it hands out each frame as soon as it is whole.
 *
 * <p>It neither retains nor releases what it is fed. Messages in a frame are views of the fed buffer or, when a frame
 * came in pieces, of a heap buffer of its own that is used for no other frame. So with unpooled buffers (as Vert.x
 * hands them out) frames stay valid as long as they are reachable. Pooled ones need {@link #decodeCopies}.
 *
 * <p><em>Invariants:</em> never throws for what a peer sent; holds at most one incomplete frame and at most twice the
 * bytes received of it, whatever length was announced, unless {@link #expectWhole} allows more; after a {@link
 * BadFrame} it decodes nothing more.
 * <em>Confined to:</em> the connection's event loop.
 */
public final class FrameDecoder {
    private static final int LENGTH_BYTES = 4;
    private static final int FIRST_PART_BYTES = 16 * 1024;

    private final Sender peer;
    private final @Nullable UnaryOperator<ByteBuf> translation;
    private final BodyReader body = new BodyReader();
    private int maxFrameBytes;
    private boolean oversized;

    /** The incomplete frame, its length field included; null between frames. */
    private @Nullable ByteBuf partial;

    /** Bytes of all frames handed out before. */
    private long streamOffset;

    private @Nullable BadFrame broken;
    private @Nullable FrameType brokenType;
    private boolean paused;
    private boolean expectsWhole;

    /**
     * @param peer who sends the bytes: the types of the other side are refused
     * @param maxFrameBytes largest frame, its length field excluded
     */
    public FrameDecoder(Sender peer, int maxFrameBytes) {
        this(peer, maxFrameBytes, null);
    }

    /**
     * For a peer whose frames have other layouts.
     *
     * @param translation returns a whole frame, with its length field, in the layout of this release; throws {@link
     *     IllegalArgumentException} for a frame that makes no sense. Null for none.
     */
    public FrameDecoder(Sender peer, int maxFrameBytes, @Nullable UnaryOperator<ByteBuf> translation) {
        this.peer = peer;
        this.translation = translation;
        this.maxFrameBytes = maxFrameBytes;
    }

    /**
     * Sets another bound, for example a larger one once the peer is authenticated; holds from the next length field on.
     */
    public void maxFrameBytes(int bytes) {
        maxFrameBytes = bytes;
    }

    /** Bytes that the buffer of an incomplete frame has room for. */
    int roomBytes() {
        return partial == null ? 0 : partial.capacity();
    }

    /** Bytes held of an incomplete frame. */
    public int pendingBytes() {
        return partial == null ? 0 : partial.readableBytes();
    }

    /**
     * Size of an incomplete frame with its length field, or what is held of it while that is not known; 0 between
     * frames.
     */
    public int frameBytes() {
        return partial == null || partial.readableBytes() < LENGTH_BYTES
                ? pendingBytes()
                : LENGTH_BYTES + partial.getInt(0);
    }

    /**
     * There is memory for the whole incomplete frame. Its buffer need not grow in steps, which would allocate and copy
     * a large one several times.
     */
    public void expectWhole() {
        expectsWhole = partial != null && partial.readableBytes() >= LENGTH_BYTES;
    }

    /** Frees what is held; nothing more is to be decoded. */
    public void close() {
        partial = null;
    }

    /** For the receiver of a frame: {@link #decode} returns after this one, and leaves the rest for the next call. */
    public void pause() {
        paused = true;
    }

    /**
     * Takes all of {@code in}, handing each whole frame to {@code frames}.
     *
     * @return null, or what is wrong; then frames before it were handed out, and later calls answer the same and do
     *     nothing
     */
    public @Nullable BadFrame decode(ByteBuf in, Consumer<Frame> frames) {
        return decode(in, frames, false);
    }

    /** As {@link #decode}, but no frame refers to {@code in}. */
    public @Nullable BadFrame decodeCopies(ByteBuf in, Consumer<Frame> frames) {
        return decode(in, frames, true);
    }

    private @Nullable BadFrame decode(ByteBuf in, Consumer<Frame> frames, boolean copy) {
        paused = false;
        while (in.isReadable() && broken == null && !paused) {
            if (partial != null) {
                continuePartial(partial, in, frames);
            } else if (wholeFrame(in)) {
                int length = in.getInt(in.readerIndex());
                ByteBuf frame = copy
                        ? Unpooled.wrappedBuffer(ByteBufUtil.getBytes(in, in.readerIndex(), LENGTH_BYTES + length))
                        : in;
                decodeWhole(frame, frame.readerIndex(), length, frames);
                in.skipBytes(Math.min(LENGTH_BYTES + length, in.readableBytes()));
            } else if (broken == null) {
                partial = Unpooled.buffer(LENGTH_BYTES);
            }
        }
        if (broken != null) {
            partial = null;
        }
        return broken;
    }

    private boolean wholeFrame(ByteBuf in) {
        if (in.readableBytes() < LENGTH_BYTES) {
            return false;
        }
        int length = in.getInt(in.readerIndex());
        return checkLength(length) && in.readableBytes() - LENGTH_BYTES >= length;
    }

    /** The type of the frame whose fields could not be read, if that broke the stream. */
    public @Nullable FrameType brokenType() {
        return brokenType;
    }

    /** Whether a frame above the size limit broke the stream. */
    public boolean isOversized() {
        return oversized;
    }

    private boolean checkLength(int length) {
        if (length < 1 || length > maxFrameBytes) {
            oversized = length > maxFrameBytes;
            broken = new BadFrame(
                    "frame length is " + Integer.toUnsignedString(length) + ", allowed are 1 to " + maxFrameBytes,
                    streamOffset);
            return false;
        }
        return true;
    }

    private void continuePartial(ByteBuf frame, ByteBuf in, Consumer<Frame> frames) {
        if (frame.readableBytes() < LENGTH_BYTES) {
            move(in, frame, LENGTH_BYTES - frame.readableBytes());
            if (frame.readableBytes() < LENGTH_BYTES || !checkLength(frame.getInt(0))) {
                return;
            }
        }
        int length = frame.getInt(0);
        int wanted = LENGTH_BYTES + length;
        int bytes = Math.min(in.readableBytes(), wanted - frame.readableBytes());
        makeRoom(frame, bytes, wanted);
        move(in, frame, bytes);
        if (frame.readableBytes() == wanted) {
            partial = null;
            expectsWhole = false;
            decodeWhole(frame, 0, length, frames);
        }
    }

    /** Grows with what really arrives, never with what was announced alone. */
    private void makeRoom(ByteBuf frame, int bytes, int wanted) {
        int needed = frame.readableBytes() + bytes;
        if (needed > frame.capacity()) {
            boolean first = frame.readableBytes() == LENGTH_BYTES;
            // A first part that is less than half will be copied anyway, so spare room would be cleared in vain.
            int partBytes = first ? needed : Math.min(wanted, Math.max(FIRST_PART_BYTES, 2 * needed));
            frame.capacity(expectsWhole || wanted <= 2L * needed ? wanted : partBytes);
        }
    }

    private static void move(ByteBuf from, ByteBuf to, int atMostBytes) {
        to.writeBytes(from, Math.min(atMostBytes, from.readableBytes()));
    }

    /** @param start index of the length field in {@code buffer}, which holds the whole frame */
    private void decodeWhole(ByteBuf buffer, int start, int length, Consumer<Frame> frames) {
        int number = buffer.getUnsignedByte(start + LENGTH_BYTES);
        FrameType type = FrameType.of(number);
        if (type == null) {
            if ((number & FrameType.SKIPPABLE) == 0) {
                broken = new BadFrame("unknown frame type " + number, streamOffset + LENGTH_BYTES);
            }
        } else if (type.sender() != Sender.BOTH && type.sender() != peer) {
            broken = new BadFrame(
                    "a " + peer.name().toLowerCase(java.util.Locale.ROOT) + " must not send " + type,
                    streamOffset + LENGTH_BYTES);
        } else if (translation == null) {
            decodeBody(type, buffer, start, length, frames);
        } else {
            decodeTranslated(type, translation, buffer.slice(start, LENGTH_BYTES + length), frames);
        }
        streamOffset += LENGTH_BYTES + length;
    }

    private void decodeTranslated(FrameType type, UnaryOperator<ByteBuf> by, ByteBuf sent, Consumer<Frame> frames) {
        ByteBuf frame;
        try {
            frame = by.apply(sent);
        } catch (IllegalArgumentException senseless) {
            brokenType = type;
            broken = new BadFrame(type + ": " + senseless.getMessage(), streamOffset);
            return;
        }
        // The bound holds for what the frame has grown to.
        if (checkLength(frame.getInt(0))) {
            decodeBody(type, frame, /* start= */ 0, frame.getInt(0), frames);
        }
    }

    private void decodeBody(FrameType type, ByteBuf buffer, int start, int length, Consumer<Frame> frames) {
        body.reset(buffer, start + FrameEncoder.HEAD_BYTES, start + LENGTH_BYTES + length);
        Frame frame = type.read(body);
        String problem = body.problem();
        long problemOffset = streamOffset + body.problemAt() - start;
        // Or else each idle connection keeps its last frame.
        body.reset(Unpooled.EMPTY_BUFFER, 0, 0);
        if (problem == null) {
            frames.accept(frame);
        } else {
            brokenType = type;
            broken = new BadFrame(type + ": " + problem, problemOffset);
        }
    }
}
