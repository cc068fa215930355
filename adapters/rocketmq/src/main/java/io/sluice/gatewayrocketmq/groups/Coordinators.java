package io.sluice.gatewayrocketmq.groups;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewayrocketmq.spi.RocketCluster;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings a call to the node and the event loop that coordinate its consumer group, and back. Safe for any thread. */
public final class Coordinators {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinators.class);

    private final Directory directory;
    private final QueueAdmin admin;
    private final RocketCluster cluster;

    /** If a loop is added late and a group changes its loop, the new claim fences the old one. */
    private final List<GroupLoop> loops = new CopyOnWriteArrayList<>();

    public Coordinators(Directory directory, QueueAdmin admin, RocketCluster cluster) {
        this.directory = directory;
        this.admin = admin;
        this.cluster = cluster;
    }

    /** Adds an event loop, which from now on coordinates its share of the groups. */
    public synchronized void addLoop(LoopServices services) {
        loops.add(new GroupLoop(services, directory, admin, cluster));
        if (loops.size() == 1) {
            cluster.serve(this::serveRelayed);
        }
    }

    private Future<Buffer> serveRelayed(Buffer request) {
        return serve(GroupCall.of(new JsonObject(request))).map(JsonObject::toBuffer);
    }

    /** Makes one attempt. Completes in a later task of the caller's loop, within the timeout, and never fails. */
    Future<JsonObject> call(LoopServices from, GroupCall call, int timeoutMs) {
        Promise<JsonObject> response = Promise.promise();
        JsonObject silence = GroupCall.error("the consumer group's coordinator does not respond", false);
        from.timers().after(timeoutMs, () -> response.tryComplete(silence));
        route(call, timeoutMs).otherwise(silence).onSuccess(result -> from.execute(() -> response.tryComplete(result)));
        return response.future();
    }

    private Future<JsonObject> route(GroupCall call, int timeoutMs) {
        TenantView tenant = directory.tenant(call.tenantId());
        GroupView home = tenant == null ? null : tenant.groups().get(call.home());
        if (home == null) {
            return Future.succeededFuture(
                    GroupCall.error("the API key's queue group " + call.home() + " does not exist", false));
        }
        String node = cluster.coordinator(home.shard());
        return node.equals(cluster.self())
                ? serve(call)
                : cluster.ask(node, call.toJson().toBuffer(), timeoutMs).map(JsonObject::new);
    }

    private Future<JsonObject> serve(GroupCall call) {
        GroupLoop loop =
                loops.get(Math.floorMod(Objects.hash(call.tenantId(), call.home(), call.group()), loops.size()));
        Promise<JsonObject> response = Promise.promise();
        loop.services.execute(() -> Future.succeededFuture()
                .compose(begun -> loop.serve(call))
                .onFailure(bug -> LOG.error(
                        "a call {} of a consumer group could not be served. This is a bug: report it with"
                                + " this log",
                        call.kind(),
                        bug))
                .onComplete(response));
        return response.future();
    }
}
