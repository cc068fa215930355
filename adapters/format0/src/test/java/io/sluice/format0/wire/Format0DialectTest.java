package io.sluice.format0.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.api.dialect.Dialect;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.BadFrame;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameDecoder;
import io.sluice.protocol.frame.FrameType.Sender;
import io.sluice.protocol.frame.GoAway;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Subscribe;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The frames in hexadecimal were written by the release with format 0. */
final class Format0DialectTest {
    private static final String PUBLISH =
            "0000002603000000010000000000000000020001000171000000010000000b0000000700f59dd9c26869";
    private static final String SUBSCRIBE = "00000012050000000100000002000000030003672f71";
    private static final String DELIVER =
            "0000002c46000000010000000000000002000000010000000300000000000000040000000b0000000700f59dd9c26869";
    private static final ByteBuffer HI = MessageWriter.toBuffer(Message.of("hi"));

    private final List<Frame> toClient = new ArrayList<>();
    private final List<Frame> fromClient = new ArrayList<>();
    private final Dialect dialect =
            Format0Dialect.at(0, tcp -> List.of("old:1")).dialects().apply(toClient::add);

    @Test
    void readsTheFramesThatHaveChanged() {
        assertThat(read(PUBLISH + SUBSCRIBE, 100)).isNull();

        assertThat(fromClient)
                .containsExactly(
                        new Publish(1, 0, 2, List.of(new Publish.Section("q", 1, HI.remaining())), HI),
                        new Subscribe(1, 2, 3, "g/q"));
    }

    @Test
    void writesADeliveryWithoutTheNewFields() {
        assertThat(ByteBufUtil.hexDump(write(new Deliver(1, 2, 1, 3, 4, 5, null, HI))))
                .isEqualTo(DELIVER);
    }

    @Test
    void refusesFramesThatAreCutOff() {
        for (String whole : List.of(PUBLISH, SUBSCRIBE)) {
            for (int length = 1; length < whole.length() / 2 - 4; length++) {
                assertThat(read("%08x".formatted(length) + whole.substring(8, 8 + 2 * length), 100))
                        .isNotNull();
            }
        }
        assertThat(fromClient).isEmpty();
    }

    @Test
    void refusesAFrameThatGrowsBeyondTheBound() {
        assertThat(read(PUBLISH, PUBLISH.length() / 2 - 4).message()).contains("frame length");
        assertThat(fromClient).isEmpty();
    }

    @Test
    void tellsTheClientOnlyCodesAndAddressesThatItCanUse() {
        assertThat(written(new Reject(1, 2, 3, ErrorCode.UNKNOWN_PRODUCER, "new", 0)))
                .isEqualTo(new Reject(1, 2, 3, ErrorCode.OUT_OF_SEQUENCE, "new", 0));
        assertThat(written(new GoAway(ErrorCode.UNAVAILABLE, "stop", List.of("new:1"))))
                .isEqualTo(new GoAway(ErrorCode.UNAVAILABLE, "stop", List.of("old:1")));
    }

    @Test
    void givesMoreCreditAsSoonAsAPublishShowsWhatItCost() {
        assertThat(written(new ProducerOpened(7, 1, 0, 7_400, false)))
                .isEqualTo(new ProducerOpened(7, 1, 0, 900, false));

        read(PUBLISH, 100);

        // 11 bytes were sent, and cost 76. The rest pays for 890 bytes of empty messages.
        assertThat(toClient).map(this::written).containsExactly(new PublishCredit(1, 901));
    }

    @Test
    void aClientWithinItsLimitIsWithinTheGatewaysAndCanUseItUp() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            ByteCredit credit = new ByteCredit();
            long granted = 1L + random.nextInt(20_000);
            credit.granted(granted);
            long sentBytes = 0;
            long cost = 0;
            while (sentBytes < credit.limitBytes()) {
                int size = 9 + random.nextInt(1 + round);
                int fitting = (int) ((credit.limitBytes() - sentBytes) / size);
                // If none fits, the client sends one alone, and only that may exceed the credit.
                int count = Math.max(1, fitting);
                assertThat(cost).isLessThan(granted);
                sentBytes += (long) count * size;
                cost += PublishCredit.cost(count * (size + 1L), count);
                assertThat(fitting == 0 || cost <= granted).isTrue();
                credit.sent(count * size, count);
            }
            assertThat(cost).isGreaterThanOrEqualTo(granted);
        }
    }

    private BadFrame read(String hex, int maxFrameBytes) {
        return new FrameDecoder(Sender.CLIENT, maxFrameBytes, dialect::read)
                .decode(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex)), fromClient::add);
    }

    private ByteBuf write(Frame frame) {
        ByteBuf out = Unpooled.buffer();
        dialect.write(frame, out);
        return out;
    }

    private Frame written(Frame frame) {
        List<Frame> frames = new ArrayList<>();
        assertThat(new FrameDecoder(Sender.SERVER, 100).decode(write(frame), frames::add))
                .isNull();
        return frames.get(0);
    }
}
