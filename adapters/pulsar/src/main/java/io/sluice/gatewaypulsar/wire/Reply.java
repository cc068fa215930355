package io.sluice.gatewaypulsar.wire;

import io.netty.buffer.ByteBuf;
import java.util.List;

/** A command of the node. Immutable once it is built. */
public record Reply(CommandType type, FieldWriter fields) {
    private static final int PROTOCOL_VERSION = 19;

    /** The request id of a command that responds to none. */
    private static final long NO_REQUEST = -1;

    /** Clients reach this address through their service URL, so they never resolve it. */
    private static final String BROKER = "://sluice.invalid:6650";

    private static final int TOPIC_WATCHERS = 4;
    private static final int METADATA_WITHOUT_CREATION = 5;

    private static FieldWriter first(long value) {
        return new FieldWriter().number(1, value);
    }

    public static Reply connected(int maxMessageBytes) {
        return new Reply(
                CommandType.CONNECTED,
                new FieldWriter()
                        .text(1, "Sluice")
                        .number(2, PROTOCOL_VERSION)
                        .number(3, maxMessageBytes)
                        .message(
                                4, new FieldWriter().flag(TOPIC_WATCHERS, true).flag(METADATA_WITHOUT_CREATION, true)));
    }

    /** Asks the client for its current token. */
    public static Reply refreshChallenge() {
        FieldWriter challenge = new FieldWriter().text(1, "token").text(2, "PulsarAuthRefresh");
        return new Reply(CommandType.AUTH_CHALLENGE, new FieldWriter().message(2, challenge));
    }

    public static Reply ping() {
        return new Reply(CommandType.PING, new FieldWriter());
    }

    public static Reply pong() {
        return new Reply(CommandType.PONG, new FieldWriter());
    }

    public static Reply success(long requestId) {
        return new Reply(CommandType.SUCCESS, first(requestId));
    }

    public static Reply loginRefused(Declined why) {
        return new Reply(CommandType.ERROR, failure(first(NO_REQUEST), 2, why));
    }

    /** Returns the refusal of a request. Some requests have their errors in their own response. */
    public static Reply refusal(CommandType request, long requestId, long ownerId, Declined why) {
        return switch (request) {
            case PARTITIONED_METADATA ->
                new Reply(
                        CommandType.PARTITIONED_METADATA_RESPONSE,
                        failure(new FieldWriter().number(2, requestId).number(3, 1), 4, why));
            case LOOKUP ->
                new Reply(
                        CommandType.LOOKUP_RESPONSE,
                        failure(new FieldWriter().number(3, 2).number(4, requestId), 6, why));
            case GET_SCHEMA -> new Reply(CommandType.GET_SCHEMA_RESPONSE, failure(first(requestId), 2, why));
            case GET_OR_CREATE_SCHEMA ->
                new Reply(CommandType.GET_OR_CREATE_SCHEMA_RESPONSE, failure(first(requestId), 2, why));
            case ACK ->
                new Reply(
                        CommandType.ACK_RESPONSE,
                        failure(first(ownerId), 4, why).number(6, requestId));
            default -> new Reply(CommandType.ERROR, failure(first(requestId), 2, why));
        };
    }

    /** The text always follows the error. */
    private static FieldWriter failure(FieldWriter fields, int errorField, Declined why) {
        return fields.number(errorField, why.error.code).text(errorField + 1, why.reason);
    }

    /** @param count 0 for a topic without partitions */
    public static Reply partitions(long requestId, int count) {
        return new Reply(
                CommandType.PARTITIONED_METADATA_RESPONSE,
                first(count).number(2, requestId).number(3, 0));
    }

    /** Tells the client to connect through its service URL. */
    public static Reply lookup(long requestId) {
        return new Reply(
                CommandType.LOOKUP_RESPONSE,
                new FieldWriter()
                        .text(1, "pulsar" + BROKER)
                        .text(2, "pulsar+ssl" + BROKER)
                        .number(3, 1)
                        .number(4, requestId)
                        .flag(5, true)
                        .flag(8, true));
    }

