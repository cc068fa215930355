package io.sluice.gatewaykafka.fetch;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.protocol.QueueAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Records the positions that a connection has recently fetched. They reveal a client that is stuck at a gap, or that
 * uses its offset of a deleted topic. <em>Confined to:</em> the connection's event loop.
 */
final class FetchHistory {
    private static final int MAX_PARTITIONS = 4_096;
    private static final int PARTITION_HEAP_BYTES = 250;
    private static final int NAME_HEAP_BYTES = 400;
    private static final int SHORTEST_WAIT_MS = 10;
    private static final int STUCK_AFTER_RESPONSES = 5;

    private final KafkaClient client;
    /** The oldest first. */
    private final Map<QueueAddress, Position> positions = new LinkedHashMap<>();

    /** The names of topics by id, the oldest first. They save each Fetch a scan of all queues of the group. */
    private final Map<UUID, String> names = new LinkedHashMap<>();

    private boolean wasBehind;
    private long behindNs;

    /**
     * @param responseCount the number of responses in a row that should have moved the client over a gap at
     *     {@code askedOffset}
     */
    private record Position(long queueId, long offset, long askedOffset, int responseCount) {}

    private FetchHistory(KafkaClient client) {
        this.client = client;
    }

    static FetchHistory of(KafkaClient client) {
        return client.state(FetchHistory.class, FetchHistory::new);
    }

    /** The topic with that id, for a consumer. */
    TopicLookup.Found find(TopicLookup topics, UUID id) {
        String name = names.get(id);
        if (name != null) {
            TopicLookup.Found known = topics.find(name, TopicAccess.CONSUME);
            KafkaTopic topic = known.topic();
            if (topic != null && topic.uuid().equals(id)) {
                return known;
            }
            forgetName(id);
        }
        TopicLookup.Found found = topics.find(id, TopicAccess.CONSUME);
        KafkaTopic topic = found.topic();
        if (topic != null) {
            names.put(id, topic.name());
            client.heap().add(NAME_HEAP_BYTES);
            if (names.size() > MAX_PARTITIONS) {
                forgetName(names.keySet().iterator().next());
            }
        }
        return found;
    }

    private void forgetName(UUID id) {
        names.remove(id);
        client.heap().add(-NAME_HEAP_BYTES);
    }

    /**
     * Returns whether the client continues with its offset in an earlier topic of that name, and so would skip the
     * first records of the new one. Returns true only once.
     */
    boolean isStale(QueueAddress partition, long queueId, long offset) {
        Position last = positions.get(partition);
        if (last == null || last.queueId == queueId) {
            return false;
        }
        forget(partition);
        return offset > 0 && offset == last.offset;
    }

    void forget(QueueAddress partition) {
        if (positions.remove(partition) != null) {
            client.heap().add(-PARTITION_HEAP_BYTES);
        }
    }

    /** Whether the client keeps asking for an offset in a gap that responses have skipped. */
    boolean isStuck(StreamReader.From from) {
        return answerCount(from) == STUCK_AFTER_RESPONSES;
    }

    private int answerCount(StreamReader.From from) {
        Position last = positions.get(from.stream());
        return last != null && last.askedOffset == from.offset() ? last.responseCount : 0;
    }

    void answered(StreamReader.From from, FetchedPartition partition) {
        int responseCount = partition.skipped ? Math.min(STUCK_AFTER_RESPONSES, answerCount(from) + 1) : 0;
        if (positions.remove(from.stream()) == null) {
            client.heap().add(PARTITION_HEAP_BYTES);
        }
        positions.put(from.stream(), new Position(from.queueId(), partition.nextOffset, from.offset(), responseCount));
        if (positions.size() > MAX_PARTITIONS) {
            forget(positions.keySet().iterator().next());
        }
        long end = from.uncommitted() ? partition.endOffset : partition.stableOffset;
        if (partition.offset < partition.nextOffset && partition.nextOffset < end) {
            wasBehind = true;
            behindNs = client.services().timers().nowNs();
        }
    }

    /**
     * Returns how long a Fetch may wait. While a client processes the records of one partition, it may fetch only its
     * idle partitions, and a long wait for those would delay its backlog. So waits begin short after a response that
     * left records unread, and then double.
     */
    int waitMs(int wantedMs) {
        long sinceMs = (client.services().timers().nowNs() - behindNs) / 1_000_000;
        return wasBehind ? (int) Math.min(wantedMs, Math.max(SHORTEST_WAIT_MS, sinceMs)) : wantedMs;
    }
}
