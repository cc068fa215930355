package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Endpoint;
import io.sluice.gateway.spi.GatewayProtocol;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Pulsar's binary protocol, and a part of its admin API at the gateway's HTTP port. Safe for any thread. */
public final class PulsarProtocol implements GatewayProtocol {
    static final String NAME = "pulsar";

    private final List<Endpoint> endpoints;
    private final PulsarNode node;

    /**
     * Without ports, the protocol is off, and so is its admin API.
     *
     * @param nowMs the cluster's time
     */
    public PulsarProtocol(List<Endpoint> ports, Directory directory, QueueAdmin admin, LongSupplier nowMs) {
        this(ports, directory, admin, nowMs, schemaChecker());
    }

    PulsarProtocol(
            List<Endpoint> ports, Directory directory, QueueAdmin admin, LongSupplier nowMs, Executor schemaChecker) {
        Endpoint http = new Endpoint.Http(AdminCall::isFor, AdminCall.MAX_BODY_BYTES);
        this.endpoints = ports.isEmpty()
                ? List.of()
                : Stream.concat(ports.stream(), Stream.of(http)).toList();
        this.node = new PulsarNode(directory, admin, nowMs, new ConcurrentHashMap<>(), schemaChecker);
    }

    /** Its one thread ends when it is idle. {@link SchemaChecks} limits its queue. */
    private static Executor schemaChecker() {
        return new ThreadPoolExecutor(
                /* corePoolSize= */ 0,
                /* maximumPoolSize= */ 1,
                /* keepAliveTime= */ 1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("sluice-schema-checks").daemon().factory());
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    @Override
    public LoopProtocol open(LoopServices services) {
        return new PulsarLoop(node, services);
    }
}
