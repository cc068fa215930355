package io.sluice.tenantmanager.rest.queues;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.PolicySpec;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.PutQueue;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Pages;
import io.sluice.tenantmanager.rest.request.PartitionViews;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.RequestReader;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Handles the requests that list, read, create and change queue groups and queues, move a group, and purge a queue. */
public final class GroupHandlers {
    private static final long SHARD_TIMEOUT_MS = 5_000;

    private final ControlState state;
    private final ChangeResponder changes;
    private final DataShards shards;
    private final KeyMaterial material = new KeyMaterial();

    public GroupHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
        this.state = state;
        this.changes = changes;
        this.shards = shards;
    }

    public void list(Request request) {
        TenantRecord tenant = request.tenant(state);
        request.answer(200, Pages.byName(request, "groups", tenant.homeGroups(), Views::group));
    }

    public void get(Request request) {
        GroupRecord group = request.group(request.tenant(state));
        request.answer(200, Views.group(group));
    }

    public void put(Request request) {
        putGroup(request, false);
    }

    public void patch(Request request) {
        putGroup(request, true);
    }

    private void putGroup(Request request, boolean mustExist) {
        String name = request.path("group");
        ControlCommand.PutGroup command = new ControlCommand.PutGroup(
                request.path("tenant"),
                new RequestReader(material)
                        .group(name, request.body(), "", state.cluster().version()),
                mustExist,
                shards.count());
        changes.run(request, command, done -> groupNow(done, name), done -> keptStorage(done, command.group()));
    }

    /**
     * Returns an error if the group does not have the requested storage (disk or memory) after the change, or else
     * null.
     */
    private @Nullable Problem keptStorage(Done done, ControlCommand.GroupSpec wanted) {
        GroupRecord group = current(done, wanted.name());
        if (group == null || wanted.storage() == null || wanted.storage() == GroupStorage.of(group.shard())) {
            return null;
        }
        return Problem.unavailable(
                "the group keeps storage '" + GroupStorage.of(group.shard()).label()
                        + "': its messages do not fit, or a leader changed (the audit log says which);"
                        + " consume messages and retry");
    }

    public void move(Request request) {
        String name = Partitions.stored(request.path("group"));
        int shard = request.body().getInteger("shard");
        changes.run(
                request,
                new ControlCommand.MoveGroup(request.path("tenant"), name, shard, shards.count()),
                done -> groupNow(done, name),
                done -> stayed(done, name, shard));
    }

    /** Returns an error if the group is not in the requested shard after its move, or else null. */
    private @Nullable Problem stayed(Done done, String name, int shard) {
        GroupRecord group = current(done, name);
        if (group == null || ShardNumbers.home(group.shard()) == shard) {
            return null;
        }
        return Problem.unavailable("the group stays in shard " + ShardNumbers.home(group.shard())
                + ": the move was called off, and GET /v1/audit shows why");
    }

    public void listQueues(Request request) {
        GroupRecord group = request.group(request.tenant(state));
        request.answer(200, Pages.byName(request, "queues", group.queues(), Views::queue));
    }

    public void getQueue(Request request) {
        QueuePath at = QueuePath.find(state, request);
        if (!at.queue().ready()) {
            request.answer(200, Views.queue(at.queue()));
            return;
        }
        List<QueuePart> parts = at.parts();
        QueueRecord queue = at.queue();
        if (parts.size() > 1) {
            // If partition 0 does not respond, the view is incomplete, and its shard is not queried for the policy.
            new PartitionStats(shards)
                    .available(parts)
                    .onSuccess(found -> PolicyViews.find(
                                    state,
                                    shards,
                                    at.group(),
                                    found.containsKey(queue.id()) ? List.of(queue.id()) : List.of())
                            .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .onSuccess(policies -> request.answer(
                                    200,
                                    () -> PolicyViews.withPolicy(
                                            queue,
                                            policies.get(queue.id()),
                                            merged -> PartitionViews.queue(parts, found, merged))))
                            .onFailure(failure -> request.shardFailed(at.group(), failure)));
            return;
        }
        Future<Map<Long, PolicySpec>> policies = PolicyViews.find(state, shards, at.group(), List.of(queue.id()));
        shards.stats(at.group().shard(), at.group().id(), queue.id())
                .compose(stats -> policies.map(found -> PolicyViews.queue(queue, stats, found.get(queue.id()))))
                .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .onSuccess(view -> request.answer(200, view))
                .onFailure(failure -> request.shardFailed(at.group(), failure));
    }

    public void putQueue(Request request) {
        putQueue(request, PutQueue.Mode.PUT);
    }

    public void patchQueue(Request request) {
        putQueue(request, PutQueue.Mode.PATCH);
    }

    private void putQueue(Request request, PutQueue.Mode mode) {
        String group = request.path("group");
        String name = request.path("queue");
        ControlCommand command = new PutQueue(
                request.path("tenant"), group, new RequestReader(material).queue(name, request.body()), mode);
        changes.run(request, command, done -> queueNow(done, group, name));
    }

    public void purge(Request request) {
        String group = request.path("group");
        String name = request.path("queue");
        changes.run(
                request,
                changes.inShards().purge(new ControlCommand.PurgeQueue(request.path("tenant"), group, name), false),
                new JsonObject().put("queue", group + "/" + name).put("purged", true));
    }

    private JsonObject groupNow(Done done, String name) {
        GroupRecord group = current(done, name);
        return group == null ? new JsonObject() : Views.group(group);
    }

    private JsonObject queueNow(Done done, String group, String name) {
        GroupRecord current = current(done, group);
        QueueRecord queue = current == null ? null : current.queues().get(name);
        return queue == null ? new JsonObject() : Views.queue(queue);
    }

    /**
     * Returns the group from the current control state. The copy in {@code done} is older: it is from before the data
     * shard confirmed the change.
     */
    private @Nullable GroupRecord current(Done done, String name) {
        TenantRecord decided = done.tenant();
        TenantRecord tenant = decided == null ? null : state.tenant(decided.name());
        return tenant == null ? null : tenant.groups().get(name);
    }
}
