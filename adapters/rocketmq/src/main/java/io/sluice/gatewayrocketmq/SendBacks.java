package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.MessageCodec;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.Position;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.gatewayrocketmq.wire.SendRequest;
import io.sluice.protocol.Deferral;
import io.vertx.core.Future;
import java.util.List;

/**
 * Serves CONSUMER_SEND_MSG_BACK: reads the message that a consumer could not process, and schedules a copy in its
 * group's retry topic or appends one to its dead letters. After a refusal, Java sends the copy itself.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
record SendBacks(RocketLink link, Topics topics, Sends sends) {
    /** How long the read waits for the delivery rate. Clients wait five seconds for the response. */
    private static final int READ_WAIT_MS = 2_000;

    /** The delay level of a first retry. */
    private static final int FIRST_LEVEL = 3;

    /** @throws Declined if the request is malformed or not permitted */
    Future<Response> sendBack(Command request) {
        String group = Topics.valid("consumer group's name", request.text("group"));
        Position position = Position.of(request.number("offset"));
        String named = request.text("originTopic");
        // A push consumer has replaced the name of its retry topic by that of the message's first topic.
        String source = position.retry() && !Topics.isRetry(named) ? Topics.RETRY_PREFIX + group : named;
        int level = request.integer("delayLevel", 0);
        int maxRetries = request.integer("maxReconsumeTimes", SendRequest.DEFAULT_MAX_RETRIES);
        String id = request.text("originMsgId", "");
        topics.requireConsume(source);
        return read(topics.get(source), position, id).compose(message -> {
            message.properties().putIfAbsent(MessageProperties.RETRY_TOPIC, source);
            message.properties()
                    .putIfAbsent(MessageProperties.ORIGIN_ID, message.property(MessageProperties.UNIQUE_KEY));
            boolean isDead = level < 0 || message.reconsumeTimes() >= maxRetries;
            String target = (isDead ? Topics.DEAD_LETTER_PREFIX : Topics.RETRY_PREFIX) + group;
            long delayMs = Delays.ofLevelMs(level > 0 ? level : (long) FIRST_LEVEL + message.reconsumeTimes());
            topics.requirePublish(target);
            return sends.holding(List.of(message), topics.targetOf(message, target))
                    .compose(topic -> isDead
                            ? sends.append(topic, /* partition= */ 0, List.of(message.retried()), /* oneWay= */ false)
                                    .map(Response.OK)
                            : sends.defer(
                                            topic,
                                            /* partition= */ 0,
                                            message.retried(),
                                            Deferral.afterDelay(Transactions.idOf(Sends.newId()), delayMs),
                                            /* oneWay= */ false)
                                    .map(Response.OK));
        });
    }

    /** @param id tells the message from one at the same position in a topic that was created again; may be empty */
    private Future<RocketMessage> read(Topic topic, Position position, String id) {
        PulledMessages.Wanted wanted = new PulledMessages.Wanted(topic, position.partition(), 1, null);
        return link.core
                .streams()
                .pollConcurrently(
                        topic.from(position.partition(), position.offset(), /* maxBytes= */ 1, /* maxCount= */ 1)
                                .ignoringPause(),
                        READ_WAIT_MS,
                        () -> new PulledMessages(link.wire, wanted, MessageFilter.ALL, null))
                .map(polled -> {
                    PulledMessages read = (PulledMessages) polled.filled();
                    if (read != null) {
                        read.drop();
                        PulledMessages.Pulled first = read.found.get(0);
                        boolean hasId = id.isEmpty()
                                || id.equals(first.message().property(MessageProperties.UNIQUE_KEY))
                                || id.endsWith(
                                        MessageCodec.hex(0, position.number()).substring(Long.SIZE / 4));
                        boolean isInTopic = position.topicHash() == Position.NO_HASH
                                || position.topicHash() == Position.hashOf(topic.id());
                        if (first.place().offset() == position.offset() && hasId && isInTopic) {
                            return first.message();
                        }
                    }
                    throw Declined.unavailable(
                            "a message that was sent back could not be read: send a copy to the retry topic");
                });
    }
}
