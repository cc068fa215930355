package io.sluice.gateway.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.bootstrap.ServerBootstrapConfig;
import io.netty.channel.Channel;
import java.util.function.Consumer;

/**
 * Registers a client's unregistered channel with one of its listener's event loops, as Netty does for an accepted
 * channel. Vert.x then sets the connection up there.
 */
record Handover(ServerBootstrap listener) implements Consumer<Channel> {
    @Override
    public void accept(Channel client) {
        if (client.isOpen()) {
            ServerBootstrapConfig config = listener.config();
            client.config().setOptions(config.childOptions());
            client.pipeline().addLast(config.childHandler());
            try {
                config.childGroup().register(client).addListener(registered -> {
                    if (!registered.isSuccess()) {
                        client.unsafe().closeForcibly();
                    }
                });
            } catch (IllegalStateException listenerIsClosed) {
                client.unsafe().closeForcibly();
            }
        }
    }
}
