package io.sluice.gatewayamqp.message;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message that a client sent, and its stored form.
 *
 * <p>The stored body is the content of a single binary or string; any other body stays encoded. The origin section is
 * {@code u64 types of the headers, u64 hash of the sender's container id, u8 durable, u8 priority, u32 length},
 * that many bytes from the message annotations up to the body, and then the bytes after the body. The header is
 * written anew for each delivery.
 */
public final class ArrivedMessage {
    static final int ORIGIN_HEAD_BYTES = 22;
    static final int DEFAULT_PRIORITY = 4;
    static final String SUBJECT = "subject";
    static final String SUBSCRIPTION = "sluice-subscription";
    public static final String GROUP_ID = "group-id";
    static final String GROUP_SEQUENCE = "group-sequence";

    /** The header for each field of the section properties, or empty. */
    private static final List<String> PROPERTY_HEADERS = List.of(
            Interchange.MESSAGE_ID,
            "",
            "",
            SUBJECT,
            Interchange.REPLY_TO,
            Interchange.CORRELATION_ID,
            Interchange.CONTENT_TYPE,
            Interchange.CONTENT_ENCODING,
            "",
            "",
            GROUP_ID,
            GROUP_SEQUENCE);

    private static final int TO_FIELD = 2;
    private static final int EXPIRY_FIELD = 8;

    private static final int MAX_MAP_ENTRIES = MessageBounds.WIDE.maxHeaders();

    private final byte[] bytes;
    private final int end;
    private final long nowMs;
    private final MessageBounds bounds;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private int keptStart;
    private int bodyStart;
    private int bodyEnd;
    private int firstBodySection = -1;
    private boolean durable;
    private boolean toTopic;
    private boolean toJmsQueue;
    private long headerTypes;
    private int priority = Message.NO_PRIORITY;
    private long ttlMs;
    private long delayMs = Message.QUEUE_DELAY;
    private String key = "";
    private @Nullable String to;

    /**
     * Reads a message from a heap buffer.
     *
     * @throws AmqpFault if it is malformed
     */
    public ArrivedMessage(ByteBuffer encoded, long nowMs, MessageBounds bounds) {
        this.bounds = bounds;
        this.bytes = encoded.array();
        this.end = encoded.arrayOffset() + encoded.limit();
        this.nowMs = nowMs;
        this.keptStart = encoded.arrayOffset() + encoded.position();
        this.bodyStart = end;
        this.bodyEnd = end;
        SectionReader in = new SectionReader(bytes, keptStart, end);
        for (SectionReader.Kind kind = in.next(); kind != null; kind = in.next()) {
            switch (kind) {
                case HEADER -> readHeader(in);
                case DELIVERY_ANNOTATIONS -> keptStart = in.sectionEnd();
                case ANNOTATIONS, APPLICATION_PROPERTIES -> readMap(in, kind);
                case PROPERTIES -> readProperties(in);
                case DATA, SEQUENCE, VALUE -> readBody(in);
                case FOOTER -> in.enter();
            }
        }
    }

    private void readHeader(SectionReader in) {
        keptStart = in.sectionEnd();
        long count = in.enter();
        durable = count > 0 && in.simple() instanceof Boolean flag && flag;
        if (count > 1 && in.simple() instanceof Long value) {
            priority = value.intValue() & 0xFF;
        }
        if (count > 2 && in.simple() instanceof Long value) {
            ttlMs = value;
        }
    }

    private void readMap(SectionReader in, SectionReader.Kind kind) {
        long count = in.enter() / 2;
        if (count > MAX_MAP_ENTRIES) {
            throw new AmqpFault(
                    AmqpFault.INVALID_FIELD, count + " properties or annotations; the maximum is " + MAX_MAP_ENTRIES);
        }
        for (long i = 0; i < count; i++) {
            String name = in.simple() instanceof String text ? text : "";
            Object value = in.simple();
            if (kind == SectionReader.Kind.ANNOTATIONS) {
                if (value instanceof Long number) {
                    annotate(name, number);
                }
            } else if (!headers.containsKey(name)) {
                extract(name, value);
            }
        }
    }

    private void extract(String name, @Nullable Object value) {
        int index = headers.size();
        Interchange.extract(headers, name, value, bounds);
        if (headers.size() > index && index < Long.SIZE && (value instanceof Number || value instanceof Boolean)) {
            headerTypes |= 1L << index;
        }
    }

    private void annotate(String name, long value) {
        if (name.equals("x-opt-jms-dest")) {
            toTopic = value == 1;
            toJmsQueue = value == 0;
            headers.put("JMSDeliveryMode", durable ? "PERSISTENT" : "NON_PERSISTENT");
        } else if (name.equals("x-opt-delivery-time")) {
            delayMs = Math.max(nowMs, value) - nowMs;
        } else if (name.equals("x-opt-delivery-delay")) {
            delayMs = Math.max(0, value);
        }
    }

    private void readProperties(SectionReader in) {
        long count = Math.min(in.enter(), PROPERTY_HEADERS.size());
        for (int field = 0; field < count; field++) {
            Object value = in.simple();
            String header = PROPERTY_HEADERS.get(field);
            if (field == TO_FIELD && value instanceof String address) {
                to = address;
            } else if (field == EXPIRY_FIELD && ttlMs == 0 && value instanceof Long expiryMs && expiryMs > 0) {
                ttlMs = Math.max(1, Math.min(expiryMs - nowMs, MessageValidator.MAX_DURATION_MS));
            } else if (value instanceof String text
                    && (header.equals(GROUP_ID) || header.equals(SUBJECT) && !toJmsQueue)) {
                // In a queue that orders by key, a JMSType must not act as a group.
                key = MessageIds.key(text);
            }
            if (value != null && !header.isEmpty()) {
                extract(header, header.equals(GROUP_ID) && value instanceof String ? key : MessageIds.header(value));
            }
        }
    }

    private void readBody(SectionReader in) {
        int content = -1;
        if (firstBodySection < 0) {
            firstBodySection = in.sectionStart();
            content = in.contentStart();
        }
        bodyStart = content < 0 ? firstBodySection : content;
        bodyEnd = in.sectionEnd();
    }

    /** The address in its properties. */
    public @Nullable String to() {
        return to;
    }

    /** The form of its destination, if a JMS client has sent it. */
    public @Nullable GroupForm destinationForm() {
        return toTopic ? GroupForm.TOPIC : toJmsQueue ? GroupForm.WORK : null;
    }

    /** Whether it is smaller within {@link MessageBounds#withShortValues}. */
    public boolean hasLongHeader() {
        return bodyStart - keptStart > Interchange.MAX_VALUE_BYTES
                && headers.values().stream()
                        .anyMatch(value -> ByteBufUtil.utf8Bytes(value) > Interchange.MAX_VALUE_BYTES);
    }

    /** Receivers of other subscriptions will skip it. */
    public void restrictTo(String subscription) {
        headers.put(SUBSCRIPTION, subscription);
    }

    public void routeBy(String routingKey) {
        key = routingKey;
    }

    /** Its body sections as they are encoded. */
    public ByteBuffer bodySections() {
        return ByteBuffer.wrap(bytes).limit(bodyEnd).position(firstBodySection < 0 ? bodyEnd : firstBodySection);
    }

    /** Returns the stored form. @throws AmqpFault if it exceeds a bound of key, headers or times */
    public ByteBuffer stored(long containerHash) {
        int before = bodyStart - keptStart;
        ByteBuffer origin = ByteBuffer.allocate(ORIGIN_HEAD_BYTES + before + end - bodyEnd);
        origin.putLong(headerTypes)
                .putLong(containerHash)
                .put((byte) (durable ? 1 : 0))
                .put((byte) (priority < 0 ? DEFAULT_PRIORITY : priority));
        origin.putInt(before).put(bytes, keptStart, before).put(bytes, bodyEnd, end - bodyEnd);
        Message message = new Message(
                Arrays.copyOfRange(bytes, bodyStart, bodyEnd),
                key,
                headers,
                ttlMs,
                delayMs,
                Math.min(priority, bounds.maxPriority()),
                Message.NOT_COMPRESSED,
                new OriginSection(OriginSection.AMQP_1, origin.array()));
        String problem = MessageWriter.problem(message, bounds);
        if (problem != null) {
            throw new AmqpFault(AmqpFault.INVALID_FIELD, "the message cannot be stored: " + problem);
        }
        return MessageWriter.toBuffer(message);
    }
}
