package io.sluice.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.impl.VertxConnection;
import io.vertx.core.net.impl.VertxHandler;
import io.vertx.junit5.VertxTest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@VertxTest
final class AcceptedSocketTest {
    private final SocketLimits limits = new SocketLimits(32, 20, amount -> {});
    private final EmbeddedChannel channel = new EmbeddedChannel(new NeverRead());

    AcceptedSocketTest(Vertx vertx) {
        AcceptedSocket.open(channel, limits, channel.eventLoop(), 1_000);
        ContextInternal context = ((VertxInternal) vertx)
                .contextBuilder()
                .withEventLoop(channel.eventLoop())
                .build();
        channel.pipeline().addLast(VertxHandler.create(own -> new VertxConnection(context, own)));
    }

    /** The client takes nothing that is written. */
    private static final class NeverRead extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise taken) {}
    }

    /** Whatever its protocol: sixteen reads of one that floods would keep the others waiting. */
    @Test
    void loopTakesOneReadOfEachClientATurn() {
        assertThat(channel.config().getOption(ChannelOption.MAX_MESSAGES_PER_READ))
                .isEqualTo(1);
    }

    @Test
    void readsCanBeBoundedAfterTheFirstOne() {
        var reads = channel.unsafe().recvBufAllocHandle();
        assertThat(reads.guess()).isGreaterThan(100);
        ReadSizes.bound(channel, () -> 100);
        assertThat(reads.allocate(UnpooledByteBufAllocator.DEFAULT).capacity()).isEqualTo(100);
    }

    /** Vert.x closes a channel when the client has read what was written, which may be never. */
    @Test
    void socketWhoseClientReadsNothingIsClosedAllTheSame() {
        channel.writeOutbound(Unpooled.copyLong(1));
        VertxSockets.abort(channel);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(limits.openCount()).isZero();
    }

    /** Where more sockets come than can be read, it may not have been read yet. */
    @Test
    void socketIsReadOnceMoreBeforeItMakesRoomForOthers() {
        EmbeddedChannel honest = new EmbeddedChannel();
        honest.freezeTime();
        AcceptedSocket.open(honest, limits, honest.eventLoop(), 1_000);
        for (int i = 0; i < 20; i++) {
            AcceptedSocket.open(new EmbeddedChannel(), limits, honest.eventLoop(), 1_000);
        }
        honest.runPendingTasks();
        assertThat(honest.isOpen()).isTrue();
        AcceptedSocket.of(honest).awaitsSetup(7);
        honest.advanceTimeBy(10, TimeUnit.MILLISECONDS);
        honest.runPendingTasks();
        assertThat(honest.isOpen()).isTrue();
    }
}
