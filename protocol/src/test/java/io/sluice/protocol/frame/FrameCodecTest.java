package io.sluice.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.frame.FrameType.Sender;
import io.sluice.testsupport.Eventually;
import java.lang.ref.WeakReference;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

class FrameCodecTest {
    private static final int MAX_BYTES = 1 << 20;

    private static void assertSame(List<Frame> got, Frame expected) {
        assertThat(values(got)).isEqualTo(values(List.of(expected)));
    }

    /** Makes records with arrays comparable. AssertJ's recursive comparison takes milliseconds for each frame. */
    private static Object values(Object value) {
        if (value instanceof byte[] bytes) {
            return HexFormat.of().formatHex(bytes);
        } else if (value instanceof List<?> list) {
            return list.stream().map(FrameCodecTest::values).toList();
        } else if (value instanceof Record) {
            List<Object> values = new ArrayList<>(List.of(value.getClass()));
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                values.add(values(ReflectionSupport.invokeMethod(component.getAccessor(), value)));
            }
            return values;
        }
        return value;
    }

    @Test
    void readsBackEveryFrameAsItWasWritten() {
        for (long seed = 0; seed < 200; seed++) {
            for (Frame frame : new SampleFrames(seed).all()) {
                Decoded decoded = decode(senderOf(frame), encode(frame));
                assertThat(decoded.bad()).as("%s", frame).isNull();
                assertSame(decoded.frames(), frame);
            }
        }
    }

    @Test
    void subscribedKeepsItsOrderAndWhetherItLasts() {
        for (int flags = 0; flags < 4; flags++) {
            Frame frame = new Subscribed(1, 2, 3, 4, 5, (flags & 1) != 0, QueueBounds.NONE, (flags & 2) != 0);
            assertSame(decode(Sender.SERVER, encode(frame)).frames(), frame);
        }
    }

    @Test
    void copiesStayValidWhenTheBufferIsUsedAgain() {
        ByteBuf stream = encodeAll(framesOf(Sender.CLIENT, 42));
        ByteBuf pooled = Unpooled.buffer();
        List<Frame> got = new ArrayList<>();
        FrameDecoder decoder = new FrameDecoder(Sender.CLIENT, MAX_BYTES);
        for (ByteBuf rest = stream.duplicate(); rest.isReadable(); ) {
            pooled.clear().writeBytes(rest, Math.min(1_000, rest.readableBytes()));
            assertThat(decoder.decodeCopies(pooled, got::add)).isNull();
            pooled.setZero(0, pooled.capacity());
        }
        assertThat(encodeAll(got)).isEqualTo(stream);
    }

    @Test
    void yieldsTheSameFramesForEverySplitPoint() {
        for (Sender sender : List.of(Sender.CLIENT, Sender.SERVER)) {
            List<Frame> frames = framesOf(sender, 42);
            ByteBuf stream = Unpooled.buffer();
            frames.forEach(frame -> FrameEncoder.encode(frame, stream));
            for (int split = 0; split <= stream.readableBytes(); split++) {
                List<Frame> got = new ArrayList<>();
                FrameDecoder decoder = new FrameDecoder(sender, MAX_BYTES);
                assertThat(decoder.decode(Unpooled.copiedBuffer(stream.slice(0, split)), got::add))
                        .isNull();
                ByteBuf rest = Unpooled.copiedBuffer(stream.slice(split, stream.readableBytes() - split));
                assertThat(decoder.decode(rest, got::add)).isNull();
                assertThat(got).as("split at %s", split).hasSameSizeAs(frames);
                assertThat(encodeAll(got)).isEqualTo(stream);
                assertThat(decoder.pendingBytes()).isZero();
            }
        }
    }

    @Test
    void yieldsTheSameFramesByteByByte() {
        List<Frame> frames = framesOf(Sender.SERVER, 7);
        ByteBuf stream = Unpooled.buffer();
        frames.forEach(frame -> FrameEncoder.encode(frame, stream));
        FrameDecoder decoder = new FrameDecoder(Sender.SERVER, MAX_BYTES);
        List<Frame> got = new ArrayList<>();
        for (int i = 0; i < stream.writerIndex(); i++) {
            assertThat(decoder.decode(stream.copy(i, 1), got::add)).isNull();
        }
        assertThat(encodeAll(got)).isEqualTo(stream);
    }

    @Test
    void messagesOfAWholeFrameAreViewsOfWhatWasFed() {
        ByteBuf bytes = encode(new SampleFrames(3).of(FrameType.PUBLISH));
        Publish publish = (Publish) decode(Sender.CLIENT, bytes).frames().get(0);
        assertThat(publish.messages().array()).isSameAs(bytes.array());
    }

    @Test
    void skipsFieldsThatANewerPeerAddedAtTheEnd() {
        // A newer peer writes its fields behind all of ours, so it leaves none of them out.
        List<Frame> frames = new ArrayList<>(new SampleFrames(11).all());
        frames.removeIf(frame -> frame instanceof Receive
                || frame instanceof Unsubscribe
                || frame instanceof Subscribed
                || frame instanceof Nack
                || frame instanceof SettleReceipts
                || frame instanceof ResumeConsumer);
        frames.addAll(SampleFrames.withOptions());
        frames.add(new Nack(1, Nack.Outcome.DISCARD, 0, Ranges.of(2, 3), "no stock"));
        frames.add(new SettleReceipts(1, SettleReceipts.Action.DISCARD, 0, List.of(new byte[32]), "no stock"));
        frames.add(new Subscribed(1, 2, 3, 4, 5, true, new QueueBounds(6, 7, 8), true));
        frames.add(new ResumeConsumer(1, 2, 3, 4, 5, "g/q", 6, List.of(new PartitionTags(7, 8, 9, 10))));
        for (Frame frame : frames) {
            ByteBuf bytes = encode(frame);
            bytes.writeBytes(new byte[] {1, 2, 3}).setInt(0, bytes.getInt(0) + 3);
            assertSame(decode(senderOf(frame), bytes).frames(), frame);
        }
    }

    @Test
    void skipsUnknownSkippableFramesAndRefusesOtherUnknownOnes() {
        ByteBuf stream = Unpooled.buffer().writeInt(3).writeByte(0xF0).writeShort(9);
        FrameEncoder.encode(new Heartbeat(), stream);
        assertThat(decode(Sender.CLIENT, stream).frames()).containsExactly(new Heartbeat());

        Decoded refused = decode(
                Sender.CLIENT, Unpooled.buffer().writeInt(3).writeByte(0x70).writeShort(9));
        assertThat(refused.bad()).isEqualTo(new BadFrame("unknown frame type 112", 4));
    }

    @Test
    void refusesFramesOfTheOtherSide() {
        Decoded decoded = decode(Sender.CLIENT, encode(new Closed()));
        assertThat(decoded.bad()).isEqualTo(new BadFrame("a client must not send CLOSED", 4));
    }

    @Test
    void saysWhichFieldOfWhichFrameIsCutAndWhere() {
        ByteBuf bytes = Unpooled.buffer();
        FrameEncoder.encode(new Heartbeat(), bytes);
        bytes.writeInt(4).writeByte(FrameType.UNSUBSCRIBE.number()).writeMedium(0);
        assertThat(decode(Sender.CLIENT, bytes).bad())
                .isEqualTo(new BadFrame("UNSUBSCRIBE: handle needs 4 bytes, but only 3 are left in the frame", 5 + 5));
    }

    @Test
    void refusesLengthsOutOfBoundsBeforeAnythingIsAllocated() {
        for (int length : new int[] {0, -1, Integer.MIN_VALUE, MAX_BYTES + 1, Integer.MAX_VALUE}) {
            Decoded decoded = decode(Sender.CLIENT, Unpooled.buffer().writeInt(length));
            assertThat(decoded.bad()).isNotNull();
            assertThat(decoded.bad().message()).contains("allowed are 1 to " + MAX_BYTES);
        }
    }

    @Test
    void holdsLittleOfALargeFrameThatDoesNotArrive() {
        FrameDecoder decoder = new FrameDecoder(Sender.CLIENT, 1 << 30);
        assertThat(decoder.decode(Unpooled.buffer().writeInt(1 << 30).writeByte(3), frame -> {}))
                .isNull();
        assertThat(decoder.pendingBytes()).isEqualTo(5);
    }

    @Test
    void allocatesALargeFrameOnceWhereThereIsMemoryForAllOfIt() {
        FrameDecoder decoder = new FrameDecoder(Sender.CLIENT, 1 << 30);
        decoder.decode(Unpooled.buffer().writeInt(1_000_000).writeByte(3).writeZero(50_000), frame -> {});
        assertThat(decoder.roomBytes()).isLessThan(200_000);
        decoder.expectWhole();
        decoder.decode(Unpooled.buffer().writeZero(100_000), frame -> {});
        assertThat(decoder.roomBytes()).isEqualTo(1_000_004);
    }

    @Test
    void tellsAClientOfAnotherProtocolApart() {
        ByteBuf http = Unpooled.copiedBuffer("GET / HTTP/1.1\r\n\r\n", StandardCharsets.US_ASCII);
        assertThat(decode(Sender.CLIENT, http).bad()).isNotNull();
    }

    @Test
    void sendsTheHeadApartFromTheMessages() {
        Publish publish = (Publish) new SampleFrames(5).of(FrameType.PUBLISH);
        ByteBuf head = Unpooled.buffer();
        FrameEncoder.encodeHead(publish, head);
        ByteBuf both = Unpooled.wrappedBuffer(head, Unpooled.wrappedBuffer(publish.messages()));
        assertThat(both).isEqualTo(encode(publish));
    }

    @Test
    void refusesRangesOutOfOrder() {
        ByteBuf ack = Unpooled.buffer()
                .writeInt(1 + 4 + 2 + 32)
                .writeByte(FrameType.ACK.number())
                .writeInt(1);
        ack.writeShort(2).writeLong(5).writeLong(9).writeLong(9).writeLong(12);
        BadFrame bad = decode(Sender.CLIENT, ack).bad();
        assertThat(bad).isNotNull();
        assertThat(bad.message()).isEqualTo("ACK: ranges must be ascending and disjoint, got 9..12");
    }

    @Test
    void cutsLongTextsForPeopleInsteadOfFailing() {
        Failure failure = new Failure(0, ErrorCode.INTERNAL, "x".repeat(100_000));
        Failure read = (Failure) decode(Sender.SERVER, encode(failure)).frames().get(0);
        assertThat(read.message()).hasSize(BodyWriter.MAX_TEXT_CHARS);
    }

    static Sender senderOf(Frame frame) {
        Sender sender = frame.type().sender();
        return sender == Sender.BOTH ? Sender.CLIENT : sender;
    }

    static List<Frame> framesOf(Sender sender, long seed) {
        return new SampleFrames(seed)
                .all().stream()
                        .filter(frame ->
                                frame.type().sender() == sender || frame.type().sender() == Sender.BOTH)
                        .toList();
    }

    static ByteBuf encode(Frame frame) {
        ByteBuf out = Unpooled.buffer();
        FrameEncoder.encode(frame, out);
        return out;
    }

    private static ByteBuf encodeAll(List<Frame> frames) {
        ByteBuf out = Unpooled.buffer();
        frames.forEach(frame -> FrameEncoder.encode(frame, out));
        return out;
    }

    static Decoded decode(Sender sender, ByteBuf bytes) {
        List<Frame> frames = new ArrayList<>();
        BadFrame bad = new FrameDecoder(sender, MAX_BYTES).decode(bytes, frames::add);
        return new Decoded(frames, bad);
    }

    record Decoded(List<Frame> frames, @Nullable BadFrame bad) {}

    @Test
    void decoderKeepsNothingOfAFrameThatItHandedOut() throws Exception {
        FrameDecoder decoder = new FrameDecoder(FrameType.Sender.CLIENT, 1_000);
        WeakReference<ByteBuf> read = decodeOne(decoder);
        Eventually.holds("the collection of the buffer", () -> {
            System.gc();
            return read.refersTo(null);
        });
        assertThat(decoder.pendingBytes()).isZero();
    }

    private static WeakReference<ByteBuf> decodeOne(FrameDecoder decoder) {
        ByteBuf bytes = Unpooled.buffer();
        FrameEncoder.encode(new Heartbeat(), bytes);
        assertThat(decoder.decode(bytes, frame -> {})).isNull();
        return new WeakReference<>(bytes);
    }
}
