package io.sluice.app.grid;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.OutboundHandler;

/**
 * Suspends the output of a connection that this node has dialled, until the peer has named its protocol.
 *
 * <p>Hazelcast leaves its packets queued until then, but polls the queue without a pause. The kernel accepts
 * connections for a frozen node, so Hazelcast's only output thread would take a whole core for as long as that node is
 * frozen. The peer's first bytes wake the pipeline. Safe for any thread.
 */
final class ProtocolWait extends OutboundHandler<Void, Void> {
    private ProtocolWait() {}

    /** Call it before any other handler is added. */
    static void begin(Channel channel) {
        if (channel.isClientMode()) {
            ProtocolWait wait = new ProtocolWait();
            channel.attributeMap().put(ProtocolWait.class, wait);
            channel.outboundPipeline().addLast(wait);
        }
    }

    /** Call it on the pipeline's thread, before the encoder of packets is added. */
    static void end(Channel channel) {
        if (channel.attributeMap().remove(ProtocolWait.class) instanceof ProtocolWait wait) {
            channel.outboundPipeline().remove(wait);
        }
    }

    @Override
    public HandlerStatus onWrite() {
        return HandlerStatus.BLOCKED;
    }
}
