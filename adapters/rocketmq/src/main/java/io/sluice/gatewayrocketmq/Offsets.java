package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gatewayrocketmq.groups.GroupChannel;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Serves the requests about offsets of one connection. Clients count from 0, and streams from 1. Methods throw
 * {@link Declined}. <em>Confined to:</em> the connection's event loop.
 */
record Offsets(RocketLink link, Topics topics, Groups groups) {
    /** Clients wait five seconds for a committed offset. */
    private static final int QUERY_WAIT_MS = 4_000;

    /** A node that lacks a new topic for longer takes no clients. */
    private static final int TOPIC_KNOWN_WITHIN_MS = 10_000;

    /** Serves UPDATE_CONSUMER_OFFSET. */
    Future<Response> update(Command request) {
        GroupChannel channel = commit(request, 0);
        return request.isOneWay()
                ? Future.succeededFuture(Response.OK)
                : link.loop.within(QUERY_WAIT_MS, channel.flush().map(Response.OK));
    }

    /** Passes the request's {@code commitOffset} to its consumer group, unless the topic does not exist. */
    GroupChannel commit(Command request, int delayMs) {
        String name = request.text("topic");
        topics.requireConsume(name);
        GroupChannel channel = groups.channel(request.text("consumerGroup"));
        Topic topic = topics.find(name);
        int partition = request.integer("queueId", -1);
        long offset = request.number("commitOffset");
        if (topic != null && offset >= 0) {
            CommittedOffset committed = committed(link, topic, topic.existing(partition), offset);
            groups.settings.checkCommit(topic);
            channel.commit(committed, delayMs);
        }
        return channel;
    }

    static CommittedOffset committed(RocketLink link, Topic topic, int partition, long offset) {
        long nowMs = link.loop.node.nowMs().getAsLong();
        return new CommittedOffset(
                topic.queue(), partition, topic.id(), offset, /* leaderEpoch= */ -1, nowMs, /* brokerId= */ 0, "");
    }

    /** Serves QUERY_CONSUMER_OFFSET. For a partition without an offset, see {@link GroupStart}. */
    Future<Response> query(Command request) {
        String name = request.text("topic");
        int partition = request.integer("queueId", -1);
        boolean wantsStart = Boolean.parseBoolean(request.text("setZeroIfNotFound", "true"));
        topics.requireConsume(name);
        GroupChannel channel = groups.channel(request.text("consumerGroup"));
        GroupStart start = groups.start(request.text("consumerGroup"));
        Future<OptionalLong> offset = start.afterHeartbeat(name)
                .compose(placed -> channel.offset(Topics.queueOf(name), partition, QUERY_WAIT_MS))
                .compose(progress -> {
                    // This node may not have heard of the topic yet.
                    Topic topic = topics.find(name);
                    CommittedOffset stored = progress.offset();
                    if (stored != null
                            && (topic == null ? !hasExpired(name, stored) : topic.id() == stored.topicId())) {
                        return Future.succeededFuture(OptionalLong.of(stored.offset()));
                    } else if (!wantsStart) {
                        return Future.succeededFuture(OptionalLong.empty());
                    }
                    return topic == null
                            ? Future.succeededFuture(OptionalLong.of(0))
                            : start.in(topic, partition, progress.hasStarted());
                });
        return link.loop
                .within(QUERY_WAIT_MS, offset)
                .map(found -> found.isPresent()
                        ? Response.of("offset", found.getAsLong())
                        : Response.of(ResponseCode.QUERY_NOT_FOUND, "the consumer group has no offset in this queue"));
    }

    /** Returns whether a missing topic is a deleted retry topic. Its offset would skip messages of the next one. */
    private boolean hasExpired(String missingTopic, CommittedOffset stored) {
        return Topics.isRetry(missingTopic)
                && link.loop.node.directory().isCaughtUp()
                && link.loop.node.nowMs().getAsLong() - stored.committedMs() > TOPIC_KNOWN_WITHIN_MS;
    }

    /** Serves the requests for the first offset, the end, an offset by time, and the time of the first message. */
    Future<Response> search(Command request) {
        String name = request.text("topic");
        topics.requireAny(name);
        int code = request.code();
        if (Topics.isRetry(name) && topics.find(name) == null) {
            return Future.succeededFuture(Response.of(Map.of("offset", "0", "timestamp", "-1")));
        }
        boolean byTime = code == RequestCode.SEARCH_OFFSET_BY_TIMESTAMP;
        boolean wantsLast = byTime && request.text("boundaryType", "").equalsIgnoreCase("upper");
        long timeMs = byTime
                ? Math.max(0, Math.min(request.number("timestamp"), Long.MAX_VALUE - 1)) + (wantsLast ? 1 : 0)
                : code == RequestCode.GET_EARLIEST_MSG_STORETIME ? 0 : StreamReader.NO_TIME;
        Future<OffsetInfo> found = find(link, topics.get(name), request.integer("queueId", -1), timeMs);
        return link.loop.within(Groups.WAIT_MS, found).map(place -> switch (code) {
            case RequestCode.GET_MIN_OFFSET -> Response.of("offset", place.firstOffset() - 1);
            case RequestCode.GET_MAX_OFFSET -> Response.of("offset", place.stableOffset() - 1);
            case RequestCode.GET_EARLIEST_MSG_STORETIME -> Response.of("timestamp", Math.max(-1, place.timeMs()));
            default -> Response.of("offset", Math.max(place.firstOffset(), place.offset() - (wantsLast ? 1 : 0)) - 1);
        });
    }

    /** Returns the first offset and the end of each partition. */
    static Future<List<OffsetInfo>> findAll(RocketLink link, Topic topic) {
        return findAll(link, topic, StreamReader.NO_TIME);
    }

    /** Searches each partition for the time. */
    static Future<List<OffsetInfo>> findAll(RocketLink link, Topic topic, long timeMs) {
        List<StreamReader.Search> searches = IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new StreamReader.Search(topic.address(partition), timeMs))
                .toList();
        return link.core
                .streams()
                .searchOffsets(searches)
                .map(places -> places.stream().map(Offsets::reached).toList());
    }

    static Future<OffsetInfo> find(RocketLink link, Topic topic, int partition, long timeMs) {
        return link.core
                .streams()
                .searchOffsets(List.of(new StreamReader.Search(topic.address(partition), timeMs)))
                .map(places -> reached(places.get(0)));
    }

    /** Returns the place if its stream has responded. */
    static OffsetInfo reached(OffsetInfo place) {
        return switch (place.status()) {
            case OK, OUT_OF_RANGE -> place;
            case NOT_FOUND -> throw Declined.of(ErrorCode.NOT_FOUND, "the topic was deleted: create it again");
            case FORBIDDEN ->
                throw Declined.of(ErrorCode.FORBIDDEN, "the API key needs the permission to consume the topic");
            case UNAVAILABLE -> throw Declined.unavailable("the queue's shard has no leader: try again");
        };
    }
}
