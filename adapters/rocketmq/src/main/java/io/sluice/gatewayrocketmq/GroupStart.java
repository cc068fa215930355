package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gatewayrocketmq.groups.GroupChannel;
import io.sluice.gatewayrocketmq.wire.JsonBody;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Decides where one connection's member of a consumer group begins in a partition that has no offset (ADR 0307).
 * Without an offset from the broker, the client applies its {@code consumeFromWhere} itself.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class GroupStart {
    /** A start at offset 0 is reported only if that message is older than this. */
    private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(1);

    /** Less than the wait for a heartbeat, which must not fail because of a partition. */
    private static final int PLACE_WAIT_MS = 2_000;

    /** Limits how far back a client's slow clock can move its start. */
    private static final long MAX_LATE_MS = TimeUnit.MINUTES.toMillis(5);

    /** Includes the topic's name. */
    private static final int TOPIC_HEAP_BYTES = 700;

    private final RocketLink link;
    private final Topics topics;
    private final ClientSettings settings;
    private final String group;
    private final GroupChannel channel;
    private final HeapCharge heap;

    /** Has each subscription that begins at the end. */
    private Map<String, Placing> placed = Map.of();

    private boolean startsAtEnd;
    private boolean startsAtTime;

    /** Only a push consumer's heartbeat has its setting. A pull consumer always names the end. */
    private boolean isPush;

    /**
     * @param sinceMs the first millisecond after the consumer has subscribed
     * @param done whether the group's first offsets are in place. It never fails
     */
    private record Placing(long sinceMs, Future<Boolean> done) {}

    GroupStart(RocketLink link, Topics topics, ClientSettings settings, String group, GroupChannel channel) {
        this.link = link;
        this.topics = topics;
        this.settings = settings;
        this.group = group;
        this.channel = channel;
        this.heap = link.core.heap().part(0);
    }

    /** A broadcasting consumer stores its own offsets, and so chooses its start itself. */
    static boolean broadcasts(JsonBody consumer) {
        return "BROADCASTING".equals(consumer.json().getValue("messageModel"));
    }

    /**
     * Commits the ends of the topics that are new to a group which begins there. A consumer's start does not wait for
     * its partitions. So it would skip the next sends if it looked for the ends by itself.
     *
     * @return completes in time for the heartbeat's response, and never fails
     */
    Future<Void> heartbeat(JsonBody consumer) {
        Object fromWhere = consumer.json().getValue("consumeFromWhere");
        startsAtEnd = "CONSUME_FROM_LAST_OFFSET".equals(fromWhere);
        startsAtTime = "CONSUME_FROM_TIMESTAMP".equals(fromWhere);
        isPush = "CONSUME_PASSIVELY".equals(consumer.json().getValue("consumeType"));
        Map<String, Placing> earlier = placed;
        placed = new HashMap<>(2);
        heap.set(0);
        if (isPush && startsAtEnd && !broadcasts(consumer) && topics.followsDefaults()) {
            for (JsonBody subscription : consumer.objects("subscriptionDataSet")) {
                String name = subscription.text("topic");
                boolean isKnown = earlier.containsKey(name);
                if (!Topics.isRetry(name)
                        && topics.permissions().mayConsume(topics.home, Topics.queueOf(name))
                        && (isKnown || heap.refusal(TOPIC_HEAP_BYTES) == null)) {
                    placed.computeIfAbsent(name, same -> isKnown ? earlier.get(name) : place(name, subscription));
                    heap.add(TOPIC_HEAP_BYTES);
                }
            }
        }
        return Future.all(placed.values().stream().map(Placing::done).toList()).mapEmpty();
    }

    /**
     * Until its first rebalance, the version of a subscription is the client's time of subscribing. That time counts,
     * since a consumer's start also returns if its heartbeat fails, or if another heartbeat is under way.
     */
    private Placing place(String name, JsonBody subscription) {
        long nowMs = link.loop.node.nowMs().getAsLong();
        long subscribedMs =
                subscription.json().getValue("subVersion") instanceof Number time ? time.longValue() : nowMs;
        long sinceMs = Math.clamp(subscribedMs, nowMs - MAX_LATE_MS, nowMs) + 1;
        return new Placing(sinceMs, placeAtEnd(name, sinceMs));
    }

    /** @param timeMs for the ends as of that time */
    private Future<Boolean> placeAtEnd(String name, long timeMs) {
        Topic topic = topics.streamOf(Topics.queueOf(name));
        if (topic == null) {
            // All its messages will be newer than the subscription, and later connections must know that too.
            return link.loop
                    .within(PLACE_WAIT_MS, channel.await(Topics.queueOf(name)))
                    .map(true)
                    .otherwise(true);
        }
        Future<Void> stored = channel.offset(topic.queue(), /* partition= */ 0, PLACE_WAIT_MS)
                .compose(progress -> progress.hasStarted()
                        ? Future.succeededFuture()
                        : link.loop
                                .within(PLACE_WAIT_MS, Offsets.findAll(link, topic, timeMs))
                                .compose(ends -> commitEnds(topic, ends, timeMs)));
        return link.loop.within(PLACE_WAIT_MS, stored).map(true).otherwise(false);
    }

    private Future<Void> commitEnds(Topic topic, List<OffsetInfo> ends, long timeMs) {
        List<CommittedOffset> offsets = IntStream.range(0, ends.size())
                .mapToObj(
                        partition -> Offsets.committed(link, topic, partition, endOf(ends.get(partition), timeMs) - 1))
                .toList();
        return channel.start(topic.queue(), offsets, PLACE_WAIT_MS)
                .onSuccess(isCommitted -> {
                    if (isCommitted) {
                        reportSkipped(topic, "", ends, timeMs);
                    }
                })
                .mapEmpty();
    }

    private static long endOf(OffsetInfo place, long timeMs) {
        return timeMs == StreamReader.NO_TIME ? place.stableOffset() : Math.min(place.offset(), place.stableOffset());
    }

    /** @param part is empty, or names the part of the topic that the ends belong to */
    private void reportSkipped(Topic topic, String part, List<OffsetInfo> ends, long timeMs) {
        long count = ends.stream()
                .mapToLong(end -> Math.max(0, endOf(end, timeMs) - end.firstOffset()))
                .sum();
        if (count > 0) {
            link.loop.reportSkipped(topic.tenant().name(), group, count, part + topic.home() + "/" + topic.queue());
        }
    }

    /** Completes when the latest heartbeat has had its effect on the group's offsets in the topic. */
    Future<Void> afterHeartbeat(String topic) {
        Placing placing = placed.get(topic);
        return placing == null ? Future.succeededFuture() : placing.done.mapEmpty();
    }

    /**
     * Returns the offset for a partition that has none, or nothing if the client is to decide.
     *
     * @param hasStarted whether the group is older than the topic, or has an offset in another partition of it
     */
    Future<OptionalLong> in(Topic topic, int partition, boolean hasStarted) {
        if (!topics.followsDefaults()) {
            return atZero(topic, partition);
        }
        boolean isRetry = Topics.isRetry(topic.name());
        if (isPush && !isRetry && startsAtTime) {
            return Future.succeededFuture(OptionalLong.empty());
        }
        Placing placing = placed.get(topic.name());
        if (isRetry || hasStarted || (placing != null && Boolean.TRUE.equals(placing.done.result()))) {
            // Such a partition may be newer than the group, so none of its messages may be skipped.
            return Offsets.find(link, topic, partition, StreamReader.NO_TIME)
                    .map(place -> OptionalLong.of(place.firstOffset() - 1));
        } else if (placing != null) {
            // The heartbeat has failed to place the group. The present end would skip what was sent since.
            return Offsets.find(link, topic, partition, placing.sinceMs).map(end -> {
                reportSkipped(topic, "queue " + partition + " of ", List.of(end), placing.sinceMs);
                return OptionalLong.of(endOf(end, placing.sinceMs) - 1);
            });
        } else if (isPush) {
            if (startsAtEnd) {
                // The heartbeat has not placed the group, so the client will look for the end by itself.
                Offsets.find(link, topic, partition, StreamReader.NO_TIME)
                        .onSuccess(end -> reportSkipped(
                                topic, "queue " + partition + " of ", List.of(end), StreamReader.NO_TIME));
            }
            return Future.succeededFuture(OptionalLong.empty());
        }
        // A pull consumer commits nothing in an idle partition, so it would choose a later end at each restart.
        return atZero(topic, partition);
    }

    /** Returns 0 while the partition has its first message, and reports a group that would rather skip old ones. */
    private Future<OptionalLong> atZero(Topic topic, int partition) {
        return Offsets.find(link, topic, partition, StreamReader.NO_TIME).map(place -> {
            boolean hasFirst = place.firstOffset() <= 1;
            // A pull consumer with assigned queues can ask before its first heartbeat.
            boolean mayWantEnd = startsAtEnd || topics.followsDefaults();
            if (hasFirst && place.stableOffset() > 1 && mayWantEnd && !Topics.isRetry(topic.name())) {
                Offsets.find(link, topic, partition, /* timeMs= */ 0).onSuccess(first -> {
                    if (isOld(first)) {
                        settings.reportStartAtEnd(topic);
                    }
                });
            }
            return hasFirst ? OptionalLong.of(0) : OptionalLong.empty();
        });
    }

    private boolean isOld(OffsetInfo first) {
        return first.timeMs() >= 0 && link.loop.node.nowMs().getAsLong() - first.timeMs() > RECENT_MS;
    }

    void close() {
        heap.close();
    }
}
