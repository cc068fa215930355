package io.sluice.tenantmanager.rest.rabbit;

import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.protocol.TextMap;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Sluice queue as RabbitMQ's management API shows it. Exactly one of {@code defined} and {@code local} is set.
 *
 * @param name the name that the AMQP client gave the queue, which may differ from Sluice's own
 * @param defined the queue's definition in the control state
 * @param local the shard's description of a temporary queue, which has no definition
 */
record RabbitQueue(
        GroupRecord group, String name, @Nullable QueueRecord defined, LocalsPage.@Nullable TemporaryQueueRow local) {
    /** The arguments that are always strings, even if their text looks like a number or a boolean. */
    private static final Set<String> NAMES = Set.of("x-dead-letter-exchange", "x-dead-letter-routing-key");

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");

    static RabbitQueue of(GroupRecord group, QueueRecord queue) {
        String alias = queue.options().get(QueueOption.ALIAS);
        return new RabbitQueue(group, alias.isEmpty() ? queue.name() : alias, queue, null);
    }

    static RabbitQueue of(GroupRecord group, LocalsPage.TemporaryQueueRow row) {
        return new RabbitQueue(group, row.alias().isEmpty() ? row.name() : row.alias(), null, row);
    }

    List<QueuePart> parts(TenantRecord tenant) {
        return defined != null
                ? tenant.parts(group.name(), defined.name())
                : QueuePath.ofTemporary(tenant, group, Objects.requireNonNull(local))
                        .parts();
    }

    long id() {
        return defined != null
                ? defined.id()
                : LocalQueueIds.of(group.id(), Objects.requireNonNull(local).name());
    }

    JsonObject view(String vhost, QueueReports.Report report, @Nullable PolicySpec policy) {
        JsonObject view = JsonObject.of("name", name, "vhost", vhost, "state", report.stopped() ? "down" : "running");
        if (defined != null) {
            addDeclaration(view, defined, policy);
        } else if (local != null) {
            view.put("type", "classic")
                    .put("durable", local.ownerId() == 0)
                    .put("auto_delete", local.autoDelete())
                    .put("exclusive", local.ownerId() != 0)
                    .put("arguments", local.idleMs() == 0 ? Map.of() : Map.of("x-expires", local.idleMs()));
        }
        if (policy != null) {
            view.put("policy", policy.name());
        }
        QueueStats stats = report.details().stats();
        return view.put("effective_policy_definition", policy == null ? Map.of() : policy.definitionJson())
                .put("consumers", stats.consumers())
                .put("messages", stats.ready() + stats.unacked())
                .put("messages_ready", stats.ready())
                .put("messages_unacknowledged", stats.unacked())
                .put(
                        "message_stats",
                        new JsonObject()
                                .put("publish", stats.accepted())
                                .put("publish_details", rate(report.in()))
                                .put("deliver_get_details", rate(report.out())));
    }

    private static void addDeclaration(JsonObject view, QueueRecord queue, @Nullable PolicySpec policy) {
        Map<String, String> note = noteOf(queue);
        PolicyTarget target = PolicyTarget.of(queue.options());
        String type = target == PolicyTarget.STREAM
                ? "stream"
                : note.getOrDefault(RabbitArguments.QUEUE_TYPE, target == PolicyTarget.QUORUM ? "quorum" : "classic");
        JsonObject arguments = JsonObject.of(RabbitArguments.QUEUE_TYPE, type);
        note.forEach((name, text) -> {
            if (name.startsWith("x-")) {
                arguments.put(name, NAMES.contains(name) ? text : typed(text));
            }
        });
        view.put("type", type)
                .put("durable", !"false".equals(note.get("durable")))
                .put("auto_delete", false)
                .put("exclusive", false)
                .put("arguments", arguments);
        if (type.equals("quorum")) {
            QueueOptions options = policy == null ? queue.options() : policy.over(queue.options());
            long deliveries = options.get(QueueOption.MAX_DELIVERIES);
            // RabbitMQ's limit counts the deliveries after the first.
            view.put("delivery_limit", deliveries < RabbitArguments.NO_DELIVERY_LIMIT ? deliveries - 1 : "unlimited");
        }
    }

    /** Returns the arguments with which an AMQP client declared the queue. They are stored in one of its labels. */
    private static Map<String, String> noteOf(QueueRecord queue) {
        try {
            return TextMap.parse(queue.labels().getOrDefault(RabbitArguments.LABEL, ""))
                    .entries();
        } catch (IllegalArgumentException overwritten) {
            // The admin API can set a label to any text.
            return Map.of();
        }
    }

    private static Object typed(String text) {
        if (text.equals("true") || text.equals("false")) {
            return Boolean.valueOf(text);
        }
        return NUMBER.matcher(text).matches() ? Long.valueOf(text) : text;
    }

    private static Map<String, Double> rate(double perSecond) {
        return Map.of("rate", Math.round(perSecond * 10) / 10.0);
    }
}
