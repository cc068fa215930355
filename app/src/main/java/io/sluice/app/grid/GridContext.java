package io.sluice.app.grid;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.internal.server.tcp.TcpServerConnection;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Puts our joiner, our greeting and TLS into a member of the grid. Safe for any thread. */
final class GridContext extends DefaultNodeContext {
    private final GridGreeting greeting;
    private final UnaryOperator<ChannelInitializer> secured;

    /** @param secured adds TLS to Hazelcast's handlers, or nothing */
    GridContext(GridGreeting greeting, UnaryOperator<ChannelInitializer> secured) {
        this.greeting = greeting;
        this.secured = secured;
    }

    @Override
    public Joiner createJoiner(Node node) {
        return new GridJoiner(node);
    }

    @Override
    public NodeExtension createNodeExtension(Node node) {
        return new Extension(node);
    }

    private final class Extension extends DefaultNodeExtension {
        Extension(Node node) {
            super(node);
        }

        @Override
        public Function<EndpointQualifier, ChannelInitializer> createChannelInitializerFn(ServerContext server) {
            Function<EndpointQualifier, ChannelInitializer> own = super.createChannelInitializerFn(server);
            return qualifier -> channel -> {
                ProtocolWait.begin(channel);
                secured.apply(own.apply(qualifier)).initChannel(channel);
                channel.addCloseListener(this::closed);
            };
        }

        /** A member that joins waits for each address that it can connect to. It must not wait for a refused peer. */
        private void closed(Channel channel) {
            if (channel.isClientMode()
                    && channel.attributeMap().get(Address.class) instanceof Address dialled
                    && channel.attributeMap().get(ServerConnection.class) instanceof ServerConnection connection
                    && connection.getRemoteUuid() == null
                    && !node.getClusterService().isJoined()) {
                node.getJoiner().blacklist(dialled, false);
            }
        }

        @Override
        @SuppressWarnings("rawtypes")
        public InboundHandler[] createInboundHandlers(
                EndpointQualifier qualifier, ServerConnection connection, ServerContext server) {
            boolean dialled = ((TcpServerConnection) connection).getChannel().isClientMode();
            return new InboundHandler[] {
                greeting.decoder(connection, dialled, node.getNodeEngine().getPacketDispatcher())
            };
        }

        @Override
        @SuppressWarnings("rawtypes")
        public OutboundHandler[] createOutboundHandlers(
                EndpointQualifier qualifier, ServerConnection connection, ServerContext server) {
            ProtocolWait.end(((TcpServerConnection) connection).getChannel());
            return new OutboundHandler[] {greeting.encoder()};
        }
    }
}
