package io.sluice.gatewaypulsar;

import static io.sluice.protocol.QueueOption.COMPACT;
import static io.sluice.protocol.QueueOption.COMPACTION_LAG_MS;
import static io.sluice.protocol.QueueOption.EVICT_ACKED;
import static io.sluice.protocol.QueueOption.KEEP_UNACKED;
import static io.sluice.protocol.QueueOption.MAX_AGE_MS;
import static io.sluice.protocol.QueueOption.MAX_BYTES;
import static io.sluice.protocol.QueueOption.MAX_MESSAGES;
import static io.sluice.protocol.QueueOption.TTL_MS;

import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.QueueAdmin.Settings;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The admin calls for the retention, TTL, deduplication and compaction of a topic. They set and read the stream's
 * options (ADR 0312). Labels keep the values that no option can give back. Methods throw {@link Declined}.
 * <em>Confined to:</em> the call's event loop.
 */
record PolicyRoutes(AdminContext context) {
    private static final String RETENTION = "pulsar.retention";
    private static final String THRESHOLD = "pulsar.compactionThreshold";
    private static final String TRIGGERED = "pulsar.compactionTriggeredMs";

    /** A busy stream, or one that a subscription holds back, always has messages that are not compacted yet. */
    private static final long RUNNING_MS = 60_000;

    /** Returns null for another route. */
    @Nullable
    Future<AdminResponse> serve(AdminRequest call) {
        return switch (call.route()) {
            case "GET retention" -> get(call, this::retentionOf);
            case "POST retention" -> setRetention(call, Retention.read(call.json()));
            case "DELETE retention" -> setRetention(call, null);
            case "GET messageTTL" -> get(call, PolicyRoutes::ttlOf);
            case "POST messageTTL" -> setTtl(call, AdminRequest.number("messageTTL", call.parameter("messageTTL"), 0));
            case "DELETE messageTTL" -> setTtl(call, 0);
            case "GET deduplicationEnabled" -> get(call, PolicyRoutes::deduplicationOf);
            case "POST deduplicationEnabled" -> setDeduplication(call, flag(call.json()));
            case "DELETE deduplicationEnabled" -> setDeduplication(call, null);
            case "GET compactionThreshold" -> get(call, stream -> numberIn(stream, THRESHOLD));
            case "POST compactionThreshold" -> setThreshold(call, AdminRequest.number("the threshold", call.json(), 0));
            case "DELETE compactionThreshold" -> setThreshold(call, null);
            case "PUT compaction" -> trigger(call);
            case "GET compaction" -> compactionStatus(call);
            default -> null;
        };
    }

    private Future<AdminResponse> get(AdminRequest call, Function<QueueView, @Nullable Object> value) {
        return context.read(() -> value.apply(context.stream(call.topic())));
    }

    private Future<AdminResponse> change(AdminRequest call, TopicName topic, Function<QueueView, Settings> settings) {
        context.topics().requireManage(topic);
        context.stream(call.topic());
        if (!FormatFeature.HELD_STREAM_OPTIONS.isIn(
                context.loop().node.directory().version())) {
            throw Declined.notAllowed("not all nodes allow the policies of a topic yet: " + FormatVersion.REMEDY);
        }
        return context.changes().change(topic.address(), settings).map(AdminResponse::of);
    }

    private static Map<String, @Nullable String> label(String name, @Nullable Object value) {
        return Collections.singletonMap(name, value == null ? null : value.toString());
    }

    private static @Nullable Long numberIn(QueueView stream, String label) {
        String text = stream.labels().getOrDefault(label, "");
        return text.matches("\\d{1,18}") ? Long.valueOf(text) : null;
    }

    /** The label counts only while the options are those that it stands for. */
    private @Nullable Retention requestedIn(QueueView stream) {
        Retention asked = Retention.parse(stream.labels().get(RETENTION));
        return asked != null && stream.options().with(optionsOf(stream, asked)).equals(stream.options()) ? asked : null;
    }

    private @Nullable JsonObject retentionOf(QueueView stream) {
        Retention asked = requestedIn(stream);
        QueueOptions options = stream.options();
        if (asked != null) {
            return asked.toJson();
        }
        return options.get(EVICT_ACKED) || options.get(COMPACT)
                ? null
                : Retention.of(options).toJson();
    }

    /** @param retention null for that of a new topic */
    private Map<String, Object> optionsOf(QueueView stream, @Nullable Retention retention) {
        if (stream.options().get(COMPACT)) {
            return compacted(retention);
        }
        Map<String, Object> options = retention == null
                ? context.topics().newRetention(stream.partitions())
                : retention.limits(context.session().maxPublishBytes());
        options.put(KEEP_UNACKED.label(), true);
        options.put(EVICT_ACKED.label(), retention == null || retention.isNone());
        return options;
    }

