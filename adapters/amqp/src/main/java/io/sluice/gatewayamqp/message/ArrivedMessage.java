package io.sluice.gatewayamqp.message;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.DelayHeader;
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

    private static final int USER_ID_FIELD = 1;
    private static final int TO_FIELD = 2;
    private static final int EXPIRY_FIELD = 8;

    /** The group-sequence with which a JMS client ends a message group. */
    private static final Long END_OF_GROUP = 0xFFFFFFFFL;

    private static final int MAX_MAP_ENTRIES = MessageBounds.WIDE.maxHeaders();

    private final byte[] bytes;
    private final int end;
    private final long nowMs;
    private final MessageBounds bounds;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final MessageSettings settings = new MessageSettings();
    private final RequestedDelay delay;
    private @Nullable ActiveMqDelay activeMqDelay;
    private int expiryAt = -1;
    private boolean scheduled;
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
        this.delay = new RequestedDelay(nowMs, settings);
        this.keptStart = encoded.arrayOffset() + encoded.position();
        this.bodyStart = end;
        this.bodyEnd = end;
        SectionReader in = new SectionReader(bytes, keptStart, end);
        for (SectionReader.Kind kind = in.next(); kind != null; kind = in.next()) {
            switch (kind) {
                case HEADER -> readHeader(in);
                case DELIVERY_ANNOTATIONS -> readDeliveryAnnotations(in);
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

    private void readDeliveryAnnotations(SectionReader in) {
        keptStart = in.sectionEnd();
        try {
            for (long left = Math.min(in.enter() / 2, MAX_MAP_ENTRIES); left > 0; left--) {
                settings.deliveryAnnotation(in.simple() instanceof String name ? name : "");
                in.simple();
            }
        } catch (AmqpFault malformed) {
            // The section is dropped, so its content is no reason to reject the message.
        }
    }

    private void readMap(SectionReader in, SectionReader.Kind kind) {
        int mapAt = in.position();
        long count = in.enter() / 2;
        if (count > MAX_MAP_ENTRIES) {
            throw new AmqpFault(
                    AmqpFault.INVALID_FIELD, count + " properties or annotations; the maximum is " + MAX_MAP_ENTRIES);
        }
        for (long i = 0; i < count; i++) {
            int from = in.position();
            String name = in.simple() instanceof String text ? text : "";
            Object value = in.simple();
            boolean isAnnotation = kind == SectionReader.Kind.ANNOTATIONS;
            long delayMs = MessageSettings.isSetting(name) ? readSetting(name, value, isAnnotation) : 0;
            if (isAnnotation) {
                annotate(name, value);
            } else if (delayMs > 0 && name.equals(RequestedDelay.ACTIVEMQ_DELAY)) {
                activeMqDelay = new ActiveMqDelay(delayMs, mapAt, from, in.position());
            } else if (!headers.containsKey(name)) {
                extract(name, value);
            }
        }
    }

    /** Returns the delay that the setting requests, or 0. An empty or zero value turns a setting off. */
    private long readSetting(String name, @Nullable Object value, boolean isAnnotation) {
        if (value != null && !value.equals(0L) && !value.equals("")) {
            settings.property(name);
        }
        return delay.read(name, value, isAnnotation);
    }

    private void extract(String name, @Nullable Object value) {
        int index = headers.size();
        Interchange.extract(headers, name, value, bounds);
        if (headers.size() > index && index < Long.SIZE && (value instanceof Number || value instanceof Boolean)) {
            headerTypes |= 1L << index;
        }
    }

    private void annotate(String name, @Nullable Object value) {
        if (name.equals("x-opt-jms-dest") && value instanceof Long type) {
            toTopic = type == 1;
            toJmsQueue = type == 0;
            headers.put("JMSDeliveryMode", durable ? "PERSISTENT" : "NON_PERSISTENT");
        } else if (name.equals(DelayHeader.NAME) && !headers.containsKey(name)) {
            // RabbitMQ's clients send it as an annotation.
            extract(name, value);
        }
    }

    private void readProperties(SectionReader in) {
        long count = Math.min(in.enter(), PROPERTY_HEADERS.size());
        for (int field = 0; field < count; field++) {
            expiryAt = field == EXPIRY_FIELD ? in.position() : expiryAt;
            Object value = in.simple();
            String header = PROPERTY_HEADERS.get(field);
            if (field == TO_FIELD && value instanceof String address) {
                to = address;
            } else if (field == USER_ID_FIELD && value instanceof byte[] user && user.length > 0) {
                settings.field("user-id");
            } else if (END_OF_GROUP.equals(value) && header.equals(GROUP_SEQUENCE)) {
                settings.field("group-sequence=-1");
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

    public MessageSettings settings() {
        return settings;
    }

    /** Returns the delay that it requests, which is positive if it requests one. */
    public long delayMs() {
        return delay.delayMs();
    }

    /** Sets whether it waits as a scheduled message. Its stored form then has no delay, which would follow the wait. */
    public void setScheduled(boolean scheduled) {
        this.scheduled = scheduled;
    }

    public boolean hasGroup() {
        return !key.isEmpty() && headers.containsKey(GROUP_ID);
    }

    public boolean hasHeader(String name) {
        return headers.containsKey(name);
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

    /** Returns the delay that an exchange of the type {@code x-delayed-message} would give the message, or 0. */
    public long exchangeDelayMs() {
        return DelayHeader.delayMs(headers);
    }

    public boolean expiresBeforeItIsDue() {
        return ttlMs > 0 && storedTtlMs() <= delay.delayMs();
    }

    /** ActiveMQ's delay postpones the TTL. A scheduled message's TTL begins only when it is due. */
    private long storedTtlMs() {
        return activeMqDelay == null || ttlMs <= 0 || scheduled
                ? ttlMs
                : Math.min(ttlMs + activeMqDelay.delayMs(), MessageValidator.MAX_DURATION_MS);
    }

    /** Returns the stored form. @throws AmqpFault if it exceeds a bound of key, headers or times */
    public ByteBuffer stored(long containerHash) {
        int before = bodyStart - keptStart - (activeMqDelay == null ? 0 : activeMqDelay.sizeBytes());
        ByteBuffer origin = ByteBuffer.allocate(ORIGIN_HEAD_BYTES + before + end - bodyEnd);
        origin.putLong(headerTypes)
                .putLong(containerHash)
                .put((byte) (durable ? 1 : 0))
                .put((byte) (priority < 0 ? DEFAULT_PRIORITY : priority));
        origin.putInt(before);
        if (activeMqDelay == null) {
            origin.put(bytes, keptStart, before);
        } else {
            activeMqDelay.copyWithout(bytes, keptStart, bodyStart, expiryAt, origin);
        }
        origin.put(bytes, bodyEnd, end - bodyEnd);
        Message message = new Message(
                Arrays.copyOfRange(bytes, bodyStart, bodyEnd),
                key,
                headers,
                storedTtlMs(),
                scheduled ? Message.QUEUE_DELAY : delay.delayMs(),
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
