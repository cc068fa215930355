package io.sluice.gateway.session.node;

import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.api.FailedLogins;
import io.sluice.gateway.api.NodeEndpoints;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.trace.MessageTracer;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.RoutingGuard;

/**
 * The services that all event loops of the node's gateway share. Each of them is safe for any thread.
 *
 * @param node the node's id, which clients receive at their login
 * @param endpoints the addresses of the nodes, which clients receive too
 */
public record NodeServices(
        String node,
        GatewaySettings settings,
        Directory directory,
        Admission admission,
        RoutingGuard routing,
        ClusterKeys keys,
        ShardRouter router,
        FailedLogins failedLogins,
        ResumeTokens tokens,
        GatewayMeters meters,
        NodeEndpoints endpoints,
        ClientMemory memory,
        ClientList clients,
        MessageTracer tracer) {}
