package io.sluice.tenantmanager.rest.request;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RedriveState;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.ValuesInForce;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.CompressionChoice;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts tenants, groups, queues, API keys and other records to the JSON of the admin API. Internal ids and log
 * indexes are left out.
 */
public final class Views {
    private static final double HUNDREDTHS = 100;

    /**
     * Options of later format versions are shown only if they are set. A script may send the response back as a
     * request, and a cluster in the middle of an upgrade would refuse an option that it has not enabled yet.
     */
    private static final int ALWAYS_SHOWN_VERSION = 2;

    /**
     * The statistic by which a shard reports, as 0 or 1, whether a queue was created before the cluster enabled format
     * version 4. Such a queue has other defaults for some options, which the field {@code inForce} shows. Shards report
     * it once format version 5 is enabled.
     */
    private static final String MADE_BEFORE_FORMAT_4 = "madeBeforeFormat4";

    private Views() {}

    public static JsonObject tenant(ControlState state, TenantRecord tenant) {
        JsonObject view = withCompression(LimitRuleBodies.addTo(summary(tenant), tenant), tenant.limits());
        if (state.effectiveLimits(tenant).compresses()) {
            view.put("effectiveCompression", CompressionChoice.label(true));
        }
        return (state.offboarding().isProtected(tenant) ? view.put("protected", true) : view)
                .put("limits", limits(tenant.limits()))
                .put("effectiveLimits", limits(state.effectiveLimits(tenant)))
                .put("groups", array(tenant.homeGroups().values(), Views::group))
                .put("keys", array(tenant.keyTable().withoutDevices(), Views::key));
    }

    public static JsonObject summary(TenantRecord tenant) {
        JsonObject view = new JsonObject()
                .put("tenant", tenant.name())
                .put("account", Long.toString(tenant.account()))
                .put("displayName", tenant.displayName())
                .put("plan", tenant.plan())
                .put("weight", tenant.weight())
                .put("suspended", tenant.suspended())
                .put("created", time(tenant.createdMs()))
                .put("changed", time(tenant.changedMs()))
                .put("groupCount", tenant.homeGroups().size())
                .put("queueCount", tenant.queueCount());
        return withOwnership(view, tenant);
    }

    /**
     * Adds the owner and the contact only if they are set. A script may send the response back as a request, and a
     * cluster in the middle of an upgrade may not accept these fields yet.
     */
    public static JsonObject withOwnership(JsonObject view, TenantRecord tenant) {
        if (!tenant.owner().isEmpty()) {
            view.put("owner", tenant.owner());
        }
        return tenant.contact().isEmpty() ? view : view.put("contact", tenant.contact());
    }

    /** Adds the setting only if it is set, for the same reason as {@link #withOwnership}. */
    public static JsonObject withCompression(JsonObject view, LimitSettings settings) {
        return settings.compression() == null
                ? view
                : view.put(CompressionChoice.FIELD, CompressionChoice.label(settings.compresses()));
    }

    public static JsonObject limits(LimitSettings limits) {
        JsonObject json = new JsonObject();
        limits.amounts().forEach((name, amount) -> json.put(name.label(), amount(name, amount)));
        if (limits.rejectOverRate() != null) {
            json.put("overRate", limits.rejectOverRate() ? "reject" : "pace");
        }
        return json;
    }

    public static Object amount(LimitName name, Amount amount) {
        if (amount.unlimited()) {
            return "unlimited";
        }
        return name.isRate()
                ? new JsonObject().put("rate", amount.value()).put("burst", amount.burst())
                : (Object) amount.value();
    }

    public static JsonObject group(GroupRecord group) {
        return new JsonObject()
                .put("name", group.name())
                .put("form", group.form().label())
                .put("storage", GroupStorage.of(group.shard()).label())
                .put("shard", ShardNumbers.home(group.shard()))
                .put("status", group.ready() ? "ready" : "pending")
                .put("queues", array(group.queues().values(), Views::queue));
    }

