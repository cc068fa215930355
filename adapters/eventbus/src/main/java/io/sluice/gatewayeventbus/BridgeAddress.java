package io.sluice.gatewayeventbus;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import org.jspecify.annotations.Nullable;

/** Finds the queue of an address. Stateless. */
final class BridgeAddress {
    private BridgeAddress() {}

    /** @throws BridgeFailure if no queue can have that address */
    static QueueAddress queueOf(String address) {
        String full = address.contains("/") ? address : EventBusProtocol.NAME + "/" + address;
        String problem = QueueAddress.problem(full);
        if (problem != null) {
            throw BridgeFailure.noHandlers(address, "an address is QUEUE or GROUP/QUEUE, and " + problem);
        }
        return QueueAddress.of(full);
    }

    /** A queue that the directory lacks is taken for a work queue. The core knows whether it exists. */
    static QueueOptions optionsOf(QueueAddress queue, @Nullable TenantView tenant) {
        QueueView view = viewOf(queue, tenant);
        return view == null ? QueueOptions.DEFAULT : view.options();
    }

    /** True also for a queue that the directory lacks: it may be there when the message is sent on. */
    static boolean mayBeTopic(QueueAddress queue, @Nullable TenantView tenant) {
        QueueView view = viewOf(queue, tenant);
        return view == null || view.options().get(QueueOption.FORM) == GroupForm.TOPIC;
    }

    private static @Nullable QueueView viewOf(QueueAddress queue, @Nullable TenantView tenant) {
        return tenant == null ? null : tenant.queuesOf(queue.group()).get(queue.queue());
    }
}
