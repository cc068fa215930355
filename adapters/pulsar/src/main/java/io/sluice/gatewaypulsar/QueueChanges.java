package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gateway.spi.session.QueueChangeScheduler;
import io.sluice.gateway.spi.session.QueueCreation;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates and changes queues for one client. Each change waits in the loop's {@link PulsarLoop#control scheduler},
 * which retries it after throttling or an election. <em>Confined to:</em> the client's event loop.
 */
final class QueueChanges {
    /** Clients wait 30 s for a response. */
    private static final int WAIT_MS = 20_000;

    private final PulsarLoop loop;
    private final AdapterSession session;
    private final QueueAdmin admin;

    QueueChanges(PulsarLoop loop, AdapterSession session) {
        this.loop = loop;
        this.session = session;
        this.admin = loop.node.admin();
    }

    private Future<Verdict> run(String name, Supplier<Future<Verdict>> attempt) {
        return loop.control.run(session, name, WAIT_MS, attempt);
    }

    /** Creates a queue, and its group if necessary. The verdict is {@code ALREADY_EXISTS} if the queue existed. */
    Future<Verdict> create(QueueAddress queue, QueueAdmin.Settings settings) {
        QueueCreation creation = new QueueCreation(loop.node.directory(), admin, session.caller(), queue, settings);
        return run(queue.toString(), creation::attempt);
    }

    Future<Verdict> createGroup(String group) {
        return run(group, () -> admin.createGroup(session.caller(), group, GroupForm.STREAM));
    }

    /** Runs any change of a queue. */
    Future<Verdict> run(QueueAddress queue, Supplier<Future<Verdict>> attempt) {
        return run(queue.toString(), attempt);
    }

    /** Applies the settings that follow from the queue's definition. If that changes first, they are derived again. */
    Future<Verdict> change(QueueAddress queue, Function<QueueView, QueueAdmin.Settings> settings) {
        long tenantId = session.caller().key().tenantId();
        return run(queue, () -> {
            QueueView before = loop.node.directory().queue(tenantId, queue);
            if (before == null) {
                return Future.succeededFuture(
                        new Verdict.Refused(ErrorCode.NOT_FOUND, "", "there is no queue " + queue, 0));
            }
            return admin.changeIf(session.caller(), queue, before.version(), settings.apply(before))
                    .map(verdict -> {
                        QueueView now = loop.node.directory().queue(tenantId, queue);
                        boolean wasOvertaken = verdict instanceof Verdict.Refused refused
                                && refused.code() == ErrorCode.ALREADY_EXISTS
                                && now != null
                                && now.version() != before.version();
                        return wasOvertaken ? QueueChangeScheduler.NOT_READY : verdict;
                    });
        });
    }

    Future<Verdict> delete(QueueAddress queue) {
        return run(queue, () -> admin.softDelete(session.caller(), queue));
    }

    Future<Verdict> setPartitions(QueueAddress queue, long count) {
        QueueAdmin.Settings settings = new QueueAdmin.Settings(Map.of(QueueOption.PARTITIONS.label(), count), Map.of());
        return run(queue.toString(), () -> admin.change(session.caller(), queue, settings));
    }
}
