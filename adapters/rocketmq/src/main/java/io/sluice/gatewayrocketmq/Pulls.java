package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayrocketmq.groups.GroupChannel;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.MessageCodec;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Serves the pulls of one connection. Each reads one partition. <em>Confined to:</em> the connection's event loop. */
record Pulls(RocketLink link, Topics topics, Groups groups, Offsets offsets, MessageCodec codec) {
    private static final int MAX_PULL_COUNT = 1_024;
    private static final int MAX_PULL_BYTES = 1 << 20;
    private static final int MAX_HOLD_MS = 30_000;
    private static final int PAUSE_CHECK_MS = 1_000;

    /** A pull whose filter has skipped all messages reads eight times as many, up to this number. */
    private static final int MAX_SCAN_COUNT = 4_096;

    /** A pull's own filter up to this size is charged, but needs no room in the heap account. */
    private static final int FREE_FILTER_BYTES = 4_096;

    /** The bits of {@code sysFlag}. */
    private static final int HAS_COMMIT = 1;

    private static final int MAY_WAIT = 2;
    private static final int HAS_FILTER = 4;

    private record Pull(
            String topic, int partition, long offset, int maxCount, int maxBytes, long endMs, boolean mayWait) {}

    /** @throws Declined if the request is malformed or not permitted */
    Future<Response> pull(Command request) {
        String topic = request.text("topic");
        topics.requireConsume(topic);
        int flags = request.integer("sysFlag", 0);
        if ((flags & HAS_COMMIT) != 0) {
            offsets.commit(request, GroupChannel.GATHER_MS);
        }
        int maxBytes = request.integer("maxMsgBytes", 0);
        long waitMs = (flags & MAY_WAIT) == 0 ? 0 : request.number("suspendTimeoutMillis", 0);
        Pull pull = new Pull(
                topic,
                request.integer("queueId", -1),
                Math.max(-1, Math.min(request.number("queueOffset"), Long.MAX_VALUE - 1)),
                Math.max(1, Math.min(request.integer("maxMsgNums", 1), MAX_PULL_COUNT)),
                maxBytes <= 0 ? MAX_PULL_BYTES : Math.min(maxBytes, MAX_PULL_BYTES),
                link.loop.nowMs() + Math.max(0, Math.min(waitMs, MAX_HOLD_MS)),
                waitMs > 0);
        return (flags & HAS_FILTER) != 0
                ? readWithOwnFilter(pull, request)
                : filter(request).compose(filter -> read(pull, filter, pull.offset, pull.maxCount));
    }

    private Future<Response> readWithOwnFilter(Pull pull, Command request) {
        MessageFilter own = MessageFilter.of(request.text("expressionType", ""), request.text("subscription", ""), 0);
        long bytes = own.heapBytes();
        link.worked((int) bytes);
        String refusal = bytes <= FREE_FILTER_BYTES ? null : link.core.heap().refusal(bytes);
        if (refusal != null) {
            throw Declined.of(ErrorCode.THROTTLED, refusal);
        }
        HeapCharge heap = link.core.heap().part(bytes);
        return Future.succeededFuture()
                .compose(begun -> read(pull, () -> own, pull.offset, pull.maxCount))
                .andThen(ended -> heap.close());
    }

    /**
     * Finds the filter, which most pulls leave out. A held pull gets the one of the latest heartbeat. If the filter is
     * not known, tags are left to the client, which checks them anyway. It does not check SQL.
     */
    private Future<Supplier<MessageFilter>> filter(Command request) {
        String type = request.text("expressionType", "");
        String group = Topics.valid("consumer group's name", request.text("consumerGroup"));
        String topic = request.text("topic");
        long version = request.number("subVersion", 0);
        MessageFilter known = groups.filter(group, topic, version);
        Future<MessageFilter> found = known != null || !type.equals(MessageFilter.SQL)
                ? Future.succeededFuture(Objects.requireNonNullElse(known, MessageFilter.ALL))
                : askCoordinator(group, topic, version);
        return found.map(first -> () -> Objects.requireNonNullElse(groups.filter(group, topic, version), first));
    }

    private Future<MessageFilter> askCoordinator(String group, String topic, long version) {
        return groups.channel(group).filter(topic, version, Groups.WAIT_MS).map(expression -> {
            MessageFilter filter = MessageFilter.of(
                    MessageFilter.SQL,
                    expression.orElseThrow(() -> new Declined(
                            ResponseCode.SUBSCRIPTION_NOT_LATEST,
                            "the subscription's filter is not known: pull again after the next heartbeat")),
                    version);
            if (groups.filter(group, topic, version) == null) {
                groups.remember(group, topic, filter);
            }
            return filter;
        });
    }

