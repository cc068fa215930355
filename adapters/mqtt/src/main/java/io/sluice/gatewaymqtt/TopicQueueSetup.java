package io.sluice.gatewaymqtt;

import io.sluice.gateway.spi.session.QueueCreation;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.TopicRules;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;

/**
 * Creates a tenant's queue for MQTT topics at the first login of an API key that may manage it. <em>Confined to:</em>
 * one event loop.
 */
final class TopicQueueSetup {
    private static final QueueAddress QUEUE = TopicRules.QUEUE;
    private static final QueueAdmin.Settings SETTINGS =
            new QueueAdmin.Settings(Map.of("form", "topic", "keySyntax", "mqtt"), Map.of());

    private final Directory directory;
    private final QueueAdmin admin;
    /** The creations that are under way, by tenant id. Clients that log in meanwhile wait for the same creation. */
    private final Map<Long, Future<Verdict>> pending = new HashMap<>();

    TopicQueueSetup(Directory directory, QueueAdmin admin) {
        this.directory = directory;
        this.admin = admin;
    }

    /** Creates the queue if it is missing. Refuses the login if the queue is not an MQTT topic. */
    Future<Verdict> ensure(QueueAdmin.Caller caller) {
        long tenantId = caller.key().tenantId();
        QueueView queue = directory.queue(tenantId, QUEUE);
        if (queue != null) {
            return queue.options().get(QueueOption.KEY_SYNTAX) == KeySyntax.MQTT
                    ? Future.succeededFuture(Verdict.ADMITTED)
                    : forbid("queue " + QUEUE + " does not have keySyntax mqtt: delete it");
        }
        Future<Verdict> known = pending.get(tenantId);
        if (known != null) {
            return known;
        }
        TenantView tenant = directory.tenant(tenantId);
        boolean hasGroup = tenant != null && tenant.group(QUEUE.group()) != null;
        if (!caller.key().permissions().mayManage(QUEUE.group(), hasGroup ? QUEUE.queue() : "*")) {
            return forbid("queue " + QUEUE + " does not exist: log in once with a key that has manage:mqtt/*");
        }
        Future<Verdict> created = new QueueCreation(directory, admin, caller, QUEUE, SETTINGS)
                .create(GroupForm.TOPIC)
                .otherwise(new Verdict.Refused(
                        ErrorCode.UNAVAILABLE, "", "queue " + QUEUE + " could not be created: try again", 0));
        pending.put(tenantId, created);
        return created.onComplete(done -> pending.remove(tenantId));
    }

    private static Future<Verdict> forbid(String why) {
        return Future.succeededFuture(new Verdict.Refused(ErrorCode.FORBIDDEN, "", why, 0));
    }
}
