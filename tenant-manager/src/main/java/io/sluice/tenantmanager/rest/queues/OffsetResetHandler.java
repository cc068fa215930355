package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.StartPosition;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lag.ConsumerLags;
import io.sluice.tenantmanager.lag.TopicLag;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueueList;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.change.OffsetReset;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Handles the request that resets the offsets of a Kafka or RocketMQ consumer group. */
public record OffsetResetHandler(ConsumerLags lags, ChangeResponder changes, QueueList queues) {
    /** Numbers in this range look like epoch milliseconds, of the years 2001 to 2286. */
    private static final long MIN_EPOCH_MS = 1_000_000_000_000L;

    private static final long MAX_EPOCH_MS = 10 * MIN_EPOCH_MS;

    /** The request's body, with the queue group that its path names. */
    private record Asked(
            TenantRecord tenant,
            GroupRecord home,
            String id,
            @Nullable String topic,
            @Nullable Long partition,
            StartPosition to,
            boolean create) {}

    public void reset(Request request) {
        Asked asked = read(request);
        lags.page(asked.tenant, asked.home, asked.id, "", 1)
                .onFailure(failure -> request.shardFailed(asked.home, failure))
                .onSuccess(page -> {
                    queues.charge(request.caller(), page.cost());
                    ConsumerLags.Group group =
                            page.groups().isEmpty() ? null : page.groups().getFirst();
                    request.handle(same -> perform(request, asked, group));
                });
    }

    private Asked read(Request request) {
        TenantRecord tenant = request.tenant(lags.state());
        JsonObject body = request.body();
        Asked asked = new Asked(
                tenant,
                request.group(tenant),
                body.getString("id"),
                body.getString("topic"),
                body.getLong("partition"),
                position(body.getString("to")),
                body.getBoolean("create", false));
        if (!lags.state().has(FormatFeature.OFFSET_RESETS)) {
            throw Declined.invalid("id", "not all nodes can reset offsets yet: " + FormatVersion.REMEDY);
        } else if (asked.topic == null && (asked.partition != null || asked.to.kind() == StartPosition.Kind.OFFSET)) {
            throw Declined.invalid("topic", "a partition or an offset belongs to one topic: name the topic");
        }
        return asked;
    }

    private static StartPosition position(String text) {
        StartPosition to;
        try {
            to = StartPosition.parse(text);
        } catch (IllegalArgumentException e) {
            throw Declined.invalid("to", String.valueOf(e.getMessage()).replaceFirst("^start", "the new position"));
        }
        if (to.equals(StartPosition.LAST)) {
            throw Declined.invalid("to", "the new position must be earliest, latest, an offset, or a time; is 'last'");
        }
        return to;
    }

    /** @param group null if the consumer group does not exist */
    private void perform(Request request, Asked asked, ConsumerLags.@Nullable Group group) {
        if (group == null && !asked.create) {
            throw Declined.notFound("queue group '" + asked.home.name() + "' has no " + OffsetReset.describe(asked.id)
                    + ": check the id, which for RocketMQ is " + ConsumerGroupEntries.ROCKETMQ_PREFIX
                    + " and the group's name, or create the consumer group with create=true or --create");
        }
        OffsetReset reset = changes.inShards()
                .resetOffsets(new OffsetReset.Wanted(
                        asked.tenant, asked.home, asked.id, asked.create, topics(asked, group), asked.to));
        boolean hasMembers = group != null && group.memberCount() > 0;
        if (hasMembers && request.dryRun()) {
            request.warn("the consumer group has members, so a reset would be rejected: stop its consumers first");
        } else if (group != null && group.protocolType().isEmpty()) {
            request.warn("the consumer group has never had members. A running consumer that assigns its partitions"
                    + " itself does not notice a reset, and overwrites it");
        }
        changes.runWithDetails(
                request,
                reset.order(hasMembers && !request.dryRun(), count -> queues.charge(request.caller(), count)),
                () -> view(request, asked, reset).put("created", group == null));
    }

