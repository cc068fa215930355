package io.sluice.tenantmanager.rest.rabbit;

import io.sluice.protocol.RabbitServer;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * One request of a tenant to Sluice's imitation of RabbitMQ's management API, with the lookups that its handlers share.
 * A vhost is one of the tenant's queue groups. Operators cannot use this API, because it shows a single tenant.
 */
record ManagementCall(Request request, TenantRecord tenant, ControlState state) {

    static ManagementCall of(Request request, ControlState state) {
        Principal key = request.caller().tenant();
        TenantRecord tenant = key == null ? null : state.tenant(key.tenant());
        if (key == null || tenant == null || tenant.id() != key.tenantId()) {
            throw new Declined(
                    Problem.forbidden("RabbitMQ's management API shows one tenant, and accepts no operator's token:"
                            + " send the tenant's name and API key as user and password"));
        }
        return new ManagementCall(request, tenant, state);
    }

    /** Returns the queue group of the vhost in the path. */
    GroupRecord group() {
        String vhost = request.path("vhost");
        String name = RabbitServer.groupOf(vhost, tenant.name());
        GroupRecord group = name == null ? null : tenant.groups().get(name);
        if (group == null || !group.ready() || group.isSibling()) {
            throw Declined.notFound("there is no vhost '" + vhost + "': use %2F or TENANT%2FGROUP."
                    + " The first AMQP login creates the group of a vhost");
        }
        return group;
    }

    /** Returns the group of the vhost in the path, or all ready groups if the path has no vhost. */
    List<GroupRecord> groups() {
        return request.ctx().pathParam("vhost") != null
                ? List.of(group())
                : tenant.homeGroups().values().stream()
                        .filter(GroupRecord::ready)
                        .toList();
    }

    String vhostOf(GroupRecord group) {
        return Objects.requireNonNullElse(
                request.ctx().pathParam("vhost"), RabbitServer.vhostOf(group.name(), tenant.name()));
    }

    /** Returns the name of the queue or policy in the path. */
    String name() {
        return request.path("name");
    }

    Declined missing(String kind) {
        return Declined.notFound("there is no " + kind + " '" + name() + "' in vhost '" + request.path("vhost") + "'");
    }

    /**
     * Waits for a shard's response. A failure or timeout fails the whole request, because an autoscaler would mistake
     * missing statistics for an empty queue.
     */
    <T> Future<T> await(GroupRecord group, Future<T> answer) {
        return answer.timeout(ChangeRequests.CONFIRM_WAIT_MS, TimeUnit.MILLISECONDS)
                .recover(failure -> Future.failedFuture(
                        new Declined(Problem.of(request.requester().shardUnavailable(group, failure)))));
    }

    Future<Void> answer(Object json) {
        return request.offLoop(() -> Json.encodeToBuffer(json)).compose(bytes -> request.answer(200, bytes));
    }
}
