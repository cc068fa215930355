package io.sluice.gatewaypulsar.wire;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that a node reads or writes. A command's number is also that of its field in the frame. */
public enum CommandType {
    CONNECT(2, 0),
    CONNECTED(3, 0),
    SUBSCRIBE(4, 5),
    PRODUCER(5, 3),
    SEND(6, 0),
    SEND_RECEIPT(7, 0),
    SEND_ERROR(8, 0),
    MESSAGE(9, 0),
    ACK(10, 8),
    FLOW(11, 0),
    UNSUBSCRIBE(12, 2),
    SUCCESS(13, 0),
    ERROR(14, 0),
    CLOSE_PRODUCER(15, 2),
    CLOSE_CONSUMER(16, 2),
    PRODUCER_SUCCESS(17, 0),
    PING(18, 0),
    PONG(19, 0),
    REDELIVER(20, 0),
    PARTITIONED_METADATA(21, 2),
    PARTITIONED_METADATA_RESPONSE(22, 0),
    LOOKUP(23, 2),
    LOOKUP_RESPONSE(24, 0),
    SEEK(28, 2),
    GET_LAST_MESSAGE_ID(29, 2),
    GET_LAST_MESSAGE_ID_RESPONSE(30, 0),
    ACTIVE_CONSUMER_CHANGE(31, 0),
    GET_TOPICS(32, 1),
    GET_TOPICS_RESPONSE(33, 0),
    GET_SCHEMA(34, 1),
    GET_SCHEMA_RESPONSE(35, 0),
    AUTH_CHALLENGE(36, 0),
    AUTH_RESPONSE(37, 0),
    ACK_RESPONSE(38, 0),
    GET_OR_CREATE_SCHEMA(39, 1),
    GET_OR_CREATE_SCHEMA_RESPONSE(40, 0),
    WATCH_TOPIC_LIST(64, 1),
    WATCH_TOPIC_LIST_SUCCESS(65, 0),
    WATCH_TOPIC_UPDATE(66, 0),
    WATCH_TOPIC_LIST_CLOSE(67, 1),
    /** Any other. Those that Pulsar has today begin with their request id. */
    OTHER(0, 1);

    private static final Map<Long, CommandType> BY_NUMBER =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(type -> (long) type.number, type -> type));

    public final int number;

    /** The field that has the request id; 0 if there is none. */
    final int requestIdField;

    CommandType(int number, int requestIdField) {
        this.number = number;
        this.requestIdField = requestIdField;
    }

    static CommandType of(long number) {
        return BY_NUMBER.getOrDefault(number, OTHER);
    }
}
