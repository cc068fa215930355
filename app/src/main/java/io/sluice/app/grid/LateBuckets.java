package io.sluice.app.grid;

import com.hazelcast.core.HazelcastInstance;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.spi.ClusterBuckets;
import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The cluster's token buckets, for use before this node has joined Hazelcast. Until the join, every call on a bucket
 * fails, and the node counts no Hazelcast members. Afterwards, calls go to {@link GridBuckets}. Safe for any thread.
 */
public final class LateBuckets implements ClusterBuckets {
    private final NodeCount nodes;
    private final CompletableFuture<ClusterBuckets> joined = new CompletableFuture<>();

    public LateBuckets(Future<HazelcastInstance> grid, NodeCount nodes, LongSupplier clusterMs) {
        this.nodes = nodes;
        grid.onSuccess(member -> joined.complete(new GridBuckets(member, nodes, clusterMs)));
    }

    @Override
    public ClusterBucket open(String key, Limits.Rate rate) {
        ClusterBuckets grid = joined.getNow(null);
        return grid == null ? new PendingBucket(key, rate) : grid.open(key, rate);
    }

    @Override
    public int gridNodes() {
        ClusterBuckets grid = joined.getNow(null);
        return grid == null ? 0 : grid.gridNodes();
    }

    @Override
    public int liveNodes() {
        ClusterBuckets grid = joined.getNow(null);
        return grid == null ? Math.max(1, nodes.heard()) : grid.liveNodes();
    }

    @Override
    public int allNodes() {
        return Math.max(1, nodes.all());
    }

    @Override
    public void answers(boolean whether) {
        nodes.tell(whether);
    }

    private final class PendingBucket implements ClusterBucket {
        private final String key;
        private volatile Limits.Rate rate;

        PendingBucket(String key, Limits.Rate rate) {
            this.key = key;
            this.rate = rate;
        }

        private <T> CompletionStage<T> with(Function<ClusterBucket, CompletionStage<T>> call) {
            ClusterBuckets grid = joined.getNow(null);
            if (grid == null) {
                return CompletableFuture.failedFuture(new IllegalStateException("Hazelcast is not joined yet"));
            }
            return call.apply(grid.open(key, rate));
        }

        @Override
        public CompletionStage<Balance> settle(long debt, long ahead) {
            return with(opened -> opened.settle(debt, ahead));
        }

        @Override
        public CompletionStage<Void> giveBack(long tokens) {
            return with(opened -> opened.giveBack(tokens));
        }

        @Override
        public CompletionStage<Void> configure(Limits.Rate changed) {
            rate = changed;
            return with(opened -> opened.configure(changed));
        }
    }
}
