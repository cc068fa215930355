package io.sluice.tenantmanager.service.forecast;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.Stream;

/**
 * Forecasts what a change does to delayed messages and dead letters that an exchange has not routed yet. Their target
 * queues are unknown until then. So a message counts as at risk if its route may depend on a queue, binding or exchange
 * that the change removes. Safe for any thread.
 *
 * <p>Run these queries before those that count the queues. A message that is routed in between then counts twice, and
 * none is missed.
 */
record RouteConsequences(Surveys surveys) {
    private static final byte[] NO_CHANGE = new byte[0];

    Stream<ConsequenceQuery> about(ControlCommand command, TenantRecord tenant) {
        if (command instanceof ControlCommand.DeleteQueue delete) {
            return ofDeleting(tenant, delete.group(), delete.queue());
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return ofDeleting(tenant, delete.group(), "");
        } else if (command instanceof SoftDeleteCommand.RetireItem retire && retire.contents() != null) {
            return ofDeleting(tenant, retire.group(), retire.queue());
        } else if (command instanceof ControlCommand.DeleteTenant) {
            return tenant.homeGroups().values().stream().map(this::ofGroup);
        }
        return Stream.empty();
    }

    /**
     * Returns the query for the deletion of a queue or group. The sibling groups, which contain further partitions,
     * have no exchanges and need no query.
     *
     * @param queue empty for the whole group
     */
    private Stream<ConsequenceQuery> ofDeleting(TenantRecord tenant, String groupName, String queue) {
        return Stream.ofNullable(tenant.groups().get(groupName))
                .map(group -> queue.isEmpty() ? ofGroup(group) : ofQueue(group, queue));
    }

    private ConsequenceQuery ofGroup(GroupRecord group) {
        return new ConsequenceQuery(
                group,
                () -> surveys.count(group, QueueSurvey.Subject.LEFT_BEHIND)
                        .map(count -> loss(
                                group.name() + ": is deleted with " + plural(count, "dead letter")
                                        + " of former queues or routes",
                                count)));
    }

    /** Returns the query for the defined queue of that name, or else for the temporary one. */
    ConsequenceQuery ofQueue(GroupRecord group, String queue) {
        QueueRecord defined = group.queues().get(queue);
        long id = defined == null ? LocalQueueIds.of(group.id(), queue) : defined.id();
        return new ConsequenceQuery(group, () -> ofQueues(group, List.of(id)));
    }

    /** Counts the messages that are at risk when these queues lose their bindings. */
    Future<List<Consequence>> ofQueues(GroupRecord group, List<Long> queueIds) {
        return queueIds.isEmpty()
                ? Future.succeededFuture(List.of())
                : atRisk(group, surveys.atRisk(group, queueIds, NO_CHANGE, /* endedSessionStateId= */ 0));
    }

    ConsequenceQuery ofSessionState(GroupRecord group, long sessionStateId) {
        return new ConsequenceQuery(
                group, () -> atRisk(group, surveys.atRisk(group, List.of(), NO_CHANGE, sessionStateId)));
    }

    Stream<ConsequenceQuery> ofRouting(GroupRecord group, RoutingChange change) {
        boolean onlyAdds = change instanceof RoutingChange.DeclareExchange
                || change instanceof RoutingChange.FindExchange
                || change instanceof RoutingChange.Bind;
        return onlyAdds
                ? Stream.empty()
                : Stream.of(new ConsequenceQuery(
                        group,
                        () -> atRisk(
                                group,
                                surveys.atRisk(group, List.of(), change.toBytes(), /* endedSessionStateId= */ 0))));
    }

    private static Future<List<Consequence>> atRisk(GroupRecord group, Future<Long> counted) {
        return counted.map(count -> loss(
                group.name() + ": puts up to " + plural(count, "message") + " at risk, which wait for an exchange"
                        + " as delayed messages or dead letters, and may lose their route",
                count));
    }

    private static List<Consequence> loss(String what, long count) {
        return count == 0 ? List.of() : List.of(Consequence.loss(what, count));
    }
}