    /** Any limit would remove the last values of quiet keys. */
    private static Map<String, Object> compacted(@Nullable Retention retention) {
        return Map.of(
                COMPACT.label(),
                true,
                KEEP_UNACKED.label(),
                true,
                COMPACTION_LAG_MS.label(),
                retention == null ? 0L : retention.compactionLagMs(),
                MAX_MESSAGES.label(),
                0L,
                MAX_BYTES.label(),
                0L,
                MAX_AGE_MS.label(),
                0L);
    }

    private Future<AdminResponse> setRetention(AdminRequest call, @Nullable Retention retention) {
        return change(
                        call,
                        call.wholeTopic(),
                        stream -> new Settings(optionsOf(stream, retention), label(RETENTION, retention)))
                .onSuccess(response -> reportSize(call, response));
    }

    private void reportSize(AdminRequest call, AdminResponse response) {
        QueueView stream = context.topics().queue(call.topic().address());
        Retention asked = stream != null && stream.options().get(COMPACT) ? requestedIn(stream) : null;
        if (response.succeeded() && asked != null && asked.megabytes() > 0) {
            context.report("retentionSizeInMB with compaction", call.topic());
        }
    }

    private static @Nullable Long ttlOf(QueueView stream) {
        long ttlMs = stream.options().get(TTL_MS);
        return ttlMs == 0 ? null : Math.min(Integer.MAX_VALUE, Math.ceilDiv(ttlMs, 1_000));
    }

    private Future<AdminResponse> setTtl(AdminRequest call, long seconds) {
        Map<String, Object> options = new HashMap<>();
        options.put(TTL_MS.label(), Math.min(Integer.MAX_VALUE, seconds) * 1_000);
        if (seconds > 0) {
            options.put(KEEP_UNACKED.label(), true);
        }
        return change(call, call.wholeTopic(), stream -> new Settings(options, Map.of()));
    }

    private static boolean flag(@Nullable Object json) {
        if (json instanceof Boolean flag) {
            return flag;
        }
        throw Declined.notAllowed("the body is not valid: send true or false");
    }

    private static @Nullable Boolean deduplicationOf(QueueView stream) {
        return stream.labels().containsKey(Topics.DEDUPLICATION)
                ? !Topics.deduplicationOf(stream).isEmpty()
                : null;
    }

    /** Each activation has a value of its own, so that the ids of an earlier one make no send a duplicate. */
    private Future<AdminResponse> setDeduplication(AdminRequest call, @Nullable Boolean enabled) {
        return change(call, call.wholeTopic(), stream -> {
            String present = Topics.deduplicationOf(stream);
            Object active = present.isEmpty() ? "since " + context.nowMs() : present;
            return new Settings(Map.of(), label(Topics.DEDUPLICATION, Boolean.TRUE.equals(enabled) ? active : enabled));
        });
    }

    /** Compaction stays on without a threshold, since Pulsar also keeps the keys that it has compacted. */
    private Future<AdminResponse> setThreshold(AdminRequest call, @Nullable Long bytes) {
        boolean compacts = bytes != null && bytes > 0;
        return change(
                        call,
                        call.wholeTopic(),
                        stream -> new Settings(compacts ? compaction(stream) : Map.of(), label(THRESHOLD, bytes)))
                .onSuccess(response -> {
                    QueueView stream = context.topics().queue(call.topic().address());
                    if (compacts) {
                        reportSize(call, response);
                    } else if (response.succeeded()
                            && stream != null
                            && stream.options().get(COMPACT)) {
                        context.report("no compactionThreshold after a compaction", call.topic());
                    }
                });
    }

    private Map<String, Object> compaction(QueueView stream) {
        QueueOptions options = stream.options();
        Retention asked = requestedIn(stream);
        boolean hasOwnTime = options.get(MAX_AGE_MS) > 0
                && !options.get(EVICT_ACKED)
                && !options.with(context.topics().newRetention(stream.partitions()))
                        .equals(options);
        return options.get(COMPACT) ? Map.of() : compacted(asked == null && hasOwnTime ? Retention.of(options) : asked);
    }

    /** The call for one partition concerns all of them. */
    private Future<AdminResponse> trigger(AdminRequest call) {
        return change(
                        call,
                        call.topic().inPartition(-1),
                        stream -> new Settings(compaction(stream), label(TRIGGERED, context.nowMs())))
                .onSuccess(response -> reportSize(call, response));
    }

    private Future<AdminResponse> compactionStatus(AdminRequest call) {
        QueueView stream = context.stream(call.topic());
        Long triggeredMs = numberIn(stream, TRIGGERED);
        boolean isRecent = triggeredMs != null && context.nowMs() - triggeredMs < RUNNING_MS;
        return context.survey(call.topic()).map(partitions -> {
            boolean runs = isRecent && partitions.stream().anyMatch(each -> each.uncompacted() > 0);
            String status = !stream.options().get(COMPACT) ? "NOT_RUN" : runs ? "RUNNING" : "SUCCESS";
            return AdminResponse.json(JsonObject.of("status", status, "lastError", ""));
        });
    }
}
