package io.sluice.gatewaykafka.groups;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.coordinator.OffsetValidity;
import io.sluice.gatewaykafka.groups.coordinator.ReadOffsets;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.TextHeap;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves one OffsetFetch. The response "no offset" makes a client skip or repeat records, so it is given only when that
 * is certain. Clients handle errors of this request badly. So the call waits for a temporary failure to end, and
 * chooses error codes that make every client retry (ADR 0209). <em>Confined to:</em> one event loop.
 */
final class OffsetFetchCall {
    /** The limit on the offsets that one request collects. The first group that has offsets may exceed it. */
    private static final int MAX_KEPT_BYTES = 6 << 20;

    private static final int OFFSET_HEAP_BYTES = 320;

    /** No attempt begins after this time. kafka-go waits 5 s for the response. */
    private static final int PATIENCE_MS = 3_000;

    private static final int RETRY_MS = 250;

    /** Clients that speak an older version may look only at the errors of partitions. */
    private static final int HEEDS_GROUP_ERROR = 8;

    private final GroupCoordinators coordinators;
    private final KafkaClient client;
    private final HeapCharge heap;
    private final int version;
    private final boolean requiresStable;
    private final long deadlineNs;

    /**
     * Whether the client may repeat the request at this node. If that is no longer true by then, the retry gets an
     * error.
     */
    private final boolean rightNode;

    private long keptBytes;
    private boolean full;

    /** @param topics null for all in which the group has offsets */
    private record Asked(
            String groupId,
            String memberId,
            int epoch,
            @Nullable List<AskedPartitions> topics) {}

    /** @param offsets by the names of their entries */
    private record Fetched(
            String groupId,
            List<AskedPartitions> topics,
            Map<String, CommittedOffset> offsets,
            Set<String> unstableNames,
            KafkaError error) {}

    private OffsetFetchCall(GroupCoordinators coordinators, KafkaRequest request, boolean requiresStable) {
        this.coordinators = coordinators;
        this.client = request.client();
        this.heap = client.heap();
        this.version = request.version();
        this.requiresStable = requiresStable;
        this.deadlineNs = client.services().timers().nowNs() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        this.rightNode = coordinates() || client.node().cluster().relays();
    }

    static Future<KafkaResponse> handle(GroupCoordinators coordinators, KafkaRequest request) {
        RequestFields in = request.body();
        TopicLookup lookup = request.client().topics();
        List<Asked> groups = in.has("groups") ? in.list("groups", () -> read(in, lookup)) : List.of(read(in, lookup));
        OffsetFetchCall call = new OffsetFetchCall(coordinators, request, in.bool("requireStable"));
        return GroupSteps.callEach(request.client(), groups, call::fetch)
                .andThen(ended -> call.heap.add(-call.keptBytes))
                .map(fetched -> out -> call.write(out, fetched));
    }

    private static Asked read(RequestFields in, TopicLookup lookup) {
        return new Asked(
                in.string("groupId"),
                in.has("memberId") ? Objects.requireNonNullElse(in.nullableString("memberId"), "") : "",
                in.has("memberEpoch") ? in.int32("memberEpoch") : -1,
                in.nullableList(
                        "topics",
                        () -> new AskedPartitions(TopicName.read(in, lookup), in.numbers("partitionIndexes"))));
    }

    private Future<Fetched> fetch(Asked asked) {
        List<AskedPartitions> topics = asked.topics;
        Set<String> names = topics == null
                ? null
                : topics.stream().flatMap(topic -> topic.entryNames().stream()).collect(Collectors.toSet());
        Future<Fetched> sifted =
                full ? GroupRefusal.of(KafkaError.COORDINATOR_LOAD_IN_PROGRESS) : attempt(asked, names);
        return sifted.compose(this::keep)
                .recover(GroupRefusal.as(error -> new Fetched(
                        asked.groupId,
                        topics == null ? List.of() : topics,
                        Map.of(),
                        Set.of(),
                        rightNode && passes(error) ? KafkaError.COORDINATOR_LOAD_IN_PROGRESS : error)));
    }

    private Future<Fetched> attempt(Asked asked, @Nullable Set<String> names) {
        List<String> consumable = consumable(asked);
        return coordinators
                .call(
                        client,
                        asked.groupId,
                        group -> group.admitFetch(asked.memberId, asked.epoch)
                                .compose(admitted -> group.retain(consumable))
                                .compose(retained -> group.offsets(names)))
                .compose(offsets -> sift(asked, offsets))
                .recover(cause -> {
                    if (!(cause instanceof GroupRefusal refusal && passes(refusal.error()) && mayWait())) {
                        return Future.failedFuture(cause);
                    }
                    Promise<Fetched> next = Promise.promise();
                    client.gateway().after(RETRY_MS, () -> attempt(asked, names).onComplete(next));
                    return next.future();
                });
    }

