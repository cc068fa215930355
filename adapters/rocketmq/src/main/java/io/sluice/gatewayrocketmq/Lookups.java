package io.sluice.gatewayrocketmq;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayrocketmq.PulledMessages.Pulled;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.MessageCodec;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.Position;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Serves one connection's lookups of messages by id, key or tag. Java shows its application every failed query as a
 * missing message. So these requests cannot simply be refused, and each refusal is an event. Methods throw
 * {@link Declined}. <em>Confined to:</em> the connection's event loop.
 */
record Lookups(RocketLink link, Topics topics, MessageCodec codec) {
    /** As in RocketMQ. */
    private static final int MAX_FOUND_COUNT = 64;

    private static final int ID_DIGITS = 32;

    /** Serves VIEW_MESSAGE_BY_ID. */
    Future<Response> view(Command request) {
        String name = request.text("topic", "");
        if (name.isEmpty()) {
            // Java 4 never names the topic here. If its application has named one, it goes on with a query.
            return Future.succeededFuture(Response.of(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    "Sluice does not support a lookup without a topic: call viewMessage(topic, id)"));
        }
        topics.requireConsume(name);
        return at(topics.get(name), request.number("offset")).map(found -> response(List.of(found)));
    }

    /** Serves QUERY_MESSAGE. */
    Future<Response> query(Command request) {
        String name = request.text("topic");
        String key = request.text("key");
        topics.requireConsume(name);
        Topic topic = topics.get(name);
        boolean byId = Boolean.parseBoolean(request.text("_UNIQUE_KEY_QUERY", ""));
        if (byId && isPosition(topic, key)) {
            return at(topic, HexFormat.fromHexDigitsToLong(key, ID_DIGITS / 2, ID_DIGITS))
                    .map(found -> {
                        // The client drops a message whose id is not the one that it has asked for.
                        found.message().properties().put(MessageProperties.UNIQUE_KEY, key);
                        return response(List.of(found));
                    });
        }
        Predicate<RocketMessage> matches = byId
                ? message -> key.equals(message.property(MessageProperties.UNIQUE_KEY))
                : request.text("indexType", "").equals("T")
                        ? message -> key.equals(message.property(MessageProperties.TAGS))
                        : message -> Arrays.asList(
                                        message.property(MessageProperties.KEYS).split(" ", -1))
                                .contains(key);
        int maxCount = byId ? 1 : Math.clamp(request.integer("maxNum", 1), 1, MAX_FOUND_COUNT);
        TopicScan scan = new TopicScan(link, topic, matches, maxCount);
        return scan.between(request.number("beginTimestamp", 0), request.number("endTimestamp", Long.MAX_VALUE))
                .map(found -> found.isEmpty()
                        ? Response.of(ResponseCode.QUERY_NOT_FOUND, "the topic has no such message")
                        : response(found));
    }

    /**
     * Returns whether an id ends with a {@link Position}. It then begins with the topic's id, or with an IPv4 address
     * and a port of four bytes. A client's unique key has its process id in place of that port's leading zeros.
     */
    private static boolean isPosition(Topic topic, String id) {
        if (id.length() != ID_DIGITS || !id.chars().allMatch(HexFormat::isHexDigit)) {
            return false;
        }
        long first = HexFormat.fromHexDigitsToLong(id, 0, ID_DIGITS / 2);
        return first == topic.id() || (int) first >>> Short.SIZE == 0;
    }

    private Future<Pulled> at(Topic topic, long number) {
        Position position = Position.of(number);
        boolean isInTopic =
                topic.position(position.partition(), position.offset()).number() == number
                        && position.partition() < topic.partitions();
        Future<List<Pulled>> read = isInTopic
                ? new TopicScan(link, topic, any -> true, /* maxCount= */ 1).at(position)
                : Future.succeededFuture(List.of());
        return read.map(found -> {
            if (found.isEmpty()) {
                throw new Declined(
                        ResponseCode.SYSTEM_ERROR,
                        "topic " + topic.name() + " has no message at an offsetMsgId. Check the topic. Sluice does not"
                                + " support that id for delayed, transactional and retried messages: look them up by"
                                + " their msgId");
            }
            return found.getFirst();
        });
    }

    private Response response(List<Pulled> found) {
        ByteBuf body = Unpooled.buffer();
        found.forEach(each -> codec.write(each.message(), each.place(), body));
        Map<String, String> fields = Map.of(
                "indexLastUpdateTimestamp",
                Long.toString(link.loop.node.nowMs().getAsLong()),
                "indexLastUpdatePhyoffset",
                "0");
        return new Response(ResponseCode.SUCCESS, "", fields, ByteBufUtil.getBytes(body), Reservation.NONE);
    }
}
