package io.sluice.queuegroups.shard.dispatch;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verticles of a shard's queue groups: deployed with a group's first effect since the shard leads here, undeployed
 * when it no longer does or the group is gone.
 *
 * <p>What is told to senders of groups that do not exist (any more) goes through the shard's own verticle, under group
 * id 0, which is always there.
 *
 * <p><em>Confined to:</em> the user of the shard's machine.
 */
public final class GroupVerticles {
    private static final Logger LOG = LoggerFactory.getLogger(GroupVerticles.class);
    private static final long SHARD_ITSELF = 0;

    private final Vertx vertx;
    private final Maker maker;
    private final LongUnaryOperator tenantOf;
    private final Long2ObjectOpenHashMap<Deployed> running = new Long2ObjectOpenHashMap<>();
    /** Belongs to no verticle: what is deployed from a verticle's context ends with that verticle. */
    private final Context context;

    private final Deployed shardItself;
    private QueueGroupVerticle last;

    /** Makes a group's verticle, not deployed yet. */
    public interface Maker {
        QueueGroupVerticle make(long groupId, long tenantId);
    }

    private record Deployed(QueueGroupVerticle verticle, Future<String> id) {}

    /** @param tenantOf answers the tenant of a group that the machine has now, else 0 */
    public GroupVerticles(Context context, Maker maker, LongUnaryOperator tenantOf) {
        this.vertx = context.owner();
        this.context = context;
        this.maker = maker;
        this.tenantOf = tenantOf;
        this.shardItself = deploy(maker.make(SHARD_ITSELF, 0));
        this.last = shardItself.verticle();
    }

    /** The verticle that performs the group's effects. */
    QueueGroupVerticle of(long groupId) {
        if (last.groupId() != groupId) {
            last = find(groupId);
        }
        return last;
    }

    /** The group no longer exists. */
    public void gone(long groupId) {
        Deployed deployed = running.remove(groupId);
        if (deployed != null) {
            last = shardItself.verticle();
            deployed.verticle().finish();
            undeploy(deployed);
        }
    }

    /** The shard no longer leads here. */
    public void undeployGroups() {
        running.values().forEach(this::undeploy);
        running.clear();
        last = shardItself.verticle();
    }

    /** Nothing is applied any more. */
    public void undeployAll() {
        undeployGroups();
        undeploy(shardItself);
    }

    private QueueGroupVerticle find(long groupId) {
        Deployed deployed = running.get(groupId);
        long tenantId = deployed == null ? tenantOf.applyAsLong(groupId) : 0;
        if (tenantId != 0) {
            deployed = deploy(maker.make(groupId, tenantId));
            running.put(groupId, deployed);
        }
        return deployed == null ? shardItself.verticle() : deployed.verticle();
    }

    private Deployed deploy(QueueGroupVerticle verticle) {
        Promise<String> id = Promise.promise();
        context.runOnContext(now -> vertx.deployVerticle(verticle).onComplete(id));
        id.future()
                .onFailure(failure ->
                        LOG.error("queue group {}: cannot deploy its verticle", verticle.groupId(), failure));
        return new Deployed(verticle, id.future());
    }

    private void undeploy(Deployed deployed) {
        deployed.id()
                .compose(vertx::undeploy)
                .onFailure(failure -> LOG.warn(
                        "queue group {}: cannot undeploy its verticle",
                        deployed.verticle().groupId(),
                        failure));
    }
}
