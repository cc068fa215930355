package io.sluice.queuegroups.shard;

import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.shard.dispatch.BodyReaders;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;

/**
 * Threads that the shards of a node share. HTTP requests of tenants can keep Vert.x's own workers busy, so nothing that
 * a leader needs runs there.
 *
 * @param bodies read messages from disk
 * @param leaders look at machines for their leaders
 * @param questions look at machines for tenants and the operator, a few at a time: the next entry waits for each look
 */
record ShardThreads(BodyReaders bodies, WorkerExecutor leaders, WorkerExecutor questions) implements AutoCloseable {
    private static final int LEADER_THREADS = 4;
    private static final int QUESTION_THREADS = 2;

    static ShardThreads start(Vertx vertx, int bodyReaders, Contention contention) {
        return new ShardThreads(
                new BodyReaders(bodyReaders, new HeavyTenants(contention)),
                vertx.createSharedWorkerExecutor("sluice-shard-leaders", LEADER_THREADS),
                vertx.createSharedWorkerExecutor("sluice-shard-questions", QUESTION_THREADS));
    }

    @Override
    public void close() {
        bodies.close();
        leaders.close();
        questions.close();
    }
}
