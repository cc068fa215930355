package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.RabbitArguments;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The consumers of one channel, and the prefetch that they share. */
final class ChannelConsumers {
    private static final int NO_ACK_PREFETCH_COUNT = 10_000;
    private static final int SECOND_PREFETCH_BYTES = 1 << 20;
    private static final int MIN_PREFETCH_BYTES = 64 * 1024;

    final BufferedRejects rejects;

    private final RabbitChannel channel;
    private final RabbitSession session;
    private final GlobalPrefetch global = new GlobalPrefetch();
    private final BlockedConsumers blocked;
    private final Map<String, RabbitConsumer> byTag = new HashMap<>();
    /** Also the cancelled ones that still have unacked messages. */
    private final Set<RabbitConsumer> open = new LinkedHashSet<>();
    /** The closed consumers whose late messages the client has not settled. */
    private final Set<RabbitConsumer> ended = new LinkedHashSet<>();
    /** Those with deliveries that are not written yet; they take turns. */
    private final Set<RabbitConsumer> due = new LinkedHashSet<>();

    private int prefetchCount;
    private long unackedCount;
    private long lostCount;
    private @Nullable String replyTag;
    private String replyName = "";

    ChannelConsumers(RabbitChannel channel) {
        this.channel = channel;
        this.session = channel.session;
        this.blocked = new BlockedConsumers(channel);
        this.rejects = new BufferedRejects(channel);
    }

    Future<MethodResponse> qos(long bytes, int count, boolean isGlobal) {
        if (bytes != 0) {
            throw ReplyCode.NOT_IMPLEMENTED.because("prefetch_size!=0 (" + bytes + ")");
        }
        if (isGlobal || session.connection.handshake.qosIsGlobal()) {
            global.set(orAny(count));
            byTag.values().forEach(this::applyLimits);
            unblockIfRoom();
            deliver();
        } else {
            prefetchCount = count;
        }
        return MethodResponse.of(MethodId.BASIC_QOS_OK).now();
    }

    private void applyLimits(RabbitConsumer consumer) {
        consumer.limit(limit(consumer.request()), sharesPrefetch(consumer.request()) ? global : null);
    }

    private boolean sharesPrefetch(ConsumeRequest request) {
        return global.isUsed() && !isExempt(request.noAck());
    }

    /** As in RabbitMQ, a full global prefetch also stops no-ack consumers, but only if the client asked for one. */
    private boolean isExempt(boolean noAck) {
        return noAck && session.connection.handshake.qosIsGlobal();
    }

    private int limit(ConsumeRequest request) {
        return request.noAck() ? NO_ACK_PREFETCH_COUNT : Math.min(orAny(request.prefetchCount()), global.count());
    }

    private static int orAny(int count) {
        return count == 0 ? Integer.MAX_VALUE : count;
    }

    Future<MethodResponse> consume(
            String queue, String wantedTag, FieldReader.Bits flags, Map<String, @Nullable Object> arguments) {
        String tag = wantedTag.isEmpty() ? "amq.ctag-" + UUID.randomUUID() : wantedTag;
        boolean noAck = flags.at(1);
        if (byTag.containsKey(tag) || tag.equals(replyTag)) {
            throw ReplyCode.NOT_ALLOWED.because("attempt to reuse consumer tag '" + tag + "'");
        }
        if (!(arguments.getOrDefault("x-priority", 0L) instanceof Long priority)) {
            throw ReplyCode.PRECONDITION_FAILED.because("invalid arg 'x-priority': use a whole number");
        }
        MethodResponse response =
                new MethodResponse(MethodId.BASIC_CONSUME_OK, out -> out.shortText(tag)).unless(flags.at(3));
        if (queue.equals(ReplyNames.PSEUDO_QUEUE)) {
            return consumeReplies(tag, noAck)
                    .onSuccess(name -> session.settings.consumed(queue, flags.at(0), arguments))
                    .map(response);
        }
        SubscriptionSpec spec =
                SubscriptionSpec.NONE.withExclusive(flags.at(2)).withPriority(ConsumerRank.nearestPriority(priority));
        ConsumeRequest request = new ConsumeRequest(tag, queue, noAck, prefetchCount, spec, new long[1]);
        if (session.host.isStream(queue)) {
            request = request.from(ConsumeRequest.start(
                    arguments.get(ConsumeRequest.STREAM_OFFSET),
                    session.connection.node.nowMs().getAsLong()));
        }
        return subscribe(request).map(consumer -> {
            byTag.put(tag, consumer);
            boolean mayTime =
                    FormatFeature.TIMED_PULLS.isIn(session.host.directory().version());
            consumer.setTimeout(mayTime && !noAck ? RabbitArguments.consumerTimeoutMs(arguments) : 0);
            session.settings.consumed(queue, flags.at(0), arguments);
            return response;
        });
    }

