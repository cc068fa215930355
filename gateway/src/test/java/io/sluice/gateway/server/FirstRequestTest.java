package io.sluice.gateway.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.sluice.gateway.api.HttpIntake;
import io.sluice.gateway.link.AcceptedSocket;
import io.sluice.gateway.link.SocketLimits;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.OpenProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FirstRequestTest {
    private static final String FRAME = "\0\0\0\3abc";

    private final List<Channel> setUp = new ArrayList<>();
    private final ChannelHandler vertx = new ChannelInitializer<>() {
        @Override
        protected void initChannel(Channel channel) {
            setUp.add(channel);
        }

        @Override
        public boolean isSharable() {
            return true;
        }
    };
    private final FakeTenants tenants = new FakeTenants().add(1, "acme");
    private final SetupQueue members = new SetupQueue(1, 1);

    private EmbeddedChannel accepted() {
        return accepted(new SetupQueue(1, 1), 600_000);
    }

    /** @param strangers for clients without a key */
    private EmbeddedChannel accepted(SetupQueue strangers, long firstMs) {
        EmbeddedChannel client = new EmbeddedChannel(new FirstRequest(tenants, members, strangers, this::register));
        client.freezeTime();
        AcceptedSocket.open(client, new SocketLimits(32, 20, amount -> {}), client.eventLoop(), firstMs);
        return client;
    }

    /** As Netty does it for a listener. */
    private void register(Channel client) {
        client.pipeline().addLast(vertx);
        var unused = client.eventLoop().register(client);
    }

    /** Lets the checks run that are due by then. */
    private static void passTime(EmbeddedChannel channel) {
        for (int ms = 0; ms < 10; ms++) {
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
    }

    private static void send(EmbeddedChannel client, String text) {
        client.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
    }

    @ParameterizedTest
    @ValueSource(strings = {FRAME, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"})
    void clientIsSetUpWithTheLastByteOfItsFirstRequest(String request) {
        EmbeddedChannel client = accepted();
        for (int i = 0; i < request.length(); i++) {
            assertThat(setUp).as("after %s bytes", i).isEmpty();
            send(client, request.substring(i, i + 1));
        }
        assertThat(setUp).containsExactly(client);
        assertThat(client.<Object>readInbound()).isEqualTo(Unpooled.copiedBuffer(request, US_ASCII));
        send(client, "more");
        assertThat(client.<Object>readInbound()).isEqualTo(Unpooled.copiedBuffer("more", US_ASCII));
    }

    /** Vert.x and the protocols say what is wrong. */
    @ParameterizedTest
    @ValueSource(strings = {"\0\1\0\0", "\u0016\3\1", "{\"op\"", "AMQP\0"})
    void otherBytesArePassedOnAtOnce(String bytes) {
        send(accepted(), bytes);
        assertThat(setUp).hasSize(1);
    }

    @Test
    void headThatIsTooLargeIsPassedOn() {
        EmbeddedChannel client = accepted();
        send(client, "G".repeat(HttpIntake.MAX_HEAD_BYTES));
        assertThat(setUp).isEmpty();
        send(client, "G");
        assertThat(setUp).hasSize(1);
    }

    /** Netty logs what no handler takes, with a stack trace. */
    @Test
    void resetBeforeTheFirstRequestEndsTheSocketQuietly() {
        EmbeddedChannel client = accepted();
        client.pipeline().fireExceptionCaught(new IOException("Connection reset by peer"));
        client.checkException();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void clientIsNotLateWhileTheNodeIs() {
        SetupQueue queue = new SetupQueue(1, 1);
        queue.add(0, () -> {});
        EmbeddedChannel whole = accepted(queue, 0);
        EmbeddedChannel half = accepted(queue, 0);
        send(whole, FRAME);
        send(half, FRAME.substring(0, 5));
        passTime(whole);
        passTime(half);
        assertThat(half.isOpen()).isFalse();
        assertThat(whole.isOpen()).isTrue();
        assertThat(whole.<Object>readOutbound()).isNull();
        queue.finished(1, 1, 0);
        passTime(whole);
        assertThat(setUp).containsExactly(whole);
    }

    @Test
    void clientThatLeavesNoLongerWaits() {
        SetupQueue queue = new SetupQueue(1, 1);
        queue.add(0, () -> {});
        EmbeddedChannel client = accepted(queue, 600_000);
        send(client, FRAME);
        assertThat(client.config().isAutoRead()).isFalse();
        assertThat(queue.isEmpty()).isFalse();
        var unused = client.close();
        assertThat(queue.isEmpty()).isTrue();
        assertThat(setUp).isEmpty();
    }

    @Test
    void clientWithAKeyDoesNotWaitForThoseWithout() {
        SetupQueue queue = new SetupQueue(1, 1);
        queue.add(0, () -> {});
        List<EmbeddedChannel> crowd = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            crowd.add(accepted(queue, 600_000));
            crowd.get(i).writeInbound(hello("wrong"));
        }
        EmbeddedChannel member = accepted(queue, 600_000);
        member.writeInbound(hello("key-of-acme"));
        crowd.forEach(FirstRequestTest::passTime);
        passTime(member);
        assertThat(setUp).containsExactly(member);
    }

    @Test
    void inAStormWrongKeysAreDroppedAtAcceptAndOthersLoseNoByte() {
        AtomicReference<ByteBuf> arrived = new AtomicReference<>(hello("wrong"));
        AtomicLong nowNs = new AtomicLong();
        StormFilter storm = new StormFilter((client, into) -> arrived.get().nioBuffer(), tenants, nowNs::get, () -> {});
        EmbeddedChannel stranger = new EmbeddedChannel();
        for (int i = 0; i < StormFilter.CALM_PER_SECOND; i++) {
            assertThat(storm.drops(stranger)).isFalse();
        }
        assertThat(storm.drops(stranger)).isTrue();

        ByteBuf right = hello("key-of-acme");
        for (int cut : new int[] {0, 7, right.readableBytes()}) {
            EmbeddedChannel member = accepted();
            arrived.set(right.slice(0, cut));
            assertThat(storm.drops(member)).isFalse();
            member.pipeline().fireChannelActive();
            member.writeInbound(right.copy(cut, right.readableBytes() - cut));
            passTime(member);
            assertThat(member.<Object>readInbound()).isEqualTo(right);
        }

        arrived.set(hello("wrong"));
        nowNs.set(TimeUnit.SECONDS.toNanos(1));
        assertThat(storm.drops(stranger)).as("after the storm").isFalse();
    }

    /** With a second frame behind it. */
    private static ByteBuf hello(String key) {
        ByteBuf out = Unpooled.buffer();
        FrameEncoder.encode(new Connect(Connect.VERSION, Connect.VERSION, 0, 0, "acme", key, "", new byte[0]), out);
        FrameEncoder.encode(new OpenProducer(1, false, "orders", ""), out);
        return out;
    }
}