    private static List<OffsetReset.Topic> topics(Asked asked, ConsumerLags.@Nullable Group group) {
        Map<String, Map<Integer, Long>> committed = new TreeMap<>();
        for (TopicLag topic : group == null ? List.<TopicLag>of() : group.topics()) {
            Map<Integer, Long> offsets = new HashMap<>();
            topic.partitions().forEach(at -> offsets.put(at.partition(), at.offset()));
            committed.put(topic.queue(), offsets);
        }
        if (asked.topic != null) {
            String queue = MappedNames.queue(asked.topic);
            return List.of(topic(asked, queue, committed.getOrDefault(queue, Map.of())));
        }
        // Old retries are copies of messages in the other topics, so a replay would deliver those messages twice.
        if (group != null && ConsumerGroupEntries.isOfRocketMq(asked.id, group.protocolType())) {
            committed.remove(
                    MappedNames.queue("retry." + asked.id.substring(ConsumerGroupEntries.ROCKETMQ_PREFIX.length())));
        }
        if (committed.isEmpty() && group != null && group.memberCount() > 0) {
            throw new Declined(Problem.of(OffsetReset.refusalForMembers(asked.id)));
        } else if (committed.isEmpty()) {
            throw Declined.invalid(
                    "topic", OffsetReset.describe(asked.id) + " has no offsets in an existing topic: name the topic");
        }
        return committed.entrySet().stream()
                .map(each -> topic(asked, each.getKey(), each.getValue()))
                .toList();
    }

    private static OffsetReset.Topic topic(Asked asked, String queue, Map<Integer, Long> committed) {
        QueueRecord stream = asked.home.queues().get(queue);
        String address = asked.home.name() + "/" + queue;
        if (stream == null) {
            throw Declined.notFound("there is no stream " + address + ": create or undelete the topic first");
        } else if (stream.form() != GroupForm.STREAM) {
            throw Declined.invalid(
                    "topic",
                    "queue " + address + " has the queue type '" + stream.form() + "': only a stream has offsets");
        }
        List<QueuePart> parts = asked.tenant.parts(asked.home.name(), queue);
        if (asked.partition != null) {
            if (asked.partition >= parts.size()) {
                throw Declined.invalid(
                        "partition", "stream " + address + " has the partitions 0 to " + (parts.size() - 1));
            }
            parts = List.of(parts.get(asked.partition.intValue()));
        } else if (asked.to.kind() == StartPosition.Kind.OFFSET && parts.size() > 1) {
            throw Declined.invalid(
                    "partition", "each partition has its own offsets: name one partition, or reset to a time");
        }
        return new OffsetReset.Topic(stream, parts, committed);
    }

    private static void warnOfEpochTime(Request request, StartPosition to, OffsetReset.Move move) {
        long value = to.value();
        if (to.kind() == StartPosition.Kind.OFFSET
                && value > move.end()
                && value >= MIN_EPOCH_MS
                && value < MAX_EPOCH_MS) {
            request.warn(value + " counts as an offset beyond the partition's end, so it selects the end. If you mean"
                    + " a time, write it as " + Instant.ofEpochMilli(value));
        }
    }

    private static JsonObject view(Request request, Asked asked, OffsetReset reset) {
        if (reset.lacksFloors()) {
            request.warn("keepUnacked does not protect the new offsets yet, because a shard did not respond. Once it"
                    + " does, check that the consumer group has missed no messages");
        }
        JsonArray partitions = new JsonArray();
        long lag = 0;
        for (OffsetReset.TopicMoves topic : reset.moves()) {
            QueueRecord stream = topic.stream();
            for (OffsetReset.Move move : topic.partitions()) {
                JsonObject row = JsonObject.of(
                        "topic", KafkaNames.topicOf(stream.name(), stream.options()), "queue", stream.name());
                row.put("partition", move.partition());
                if (move.from() != null) {
                    row.put("oldOffset", move.from());
                }
                partitions.add(row.put("offset", move.to())
                        .put("endOffset", move.end())
                        .put("lag", move.end() - move.to()));
                lag += move.end() - move.to();
                warnOfEpochTime(request, asked.to, move);
            }
        }
        return JsonObject.of("id", asked.id, "to", asked.to.toString(), "lag", lag, "partitions", partitions);
    }
}
