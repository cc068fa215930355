package io.sluice.app.grid;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.internal.networking.ChannelInitializer;
import io.sluice.app.grid.tls.GridTls;
import io.sluice.app.tls.ClusterTls;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops this node's member of the grid, and gives it to Vert.x's cluster manager. That manager could start a
 * member itself, but not one with a {@link GridContext}. Safe for any thread.
 */
final class GridMember {
    /** The cluster manager refuses a member without this attribute. */
    private static final String VERTX_NODE_ID = "__vertx.nodeId";

    private final Config settings;
    private final @Nullable ClusterTls tls;
    private final GridGreeting greeting;
    private volatile @Nullable GridTls secured;

    /** @param tls null without {@code cluster.tls} */
    GridMember(Config settings, @Nullable ClusterTls tls, GridGreeting greeting) {
        this.settings = settings;
        this.tls = tls;
        this.greeting = greeting;
        settings.getMemberAttributeConfig()
                .setAttribute(VERTX_NODE_ID, UUID.randomUUID().toString());
    }

    Future<HazelcastClusterManager> join(Vertx vertx) {
        // The join blocks for seconds. On the caller's context, the blocking steps of the start would wait behind it.
        return VertxRuntime.newEventLoopContext(vertx)
                .executeBlocking(this::start)
                .onFailure(failure -> closeTls())
                .compose(member -> {
                    HazelcastClusterManager manager = new HazelcastClusterManager(member);
                    // The grid holds no registrations, so it has no news of any.
                    manager.registrationListener(new RegistrationListener() {});
                    manager.init(vertx);
                    Promise<Void> joined = Promise.promise();
                    manager.join(joined);
                    return joined.future()
                            .onFailure(failure -> stop(vertx, member))
                            .map(manager);
                });
    }

    private HazelcastInstance start() {
        UnaryOperator<ChannelInitializer> handlers = UnaryOperator.identity();
        if (tls != null) {
            GridTls started = new GridTls(tls);
            secured = started;
            started.start();
            handlers = started::secure;
        }
        return HazelcastInstanceFactory.newHazelcastInstance(settings, null, new GridContext(greeting, handlers));
    }

    Future<Void> leave(Vertx vertx, HazelcastClusterManager manager) {
        Promise<Void> left = Promise.promise();
        manager.leave(left);
        return left.future().eventually(() -> stop(vertx, manager.getHazelcastInstance()));
    }

    private Future<?> stop(Vertx vertx, HazelcastInstance member) {
        return vertx.executeBlocking(Executors.callable(() -> {
            try {
                member.shutdown();
            } catch (RejectedExecutionException alreadyStopping) {
                member.getLifecycleService().terminate();
            } finally {
                closeTls();
            }
        }));
    }

    private void closeTls() {
        GridTls started = secured;
        if (started != null) {
            started.close();
        }
    }
}
