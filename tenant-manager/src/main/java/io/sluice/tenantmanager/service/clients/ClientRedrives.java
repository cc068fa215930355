package io.sluice.tenantmanager.service.clients;

import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueAdmin.LastRedrive;
import io.sluice.tenantmanager.api.QueueAdmin.Redrive;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.change.Redrives;
import io.sluice.tenantmanager.service.change.Redrives.Order;
import io.sluice.tenantmanager.service.change.Redrives.Source;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Starts, stops and reports redrives for clients of other brokers' protocols, such as the message move tasks of SQS. A
 * <em>redrive</em> moves dead letters back to the queue that they came from, or to another queue.
 */
final class ClientRedrives {
    private final ControlState state;
    private final ChangeRequests changes;
    private final Redrives redrives;

    ClientRedrives(ControlState state, ChangeRequests changes, Redrives redrives) {
        this.state = state;
        this.changes = changes;
        this.redrives = redrives;
    }

    /** Starts a redrive. Completes with the refusal, or with null on success. */
    Future<@Nullable Refused> begin(Requester requester, QueueAddress from, String to, int perSecond) {
        Order order = new Order(to.isEmpty() ? null : to, Long.MAX_VALUE, perSecond, List.of(), Selector.ALL);
        return change(requester, from, source -> redrives.start(source, order));
    }

    /** Stops a redrive. Completes with the refusal, or with null on success. */
    Future<@Nullable Refused> stop(Requester requester, QueueAddress from) {
        return change(requester, from, redrives::stop);
    }

    private Future<@Nullable Refused> change(
            Requester requester, QueueAddress from, Function<Source, ChangeOrder> order) {
        Source source = find(requester, from);
        return source == null
                ? Future.succeededFuture(unknown(from))
                : changes.perform(order.apply(source), requester, PerformOptions.UNREPORTED)
                        .<@Nullable Refused>map(
                                outcome -> outcome.result() instanceof Refused refused ? refused : null);
    }

    Future<LastRedrive> last(Requester requester, QueueAddress from) {
        Source source = find(requester, from);
        Refused refused = source == null ? unknown(from) : requester.refusalToManage(from.group(), from.queue());
        return source == null || refused != null
                ? Future.succeededFuture(new LastRedrive(ClientQueues.verdict(refused), null))
                : redrives.progress(source)
                        .map(progress -> new LastRedrive(Verdict.ADMITTED, view(progress)))
                        .otherwise(failure -> new LastRedrive(
                                ClientQueues.verdict(requester.shardUnavailable(source.group(), failure)), null));
    }

    private static @Nullable Redrive view(@Nullable RedriveStatus progress) {
        return progress == null
                ? null
                : new Redrive(
                        progress.to(),
                        progress.perSecond(),
                        progress.startedMs(),
                        progress.moved(),
                        progress.wanted(),
                        progress.state());
    }

    private static Refused unknown(QueueAddress queue) {
        return new Refused(Reason.NOT_FOUND, "", "there is no queue " + queue);
    }

    private @Nullable Source find(Requester requester, QueueAddress address) {
        Principal key = requester.key();
        TenantRecord tenant = key == null ? null : state.tenant(key.tenant());
        List<QueuePart> parts = tenant == null ? List.of() : tenant.parts(address.group(), address.queue());
        return tenant == null || parts.isEmpty() ? null : new Source(tenant, parts);
    }
}