    public static Reply topics(long requestId, List<String> names) {
        FieldWriter fields = first(requestId);
        names.forEach(name -> fields.text(2, name));
        return new Reply(CommandType.GET_TOPICS_RESPONSE, fields);
    }

    /** The hash of the list is empty, so that the client compares the names. */
    public static Reply watching(long requestId, long watcherId, List<String> names) {
        FieldWriter fields = first(requestId).number(2, watcherId);
        names.forEach(name -> fields.text(3, name));
        return new Reply(CommandType.WATCH_TOPIC_LIST_SUCCESS, fields.text(4, ""));
    }

    public static Reply topicsChanged(long watcherId, List<String> added, List<String> deleted) {
        FieldWriter fields = first(watcherId);
        added.forEach(name -> fields.text(2, name));
        deleted.forEach(name -> fields.text(3, name));
        return new Reply(CommandType.WATCH_TOPIC_UPDATE, fields.text(4, ""));
    }

    /**
     * @param lastSequence −1 if there is none
     * @param schemaVersion empty without a schema
     */
    public static Reply producerOpened(long requestId, String name, long lastSequence, byte[] schemaVersion) {
        return new Reply(
                CommandType.PRODUCER_SUCCESS,
                first(requestId).text(2, name).number(3, lastSequence).bytes(4, schemaVersion));
    }

    public static Reply receipt(long producerId, long sequence, long highestSequence, MessageId id) {
        return new Reply(
                CommandType.SEND_RECEIPT,
                first(producerId).number(2, sequence).message(3, id.write(-1)).number(4, highestSequence));
    }

    public static Reply sendRefused(long producerId, long sequence, Declined why) {
        return new Reply(CommandType.SEND_ERROR, failure(first(producerId).number(2, sequence), 3, why));
    }

    /** The client opens the producer again. */
    public static Reply closeProducer(long producerId) {
        return new Reply(CommandType.CLOSE_PRODUCER, first(producerId).number(2, NO_REQUEST));
    }

    /** The client subscribes again. */
    public static Reply closeConsumer(long consumerId) {
        return new Reply(CommandType.CLOSE_CONSUMER, first(consumerId).number(2, NO_REQUEST));
    }

    public static Reply acked(long requestId, long consumerId) {
        return new Reply(CommandType.ACK_RESPONSE, first(consumerId).number(6, requestId));
    }

    public static Reply active(long consumerId, boolean active) {
        return new Reply(CommandType.ACTIVE_CONSUMER_CHANGE, first(consumerId).flag(2, active));
    }

    /** @param acked the place up to which the subscription has acked everything */
    public static Reply lastMessageId(long requestId, MessageId last, MessageId acked, int partition) {
        return new Reply(
                CommandType.GET_LAST_MESSAGE_ID_RESPONSE,
                new FieldWriter()
                        .message(1, last.write(partition))
                        .number(2, requestId)
                        .message(3, acked.write(-1)));
    }

    public static Reply schema(long requestId, String name, Schema schema) {
        return new Reply(
                CommandType.GET_SCHEMA_RESPONSE,
                first(requestId).message(4, schema.write(name)).bytes(5, schema.version()));
    }

    public static Reply schemaVersion(long requestId, byte[] version) {
        return new Reply(
                CommandType.GET_OR_CREATE_SCHEMA_RESPONSE, first(requestId).bytes(4, version));
    }

    public void write(ByteBuf out) {
        write(out, new FieldWriter(), 0);
    }

    /**
     * Writes a frame up to the end of its command.
     *
     * @param command an empty writer
     * @param furtherBytes the size of the rest of the frame
     */
    void write(ByteBuf out, FieldWriter command, int furtherBytes) {
        command.number(1, type.number).message(type.number, fields);
        command.writeWithSize(out.writeInt(Integer.BYTES + command.sizeBytes() + furtherBytes));
    }
}
