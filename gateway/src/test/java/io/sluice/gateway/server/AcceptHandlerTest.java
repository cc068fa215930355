package io.sluice.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalChannel;
import io.sluice.gateway.link.SocketLimits;
import io.sluice.gateway.testkit.TestSettings;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class AcceptHandlerTest {
    private final SocketLimits limits = new SocketLimits(32, 20, amount -> {});

    private LocalChannel accept(boolean gone) {
        // It never runs, so nothing closes the client meanwhile.
        DefaultEventLoop newClients = new DefaultEventLoop((Executor) never -> {});
        LocalChannel client = new LocalChannel();
        EmbeddedChannel listener = new EmbeddedChannel(new AcceptHandler(
                limits, TestSettings.plain(), newClients, ChannelInboundHandlerAdapter::new, channel -> gone));
        listener.writeInbound(client);
        return client;
    }

    @Test
    void clientThatIsGoneBeforeItIsAcceptedTakesNoPlaceAndNoTurn() {
        assertThat(accept(true).isRegistered()).isFalse();
        assertThat(limits.openCount()).isZero();
        assertThat(accept(false).isOpen()).isTrue();
        assertThat(limits.openCount()).isOne();
    }
}