    private Future<RabbitConsumer> subscribe(ConsumeRequest request) {
        String queue = request.queue();
        // Under a global prefetch, it gets nothing before the shard knows of that.
        int count = sharesPrefetch(request) ? 0 : session.connection.core.firstPrefetch(limit(request));
        // The bytes of a connection are bounded, and the number of later consumers is not known.
        int others = session.gateway.consumerCount();
        int bytes = others == 0 ? 0 : Math.max(MIN_PREFETCH_BYTES, SECOND_PREFETCH_BYTES / others);
        long nowMs = session.connection.node.nowMs().getAsLong();
        Future<AdapterConsumer> response = session.gateway
                .subscribe(session.host.address(queue), request.subscription(), count, bytes)
                .recover(refusal -> request.firstOffset() > 0
                                && !session.host.hasPartitions(queue)
                                && Refusal.is(refusal, ErrorCode.FORBIDDEN)
                        ? session.gateway.subscribe(
                                session.host.address(queue), request.beforeItsOffset(nowMs), count, bytes)
                        : Future.failedFuture(refusal))
                .recover(Refusal.on(
                        ErrorCode.ALREADY_EXISTS,
                        () -> Future.failedFuture(
                                ReplyCode.ACCESS_REFUSED.because(session.host.describe(queue) + " in exclusive use"))));
        return session.host.about(queue, response).map(subscribed -> {
            RabbitConsumer consumer = new RabbitConsumer(channel, request, subscribed);
            open.add(consumer);
            if (channel.isAbandoned()) {
                consumer.close();
            }
            applyLimits(consumer);
            return consumer;
        });
    }

