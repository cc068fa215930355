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
 * Manages the verticles of a shard's queue groups. A verticle is deployed with its group's first effect after this node
 * becomes the leader. It is undeployed when the node stops leading, or when the group is removed.
 *
 * <p>Events for the senders of groups that do not exist pass through the shard's own verticle, which has the group id 0
 * and is always deployed.
 *
 * <p><em>Confined to:</em> the thread that uses the shard's machine.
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

    /**
     * Creates the registry.
     *
     * @param tenantOf returns the tenant id of a group that the machine has now, and otherwise 0
     */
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
                        "queue group {}: cannot undeploy its verticle. This is a bug: report it with this log",
                        deployed.verticle().groupId(),
                        failure));
    }
}