    /** Returns the named topics that the client may consume. */
    private List<String> consumable(Asked asked) {
        TopicLookup lookup = client.topics();
        return Objects.requireNonNullElse(asked.topics, List.<AskedPartitions>of()).stream()
                .flatMap(each -> Stream.ofNullable(each.topic().name()))
                .filter(name -> lookup.may(name, TopicAccess.CONSUME))
                .toList();
    }

    private boolean mayWait() {
        return coordinates() && client.services().timers().nowNs() - deadlineNs < 0;
    }

    private boolean coordinates() {
        return GroupCoordinators.coordinatedHome(client) != null;
    }

    private static boolean passes(KafkaError error) {
        return error == KafkaError.NOT_COORDINATOR
                || error == KafkaError.COORDINATOR_NOT_AVAILABLE
                || error == KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    }

    /** Leaves out the offsets of deleted topics, and of those that the client may not see. */
    private Future<Fetched> sift(Asked asked, ReadOffsets stored) {
        TopicLookup lookup = client.topics();
        Map<String, CommittedOffset> valid = new HashMap<>();
        Map<String, AskedPartitions> all = new TreeMap<>();
        for (CommittedOffset offset : stored.committed()) {
            QueueView queue = lookup.queue(offset.queue());
            OffsetValidity validity = OffsetValidity.of(offset, queue, client.node());
            if (validity == OffsetValidity.UNKNOWN) {
                return GroupRefusal.of(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);
            }
            if (queue != null && validity == OffsetValidity.VALID && lookup.may(offset.queue(), TopicAccess.DESCRIBE)) {
                valid.put(offset.name(), offset);
                all.computeIfAbsent(
                                KafkaNames.topicOf(offset.queue(), queue.options()),
                                name -> new AskedPartitions(
                                        new TopicName(name, KafkaTopic.uuid(offset.topicId())), new ArrayList<>()))
                        .partitions()
                        .add(offset.partition());
            }
        }
        List<AskedPartitions> topics = asked.topics == null ? List.copyOf(all.values()) : asked.topics;
        return Future.succeededFuture(new Fetched(
                asked.groupId, topics, valid, requiresStable ? stored.unstableNames() : Set.of(), KafkaError.NONE));
    }

    /**
     * Charges the heap of a group's offsets, or refuses the group if they do not fit. Clients ask again for the refused
     * groups, so each request makes progress.
     */
    private Future<Fetched> keep(Fetched group) {
        long bytes = (long) OFFSET_HEAP_BYTES * group.unstableNames.size()
                + group.offsets.values().stream()
                        .mapToLong(offset -> OFFSET_HEAP_BYTES
                                + (long) Math.max(
                                        ByteBufUtil.utf8Bytes(offset.metadata()), TextHeap.bytes(offset.metadata())))
                        .sum();
        if (keptBytes > 0 && bytes > 0 && (keptBytes + bytes > MAX_KEPT_BYTES || heap.refusal(bytes) != null)) {
            full = true;
            return GroupRefusal.of(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);
        }
        keptBytes += bytes;
        heap.add(bytes);
        return Future.succeededFuture(group);
    }

    private void write(ResponseWriter out, List<Fetched> groups) {
        TopicLookup lookup = client.topics();
        if (out.has("groups")) {
            out.list("groups", groups, group -> write(out.put("groupId", group.groupId), group, lookup));
        } else {
            write(out, groups.get(0), lookup);
        }
    }

    private void write(ResponseWriter out, Fetched group, TopicLookup lookup) {
        // Only this error of a partition makes librdkafka ask again whatever else happens. Other clients that require
        // stable offsets look at the group's error first.
        boolean unstable = requiresStable && passes(group.error);
        KafkaError shared = unstable ? KafkaError.UNSTABLE_OFFSET_COMMIT : group.error;
        boolean listsPartitions = group.error == KafkaError.NONE || unstable || version < HEEDS_GROUP_ERROR;
        out.list("topics", listsPartitions ? group.topics : List.<AskedPartitions>of(), asked -> {
            KafkaError error = errorOf(asked.topic().name(), shared, lookup);
            Iterator<String> names = asked.entryNames().iterator();
            asked.topic().write(out).list("partitions", asked.partitions(), partition -> {
                String name = names.hasNext() ? names.next() : "";
                boolean staged = error == KafkaError.NONE && group.unstableNames.contains(name);
                CommittedOffset offset = staged ? null : group.offsets.get(name);
                out.put("partitionIndex", partition)
                        .put("committedOffset", offset == null ? -1 : offset.offset())
                        .put("committedLeaderEpoch", offset == null ? -1 : offset.leaderEpoch())
                        .put("metadata", offset == null ? "" : offset.metadata())
                        .put("errorCode", staged ? KafkaError.UNSTABLE_OFFSET_COMMIT : error);
            });
        });
        out.put("errorCode", group.error);
    }

    private static KafkaError errorOf(@Nullable String topic, KafkaError shared, TopicLookup lookup) {
        if (topic == null) {
            return KafkaError.UNKNOWN_TOPIC_ID;
        }
        return lookup.may(topic, TopicAccess.DESCRIBE) ? shared : KafkaError.TOPIC_AUTHORIZATION_FAILED;
    }
}