    private Future<String> consumeReplies(String tag, boolean noAck) {
        if (!noAck || replyTag != null) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    noAck ? "reply consumer already set" : "reply consumer cannot acknowledge");
        }
        return session.replies
                .open(reply -> {
                    if (channel.takesDeliveries()) {
                        session.writer.deliver(
                                channel.number, tag, channel.tags.next(), /* redelivered= */ false, reply);
                    }
                })
                .onSuccess(name -> {
                    replyTag = tag;
                    replyName = name;
                });
    }

    /** The name to which replies for this channel are published. */
    String replyName() {
        if (replyTag == null) {
            throw ReplyCode.PRECONDITION_FAILED.because("fast reply consumer does not exist: consume "
                    + ReplyNames.PSEUDO_QUEUE + " on this channel first");
        }
        return replyName;
    }

    Future<MethodResponse> cancel(String tag, boolean noWait) {
        MethodResponse response =
                new MethodResponse(MethodId.BASIC_CANCEL_OK, out -> out.shortText(tag)).unless(noWait);
        if (tag.equals(replyTag)) {
            replyTag = null;
            session.replies.close(replyName);
        }
        RabbitConsumer consumer = byTag.remove(tag);
        Future<MethodResponse> cancelled =
                consumer == null ? response.now() : consumer.cancel(!noWait).map(response);
        rejects.cancelled();
        return cancelled;
    }

    /** The gateway has closed a consumer. One that the shard gave up is replaced without the client's help. */
    void closed(RabbitConsumer consumer, ErrorCode code) {
        open.remove(consumer);
        blocked.forget(consumer);
        ended.add(consumer);
        ended.removeIf(each -> each.lateCount() == 0);
        lostCount += code == ErrorCode.NOT_FOUND ? 0 : 1;
        String tag = consumer.request().tag();
        if (!consumer.equals(byTag.get(tag)) || !channel.takesDeliveries()) {
            return;
        }
        if (code != ErrorCode.UNAVAILABLE) {
            cancelled(tag);
            return;
        }
        channel.pending(1);
        session.gateway.atEndOfTurn(() -> subscribe(consumer.continuation()).onComplete(again -> {
            if (again.succeeded()) {
                byTag.put(tag, again.result());
                again.result().setTimeout(consumer.timeoutMs());
            } else if (Refusal.is(again.cause(), ErrorCode.UNAVAILABLE)) {
                channel.fail(again.cause(), MethodId.NONE);
            } else {
                cancelled(tag);
            }
            channel.pending(-1);
        }));
    }

    private void cancelled(String tag) {
        byTag.remove(tag);
        if (channel.takesDeliveries() && session.connection.handshake.supports("consumer_cancel_notify")) {
            session.writer.method(
                    channel.number,
                    MethodId.BASIC_CANCEL,
                    out -> out.shortText(tag).flag(true));
        }
    }

    /** How many consumers have lost their unacked messages so far. */
    long lostCount() {
        return lostCount;
    }

    void settle(List<UnackedTags.Unacked> deliveries, TagOutcome outcome) {
        UnackedTags.forRuns(deliveries, (consumer, first, last) -> consumer.settle(outcome, first, last));
        channel.gets.settle(deliveries, outcome);
        channel.tags.settled(deliveries);
        deliver();
    }

    /** Serves {@code basic.recover}. */
    void recover() {
        List<UnackedTags.Unacked> all = channel.tags.take(0, true);
        Set<RabbitConsumer> begun = new HashSet<>();
        UnackedTags.forRuns(all, (consumer, first, last) -> consumer.recover(first, last, begun.add(consumer)));
        channel.gets.recover(all);
        channel.tags.settled(all);
        deliver();
    }

    void countUnacked(long change) {
        unackedCount += change;
        unblockIfRoom();
    }

    /** Blocks a consumer that has timed out, until the prefetch has room. That may be at once. */
    void block(RabbitConsumer consumer) {
        blocked.add(consumer);
        unblockIfRoom();
    }

    private void unblockIfRoom() {
        if (unackedCount < global.count()) {
            blocked.unblockAll();
        }
    }

    private boolean isFullFor(boolean noAck) {
        return unackedCount >= global.count() && !isExempt(noAck);
    }

    /** Returns the consumers whose deliveries wait for the global prefetch. */
    List<RabbitConsumer> waitingForPrefetch() {
        return due.stream()
                .filter(consumer -> channel.takesDeliveries()
                        && isFullFor(consumer.request().noAck()))
                .toList();
    }

    /** Returns whether late messages fill the global prefetch alone. */
    boolean isFilledByLateMessages() {
        long lateCount = Stream.concat(open.stream(), ended.stream())
                .mapToLong(RabbitConsumer::lateCount)
                .sum();
        return lateCount >= global.count();
    }

    /** Whether the prefetch and the socket allow one more delivery. */
    boolean mayDeliver(boolean noAck) {
        return channel.takesDeliveries() && !isFullFor(noAck) && session.isWritableFor(this);
    }

    void due(RabbitConsumer consumer, boolean isDue) {
        due.remove(consumer);
        if (isDue) {
            due.add(consumer);
            if (isFullFor(consumer.request().noAck())) {
                blocked.watch();
            }
        }
    }

    /** Writes the deliveries that were held back, as far as they may go now. */
    void deliver() {
        if (!due.isEmpty()) {
            for (RabbitConsumer consumer : List.copyOf(due)) {
                if (mayDeliver(consumer.request().noAck())) {
                    consumer.deliver();
                } else if (isFullFor(consumer.request().noAck())) {
                    blocked.watch();
                }
            }
        }
    }

    Future<?> close() {
        rejects.pass();
        session.replies.close(replyName);
        return Future.join(List.copyOf(open).stream().map(RabbitConsumer::close).toList());
    }
}