    public static JsonObject queue(QueueRecord queue) {
        JsonObject view = new JsonObject().put("name", queue.name()).put("status", queue.ready() ? "ready" : "pending");
        for (QueueOption<?> option : QueueOption.ALL) {
            if (QueueOptions.since(Set.of(option.label())) <= ALWAYS_SHOWN_VERSION) {
                view.put(option.label(), queue.options().json(option));
            }
        }
        queue.options().toMap().forEach(view::put);
        if (queue.mergesInto() != null) {
            view.put("mergesInto", queue.mergesInto());
        }
        return queue.labels().isEmpty()
                ? view
                : view.put("labels", new JsonObject(new LinkedHashMap<>(queue.labels())));
    }

    public static JsonObject queue(QueueRecord queue, Report stats) {
        return figures(queue(queue), queue, stats);
    }

    /**
     * Adds the effective values of the options as {@code inForce}. The options themselves stay as they were set, so
     * that a script can send them back.
     */
    public static JsonObject withInForce(JsonObject view, QueueOptions options, @Nullable Report report) {
        Long old = report == null ? null : report.details().figures().get(MADE_BEFORE_FORMAT_4);
        if (old == null) {
            return view;
        }
        ValuesInForce values = new ValuesInForce(options, old == 0);
        return view.put(
                "inForce",
                new JsonObject()
                        .put(QueueOption.REFUSAL.label(), values.refusal())
                        .put(QueueOption.MAX_BYTES_OF.label(), values.maxBytesOf())
                        .put(QueueOption.SUSPECT_RULE.label(), values.suspectRule()));
    }

    static JsonObject figures(JsonObject view, QueueRecord queue, Report report) {
        String cause = GrowingBacklogs.cause(queue, report);
        return figures(cause == null ? view : view.put("growing", cause), queue.form(), report);
    }

    static JsonObject figures(JsonObject queue, GroupForm form, Report report) {
        QueueDetails details = report.details();
        QueueStats stats = details.stats();
        // For these queue types, the shard's own statistics supply the waiting messages and their age.
        boolean retains = form == GroupForm.STREAM || form == GroupForm.STATE;
        queue.put("in", stats.accepted())
                .put("out", stats.left())
                .put("depth", stats.ready() + (form == GroupForm.STREAM ? 0 : stats.delayed()))
                .put(QueueDetails.WAITING, retains ? 0 : stats.ready() + stats.delayed())
                .put(QueueDetails.OLDEST_WAITING_MS, retains ? 0 : stats.oldestAgeMs())
                .put("ready", stats.ready())
                .put("delayed", stats.delayed())
                .put("unacked", stats.unacked())
                .put("consumers", stats.consumers())
                .put("bytes", stats.bytes())
                .put("oldestAgeMs", stats.oldestAgeMs())
                .put("failing", stats.failing())
                .put("blockedKeys", stats.blockedKeys())
                .put("deadLettered", stats.counters().deadLettered())
                .put("dropped", dropped(stats.counters()))
                .put("inPerSecond", rounded(report.in()))
                .put("outPerSecond", rounded(report.out()))
                .put("stopped", report.stopped());
        details.figures().forEach(queue::put);
        ExcessRetention held = ExcessRetention.in(details);
        if (held.messages() > 0) {
            queue.fieldNames().removeIf(ExcessRetention::namesSubscription);
            queue.put(ExcessRetention.SUBSCRIPTION, held.subscription());
        }
        List.of(MADE_BEFORE_FORMAT_4, QueueDetails.STUCK, QueueDetails.UNATTENDED, QueueDetails.ONLY_DELAYS)
                .forEach(queue::remove);
        if (!details.lanes().isEmpty()) {
            queue.put("lanes", array(details.lanes(), Views::lane));
        }
        RedriveStatus redrive = details.redrive();
        return redrive == null ? queue : queue.put("redrive", redrive(redrive));
    }

