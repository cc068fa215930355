package io.sluice.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class WebSocketWireTest {
    private int flushes;

    private final class Flushes extends ChannelOutboundHandlerAdapter {
        @Override
        public void flush(ChannelHandlerContext context) {
            flushes++;
            context.flush();
        }
    }

    @Test
    void flushesOfOneTurnBecomeOne() {
        EmbeddedChannel channel = new EmbeddedChannel();
        WebSocketWire.gatherWrites(channel.pipeline());
        channel.pipeline().addFirst(new Flushes());
        channel.eventLoop().execute(() -> {
            for (int i = 0; i < 100; i++) {
                channel.pipeline().flush();
            }
        });
        channel.runPendingTasks();
        assertThat(flushes).isEqualTo(1);
    }

    @Test
    void whatIsGatheredCanBeSentEarlier() {
        EmbeddedChannel channel = new EmbeddedChannel();
        Runnable now = WebSocketWire.gatherWrites(channel.pipeline());
        channel.pipeline().addFirst(new Flushes());
        var flushesInTheTurn = channel.eventLoop().submit(() -> {
            now.run();
            return flushes;
        });
        channel.runPendingTasks();
        assertThat(flushesInTheTurn.getNow()).isPositive();
    }
}
