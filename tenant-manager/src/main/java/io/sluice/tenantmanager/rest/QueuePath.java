package io.sluice.tenantmanager.rest;

import io.sluice.tenantmanager.control.ControlState;
import io.sluice.tenantmanager.control.GroupRecord;
import io.sluice.tenantmanager.control.QueueRecord;
import io.sluice.tenantmanager.control.TenantRecord;
import org.jspecify.annotations.Nullable;

/** The queue that a request's path names. */
record QueuePath(TenantRecord tenant, GroupRecord group, QueueRecord queue) {
    /** Answers the request itself, and returns null, where one of them does not exist. */
    static @Nullable QueuePath find(ControlState state, Request request) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = tenant == null ? null : group(tenant, request);
        if (tenant == null || group == null) {
            return null;
        }
        QueueRecord queue = group.queues().get(request.path("queue"));
        if (queue == null) {
            request.refuse(
                    Problem.notFound("group '" + group.name() + "' has no queue '" + request.path("queue") + "'"));
            return null;
        }
        return new QueuePath(tenant, group, queue);
    }

    static @Nullable GroupRecord group(TenantRecord tenant, Request request) {
        GroupRecord group = tenant.groups().get(request.path("group"));
        if (group == null) {
            request.refuse(
                    Problem.notFound("tenant '" + tenant.name() + "' has no group '" + request.path("group") + "'"));
        }
        return group;
    }

    /** As clients name it. */
    String address() {
        return group.name() + "/" + queue.name();
    }

    void shardFailed(Request request, Throwable failure) {
        request.refuse(Problem.of(request.requester().unanswered(group, failure)));
    }
}