    private static JsonObject dropped(QueueCounters counters) {
        JsonObject byReason = new JsonObject(new TreeMap<>());
        for (DropReason reason : DropReason.values()) {
            if (reason != DropReason.DELETED) {
                byReason.put(reason.label(), counters.dropped(reason));
            }
        }
        return byReason;
    }

    private static JsonObject lane(QueueDetails.Lane lane) {
        return new JsonObject()
                .put("position", lane.position())
                .put("oldestAgeMs", lane.oldestAgeMs())
                .put("ready", lane.ready())
                .put("unacked", lane.unacked());
    }

    private static JsonObject redrive(RedriveStatus redrive) {
        return new JsonObject()
                .put("to", redrive.to().isEmpty() ? null : redrive.to())
                .put("messagesPerSecond", redrive.perSecond() == 0 ? null : redrive.perSecond())
                .put("started", time(redrive.startedMs()))
                .put("moved", redrive.moved())
                .put("messages", redrive.wanted())
                .put("running", redrive.running())
                .put("stopped", redrive.state() == RedriveState.STOPPED);
    }

    public static double rounded(double value) {
        return Math.round(value * HUNDREDTHS) / HUNDREDTHS;
    }

    public static JsonObject key(Key key) {
        JsonObject json = new JsonObject()
                .put("name", key.name())
                .put("permissions", new JsonArray(key.permissions()))
                .put("created", time(key.createdMs()));
        Key.Signing signing = key.signing();
        if (signing != null) {
            json.put(
                    "signing",
                    new JsonObject().put("accessKeyId", signing.accessKeyId()).put("group", signing.group()));
        }
        Key.Expiry expiry = key.expiry();
        if (expiry != null) {
            json.put("expires", time(key.expiresMs())).put("reason", expiry.reason());
        }
        if (!key.secret().madeBy().isEmpty()) {
            json.put("madeBy", key.secret().madeBy());
        }
        if (key.secret().createdMs() != key.createdMs()) {
            json.put("rotated", time(key.secret().createdMs()));
        }
        return key.old() == null
                ? json
                : json.put("oldSecretEnds", time(key.old().endsMs()));
    }

    public static JsonObject plan(Plan plan) {
        return withCompression(
                new JsonObject().put("plan", plan.name()).put("limits", limits(plan.limits())), plan.limits());
    }

    public static JsonObject task(ShardTask task) {
        return new JsonObject()
                .put("tenant", task.tenant())
                .put("what", task.describe())
                .put("shard", ShardNumbers.home(task.shard()))
                .put("since", time(task.sinceMs()));
    }

    public static JsonObject audit(AuditRecord record) {
        return new JsonObject()
                .put("sequence", record.sequence())
                .put("time", time(record.timeMs()))
                .put("who", record.who())
                .put("from", record.from())
                .put("action", record.action())
                .put("target", record.target())
                .put("what", record.what())
                .put("result", record.result());
    }

    public static JsonArray changes(List<Change> changes) {
        return array(changes, change -> {
            JsonObject json = new JsonObject().put("op", change.op()).put("what", change.what());
            if (change.op().equals("update")) {
                return json.put("from", change.from()).put("to", change.to());
            }
            return change.to().isEmpty() ? json : json.put("to", change.to());
        });
    }

    public static <T> JsonArray array(Collection<T> items, Function<T, JsonObject> view) {
        JsonArray array = new JsonArray();
        items.forEach(item -> array.add(view.apply(item)));
        return array;
    }

    /**
     * Removes all shard numbers from a response to a tenant, because the choice of shard reveals something about the
     * other tenants.
     */
    static void hidePlacement(JsonObject json) {
        // A message may have a header of that name, which is text.
        if (json.getValue("shard") instanceof Number) {
            json.remove("shard");
        }
        json.forEach(field -> hidePlacementIn(field.getValue()));
    }

    private static void hidePlacementIn(Object value) {
        if (value instanceof JsonObject object) {
            hidePlacement(object);
        } else if (value instanceof JsonArray array) {
            array.forEach(Views::hidePlacementIn);
        }
    }

    public static String time(long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }
}
