package io.sluice.tenantmanager.lag;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ConsumerGroupPage.Commit;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lag.TopicLag.Position;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the lag of Kafka consumer groups from their committed offsets and the end offsets of their topics. It reads
 * only the data shards, so it needs no group coordinator.
 *
 * <p>A Kafka topic is a <em>stream</em> in Sluice. The parameter {@code home} is the queue group that contains the
 * streams and stores the offsets. Safe for any thread.
 */
public record ConsumerLags(ControlState state, DataShards shards) {
    private static final long SHARD_TIMEOUT_MS = 5_000;

    /**
     * A consumer group.
     *
     * @param topics ordered by the names of their streams
     */
    public record Group(String id, String protocolType, int memberCount, List<TopicLag> topics) {
        /** Returns the numbers of the stream's partitions in which the group has a committed offset. */
        Set<Integer> committedIn(String queue) {
            return topics.stream()
                    .filter(topic -> topic.queue().equals(queue))
                    .flatMap(topic -> topic.partitions().stream())
                    .map(Position::partition)
                    .collect(Collectors.toSet());
        }
    }

    /**
     * One page of consumer groups.
     *
     * @param next the cursor of the next page; empty on the last page
     * @param cost the operations to count against the tenant's rate limit: one for every hundred offsets
     */
    public record Page(List<Group> groups, String next, int cost) {}

    /**
     * Reads a page of consumer groups with their lag. Fails if the shard of {@code home} does not respond. The
     * parameters are those of {@link ConsumerGroupPage.Query}.
     */
    public Future<Page> page(TenantRecord tenant, GroupRecord home, String onlyId, String after, int max) {
        if (!state.has(FormatFeature.KAFKA)) {
            return Future.succeededFuture(new Page(List.of(), "", 0));
        }
        return shards.ask(
                        home.shard(),
                        ShardQuestion.CONSUMER_GROUPS,
                        new ConsumerGroupPage.Query(home.id(), onlyId, after, max, /* withOffsets= */ true))
                .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .compose(stored -> withEnds(new Streams(tenant, home), stored));
    }

    private Future<Page> withEnds(Streams streams, ConsumerGroupPage stored) {
        List<Commit> commits =
                stored.rows().stream().flatMap(row -> row.commits().stream()).toList();
        Map<Long, QueuePart> parts = new HashMap<>();
        commits.stream()
                .map(streams::partOf)
                .filter(Objects::nonNull)
                .forEach(part -> parts.put(part.queue().id(), part));
        return new PartitionStats(shards)
                .available(List.copyOf(parts.values()))
                .map(reports -> new Page(
                        stored.rows().stream()
                                .map(row -> streams.compare(row, reports))
                                .toList(),
                        stored.next(),
                        commits.size() / 100));
    }

    /**
     * Reads the ends of the assigned partitions in which the group has no committed offset. Their offset is -1. Omits
     * the partitions of deleted topics, and fails if a shard does not respond.
     *
     * @param assigned partition numbers by the name of their topic
     * @param max the maximum number of partitions to read
     */
    Future<List<TopicLag>> uncommitted(
            TenantRecord tenant, GroupRecord home, Group group, Map<String, List<Integer>> assigned, int max) {
        Streams streams = new Streams(tenant, home);
        Map<String, Map<Integer, QueuePart>> byTopic = new TreeMap<>();
        List<QueuePart> parts = new ArrayList<>();
        assigned.forEach((topic, numbers) -> {
            String queue = MappedNames.queue(topic);
            Set<Integer> committed = group.committedIn(queue);
            for (int number : numbers) {
                QueuePart part = committed.contains(number) ? null : streams.partOf(queue, number);
                if (part != null && parts.size() < max) {
                    byTopic.computeIfAbsent(topic, any -> new TreeMap<>()).put(number, part);
                    parts.add(part);
                }
            }
        });
        return new PartitionStats(shards).known(parts).map(reports -> {
            List<TopicLag> topics = new ArrayList<>();
            byTopic.forEach((topic, ofTopic) -> {
                List<Position> positions = new ArrayList<>();
                ofTopic.forEach((number, part) -> positions.add(Streams.position(
                        number,
                        /* offset= */ -1,
                        /* committedMs= */ 0,
                        reports.get(part.queue().id()))));
                topics.add(new TopicLag(topic, MappedNames.queue(topic), positions));
            });
            return topics;
        });
    }

    private record Streams(TenantRecord tenant, GroupRecord home) {
        /**
         * Returns the partition of the commit, or null if its topic was deleted, even if another topic has that name
         * now.
         */
        @Nullable
        QueuePart partOf(Commit commit) {
            QueueRecord first = home.queues().get(commit.queue());
            return first == null || first.lastingId(tenant.id()) != commit.topicId()
                    ? null
                    : partOf(commit.queue(), commit.partition());
        }

        /** Returns null unless a stream has that name and that partition. */
        @Nullable
        QueuePart partOf(String name, int partition) {
            QueueRecord first = home.queues().get(name);
            if (first == null || first.form() != GroupForm.STREAM) {
                return null;
            }
            GroupRecord group = tenant.group(Partitions.group(home.name(), partition));
            QueueRecord queue = group == null ? null : group.queues().get(name);
            return group == null || queue == null ? null : new QueuePart(group, queue);
        }

        Group compare(ConsumerGroupPage.Row row, Map<Long, Report> reports) {
            Map<String, List<Position>> byQueue = new TreeMap<>();
            for (Commit commit : row.commits()) {
                QueuePart part = partOf(commit);
                if (part != null && commit.offset() >= 0) {
                    byQueue.computeIfAbsent(commit.queue(), first -> new ArrayList<>())
                            .add(position(
                                    commit.partition(),
                                    commit.offset(),
                                    commit.committedMs(),
                                    reports.get(part.queue().id())));
                }
            }
            List<TopicLag> topics = new ArrayList<>();
            byQueue.forEach((queue, positions) -> {
                positions.sort(Comparator.comparingInt(Position::partition));
                QueueRecord first = Objects.requireNonNull(home.queues().get(queue));
                topics.add(new TopicLag(KafkaNames.topicOf(queue, first.options()), queue, positions));
            });
            return new Group(row.id(), row.protocolType(), row.memberCount(), topics);
        }

        /**
         * Builds a position. It subtracts 1 from the stream's offsets, which count from 1 while Kafka's count from 0.
         */
        private static Position position(int partition, long offset, long committedMs, @Nullable Report report) {
            Map<String, Long> figures =
                    report == null ? Map.of() : report.details().figures();
            return new Position(
                    partition,
                    offset,
                    committedMs,
                    figures.getOrDefault("firstOffset", 0L) - 1,
                    figures.getOrDefault("nextOffset", 0L) - 1);
        }
    }
}