    /** @param offset beyond that of the pull if the filter has skipped messages */
    private Future<Response> read(Pull pull, Supplier<MessageFilter> filter, long offset, int scanCount) {
        int waitMs = offset > pull.offset ? 0 : (int) Math.max(0, pull.endMs - link.loop.nowMs());
        if (Topics.isRetry(pull.topic) && topics.find(pull.topic) == null) {
            return awaitRetryTopic(pull, filter, waitMs);
        }
        Topic topic = topics.get(pull.topic);
        From from = topic.from(pull.partition, offset, pull.maxBytes, scanCount);
        PausedRetries retries = Topics.isRetry(pull.topic)
                ? new PausedRetries(link.loop.node.directory(), topics.tenantId(), topics.home)
                : null;
        PulledMessages.Wanted wanted = new PulledMessages.Wanted(topic, pull.partition, pull.maxCount, retries);
        return link.core
                .streams()
                .pollConcurrently(from, waitMs, () -> new PulledMessages(link.wire, wanted, filter.get(), codec))
                .compose(polled -> {
                    PulledMessages read = (PulledMessages) polled.filled();
                    OffsetInfo place = polled.places().get(0);
                    if (read != null && read.encoded.length > 0) {
                        return Future.succeededFuture(new Response(
                                ResponseCode.SUCCESS,
                                "FOUND",
                                fields(place, read.nextOffset),
                                read.encoded,
                                read.room));
                    } else if (read == null && waitMs > 0 && retries != null && retries.hasStopped()) {
                        return readAfterPause(pull, filter);
                    } else if (read == null) {
                        return Future.succeededFuture(empty(pull, Offsets.reached(place), offset));
                    }
                    read.drop();
                    return read.nextOffset < place.stableOffset() - 1 && scanCount < MAX_SCAN_COUNT
                            ? read(pull, filter, read.nextOffset, Math.min(8 * scanCount, MAX_SCAN_COUNT))
                            : Future.succeededFuture(
                                    response(ResponseCode.PULL_RETRY_IMMEDIATELY, place, read.nextOffset));
                });
    }

    /** Reads a retry topic again later, since the end of another topic's pause does not wake its readers. */
    private Future<Response> readAfterPause(Pull pull, Supplier<MessageFilter> filter) {
        long delayMs = Math.max(0, Math.min(PAUSE_CHECK_MS, pull.endMs - link.loop.nowMs()));
        return Future.<Void>future(due -> link.loop.services.timers().after(delayMs, due::complete))
                .compose(due -> read(pull, filter, pull.offset, pull.maxCount));
    }

    /**
     * Clients commit the offset of PULL_OFFSET_MOVED, so only a certain OUT_OF_RANGE leads to it. Pulls of a running
     * consumer may wait. If it is beyond the end, its topic was created again, and it has read none of the messages.
     */
    private static Response empty(Pull pull, OffsetInfo place, long offset) {
        if (place.status() == StreamReader.Status.OUT_OF_RANGE) {
            long first = place.firstOffset() - 1;
            return response(
                    ResponseCode.PULL_OFFSET_MOVED,
                    place,
                    offset < first || pull.mayWait ? first : place.stableOffset() - 1);
        }
        // Compaction and Kafka's transactions leave gaps.
        long next = Math.max(offset, Math.min(place.offset(), place.stableOffset()) - 1);
        return response(
                next > pull.offset ? ResponseCode.PULL_RETRY_IMMEDIATELY : ResponseCode.PULL_NOT_FOUND, place, next);
    }

    private Future<Response> awaitRetryTopic(Pull pull, Supplier<MessageFilter> filter, int waitMs) {
        if (waitMs == 0 || link.gateway.hasEnded()) {
            OffsetInfo nothing = new OffsetInfo(
                    StreamReader.Status.OK,
                    /* firstOffset= */ 1,
                    /* endOffset= */ 1,
                    /* offset= */ 1,
                    StreamReader.NO_TIME,
                    /* storedBytes= */ 0,
                    /* stableOffset= */ 1);
            return Future.succeededFuture(response(ResponseCode.PULL_NOT_FOUND, nothing, pull.offset));
        }
        return link.core
                .streams()
                .awaitCreation(new QueueAddress(topics.home, Topics.queueOf(pull.topic)), waitMs)
                .compose(due -> read(pull, filter, pull.offset, pull.maxCount));
    }

    private static Response response(ResponseCode code, OffsetInfo place, long nextOffset) {
        return new Response(code, "", fields(place, nextOffset), new byte[0], Reservation.NONE);
    }

    private static Map<String, String> fields(OffsetInfo place, long nextOffset) {
        return Map.of(
                "suggestWhichBrokerId", "0",
                "nextBeginOffset", Long.toString(nextOffset),
                "minOffset", Long.toString(place.firstOffset() - 1),
                "maxOffset", Long.toString(place.stableOffset() - 1));
    }
}
