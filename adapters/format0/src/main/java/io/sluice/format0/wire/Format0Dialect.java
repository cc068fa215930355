package io.sluice.format0.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.format0.Format0Messages;
import io.sluice.gateway.api.dialect.Dialect;
import io.sluice.gateway.api.dialect.DialectPort;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import io.sluice.protocol.frame.GoAway;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Translates the frames of one binary client of format 0.
 *
 * <p>Frames that only grew at their end pass as they are, since a peer skips what follows the fields that it knows.
 * <em>Confined to:</em> the connection's event loop.
 */
public final class Format0Dialect implements Dialect {
    public static final String NAME = "format0";

    private static final int LENGTH_BYTES = 4;

    private final Consumer<Frame> client;
    private final UnaryOperator<List<String>> addresses;
    /** By handle, of the producers that are open. */
    private final Map<Integer, ByteCredit> credits = new HashMap<>();

    private Format0Dialect(Consumer<Frame> client, UnaryOperator<List<String>> addresses) {
        this.client = client;
        this.addresses = addresses;
    }

    /** @param addresses turns addresses of the binary protocol into those for format 0, of the nodes that have one */
    public static DialectPort at(int port, UnaryOperator<List<String>> addresses) {
        return new DialectPort(NAME, port, client -> new Format0Dialect(client, addresses));
    }

    @Override
    public ByteBuf read(ByteBuf frame) {
        ByteBuf body = frame.duplicate().skipBytes(FrameEncoder.HEAD_BYTES);
        try {
            return switch (Objects.requireNonNull(FrameType.of(frame.getByte(LENGTH_BYTES)))) {
                case PUBLISH -> publish(body);
                case SUBSCRIBE -> subscribe(body);
                case CLOSE_PRODUCER -> {
                    credits.remove(body.readInt());
                    yield frame;
                }
                case RECEIVE, SETTLE_RECEIPTS, CANCEL_RECEIVE ->
                    throw new IllegalArgumentException("this port serves format 0, which has no such frame");
                default -> frame;
            };
        } catch (IndexOutOfBoundsException cutOff) {
            throw new IllegalArgumentException(
                    "the frame ends before its fields do; this port serves only clients of format 0", cutOff);
        }
    }

    /** Today the messages are larger, and a count of receipts stands before them. */
    private ByteBuf publish(ByteBuf in) {
        int handle = in.readInt();
        // Flags and the first sequence.
        int sectionCount = in.skipBytes(1 + Long.BYTES).readUnsignedShort();
        ByteBuf head = Unpooled.buffer().writeBytes(in, 0, in.readerIndex());
        long bytes = 0;
        long count = 0;
        for (int i = 0; i < sectionCount; i++) {
            head.writeBytes(in.readSlice(2 + in.getUnsignedShort(in.readerIndex())));
            long ownCount = in.readUnsignedInt();
            long ownBytes = in.readUnsignedInt();
            head.writeInt((int) ownCount).writeInt((int) (ownBytes + ownCount * Format0Messages.GROWTH_BYTES));
            count += ownCount;
            bytes += ownBytes;
        }
        head.writeShort(0);
        ByteBuffer messages = Format0Messages.toCurrent(
                in.readSlice((int) Math.min(bytes, Integer.MAX_VALUE)).nioBuffer());
        if (messages.remaining() != bytes + count * Format0Messages.GROWTH_BYTES) {
            throw new IllegalArgumentException(
                    "the sections claim " + count + " messages, the frame has another number");
        }
        ByteCredit credit = credits.get(handle);
        if (credit != null && credit.sent((int) bytes, (int) count)) {
            client.accept(new PublishCredit(handle, credit.limitCost()));
        }
        return withLength(Unpooled.buffer(head.readableBytes() + messages.remaining())
                .writeBytes(head)
                .writeBytes(messages));
    }

    /** Today a subscription's name, its filter and its flags follow the queue. */
    private static ByteBuf subscribe(ByteBuf in) {
        in.skipBytes(3 * Integer.BYTES);
        in.skipBytes(in.readUnsignedShort());
        return withLength(Unpooled.buffer()
                .writeBytes(in, 0, in.readerIndex())
                .writeShort(0)
                .writeShort(0)
                .writeByte(0));
    }

    private static ByteBuf withLength(ByteBuf frame) {
        return frame.setInt(0, frame.readableBytes() - LENGTH_BYTES);
    }

    @Override
    public void write(Frame frame, ByteBuf out) {
        if (frame instanceof Deliver deliver) {
            deliver(deliver, out);
        } else if (frame instanceof PublishCredit raised) {
            ByteCredit credit = credits.get(raised.handle());
            if (credit != null) {
                credit.granted(raised.creditLimit());
                FrameEncoder.encode(new PublishCredit(raised.handle(), credit.limitBytes()), out);
            }
        } else {
            FrameEncoder.encode(translate(frame), out);
        }
    }

    /** Without the settled frames and the dead letter's origin. */
    private static void deliver(Deliver deliver, ByteBuf out) {
        ByteBuffer messages = Format0Messages.toFormat0(deliver.messages());
        int start = out.writerIndex();
        out.writeInt(0).writeByte(FrameType.DELIVER.number());
        out.writeInt(deliver.handle()).writeLong(deliver.firstTag()).writeInt(deliver.count());
        out.writeInt(deliver.deliveryCount()).writeLong(deliver.timestampMs());
        out.writeInt(messages.remaining()).writeBytes(messages);
        out.setInt(start, out.writerIndex() - start - LENGTH_BYTES);
    }

    private Frame translate(Frame frame) {
        if (frame instanceof Connected connected) {
            return connected(connected);
        } else if (frame instanceof GoAway away) {
            return new GoAway(away.code(), away.message(), addresses.apply(away.endpoints()));
        } else if (frame instanceof ProducerOpened opened) {
            ByteCredit credit = new ByteCredit();
            credit.granted(opened.creditLimit());
            credits.put(opened.handle(), credit);
            return new ProducerOpened(
                    opened.requestId(),
                    opened.handle(),
                    opened.lastSequence(),
                    credit.limitBytes(),
                    opened.rejectOverRate());
        } else if (frame instanceof ProducerClosed closed) {
            credits.remove(closed.handle());
        } else if (frame instanceof Reject reject && reject.code() == ErrorCode.UNKNOWN_PRODUCER) {
            // The client would read an unknown code as final. On this one it opens its producer again.
            return new Reject(
                    reject.handle(),
                    reject.firstSequence(),
                    reject.lastSequence(),
                    ErrorCode.OUT_OF_SEQUENCE,
                    reject.message(),
                    reject.retryAfterMs());
        }
        return frame;
    }

    private Connected connected(Connected connected) {
        return new Connected(
                connected.version(),
                connected.features(),
                connected.node(),
                connected.session(),
                connected.resumeToken(),
                connected.maxFrameBytes(),
                connected.maxMessageBytes() - Format0Messages.GROWTH_BYTES,
                connected.heartbeatMs(),
                addresses.apply(connected.endpoints()));
    }
}
