package io.sluice.gateway.session.scope;

import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.read.ReadUsage;
import io.sluice.gateway.read.StreamWaits;
import io.sluice.gateway.session.node.NodeServices;
import io.sluice.gateway.shards.PullReceives;
import io.sluice.gateway.shards.ReceiptSettles;
import io.sluice.gateway.shards.ShardLink;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.protocol.MessageValidator;
import io.sluice.tenantmanager.api.Directory;

/**
 * The event loop as its sessions see it: the services that they share, without the list of connections.
 *
 * <p><em>Confined to:</em> the event loop, except for {@link #execute}.
 */
public interface SessionLoop extends LoopServices {
    NodeServices node();

    /** Returns the link over which this event loop sends commands to the shards and receives their events. */
    ShardLink shards();

    /** Returns this event loop's pull receives that wait for a shard. */
    PullReceives pulls();

    /** Returns this event loop's settlements by receipt that wait for a shard. */
    ReceiptSettles receipts();

    ReadUsage readUsage();

    StreamWaits streamWaits();

    GatewaySettings settings();

    Directory directory();

    /** Returns the validator for the message limits of the cluster's current format version. */
    MessageValidator validator();

    /** Returns whether the node is stopping and ends its remaining connections. */
    boolean isStopped();

    /** Returns whether the tenant currently counts as a heavy user of this event loop. */
    boolean isHeavy(long tenantId);
}
