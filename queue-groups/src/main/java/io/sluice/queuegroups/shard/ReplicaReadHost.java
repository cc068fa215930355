package io.sluice.queuegroups.shard;

import io.sluice.config.HeapUse;
import io.sluice.log.api.DamagedLogException;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.read.ReadHost;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects reads by offset to a replica on this node. */
record ReplicaReadHost(Context context, ShardReplica replica, NodeParts node, ShardLeader leader) implements ReadHost {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReadHost.class);

    @Override
    public boolean leads() {
        return leader.leads() && replica.machine().term() != 0;
    }

    @Override
    public Future<Void> withMachine(Consumer<ShardMachine> task) {
        Function<ShardMachine, Boolean> look = machine -> {
            task.accept(machine);
            return true;
        };
        return node.threads()
                .reads()
                .executeBlocking(() -> replica.machine().read(look), false)
                .mapEmpty();
    }

    @Override
    public Future<Void> commit() {
        Promise<Void> applied = Promise.promise();
        leader.propose(new Pending(new TickCommand().forShard(), failure -> applied.complete(null, failure)));
        return applied.future();
    }

    @Override
    public void execute(Runnable task) {
        context.runOnContext(now -> task.run());
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        long timerId = context.owner().setTimer(delayMs, fired -> task.run());
        return () -> context.owner().cancelTimer(timerId);
    }

    @Override
    public long nowMs() {
        return node.env().clocks().steadyMs().getAsLong();
    }

    @Override
    public void charge(long tenantId, long bytes) {
        node.stats().heap().charge(tenantId, HeapUse.BUFFERS, bytes);
    }

    @Override
    public void unreadable(Throwable failure) {
        String name = ShardReplica.name(replica.shard());
        LOG.warn(
                "{}: cannot read the messages of a stream: {}. If this continues, check the disk",
                name,
                failure.toString());
        if (failure instanceof DamagedLogException damage) {
            node.env().fatal().onFatal(name, damage);
        }
    }
}
