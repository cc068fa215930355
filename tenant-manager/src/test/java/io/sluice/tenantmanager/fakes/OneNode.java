package io.sluice.tenantmanager.fakes;

import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.Context;
import java.util.List;

/** A cluster of one node. */
public final class OneNode implements ClusterView {
    private final long aheadMs;
    private volatile boolean askedOnEventLoop;
    private volatile boolean timeKnown;

    /** @param aheadMs what its clock is off by */
    OneNode(long aheadMs) {
        this.aheadMs = aheadMs;
    }

    /** The cluster's time is known from now on. */
    void beginTime() {
        timeKnown = true;
    }

    @Override
    public long nowMs() {
        return timeKnown ? System.currentTimeMillis() + aheadMs : 0;
    }

    @Override
    public Long clockOffsetMs(String node) {
        return -7L;
    }

    /** Whether an answer about a tenant, which names the node, was ever built on an event loop. */
    public boolean askedOnEventLoop() {
        return askedOnEventLoop;
    }

    @Override
    public List<Node> nodes() {
        askedOnEventLoop |= Context.isOnEventLoopThread();
        return List.of(new Node(
                "n1", "127.0.0.1:7610", "http://127.0.0.1:7611", "ws://127.0.0.1:7611/ws", true, 1 << 30, false));
    }

    @Override
    public List<Shard> shards() {
        return List.of(new Shard("shard-0", "n1", List.of(new Replica("n1", "voter", 7, 0)), 1024));
    }
}
